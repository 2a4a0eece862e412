//! [`Findings`]: what one search, or several searches of one program, established.
//!
//! A *cutoff* is a reason why a search has left out some executions or could not judge them. A cutoff prevents the proof of
//! each property that it affects.
//!
//! - A *timed* model has real durations. The *zone engine* searches it, and a *zone* is a set of values of its timers.
//! - A *reduction* makes a search smaller. For example, *merged wake-ups* combine the end of a thread's wait with its next step,
//!   and *merged notices* drop repeated notifications to a client.
//! - *Progress* means the liveness properties, which require that something eventually happens.
//! - A proof is *vacuous* if the *subject* of the property, the event that a violation needs, never occurs.
//! - The *cost* of a path counts its faults first, and then its steps.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::sync::Arc;
use std::time::Duration;

use fencepost_language::program::Program;
use fencepost_semantics::coverage::Coverage;
use fencepost_semantics::interpreter::cutoff::Cutoff;
use fencepost_semantics::property::{CheckId, CheckSet, Subjects};
use fencepost_semantics::vacuity;
use serde::{Deserialize, Serialize};

use crate::counterexample::Counterexample;
use crate::hints::{LongestPause, Sketch};
use crate::limits::Limit;
use crate::turn::Size;

/// A timed counterexample as the search has found it, and as it is shown after its events and times have been made readable.
#[derive(Clone, Debug)]
pub struct Rearranged {
    pub(crate) property: CheckId,
    pub(crate) found: Counterexample,
    pub(crate) shown: Counterexample,
}

/// The evidence behind verdicts. The default value has none, so it proves nothing.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Findings {
    /// The properties that were checked.
    pub asked: CheckSet,
    /// A counterexample for each violated property.
    pub violations: BTreeMap<CheckId, Counterexample>,
    /// The outlines of the timed counterexamples to built-in safety properties, or of one with a longer pause.
    #[serde(skip)]
    pub sketches: Vec<Arc<Sketch>>,
    /// The first of the `sketches`. Only the result of the driver has it.
    #[serde(skip)]
    pub sketch: Option<Arc<Sketch>>,
    /// See [`Findings::as_found`].
    #[serde(skip)]
    pub rearranged: Vec<Rearranged>,
    /// How far a proof of safety extends to longer pauses, if that was [asked](crate::Hints::pauses).
    #[serde(skip)]
    pub longest_pause: Option<LongestPause>,
    /// Whether a timed search with every reduction has left progress undecided, so that repeating the same search for progress alone
    /// would be useless.
    pub needs_fewer_reductions: bool,
    /// Whether merged wake-ups have led a timed search to spurious violations of safety.
    pub separates_wakeups: bool,
    /// Whether some counterexample may not have the fewest faults and steps.
    pub may_be_suboptimal: bool,
    /// The properties that a complete search found no violation of. Only these can be proved.
    pub unviolated: CheckSet,
    /// The properties whose searches had all ended before a limit stopped the rest.
    pub finished: CheckSet,
    /// The properties that are neither violated nor unviolated, where the cause is known.
    pub undecided: BTreeMap<CheckId, Undecided>,
    /// The ways in which executions were left out, or not judged.
    pub cutoffs: BTreeSet<Cutoff>,
    /// The bounds that the search imposed, beyond those of the model.
    pub bounds: Vec<Bound>,
    /// Why the search ended.
    pub stop: Stop,
    /// The size of the search, if it has ended only because its [turn](crate::Pass::turn) was over. A suspended search does not
    /// report any violation.
    pub suspended: Option<Size>,
    /// Code coverage. An engine may also report what an incomplete search has covered.
    pub coverage: Option<Coverage>,
    /// The properties whose [subject](Subjects) never occurred in the code that the search has covered.
    pub without_subject: CheckSet,
    /// The size of the search.
    pub statistics: Statistics,
}

/// Why a search ended.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum Stop {
    /// The search had the counterexamples that it was looking for, or [enough states](crate::Pass::enough_states).
    #[default]
    Answered,
    /// No state was left to visit.
    Complete,
    /// The search reached a limit.
    Limit(Limit),
}

impl Stop {
    pub(crate) fn limit(self) -> Option<Limit> {
        match self {
            Stop::Limit(limit) => Some(limit),
            Stop::Answered | Stop::Complete => None,
        }
    }
}

