//! The world: what a program means.
//!
//! A [`World`] holds what stays the same during an execution, a [`State`] what changes.
//! [`World::events`] says what can happen next, [`World::apply`] makes it happen and reports what an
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

mod act;
mod beginning;
mod call;
mod change;
mod checked;
mod clock;
mod clockwork;
pub mod concrete;
mod crash;
pub mod cutoff;
mod domain;
mod double;
mod endless;
pub mod event;
mod events;
mod express;
mod fixed;
mod forget;
mod instance;
mod letter;
pub mod observation;
mod operation;
mod orphan;
mod partition;
mod relay;
mod rename;
mod run;
pub mod signal;
mod stands;
mod state;
mod step;
mod time;

pub use checked::{Checked, Node, Told};
pub use clock::{ClockState, ClocksState};
pub use endless::{StoppedTime, is_progress, may_stop_time};
pub use event::{Choices, Event};
pub use fixed::World;
pub use observation::{Answered, By, From, Observation, Shown, Values};
pub use run::{ModelError, Taken};
pub use stands::Stands;
pub use state::{
    CallState, ClientState, Coming, Held, Letter, Partition, PausedState, Pending, Reply,
    ServiceState, State, ThreadState, Way,
};

use fencepost_language::program::ClassId;

/// What an event leads to.
#[derive(Clone, Debug)]
pub struct Stepped {
    /// The state after it.
    pub state: State,
    /// How many faults it costs.
    pub faults: u32,
    /// A class of counters of which one was raised that was behind another: its numbers cannot be
    /// renamed to ranks.
    pub lagged: Option<ClassId>,
    /// What was executed.
    pub taken: Taken,
}
