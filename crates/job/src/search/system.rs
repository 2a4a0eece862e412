//! [`System`]: a team that runs a program, and what can be read from its states.

use super::access::{Keys, Rows, members};
use super::goal::Goal;
use super::program::{CompiledJob, CompiledStep, Program};
use super::state::{Attempt, Entry, Shared, State, Worker};
use super::team::Team;
use crate::job::Trigger;

#[derive(Clone, Copy)]
pub(super) struct System<'a> {
    pub program: &'a Program,
    pub team: &'a Team,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Answer {
    Executed,
    /// The attempt succeeds without its further steps.
    Skipped,
    /// Likewise, by `read pending`.
    Finished,
    Refused,
    /// There is none until a key is free.
    Waiting,
}

impl<'a> System<'a> {
    pub(super) fn initial(&self) -> State {
        let worker = Worker {
            attempt: Some(Attempt::default()),
            ..Worker::default()
        };
        State {
            workers: self.team.members.iter().map(|_| worker).collect(),
            shared: Shared::default(),
        }
    }

    pub(super) fn has_goal(&self, state: &State) -> bool {
        let mut workers = state.workers.iter().enumerate();
        if state.workers.iter().any(|worker| worker.late.is_some()) {
            state.shared.has_harm
        } else if state.workers.iter().any(|worker| worker.attempt.is_some()) {
            state.shared.has_harm
                || self.program.goal == Goal::Deadlock
                    && workers.all(|(index, _)| self.is_stuck(state, index))
        } else {
            state.shared.has_harm
                || state.shared.entry == Entry::Stale
                || workers.any(|(index, worker)| self.has_lost_work(worker, self.job(index)))
        }
    }

    /// Whether the worker has ended, or waits for a key that will not expire.
    fn is_stuck(&self, state: &State, index: usize) -> bool {
        state.workers[index].attempt.is_none_or(|attempt| {
            let transaction = &self.step(index, attempt).transaction;
            let mut others = self.contenders(state, index, transaction.wanted_key).iter();
            !transaction.is_try && others.any(|other| other.held & transaction.wanted_key != 0)
        })
    }

    fn has_lost_work(&self, Worker { piece, .. }: &Worker, job: &CompiledJob) -> bool {
        let may_lack_all = piece.is_excused || !job.trigger.retries();
        piece.is_lost || piece.reached < job.required_step && !(may_lack_all && piece.reached == 0)
    }

    /// What the attempt's next step would answer now. A replica shows earlier values of the `old_rows`.
    pub(super) fn answer(
        &self,
        state: &State,
        worker: usize,
        attempt: Attempt,
        old_rows: Rows,
    ) -> Answer {
        let (transaction, own) = (
            &self.step(worker, attempt).transaction,
            &state.workers[worker],
        );
        let is_taken = |key: Keys| {
            let mut others = self.contenders(state, worker, key).iter();
            key != 0 && others.any(|other| (other.held | other.abandoned) & key != 0)
        };
        let is_fenced = |row: usize| attempt.token < state.shared.fences[row];
        if transaction.guarding_keys & !own.held != 0 {
            Answer::Refused
        } else if transaction.pending_rows & state.shared.finished & !old_rows != 0 {
            Answer::Finished
        } else if transaction.tests_record && own.piece.is_recorded {
            Answer::Skipped
        } else if is_taken(transaction.wanted_key) {
            match self.job(worker).trigger {
                _ if !transaction.is_try => Answer::Waiting,
                Trigger::Message => Answer::Skipped,
                Trigger::Request | Trigger::Schedule => Answer::Refused,
            }
        } else if transaction.compared_rows & !attempt.current != 0
            || members(transaction.fenced_rows).any(is_fenced)
        {
            Answer::Refused
        } else {
            Answer::Executed
        }
    }

    /// The workers with whom this one competes for the key.
    fn contenders<'s>(&self, state: &'s State, worker: usize, key: Keys) -> &'s [Worker] {
        if self.program.per_piece_keys & key == 0 {
            &state.workers
        } else {
            &state.workers[self.team.members[worker].piece.clone()]
        }
    }

    pub(super) fn job(&self, worker: usize) -> &'a CompiledJob {
        &self.program.jobs[self.team.members[worker].job]
    }

    pub(super) fn step(&self, worker: usize, attempt: Attempt) -> &'a CompiledStep {
        &self.job(worker).steps[usize::from(attempt.next)]
    }
}
