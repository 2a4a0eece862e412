//! The advice in a report on what to write or set next, such as a missing annotation in the model,
//! a violation to accept, or a fix.

pub(crate) mod accept;
pub(crate) mod advice;
pub mod annotations;
pub(crate) mod evidence;
pub(crate) mod fix;
pub(crate) mod promises;
pub mod repair;
pub(crate) mod replicas;
pub(crate) mod threads;
