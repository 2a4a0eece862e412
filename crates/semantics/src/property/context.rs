//! A moment: one observation, and what it amounts to.

use fencepost_language::program::{ClientId, LockId};

use crate::interpreter::observation::Observation;

/// One observation, and the grant that begins at it.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Moment<'a> {
    /// What was seen.
    pub(crate) seen: &'a Observation,
    /// The lock and the client whose grant begins. Where it is asked what an observation can touch:
    /// whose grant could begin.
    pub(crate) grant: Option<(LockId, ClientId)>,
}
