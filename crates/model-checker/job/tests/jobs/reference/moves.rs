//! The states that can follow a state: steps, faults, late requests and the expiry of keys.

use std::collections::HashMap;

use super::Violations;
use super::data::{Attempt, Request, Stop, Terms};
use super::design::{Action, Job, Step, Trigger};
use super::state::{Holder, Phase, State};
use super::team::Team;

#[derive(Clone, Copy, Default)]
pub(super) struct Faults {
    lost_lock: bool,
    crash: bool,
    lost_answer: bool,
    late_request: bool,
    pub redelivery: bool,
}

impl Faults {
    pub(super) fn named(words: &[&str]) -> Faults {
        let mut faults = Faults::default();
        for &word in words {
            match word {
                "none" => {}
                "lost-lock" => faults.lost_lock = true,
                "crash" => faults.crash = true,
                "lost-answer" => faults.lost_answer = true,
                "late-request" => faults.late_request = true,
                "redelivery" => faults.redelivery = true,
                _ => panic!("`{word}` is not a fault"),
            }
        }
        faults
    }
}

/// The state after a step, and the answer to the step.
type Executed = (State, Result<(), Stop>);

pub(super) struct Moves<'a> {
    pub team: &'a Team<'a>,
    pub faults: Faults,
    pub terms: &'a mut Terms,
    pub violations: &'a mut Violations,
}

