//! Executes one step of a job.
//!
//! First the step's conditions, such as "the lock is free", decide the [`Answer`]. If they hold, a [`Request`] executes the
//! step's instructions. An *attempt* is one try of a worker to run its job.
//!
//! A *unit of work* is one request, message or scheduled run, and a `Member` is a job together with a unit of work. Sets of rows, of
//! lock keys and of clocks are bit sets. A *slot* is one stored row, and a row per message has one slot for each unit of work.
//!
//! Values are symbolic: a value is identified by the parts from which it was made. A row consists of the value that last replaced
//! it, and the *items* that `insert`, `increment` and `decrement` have added since. Each item and each call is stored in a *cell*. A
//! *view* is the result of a read, and a row in it is *current* if no other attempt has changed the row since.
//!
//! A *clock* orders events of one kind: the fencing tokens, the acquisitions of one lock, or the versions of one row. A *stamp* is a
//! position in that order. A `write` is *blind* if the attempt has not read that row before.

use fencepost_job_line::program::{
    Change, ChangeKind, Clock, Clocks, Condition, Instruction, Keys, MAX_ROWS, Rows, members,
};
use fencepost_job_line::{Harm, Harms, Trigger};
use smallvec::SmallVec;

use crate::state::{Attempt, CacheEntry, Member, NEWEST, State, View, Worker};
use crate::team::Team;
use crate::value::{Value, Values};

/// The index of the clock of the fencing tokens. It is the first clock, if the program uses tokens at all.
const TOKEN: usize = 0;

/// The first part of the value of a whole row with its items. Other values begin with the id of a step, which is never this high.
const WHOLE_ROW: Value = Value::MAX - 1;
/// The first part of the value of an item that was added twice.
const TWICE: Value = Value::MAX - 2;

/// What happens when a worker tries to take a step.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Answer {
    #[default]
    Executed,
    /// The attempt succeeds without running its remaining steps, because a deduplication record exists or `try lock` found the
    /// lock taken.
    Skipped,
    /// The attempt succeeds without running its remaining steps, because `read pending` has found a finished row.
    Finished,
    /// The attempt fails.
    Refused,
    /// The step cannot happen yet, because it is a `lock` whose key is taken.
    Waits,
}

/// What an action has done, for a timeline.
#[derive(Clone, Copy, Debug, Default)]
pub struct Effects {
    pub answer: Answer,
    pub changed: Rows,
    /// The rows that it has replaced although its read of them was out of date.
    pub lost: Rows,
    /// The rows in which its blind write has replaced a newer write.
    pub overwritten: Rows,
    /// The rows that it has added to or updated for the second time.
    pub repeated: Rows,
    /// The properties that a blind write violates by replacing a newer write.
    pub violated: Harms,
    /// Whether its unit of work has made this call before.
    pub is_repeated_call: bool,
}

impl Team {
    /// The answer to the next step of an attempt. `old` is what a replica returns in place of the current rows.
    pub(crate) fn answer(
        &self,
        state: &State,
        worker: usize,
        attempt: &Attempt,
        is_late: bool,
        old: Option<&View>,
    ) -> Answer {
        let Worker { member, held, .. } = state.workers[worker];
        let (job, row) = (self.job(member), |row| &state.rows[self.slot(member, row)]);
        let is_finished =
            |index: usize| old.map_or(row(index).is_finished, |old| old.finished >> index & 1 == 1);
        let obstacle = |condition: &Condition| match *condition {
            // The database rejects the step if the attempt has lost one of these advisory locks. A late request belongs to an
            // attempt that has ended, and has therefore released them.
            Condition::Connected(keys) => {
                (is_late || held & keys != keys).then_some(Answer::Refused)
            }
            Condition::KeyIsFree { key, is_try } => {
                let holder = state.workers[self.holder(state, member, key)?].member;
                // After a failed `try lock`, a message is acknowledged, and a scheduled run relies on a holder that has the same
                // run. In all other cases the attempt fails.
                Some(match job.trigger {
                    _ if !is_try => Answer::Waits,
                    Trigger::Message => Answer::Skipped,
                    Trigger::Schedule if holder == member => Answer::Skipped,
                    _ => Answer::Refused,
                })
            }
            Condition::NotRecorded => state.units[member.unit]
                .is_recorded
                .then_some(Answer::Skipped),
            Condition::NotFinished(rows) => {
                members(rows).any(is_finished).then_some(Answer::Finished)
            }
            Condition::Unchanged(rows) => {
                (attempt.reads.current & rows != rows).then_some(Answer::Refused)
            }
            Condition::TokenIsNewest(index) => {
                (attempt.reads.stamps[TOKEN] < row(index).highest_token).then_some(Answer::Refused)
            }
        };
        job.steps[attempt.step]
            .conditions
            .iter()
            .find_map(obstacle)
            .unwrap_or_default()
    }

