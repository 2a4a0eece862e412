//! [`Request`]: what one step of one attempt does to a state.

use super::access::{Rows, members};
use super::goal::Goal;
use super::instruction::{Instruction, StepNumber};
use super::state::{Attempt, Entry, NEWEST, Piece, State, Worker};
use super::system::{Answer, System};

pub(super) struct Request<'a> {
    pub system: System<'a>,
    /// It lacks the attempt.
    pub state: &'a mut State,
    pub worker: usize,
    pub attempt: &'a mut Attempt,
    /// The rows of which a replica shows an earlier value.
    pub old_rows: Rows,
}

impl Request<'_> {
    pub(super) fn answer(mut self) -> Answer {
        let answer = self
            .system
            .answer(self.state, self.worker, *self.attempt, self.old_rows);
        match answer {
            Answer::Executed => self
                .system
                .step(self.worker, *self.attempt)
                .transaction
                .instructions
                .iter()
                .for_each(|instruction| self.execute(*instruction)),
            Answer::Finished
                if self.system.program.goal == (Goal::Unfinished { job: self.job() }) =>
            {
                self.update_piece(|piece| piece.is_excused = true);
            }
            _ => {}
        }
        answer
    }

    fn job(&self) -> usize {
        self.system.team.members[self.worker].job
    }

    fn update_piece(&mut self, update: impl Fn(&mut Piece)) {
        let sharers = &mut self.state.workers[self.system.team.members[self.worker].piece.clone()];
        sharers
            .iter_mut()
            .for_each(|sharer| update(&mut sharer.piece));
    }

    fn require(&mut self, condition: bool) {
        self.state.shared.has_harm |= !condition;
    }

    fn execute(&mut self, instruction: Instruction) {
        let (piece, number) = (
            self.state.workers[self.worker].piece,
            self.system.step(self.worker, *self.attempt).number,
        );
        let State { workers, shared } = &mut *self.state;
        let attempt = &mut *self.attempt;
        match instruction {
            Instruction::Take(key) => workers[self.worker].held |= key,
            Instruction::Release(key) => workers[self.worker].held &= !key,
            Instruction::TakeToken => attempt.token = NEWEST,
            Instruction::Fence(rows) => {
                members(rows).for_each(|row| shared.fences[row] = attempt.token);
            }
            Instruction::Read(rows) => {
                attempt.current = (attempt.current | rows) & !(rows & self.old_rows);
            }
            Instruction::Change(rows) => {
                shared.changed |= rows & self.system.program.replicated_rows;
                let others = workers.iter_mut().flat_map(Worker::attempts);
                others.for_each(|other| other.current &= !rows);
            }
            Instruction::Finish(rows) => shared.finished |= rows,
            Instruction::Record => self.update_piece(|piece| piece.is_recorded = true),
            Instruction::RequireCurrent(row) => self.require(self.attempt.current & row != 0),
            Instruction::StampGrant => (attempt.stamp, attempt.stamp_to_store) = (NEWEST, NEWEST),
            Instruction::StampVersion(row) => {
                attempt.stamp = if self.old_rows & row == 0 {
                    shared.version
                } else {
                    0
                };
                attempt.stamp_to_store = shared.version;
            }
            Instruction::RaiseVersion => {
                if attempt.stamp == shared.version {
                    (attempt.stamp, attempt.stamp_to_store) = (NEWEST, NEWEST);
                }
                shared.version = NEWEST;
            }
            Instruction::RequireNewest => {
                self.require(self.attempt.stamp == self.state.shared.version);
            }
            Instruction::RequireNoOlderStamp => {
                self.require(self.attempt.stamp >= piece.stored_stamp);
            }
            Instruction::StoreStamp { is_per_piece } => {
                let stamp = attempt.stamp_to_store;
                let for_others = if is_per_piece { 0 } else { stamp };
                workers
                    .iter_mut()
                    .for_each(|other| other.piece.stored_stamp = for_others);
                self.update_piece(|piece| piece.stored_stamp = stamp);
            }
            Instruction::ClearStoredStamp => workers
                .iter_mut()
                .for_each(|other| other.piece.stored_stamp = 0),
            Instruction::NoteLacks(rows) => {
                self.attempt.lacks = self.attempt.lacks & !rows | self.lacks(rows);
            }
            Instruction::Miss { rows, has_key } => {
                if attempt.lacks & rows != 0 && !(has_key && piece.reached >= number) {
                    self.miss();
                }
            }
            Instruction::RequireNoConflict { row, steps } => {
                let conflicts = |(job, reached): (usize, StepNumber)| {
                    steps[job].is_some_and(|step| reached >= step)
                };
                self.require(
                    self.attempt.lacks & row == 0 || !self.watched().is_some_and(conflicts),
                );
            }
            Instruction::Reach => {
                self.update_piece(|piece| piece.reached = piece.reached.max(number));
            }
            Instruction::RequireFirstTime => self.require(piece.reached < number),
            Instruction::Lose { from, until } => {
                self.update_piece(|piece| piece.is_lost |= (from..until).contains(&piece.reached));
            }
            Instruction::Restore => self.update_piece(|piece| piece.is_lost = false),
            Instruction::FillEntry(row) if attempt.current & row == 0 => {
                shared.entry = Entry::Stale;
            }
            Instruction::FillEntry(_) => shared.entry = Entry::Current,
            Instruction::OutdateEntry if shared.entry == Entry::Current => {
                shared.entry = Entry::Stale;
            }
            Instruction::OutdateEntry => {}
            Instruction::DeleteEntry => shared.entry = Entry::Absent,
        }
    }

    /// The job of the piece of work that this one has yet to miss, and the step that it has reached.
    fn watched(&self) -> Option<(usize, StepNumber)> {
        let other = self.system.team.members[self.worker].watched?;
        let is_open = !self.state.workers[self.worker].piece.has_missed;
        is_open.then(|| {
            (
                self.system.team.members[other].job,
                self.state.workers[other].piece.reached,
            )
        })
    }

    /// Those of the rows whose read would lack the change of that piece now.
    fn lacks(&self, rows: Rows) -> Rows {
        let Some((job, reached)) = self.watched() else {
            return 0;
        };
        let lacking = members(rows).filter(|row| {
            let change = self.system.program.jobs[job].deciding_steps[*row];
            change.is_some_and(|step| reached < step || self.old_rows >> row & 1 == 1)
        });
        lacking.fold(0, |all, row| all | 1 << row)
    }

    fn miss(&mut self) {
        self.attempt.lacks = 0;
        for sharer in &mut self.state.workers[self.system.team.members[self.worker].piece.clone()] {
            sharer.piece.has_missed = true;
            sharer.attempts().for_each(|attempt| attempt.lacks = 0);
        }
        let mut all = self.system.team.members.iter().zip(&self.state.workers);
        let is_open =
            all.any(|(member, worker)| member.watched.is_some() && !worker.piece.has_missed);
        self.require(is_open);
    }
}