/// Why a property is neither proved nor violated.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Undecided {
    /// A limit stopped the search.
    Limit(Limit),
    /// The search met a cutoff that affects the property.
    Cutoff(Cutoff),
    /// The zone engine can neither confirm nor exclude a cycle.
    Unconfirmed,
    /// The extremes of the clocks' offsets and jumps are safe, but the values between them may not be.
    ClockRanges,
    /// Whole jumps of the clocks violate nothing, but the search that covers smaller ones reaches a violation.
    PartialJumps,
    /// The zone engine can neither confirm nor exclude a path to a violation of a safety property.
    NoTimes,
    /// The zone engine can neither confirm nor exclude a cycle or a path, in a model whose clocks drift or jump.
    UnlistedRates,
    /// All zones were searched, but a limit came before the possible violations were decided.
    Confirming,
    /// A violation was found, but a limit stopped the reconstruction of its path.
    NotRebuilt,
    /// Notices were merged, and no search has shown that to be exact.
    MergedNotices,
    /// No complete search has checked the property.
    NotSearched,
    /// The property is proved for some numbers of clients, but a proof for every number was requested.
    AnyClients,
    /// Another property is violated, and one violation was enough to answer the check.
    Skipped,
}

impl Undecided {
    /// Whether a higher limit would give a verdict.
    #[must_use]
    pub fn is_limit(self) -> bool {
        matches!(self, Undecided::Limit(_) | Undecided::NotRebuilt)
    }

    /// What happened and the way out, unless the cause is just a limit.
    #[must_use]
    pub fn reason(self) -> Option<&'static str> {
        Some(match self {
            Undecided::Limit(_) => return None,
            Undecided::Cutoff(cutoff) => cutoff.reason(),
            Undecided::Unconfirmed => {
                "the search with real durations found a loop that may violate this property, but \
                 did not find delays with which the loop repeats; try fixed delays instead of \
                 ranges, or fewer clients"
            }
            Undecided::NoTimes => {
                "the search with real durations found a possible violation, but could not fit the \
                 rounds of polling into its waiting times; try a longer `time.step`, or `retry … \
                 every`"
            }
            Undecided::UnlistedRates => {
                "the search with real durations found a possible violation, but could not confirm \
                 it with the listed clock rates and full-size clock jumps; try without clock \
                 drift and jumps, or with durations further from the threshold"
            }
            Undecided::Confirming => {
                "all states were searched, but a limit stopped the search while it examined a \
                 possible violation; raise the limit, or try a longer `time.step`"
            }
            Undecided::ClockRanges => {
                "no violation occurs with the smallest and largest clock offsets and jumps, but a \
                 violation with a value in between cannot be ruled out; list the offsets to \
                 check, as in `offset = [0, \"1s\", \"2s\"]`, or try smaller jumps"
            }
            Undecided::PartialJumps => {
                "no violation occurs with full-size clock jumps, but the proof for smaller jumps \
                 fails, perhaps only because that proof lets each timer and comparison see a \
                 different part of a jump; try fewer or smaller jumps, or durations further from \
                 the threshold"
            }
            Undecided::NotRebuilt => {
                "a violation was found, but the search was stopped before it could build the counterexample; let it run longer"
            }
            Undecided::MergedNotices => {
                "notifications were merged; use `search::explore`, which confirms such proofs"
            }
            Undecided::AnyClients => "it is proved only for some numbers of clients",
            Undecided::Skipped => "the search stopped, because the check had already failed",
            Undecided::NotSearched => "no complete search has checked this property",
        })
    }
}

impl fmt::Display for Undecided {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Undecided::Limit(limit) => write!(f, "{limit} stopped the search"),
            other => f.write_str(other.reason().unwrap_or_default()),
        }
    }
}

/// A restriction of the executions that a proof covers.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Bound {
    /// The named counters hold their actual values, up to the given maximum, because replacing the values by their ranks was
    /// inexact.
    Counters(Vec<String>, i64),
}

impl fmt::Display for Bound {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Bound::Counters(names, max) => write!(f, "{} counts up to {max}", names.join(", ")),
        }
    }
}

/// The size of a search. It influences no verdict.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Statistics {
    /// The number of distinct states. After [`Stop::Answered`], it counts only the states that cost no more than the last violation.
    pub states: usize,
    /// Transitions taken, including those to visited states.
    pub transitions: usize,
    /// The largest number of steps that the cheapest path to any state has.
    pub depth: usize,
    /// Whether symmetry reduction was on.
    pub is_reduced: bool,
    /// How long the search took.
    pub time: Duration,
}

impl Statistics {
    /// The size of two searches together.
    #[must_use]
    pub fn plus(self, other: Statistics) -> Statistics {
        Statistics {
            states: self.states.saturating_add(other.states),
            transitions: self.transitions.saturating_add(other.transitions),
            depth: self.depth.max(other.depth),
            is_reduced: self.is_reduced || other.is_reduced,
            time: self.time + other.time,
        }
    }
}

impl Findings {
    /// The findings of a search that a limit stopped before it found anything.
    #[must_use]
    pub fn stopped(asked: CheckSet, limit: Limit) -> Findings {
        Findings {
            asked,
            stop: Stop::Limit(limit),
            ..Findings::default()
        }
    }

    /// A timed counterexample in the order and at the times in which the search has found it. The Explorer's links
    /// of releases up to 0.10 refer to its delays.
    #[must_use]
    pub fn as_found(&self, property: CheckId) -> Option<&Counterexample> {
        let shown = self.violations.get(&property)?;
        let mut all = self.rearranged.iter();
        let known = all.find(|pair| pair.property == property && pair.shown == *shown)?;
        Some(&known.found)
    }