    /// The worker that holds a lock, or that has left it behind and whose lock has not expired yet. If each unit of work has its own
    /// instance of the key, only the workers of `member` count.
    pub fn holder(&self, state: &State, member: Member, key: Keys) -> Option<usize> {
        let is_shared = self.program.per_unit_keys & key == 0;
        (state.workers.iter()).position(|other| {
            (other.held | other.abandoned) & key != 0 && (is_shared || other.member == member)
        })
    }

    /// What this member would get if it read these rows now.
    pub(crate) fn view(
        &self,
        state: &State,
        member: Member,
        rows: Rows,
        values: &mut Values<'_>,
    ) -> View {
        let mut view = View {
            current: rows,
            ..View::default()
        };
        for index in members(rows) {
            let slot = self.slot(member, index);
            let row = &state.rows[slot];
            // The rows of two messages differ from the start.
            let owner = if self.program.rows[index].is_per_unit {
                member.number()
            } else {
                0
            };
            let mut parts = SmallVec::<Value, 16>::from([WHOLE_ROW, row.value, row.ensured, owner]);
            let items = self
                .visible_items(member, index)
                .map(|cell| state.cells[cell]);
            parts.extend(items.filter(|item| *item != 0));
            // A shared row without any items is just its value.
            view.values[index] = match parts[1..] {
                [value, 0, 0] => value,
                _ => values.make(&parts),
            };
            view.finished |= Rows::from(row.is_finished) << index;
            if let Some(clock) = self.program.rows[index].version_clock {
                view.stamps[clock] = row.version;
            }
        }
        view
    }

    /// Whether a member sees an item of a row. A job that polls a row with `read pending` does not see the items that other jobs
    /// insert, because these are later units of work.
    fn sees(&self, member: Member, row: usize, is_later_unit: bool) -> bool {
        !is_later_unit || self.job(member).polled_rows >> row & 1 == 0
    }

    /// The cells of the items that a member sees in a row. Each entry of `items` is a cell, and whether it is a later unit of work.
    fn visible_items(&self, member: Member, row: usize) -> impl Iterator<Item = usize> {
        let items = self.items[self.slot(member, row)].iter();
        items
            .filter(move |item| self.sees(member, row, item.1))
            .map(|item| item.0)
    }
}

/// One step of one attempt, whose conditions hold.
pub(crate) struct Request<'a, 'v> {
    team: &'a Team,
    /// The state that the step changes. The attempt is not part of this state while the step runs, but is in the field `attempt`.
    state: &'a mut State,
    worker: usize,
    member: Member,
    attempt: &'a mut Attempt,
    values: &'a mut Values<'v>,
    /// Whether the unit of work has executed this step before.
    is_repeat: bool,
    effects: Effects,
}

impl<'a, 'v> Request<'a, 'v> {
    pub(crate) fn new(
        team: &'a Team,
        state: &'a mut State,
        worker: usize,
        attempt: &'a mut Attempt,
        values: &'a mut Values<'v>,
    ) -> Self {
        let member = state.workers[worker].member;
        let is_repeat = attempt.step < state.units[member.unit].reached;
        let effects = Effects::default();
        Request {
            team,
            state,
            worker,
            member,
            attempt,
            values,
            is_repeat,
            effects,
        }
    }

