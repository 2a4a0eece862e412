//! The reference interpreter: the operational semantics of the language, on structured states.
//!
//! [`Interpreter::events`] lists the enabled events of a [`State`]. [`Interpreter::apply`] executes
//! one and emits [`Observation`]s. Both are pure and deterministic, and independent of properties
//! and search. The compiled engines are tested against them. [`Product`] adds the monitors and the
//! normalisation that makes the state space finite.
//!
//! Start reading at `state`, `event`, `event_list` and `step`.

mod call;
mod chooser;
mod clock_state;
mod clocks;
pub mod concrete;
mod condition;
mod context;
mod counter;
mod crash;
pub mod cutoff;
mod dead_variables;
mod duplication;
mod enabled;
mod eval;
pub mod event;
mod event_list;
mod evidence;
mod execute;
mod holds;
mod initial_state;
mod instance;
mod internal_action;
pub mod journal;
mod message;
mod normalise;
pub mod observation;
mod operation;
mod orphan;
mod partition;
mod product;
mod readings;
mod recording;
mod reuse;
mod run;
mod server_messages;
pub mod signal;
mod snapshots;
mod state;
mod step;
mod thread_status;
mod time;
pub mod timed;
mod update;
mod user_monitor;
mod watch;
mod work;
mod zeno;

pub use clock_state::{ClockState, ClocksState};
pub use context::Interpreter;
pub use enabled::{awaits_lost_call, has_ready_handler};
pub use event::{Event, TimeEvent, runs_action, runs_rule};
pub use evidence::Evidence;
pub use execute::Workspace;
pub use instance::{Choices, Instance};
pub use observation::{ClearedBy, Observation, ObservedValue, Provenance, Response, Values};
pub use product::{ObservedStep, Product, ProductState};
pub use readings::{describe_id, describe_instant, describe_stamp};
pub use run::{ExecutedCode, ModelError};
pub use state::{
    BlockedOperation, CallState, ClientState, DeliveryStage, Message, Partition, PausedState,
    PendingNotification, Reply, ServiceState, State, ThreadState, Value, first_countdown,
};
pub use thread_status::ThreadStatus;
pub use watch::Watch;
pub use zeno::{StoppedTime, is_progress, may_stop_time};

use fencepost_language::program::ClassId;

/// The result of an event.
#[derive(Clone, Debug)]
pub struct Successor {
    /// The state after the event.
    pub state: State,
    /// The number of faults that the event costs.
    pub faults: u32,
    /// A counter class in which a counter below the maximum was raised, which makes rank
    /// normalisation unsound for it.
    pub lagged: Option<ClassId>,
    /// What was executed.
    pub taken: ExecutedCode,
}
