//! What a search found.

use std::collections::BTreeMap;
use std::fmt;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::time::{Duration, Instant};

use fencepost_language::document::wording::counted;
use fencepost_language::program::ClassId;
use fencepost_loader::Model;
use fencepost_semantics::coverage::{Coverage, Trigger};
use fencepost_semantics::interpreter::cutoff::Cutoff;
use fencepost_semantics::property::{Level, Property, PropertySet};
use serde::{Deserialize, Serialize};

/// When to stop before the space is exhausted.
#[derive(Clone, Debug, Default)]
pub struct Limits {
    /// The most distinct states to visit; `None` for all.
    pub states: Option<usize>,
    /// The most memory, in bytes, that this process may take; `None` for all there is.
    pub memory: Option<usize>,
    /// The longest time that the search may take.
    pub time: Option<Duration>,
    /// Set by somebody else when the search shall stop.
    pub interrupt: Option<Arc<AtomicBool>>,
    /// Where a search tells how far it is.
    pub watch: Option<Arc<ProgressHandle>>,
    /// What other searches have taken of these limits before; nothing, if each has its own.
    pub spent: SharedUsage,
}

/// What several searches have taken so far of limits that they share.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct SharedUsage {
    /// When the first of them began; `None` if the time counts from the beginning of the next.
    pub since: Option<Instant>,
    /// How many distinct states they have found.
    pub states: usize,
}

/// How far a search is, for somebody who looks on from another thread.
#[derive(Debug, Default)]
pub struct ProgressHandle {
    /// Distinct states found so far.
    pub states: AtomicUsize,
    /// Transitions on the cheapest path to the state that is explored now.
    pub depth: AtomicUsize,
    /// Found and not yet explored.
    pub waiting: AtomicUsize,
}

impl ProgressHandle {
    /// Tells how far the search is.
    pub(crate) fn tell(&self, extent: Progress) {
        self.states.store(extent.states, Ordering::Relaxed);
        self.depth.store(extent.depth, Ordering::Relaxed);
        self.waiting.store(extent.waiting, Ordering::Relaxed);
    }
}

/// How far a search is.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Progress {
    /// Distinct states found so far.
    pub states: usize,
    /// Transitions on the cheapest path to the state that is explored now.
    pub depth: usize,
    /// Found and not yet explored; in the fast search with those that will turn out to be known.
    pub waiting: usize,
}

impl Limits {
    /// The same limits, of which the time counts from now, unless it does already: for all searches that
    /// are given them.
    #[must_use]
    pub fn begun(&self) -> Limits {
        let since = self.spent.since.unwrap_or_else(Instant::now);
        let mut begun = self.clone();
        begun.spent.since = Some(since);
        begun
    }

    /// The limit that a search has reached which began then and is so far. Memory is not looked at:
    /// only an engine that keeps account of its memory can.
    pub(crate) fn exceeded(&self, begin: Instant, extent: Progress) -> Option<Limit> {
        if let Some(watch) = &self.watch {
            watch.tell(extent);
        }
        self.too_many(extent.states).or_else(|| self.is_over(begin))
    }

    /// Whether a search that has found so many states has found more than it may.
    pub fn too_many(&self, states: usize) -> Option<Limit> {
        let all = self.spent.states.saturating_add(states);
        self.states.filter(|most| all > *most).map(Limit::States)
    }

    /// Whether the time is up, or somebody has asked to stop.
    pub fn is_over(&self, begin: Instant) -> Option<Limit> {
        let interrupted = self.interrupt.as_ref();
        if interrupted.is_some_and(|flag| flag.load(Ordering::Relaxed)) {
            return Some(Limit::Interrupted);
        }
        let begin = self.spent.since.unwrap_or(begin);
        let time = self.time.filter(|most| begin.elapsed() > *most);
        time.map(Limit::Time)
    }
}

