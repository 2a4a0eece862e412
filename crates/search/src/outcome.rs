//! The types that all engines share: limits, progress, outcomes, verdicts and failures.
//!
//! A property is proved only if the search was complete and no cutoff affects it.

use std::collections::BTreeMap;
use std::fmt;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::time::{Duration, Instant};

use fencepost_language::document::wording::counted;
use fencepost_language::program::{ClassId, Program};
use fencepost_loader::Model;
use fencepost_semantics::coverage::{Coverage, Trigger};
use fencepost_semantics::interpreter::cutoff::Cutoff;
use fencepost_semantics::property::{Level, Property, PropertySet, carrier};
use fencepost_semantics::vacuity;
use serde::{Deserialize, Serialize};

use crate::engine::MERGED_NOTICES;

/// Resource limits of a search. `None` means unlimited.
#[derive(Clone, Debug, Default)]
pub struct Limits {
    /// Maximum number of distinct states.
    pub states: Option<usize>,
    /// Maximum memory of this process, in bytes.
    pub memory: Option<usize>,
    /// Timeout.
    pub time: Option<Duration>,
    /// Set this flag to stop the search.
    pub interrupt: Option<Arc<AtomicBool>>,
    /// Receives progress updates.
    pub watch: Option<Arc<ProgressHandle>>,
    /// What earlier searches have used of these limits.
    pub spent: SharedUsage,
}

/// Resources used by searches that share their limits.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct SharedUsage {
    /// Start of the first search; `None` counts from the start of the next.
    pub since: Option<Instant>,
    /// Distinct states found.
    pub states: usize,
}

/// Progress counters that another thread can read.
#[derive(Debug, Default)]
pub struct ProgressHandle {
    /// Distinct states found so far.
    pub states: AtomicUsize,
    /// Transitions on the cheapest path to the state that is explored now.
    pub depth: AtomicUsize,
    /// Size of the frontier.
    pub waiting: AtomicUsize,
}

impl ProgressHandle {
    pub(crate) fn publish(&self, progress: Progress) {
        self.states.store(progress.states, Ordering::Relaxed);
        self.depth.store(progress.depth, Ordering::Relaxed);
        self.waiting.store(progress.waiting, Ordering::Relaxed);
    }
}

/// A snapshot of a search's progress.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Progress {
    /// Distinct states found so far.
    pub states: usize,
    /// Transitions on the cheapest path to the state that is explored now.
    pub depth: usize,
    /// Size of the frontier. The parallel search may count duplicates.
    pub waiting: usize,
}

impl Limits {
    /// Starts the timeout, unless it is running, so that several searches can share it.
    #[must_use]
    pub fn begun(&self) -> Limits {
        let since = self.spent.since.unwrap_or_else(Instant::now);
        let mut begun = self.clone();
        begun.spent.since = Some(since);
        begun
    }

    /// Publishes progress and checks every limit but memory, which each engine tracks itself.
    pub(crate) fn exceeded(&self, begin: Instant, progress: Progress) -> Option<Limit> {
        if let Some(watch) = &self.watch {
            watch.publish(progress);
        }
        self.too_many(progress.states)
            .or_else(|| self.is_over(begin))
    }

    /// The state limit, if `states` exceeds what is left of it.
    pub fn too_many(&self, states: usize) -> Option<Limit> {
        let all = self.spent.states.saturating_add(states);
        self.states.filter(|max| all > *max).map(Limit::States)
    }

    /// Checks for a timeout or an interrupt.
    pub fn is_over(&self, begin: Instant) -> Option<Limit> {
        let interrupted = self.interrupt.as_ref();
        if interrupted.is_some_and(|flag| flag.load(Ordering::Relaxed)) {
            return Some(Limit::Interrupted);
        }
        let begin = self.spent.since.unwrap_or(begin);
        let time = self.time.filter(|max| begin.elapsed() > *max);
        time.map(Limit::Time)
    }
}

/// A limit that stopped a search.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Limit {
    /// There are more states than this.
    States(usize),
    /// More than this many bytes were needed.
    Memory(usize),
    /// The system has no more memory for this process.
    NoMemory,
    /// The timeout expired.
    Time(Duration),
    /// The interrupt flag was set.
    Interrupted,
}

impl fmt::Display for Limit {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Limit::States(max) => write!(f, "the limit of {}", counted(max, "state")),
            Limit::Memory(bytes) => write!(f, "the limit of {} MiB of memory", bytes >> 20),
            Limit::NoMemory => f.write_str("a lack of memory"),
            Limit::Time(max) => write!(f, "the limit of {} s", max.as_secs_f64()),
            Limit::Interrupted => f.write_str("an interruption"),
        }
    }
}

/// The violations and statistics of a search.
#[derive(Clone, Debug, Default)]
pub struct Outcome {
    /// The properties checked.
    pub asked: PropertySet,
    /// Distinct states.
    pub states: usize,
    /// Transitions taken, including those to visited states.
    pub transitions: usize,
    /// Length of the longest cheapest path; 0 after a symbolic search.
    pub depth: usize,
    /// The limit that stopped the search, if any. Counterexamples are then real but may not be
    /// minimal.
    pub cut_off: Option<Limit>,
    /// A counterexample for each violated property.
    pub violations: BTreeMap<Property, Counterexample>,
    /// Whether the counterexamples are minimal: fewest faults, then fewest steps.
    pub cheapest: bool,
    /// Whether symmetry reduction was on.
    pub reduced: bool,
    /// Descriptions of the bounds that the search imposed on counters, and the reasons behind
    /// [`Outcome::undecided`].
    pub bounds: Vec<String>,
    /// Code coverage, if the search was complete.
    pub coverage: Option<Coverage>,
    /// A counter class whose rank abstraction was inexact. The outcome is then invalid, and the
    /// search must be repeated with that class bounded.
    pub lagged: Option<ClassId>,
    /// How long the search took.
    pub time: Duration,
}

