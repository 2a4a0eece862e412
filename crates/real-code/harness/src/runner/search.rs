//! The search of `fencepost test`. It enumerates schedules breadth first, and keeps the shortest confirmed example of each finding.
//!
//! A *schedule* is the work and the faults of one run. A *trial* is a schedule that is planned to run, and its *outcome* is what the run
//! has shown. The *subject* is the kind of program under test, which plans the trials and judges the runs. A violation is *confirmed*
//! when a second run shows it again. Violations with the same property, cause and defects are one *class*, and count as one finding.
//!
//! The search starts with *roots*, which have no faults. A run shows its requests, which are the places for an *extension*: one more
//! fault or change of order. A run with a fault of fixed length also shows the events that could end that fault early. The schedules
//! for other events would be the same run.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};

use fencepost_document::collections::{IntoTree, OrderBy};

use super::confirmation::{attempt, confirm};
use super::lane::Lane;
use super::pool::{Pool, with_pool};
use super::queue::Queue;
use super::record::digest;
use super::settings::Settings;
use super::subject::Subject;
use super::trial::{Examples, Outcome, Priority, Trial};
use crate::error::{Error, Result};
use crate::fault::Fault;
use crate::fault_kind::Kind;
use crate::findings::{EarlyEnd, Example, Findings, SingleRun, Traits, Update, Violation};
use crate::names::worker_name;
use crate::partition::Partition;
use crate::schedule::Schedule;

/// The number of trials in a batch. Findings are confirmed after each batch, so a search that is stopped has few unconfirmed findings.
const BATCH: usize = 16;

pub(crate) fn search(
    settings: Settings,
    mut subject: impl Subject,
    stop: &Arc<AtomicBool>,
    show: &mut dyn FnMut(Update),
) -> Result<Findings> {
    let (settings, mut findings) = (Arc::new(settings), Findings::default());
    let mut run = |pool: &mut Pool<'_>| {
        subject.calibrate(pool, &mut findings)?;
        let mut search = Search {
            subject: &mut subject,
            pool,
            findings: &mut findings,
            ends_at_failure: settings.ends_at_failure,
            partition: settings.partition,
        };
        let result = match &settings.schedule {
            Some(schedule) => search.repeat(schedule),
            None => search.explore(),
        };
        if result == Err(Error::Interrupted) {
            search.set_aside_unconfirmed();
        }
        result?;
        if subject.failures(&findings).is_empty() && !findings.must_start_again() {
            // Before the test passes, the subject checks that the pass means something.
            subject.guard_pass(pool, &mut findings)
        } else {
            Ok(())
        }
    };
    let (result, is_late) = with_pool(&settings, stop, show, |pool| {
        (run(pool), pool.is_past_deadline())
    });
    match result {
        Err(Error::Interrupted) => (findings.was_stopped, findings.has_timed_out) = (true, is_late),
        Err(error) if !(findings.examples.is_empty() && findings.unconfirmed.is_empty()) => {
            (findings.was_stopped, findings.error) = (true, Some(error.to_string()));
        }
        result => result?,
    }
    Ok(findings)
}

/// The length by which examples are compared. Of two examples with the same kinds of fault, the search keeps the shorter.
fn length(schedule: &Schedule, steps: usize) -> impl Ord + Clone + use<> {
    (schedule.complexity(), steps)
}

/// The name and the schedule of each failure that the test would have if this example were its only finding.
fn failures_of(
    subject: &impl Subject,
    traits: &Traits,
    example: Example,
) -> Vec<(String, Schedule)> {
    let (class, kinds) = (example.violation.class(), example.schedule.kinds());
    subject.failures(&Findings {
        traits: traits.clone(),
        examples: [(class, [(kinds, example)].into())].into(),
        ..Findings::default()
    })
}

pub(crate) struct Search<'a, 'b, S> {
    pub(crate) subject: &'a mut S,
    pub(crate) pool: &'a mut Pool<'b>,
    pub(crate) findings: &'a mut Findings,
    pub(crate) ends_at_failure: bool,
    pub(crate) partition: Partition,
}