impl<'a> Moves<'a> {
    fn job(&self, worker: usize) -> &'a Job {
        self.team.job_of(self.team.workers[worker])
    }

    /// The states that follow without a fault, and without a refusal that causes a retry.
    pub(super) fn free(&mut self, state: &State) -> Vec<State> {
        let mut next = Vec::new();
        for (key, entry) in state.keys.iter().enumerate() {
            if entry.holder.is_some() && entry.worker().is_none() {
                next.push(without_holder(state, key));
            }
        }
        for (worker, entry) in state.workers.iter().enumerate() {
            if let Some((step, attempt)) = &entry.late {
                for (mut after, _) in self.send(state, worker, *step, attempt, false) {
                    after.workers[worker].late = None;
                    next.push(after);
                }
            }
            match entry.phase {
                Phase::Before(step) if step == self.job(worker).steps.len() => {
                    next.push(self.end_attempt(
                        &self.released(state.clone(), worker),
                        worker,
                        true,
                    ));
                }
                Phase::Before(step) => {
                    for (after, answer) in self.execute(state, worker, step) {
                        if !self.causes_retry(worker, answer) {
                            next.push(self.receive(after, worker, step, answer));
                        }
                    }
                }
                Phase::Ended { .. } => {}
            }
        }
        next
    }

    /// The states that follow a fault, or a refusal that causes a retry. A worker can be refused
    /// forever, so the search would never reach the first fault if such a refusal were free.
    pub(super) fn costly(&mut self, state: &State) -> Vec<State> {
        let (faults, mut next) = (self.faults, Vec::new());
        for (key, entry) in state.keys.iter().enumerate() {
            if faults.lost_lock && entry.worker().is_some() {
                next.push(without_holder(state, key));
            }
        }
        for (worker, entry) in state.workers.iter().enumerate() {
            let Phase::Before(step) = entry.phase else {
                continue;
            };
            if faults.crash {
                next.push(self.end_attempt(state, worker, false));
            }
            if faults.lost_answer {
                next.push(self.stop_attempt(state.clone(), worker));
            }
            if step < self.job(worker).steps.len() {
                self.fail_step(state, worker, step, &mut next);
            }
        }
        next
    }

    fn fail_step(&mut self, state: &State, worker: usize, step: usize, next: &mut Vec<State>) {
        let can_be_late = self.faults.late_request
            && matches!(self.job(worker).steps[step], Step::Transaction { .. })
            && state.workers[worker].late.is_none();
        for (after, answer) in self.execute(state, worker, step) {
            // A late request can arrive before the attempt has ended.
            if self.faults.lost_answer || can_be_late || self.causes_retry(worker, answer) {
                next.push(self.stop_attempt(after, worker));
            }
        }
        if can_be_late {
            let mut after = self.stop_attempt(state.clone(), worker);
            after.workers[worker].late = Some((step, state.workers[worker].attempt.clone()));
            next.push(after);
        }
    }

    fn causes_retry(&self, worker: usize, answer: Result<(), Stop>) -> bool {
        answer == Err(Stop::Refused) && self.job(worker).retries()
    }

    /// The possible results of a worker's next step. There are none while it waits for a key.
    fn execute(&mut self, state: &State, worker: usize, step: usize) -> Vec<Executed> {
        let (job, unit) = (self.job(worker), self.team.workers[worker]);
        match job.steps[step] {
            Step::Lock { key, waits } => match state.keys[key.of(unit)].holder {
                None => {
                    let mut after = state.clone();
                    let entry = &mut after.keys[key.of(unit)];
                    entry.last_grant += 1;
                    entry.holder = Some(Holder {
                        unit,
                        worker: Some(worker),
                    });
                    after.workers[worker].attempt.grants[key.of(unit)] = Some(entry.last_grant);
                    vec![(after, Ok(()))]
                }
                Some(_) if waits => Vec::new(),
                Some(holder) => {
                    let stop = match job.trigger {
                        Trigger::Message => Stop::Skipped,
                        Trigger::Schedule if holder.unit == unit => Stop::Skipped,
                        _ => Stop::Refused,
                    };
                    vec![(state.clone(), Err(stop))]
                }
            },
            Step::Unlock(key) if state.keys[key.of(unit)].worker() == Some(worker) => {
                vec![(without_holder(state, key.of(unit)), Ok(()))]
            }
            Step::Unlock(_) => vec![(state.clone(), Ok(()))],
            Step::Transaction { .. } => {
                self.send(state, worker, step, &state.workers[worker].attempt, true)
            }
        }
    }

    /// The possible results of a transaction. The worker learns nothing from a late request.
    fn send(
        &mut self,
        state: &State,
        worker: usize,
        step: usize,
        attempt: &Attempt,
        is_on_time: bool,
    ) -> Vec<Executed> {
        let (design, job, unit) = (
            self.team.design,
            self.job(worker),
            self.team.workers[worker],
        );
        let Step::Transaction { parts, guards } = &job.steps[step] else {
            unreachable!("only a transaction is sent");
        };
        let is_held = |key: usize| {
            state.keys[key].worker().is_some()
                && attempt.grants[key] == Some(state.keys[key].last_grant)
        };
        if !guards.iter().all(|key| is_held(key.of(unit))) {
            return vec![(state.clone(), Err(Stop::Refused))];
        }
        let uses_replica = parts.iter().any(|part| {
            matches!(
                part.action,
                Action::Read {
                    from_replica: true,
                    ..
                }
            )
        });
        let earlier_moments = if uses_replica {
            state.data.history.len()
        } else {
            0
        };
        let results = (0..earlier_moments).map(Some).chain([None]).map(|moment| {
            let mut after = state.clone();
            let attempt = if is_on_time {
                &mut after.workers[worker].attempt
            } else {
                &mut attempt.clone()
            };
            let request = Request {
                design,
                job,
                unit,
                parts,
                moment,
            };
            let answer = after
                .data
                .execute(request, attempt, self.terms, self.violations);
            (after, answer)
        });
        results.collect()
    }

    fn receive(
        &self,
        mut state: State,
        worker: usize,
        step: usize,
        answer: Result<(), Stop>,
    ) -> State {
        let Err(stop) = answer else {
            state.workers[worker].phase = Phase::Before(step + 1);
            return state;
        };
        let unit = &mut state.data.units[self.team.workers[worker]];
        unit.was_skipped_by_read_pending |= stop == Stop::SkippedByReadPending;
        if stop == Stop::Refused {
            return self.stop_attempt(state, worker);
        }
        state.workers[worker].phase = Phase::Before(self.job(worker).steps.len());
        state
    }

    /// Frees the keys that the worker holds and that its job unlocks.
    fn released(&self, mut state: State, worker: usize) -> State {
        let mut is_unlocked = HashMap::new();
        for step in &self.job(worker).steps {
            if let Step::Lock { key, .. } | Step::Unlock(key) = step {
                is_unlocked.insert(
                    key.of(self.team.workers[worker]),
                    matches!(step, Step::Unlock(_)),
                );
            }
        }
        for (key, _) in is_unlocked
            .into_iter()
            .filter(|(_, is_unlocked)| *is_unlocked)
        {
            state.keys[key]
                .holder
                .take_if(|holder| holder.worker == Some(worker));
        }
        state
    }

    /// Fails an attempt without a crash.
    fn stop_attempt(&self, state: State, worker: usize) -> State {
        self.end_attempt(&self.released(state, worker), worker, false)
    }

    /// Leaves the remaining keys of an attempt to expire, and starts the retry if there is one.
    fn end_attempt(&self, state: &State, worker: usize, has_succeeded: bool) -> State {
        let mut after = state.clone();
        for holder in after.keys.iter_mut().filter_map(|key| key.holder.as_mut()) {
            holder.worker = holder.worker.filter(|other| *other != worker);
        }
        if !has_succeeded && self.job(worker).trigger == Trigger::Request {
            after.data.units[self.team.workers[worker]].was_skipped_by_read_pending = false;
        }
        let entry = &mut after.workers[worker];
        (entry.phase, entry.attempt) = if !has_succeeded && self.job(worker).retries() {
            (Phase::Before(0), Attempt::new(self.team.design))
        } else {
            (Phase::Ended { has_succeeded }, Attempt::default())
        };
        after
    }

    /// Whether every worker that still runs waits for a key that another of them holds.
    pub(super) fn is_stuck(&self, state: &State) -> bool {
        let runs = |worker: &usize| !matches!(state.workers[*worker].phase, Phase::Ended { .. });
        let waits = |worker: usize| {
            let Phase::Before(step) = state.workers[worker].phase else {
                return false;
            };
            let Some(Step::Lock { key, waits: true }) = self.job(worker).steps.get(step) else {
                return false;
            };
            state.keys[key.of(self.team.workers[worker])]
                .worker()
                .is_some_and(|holder| holder != worker)
        };
        let mut running = (0..state.workers.len()).filter(runs).peekable();
        running.peek().is_some() && running.all(waits)
    }
}

fn without_holder(state: &State, key: usize) -> State {
    let mut after = state.clone();
    after.keys[key].holder = None;
    after
}
