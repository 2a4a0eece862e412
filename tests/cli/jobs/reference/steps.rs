//! What one step does to the keys, the rows and the cache, and the harms that it causes.

use fencepost_job::{Operation, Trigger};

use super::Harms;
use super::plan::{Action, Change, Plan, Step};
use super::state::{Attempt, MAX_ROWS, Numbers, State, Write};

#[derive(Clone, Copy, PartialEq)]
pub(super) enum Answer {
    Done,
    Skipped,
    /// Skipped by `read pending`.
    Finished,
    Refused,
}

pub(super) struct Outcome {
    pub state: State,
    pub attempt: Attempt,
    pub answer: Answer,
}

/// The next step of an attempt.
pub(super) struct Request<'a> {
    pub state: &'a State,
    pub team: &'a [Plan],
    pub worker: usize,
    pub attempt: Attempt,
    pub is_late: bool,
}

/// A step in progress. Its state and harms count only if no operation is refused.
struct Transaction<'a> {
    request: &'a Request<'a>,
    piece: usize,
    step: &'a Step,
    state: State,
    attempt: Attempt,
    harms: Vec<&'static str>,
}

impl Request<'_> {
    /// There is no outcome while it waits for a key, and there are several from a replica.
    pub(super) fn execute(&self, harms: &mut Harms<'static>) -> Vec<Outcome> {
        let plan = &self.team[self.worker];
        let step = &plan.steps[self.attempt.step];
        let (first, held) = (&step.actions[0], self.state.workers[self.worker].keys);
        let mut views = vec![self.state.versions];
        match first.operation {
            Operation::Lock { is_try, .. }
                if self.state.abandoned.has(first.key)
                    || self.state.holder(first.key).is_some() =>
            {
                let answer = match plan.trigger {
                    Trigger::Message => Answer::Skipped,
                    Trigger::Request | Trigger::Schedule => Answer::Refused,
                };
                return Vec::from_iter(is_try.then(|| self.without_effect(answer)));
            }
            Operation::Read {
                from_replica: true, ..
            } => {
                for &row in &first.rows {
                    for mut view in std::mem::take(&mut views) {
                        for version in 1..=self.state.versions.get(row) {
                            view.set(row, version);
                            views.push(view);
                        }
                    }
                }
            }
            _ => {}
        }
        if (step.guards.iter()).any(|key| self.is_late || !held.has(*key)) {
            return vec![self.without_effect(Answer::Refused)];
        }
        Vec::from_iter(views.into_iter().map(|view| match self.skip(step, view) {
            Some(answer) => self.without_effect(answer),
            None => self.commit(step, view, harms),
        }))
    }

    fn without_effect(&self, answer: Answer) -> Outcome {
        Outcome {
            state: *self.state,
            attempt: self.attempt,
            answer,
        }
    }

    /// The answer of the first test that skips the attempt.
    fn skip(&self, step: &Step, view: Numbers) -> Option<Answer> {
        let is_done = self.state.pieces[self.team[self.worker].piece].is_done;
        let is_finished =
            |row: &usize| (1..=view.get(*row)).contains(&self.state.finished.get(*row));
        (step.actions.iter()).find_map(|action| match action.operation {
            Operation::SkipIfDone | Operation::Claim if is_done => Some(Answer::Skipped),
            Operation::Read {
                is_pending: true, ..
            } if action.rows.iter().any(is_finished) => Some(Answer::Finished),
            _ => None,
        })
    }

    fn commit(&self, step: &Step, view: Numbers, harms: &mut Harms<'static>) -> Outcome {
        let piece = self.team[self.worker].piece;
        let mut transaction = Transaction {
            request: self,
            piece,
            step,
            state: *self.state,
            attempt: self.attempt,
            harms: Vec::new(),
        };
        for action in &step.actions {
            if !transaction.admit(action) {
                return self.without_effect(Answer::Refused);
            }
            transaction.apply(action, view);
        }
        if step.has_effect {
            (transaction.state.pieces[piece].effects).add(self.attempt.step);
            (transaction.state.pieces[piece].undone).remove(self.attempt.step);
        }
        harms.extend(transaction.harms);
        Outcome {
            state: transaction.state,
            attempt: transaction.attempt,
            answer: Answer::Done,
        }
    }
}

