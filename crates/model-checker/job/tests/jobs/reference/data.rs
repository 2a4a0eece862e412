//! The rows, the receivers and the cache, and what a transaction does to them.

use std::collections::HashMap;
use std::rc::Rc;

use super::Violations;
use super::design::{Action, Change, Design, Job, Part};

/// The number of a [`Term`]. The value 0 is the first value of every row.
pub(super) type Value = usize;

/// How a value was made.
#[derive(PartialEq, Eq, Hash)]
enum Term {
    Computed {
        part: usize,
        unit: Option<usize>,
        reads: Vec<Option<Value>>,
    },
    WholeRow {
        base: Value,
        items: Vec<Value>,
    },
}

/// Gives equal numbers to equal terms.
#[derive(Default)]
pub(super) struct Terms(HashMap<Term, Value>);

impl Terms {
    fn value(&mut self, term: Term) -> Value {
        let next = self.0.len() + 1;
        *self.0.entry(term).or_insert(next)
    }
}

#[derive(Clone, Copy, Hash)]
pub(super) struct Read {
    pub value: Value,
    pub version: usize,
}

/// What an attempt knows: its last read of each row, and its latest grant of each key.
#[derive(Clone, Default, Hash)]
pub(super) struct Attempt {
    pub reads: Vec<Option<Read>>,
    pub grants: Vec<Option<usize>>,
}

impl Attempt {
    pub(super) fn new(design: &Design) -> Attempt {
        Attempt {
            reads: vec![None; design.rows.len()],
            grants: vec![None; design.key_count],
        }
    }

    fn versions(&self) -> Vec<Option<usize>> {
        self.reads
            .iter()
            .map(|read| read.map(|read| read.version))
            .collect()
    }
}

#[derive(Clone, Copy, Hash, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Item {
    value: Value,
    /// Whether the jobs that poll the row neither see nor remove the item.
    is_later_work: bool,
}

/// Everything that a read can learn about a row.
#[derive(Clone, Default, Hash)]
pub(super) struct Content {
    pub base: Value,
    /// The items are sorted, because their order does not matter.
    pub items: Vec<Item>,
    pub version: usize,
    is_finished: bool,
}

#[derive(Clone, Hash)]
pub(super) struct LastWrite {
    pub grants: Vec<Option<usize>>,
    /// The versions of the rows that the attempt had read. It is empty unless the write was blind.
    pub versions: Vec<Option<usize>>,
}

#[derive(Clone, Default, Hash)]
pub(super) struct Row {
    pub content: Content,
    /// The version after the last change that the jobs that poll the row can see.
    pub polled_version: usize,
    /// The key and the grant of the highest token that the row has seen.
    pub token: Option<(usize, usize)>,
    /// The last `write` of the row. It is kept only if a blind write can replace it.
    pub last_write: Option<LastWrite>,
    /// The `set` or `delete` that the row contains.
    replaced_by: Option<usize>,
    is_ensured: bool,
    /// Whether the row has had a lost update.
    pub has_lost_update: bool,
    /// Whether a unit of work has added to the row twice, or has repeated a read-modify-write.
    pub has_repeat: bool,
}

#[derive(Clone, Copy, Hash, PartialEq)]
pub(super) struct Call {
    pub part: usize,
    pub unit: usize,
    pub value: Value,
    pub may_be_lost: bool,
}

#[derive(Clone, Copy, Default, Hash)]
pub(super) struct Unit {
    has_record: bool,
    /// A bit for each change and each call that was executed, at the index of the part's id.
    pub executed: u128,
    pub was_skipped_by_read_pending: bool,
}

#[derive(Clone, Hash)]
pub(super) struct Data {
    pub rows: Vec<Row>,
    /// The received calls, sorted by part and unit, and then in the order of their arrival.
    pub calls: Vec<Call>,
    pub units: Vec<Unit>,
    /// The versions of the rows in the cache. It is empty if there is no entry without a lifetime.
    pub cache: Vec<Option<usize>>,
    /// The rows that the job which has filled the cache polls. An insert of later work does not make that job's read stale.
    cache_polls: Vec<usize>,
    /// The earlier contents of the rows that are read from a replica.
    pub history: Vec<Rc<[Content]>>,
    pub has_change_after_read: bool,
}

/// Why a step did not happen.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Stop {
    Refused,
    Skipped,
    SkippedByReadPending,
}

/// A transaction that is sent for one unit of work.
#[derive(Clone, Copy)]
pub(super) struct Request<'a> {
    pub design: &'a Design,
    pub job: &'a Job,
    pub unit: usize,
    pub parts: &'a [Part],
    /// The index in the history that the replica shows, or `None` if the replica is up to date.
    pub moment: Option<usize>,
}