impl<S: Subject> Search<'_, '_, S> {
    /// Runs these trials in parallel. If the search may end at a new violation, the trials after that violation are left out, even if
    /// they have already started. Returns the outcomes, and the error or the stop that has ended the batch, if any.
    fn run_batch(&mut self, trials: &[Trial]) -> (Vec<Outcome>, Result<()>) {
        let (subject, can_end) = (self.subject.clone(), self.ends_at_failure);
        let known = self
            .findings
            .examples
            .iter()
            .map(|(class, it)| (class.clone(), it.keys().cloned().into_set()));
        let (known, traits) = (known.into_map(), self.findings.traits.clone());
        // The number of trials that count. A thread lowers it when it finds a violation at which the search may end.
        let count = Arc::new(AtomicUsize::new(trials.len()));
        let shared_count = Arc::clone(&count);
        let job = move |lane: &mut Lane, (index, trial): &(usize, Trial)| {
            if *index >= shared_count.load(Ordering::Relaxed) {
                return Ok(None);
            }
            let outcome = attempt(&subject, lane, trial)?;
            let is_new = |it: &Violation| {
                known
                    .get(&it.class())
                    .is_none_or(|it| !it.contains(&trial.schedule.kinds()))
            };
            if outcome.violations.iter().any(is_new) && !outcome.has_diverged() {
                for example in outcome.examples().into_values() {
                    lane.news
                        .add_failures(failures_of(&subject, &traits, example));
                }
            }
            if can_end
                && outcome
                    .violations
                    .iter()
                    .any(|it| !known.contains_key(&it.class()))
            {
                shared_count.fetch_min(index + 1, Ordering::Relaxed);
            }
            Ok(Some(outcome))
        };
        let (done, items) = (self.pool.progress.done, trials.iter().cloned().enumerate());
        // Each trial adds 1 to the progress that the user sees.
        let (results, end) = self.pool.map_until_stopped(items.collect(), 1, job);
        let outcomes = results.into_iter().take(count.load(Ordering::Relaxed));
        let outcomes = Vec::from_iter(outcomes.flatten());
        self.pool.progress.done = done + outcomes.len();
        (outcomes, end)
    }

    /// Runs a batch and confirms its new violations. Returns the outcomes of all trials, or of the first trials if the batch ends early.
    fn try_all(&mut self, trials: &[Trial]) -> Result<Vec<Outcome>> {
        let (outcomes, end) = self.run_batch(trials);
        outcomes.iter().for_each(|outcome| self.count(outcome));
        let confirmed = self.confirm_new_violations(&outcomes);
        end?;
        if confirmed == Err(Error::Interrupted) {
            for outcome in &outcomes {
                self.keep_shortest(outcome.examples());
            }
        }
        confirmed?;
        self.subject.review(self.pool, self.findings)?;
        Ok(outcomes)
    }

    /// Moves the unconfirmed failures from the examples to `undecided`. After a stop, such a failure must not fail the test.
    fn set_aside_unconfirmed(&mut self) {
        let Findings {
            examples,
            undecided,
            traits,
            ..
        } = self.findings;
        for of_class in examples.values_mut() {
            of_class.retain(|_, example| {
                let mut failures = failures_of(self.subject, traits, example.clone());
                failures.retain(|it| !self.pool.confirmed.contains(&it.0));
                for (name, _) in &failures {
                    undecided
                        .entry(name.clone())
                        .or_insert_with(|| example.clone());
                }
                failures.is_empty()
            });
        }
        examples.retain(|_, it| !it.is_empty());
    }

    /// Tells the user which of the failures so far are confirmed and which are dismissed. Returns the failures that count.
    fn show_failures(&mut self) -> Vec<(String, Schedule)> {
        let (failures, reason) = match self.findings.longer_recovery {
            Some(_) => (
                Vec::new(),
                "the test starts again with more time to recover",
            ),
            None if self.findings.rejects_late_imports => (
                Vec::new(),
                "the test starts again with fewer imports before the fork",
            ),
            None => (
                self.subject.failures(self.findings),
                "it did not happen again",
            ),
        };
        self.pool.show_failures(&failures);
        self.pool.dismiss_failures(reason);
        failures
    }

    /// Shows the failures so far, and returns whether the search is over.
    fn has_answer(&mut self) -> bool {
        let failures = self.show_failures();
        if self.findings.must_start_again() {
            return true;
        }
        let is_over = failures.iter().any(|(_, schedule)| {
            self.ends_at_failure
                || self.pool.settings.ends_without_fault && schedule.fault_count() == 0
        });
        (
            self.findings.was_stopped,
            self.findings.has_ended_at_failure,
        ) = (is_over, is_over);
        is_over
    }

    /// Adds the statistics and the observations of one run to the findings.
    fn count(&mut self, outcome: &Outcome) {
        self.subject.guard_run(outcome, self.findings);
        let findings = &mut *self.findings;
        let (record, schedule) = (&outcome.record, &outcome.trial.schedule);
        findings.schedules[schedule.fault_count().min(2)] += 1;
        findings.observations.merge(&outcome.observations);
        findings.digest = digest((findings.digest, schedule, record.digest()));
        if outcome.has_diverged() {
            findings.diverged.push(schedule.clone());
        }
        if let Some(why) = record.early_end {
            findings.cut_short.push((why, schedule.clone()));
        }
        let kinds = record.applied.iter().map(|it| it.fault.kind);
        findings.applied_kinds.extend(kinds);
        findings.loose_matches.extend(record.loose_matches.clone());
        findings.has_ordered_waiters |= record.has_ordered_waiters;
        let first = || schedule.clone();
        if let Some(why) = record.undelayed_commit {
            findings
                .undelayed_commit
                .get_or_insert_with(|| (why, first()));
        }
        for server in &record.undecoded {
            findings.undecoded.entry(server).or_insert_with(first);
        }
        for (check, failure) in &record.failures {
            let value = (*check, failure.seen.clone());
            findings.seen_values.entry(value).or_insert_with(first);
        }
        for violation in &outcome.violations {
            let key = (violation.property, schedule.kinds());
            *findings.violation_counts.entry(key).or_default() += 1;
        }
    }

