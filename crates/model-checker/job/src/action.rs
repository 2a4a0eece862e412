//! [`Action`]: what a worker or a fault can do next, and how an attempt ends.
//!
//! An *attempt* is one try of a worker to run its job. A *late request* is a request that is still in flight after the worker has
//! received an error for it.
//!
//! A *team* is the set of workers that is being searched, each with a job and a *unit of work*: one request, message or scheduled
//! run. A *key* is the name of a lock, and sets of keys are bit sets. A key is *abandoned* if its attempt has ended without releasing
//! it, and it stays taken until it expires. A job *polls* if it is scheduled and has a `read pending`, and the next run of such a job
//! always happens. A *view* is the result of a read, and a worker's `past` has the older views that a replica can still return.

use fencepost_job_line::program::{Keys, Step, members};
use fencepost_job_line::{Fault, Trigger};

use crate::request::{Answer, Effects, Request};
use crate::state::{Attempt, State, Worker};
use crate::team::Team;
use crate::value::{OTHER, Values};

/// One transition of the model. In every variant, the first number is the index of the worker.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Action {
    /// The worker takes its next step, or reports its success after the last step.
    Step(usize),
    /// The worker's next step reads from a replica and gets stale values. The second number is their index in the worker's
    /// `past`.
    ReadOld(usize, usize),
    /// The worker's late request arrives.
    Deliver(usize),
    /// A lock that one of the worker's earlier attempts left behind expires. The second number is the index of the lock's key.
    Expire(usize, usize),
    /// All workers have ended, and the next run of a job that polls starts as this new worker.
    NextRun(usize),
    /// The worker loses a lock without noticing. The second number is the index of the lock's key.
    LoseLock(usize, usize),
    /// The worker crashes, which ends its attempt.
    Crash(usize),
    /// The worker gets an error. Either the response to its last request was lost, or its next request was lost.
    LoseAnswer(usize),
    /// The worker gets an error, but its request is still in flight.
    Delay(usize),
    /// The worker gets an error, but its request is executed before the worker releases its lock in the database. After that
    /// release, the database would reject the request.
    TimeOut(usize),
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum End {
    Success,
    Failure,
    Crash,
}

impl Action {
    pub fn worker(self) -> usize {
        use Action::*;
        match self {
            Step(worker)
            | ReadOld(worker, _)
            | Deliver(worker)
            | Expire(worker, _)
            | NextRun(worker)
            | LoseLock(worker, _)
            | Crash(worker)
            | LoseAnswer(worker)
            | Delay(worker)
            | TimeOut(worker) => worker,
        }
    }

    pub fn fault(self) -> Option<Fault> {
        match self {
            Action::LoseLock(..) => Some(Fault::LostLock),
            Action::Crash(_) => Some(Fault::Crash),
            Action::LoseAnswer(_) => Some(Fault::LostAnswer),
            Action::Delay(_) | Action::TimeOut(_) => Some(Fault::LateRequest),
            _ => None,
        }
    }
}

impl Team {
    /// The step that the worker takes next. `None` if it has ended or has taken all its steps.
    pub fn next_step(&self, worker: &Worker) -> Option<&Step> {
        self.job(worker.member)
            .steps
            .get(worker.attempt.as_ref()?.step)
    }

    /// Adds the actions that are enabled with these faults.
    pub fn actions(&self, state: &State, faults: &[Fault], actions: &mut Vec<Action>) {
        for (index, worker) in state.workers.iter().enumerate() {
            actions.extend(worker.late.map(|_| Action::Deliver(index)));
            actions.extend(members(worker.abandoned).map(|key| Action::Expire(index, key)));
            let Some(attempt) = &worker.attempt else {
                continue;
            };
            let step = self.next_step(worker);
            // The last two arguments say that the request is not late, and does not read from a lagging replica.
            if step.is_none() || self.answer(state, index, attempt, false, None) != Answer::Waits {
                actions.push(Action::Step(index));
            }
            // The workers after the team's members are next runs. A next run has no faults, and its replica is up to date.
            if index >= self.members.len() {
                continue;
            }
            if step.is_some_and(|step| step.replicated_rows != 0) {
                actions.extend((0..worker.past.len()).map(|old| Action::ReadOld(index, old)));
            }
            let can_be_late = worker.late.is_none() && step.is_some_and(|step| !step.uses_lock);
            for fault in faults {
                match fault {
                    Fault::LostLock => {
                        actions
                            .extend(members(worker.held).map(|key| Action::LoseLock(index, key)));
                    }
                    Fault::Crash => actions.push(Action::Crash(index)),
                    Fault::LostAnswer => actions.push(Action::LoseAnswer(index)),
                    Fault::LateRequest if can_be_late => {
                        actions.push(Action::Delay(index));
                        actions.extend(
                            step.is_some_and(Step::is_guarded)
                                .then_some(Action::TimeOut(index)),
                        );
                    }
                    Fault::LateRequest | Fault::Redelivery => {}
                }
            }
        }
        if state.is_quiet() && !self.has_ended(state) {
            actions.push(Action::NextRun(state.workers.len()));
        }
    }

    /// Whether the execution is over: nothing runs or is in flight, and every job that polls has had its next run.
    pub fn has_ended(&self, state: &State) -> bool {
        state.is_quiet() && state.workers.len() == self.members.len() + self.pollers.len()
    }

