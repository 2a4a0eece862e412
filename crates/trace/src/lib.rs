//! A path replayed for a person: absolute times, real tokens, the protected values, and drawings of it.
//!
//! A search keeps neither times nor values, only what a verdict needs. [`Trace::replay`] takes the
//! events it found, walks the world once more and writes down what a person wants to see. Everything
//! that draws or tells takes its facts from the [`Trace`] and from nowhere else, and the trace takes
//! them from labels and observations: it works for every model.
//!
//! Reading order: `replay` and `leases` (how a trace is made), `deed` (what a step did), `facts` (what
//! can be asked of a trace), then the drawings: [`timeline`], [`explanation`], [`svg`], [`mermaid`], and what
//! programs read: `snapshot` and [`view`], which [`json`] and [`itf`] are made of.

mod clocks;
mod crash;
mod delivery;
mod describe;
pub mod escape;
pub mod explanation;
mod faults;
mod frame;
mod initial_state;
pub mod itf;
pub mod json;
mod leases;
mod lost_replies;
mod lost_requests;
pub mod mermaid;
mod messages;
mod metadata;
mod partition;
mod phrase;
mod queries;
mod refusal;
mod replay;
mod replies;
mod server_messages;
mod snapshot;
pub mod state_tables;
mod step_summary;
pub mod svg;
pub mod timeline;
mod value;
mod variables;
pub mod view;
pub(crate) mod writes;

#[cfg(test)]
mod tests;

pub use describe::describe_next;
pub use describe::{describe_event, describe_node};
pub use faults::Faults;
pub use frame::{DataValue, Frame};
pub use leases::{LeaseEnd, LeaseInterval};
pub use metadata::Metadata;
pub use phrase::capital;
pub use snapshot::Snapshot;

use fencepost_language::program::{ClientId, CodeId, LockId, Pc, ServerId};
use fencepost_semantics::interpreter::{Event, Observation, Product};
use fencepost_semantics::property::PropertySet;

/// A path from the initial state, with everything a person wants to know about it.
#[derive(Clone, Debug)]
pub struct Trace {
    /// The world it happens in, and the properties that watch it.
    pub model: Product,
    /// How things are before anything has happened.
    pub initial: Frame,
    /// What happens, in order.
    pub steps: Vec<Step>,
    /// For an infinite execution: the steps from this position on are repeated for ever.
    pub loop_from: Option<usize>,
    /// Every lease that a server granted, in the order of the grants.
    pub leases: Vec<LeaseInterval>,
}

/// One event of a trace, and what it led to.
#[derive(Clone, Debug)]
pub struct Step {
    /// The absolute tick in which the event happens, from 0. An [`Event::Tick`] ends this tick, and what
    /// it brings about happens in the next one.
    pub tick: u64,
    /// The event.
    pub event: Event,
    /// How many faults it costs.
    pub faults: u32,
    /// What an onlooker saw of it, in order.
    pub seen: Vec<Observation>,
    /// How things are after the event.
    pub after: Frame,
    /// The properties that the event violates, of those that were asked.
    pub violated: PropertySet,
    /// The grants that began with it.
    pub began: Vec<Grant>,
    /// The lines that were executed, in order.
    pub lines: Vec<(CodeId, Pc)>,
}

/// A grant of a lock to a client: enough of the servers have promised it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Grant {
    /// The lock.
    pub lock: LockId,
    /// The client.
    pub client: ClientId,
    /// The token that the client works under, or the highest that the servers answered with.
    pub token: Option<u16>,
    /// The servers whose promises make it up, and the token of each.
    pub servers: Vec<(ServerId, Option<u16>)>,
    /// The position of the step by which it began.
    pub step: usize,
    /// When it began.
    pub tick: u64,
}
