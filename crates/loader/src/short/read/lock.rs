//! Reads the short form's `[lock]`: servers, lease length, expiry and reach.

use fencepost_language::document::Errors;
use fencepost_language::document::keys::{self, range};
use fencepost_language::document::node::Node;

use crate::short::shape::{Expiry, Lock, Reach};
use crate::times::Times;

/// The token is the highest counter among the granting servers. It is the only rule, but is
/// required so that it is never a silent default.
pub(crate) const TOKENS: [(&str, ()); 1] = [("counter", ())];

pub(crate) const EXPIRIES: [(&str, Expiry); 2] =
    [("clock", Expiry::Clock), ("never", Expiry::Never)];

pub(crate) const REACHES: [(&str, Reach); 2] = [("all", Reach::All), ("any", Reach::Any)];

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
    errors.take(token.and_then(|field| field.choice(&TOKENS)));
    let expiry = fields.optional("expiry");
    let expiry = expiry.map_or(Ok(Expiry::Clock), |field| field.choice(&EXPIRIES));
    let expiry = errors.take(expiry);
    let reach = fields.optional("reach");
    let reach = reach.map_or(Ok(Reach::All), |field| field.choice(&REACHES));
    let reach = errors.take(reach);
    Some(Lock {
        servers: u8::try_from(servers?).ok()?,
        ttl: ttl?,
        expiry: expiry?,
        reach: reach?,
    })
}
