//! [`State`]: the workers, the database rows and the receivers of calls at one moment of an execution.
//!
//! A *unit of work* is one request, message or scheduled run. A *team* says which job and which unit of work each worker has. A
//! *stamp* is the position of a fencing token, a lock grant or a row version in the order of its kind.
//!
//! An *attempt* is one try of a worker to run its job. A *key* is the name of a lock. An *item* is what one `insert`, `increment`,
//! `decrement` or `ensure` has added to a row. Values are symbolic: they record how data was computed.

use fencepost_job_line::Harms;
use fencepost_job_line::program::{Clock, Keys, MAX_CLOCKS, MAX_ROWS, Program, Rows};

use crate::value::Value;

/// The place of a grant or a version in the order of its [`Clock`], or 0 for none.
pub(crate) type Stamp = u8;

/// The stamp of an event that has just happened. [`State::rank_stamps`] replaces it.
pub(crate) const NEWEST: Stamp = Stamp::MAX;

/// The job and the unit of work of one worker. The units of a team are numbered from 0.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Member {
    pub job: usize,
    pub unit: usize,
}

impl Member {
    /// The number that identifies this member's unit of work inside a symbolic value. It is never 0.
    pub(crate) fn number(self) -> Value {
        Value::try_from(self.unit + 1).expect("a team has few units")
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct State {
    pub workers: Vec<Worker>,
    pub units: Vec<Unit>,
    /// A row per message has one entry for each unit of work. See `Team::slot`.
    pub(crate) rows: Vec<Row>,
    /// The first value of each call, and the items of the rows. See `Team::cell`.
    pub(crate) cells: Vec<Value>,
    pub(crate) has_repeated_call: bool,
    pub(crate) cache: Option<CacheEntry>,
    /// What the last step has violated by itself.
    pub(crate) violated: Harms,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Worker {
    pub member: Member,
    /// `None` once the worker has ended.
    pub attempt: Option<Attempt>,
    /// A late request, as a copy of the attempt that has failed. It executes one more step.
    pub late: Option<Attempt>,
    /// Whether the worker has ended with a failure.
    pub has_failed: bool,
    pub held: Keys,
    /// The keys that have outlived the worker's attempts, and stay taken until they expire.
    pub abandoned: Keys,
    /// The earlier values that a replica can still return to the worker, the oldest first.
    pub(crate) past: Vec<View>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Attempt {
    /// The index of its next step. After the last step, it only has to report its success.
    pub step: usize,
    pub(crate) reads: View,
}

/// The result of reading some rows.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub(crate) struct View {
    pub values: [Value; MAX_ROWS],
    /// The rows that no other attempt has changed since.
    pub current: Rows,
    pub finished: Rows,
    /// The versions of these rows. An attempt also keeps its grants and its token here.
    pub stamps: [Stamp; MAX_CLOCKS],
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Unit {
    /// The number of steps up to the last change or call that some attempt has executed.
    pub reached: usize,
    pub is_recorded: bool,
    /// Whether `read pending` has skipped this unit of work.
    pub(crate) was_skipped: bool,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub(crate) struct Row {
    /// The value that last replaced the row's contents.
    pub value: Value,
    /// The item of an `ensure`.
    pub ensured: Value,
    /// Whether an `ensure` has added an item since the last `delete`.
    pub exists: bool,
    /// The id of the `set` or `delete` that last replaced the row's value, or 0 after a `write`.
    pub last_set: u16,
    pub is_finished: bool,
    pub highest_token: Stamp,
    pub version: Stamp,
    /// The stamps that the last `write` stored in the row.
    pub stamps: [Stamp; MAX_CLOCKS],
    /// The unit of work of the last `write`, if the row has stamps that only the same unit can compare.
    pub writer: Option<usize>,
    /// Whether an update of this row was overwritten. This flag and `has_repeat` only determine what a violation is called. They
    /// do not decide whether there is a violation.
    pub has_lost_update: bool,
    pub has_repeat: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) enum CacheEntry {
    /// A copy of these rows, as this member sees them.
    Current(Member, Rows),
    Stale,
}

impl Worker {
    pub(crate) fn new(member: Member) -> Worker {
        Worker {
            member,
            attempt: Some(Attempt::default()),
            late: None,
            has_failed: false,
            held: 0,
            abandoned: 0,
            past: Vec::new(),
        }
    }

    /// The rows that are up to date in the old value with this index, which a replica can return.
    pub fn current_rows(&self, old: usize) -> Rows {
        self.past[old].current
    }

    pub(crate) fn views(&mut self) -> impl Iterator<Item = &mut View> {
        let attempts = self.attempt.iter_mut().chain(&mut self.late);
        attempts
            .map(|attempt| &mut attempt.reads)
            .chain(&mut self.past)
    }
}

impl State {
    /// Like `clone_from`, but it reuses the memory of the lists, which the derived method does not.
    pub(crate) fn copy_from(&mut self, other: &State) {
        let State {
            workers,
            units,
            rows,
            cells,
            has_repeated_call,
            cache,
            violated,
        } = other;
        self.workers.clone_from(workers);
        self.units.clone_from(units);
        self.rows.clone_from(rows);
        self.cells.clone_from(cells);
        (self.has_repeated_call, self.cache, self.violated) =
            (*has_repeated_call, *cache, *violated);
    }

    /// Whether no worker runs and no request is in flight.
    pub(crate) fn is_quiet(&self) -> bool {
        (self.workers.iter()).all(|worker| worker.attempt.is_none() && worker.late.is_none())
    }

    /// Renumbers the stamps of each clock from 1. Only their order matters, so this keeps the number of states finite.
    pub(crate) fn rank_stamps(&mut self, program: &Program, row_of_slot: &[usize]) {
        for (index, clock) in program.clocks.iter().enumerate() {
            // One bit for each stamp that is in use.
            let mut used = [0_u64; 4];
            self.each_stamp(index, *clock, row_of_slot, |stamp| {
                used[usize::from(*stamp / 64)] |= 1 << (*stamp % 64);
            });
            used[0] |= 1;
            // Stamp 0 always counts as used. There is no gap if the used stamps are the lowest bits of the first word.
            let has_gap = used[1..] != [0; 3] || used[0] & used[0].wrapping_add(1) != 0;
            if has_gap {
                self.each_stamp(index, *clock, row_of_slot, |stamp| {
                    let (word, bit) = (usize::from(*stamp / 64), *stamp % 64);
                    // The new stamp is the number of used stamps below the old stamp.
                    let lower = used[..word]
                        .iter()
                        .chain(&[used[word] & ((1 << bit) - 1)])
                        .map(|bits| bits.count_ones())
                        .sum::<u32>();
                    *stamp = Stamp::try_from(lower).unwrap_or(NEWEST);
                });
            }
        }
    }

    fn each_stamp(
        &mut self,
        index: usize,
        clock: Clock,
        row_of_slot: &[usize],
        mut visit: impl FnMut(&mut Stamp),
    ) {
        for worker in &mut self.workers {
            worker
                .views()
                .for_each(|view| visit(&mut view.stamps[index]));
        }
        for (row, number) in self.rows.iter_mut().zip(row_of_slot) {
            visit(&mut row.stamps[index]);
            if clock == Clock::Tokens {
                visit(&mut row.highest_token);
            } else if clock == Clock::Versions(*number) {
                visit(&mut row.version);
            }
        }
    }
}