/// A limit that stopped a search.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Limit {
    /// So many distinct states had been found, and there were more.
    States(usize),
    /// So many bytes of memory were allowed, and more were needed.
    Memory(usize),
    /// More memory was needed than the system has, or gives to this process.
    NoMemory,
    /// The time was up.
    Time(Duration),
    /// Somebody asked to stop.
    Interrupted,
}

impl fmt::Display for Limit {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Limit::States(most) => write!(f, "the limit of {}", counted(most, "state")),
            Limit::Memory(bytes) => write!(f, "the limit of {} MiB of memory", bytes >> 20),
            Limit::NoMemory => f.write_str("a lack of memory"),
            Limit::Time(most) => write!(f, "the limit of {} s", most.as_secs_f64()),
            Limit::Interrupted => f.write_str("an interruption"),
        }
    }
}

/// What a search found, and how much of the space it has seen.
#[derive(Clone, Debug, Default)]
pub struct Outcome {
    /// The properties that were asked.
    pub asked: PropertySet,
    /// Distinct states.
    pub states: usize,
    /// Transitions taken, those into states already seen included.
    pub transitions: usize,
    /// The most transitions that the cheapest path to any state has; 0 if states were not looked at one by
    /// one.
    pub depth: usize,
    /// What cut the search off; `None` if the whole space was explored. In a search that was cut off
    /// counterexamples are real, but there may be others that come first.
    pub cut_off: Option<Limit>,
    /// A counterexample of each violated property.
    pub violations: BTreeMap<Property, Counterexample>,
    /// Whether these counterexamples are the cheapest there are.
    pub cheapest: bool,
    /// Whether states that differ only in names were explored once.
    pub reduced: bool,
    /// Bounds that the search itself had to set, one phrase each: of numbers that could not be renamed to
    /// ranks, and the reasons behind [`Outcome::undecided`].
    pub bounds: Vec<String>,
    /// What was never taken, if the search was complete.
    pub coverage: Option<Coverage>,
    /// A class of counters whose numbers turned out not to be ranks: then nothing that was found means
    /// anything, and the search has to begin anew without renaming it.
    pub lagged: Option<ClassId>,
    /// How long the search took.
    pub time: Duration,
}

/// A path from the initial state that violates a property.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Counterexample {
    /// For each transition its place among those of its state, in order: the path of the Explorer. The
    /// last one violates the property, unless there is a loop.
    pub choices: Vec<usize>,
    /// For an infinite execution: the transitions from this position on are repeated for ever.
    pub loop_from: Option<usize>,
}

/// What is known of one property after a search.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Verdict {
    /// Holds in every execution of any length.
    Proved,
    /// Holds in every execution within these bounds.
    ProvedWithin(Vec<String>),
    /// Does not hold.
    Violated(Counterexample),
    /// A note, and this is an example of it.
    Reached(Counterexample),
    /// The search was cut off before it knew. Where [`Outcome::undecided`] gives the reason, the limit is the number
    /// of states within reach.
    Unknown(Limit),
}

impl Verdict {
    /// The word for it, in reports and in the expectations of model files.
    #[must_use]
    pub fn word(&self) -> &'static str {
        match self {
            Verdict::Proved => "proved",
            Verdict::ProvedWithin(_) => "proved within bounds",
            Verdict::Violated(_) => "violated",
            Verdict::Reached(_) => "reached",
            Verdict::Unknown(_) => "unknown",
        }
    }

    /// The path that shows it, if it is one that a path shows.
    #[must_use]
    pub fn counterexample(&self) -> Option<&Counterexample> {
        match self {
            Verdict::Violated(counterexample) | Verdict::Reached(counterexample) => {
                Some(counterexample)
            }
            Verdict::Proved | Verdict::ProvedWithin(_) | Verdict::Unknown(_) => None,
        }
    }
}

/// The search could not be done.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Failure {
    /// What went wrong.
    pub cause: Cause,
    /// What is to be said about it.
    pub message: String,
    /// If the model makes a mistake, or the checker panicked: the choices that lead there, the last one to
    /// the mistake itself. For stopped time they lead to the first state of the cycle.
    pub choices: Vec<usize>,
}