/// A path from the initial state that violates a property.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Counterexample {
    /// The index of each transition among those of its state, as in Explorer URLs. Unless the path
    /// is a lasso, the last one violates the property.
    pub choices: Vec<usize>,
    /// For a lasso, the position where the cycle starts.
    pub loop_from: Option<usize>,
}

/// The result for one property.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Verdict {
    /// Holds in every execution of any length.
    Proved,
    /// Holds in every execution within these bounds.
    ProvedWithin(Vec<String>),
    /// Does not hold.
    Violated(Counterexample),
    /// The situation that a note describes is reachable; this is a witness.
    Reached(Counterexample),
    /// The search was cut off. If [`Outcome::undecided`] gives the reason, the limit is the number
    /// of reachable states.
    Unknown(Limit),
}

impl Verdict {
    /// The verdict's name in reports and model expectations.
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

    /// The counterexample or witness, if any.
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

/// An error that ended a search.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Failure {
    /// The kind of error.
    pub cause: Cause,
    /// The error message.
    pub message: String,
    /// The path to a model error or panic, ending with the failing transition. For stopped time it
    /// leads to the first state of the cycle.
    pub choices: Vec<usize>,
}

/// The kind of a [`Failure`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Cause {
    /// A run-time error of the model, such as a value out of range.
    Model,
    /// An internal error of the checker.
    World,
    /// The workers could not be started.
    Start,
    /// The host list or process number is invalid.
    Hosts,
    /// A peer did not connect in time.
    Absent,
    /// A limit or Ctrl-C ended the wait for a peer.
    Stopped,
    /// A peer has a different version, model or options.
    Mismatch,
    /// A peer was lost during the search.
    Lost,
}

impl Failure {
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
    /// Whether the search was complete and its rank abstraction exact.
    #[must_use]
    pub fn is_whole(&self) -> bool {
        self.cut_off.is_none() && self.lagged.is_none()
    }

    /// The bounds within which the verdicts hold: the model's and the search's.
    #[must_use]
    pub fn bounds(&self, model: &Model) -> Vec<String> {
        let own = self
            .bounds
            .iter()
            .filter(|bound| *bound != MERGED_NOTICES)
            .filter(|bound| !bound.starts_with(crate::zones::UNCONFIRMED))
            .filter(|bound| Cutoff::ALL.iter().all(|it| it.reason() != *bound));
        model.bounds().into_iter().chain(own.cloned()).collect()
    }

    /// Whether the search hit this cutoff.
    pub fn has_met(&self, cutoff: Cutoff) -> bool {
        self.bounds.iter().any(|bound| bound == cutoff.reason())
    }

    /// Why a proof of the property would be vacuous: the event that a violation needs never happens.
    pub fn vacuity(&self, property: Property) -> Option<&'static str> {
        let (trigger, never) = Trigger::needed_by(property);
        (!self.coverage.as_ref()?.deeds.contains(&trigger)).then_some(never)
    }

    /// As [`Outcome::vacuity`], for the property that a program is specialised for.
    pub fn selected_vacuity(&self, program: &Program) -> Option<&'static str> {
        let built_in = self.vacuity(carrier::of(program)?)?;
        Some(vacuity::requirement(program).map_or(built_in, |(_, reason)| reason))
    }

    /// Why a search that ran to its end cannot prove a property, if so: a limit of the checker, or a bound that
    /// cuts off the executions that matter. The verdict is then [`Verdict::Unknown`], unless there is a counterexample.
    #[must_use]
    pub fn undecided(&self, property: Property) -> Option<&'static str> {
        if self.bounds.contains(&crate::zones::unconfirmed(property)) {
            return Some(crate::zones::UNCONFIRMED);
        }
        let is_vacuous = self.vacuity(property).is_some();
        let affects = |cutoff: &Cutoff| match cutoff {
            Cutoff::CounterBound | Cutoff::Progress => property.is_about_loops(),
            Cutoff::InFlightBound => property.is_about_loops() || is_vacuous,
            Cutoff::LockIndex => matches!(property, Property::StuckLock | Property::WorkDone),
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
            .or_else(|| {
                self.bounds
                    .iter()
                    .any(|it| it == MERGED_NOTICES)
                    .then_some(MERGED_NOTICES)
            })
    }

    /// The verdict on a checked property. A proof holds only within `bounds`.
    #[must_use]
    pub fn verdict(&self, property: Property, bounds: &[String]) -> Verdict {
        match (self.violations.get(&property), self.cut_off) {
            (Some(found), _) if property.is_note() => Verdict::Reached(found.clone()),
            (Some(found), _) => Verdict::Violated(found.clone()),
            (None, Some(limit)) => Verdict::Unknown(limit),
            (None, None) if self.lagged.is_some() || self.undecided(property).is_some() => {
                Verdict::Unknown(Limit::States(self.states))
            }
            (None, None) if bounds.is_empty() => Verdict::Proved,
            (None, None) => Verdict::ProvedWithin(bounds.to_vec()),
        }
    }
}
