//! What to write or set next: missing annotations, acceptances and fixes.

pub(crate) mod accept;
pub(crate) mod advice;
pub mod annotations;
pub(crate) mod evidence;
pub(crate) mod fix;
pub(crate) mod promises;
pub mod repair;
pub(crate) mod replicas;
pub(crate) mod threads;
