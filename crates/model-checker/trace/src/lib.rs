//! Counterexample replay and rendering.
//!
//! A counterexample is an execution that violates a property. A search finds it as a path of events, and keeps neither absolute
//! times nor data values. [`Trace::replay`] recovers them by running the path through the interpreter. Renderers read only the
//! resulting [`Trace`], so they work for any model.
//!
//! A *position* is the index of a step in a trace. A *tick* is the model's unit of time. In a *timed* program, which has real
//! durations, every absolute "tick" is a nanosecond.
//!
//! - Construction: `replay`, `folding`, `leases`.
//! - Analysis: `calls`, `changes`, `episodes`, `losses`, `rule`, `queries`, `slice`, `timers`.
//! - The model's own text and data for each step: [`details`]; for a whole trace: [`code_listing`].
//! - Wording: `narrate` for steps, `time` and `rounding` for instants and durations, `phrase` for names.
//! - Human-readable formats: [`timeline`], [`explanation`], [`svg`], [`mermaid`].
//! - Machine-readable formats: [`json`] and [`itf`], built from `snapshot` and [`view`].

mod calls;
mod changes;
mod clocks;
pub mod code_listing;
mod contents;
mod copies;
pub mod details;
mod episodes;
pub mod explanation;
mod faults;
mod folding;
mod frame;
pub mod itf;
pub mod json;
mod leases;
mod losses;
pub mod mermaid;
mod metadata;
mod narrate;
mod phrase;
mod queries;
mod replay;
pub mod requests;
pub mod rounding;
mod rule;
mod slice;
mod snapshot;
mod state_messages;
pub mod state_tables;
mod state_text;
pub mod svg;
pub mod time;
pub mod timeline;
mod timers;
mod value;
mod variables;
pub mod view;
mod witness;

pub(crate) mod writes;

#[cfg(test)]
mod tests;

pub use faults::Faults;
pub use fencepost_escape as escape;
pub use frame::{DataValue, Frame};
pub use leases::{LeaseEnd, LeaseInterval};
pub use metadata::Metadata;
pub use narrate::{describe_event, event_wordings, former_wording, step_wordings};
pub use phrase::capital;
pub use snapshot::Snapshot;
pub use state_text::{StateDescription, describe_node};

use std::sync::Arc;

use fencepost_language::program::{ClientId, CodeId, LockId, Pc, ServerId};
use fencepost_semantics::interpreter::{Event, Observation, Product};
use fencepost_semantics::property::CheckSet;

/// A replayed execution, with absolute times, data values and leases.
#[derive(Clone, Debug)]
pub struct Trace {
    /// The model, together with the monitors that check its properties.
    pub model: Product,
    /// The initial state.
    pub initial: Frame,
    /// The steps, in order.
    pub steps: Vec<Step>,
    /// If the execution ends in a cycle that repeats forever (a lasso), the position at which the cycle starts.
    pub loop_from: Option<usize>,
    /// Every lease that a server granted, in the order of the grants.
    pub leases: Vec<LeaseInterval>,
}

/// One event and its effects.
#[derive(Clone, Debug)]
pub struct Step {
    /// The absolute tick, from 0. The effects of an [`Event::Tick`] belong to the next one.
    pub tick: u64,
    /// The event.
    pub event: Event,
    /// The event's cost in faults.
    pub faults: u32,
    /// The observations it emitted, in order.
    pub seen: Vec<Observation>,
    /// The state after the event. Copies of a trace share it.
    pub after: Arc<Frame>,
    /// The checked properties that it violates.
    pub violated: CheckSet,
    /// The grants that it started.
    pub began: Vec<Grant>,
    /// The instructions executed, in order, each as its routine and its number in that routine.
    pub lines: Vec<(CodeId, Pc)>,
}

/// A quorum of leases that gives a client the lock.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Grant {
    /// The lock.
    pub lock: LockId,
    /// The client.
    pub client: ClientId,
    /// The token that the client uses, or else the highest in the replies.
    pub token: Option<u16>,
    /// The granting servers and their tokens.
    pub servers: Vec<(ServerId, Option<u16>)>,
    /// The position of the step that completed the quorum.
    pub step: usize,
    /// The tick of that step.
    pub tick: u64,
}
