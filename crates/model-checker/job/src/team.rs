//! [`Team`]: some workers, each with a job and a unit of work.
//!
//! A *unit of work* is one request, message or scheduled run. A *member* is a pair of a job and a unit of work. A *serial order* runs
//! the units one after another, and the outcomes of the serial orders are the correct outcomes. A scheduled job *polls* if it uses
//! `read pending`.
//!
//! A *slot* is an index into the rows of a state, where a row per message has one entry for each unit. A *cell* stores one call, or
//! one *item*, which is what an `insert`, `increment` or `decrement` adds to a row.

use std::sync::Arc;

use fencepost_job_line::Trigger;
use fencepost_job_line::program::{Cell, Program, Routine};

use crate::state::{Member, Row, State, Unit, Worker};
use crate::value::Table;

pub const MAX_WORKERS: usize = 8;

/// A set of units of work, or of indexes into [`Team::next_runs`].
pub(crate) type Set = u16;

/// The end of one serial order.
#[derive(Debug)]
pub(crate) struct Serial {
    /// The units of work that have run.
    pub units: Set,
    /// The outcome after each subset of the next runs. The first outcome is that without any of them.
    pub outcomes: Vec<State>,
}

#[derive(Debug)]
pub struct Team {
    pub program: Arc<Program>,
    pub members: Vec<Member>,
    /// One member for each unit of work. The units of `next_runs` come last.
    pub(crate) units: Vec<Member>,
    /// The scheduled jobs that poll. Their next run always happens.
    pub(crate) pollers: Vec<Member>,
    /// The next run of each other scheduled job without `with retry`.
    pub(crate) next_runs: Vec<Member>,
    /// For each entry of [`State::rows`], the index of its row in the program.
    pub(crate) row_of_slot: Vec<usize>,
    first_slots: Vec<usize>,
    first_cells: Vec<usize>,
    /// For each entry of [`State::rows`], the cells of its items, and whether each item is a later unit of work.
    pub(crate) items: Vec<Vec<(usize, bool)>>,
    /// The cell of each call, and whether the call may be lost.
    pub(crate) calls: Vec<(usize, bool)>,
    pub(crate) serial: Vec<Serial>,
    /// The values that occur in the serial orders.
    pub(crate) known: Table,
}

impl Team {
    /// Computes the allowed outcomes. Returns `None` if there are too many of them.
    pub fn new(program: &Arc<Program>, members: &[Member]) -> Option<Team> {
        let mut team = Team {
            program: Arc::clone(program),
            members: members.to_vec(),
            units: Vec::new(),
            pollers: Vec::new(),
            next_runs: Vec::new(),
            row_of_slot: Vec::new(),
            first_slots: Vec::new(),
            first_cells: Vec::new(),
            items: Vec::new(),
            calls: Vec::new(),
            serial: Vec::new(),
            known: Table::default(),
        };
        team.add_units();
        team.add_slots_and_cells();
        (team.serial, team.known) = team.serial_orders()?;
        Some(team)
    }

    fn add_units(&mut self) {
        for member in &self.members {
            if member.unit == self.units.len() {
                self.units.push(*member);
            }
        }
        for (job, routine) in self.program.jobs.iter().enumerate() {
            let first = self.members.iter().find(|member| member.job == job);
            if routine.polled_rows != 0 {
                self.pollers.extend(first);
            } else if routine.trigger == Trigger::Schedule && first.is_some() {
                let unit = self.units.len();
                self.units.push(Member { job, unit });
                self.next_runs.push(Member { job, unit });
            }
        }
    }

    fn add_slots_and_cells(&mut self) {
        for (index, row) in self.program.rows.iter().enumerate() {
            let count = if row.is_per_unit { self.units.len() } else { 1 };
            self.first_slots.push(self.row_of_slot.len());
            self.row_of_slot.extend(std::iter::repeat_n(index, count));
        }
        self.items.resize(self.row_of_slot.len(), Vec::new());
        let mut next = 0;
        for member in &self.units {
            self.first_cells.push(next);
            for cell in &self.program.jobs[member.job].cells {
                match *cell {
                    Cell::Call { may_be_lost } => self.calls.push((next, may_be_lost)),
                    Cell::Item { row, is_later_unit } => {
                        let slot = self.slot(*member, row);
                        self.items[slot].push((next, is_later_unit));
                    }
                }
                next += 1;
            }
        }
        self.first_cells.push(next);
    }

    pub fn job(&self, member: Member) -> &Routine {
        &self.program.jobs[member.job]
    }

    /// The index in `State::rows` of the row that this member uses under this number.
    pub fn slot(&self, member: Member, row: usize) -> usize {
        self.first_slots[row]
            + if self.program.rows[row].is_per_unit {
                member.unit
            } else {
                0
            }
    }

    /// The index in `State::cells` of one of the job's cells, for this member's unit of work.
    pub(crate) fn cell(&self, member: Member, cell: usize) -> usize {
        self.first_cells[member.unit] + cell
    }

    /// The number of workers that get a message which another worker has too.
    pub fn redeliveries(&self) -> usize {
        let is_redelivery = |(index, member): &(usize, &Member)| {
            self.job(**member).trigger == Trigger::Message
                && self.members[..*index].contains(member)
        };
        self.members
            .iter()
            .enumerate()
            .filter(is_redelivery)
            .count()
    }

    /// The state in which all workers are about to start.
    pub fn initial(&self) -> State {
        State {
            workers: self.members.iter().copied().map(Worker::new).collect(),
            units: vec![Unit::default(); self.units.len()],
            rows: vec![Row::default(); self.row_of_slot.len()],
            cells: vec![0; self.first_cells[self.units.len()]],
            ..State::default()
        }
    }
}

/// Adds to `teams` every way to extend `members` to `size` workers, apart from the order of the workers.
pub(crate) fn add_teams(
    program: &Program,
    has_redelivery: bool,
    members: &[Member],
    size: usize,
    teams: &mut Vec<Vec<Member>>,
) {
    if members.len() == size {
        return teams.push(members.to_vec());
    }
    let last = members.last();
    let unit = last.map_or(0, |last| last.unit + 1);
    for job in last.map_or(0, |last| last.job)..program.jobs.len() {
        let routine = &program.jobs[job];
        let can_share =
            routine.trigger.is_schedule() || routine.trigger == Trigger::Message && has_redelivery;
        // Within a job, the units with more workers come first.
        // A job that polls has only one unit of work, and only the deliveries of a message or the instances of a run share a unit.
        let most = match last.filter(|last| last.job == job) {
            Some(_) if routine.polled_rows != 0 => 0,
            Some(last) => members.iter().filter(|member| *member == last).count(),
            None if can_share => size,
            None => 1,
        };
        for count in (1..=most.min(size - members.len())).rev() {
            let longer = [members, &vec![Member { job, unit }; count]].concat();
            add_teams(program, has_redelivery, &longer, size, teams);
        }
    }
}