impl Data {
    pub(super) fn new(design: &Design, units: usize) -> Data {
        Data {
            rows: vec![Row::default(); design.rows.len()],
            calls: Vec::new(),
            units: vec![Unit::default(); units],
            cache: Vec::new(),
            cache_polls: Vec::new(),
            history: Vec::new(),
            has_change_after_read: false,
        }
    }

    /// Executes all parts of a transaction and reports their violations, or changes nothing.
    pub(super) fn execute(
        &mut self,
        request: Request,
        attempt: &mut Attempt,
        terms: &mut Terms,
        violations: &mut Violations,
    ) -> Result<(), Stop> {
        let mut transaction = Transaction {
            request,
            had_record: self.units[request.unit].has_record,
            data: self.clone(),
            attempt: attempt.clone(),
            terms,
            violations: Vec::new(),
        };
        for part in request.parts {
            transaction.execute(part)?;
        }
        transaction.remember_for_replica(self);
        (*self, *attempt) = (transaction.data, transaction.attempt);
        violations.extend(transaction.violations);
        Ok(())
    }

    pub(super) fn has_stale_cache(&self) -> bool {
        let mut entries = self.cache.iter().zip(&self.rows).enumerate();
        entries.any(|(index, (cached, row))| {
            let current = if self.cache_polls.contains(&index) {
                row.polled_version
            } else {
                row.content.version
            };
            cached.is_some_and(|version| version < current)
        })
    }
}

/// A transaction in progress, which works on copies.
struct Transaction<'a> {
    request: Request<'a>,
    had_record: bool,
    data: Data,
    attempt: Attempt,
    terms: &'a mut Terms,
    violations: Vec<&'static str>,
}