/// That of a change.
fn verb(action: &Action) -> &'static str {
    match action.operation {
        Operation::Write { .. } => "write",
        Operation::Change { verb, .. } => verb,
        _ => "",
    }
}

impl Transaction<'_> {
    fn report(&mut self, harm: &'static str, has_happened: bool) {
        if has_happened {
            self.harms.push(harm);
        }
    }

    fn is_repeat(&self) -> bool {
        self.state.pieces[self.piece].effects.has(self.attempt.step)
    }

    fn is_current(&self, row: usize) -> bool {
        self.attempt.reads.get(row) == self.state.versions.get(row)
    }

    /// Whether the operation passes `if unchanged` and `with token`. The rows remember its token.
    fn admit(&mut self, action: &Action) -> bool {
        let (compares, has_token) = match action.operation {
            Operation::Read { with_token, .. } => (false, with_token),
            Operation::Write {
                if_unchanged,
                with_token,
                ..
            } => (if_unchanged, with_token),
            _ => return true,
        };
        let token = self.attempt.grants.get(action.key);
        for &row in &action.rows {
            if compares && !self.is_current(row) || has_token && self.state.fences.get(row) > token
            {
                return false;
            }
            if has_token {
                self.state.fences.set(row, token);
            }
        }
        true
    }

    /// `view` has the versions that a replica shows.
    fn apply(&mut self, action: &Action, view: Numbers) {
        let worker = self.request.worker;
        match action.operation {
            Operation::Lock { .. } => {
                let grant = self.state.grants.get(action.key) + 1;
                self.state.grants.set(action.key, grant);
                self.attempt.grants.set(action.key, grant);
                self.state.workers[worker].keys.add(action.key);
            }
            Operation::Unlock { .. } => self.state.workers[worker].keys.remove(action.key),
            Operation::Read { from_replica, .. } => {
                let shown = if from_replica {
                    view
                } else {
                    self.state.versions
                };
                for &row in &action.rows {
                    self.attempt.reads.set(row, shown.get(row));
                    self.state.pieces[self.piece].has_read_nothing |=
                        self.is_deleted_early(action, row);
                }
            }
            Operation::Write { .. } | Operation::Change { .. } => {
                self.act(action);
                for &row in &action.rows {
                    self.judge_change(row, action.change);
                    self.undo(action, row);
                    self.change(row, action.change);
                    if !matches!(verb(action), "insert" | "delete" | "ensure") {
                        self.state.modified.set(row, self.state.versions.get(row));
                    }
                }
            }
            Operation::Call { with_key: true, .. } if self.is_repeat() => {}
            Operation::Call { .. } => {
                self.report("duplicate-effect", self.is_repeat());
                self.act(action);
            }
            Operation::SkipIfDone => {}
            Operation::MarkDone | Operation::Claim => self.state.pieces[self.piece].is_done = true,
            Operation::FillCache => self.state.cache = self.attempt.reads,
            Operation::DeleteCache => self.state.cache = Numbers::default(),
        }
    }

    /// Records the pieces of work that a call or a change misses.
    fn act(&mut self, action: &Action) {
        for (other, plan) in self.request.team.iter().enumerate() {
            let is_rival = plan.piece == other && other != self.piece;
            if is_rival && (0..MAX_ROWS).any(|row| self.misses(action, row, other)) {
                self.state.pieces[self.piece].misses.add(other);
                self.report("stale-decision", self.collides(action, other));
            }
        }
    }

    fn misses(&self, action: &Action, row: usize, other: usize) -> bool {
        let read = self.attempt.reads.get(row);
        let is_deleted = || action.change == Some(Change::Delete) && action.rows.contains(&row);
        read != 0
            && !self.step.written.has(row)
            && !is_deleted()
            && self.request.team[other].missable[row].is_some()
            && !(1..=read).contains(&self.state.pieces[other].changes.get(row))
    }

    /// Whether it changes a row that the other piece has changed, unless both insert or both delete.
    fn collides(&self, action: &Action, other: usize) -> bool {
        let steps = self.request.team[other].steps.iter().enumerate();
        let done = steps.filter(|(index, _)| self.state.pieces[other].effects.has(*index));
        done.flat_map(|(_, step)| &step.actions).any(|earlier| {
            earlier.change.is_some()
                && (earlier.change != action.change || action.change == Some(Change::Write))
                && earlier.rows.iter().any(|row| action.rows.contains(row))
        })
    }

    /// Whether the next delete of the row after this read has happened, and the job's last effect has not.
    fn is_deleted_early(&self, read: &Action, row: usize) -> bool {
        let (steps, effects) = (
            &self.request.team[self.request.worker].steps,
            self.state.pieces[self.piece].effects,
        );
        let actions = (0..)
            .zip(steps)
            .flat_map(|(index, step)| step.actions.iter().map(move |action| (index, action)));
        let mut later = actions.skip_while(|(_, action)| !std::ptr::eq(*action, read));
        let delete =
            later.find(|(_, action)| verb(action) == "delete" && action.rows.contains(&row));
        let last = steps.iter().rposition(|step| step.has_effect);
        delete
            .zip(last)
            .is_some_and(|((delete, _), last)| effects.has(delete) && !effects.has(last))
    }

    fn undo(&mut self, action: &Action, row: usize) {
        let is_blind = self.attempt.reads.get(row) == 0;
        let undoes = |later: &Action| match verb(action) {
            _ if later.change.is_none() || !later.rows.contains(&row) => false,
            "write" => is_blind,
            "delete" => verb(later) != "delete",
            "ensure" => verb(later) == "delete",
            _ => false,
        };
        let piece = &mut self.state.pieces[self.piece];
        for (index, step) in self.request.team[self.piece].steps.iter().enumerate() {
            if index > self.attempt.step
                && piece.effects.has(index)
                && step.actions.iter().any(undoes)
            {
                piece.undone.add(index);
            }
        }
    }

    fn judge_change(&mut self, row: usize, change: Option<Change>) {
        let (read, last) = (self.attempt.reads.get(row), self.state.writes[row]);
        match change {
            Some(Change::Write) if read != 0 => {
                self.report("lost-update", !self.is_current(row));
                self.report("duplicate-effect", self.is_repeat());
            }
            Some(Change::Write) if !self.step.has_update => {
                self.report(
                    "stale-overwrite",
                    self.attempt.grants.is_behind(last.grants),
                );
                self.report("stale-decision", self.attempt.reads.is_behind(last.reads));
            }
            Some(Change::Insert) => self.report("duplicate-effect", self.is_repeat()),
            Some(Change::Delete) => self.report(
                "lost-update",
                read != 0 && self.state.modified.get(row) > read,
            ),
            Some(Change::Write) | None => {}
        }
    }

    fn change(&mut self, row: usize, change: Option<Change>) {
        // A transaction makes one version of a row, so that a replica never shows half of it.
        let version = self.request.state.versions.get(row) + 1;
        let is_write = change == Some(Change::Write);
        if is_write {
            let reads = (!self.step.has_update).then_some(self.attempt.reads);
            self.state.writes[row] = Write {
                grants: self.attempt.grants,
                reads: reads.unwrap_or_default(),
            };
        }
        if self.attempt.reads.get(row) != 0 {
            if self.state.finished.get(row) == 0 {
                self.state.finished.set(row, version);
            }
            if is_write || self.is_current(row) {
                self.attempt.reads.set(row, version);
            }
        }
        let changes = &mut self.state.pieces[self.piece].changes;
        let missable = self.request.team[self.piece].missable[row];
        if missable == Some(self.attempt.step) && changes.get(row) == 0 {
            changes.set(row, version);
        }
        self.state.versions.set(row, version);
    }
}