    /// Executes an action that is enabled. This is the only function that changes a state.
    pub(crate) fn apply(
        &self,
        state: &mut State,
        action: Action,
        values: &mut Values<'_>,
    ) -> Effects {
        let mut effects = Effects::default();
        match action {
            Action::Step(worker) => effects = self.take_step(state, worker, None, values),
            Action::ReadOld(worker, old) => {
                effects = self.take_step(state, worker, Some(old), values);
            }
            Action::Deliver(worker) => {
                let mut late = state.workers[worker]
                    .late
                    .take()
                    .expect("a request is in flight");
                // The flag says that the request is late.
                effects.answer = self.answer(state, worker, &late, true, None);
                if effects.answer == Answer::Executed {
                    effects = Request::new(self, state, worker, &mut late, values).execute(None);
                }
            }
            Action::Expire(worker, key) => state.workers[worker].abandoned &= !(1 << key),
            Action::NextRun(worker) => {
                state
                    .workers
                    .iter_mut()
                    .for_each(|earlier| earlier.abandoned = 0);
                state
                    .workers
                    .push(Worker::new(self.pollers[worker - self.members.len()]));
            }
            Action::LoseLock(worker, key) => state.workers[worker].held &= !(1 << key),
            Action::Crash(worker) => self.end_attempt(state, worker, End::Crash),
            Action::LoseAnswer(worker) => self.end_attempt(state, worker, End::Failure),
            Action::Delay(worker) => {
                state.workers[worker].late = state.workers[worker].attempt;
                self.end_attempt(state, worker, End::Failure);
            }
            Action::TimeOut(worker) => {
                effects = self.take_step(state, worker, None, values);
                if effects.answer != Answer::Refused {
                    self.end_attempt(state, worker, End::Failure);
                }
            }
        }
        state.violated = effects.violated;
        self.forget_repeated_views(state);
        state.rank_stamps(&self.program, &self.row_of_slot);
        effects
    }

    /// Executes a worker's next step. `old` is the index of the stale view that a replica returns, if it returns a stale view.
    fn take_step(
        &self,
        state: &mut State,
        worker: usize,
        old: Option<usize>,
        values: &mut Values<'_>,
    ) -> Effects {
        let own = &mut state.workers[worker];
        let (member, old) = (own.member, old.map(|index| own.past[index]));
        let (mut attempt, end) = (
            own.attempt.take().expect("the worker runs"),
            self.job(member).steps.len(),
        );
        let mut effects = Effects::default();
        if attempt.step == end {
            self.end_attempt(state, worker, End::Success);
            return effects;
        }
        effects.answer = self.answer(state, worker, &attempt, false, old.as_ref());
        match effects.answer {
            Answer::Executed => {
                effects =
                    Request::new(self, state, worker, &mut attempt, values).execute(old.as_ref());
                attempt.step += 1;
            }
            Answer::Skipped | Answer::Finished => {
                state.units[member.unit].was_skipped |= effects.answer == Answer::Finished;
                attempt.step = end;
            }
            Answer::Refused | Answer::Waits => {
                self.end_attempt(state, worker, End::Failure);
                return effects;
            }
        }
        // No later step uses the reads, so keeping them would only multiply the states.
        if self.job(member).steps[attempt.step..]
            .iter()
            .all(Step::is_unlock)
        {
            attempt.reads = Default::default();
        }
        state.workers[worker].attempt = Some(attempt);
        effects
    }

    /// Ends a worker's attempt and frees its locks. After a failure or crash, a new attempt starts if the job's trigger retries.
    fn end_attempt(&self, state: &mut State, worker: usize, end: End) {
        let own = &mut state.workers[worker];
        let job = self.job(own.member);
        // A crash leaves all locks behind, and any other end leaves the locks that the job never unlocks. Only a `try lock` can
        // observe that such a lock has not expired yet, so the other keys are freed immediately.
        let kept = if end == End::Crash {
            Keys::MAX
        } else {
            job.kept_keys
        };
        own.abandoned |= std::mem::take(&mut own.held) & kept & self.program.tried_keys;
        if end != End::Success && job.trigger.retries() {
            own.attempt = Some(Attempt::default());
            return;
        }
        (own.attempt, own.has_failed) = (None, end != End::Success);
        // The caller gets the error, and does not learn that the request was skipped.
        if own.has_failed && job.trigger == Trigger::Request {
            state.units[own.member.unit].was_skipped = false;
        }
    }

    /// A replica keeps only the oldest of equal views. A replay with full values drops the same views as the search,
    /// so that [`Action::ReadOld`] means the same in both.
    fn forget_repeated_views(&self, state: &mut State) {
        // The search represents every value that no serial order makes as `OTHER`, so these values count as equal here.
        let known = |value| {
            if usize::from(value) > self.known.len() {
                OTHER
            } else {
                value
            }
        };
        for Worker { attempt, past, .. } in &mut state.workers {
            if attempt.is_none() {
                past.clear();
            }
            for index in (1..past.len()).rev() {
                let key = |index: usize| {
                    (
                        past[index].values.map(known),
                        past[index].current,
                        past[index].finished,
                    )
                };
                if (0..index).any(|earlier| key(earlier) == key(index)) {
                    past.remove(index);
                }
            }
        }
    }
}
