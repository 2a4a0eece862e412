//! The lease that one request has obtained, which is the time for which the lock service guarantees the lock.
//!
//! A *grant* is one acquisition of the lock together with its renewals, so a grant can have several leases. An `Id` is the index of
//! an event in the history, and a `Point` is a recorded time.

use super::clocks::Point;
use crate::history::Id;
use crate::time::Nanos;

/// A successful acquisition or renewal.
#[derive(Clone, Copy)]
pub(super) struct Lease {
    pub(super) event: Id,
    /// An index into the grants of its lock.
    pub(super) grant: usize,
    /// The length of the lease, if it is known.
    pub(super) ttl: Option<Nanos>,
    /// How long the lease lasts at least. This can be less than `ttl`, because another renewal of the same grant may have replaced
    /// the lease with a shorter lease.
    pub(super) least_ttl: Option<Nanos>,
    /// The time by which a later renewal has certainly replaced this lease, and the later lease has ended too. The value is
    /// `Point::MAX` if there is no such time.
    pub(super) replaced_by: Point,
    /// The client's next `release` or `lost`.
    pub(super) given_up: Option<Id>,
}
