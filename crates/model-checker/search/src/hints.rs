//! Optional input that a caller gives to a search in addition to its task, such as a counterexample to try first. A hint can
//! never produce a proof.
//!
//! A *timed* program has real durations instead of ticks. It is searched as an *automaton*, whose *locations* are states without their
//! timer values, and a *zone* is a set of timer values. To *accelerate* a loop is to take many of its rounds in one step. A *level* is
//! the set of states that need the same number of faults and steps. In *lockstep*, each thread takes exactly one step per tick. An
//! execution *exercises* a property if it reaches the situation that the property is about, and without such an execution a proof
//! is *vacuous*.

use std::fmt;
use std::panic::RefUnwindSafe;
use std::sync::Arc;

use fencepost_language::program::Program;
use fencepost_language::program::clocks::Rate;
use fencepost_language::program::timing::Nanos;
use fencepost_semantics::interpreter::Event;
use fencepost_semantics::property::{CheckId, CheckSet, Property};

use crate::counterexample::Counterexample;
use crate::meter::Meter;
use crate::turn::Continuation;

/// What the checks of similar programs pass on to a search, or want from it.
#[derive(Clone, Debug, Default)]
pub struct Hints {
    /// A counterexample that a large search tries first.
    pub sketch: Option<Arc<Sketch>>,
    /// The pauses to which a proof of safety is extended, as [`longest_pause`](crate::Findings::longest_pause).
    pub pauses: Option<PauseRange>,
    /// Keeps the automata of searches that run one after another, and whose programs differ only in the length of a pause.
    pub automata: Option<Continuation>,
    /// How complete the answer must be.
    pub demand: Demand,
    /// See [`Findings::separates_wakeups`](crate::Findings::separates_wakeups).
    pub separates_wakeups: bool,
    /// See [`Findings::needs_fewer_reductions`](crate::Findings::needs_fewer_reductions).
    pub needs_fewer_reductions: bool,
    /// Whether the limit on states waits for the end of a level, so that any number of processes
    /// stop at the same point.
    pub finishes_levels: bool,
    /// Whether comparisons of zones count against the limit on states. This is for searches that have no other limit.
    pub counts_comparisons: bool,
    /// Whether locations whose zones have grown are explored after the new ones, the oldest first. That can save most
    /// expansions, but may find another counterexample.
    pub revisits_last: bool,
    /// The callback that is told about violations of safety while the search goes on.
    pub observer: Option<Observer>,
    /// Where each search is listed.
    pub meter: Meter,
}

/// A zone takes about as long as this many states.
pub const STATES_PER_ZONE: usize = 20;

/// The number of states for all searches after a violation, if [one violation is enough](Demand::decisive) for a report.
pub const AFTER_FAILURE: usize = 1 << 19;

/// The states of each search for an [optional](Demand::optional) property that a bound has made unprovable.
pub(crate) const UNPROVABLE: usize = 1 << 19;

/// Which verdicts the caller allows to stay unknown. The default asks for every verdict.
#[derive(Clone, Copy, Debug, Default)]
pub struct Demand {
    /// One violation of any of these properties is enough to answer the check.
    pub decisive: CheckSet,
    /// The number of states that all other properties get after a decisive violation.
    pub states_after_failure: usize,
    /// How many of `states_after_failure` are left, once there is a decisive violation.
    pub states_left: Option<usize>,
    /// The properties that get only a limited search for a violation, if a bound has made them unprovable.
    pub optional: CheckSet,
    /// The properties that are proved elsewhere. A search without properties of its own continues until it has exercised them,
    /// which shows that their proofs are not vacuous.
    pub to_exercise: CheckSet,
    /// In ticks, a limit on all searches together. It replaces the limit on each for the properties that hold in lockstep.
    pub total_states: Option<usize>,
}

/// Gets counterexamples that are not confirmed yet, with the program in which they replay.
#[derive(Clone)]
pub struct Observer {
    /// The callback, which may be called several times for one property.
    pub notify: Arc<Notify>,
}

type Notify = dyn Fn(&Arc<Program>, CheckId, &Counterexample) + Send + Sync + RefUnwindSafe;

impl fmt::Debug for Observer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Observer")
    }
}

/// The lengths of a pause that a caller is interested in.
#[derive(Clone, Copy, Debug)]
pub struct PauseRange {
    /// The longest length.
    pub longest: Nanos,
    /// The other lengths are multiples of this length.
    pub resolution: Nanos,
}

/// The longest pause of a [`PauseRange`] at which the over-approximation has no violation.
#[derive(Clone, Copy, Debug)]
pub struct LongestPause {
    /// The length of the pause.
    pub length: Nanos,
    /// The properties whose proofs cover a pause of this length. For other properties, the length is only a guess.
    pub proved: CheckSet,
    /// A slightly longer pause, with which a property is probably violated.
    pub next: Nanos,
}

/// The events of a timed counterexample, without its times and the rounds of its busy loops.
#[derive(Debug)]
pub struct Sketch {
    /// The property that it violates.
    pub property: Property,
    /// The properties of the search that found the events. They are needed because some events end a timer of their monitors.
    pub(crate) asked: CheckSet,
    pub(crate) origin: Origin,
    pub(crate) is_from_large_search: bool,
}

/// The accelerated path from which an execution was made.
#[derive(Debug)]
pub(crate) struct Origin {
    pub(crate) events: Vec<Event>,
    pub(crate) outline: Outline,
    pub(crate) loops: Loops,
    pub(crate) clocks: Clocks,
}

/// The events of a path, without expiries, wake-ups and `when` rules.
#[derive(Debug)]
pub(crate) struct Outline(pub(crate) Vec<Entry>);

#[derive(Clone, Debug)]
pub(crate) struct Entry {
    pub(crate) event: Event,
    /// The hash of the code that the event must run. The hash distinguishes a grant from a refusal, or a reply from a timeout.
    pub(crate) code: Option<u64>,
}

/// Which loops are accelerated. Each level includes those before it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) enum Loops {
    None,
    WithoutWaits,
    WithoutFaults,
    All,
}

/// The choices that turn a path of the automaton into an execution.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) struct Clocks {
    pub(crate) rates: Vec<Rate>,
    /// Whether a timer that expires after a forward jump does so at the instant of the jump.
    pub(crate) jumps_expire: bool,
}
