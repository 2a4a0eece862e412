//! Enumerates schedules breadth first, and keeps the shortest confirmed example of each finding.
//!
//! A run shows its requests, which are the places for one more fault or change of order. A run with a fault of fixed
//! length also shows the events that could end that fault early; the schedules for other events would be the same run.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::hash::{DefaultHasher, Hash, Hasher};
use std::sync::Arc;
use std::sync::atomic::AtomicBool;

use super::calibration::calibrate;
use super::judge::Violation;
use super::pool::{Pool, with_pool};
use super::record::FaultPoint;
use super::trial::{Examples, Outcome, Trial, attempt, confirm};
use crate::Progress;
use crate::error::{Error, Result};
use crate::findings::{Example, Findings, SingleRun};
use crate::options::Options;
use crate::schedule::{Fault, Kind, Schedule, Trigger, Work, worker_name};

/// Findings are confirmed after each batch, so that a search that is stopped has few that are not.
const BATCH: usize = 16;

pub(crate) fn search(
    options: &Options,
    stop: &Arc<AtomicBool>,
    progress: &mut dyn FnMut(Progress),
) -> Result<Findings> {
    let mut findings = Findings::default();
    let result = with_pool(options, stop, progress, |pool| {
        (findings.traits, findings.server) = calibrate(pool, options)?;
        let mut search = Search {
            options,
            pool,
            findings: &mut findings,
        };
        match &options.schedule {
            Some(schedule) => search.repeat(schedule),
            None => search.explore(),
        }
    });
    findings.was_stopped = result == Err(Error::Interrupted);
    result.or_else(|error| {
        if findings.was_stopped {
            Ok(())
        } else {
            Err(error)
        }
    })?;
    Ok(findings)
}

fn digest(value: impl Hash) -> u64 {
    let mut hasher = DefaultHasher::new();
    value.hash(&mut hasher);
    hasher.finish()
}

/// Of two examples with the same kinds of fault, the shorter is kept.
fn length(schedule: &Schedule, steps: usize) -> impl Ord + Clone + use<> {
    (schedule.complexity(), steps)
}

struct Search<'a, 'b> {
    options: &'a Options,
    pool: &'a mut Pool<'b>,
    findings: &'a mut Findings,
}

impl Search<'_, '_> {
    fn try_all(&mut self, trials: Vec<Trial>) -> Result<Vec<Outcome>> {
        let traits = self.findings.traits.clone();
        let outcomes = self
            .pool
            .map_until_stopped(trials, 1, move |lane, trial| attempt(lane, &traits, trial))?;
        for outcome in &outcomes {
            self.count(outcome);
        }
        let confirmed = self.confirm_new_violations(&outcomes);
        if confirmed == Err(Error::Interrupted) {
            for outcome in &outcomes {
                self.keep_shortest(outcome.examples());
            }
        }
        confirmed?;
        let violated: BTreeSet<_> = self.findings.examples.keys().map(|it| it.0).collect();
        self.pool.progress.violated = violated.len();
        Ok(outcomes)
    }

    fn count(&mut self, outcome: &Outcome) {
        let (findings, record, schedule) = (
            &mut *self.findings,
            &outcome.record,
            &outcome.trial.schedule,
        );
        findings.schedules[schedule.fault_count().min(2)] += 1;
        findings.digest = digest((findings.digest, schedule, record.digest()));
        findings
            .diverged
            .extend(outcome.has_diverged().then(|| schedule.clone()));
        findings
            .cut_short
            .extend(record.is_cut_short.then(|| schedule.clone()));
        for server in &record.undecoded {
            findings
                .undecoded
                .entry(server)
                .or_insert_with(|| schedule.clone());
        }
        let is_easy =
            schedule.faults.is_empty() && schedule.workload.0.iter().all(|it| *it == Work::Short);
        for worker in 0..schedule.workload.0.len() {
            let is_spared = schedule
                .faults
                .iter()
                .all(|it| it.worker != worker && !it.kind.strikes_server());
            let was_free = record
                .gave_up_at(worker, 1)
                .is_some_and(|at| !record.holds.iter().any(|it| it.includes(at)));
            let has_given_up = record.last_hold(worker).is_none() && !record.is_waiting(worker, 1);
            if has_given_up && (is_easy || is_spared && was_free) {
                findings
                    .gave_up
                    .entry(worker)
                    .or_insert_with(|| schedule.clone());
            }
        }
    }

