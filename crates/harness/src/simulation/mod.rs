//! Runs schedules on real processes.
//!
//! A [`lane`] has its own servers and workers, all on one virtual clock. A [`run`] takes one step at a time: it
//! delivers one message through the [`proxy`] or ends one timer, and then waits for quiescence. The [`ledger`]
//! turns what changed into a history, which the [`judge`] audits. [`calibration`] learns what the workers do alone,
//! and the [`mod@search`] enumerates the schedules on a [`pool`] of lanes. Each kind of server is a [`service`] with a [`codec`].
//! An [`application`] runs in the same way, but its own checks judge it.

mod added_worker;
mod application;
mod calibration;
mod codec;
mod commands;
mod contract;
mod faults;
mod ignored_check;
mod judge;
mod lane;
mod ledger;
mod node;
mod nodes;
mod order;
mod pool;
mod probes;
mod proxy;
mod queue;
mod record;
mod reset_check;
mod run;
mod search;
mod service;
mod trial;
mod worker;

pub(crate) use search::search;
