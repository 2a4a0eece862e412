//! The steps and faults that can follow a state.

use super::access::{Keys, Rows, members};
use super::state::{Attempt, State};
use super::step::Request;
use super::system::{Answer, System};
use crate::design::Fault;

#[derive(Clone, Copy, PartialEq, Eq)]
enum End {
    Success,
    Failure,
    Crash,
}

impl System<'_> {
    pub(super) fn each_successor(&self, state: &State, visit: &mut dyn FnMut(State)) {
        let mut add = |mut next: State| {
            self.normalise(&mut next);
            visit(next);
        };
        for (index, worker) in state.workers.iter().enumerate() {
            if worker.late.is_some() {
                let mut next = state.clone();
                self.deliver(&mut next, index);
                add(next);
            }
            if let Some(attempt) = worker.attempt {
                self.take_step(state, index, attempt, &mut add);
                self.fail(state, index, attempt, &mut add);
            }
            let losable = if self.has(Fault::LostLock) {
                worker.held
            } else {
                0
            };
            for key in members(losable | worker.abandoned) {
                let mut next = state.clone();
                next.workers[index].held &= !(1 << key);
                next.workers[index].abandoned &= !(1 << key);
                add(next);
            }
        }
    }

    fn normalise(&self, state: &mut State) {
        for index in
            (0..state.workers.len()).filter(|_| self.program.reductions.drops_futile_requests)
        {
            let late = state.workers[index].late;
            if late.is_some_and(|late| self.answer(state, index, late, 0) != Answer::Executed) {
                self.deliver(state, index);
            }
        }
        if self.program.has_counters {
            state.rank_counters();
        }
        for range in &self.team.alike {
            state.workers[range.clone()].sort_unstable();
        }
    }

    fn deliver(&self, state: &mut State, worker: usize) {
        if let Some(mut late) = state.workers[worker].late.take() {
            self.request(state, worker, &mut late, 0);
        }
    }

    fn has(&self, fault: Fault) -> bool {
        self.program.faults.contains(&fault)
    }

    fn request(
        &self,
        state: &mut State,
        worker: usize,
        attempt: &mut Attempt,
        old_rows: Rows,
    ) -> Answer {
        let request = Request {
            system: *self,
            state,
            worker,
            attempt,
            old_rows,
        };
        request.answer()
    }

    fn take_step(&self, state: &State, index: usize, before: Attempt, add: &mut impl FnMut(State)) {
        let end = u8::try_from(self.job(index).steps.len() - 1).expect("the rules limit the steps");
        if before.next == end {
            return add(self.ended(state.clone(), index, End::Success));
        }
        for old_rows in subsets(self.step(index, before).replicated_rows & state.shared.changed) {
            let (mut next, mut attempt) = (state.clone(), before);
            next.workers[index].attempt = None;
            attempt.next = match self.request(&mut next, index, &mut attempt, old_rows) {
                Answer::Executed => before.next + 1,
                Answer::Skipped | Answer::Finished => end,
                Answer::Refused => {
                    add(self.ended(next, index, End::Failure));
                    continue;
                }
                Answer::Waiting => continue,
            };
            next.workers[index].attempt = Some(attempt.keeping(self.step(index, attempt).live));
            add(next);
        }
    }

    /// A lost answer fails the attempt after its step, and a lost request before it.
    fn fail(&self, state: &State, index: usize, attempt: Attempt, add: &mut impl FnMut(State)) {
        let (worker, step) = (&state.workers[index], self.step(index, attempt));
        let may_be_late = self.has(Fault::LateRequest) && worker.late.is_none();
        let may_fail = self.has(Fault::LostAnswer) || may_be_late && step.can_time_out;
        if may_fail {
            add(self.ended(state.clone(), index, End::Failure));
        }
        // Otherwise a crash does the same as that failure.
        if self.has(Fault::Crash) && (!may_fail || worker.held & self.program.expiring_keys != 0) {
            add(self.ended(state.clone(), index, End::Crash));
        }
        if may_be_late && step.can_be_late {
            let mut next = self.ended(state.clone(), index, End::Failure);
            next.workers[index].late = Some(attempt.keeping(step.used));
            add(next);
        }
    }

    fn ended(&self, mut state: State, index: usize, end: End) -> State {
        let (job, worker) = (self.job(index), &mut state.workers[index]);
        let left = if end == End::Crash {
            Keys::MAX
        } else {
            job.kept_keys
        };
        worker.abandoned |= std::mem::take(&mut worker.held) & left & self.program.expiring_keys;
        worker.attempt = (end != End::Success && job.trigger.retries()).then(Attempt::default);
        state
    }
}

fn subsets(set: Rows) -> impl Iterator<Item = Rows> {
    std::iter::successors(Some(set), move |subset| Some(subset.checked_sub(1)? & set))
}
