//! Reads the table `[lock]` of a short-form model, which has settings instead of code.
//!
//! `ttl` is the length of a lease, and `expiry` says whether a lease ends by itself. `reach` says
//! whether an attempt to acquire the lock reaches all servers or any subset of them. `durable` says
//! whether a server keeps its state when it restarts.

use fencepost_document::Errors;
use fencepost_document::node::Node;
use fencepost_language::settings::range;

use crate::short::keys;
use crate::short::shape::{Expiry, Lock, Reach};
use crate::times::Times;

pub(super) fn read(node: &Node, times: &mut Times, errors: &mut Errors) -> Option<Lock> {
    let fields = errors.fields("lock", "", node, keys::LOCK)?;
    let servers = errors.take(
        fields
            .required("servers")
            .and_then(|field| field.whole(range::SERVERS)),
    );
    let expiry = fields.optional("expiry");
    let expiry = expiry.map_or(Ok(Expiry::Clock), |field| field.choice(&keys::EXPIRIES));
    // A lease that never expires does not need a length.
    let ttl = match expiry {
        Ok(Expiry::Never) => Ok(fields.optional("ttl")),
        _ => fields.required("ttl").map(Some),
    };
    let ttl = errors.take(ttl.and_then(|field| {
        field
            .map(|it| times.time(&it, range::TTL, &mut []))
            .transpose()
    }));
    let token = fields.required("token");
    errors.take(token.and_then(|field| field.choice(&keys::TOKENS)));
    let expiry = errors.take(expiry);
    let reach = fields.optional("reach");
    let reach = reach.map_or(Ok(Reach::All), |field| field.choice(&keys::REACHES));
    let reach = errors.take(reach);
    let durable = fields.optional("durable");
    let is_durable = errors.take(durable.map_or(Ok(true), |field| field.flag()));
    Some(Lock {
        servers: u8::try_from(servers?).ok()?,
        ttl: ttl?,
        expiry: expiry?,
        reach: reach?,
        is_durable: is_durable?,
    })
}
