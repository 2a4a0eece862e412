//! Runs the checks of `margin`, which bisects the values of one key to find where the verdict changes.
//! Each check passes what it has learned on to the next check.
//!
//! A *key* is the setting that varies, and an *edge* is a pair of neighbouring values with different verdicts. If the key is the
//! length of a pause, the proof for one length can often be *extended* to longer pauses, which saves their checks. A *sketch* is the
//! events of a counterexample without their times. If a sketch also fits another value, that value is probably unsafe too. A *timed*
//! model has real durations, and its search builds *automata* that the next check can reuse.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use fencepost_check::{CheckPlan, CheckResult};
use fencepost_search::{Continuation, Hints, PauseRange, Sketch};

use super::bisect::{Checker, Range};
use super::extension::{Extension, extensible, is_pause_length};
use super::plan::Plan;
use super::verdict::{Probe, Verdict};

/// Checks one configuration.
type Searcher<'a, E> = dyn FnMut(CheckPlan) -> Result<Option<CheckResult>, E> + 'a;

/// The checks of one margin so far.
pub(super) struct Checks<'a, E> {
    plan: &'a Plan<'a>,
    range: Range,
    searcher: &'a mut Searcher<'a, E>,
    extends_proofs: bool,
    /// The events of the latest timed counterexample, without their times.
    sketch: Option<Arc<Sketch>>,
    extension: Option<Extension>,
    /// The automata so far, if the key is the length of a pause.
    automata: Option<Continuation>,
    /// Whether merged wake-ups have led to a spurious violation.
    separates_wakeups: bool,
    pub results: BTreeMap<i64, CheckResult>,
    /// The values to which the proof of a shorter pause extends.
    pub extended: BTreeSet<i64>,
    /// Whether a check has reached a limit or a runtime error.
    pub is_stopped: bool,
}

impl<'a, E> Checks<'a, E> {
    pub(super) fn new(plan: &'a Plan<'a>, range: Range, searcher: &'a mut Searcher<'a, E>) -> Self {
        let extends_proofs = range.tries_ends
            && matches!(plan.check_at(range.to), Ok(Some(last)) if is_pause_length(&last, range.to));
        Checks {
            plan,
            range,
            searcher,
            extends_proofs,
            sketch: None,
            extension: None,
            automata: extends_proofs.then(Continuation::default),
            separates_wakeups: false,
            results: BTreeMap::new(),
            extended: BTreeSet::new(),
            is_stopped: false,
        }
    }

    pub(super) fn search(
        &mut self,
        plan: CheckPlan,
        pauses: Option<PauseRange>,
    ) -> Result<Option<CheckResult>, E> {
        let hints = Hints {
            separates_wakeups: self.separates_wakeups,
            sketch: self.sketch.clone(),
            pauses,
            automata: self.automata.clone(),
            ..Hints::default()
        };
        let Some(check) = (self.searcher)(plan.refuting(hints))? else {
            return Ok(None);
        };
        if pauses.is_some() {
            self.extension = Extension::of(&check);
        }
        let mut searches = check.searches.iter();
        self.separates_wakeups |= searches
            .clone()
            .any(|search| search.found.separates_wakeups);
        if let Some(latest) = searches.find_map(|it| it.found.sketches.first()) {
            self.sketch = Some(Arc::clone(latest));
        }
        Ok(Some(check))
    }

    /// Returns the range of pauses to which the next proof should be extended, or `None` if no extension is wanted or one exists.
    fn longer_pauses(&self) -> Option<PauseRange> {
        let mut results = self.results.iter();
        let violated = results.find(|it| Probe::of(it.1) == Probe::Violated);
        (self.extends_proofs && self.extension.is_none()).then(|| PauseRange {
            longest: violated.map_or(self.range.to, |it| *it.0),
            resolution: self.range.resolution,
        })
    }
}

impl<E> Checker for Checks<'_, E> {
    /// The error is `None` if an earlier check has stopped the search.
    type Error = Option<E>;

    fn check(&mut self, value: i64) -> Result<Probe, Option<E>> {
        if self.is_stopped {
            return Err(None);
        }
        let Ok(plan) = self.plan.check_at(value) else {
            return Ok(Probe::Invalid);
        };
        let Some(mut plan) = plan else {
            return Ok(Probe::Passed);
        };
        // A report that has no edge shows the check at the end of the range.
        let extension = self.extension.as_ref().filter(|_| value < self.range.to);
        let is_extended = extension.is_some_and(|it| it.remove_proved(&mut plan, value));
        if plan.properties.is_empty() {
            self.extended.insert(value);
            return Ok(Probe::Passed);
        }
        let pauses = self.longer_pauses();
        let Some(check) = self.search(plan, pauses).map_err(Some)? else {
            return Ok(Probe::Passed);
        };
        let has_passed = Probe::of(&check) == Probe::Passed;
        if is_extended && Verdict::of(&check) == Verdict::Safe {
            self.extended.insert(value);
        }
        // A proof without pauses cannot be extended, but a proof for the shortest pause can.
        if value == 0
            && has_passed
            && pauses.is_some_and(|it| it.longest > self.range.resolution)
            && let Ok(Some(plan)) = self.plan.check_at(self.range.resolution)
            && let Some(plan) = extensible(plan)
        {
            self.search(plan, pauses).map_err(Some)?;
        }
        self.is_stopped = check.cut_off().is_some() || check.model_error().is_some();
        Ok(Probe::of(self.results.entry(value).or_insert(check)))
    }

    fn seems_violated(&self, value: i64) -> bool {
        self.sketch.as_ref().is_some_and(|sketch| {
            matches!(self.plan.check_at(value), Ok(Some(plan)) if sketch.fits(&plan.model.program))
        })
    }

    fn extends_proofs(&self) -> bool {
        self.extends_proofs
    }

    fn likely_edge(&self) -> Option<(i64, i64)> {
        self.extension.as_ref().map(Extension::edge)
    }
}
