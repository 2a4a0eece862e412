//! Answers a query about jobs. Their own search decides it, and their translation supplies the counterexample.

use std::time::Duration;

use fencepost_job::{Decision, Design, Harm, Search as JobSearch, Visited};
use fencepost_loader::{Model, jobs, parse_validated};
use fencepost_search::meter::{End, Entry, Meter, Unit, Work};
use fencepost_search::parallel::cluster::{ClusterSession, on_process_0};
use fencepost_search::{
    Cause, Checked, Counterexample, Failure, Findings, Limit, Limits, Progress, Stop, memory,
};
use fencepost_semantics::choice::Choice;
use fencepost_semantics::interpreter::{Event, Product};
use fencepost_semantics::property::{CheckId, CheckSet, PropertyId};
use web_time::Instant;

/// The states for the verdict on one harm, unless the user sets a limit on states. Each worker makes a state more costly.
fn usual_limit(design: &Design) -> usize {
    4_000_000 / design.workers
}

/// The clock and the memory are read once for this many states.
const STRIDE: usize = 1 << 12;

/// Searches of jobs under shared limits, which a meter lists as one.
pub(crate) struct Searches {
    pub limits: Limits,
    pub visited: Visited,
    time: Duration,
}

impl Searches {
    pub(crate) fn new(limits: Limits) -> Searches {
        Searches {
            limits,
            visited: Visited::default(),
            time: Duration::ZERO,
        }
    }

    /// The outer error is that of a cluster, whose processes must all get the same result.
    pub(crate) fn decide(
        &mut self,
        search: &JobSearch,
        harm: Harm,
        cluster: Option<&ClusterSession>,
    ) -> Result<Result<Decision, Limit>, Failure> {
        let begin = Instant::now();
        let (limits, mut visited, mut due) = (&self.limits, self.visited, 0);
        let mut check_limits = |Visited { states, .. }| {
            let mut limit = limits.too_many(states);
            if states >= due {
                let progress = Progress {
                    states,
                    ..Progress::default()
                };
                limit = limits.exceeded(begin, progress);
                limit = limit.or_else(|| (due > 0).then(|| memory::lacks(limits, 0))?);
                due = states + STRIDE;
            }
            limit.map_or(Ok(()), Err)
        };
        let (fewest, states, transitions) = on_process_0(cluster, || {
            let decision = search.decide(harm, &mut visited, &mut check_limits);
            let fewest = decision.map(Decision::fewest_workers);
            (fewest, visited.states, visited.transitions)
        })?;
        self.time += begin.elapsed();
        self.visited = Visited {
            states,
            transitions,
        };
        Ok(fewest.map(|workers| {
            workers.map_or(Decision::Absent, |fewest_workers| Decision::Present {
                fewest_workers,
            })
        }))
    }

    pub(crate) fn list(&self, meter: &Meter, asked: Vec<PropertyId>) {
        let is_cut_off = self
            .limits
            .too_many(self.visited.states)
            .or(self.limits.is_over(Instant::now()));
        meter.add(Entry {
            reason: "a search of the steps",
            purposes: Vec::new(),
            asked,
            unit: Unit::State,
            work: Work {
                searches: 1,
                states: self.visited.states as u64,
                transitions: self.visited.transitions as u64,
                comparisons: 0,
            },
            end: is_cut_off.map_or(End::Finished, |_| End::CutOff),
            time: self.time,
        });
    }
}

/// One harm of a design, in the model that is specialised for it.
pub(super) struct JobQuery<'a> {
    pub model: &'a Model,
    pub design: &'a Design,
    pub harm: Harm,
    pub meter: &'a Meter,
    pub cluster: Option<&'a ClusterSession>,
}