impl Transaction<'_> {
    fn execute(&mut self, part: &Part) -> Result<(), Stop> {
        let unit = self.request.unit;
        match part.action {
            Action::Read {
                row,
                is_pending,
                from_replica,
            } => {
                self.check_token(part, row.of(unit))?;
                self.read(row.of(unit), is_pending, from_replica)?;
            }
            Action::Change(row, change) => {
                self.check_token(part, row.of(unit))?;
                self.change(part, row.of(unit), change)?;
                self.data.units[unit].executed |= 1 << part.id;
            }
            Action::Call {
                keeps_first,
                may_be_lost,
            } => {
                self.call(part, keeps_first, may_be_lost);
                self.data.units[unit].executed |= 1 << part.id;
            }
            Action::FillCache { has_ttl: false } => {
                self.data.cache = self.attempt.versions();
                self.data.cache_polls =
                    Vec::from_iter(self.request.job.polled_rows.iter().copied());
            }
            Action::FillCache { has_ttl: true } | Action::DeleteCache => self.data.cache.clear(),
            Action::SkipIfDone if self.had_record => return Err(Stop::Skipped),
            Action::SkipIfDone => {}
            Action::MarkDone => self.data.units[unit].has_record = true,
        }
        Ok(())
    }

    fn polls(&self, row: usize) -> bool {
        self.request.job.polled_rows.contains(&row)
    }

    fn computed(&mut self, part: &Part, unit: Option<usize>) -> Value {
        let reads = self
            .attempt
            .reads
            .iter()
            .map(|read| read.map(|read| read.value))
            .collect();
        self.terms.value(Term::Computed {
            part: part.id,
            unit,
            reads,
        })
    }

    fn check_token(&mut self, part: &Part, row: usize) -> Result<(), Stop> {
        // A run that is alone does not take locks, so it has no grant. Its token is the highest.
        if let Some(key) = part.token
            && let Some(grant) = self.attempt.grants[key.first]
        {
            let token = &mut self.data.rows[row].token;
            if token.is_some_and(|(_, highest)| highest > grant) {
                return Err(Stop::Refused);
            }
            *token = Some((key.first, grant));
        }
        Ok(())
    }

    fn read(&mut self, row: usize, is_pending: bool, from_replica: bool) -> Result<(), Stop> {
        let content = match self.request.moment {
            Some(moment) if from_replica => &self.data.history[moment][row],
            _ => &self.data.rows[row].content,
        };
        if is_pending && content.is_finished {
            return Err(Stop::SkippedByReadPending);
        }
        let visible = content
            .items
            .iter()
            .filter(|item| !(item.is_later_work && self.polls(row)));
        let items = visible.map(|item| item.value).collect();
        let value = self.terms.value(Term::WholeRow {
            base: content.base,
            items,
        });
        self.attempt.reads[row] = Some(Read {
            value,
            version: content.version,
        });
        Ok(())
    }

    fn call(&mut self, part: &Part, keeps_first: bool, may_be_lost: bool) {
        let unit = self.request.unit;
        // A serial order has a call once, or twice with the next run of a job that polls. One more
        // copy makes the outcome wrong, and further copies cannot change the names.
        let limit = match (keeps_first, self.request.job.polls()) {
            (true, _) => 1,
            (false, false) => 2,
            (false, true) => 3,
        };
        let earlier = self
            .data
            .calls
            .iter()
            .filter(|call| (call.part, call.unit) == (part.id, unit));
        if earlier.count() < limit {
            let value = self.computed(part, Some(unit));
            self.data.calls.push(Call {
                part: part.id,
                unit,
                value,
                may_be_lost,
            });
            self.data.calls.sort_by_key(|call| (call.part, call.unit));
        }
    }

    fn change(&mut self, part: &Part, index: usize, change: Change) -> Result<(), Stop> {
        let (unit, polls) = (self.request.unit, self.polls(index));
        let (uses, row) = (&self.request.design.rows[index], &self.data.rows[index]);
        let is_hidden = |item: &Item| polls && item.is_later_work;
        let read = self.attempt.reads[index];
        let version = if polls {
            row.polled_version
        } else {
            row.content.version
        };
        let is_out_of_date = read.is_some_and(|read| read.version < version);
        let was_last_change =
            row.replaced_by == Some(part.id) && row.content.items.iter().all(is_hidden);
        match change {
            Change::Write {
                if_unchanged: true, ..
            } if is_out_of_date => return Err(Stop::Refused),
            Change::Write { is_blind: true, .. } => self.check_blind_write(index),
            Change::Set | Change::Delete if was_last_change => return Ok(()),
            Change::Ensure if row.is_ensured => return Ok(()),
            _ => {}
        }

        let is_write = matches!(change, Change::Write { .. });
        let adds = matches!(change, Change::Insert | Change::Count);
        let is_later_work = change == Change::Insert && uses.is_polled && !polls;
        let was_executed = self.data.units[unit].executed & (1 << part.id) != 0;
        let value = self.computed(part, (is_write || adds).then_some(unit));
        let row = &mut self.data.rows[index];
        if adds || change == Change::Ensure {
            row.content.items.push(Item {
                value,
                is_later_work,
            });
            row.content.items.sort_unstable();
            row.is_ensured |= change == Change::Ensure;
        } else {
            row.content.base = value;
            row.content.items.retain(is_hidden);
            row.is_ensured &= change != Change::Delete;
            row.has_lost_update |= is_out_of_date;
            row.replaced_by = (!is_write).then_some(part.id);
            row.last_write = match change {
                Change::Write { is_blind, .. } if uses.is_written_blindly => Some(LastWrite {
                    grants: self.attempt.grants.clone(),
                    versions: if is_blind {
                        self.attempt.versions()
                    } else {
                        Vec::new()
                    },
                }),
                _ => row.last_write.take(),
            };
        }
        row.has_repeat |= was_executed && (adds || (is_write && read.is_some()));
        row.content.version += 1;
        if !is_later_work {
            row.polled_version = row.content.version;
            row.content.is_finished |= read.is_some() && uses.is_read_pending;
        }
        if let Some(read) = &mut self.attempt.reads[index]
            && (is_write || !is_out_of_date)
        {
            read.version = row.content.version;
        }
        self.data.has_change_after_read |= self.attempt.reads.iter().any(Option::is_some);
        Ok(())
    }

    /// Reports a blind write that replaces a write under a newer grant, or after a newer read.
    fn check_blind_write(&mut self, row: usize) {
        let Some(last) = &self.data.rows[row].last_write else {
            return;
        };
        let is_older = |own: Option<usize>, other: Option<usize>| own.is_some() && own < other;
        if self
            .attempt
            .grants
            .iter()
            .zip(&last.grants)
            .any(|(own, other)| is_older(*own, *other))
        {
            self.violations.push("stale-overwrite");
        }
        let versions = self.attempt.versions();
        if versions
            .iter()
            .zip(&last.versions)
            .any(|(own, other)| is_older(*own, *other))
        {
            self.violations.push("stale-decision");
        }
    }

    /// Adds the rows from before the transaction to the history, if a replica can show a difference.
    fn remember_for_replica(&mut self, before: &Data) {
        let rows = || before.rows.iter().zip(&self.request.design.rows);
        let has_changed = rows().zip(&self.data.rows).any(|((old, uses), new)| {
            uses.is_read_from_replica && old.content.version != new.content.version
        });
        if has_changed {
            let contents = rows().map(|(old, uses)| {
                if uses.is_read_from_replica {
                    old.content.clone()
                } else {
                    Content::default()
                }
            });
            self.data.history.push(contents.collect());
        }
    }
}
