//! Defines the states of a system of actors, and the steps that lead from one state to the next. Start with `world` for the
//! states, `step` for the steps and `transition` for their effects. Only `reaction` knows the types of the user's actors.

pub(crate) mod condition;
pub(crate) mod countdown;
pub(crate) mod enabled;
pub(crate) mod failure;
pub(crate) mod handlers;
pub(crate) mod hold;
pub(crate) mod ledger;
mod message_set;
pub(crate) mod network;
pub(crate) mod property;
pub(crate) mod reaction;
pub(crate) mod settings;
pub(crate) mod start;
pub(crate) mod step;
pub(crate) mod transition;
pub(crate) mod value;
pub(crate) mod world;
