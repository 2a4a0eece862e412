//! Enumerates schedules breadth first, and keeps the shortest confirmed example of each finding.
//!
//! A run shows its requests, which are the places for one more fault or change of order. A run with a fault of fixed
//! length also shows the events that could end that fault early; the schedules for other events would be the same run.

use std::collections::{BTreeMap, BTreeSet};
use std::hash::{DefaultHasher, Hash, Hasher};
use std::sync::Arc;
use std::sync::atomic::AtomicBool;

use super::added_worker::{AddedWorker, warn_under_old_contract};
use super::application::plan::Plan;
use super::application::{self, second_copy};
use super::calibration::calibrate;
use super::node::Node;
use super::order::{Priority, prioritised};
use super::pool::{Pool, with_pool};
use super::queue::Queue;
use super::record::FaultPoint;
use super::trial::{Examples, Outcome, Trial, attempt, confirm};
use crate::Progress;
use crate::application::LoneRequest;
use crate::error::{Error, Result};
use crate::expectations::Expectations;
use crate::findings::{EarlyEnd, Example, Findings, SingleRun, Violation};
use crate::options::Options;
use crate::property::Property;
use crate::report::rules::Rules;
use crate::schedule::{Fault, Kind, Schedule, Trigger, Work, worker_name};

/// Findings are confirmed after each batch, so that a search that is stopped has few that are not.
const BATCH: usize = 16;

