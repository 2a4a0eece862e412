//! Reads the short form's `[lock]`: servers, lease length, expiry and reach.

use fencepost_language::document::Errors;
use fencepost_language::document::keys::range;
use fencepost_language::document::node::Node;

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
    let ttl = errors.take(
        fields
            .required("ttl")
            .and_then(|field| times.time(&field, range::TTL, &mut [])),
    );
    let token = fields.required("token");
    errors.take(token.and_then(|field| field.choice(&keys::TOKENS)));
    let expiry = fields.optional("expiry");
    let expiry = expiry.map_or(Ok(Expiry::Clock), |field| field.choice(&keys::EXPIRIES));
    let expiry = errors.take(expiry);
    let reach = fields.optional("reach");
    let reach = reach.map_or(Ok(Reach::All), |field| field.choice(&keys::REACHES));
    let reach = errors.take(reach);
    Some(Lock {
        servers: u8::try_from(servers?).ok()?,
        ttl: ttl?,
        expiry: expiry?,
        reach: reach?,
    })
}