    /// Executes the step's instructions. `old` is what a replica returns in place of the current rows.
    pub(crate) fn execute(mut self, old: Option<&View>) -> Effects {
        let (team, member) = (self.team, self.member);
        let step = &team.job(member).steps[self.attempt.step];
        if step.is_effect {
            self.remember_views(step.changed_rows);
            let unit = &mut self.state.units[member.unit];
            unit.reached = unit.reached.max(self.attempt.step + 1);
        }
        for instruction in &step.instructions {
            let reads = &mut self.attempt.reads;
            match *instruction {
                Instruction::Lock { key, clocks } => {
                    self.state.workers[self.worker].held |= key;
                    members(clocks).for_each(|clock| reads.stamps[clock] = NEWEST);
                }
                Instruction::Unlock(key) => self.state.workers[self.worker].held &= !key,
                Instruction::Read(rows) => self.read(rows, old),
                Instruction::StoreToken(row) => {
                    self.state.rows[team.slot(member, row)].highest_token = reads.stamps[TOKEN];
                }
                Instruction::Change(change) => self.change(change),
                Instruction::Call {
                    id,
                    cell,
                    ignores_repeats,
                } => {
                    if self.is_repeat {
                        self.effects.is_repeated_call = true;
                        self.state.has_repeated_call |= !ignores_repeats;
                    } else {
                        self.state.cells[team.cell(member, cell)] = self.value(id, true);
                    }
                }
                Instruction::Record => self.state.units[member.unit].is_recorded = true,
                Instruction::FillCache(rows) if reads.current & rows != rows => {
                    self.state.cache = Some(CacheEntry::Stale);
                }
                Instruction::FillCache(rows) => {
                    self.state.cache = Some(CacheEntry::Current(member, rows));
                }
                Instruction::DeleteCache => self.state.cache = None,
            }
        }
        self.effects
    }

    /// The value that the step with this id makes from the attempt's last read of every row. If `depends_on_unit` is true, different
    /// units of work make different values even from the same reads.
    fn value(&mut self, id: u16, depends_on_unit: bool) -> Value {
        let mut parts = [id; MAX_ROWS + 2];
        parts[1] = if depends_on_unit {
            self.member.number()
        } else {
            0
        };
        parts[2..].copy_from_slice(&self.attempt.reads.values);
        self.values.make(&parts)
    }

    fn read(&mut self, rows: Rows, old: Option<&View>) {
        let view = old
            .copied()
            .unwrap_or_else(|| self.team.view(self.state, self.member, rows, self.values));
        let reads = &mut self.attempt.reads;
        reads.current = reads.current & !rows | view.current & rows;
        for row in members(rows) {
            reads.values[row] = view.values[row];
            if let Some(clock) = self.team.program.rows[row].version_clock {
                reads.stamps[clock] = view.stamps[clock];
            }
        }
    }

    /// Lets the replicas keep the rows as they are before this step, if it can change one of them.
    fn remember_views(&mut self, changed: Rows) {
        for index in 0..self.state.workers.len() {
            let member = self.state.workers[index].member;
            let rows = self.team.job(member).replicated_rows;
            if rows & changed != 0 {
                let view = self.team.view(self.state, member, rows, self.values);
                self.state.workers[index].past.push(view);
            }
        }
    }