    fn repeat(&mut self, schedule: &Schedule) -> Result<()> {
        let trial = Trial::of(schedule.clone());
        let traits = self.findings.traits.clone();
        for outcome in self.pool.map(vec![trial], move |lane, trial| {
            attempt(lane, &traits, trial)
        })? {
            let record = &outcome.record;
            let is_applied = |fault: &&Fault| record.applied.iter().any(|it| it.fault == **fault);
            if let Some(fault) = schedule.faults.iter().find(|it| !is_applied(it)) {
                let reason = match fault.kind.requirement() {
                    Some(requirement) => format!("it needs {requirement}"),
                    None => format!("{} sends fewer requests", worker_name(fault.worker)),
                };
                return Err(Error::new(format!(
                    "`{fault}` never happens: {reason}. `--schedule {}` shows the numbers of the requests",
                    schedule.workload
                )));
            }
            self.count(&outcome);
            self.keep_shortest(outcome.examples());
            self.findings.single_run = Some(SingleRun {
                timeline: outcome.record.steps,
                history: outcome.record.events,
            });
        }
        Ok(())
    }

    fn explore(&mut self) -> Result<()> {
        let workloads = self.options.workloads().into_iter();
        let trial = |workload| Trial::of(Schedule::without_faults(workload));
        let mut level: VecDeque<_> = workloads.map(trial).collect();
        if self.options.rounds() > 1 && self.options.expectations_format >= 3 {
            let workloads = self.options.workloads();
            level.extend(
                workloads
                    .iter()
                    .flat_map(Schedule::with_varied_rests)
                    .map(Trial::of),
            );
        }
        for faults in 0..=self.options.faults {
            let mut budget = usize::MAX;
            if faults == 2 {
                budget = self.options.budget();
                level
                    .make_contiguous()
                    .sort_by_cached_key(|it| digest(&it.schedule));
            }
            let mut next_level = VecDeque::new();
            while budget > 0 && !level.is_empty() {
                self.pool.progress.planned = self.pool.progress.done + level.len().min(budget);
                let batch: Vec<_> = level.drain(..level.len().min(budget).min(BATCH)).collect();
                budget -= batch.len();
                for outcome in self.try_all(batch)?.iter().rev() {
                    let mut ends = outcome.record.triggers.iter();
                    self.findings.has_untried_ends |=
                        ends.any(|it| it.first_format() > self.options.expectations_format);
                    ending_early(outcome, self.options)
                        .rev()
                        .for_each(|it| level.push_front(it));
                    let schedule = &outcome.trial.schedule;
                    if self.can_yield(schedule) {
                        level.extend(extensions(
                            outcome,
                            outcome.record.races.iter().map(|it| (*it, Kind::Yield)),
                        ));
                    }
                    if faults < self.options.faults && !schedule.has(|it| it == Kind::Yield) {
                        next_level.extend(self.with_another_fault(outcome));
                    }
                }
            }
            self.findings.over_budget = level.len();
            next_level
                .make_contiguous()
                .sort_by(|a, b| a.schedule.cmp(&b.schedule));
            level = next_level;
        }
        Ok(())
    }

    /// A crash is the one fault that a yield can follow, because the waiters then race for the expired lease.
    fn can_yield(&self, schedule: &Schedule) -> bool {
        let most = usize::from(self.options.yields());
        match schedule.faults[..] {
            [only] if only.kind == Kind::Crash => most > 0,
            _ => schedule.fault_count() == 0 && schedule.faults.len() < most,
        }
    }

    fn with_another_fault(&self, outcome: &Outcome) -> Vec<Trial> {
        let schedule = &outcome.trial.schedule;
        let starts = (0..schedule.workload.0.len())
            .filter(|_| schedule.faults.is_empty() && schedule.rest.is_none())
            .map(FaultPoint::start);
        let points = starts.chain(outcome.record.points.iter().copied());
        let faults = points.flat_map(|point| Kind::faults().map(move |kind| (point, kind)));
        extensions(
            outcome,
            faults.filter(|it| self.options.tries(it.1) && it.0.admits(it.1)),
        )
    }

