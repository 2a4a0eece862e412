//! How attempts go on, fail and end, and the harms that show in a state.

use fencepost_job::{Fault, Operation, Trigger};

use super::Harms;
use super::plan::Plan;
use super::state::{Attempt, MAX_KEYS, Set, State, Status};
use super::steps::{Answer, Outcome, Request};

/// The moves from one state.
pub(super) struct Moves<'a> {
    pub state: &'a State,
    pub team: &'a [Plan],
    pub faults: &'a [Fault],
    pub harms: &'a mut Harms<'static>,
}

#[derive(Clone, Copy, PartialEq)]
enum End {
    Success,
    Failure,
    Crash,
}

/// Whether some of the nodes form a circle.
fn has_circle(nodes: usize, has_edge: impl Fn(usize, usize) -> bool) -> bool {
    let mut left = Vec::from_iter(0..nodes);
    let is_dead_end = |left: &[usize], from| !left.iter().any(|to| has_edge(from, *to));
    while let Some(index) = left.iter().position(|node| is_dead_end(&left, *node)) {
        left.swap_remove(index);
    }
    !left.is_empty()
}

impl Moves<'_> {
    pub(super) fn judge(&mut self) {
        let (state, count) = (self.state, self.team.len());
        let misses = |piece: usize, other| state.pieces[piece].misses.has(other);
        if has_circle(count, misses) {
            self.harms.insert("stale-decision");
        }
        if has_circle(count, |worker, other| self.waits_for(worker, other)) {
            self.harms.insert("stuck-lock");
        }
        let mut workers = state.workers.iter();
        if workers.any(|worker| worker.status == Status::Running || worker.late.is_some()) {
            return;
        }
        if state.cache.is_behind(state.versions) {
            self.harms.insert("stale-cache");
        }
        if (0..count).any(|worker| self.has_lost_work(worker)) {
            self.harms.insert("lost-work");
        }
    }

    fn waits_for(&self, worker: usize, other: usize) -> bool {
        let step = (self.team[worker].steps).get(self.state.workers[worker].attempt.step);
        step.map(|step| &step.actions[0]).is_some_and(|action| {
            matches!(action.operation, Operation::Lock { is_try: false, .. })
                && self.state.workers[other].keys.has(action.key)
        })
    }

    fn has_lost_work(&self, worker: usize) -> bool {
        let plan = &self.team[worker];
        let piece = &self.state.pieces[plan.piece];
        let may_lack_all = plan.trigger == Trigger::Request || piece.is_excused;
        let mut steps = plan.steps.iter().enumerate();
        let lacks_step = !(may_lack_all && piece.effects.is_empty())
            && steps.any(|(index, step)| step.has_effect && !piece.effects.has(index));
        self.state.workers[worker].status == Status::Ended
            && (lacks_step || piece.has_read_nothing || !piece.undone.is_empty())
    }

    /// The next states without a fault or a restart.
    pub(super) fn progress(&mut self) -> Vec<State> {
        let (state, mut all) = (self.state, Vec::new());
        if !state.abandoned.is_empty() {
            for key in (0..MAX_KEYS).filter(|key| state.abandoned.has(*key)) {
                let mut next = *state;
                next.abandoned.remove(key);
                all.push(next);
            }
        }
        for (worker, plan) in self.team.iter().enumerate() {
            let own = &state.workers[worker];
            if let Some(attempt) = own.late {
                for mut outcome in self.execute(worker, attempt, true) {
                    outcome.state.workers[worker].late = None;
                    all.push(outcome.state);
                }
            }
            if own.status == Status::Ended {
                continue;
            }
            if own.attempt.step == plan.steps.len() {
                all.push(self.end(*state, worker, End::Success));
                continue;
            }
            for outcome in self.execute(worker, own.attempt, false) {
                if outcome.answer != Answer::Refused || plan.trigger == Trigger::Request {
                    all.push(self.answer(outcome, worker));
                }
            }
        }
        all
    }

    /// The next states after a fault or a restart.
    pub(super) fn setbacks(&mut self) -> Vec<State> {
        let (state, mut all) = (self.state, Vec::new());
        let [loses_locks, crashes, loses_answers, delays] = [
            Fault::LostLock,
            Fault::Crash,
            Fault::LostAnswer,
            Fault::LateRequest,
        ]
        .map(|fault| self.faults.contains(&fault));
        for (worker, plan) in self.team.iter().enumerate() {
            let own = &state.workers[worker];
            if own.status == Status::Ended {
                continue;
            }
            for key in (0..MAX_KEYS).filter(|key| loses_locks && own.keys.has(*key)) {
                let mut next = *state;
                next.workers[worker].keys.remove(key);
                all.push(next);
            }
            if crashes {
                all.push(self.end(*state, worker, End::Crash));
            }
            let Some(step) = plan.steps.get(own.attempt.step) else {
                continue;
            };
            let is_never_late = matches!(
                step.actions[0].operation,
                Operation::Lock { .. } | Operation::Unlock { .. }
            );
            if loses_answers || delays && is_never_late {
                all.push(self.end(*state, worker, End::Failure));
            }
            for outcome in self.execute(worker, own.attempt, false) {
                if loses_answers || outcome.answer == Answer::Refused {
                    all.push(self.end(outcome.state, worker, End::Failure));
                }
            }
            if delays && !is_never_late && own.late.is_none() {
                let mut next = self.end(*state, worker, End::Failure);
                next.workers[worker].late = Some(own.attempt);
                all.push(next);
            }
        }
        all
    }

    fn execute(&mut self, worker: usize, attempt: Attempt, is_late: bool) -> Vec<Outcome> {
        let request = Request {
            state: self.state,
            team: self.team,
            worker,
            attempt,
            is_late,
        };
        request.execute(self.harms)
    }

    /// The state once the worker has its answer.
    fn answer(&self, outcome: Outcome, worker: usize) -> State {
        let mut state = outcome.state;
        match outcome.answer {
            Answer::Done => {
                let own = &mut state.workers[worker];
                (own.status, own.attempt) = (Status::Running, outcome.attempt);
                own.attempt.step += 1;
                state
            }
            Answer::Finished => {
                state.pieces[self.team[worker].piece].is_excused = true;
                self.end(state, worker, End::Success)
            }
            Answer::Skipped => self.end(state, worker, End::Success),
            Answer::Refused => self.end(state, worker, End::Failure),
        }
    }

    fn end(&self, mut state: State, worker: usize, end: End) -> State {
        let (plan, own) = (&self.team[worker], &mut state.workers[worker]);
        for key in 0..MAX_KEYS {
            if own.keys.has(key) && (end == End::Crash || plan.kept_keys.has(key)) {
                state.abandoned.add(key);
            }
        }
        (own.keys, own.attempt) = (Set::default(), Attempt::default());
        own.status = if end == End::Success || plan.trigger == Trigger::Request {
            Status::Ended
        } else {
            Status::Running
        };
        state
    }
}