/// What can go wrong with a search.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Cause {
    /// The model makes a mistake that shows only while it runs, such as to leave a bound.
    Model,
    /// The checker panicked: its own defect, not one of the model.
    World,
    /// The workers could not be started.
    Start,
    /// The list of hosts, or the number of this process in it, is wrong.
    Hosts,
    /// Another process did not appear in time.
    Absent,
    /// A limit, or Ctrl-C, ended the wait for another process.
    Stopped,
    /// Another process searches something else, or has another version.
    Mismatch,
    /// Another process, or the connection to it, was lost during the search.
    Lost,
}

impl Failure {
    /// A failure that no path leads to.
    pub(crate) fn new(cause: Cause, message: impl Into<String>) -> Failure {
        Failure {
            cause,
            message: message.into(),
            choices: Vec::new(),
        }
    }
}

impl fmt::Display for Failure {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.message)
    }
}

impl std::error::Error for Failure {}

impl Outcome {
    /// Whether the whole space was explored, and what was found means something.
    #[must_use]
    pub fn is_whole(&self) -> bool {
        self.cut_off.is_none() && self.lagged.is_none()
    }

    /// The bounds within which the verdicts hold: those of the model, and those that the search set.
    #[must_use]
    pub fn bounds(&self, model: &Model) -> Vec<String> {
        let own = self
            .bounds
            .iter()
            .filter(|bound| Cutoff::ALL.iter().all(|it| it.reason() != *bound));
        model.bounds().into_iter().chain(own.cloned()).collect()
    }

    /// Whether the search hit this cutoff.
    pub fn has_met(&self, cutoff: Cutoff) -> bool {
        self.bounds.iter().any(|bound| bound == cutoff.reason())
    }

    /// Why a proof of the property would be vacuous: the event that a violation needs never happens.
    pub fn vacuity(&self, property: Property) -> Option<&'static str> {
        let (deed, never) = Trigger::needed_by(property);
        (!self.coverage.as_ref()?.deeds.contains(&deed)).then_some(never)
    }

    /// Why a search that ran to its end cannot prove a property, if so: a limit of the checker, or a bound that
    /// cuts off the executions that matter. The verdict is then [`Verdict::Unknown`], unless there is a counterexample.
    #[must_use]
    pub fn undecided(&self, property: Property) -> Option<&'static str> {
        let is_vacuous = self.vacuity(property).is_some();
        let affects = |cutoff: &Cutoff| match cutoff {
            Cutoff::CounterBound | Cutoff::Progress => property.is_about_loops(),
            Cutoff::InFlightBound => property.is_about_loops() || is_vacuous,
            Cutoff::Jobs => property == Property::DuplicateEffect,
            Cutoff::WaitingWrite | Cutoff::WaitingRead => {
                property.level() == Level::Effects && property != Property::DuplicateEffect
            }
            _ => true,
        };
        Cutoff::ALL
            .into_iter()
            .filter(affects)
            .find(|it| self.has_met(*it))
            .map(Cutoff::reason)
    }

    /// The verdict on a property that was asked. `bounds` are those of the world: a complete search
    /// of a bounded world proves only what lies within them.
    #[must_use]
    pub fn verdict(&self, property: Property, bounds: &[String]) -> Verdict {
        match (self.violations.get(&property), self.cut_off) {
            (Some(found), _) if property.is_note() => Verdict::Reached(found.clone()),
            (Some(found), _) => Verdict::Violated(found.clone()),
            (None, Some(limit)) => Verdict::Unknown(limit),
            (None, None) if self.undecided(property).is_some() => {
                Verdict::Unknown(Limit::States(self.states))
            }
            (None, None) if bounds.is_empty() => Verdict::Proved,
            (None, None) => Verdict::ProvedWithin(bounds.to_vec()),
        }
    }
}
