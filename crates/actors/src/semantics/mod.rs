//! The transition system. Only `handlers` knows the types of the user's actors.

pub(crate) mod handlers;
pub(crate) mod ledger;
pub(crate) mod network;
pub(crate) mod property;
pub(crate) mod settings;
pub(crate) mod step;
pub(crate) mod transition;
pub(crate) mod value;
pub(crate) mod world;