    /// Runs only the schedule of `--schedule`, and keeps its whole timeline.
    fn repeat(&mut self, schedule: &Schedule) -> Result<()> {
        self.pool.progress.planned = 1;
        let (outcomes, end) = self.run_batch(&[Trial::of(schedule.clone())]);
        end?;
        if outcomes.is_empty() {
            return Err(Error::Interrupted);
        }
        for outcome in outcomes {
            let record = &outcome.record;
            let is_applied = |fault: &&Fault| record.applied.iter().any(|it| it.fault == **fault);
            if let Some(fault) = schedule.faults.iter().find(|it| !is_applied(it)) {
                let reason = match fault.kind.requirement() {
                    Some(requirement) => format!("it needs {requirement}"),
                    None if fault.connection.is_some() => format!(
                        "{} sends fewer requests, or has fewer connections at that request",
                        worker_name(fault.worker)
                    ),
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
        self.subject.review(self.pool, self.findings)?;
        self.show_failures();
        Ok(())
    }

    /// Runs all schedules with at most one fault, and then as many schedules with two faults (*pairs*) as the budget allows.
    pub(crate) fn explore(&mut self) -> Result<()> {
        let roots = self.subject.plan_roots(self.pool, self.findings)?;
        let mut pairs = self.try_with_variations(roots, usize::MAX)?;
        // The order of a hash is the same in every test, and does not depend on the order in which the pairs were planned.
        pairs.order_by(|it| digest(&it.schedule));
        self.try_with_variations(pairs, self.pool.settings.budget)
            .map(drop)
    }

    /// Runs these trials and the trials that they lead to, up to `budget` in all. The trials that add a second fault are not run, but
    /// returned.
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
            let outcomes = self.try_all(&batch)?;
            if self.has_answer() {
                return Ok(Vec::new());
            }
            budget -= outcomes.len();
            let untried = batch.drain(outcomes.len()..);
            untried.rev().for_each(|it| queue.push_front(it));
            let milder = outcomes.iter().flat_map(Outcome::milder_faults);
            milder.rev().for_each(|it| queue.push_front(it));
            for outcome in &outcomes {
                let schedule = &outcome.trial.schedule;
                let has_room = schedule.faults.len() < self.pool.settings.most_faults
                    && !schedule.has(Kind::is_order);
                let mut longer = self.subject.plan_longer_runs(outcome);
                longer.retain(|trial| self.partition.has_schedule(&trial.schedule));
                queue.extend(longer);
                let extensions = self.subject.plan_extensions(outcome, has_room);
                for mut trial in outcome.extensions(extensions) {
                    if !self.partition.has_schedule(&trial.schedule) {
                        let kinds = trial.schedule.faults.iter().map(|it| it.kind);
                        self.findings.kinds_of_other_parts.extend(kinds);
                    } else if schedule.faults.is_empty() || trial.schedule.has(Kind::is_order) {
                        queue.extend([trial]);
                    } else {
                        trial.priority = Priority::Other;
                        pairs.push(trial);
                    }
                }
            }
        }
        self.findings.over_budget = queue.len();
        Ok(pairs)
    }

    /// Whether the violation would add a kind of fault to the report, or shorten an example.
    fn is_news(&self, schedule: &Schedule, violation: &Violation) -> bool {
        let Some(known) = self.findings.examples.get(&violation.class()) else {
            return true;
        };
        // A schedule with several faults shows nothing new if one of its kinds of fault causes the same class of violation alone.
        let is_explained = |example: &Example| match example.schedule.faults[..] {
            [only] => schedule.fault_count() > 1 && schedule.has(|it| it == only.kind),
            _ => false,
        };
        let same_kinds = known.get(&schedule.kinds());
        !known.values().any(is_explained)
            && same_kinds.is_none_or(|it| {
                length(schedule, violation.steps) < length(&it.schedule, it.violation.steps)
            })
    }

    fn confirm_new_violations(&mut self, outcomes: &[Outcome]) -> Result<()> {
        // For each class and combination of kinds of fault, only the shortest new schedule runs a second time.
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
        let subject = self.subject.clone();
        let job = move |lane: &mut Lane, item: &(Schedule, Vec<_>)| {
            Ok((item.0.clone(), confirm(&subject, lane, item)?))
        };
        let items = Vec::from_iter(wanted.clone());
        // The weight 0 keeps these second runs out of the progress that the user sees.
        let (confirmed, end) = self.pool.map_until_stopped(items, 0, job);
        self.pool.check_stop()?;
        let mut confirmed = confirmed.into_map();
        for (schedule, classes) in wanted {
            let examples = confirmed.remove(&schedule).unwrap_or_default();
            for class in classes.into_iter().filter(|it| !examples.contains_key(it)) {
                self.findings
                    .unconfirmed
                    .entry(class)
                    .or_insert_with(|| schedule.clone());
            }
            self.keep_shortest(examples);
        }
        end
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