    /// Changes one row. It also notes lost updates and repeated changes, which later determine what a violation is called.
    fn change(&mut self, change: Change) {
        let Change {
            id,
            row: index,
            kind,
            follows_read,
        } = change;
        let (team, member) = (self.team, self.member);
        let (slot, bit) = (team.slot(member, index), 1 << index);
        let is_outdated = follows_read && self.attempt.reads.current & bit == 0;
        let value = self.value(
            id,
            matches!(kind, ChangeKind::Write { .. } | ChangeKind::Add { .. }),
        );
        let has_items = team
            .visible_items(member, index)
            .any(|cell| self.state.cells[cell] != 0);
        let row = &mut self.state.rows[slot];
        let (mut replaces, mut must_not_repeat, mut is_later) = (true, false, false);
        match kind {
            // A `set` or `delete` does nothing if the same step was the row's last change.
            ChangeKind::Set | ChangeKind::Delete
                if row.last_set == id && row.ensured == 0 && !has_items =>
            {
                return;
            }
            ChangeKind::Ensure if row.exists => return,
            ChangeKind::Set => {}
            ChangeKind::Delete => row.exists = false,
            ChangeKind::Ensure => (row.ensured, row.exists, replaces) = (value, true, false),
            ChangeKind::Write { stored, compared } => {
                must_not_repeat = follows_read;
                self.compare_stamps(index, stored, compared);
            }
            ChangeKind::Add {
                cell,
                is_later_unit,
            } => {
                let item = &mut self.state.cells[team.cell(member, cell)];
                *item = if *item == 0 {
                    value
                } else {
                    self.values
                        .make(&[TWICE, value.min(*item), value.max(*item)])
                };
                (replaces, must_not_repeat, is_later) = (false, true, is_later_unit);
            }
        }
        let row = &mut self.state.rows[slot];
        // Once an attempt has read and then changed a row, `read pending` skips that row.
        row.is_finished |= follows_read && !is_later;
        if replaces {
            (row.value, row.ensured) = (value, 0);
            row.last_set = if matches!(kind, ChangeKind::Write { .. }) {
                0
            } else {
                id
            };
            team.visible_items(member, index)
                .for_each(|cell| self.state.cells[cell] = 0);
        }
        if replaces && is_outdated {
            row.has_lost_update = true;
            self.effects.lost |= bit;
        }
        if must_not_repeat && self.is_repeat {
            row.has_repeat = true;
            self.effects.repeated |= bit;
        }
        if follows_read && matches!(kind, ChangeKind::Write { .. }) {
            self.attempt.reads.current |= bit;
        }
        self.outdate_reads(index, is_later);
    }

    /// Tells all other attempts, the replicas and the cache that a row has changed.
    fn outdate_reads(&mut self, row: usize, is_later_unit: bool) {
        let (team, bit) = (self.team, 1 << row);
        let slot = team.slot(self.member, row);
        let is_affected =
            |other: Member| team.slot(other, row) == slot && team.sees(other, row, is_later_unit);
        self.effects.changed |= bit;
        for other in self
            .state
            .workers
            .iter_mut()
            .filter(|other| is_affected(other.member))
        {
            other.views().for_each(|view| view.current &= !bit);
        }
        if matches!(self.state.cache, Some(CacheEntry::Current(other, rows)) if rows & bit != 0 && is_affected(other))
        {
            self.state.cache = Some(CacheEntry::Stale);
        }
        if let Some(clock) = team.program.rows[row]
            .version_clock
            .filter(|_| !is_later_unit)
        {
            self.state.rows[slot].version = NEWEST;
            if self.attempt.reads.current & bit != 0 {
                self.attempt.reads.stamps[clock] = NEWEST;
            }
        }
    }

    /// Checks that a blind write is not older than the row's last write on the clocks in `compared`, and stores the attempt's stamps
    /// for the clocks in `stored` in the row.
    fn compare_stamps(&mut self, index: usize, stored: Clocks, compared: Clocks) {
        let (program, own) = (&self.team.program, &self.attempt.reads.stamps);
        let row = &mut self.state.rows[self.team.slot(self.member, index)];
        let writer = row.writer.take();
        for clock in members(program.rows[index].watched) {
            let (harm, is_per_unit) = match program.clocks[clock] {
                Clock::Grants(key) => (Harm::StaleOverwrite, program.per_unit_keys >> key & 1 == 1),
                Clock::Versions(source) => (Harm::StaleDecision, program.rows[source].is_per_unit),
                Clock::Tokens => continue,
            };
            // If each unit of work has its own lock or source row, only stamps of the same unit can be compared.
            let is_comparable =
                compared >> clock & 1 == 1 && (!is_per_unit || writer == Some(self.member.unit));
            if is_comparable && own[clock] < row.stamps[clock] {
                self.effects.violated |= harm.into();
                self.effects.overwritten |= 1 << index;
            }
            row.stamps[clock] = if stored >> clock & 1 == 1 {
                own[clock]
            } else {
                0
            };
            row.writer = row.writer.or(is_per_unit.then_some(self.member.unit));
        }
    }
}