    /// Whether the violation would add a kind of fault to the report, or shorten an example.
    fn is_news(&self, schedule: &Schedule, violation: &Violation) -> bool {
        let Some(known) = self
            .findings
            .examples
            .get(&(violation.property, violation.cause))
        else {
            return true;
        };
        let is_explained = |example: &Example| match example.schedule.faults[..] {
            [only] => schedule.fault_count() > 1 && schedule.has(|it| it == only.kind),
            _ => false,
        };
        let same_kinds = known.get(&schedule.kinds());
        !known.values().any(is_explained)
            && same_kinds.is_none_or(|it| {
                length(schedule, violation.steps) < length(&it.schedule, it.timeline.len())
            })
    }

    fn confirm_new_violations(&mut self, outcomes: &[Outcome]) -> Result<()> {
        let mut shortest = BTreeMap::new();
        for outcome in outcomes {
            let trial = &outcome.trial;
            for violation in outcome.new_violations() {
                let group = (violation.property, violation.cause);
                if self.is_news(&trial.schedule, violation) {
                    let candidate = (length(&trial.schedule, violation.steps), &trial.schedule);
                    let best = shortest
                        .entry((group, trial.schedule.kinds()))
                        .or_insert_with(|| candidate.clone());
                    *best = candidate.min(best.clone());
                }
            }
        }
        let mut wanted: BTreeMap<Schedule, Vec<_>> = BTreeMap::new();
        for ((group, _), (_, schedule)) in shortest {
            wanted.entry(schedule.clone()).or_default().push(group);
        }
        let (wanted, traits): (Vec<_>, _) =
            (wanted.into_iter().collect(), self.findings.traits.clone());
        let confirmed = self
            .pool
            .map(wanted.clone(), move |lane, (schedule, groups)| {
                confirm(lane, &traits, schedule, groups)
            })?;
        for ((schedule, groups), examples) in wanted.into_iter().zip(confirmed) {
            for group in groups.into_iter().filter(|it| !examples.contains_key(it)) {
                self.findings
                    .unconfirmed
                    .entry(group)
                    .or_insert_with(|| schedule.clone());
            }
            self.keep_shortest(examples);
        }
        Ok(())
    }

    fn keep_shortest(&mut self, examples: Examples) {
        for (group, example) in examples {
            let known = self.findings.examples.entry(group).or_default();
            let length = |it: &Example| length(&it.schedule, it.timeline.len());
            let kinds = example.schedule.kinds();
            if known
                .get(&kinds)
                .is_none_or(|it| length(&example) < length(it))
            {
                known.insert(kinds, example);
            }
        }
    }
}

/// The same schedule, with each of these faults added.
fn extensions(outcome: &Outcome, faults: impl Iterator<Item = (FaultPoint, Kind)>) -> Vec<Trial> {
    let violated = outcome.violations.iter().map(|it| (it.property, it.cause));
    let inherited: Arc<BTreeSet<_>> = Arc::new(
        violated
            .chain(outcome.trial.inherited.iter().copied())
            .collect(),
    );
    let trial = |(point, kind): (FaultPoint, Kind)| {
        let mut schedule = outcome.trial.schedule.clone();
        schedule.faults.push(Fault {
            worker: point.worker,
            request: point.request,
            kind,
            until: None,
        });
        Trial {
            schedule,
            prefix: Some(point.prefix),
            inherited: Arc::clone(&inherited),
        }
    };
    faults.map(trial).collect()
}

/// The same schedule, with its last fault ending at each event that happened during it.
fn ending_early(outcome: &Outcome, options: &Options) -> impl DoubleEndedIterator<Item = Trial> {
    let is_tried = |it: &&Trigger| it.first_format() <= options.expectations_format;
    outcome
        .record
        .triggers
        .iter()
        .filter(is_tried)
        .map(|trigger| {
            let mut trial = outcome.trial.clone();
            if let Some(fault) = trial.schedule.faults.last_mut() {
                fault.until = Some(*trigger);
            }
            trial
        })
}
