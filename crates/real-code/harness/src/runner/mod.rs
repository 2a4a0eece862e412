//! Runs schedules on real processes, for any [`subject`].
//!
//! A [`lane`] has its own servers and [`worker`] processes, all on one virtual clock. A [`run`] takes one step at a time: it
//! delivers one message through the [`proxy`] or ends one timer, waits until all processes are at rest, and adds to its
//! [`record`]. The [`search`] enumerates the schedules on a [`pool`] of lanes.

pub(crate) mod beginning;
mod blocking;
mod commands;
mod confirmation;
pub(crate) mod faults;
pub(crate) mod lane;
mod news;
pub(crate) mod pool;
pub(crate) mod proxy;
mod queue;
pub(crate) mod record;
pub(crate) mod recording;
pub(crate) mod run;
pub(crate) mod search;
pub(crate) mod segment;
pub(crate) mod settings;
pub(crate) mod subject;
pub(crate) mod trial;
pub(crate) mod worker;
