//! The world: what a program means.
//!
//! A [`Interpreter`] holds what stays the same during an execution, a [`State`] what changes.
//! [`Interpreter::events`] says what can happen next, [`Interpreter::apply`] makes it happen and reports what an
//! onlooker would have seen, as [`Observation`]s. It is the naive meaning of the language, on whole
//! states, and the reference that everything faster is held against. Everything here is pure and
//! deterministic: no I/O, no clock, no randomness, and no knowledge of properties or of how the space is
//! searched.
//!
//! Reading order: `state` (what there is), `event` (what can happen), `events` (when it can), `step` (a
//! thread's step, line by line), `operation` and `call` (what servers do, and what answers amount to),
//! `letter` and `relay` (messages that travel), `express` (expressions), `change` (what lines change), `act`
//! (what servers do by themselves), `endless` (stopped time), `time` (ticks and pauses), `beginning` (what is settled
//! first), `clockwork` (clocks that differ from true time), `crash` (who begins anew), `partition` (who
//! reaches whom), `forget` (what nothing can read any more), `rename` (why a world whose clients loop for
//! ever has finitely many states), `checked` (the world together with its monitors).

mod call;
mod clock_state;
mod clocks;
pub mod concrete;
mod context;
mod crash;
pub mod cutoff;
mod dead_variables;
mod domain;
mod duplication;
mod enabled;
mod eval;
pub mod event;
mod initial_state;
mod instance;
mod internal_action;
mod message;
mod normalise;
pub mod observation;
mod operation;
mod orphan;
mod partition;
mod product;
mod run;
mod server_messages;
pub mod signal;
mod state;
mod step;
mod thread_status;
mod time;
mod update;
mod zeno;

pub use clock_state::{ClockState, ClocksState};
pub use context::Interpreter;
pub use event::{Choices, Event};
pub use observation::{ClearedBy, Observation, ObservedValue, Provenance, Response, Values};
pub use product::{ObservedStep, Product, ProductState};
pub use run::{ExecutedCode, ModelError};
pub use state::{
    BlockedOperation, CallState, ClientState, DeliveryStage, Message, Partition, PausedState,
    PendingNotification, Reply, ServiceState, State, ThreadState, Value,
};
pub use thread_status::ThreadStatus;
pub use zeno::{StoppedTime, is_progress, may_stop_time};

use fencepost_language::program::ClassId;

/// What an event leads to.
#[derive(Clone, Debug)]
pub struct Successor {
    /// The state after it.
    pub state: State,
    /// How many faults it costs.
    pub faults: u32,
    /// A class of counters of which one was raised that was behind another: its numbers cannot be
    /// renamed to ranks.
    pub lagged: Option<ClassId>,
    /// What was executed.
    pub taken: ExecutedCode,
}