impl JobQuery<'_> {
    /// `refute` searches a translation.
    pub(super) fn answer(
        &self,
        limits: &Limits,
        refute: impl FnOnce(&Model) -> Result<Checked, Failure>,
    ) -> Result<Checked, Failure> {
        let (design, id) = (self.design, PropertyId::Named(self.harm.name()));
        let mut searches = Searches::new(limits.clone());
        if limits.states.is_none() {
            (searches.limits.states, searches.limits.spent.states) = (Some(usual_limit(design)), 0);
        }
        let mut decision = searches.decide(&JobSearch::new(design), self.harm, self.cluster)?;
        // A counterexample without a fault is worth further workers.
        if design.workers > 2 && matches!(decision, Ok(Decision::Present { .. })) {
            let faultless = JobSearch::new(&design.with_faults(&[]));
            if let present @ Ok(Decision::Present { .. }) =
                searches.decide(&faultless, self.harm, self.cluster)?
            {
                decision = present;
            }
        }
        searches.list(self.meter, vec![id]);
        let mut findings = Findings {
            asked: CheckSet::from_iter([self.check()]),
            ..Findings::default()
        };
        (findings.statistics.states, findings.statistics.transitions) =
            (searches.visited.states, searches.visited.transitions);
        findings.statistics.time = searches.time;
        match decision {
            Ok(Decision::Present { fewest_workers }) => {
                return self.counterexample(fewest_workers.max(2), refute);
            }
            Ok(Decision::Absent) => {
                (findings.stop, findings.unviolated) = (Stop::Complete, findings.asked);
            }
            Err(limit) => findings.stop = Stop::Limit(limit),
        }
        Ok(Checked {
            program: self.model.program.clone(),
            findings,
            earlier: Vec::new(),
        })
    }

    fn check(&self) -> CheckId {
        CheckId::of(&self.model.program, PropertyId::Named(self.harm.name()))
    }

    /// Each needless worker would multiply the states of the translation.
    fn counterexample(
        &self,
        workers: usize,
        refute: impl FnOnce(&Model) -> Result<Checked, Failure>,
    ) -> Result<Checked, Failure> {
        let disagreement = || {
            let message = format!(
                "the search of the steps has found `{}`, but their translation has not",
                self.harm.name()
            );
            Failure::new(Cause::Internal, message)
        };
        let fewer = (workers < self.design.workers).then(|| self.with_workers(workers));
        let mut checked = refute(fewer.as_ref().unwrap_or(self.model))?;
        if !checked.findings.unviolated.is_empty() {
            return Err(disagreement());
        }
        if fewer.is_some() {
            let asked = checked.findings.asked;
            let [from, to] =
                [&checked.program, &self.model.program].map(|program| Product::new(program, asked));
            for Counterexample { choices, .. } in checked.findings.violations.values_mut() {
                *choices = self
                    .with_all_workers(choices, workers, &from, &to)
                    .ok_or_else(disagreement)?;
            }
            (checked.program, checked.earlier) = (self.model.program.clone(), Vec::new());
        }
        Ok(checked)
    }

    fn with_workers(&self, workers: usize) -> Model {
        let options = jobs::options(&self.design.with_workers(workers));
        let file = parse_validated(jobs::IDEAL_LOCK, jobs::IDEAL_LOCK_TEXT);
        let model = file.and_then(|file| file.model(None, &options)).ok();
        let selected = model.and_then(|model| model.select(PropertyId::Named(self.harm.name())));
        selected.expect("jobs that load do so with fewer workers")
    }

    /// The same path, in a translation whose further workers never start.
    fn with_all_workers(
        &self,
        path: &[Choice],
        workers: usize,
        from: &Product,
        to: &Product,
    ) -> Option<Vec<Choice>> {
        let (mut source, mut target) = (from.initial(), to.initial());
        let follow = |choice: &Choice| {
            let mut event = from.event(&source, *choice)?;
            source = from.step(&source, &event).ok()?;
            // The late requests are numbered after the workers.
            if let Event::Serve { instance, .. } = &mut event
                && let Some(attempt) = instance.bound.first_mut()
                && usize::from(*attempt) >= workers
            {
                *attempt += u8::try_from(self.design.workers - workers).ok()?;
            }
            let choice = to.choice(&target, &event)?;
            target = to.step(&target, &event).ok()?;
            Some(choice)
        };
        path.iter().map(follow).collect()
    }
}
