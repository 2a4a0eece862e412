//! The input of a monitor: an observation and the grant that it begins, if any.

use fencepost_language::program::{ClientId, LockId};

use crate::interpreter::observation::Observation;

#[derive(Clone, Copy, Debug)]
pub(crate) struct Input<'a> {
    pub(crate) seen: &'a Observation,
    /// The grant that begins; when computing a footprint, the one that could begin.
    pub(crate) grant: Option<(LockId, ClientId)>,
}
