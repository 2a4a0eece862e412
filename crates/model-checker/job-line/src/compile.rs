//! Compiles parsed jobs into the [`Program`] that the search executes.
//!
//! Each step of a job becomes a list of conditions, which decide whether the step happens, and a list of instructions. Sets of
//! rows, of lock keys and of clocks are bit sets. A *unit of work* is one request, message or scheduled run, and an *attempt* is one
//! try of a worker to run its job. A row or key is *per unit* if each unit of work has its own.
//!
//! A *clock* here does not measure time. It orders events of one kind: the fencing tokens, the acquisitions (*grants*) of one lock,
//! or the versions of one row. A `write` is *blind* if the attempt has not read that row before. The clocks show whether a blind
//! write replaces newer data. A *cell* is the place in a state for what one step adds to a row or sends in a call.

use indexmap::IndexSet;

use crate::commit::as_executed;
use crate::job::{Job, Position};
use crate::operation::{Operation, is_per_unit};
use crate::program::{
    Cell, Change, ChangeKind, Clock, Clocks, Condition, Instruction, Keys, Program, Routine, Row,
    Rows, Shared, Step, members,
};
use crate::stores::places_of_rows;

struct Compiler<'a> {
    jobs: &'a [Job],
    rows: IndexSet<&'a String>,
    keys: IndexSet<&'a str>,
    clocks: Vec<Clock>,
    /// For each row, see [`Row::watched`].
    watched: Vec<Clocks>,
    per_unit_rows: Rows,
    last_id: u16,
}

impl Program {
    /// Compiles jobs, which the parser must have accepted.
    pub fn of(jobs: &[Job]) -> Program {
        let jobs = &as_executed(jobs);
        let operations = || jobs.iter().flat_map(Job::operations);
        let rows = IndexSet::<_>::from_iter(operations().flat_map(Operation::rows));
        let mut compiler = Compiler {
            jobs,
            keys: operations().filter_map(Operation::locked_key).collect(),
            clocks: Vec::from_iter(
                operations()
                    .any(Operation::has_token)
                    .then_some(Clock::Tokens),
            ),
            watched: vec![0; rows.len()],
            rows,
            per_unit_rows: 0,
            last_id: 0,
        };
        let places = places_of_rows(jobs).into_iter();
        compiler.per_unit_rows = compiler.row_set(
            places
                .filter(|(_, place)| place.per.is_some())
                .map(|(row, _)| row),
        );
        compiler.add_clocks();
        let routines = jobs.iter().map(|job| compiler.routine(job)).collect();
        let row = |(index, name): (usize, &&String)| Row {
            name: (*name).clone(),
            is_per_unit: compiler.per_unit_rows >> index & 1 == 1,
            version_clock: members(compiler.clock_set(&[Clock::Versions(index)])).next(),
            watched: compiler.watched[index],
        };
        let (keys, tried) = (
            compiler.keys.iter().copied(),
            operations().filter(|own| own.is_try()),
        );
        Program {
            jobs: routines,
            rows: compiler.rows.iter().enumerate().map(row).collect(),
            keys: keys.clone().map(String::from).collect(),
            per_unit_keys: compiler.key_set(keys.filter(|key| is_per_unit(key))),
            tried_keys: compiler.key_set(tried.filter_map(Operation::locked_key)),
            clocks: compiler.clocks,
        }
    }
}

