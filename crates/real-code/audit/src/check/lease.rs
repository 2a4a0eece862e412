//! The lease that one request has obtained.

use super::clocks::Point;
use crate::history::Id;
use crate::time::Nanos;

/// A successful acquisition or renewal.
#[derive(Clone, Copy)]
pub(super) struct Lease {
    pub(super) event: Id,
    /// An index into the grants of its lock.
    pub(super) grant: usize,
    pub(super) ttl: Option<Nanos>,
    /// How long it lasts at least, given the other renewals of its grant.
    pub(super) least_ttl: Option<Nanos>,
    /// A later renewal has replaced it, and has ended, by then.
    pub(super) replaced_by: Point,
    /// The client's next `release` or `lost`.
    pub(super) given_up: Option<Id>,
}