    /// Adds the findings of another search of the same program. If both have a counterexample to a property, the earlier
    /// counterexample stays.
    pub fn merge(&mut self, other: Findings) {
        let Findings {
            asked,
            violations,
            sketches,
            sketch: _,
            rearranged,
            longest_pause,
            needs_fewer_reductions,
            separates_wakeups,
            may_be_suboptimal,
            unviolated,
            finished,
            undecided,
            cutoffs,
            bounds,
            stop,
            suspended: _,
            coverage,
            without_subject,
            statistics,
        } = other;
        self.asked = self.asked.union(asked);
        for (property, counterexample) in violations {
            self.violations.entry(property).or_insert(counterexample);
        }
        self.sketches.extend(sketches);
        self.rearranged.extend(rearranged);
        self.longest_pause = self.longest_pause.or(longest_pause);
        self.needs_fewer_reductions |= needs_fewer_reductions;
        self.separates_wakeups |= separates_wakeups;
        self.may_be_suboptimal |= may_be_suboptimal;
        self.unviolated = self.unviolated.union(unviolated);
        self.finished = self.finished.union(finished);
        self.undecided.extend(undecided);
        self.cutoffs.extend(cutoffs);
        self.bounds.retain(|it| !bounds.contains(it));
        self.bounds.extend(bounds);
        self.stop = match (self.stop, stop) {
            (Stop::Limit(limit), _) | (_, Stop::Limit(limit)) => Stop::Limit(limit),
            (Stop::Complete, _) | (_, Stop::Complete) => Stop::Complete,
            (Stop::Answered, Stop::Answered) => Stop::Answered,
        };
        self.coverage = self.coverage.take().or(coverage);
        self.without_subject = self.without_subject.union(without_subject);
        self.statistics = self.statistics.plus(statistics);
    }

    /// Returns these findings without statistics and coverage, for a search whose states and coverage another search reports.
    pub(crate) fn uncounted(self) -> Findings {
        Findings {
            statistics: Statistics::default(),
            coverage: None,
            ..self
        }
    }

    /// What a search has learnt about its program, apart from its properties.
    pub(crate) fn without_verdicts(&self) -> Findings {
        Findings {
            sketches: self.sketches.clone(),
            rearranged: self.rearranged.clone(),
            longest_pause: self.longest_pause,
            needs_fewer_reductions: self.needs_fewer_reductions,
            separates_wakeups: self.separates_wakeups,
            cutoffs: self.cutoffs.clone(),
            bounds: self.bounds.clone(),
            ..Findings::default()
        }
    }

    /// Lets the proofs so far stand if a limit stops a later search.
    pub(crate) fn mark_finished(&mut self) {
        if self.limit().is_none() {
            self.finished = self.finished.union(self.unviolated);
        }
    }

    /// Records that no state is left, so that every asked property is unviolated unless it is `suspected`, violated
    /// or undecided.
    pub(crate) fn complete(&mut self, suspected: CheckSet) {
        self.asked = self.asked.union(suspected);
        let unviolated = self.open().iter().filter(|it| !suspected.contains(*it));
        self.unviolated = self.unviolated.union(unviolated.collect());
        self.stop = Stop::Complete;
    }

    /// The asked properties about which nothing is known yet.
    #[must_use]
    pub fn open(&self) -> CheckSet {
        let is_open = |it: &CheckId| {
            !self.violations.contains_key(it)
                && !self.unviolated.contains(*it)
                && !self.undecided.contains_key(it)
        };
        self.asked.iter().filter(is_open).collect()
    }

    /// The limit that stopped the search, if any.
    #[must_use]
    pub fn limit(&self) -> Option<Limit> {
        self.stop.limit()
    }

    /// Why a proof of the property would be vacuous: the event that a violation needs never happens.
    #[must_use]
    pub fn vacuity(&self, property: impl Into<CheckId>) -> Option<&'static str> {
        let property = property.into();
        let absence = property
            .built_in()
            .and_then(Subjects::absence)
            .filter(|_| self.without_subject.contains(property));
        self.unreached_trigger(property).or(absence)
    }

    /// As [`Findings::vacuity`], but only if no statement that a violation needs is ever executed.
    #[must_use]
    pub fn unreached_trigger(&self, property: impl Into<CheckId>) -> Option<&'static str> {
        property.into().unreached_trigger(self.coverage.as_ref()?)
    }

    /// As [`Findings::vacuity`], for the property that a program is specialised for.
    #[must_use]
    pub fn selected_vacuity(&self, program: &Program) -> Option<&'static str> {
        let built_in = self.unreached_trigger(CheckId::selected_in(program)?)?;
        Some(vacuity::requirement(program).map_or(built_in, |(_, reason)| reason))
    }
}