pub(crate) fn search(
    options: &Options,
    expectations: &Expectations,
    stop: &Arc<AtomicBool>,
    progress: &mut dyn FnMut(Progress),
) -> Result<Findings> {
    let mut findings = Findings::default();
    let result = with_pool(options, stop, progress, |pool| {
        if let Some(application) = options.application {
            (findings.traits.baseline, findings.server) = pool
                .map(vec![()], move |lane, ()| {
                    let servers = Vec::from_iter(lane.nodes.iter().map(Node::version));
                    Ok((
                        application::calibration::calibrate(lane, application)?,
                        servers.join(", "),
                    ))
                })?
                .remove(0);
        } else {
            (findings.traits, findings.server) = calibrate(pool, options)?;
        }
        findings.ignored_requests = pool
            .map(vec![()], |lane, ()| Ok(lane.ignored_names()))?
            .concat();
        let mut search = Search {
            added_worker: None,
            plan: options
                .application
                .map(|it| Plan::new(options, it, &findings.traits.baseline)),
            shortened: BTreeSet::new(),
            options,
            expectations,
            pool,
            findings: &mut findings,
        };
        // A second copy that cannot even start would spoil the search.
        let mut requests = search.findings.traits.baseline.lone_requests.clone();
        let first_write = requests.iter().position(|it| it.is_write);
        search.require_second_copy(first_write.map(|it| requests.remove(it)).as_slice())?;
        match &options.schedule {
            Some(schedule) => search.repeat(schedule)?,
            None => search.explore()?,
        }
        if search.rules().failing_names().is_empty() {
            search.require_second_copy(&requests)?;
        }
        Ok(())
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
    expectations: &'a Expectations,
    pool: &'a mut Pool<'b>,
    findings: &'a mut Findings,
    added_worker: Option<AddedWorker>,
    /// Only for an application.
    plan: Option<Plan<'a>>,
    /// The examples whose timelines are as short as they get.
    shortened: BTreeSet<(Property, Schedule)>,
}

impl Search<'_, '_> {
    fn try_all(&mut self, trials: Vec<Trial>) -> Result<Vec<Outcome>> {
        let traits = self.findings.traits.clone();
        let mut outcomes = self
            .pool
            .map_until_stopped(trials, 1, move |lane, trial| attempt(lane, &traits, trial))?;
        for outcome in &mut outcomes {
            warn_under_old_contract(outcome, self.rules());
            self.count(outcome);
        }
        let confirmed = self.confirm_new_violations(&outcomes);
        if confirmed == Err(Error::Interrupted) {
            for outcome in &outcomes {
                self.keep_shortest(outcome.examples());
            }
        }
        confirmed?;
        self.pool.progress.violated = self.rules().failing_names().len();
        self.shorten_timelines()?;
        Ok(outcomes)
    }

    fn rules(&self) -> Rules<'_> {
        Rules {
            options: self.options,
            expectations: self.expectations,
            findings: self.findings,
        }
    }

    fn require_second_copy(&mut self, requests: &[LoneRequest]) -> Result<()> {
        self.options.application.map_or(Ok(()), |it| {
            second_copy::require(self.pool, it, &self.findings.traits.baseline, requests)
        })
    }

    /// Shortens the timeline that a report would show for each check of an application.
    fn shorten_timelines(&mut self) -> Result<()> {
        let Some(application) = self.options.application else {
            return Ok(());
        };
        let checks = application.checks.iter().map(Property::Check);
        let mut best =
            Vec::from_iter(checks.filter_map(|it| self.rules().best_example(it).cloned()));
        best.retain(|it| {
            self.shortened
                .insert((it.violation.property, it.schedule.clone()))
        });
        let baseline = self.findings.traits.baseline.clone();
        for example in self.pool.map(best, move |lane, it| {
            application::shortened(lane, application, &baseline, it)
        })? {
            let known = self
                .findings
                .examples
                .entry(example.violation.class())
                .or_default();
            known.insert(example.schedule.kinds(), example);
        }
        Ok(())
    }

    fn count(&mut self, outcome: &Outcome) {
        let (findings, record, schedule) = (
            &mut *self.findings,
            &outcome.record,
            &outcome.trial.schedule,
        );
        findings.schedules[schedule.fault_count().min(2)] += 1;
        findings.observations.merge(&outcome.observations);
        findings.digest = digest((findings.digest, schedule, record.digest()));
        findings
            .diverged
            .extend(outcome.has_diverged().then(|| schedule.clone()));
        findings
            .cut_short
            .extend(record.early_end.map(|why| (why, schedule.clone())));
        findings
            .applied_kinds
            .extend(record.applied.iter().map(|it| it.fault.kind));
        for server in &record.undecoded {
            findings
                .undecoded
                .entry(server)
                .or_insert_with(|| schedule.clone());
        }
        if self.options.application.is_some() {
            for (check, failure) in &record.failures {
                findings
                    .seen_values
                    .entry((*check, failure.seen.clone()))
                    .or_insert_with(|| schedule.clone());
            }
            findings.refused.extend(&record.refused);
            findings.planned_schedules += usize::from(outcome.trial.prefix.is_some());
            for violation in &outcome.violations {
                *findings
                    .violation_counts
                    .entry((violation.property, schedule.kinds()))
                    .or_default() += 1;
            }
            return;
        }
        // A worker that gives up after a fault of its own is like one that crashes.
        let has_given_up = |worker: &usize| {
            let is_struck = |it: &Fault| {
                it.worker == *worker && it.kind != Kind::Yield && !it.kind.strikes_server()
            };
            let has_held = record.last_hold(*worker).is_some();
            !(has_held || record.is_waiting(*worker, 1) || schedule.faults.iter().any(is_struck))
        };
        let rival = (0..schedule.workload.0.len()).find(has_given_up);
        findings
            .gave_up
            .extend(rival.map(|it| (it, schedule.clone())));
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
                    Schedule::without_faults(schedule.workload.clone())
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
        let roots = match &self.plan {
            Some(plan) => plan.roots().map(Trial::of).into(),
            None => self.roots_of_workers()?,
        };
        let mut pairs = self.try_with_variations(roots, usize::MAX)?;
        pairs.sort_by_cached_key(|it| digest(&it.schedule));
        self.try_with_variations(pairs, self.options.budget())
            .map(drop)
    }

    fn roots_of_workers(&mut self) -> Result<Vec<Trial>> {
        let workloads = self.options.workloads();
        let varies_rest = self.options.rounds() > 1 && self.options.policy.varies_rests();
        let rests = workloads
            .iter()
            .filter(|_| varies_rest)
            .flat_map(Schedule::with_varied_rests);
        let starts = workloads
            .iter()
            .filter(|_| self.options.server.file().is_some())
            .flat_map(Schedule::with_later_starts);
        let roots = workloads
            .iter()
            .cloned()
            .map(Schedule::without_faults)
            .chain(rests)
            .chain(starts)
            .chain(self.thread_schedules());
        let mut roots: Vec<_> = roots.map(Trial::of).collect();
        if let Some(added) = AddedWorker::of(self.options) {
            let traits = self.findings.traits.clone();
            let obstacles = self.pool.map(vec![added.clone()], move |lane, it| {
                it.obstacle(lane, &traits)
            })?;
            self.findings.added_worker_obstacle = obstacles.into_iter().flatten().next();
            if self.findings.added_worker_obstacle.is_none() {
                roots.extend(added.roots());
                self.added_worker = Some(added);
            }
        }
        Ok(roots)
    }

    /// The first thread must finish, and within its lease, for the second to have a turn.
    fn thread_schedules(&self) -> BTreeSet<Schedule> {
        let traits = &self.findings.traits;
        let longest = if traits.extends_lease {
            Work::Long
        } else {
            Work::Short
        };
        let workloads = self
            .options
            .workloads()
            .into_iter()
            .filter(|_| traits.has_threads);
        workloads
            .flat_map(|it| Schedule::with_threads(&it, it.0[0].min(longest)))
            .collect()
    }

    /// Runs up to `budget` of these trials and of those that they lead to. Returns those that add a second fault.
    fn try_with_variations(&mut self, trials: Vec<Trial>, mut budget: usize) -> Result<Vec<Trial>> {
        let (mut queue, mut pairs) = (Queue::default(), Vec::new());
        queue.extend(trials);
        while budget.min(queue.len()) > 0 {
            self.pool.progress.planned = self.pool.progress.done + queue.len().min(budget);
            let mut batch = queue.take(budget.min(BATCH));
            // Each busy wait takes seconds, so its kinds of fault are not tried again.
            for (why, earlier) in &self.findings.cut_short {
                batch.retain(|it| {
                    *why != EarlyEnd::BusyWait || it.schedule.kinds() != earlier.kinds()
                });
            }
            budget -= batch.len();
            let outcomes = self.try_all(batch)?;
            let early = outcomes
                .iter()
                .flat_map(|it| ending_early(it, self.options));
            early.rev().for_each(|it| queue.push_front(it));
            for outcome in &outcomes {
                if self.plan.is_some() {
                    self.extend_application(outcome, &mut queue, &mut pairs);
                    continue;
                }
                if let (Some(added), Priority::AddedWorker) =
                    (&self.added_worker, outcome.trial.priority)
                {
                    let faults = added.further_faults(outcome, self.options).into_iter();
                    queue.extend(extensions(
                        outcome,
                        faults.map(|(point, kind)| (point, kind, Priority::AddedWorker)),
                    ));
                    continue;
                }
                let mut ends = outcome.record.triggers.iter();
                self.findings.has_untried_ends |=
                    ends.any(|it| !self.options.policy.tries_end(*it));
                let (schedule, setup) =
                    (&outcome.trial.schedule, self.findings.traits.setup_requests);
                if self.can_yield(schedule) {
                    let races = outcome.record.races.iter().map(|it| {
                        let priority = if it.request as usize <= setup {
                            Priority::Other
                        } else {
                            Priority::Yield
                        };
                        (*it, Kind::Yield, priority.max(outcome.trial.priority))
                    });
                    queue.extend(extensions(outcome, races));
                }
                if schedule.faults.len() >= self.options.faults.into()
                    || schedule.has(|it| it == Kind::Yield)
                {
                    continue;
                }
                let faults = self.further_faults(outcome);
                if schedule.faults.is_empty() {
                    queue.extend(extensions(outcome, prioritised(&faults, setup)));
                } else {
                    pairs.extend(extensions(
                        outcome,
                        faults.iter().map(|it| (it.0, it.1, Priority::Other)),
                    ));
                }
            }
        }
        self.findings.over_budget = queue.len();
        Ok(pairs)
    }

    fn extend_application(&mut self, outcome: &Outcome, queue: &mut Queue, pairs: &mut Vec<Trial>) {
        let (schedule, record) = (&outcome.trial.schedule, &outcome.record);
        // Once all checks fail, a further fault shows nothing new.
        let has_passing_check = record.failures.len() < self.options.properties().len();
        let Some(plan) = self
            .plan
            .as_mut()
            .filter(|_| has_passing_check && !outcome.has_diverged())
        else {
            return;
        };
        queue.extend(extensions(
            outcome,
            plan.yields(schedule, record).into_iter(),
        ));
        if schedule.faults.len() < self.options.faults.into()
            && !schedule.has(|it| it == Kind::Yield)
        {
            let faults = plan.faults(schedule, record).into_iter();
            match schedule.faults.is_empty() {
                true => queue.extend(extensions(outcome, faults)),
                false => pairs.extend(extensions(
                    outcome,
                    faults.map(|(point, kind, _)| (point, kind, Priority::Other)),
                )),
            }
        }
    }

    /// For workers, a crash is the one fault that a yield can follow, because the waiters then race for the expired lease.
    fn can_yield(&self, schedule: &Schedule) -> bool {
        let most = usize::from(self.options.yields());
        match schedule.faults[..] {
            [only] if only.kind == Kind::Crash => most > 0,
            _ => schedule.fault_count() == 0 && schedule.faults.len() < most,
        }
    }

    fn further_faults(&self, outcome: &Outcome) -> Vec<(FaultPoint, Kind)> {
        let schedule = &outcome.trial.schedule;
        let starts = (0..schedule.workload.0.len())
            .filter(|_| schedule.faults.is_empty() && schedule.has_default_times())
            .map(FaultPoint::start);
        let points = starts.chain(outcome.record.points.iter().copied());
        let faults = points.flat_map(|point| Kind::faults().map(move |kind| (point, kind)));
        faults
            .filter(|it| self.options.tries(it.1) && it.0.admits(it.1))
            .filter(|it| !schedule.has_threads || it.1.applies_to_threads())
            .collect()
    }

    /// Whether the violation would add a kind of fault to the report, or shorten an example.
    fn is_news(&self, schedule: &Schedule, violation: &Violation) -> bool {
        let class = violation.class();
        let known = &self.findings.examples;
        let mut alike = known
            .iter()
            .filter(|it| self.options.policy.is_same(it.0, &class))
            .flat_map(|it| it.1.values());
        let is_explained = |example: &Example| match example.schedule.faults[..] {
            [only] => schedule.fault_count() > 1 && schedule.has(|it| it == only.kind),
            _ => false,
        };
        let same_kinds = known.get(&class).and_then(|it| it.get(&schedule.kinds()));
        !alike.any(is_explained)
            && same_kinds.is_none_or(|it| {
                length(schedule, violation.steps) < length(&it.schedule, it.violation.steps)
            })
    }

    fn confirm_new_violations(&mut self, outcomes: &[Outcome]) -> Result<()> {
        let mut shortest = BTreeMap::new();
        for outcome in outcomes {
            let trial = &outcome.trial;
            for violation in &outcome.violations {
                let class = violation.class();
                if self.is_news(&trial.schedule, violation) {
                    let candidate = (length(&trial.schedule, violation.steps), &trial.schedule);
                    let best = shortest
                        .entry((class, trial.schedule.kinds()))
                        .or_insert_with(|| candidate.clone());
                    *best = candidate.min(best.clone());
                }
            }
        }
        let mut wanted: BTreeMap<Schedule, Vec<_>> = BTreeMap::new();
        for ((class, _), (_, schedule)) in shortest {
            wanted.entry(schedule.clone()).or_default().push(class);
        }
        let (wanted, traits): (Vec<_>, _) =
            (wanted.into_iter().collect(), self.findings.traits.clone());
        let confirmed = self
            .pool
            .map(wanted.clone(), move |lane, (schedule, classes)| {
                confirm(lane, &traits, schedule, classes)
            })?;
        for ((schedule, classes), examples) in wanted.into_iter().zip(confirmed) {
            for class in classes.into_iter().filter(|it| !examples.contains_key(it)) {
                self.findings
                    .unconfirmed
                    .entry(class)
                    .or_insert_with(|| schedule.clone());
            }
            self.keep_shortest(examples);
        }
        Ok(())
    }

    fn keep_shortest(&mut self, examples: Examples) {
        for (class, example) in examples {
            let known = self.findings.examples.entry(class).or_default();
            let length = |it: &Example| length(&it.schedule, it.violation.steps);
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
fn extensions(
    outcome: &Outcome,
    faults: impl Iterator<Item = (FaultPoint, Kind, Priority)>,
) -> Vec<Trial> {
    let violated = outcome.violations.iter().map(Violation::class);
    let inherited: Arc<BTreeSet<_>> = Arc::new(
        violated
            .chain(outcome.trial.inherited.iter().cloned())
            .collect(),
    );
    let trial = |(point, kind, priority): (FaultPoint, Kind, Priority)| {
        let mut schedule = outcome.trial.schedule.clone();
        schedule.faults.push(Fault {
            worker: point.worker,
            request: point.request,
            kind,
            until: None,
        });
        Trial {
            schedule,
            priority,
            prefix: Some(point.prefix),
            inherited: Arc::clone(&inherited),
        }
    };
    faults.map(trial).collect()
}

/// The same schedule, with its last fault ending at each event that happened during it.
fn ending_early(outcome: &Outcome, options: &Options) -> impl DoubleEndedIterator<Item = Trial> {
    let is_tried = |it: &&Trigger| options.policy.tries_end(**it);
    outcome
        .record
        .triggers
        .iter()
        .filter(is_tried)
        .map(|trigger| {
            let mut trial = outcome.trial.clone();
            trial.priority = trial.priority.max(Priority::FirstEndingEarly);
            if let Some(fault) = trial.schedule.faults.last_mut() {
                fault.until = Some(*trigger);
            }
            trial
        })
}
