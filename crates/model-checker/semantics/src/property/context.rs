//! The input of a *monitor*, which is the code that checks one property. An *observation* says what a step of the model did. A
//! *grant* begins when a client's leases reach a quorum of the servers.

use fencepost_language::program::{ClientId, LockId};

use crate::interpreter::observation::Observation;

#[derive(Clone, Copy, Debug)]
pub(crate) struct Input<'a> {
    /// The observation.
    pub(crate) seen: &'a Observation,
    /// The grant that begins with this observation, if any. When the input is used to compute which slots a monitor can read and
    /// write (its footprint), this is the grant that could begin.
    pub(crate) grant: Option<(LockId, ClientId)>,
}