impl Compiler<'_> {
    fn row_set<'r>(&self, rows: impl IntoIterator<Item = &'r String>) -> Rows {
        let indexes = rows
            .into_iter()
            .filter_map(|row| self.rows.get_index_of(row));
        indexes.fold(0, |set, index| set | 1 << index)
    }

    fn key_set<'k>(&self, keys: impl IntoIterator<Item = &'k str>) -> Keys {
        let indexes = keys
            .into_iter()
            .filter_map(|key| self.keys.get_index_of(key));
        indexes.fold(0, |set, index| set | 1 << index)
    }

    /// The bit set of these clocks, without the clocks that the program does not need.
    fn clock_set(&self, clocks: &[Clock]) -> Clocks {
        let indexes = (0..self.clocks.len()).filter(|index| clocks.contains(&self.clocks[*index]));
        indexes.fold(0, |set, index| set | 1 << index)
    }

    /// The clocks of the locks that the job acquires before this position, whether or not it has released them again.
    fn grant_clocks(&self, job: &Job, position: Position) -> Vec<Clock> {
        Vec::from_iter(members(self.key_set(job.granted_keys(position.step))).map(Clock::Grants))
    }

    /// The clocks by which an operation can be older than the write that it replaces. Only a blind write has such clocks: the grants
    /// of the locks that the job has taken, and the versions of the rows that it has read and that some job changes.
    fn compared_clocks(&self, job: &Job, position: Position) -> Vec<Clock> {
        if job.overwritten_rows(position).is_empty() {
            return Vec::new();
        }
        let sources = job.known_rows(position).into_iter();
        let sources = sources.filter(|row| self.jobs.iter().any(|other| other.changes(row)));
        let mut clocks = self.grant_clocks(job, position);
        clocks.extend(members(self.row_set(sources)).map(Clock::Versions));
        clocks
    }

    /// Adds the clocks that some blind write compares, and records for each row which of these clocks matter for it.
    fn add_clocks(&mut self) {
        for job in self.jobs {
            for position in job.positions() {
                let compared = self.compared_clocks(job, position);
                for clock in &compared {
                    if !self.clocks.contains(clock) {
                        self.clocks.push(*clock);
                    }
                }
                for row in members(self.row_set(job.overwritten_rows(position))) {
                    self.watched[row] |= self.clock_set(&compared);
                }
            }
        }
    }

    fn routine(&mut self, job: &Job) -> Routine {
        let (mut steps, mut cells) = (Vec::new(), Vec::new());
        for (index, own) in job.steps.iter().enumerate() {
            let guarding = self.key_set(job.guarding_keys(index));
            let mut step = Step {
                conditions: Vec::from_iter(
                    (guarding != 0).then_some(Condition::Connected(guarding)),
                ),
                is_effect: own.has(Operation::is_effect),
                uses_lock: own.has(Operation::uses_lock),
                ..Step::default()
            };
            for position in job.positions().filter(|position| position.step == index) {
                self.add_conditions(job, position, &mut step);
                self.add_instructions(job, position, &mut step, &mut cells);
            }
            steps.push(step);
        }
        let is_required = |operation: &Operation| operation.is_effect() && !operation.may_be_lost();
        let last_required = job.steps.iter().rposition(|step| step.has(is_required));
        Routine {
            source: job.clone(),
            trigger: job.trigger,
            cells,
            required_steps: last_required.map_or(0, |last| last + 1),
            kept_keys: self.key_set(job.held_keys(job.steps.len())),
            polled_rows: self.row_set(job.polled_rows()),
            replicated_rows: steps
                .iter()
                .fold(0, |rows, step| rows | step.replicated_rows),
            has_write: job.operations().any(Operation::is_write),
            shared: Shared {
                rows: self.row_set(job.operations().flat_map(Operation::rows))
                    & !self.per_unit_rows,
                changed_rows: self.row_set(job.operations().flat_map(Operation::changed_rows)),
                keys: self.key_set(
                    job.granted_keys(job.steps.len())
                        .filter(|key| !is_per_unit(key)),
                ),
                uses_cache: job.operations().any(Operation::uses_cache),
            },
            steps,
        }
    }

    fn add_conditions(&self, job: &Job, position: Position, step: &mut Step) {
        let operation = job.at(position);
        let (key, pending) = (
            self.key_set(operation.locked_key()),
            self.row_set(operation.pending_rows()),
        );
        // A read in the same transaction cannot be out of date.
        let is_read_earlier =
            |row: &&String| job.last_read(row, position) < Some(Position::start_of(position.step));
        let compared = self.row_set(operation.written_rows().iter().filter(is_read_earlier));
        let is_try = operation.is_try();
        // Each condition follows a flag that says whether the operation has that condition.
        let conditions = [
            (key != 0, Condition::KeyIsFree { key, is_try }),
            (operation.tests_record(), Condition::NotRecorded),
            (operation.compares(), Condition::Unchanged(compared)),
        ];
        let fenced = members(self.row_set(operation.rows())).filter(|_| operation.has_token());
        step.conditions.extend(fenced.map(Condition::TokenIsNewest));
        step.conditions
            .extend((pending != 0).then_some(Condition::NotFinished(pending)));
        step.conditions
            .extend(conditions.into_iter().filter(|own| own.0).map(|own| own.1));
    }

    fn add_instructions(
        &mut self,
        job: &Job,
        position: Position,
        step: &mut Step,
        cells: &mut Vec<Cell>,
    ) {
        let operation = job.at(position);
        let rows = self.row_set(operation.rows());
        let fenced = members(rows).filter(|_| operation.has_token());
        step.instructions
            .extend(fenced.map(Instruction::StoreToken));
        let instruction = match operation {
            Operation::Lock { key, .. } => {
                let key = self.key_set([key.as_str()]);
                let mut clocks = Vec::from_iter(members(key).map(Clock::Grants));
                clocks.extend(
                    job.operations()
                        .any(Operation::has_token)
                        .then_some(Clock::Tokens),
                );
                let clocks = self.clock_set(&clocks);
                Instruction::Lock { key, clocks }
            }
            Operation::Unlock { key, .. } => Instruction::Unlock(self.key_set([key.as_str()])),
            Operation::Read { from_replica, .. } => {
                step.replicated_rows = if *from_replica { rows } else { 0 };
                Instruction::Read(rows)
            }
            Operation::Write { .. } | Operation::Change { .. } => {
                step.changed_rows |= rows;
                step.changes_after_read |= !job.known_rows(position).is_empty();
                for row in members(rows) {
                    let change = Change {
                        id: self.next_id(),
                        row,
                        kind: self.change_kind(job, position, row, cells),
                        follows_read: job.last_read(self.rows[row], position).is_some(),
                    };
                    step.instructions.push(Instruction::Change(change));
                }
                return;
            }
            Operation::Call { .. } => {
                let may_be_lost = operation.may_be_lost();
                cells.push(Cell::Call { may_be_lost });
                Instruction::Call {
                    id: self.next_id(),
                    cell: cells.len() - 1,
                    ignores_repeats: !job.must_not_repeat(position),
                }
            }
            Operation::MarkDone | Operation::Claim => Instruction::Record,
            // An entry with a TTL cannot stay stale, so it is not tied to any row.
            Operation::FillCache { with_ttl: true } => Instruction::FillCache(0),
            Operation::FillCache { .. } => {
                Instruction::FillCache(self.row_set(job.known_rows(position)))
            }
            Operation::DeleteCache => Instruction::DeleteCache,
            Operation::SkipIfDone | Operation::Commit => return,
        };
        step.instructions.push(instruction);
    }

    fn change_kind(
        &self,
        job: &Job,
        position: Position,
        row: usize,
        cells: &mut Vec<Cell>,
    ) -> ChangeKind {
        let Operation::Change { verb, .. } = job.at(position) else {
            let compared = self.clock_set(&self.compared_clocks(job, position));
            let granted = self.clock_set(&self.grant_clocks(job, position));
            // The write leaves in the row only those positions on its clocks that a blind write of this row compares.
            let stored = (compared | granted) & self.watched[row];
            return ChangeKind::Write { stored, compared };
        };
        match *verb {
            "set" => ChangeKind::Set,
            "delete" => ChangeKind::Delete,
            "ensure" => ChangeKind::Ensure,
            _ => {
                // A scheduled job polls a row with `read pending`. An `insert` into that row by a job that does not poll it adds
                // work for later, which the polling job does not see in this execution.
                let polls = |job: &Job| job.polled_rows().any(|name| name == self.rows[row]);
                let is_later_unit = *verb == "insert" && !polls(job) && self.jobs.iter().any(polls);
                cells.push(Cell::Item { row, is_later_unit });
                let cell = cells.len() - 1;
                ChangeKind::Add {
                    cell,
                    is_later_unit,
                }
            }
        }
    }

    fn next_id(&mut self) -> u16 {
        self.last_id += 1;
        self.last_id
    }
}
