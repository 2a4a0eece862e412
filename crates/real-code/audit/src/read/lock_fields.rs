//! Finds the fields of a log that the audit ignores, but that may be the name of the lock.
//!
//! If a log is about several locks but its events do not name them, holders of different locks seem to overlap. This module keeps
//! hashes of the ignored values, and chooses the likeliest fields by their names and values. The audit then tries each chosen field
//! as the lock's name. A *path* is a field's name with the names of its enclosing objects, joined by dots.

use std::collections::HashSet;

use foldhash::fast::FixedState;
use indexmap::IndexMap;

use super::entries::{Entries, Scalar};
use crate::event::{Op, Outcome};
use crate::history::{History, LockField, Record};

/// Words in the names of fields that describe a process, a request or a measurement.
const METADATA: &str = "agent app attempt build caller client conn connection container correlation count \
    docker duration elapsed env event func function goroutine holder host idempotency image instance ip \
    latency level line logger machine message module ms msg namespace node owner pid pod process region replica req \
    request retries run server service session severity source span status stream thread tid time timestamp token \
    trace ts ttl uuid value version wait worker zone";

/// The most names that are examined, and the most fields whose values are kept.
const MOST_NAMES: usize = 256;
const MOST_FIELDS: usize = 32;
/// The most fields that are tried, since each costs a check.
const MOST_TRIALS: usize = 4;

/// What the name of a field suggests. The variants are ordered from the strongest sign of a lock's name to the weakest.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Hint {
    /// A name such as `key` or `lockName`.
    Lock,
    /// A name such as `order_id`. The values must show that it may name the lock.
    Nothing,
    /// A name with a word from `METADATA`.
    Metadata,
}

impl Hint {
    pub(super) fn of(path: &str) -> Hint {
        let mut spaced = String::new();
        for (previous, letter) in " ".chars().chain(path.chars()).zip(path.chars()) {
            if previous.is_lowercase() && letter.is_uppercase() {
                spaced.push(' ');
            }
            spaced.push(letter.to_ascii_lowercase());
        }
        let is_metadata = |word: &str| METADATA.split(' ').any(|known| known == word);
        let words = spaced.split(|letter: char| !letter.is_alphabetic());
        let mut words = words
            .map(|word| {
                let stem = word.strip_suffix("name").or(word.strip_suffix("id"));
                stem.filter(|_| !is_metadata(word)).unwrap_or(word)
            })
            .filter(|word| !word.is_empty());
        match words.clone().next_back() {
            Some("lock" | "mutex" | "lockkey") => Hint::Lock,
            _ if words.any(is_metadata) => Hint::Metadata,
            _ if spaced == "name" => Hint::Lock,
            Some("key" | "resource") => Hint::Lock,
            _ => Hint::Nothing,
        }
    }
}

#[derive(Debug, Default)]
pub(super) struct LockFields {
    /// The hint of each name, with the index of its field once that has a value.
    names: IndexMap<Box<str>, (Hint, Option<usize>), FixedState>,
    fields: Vec<(Hint, LockField)>,
}

impl LockFields {
    /// Keeps an ignored value of the history's last event, unless that event names its lock.
    /// `hint` judges the path of a new field, and `weakest` is the weakest hint that is accepted.
    pub(super) fn add(
        &mut self,
        history: &mut History,
        (path, value): (&str, &Scalar<'_>),
        hint: fn(&str) -> Hint,
        weakest: Hint,
    ) -> Result<(), String> {
        let last = history.records.len() - 1;
        if history.records[last].lock.is_some() {
            return Ok(());
        }
        let name = match self.names.get_index_of(path) {
            Some(name) => name,
            None if self.names.len() >= MOST_NAMES => return Ok(()),
            None => self.names.insert_full(path.into(), (hint(path), None)).0,
        };
        let (own_hint, field) = &mut self.names[name];
        if let Scalar::Object(text) = value
            && *own_hint != Hint::Metadata
            && path.matches('.').count() < 2
        {
            let Entries(inner) = serde_json::from_str(text).unwrap_or_default();
            return inner.iter().try_for_each(|(key, value)| {
                self.add(history, (&format!("{path}.{key}"), value), hint, weakest)
            });
        }
        let Some(word) = value.word().filter(|_| *own_hint <= weakest) else {
            return Ok(());
        };
        // A field can repeat the name of the client.
        if word == history.text(history.records[last].client) {
            return Ok(());
        }
        if field.is_none() && (self.fields.len() < MOST_FIELDS || *own_hint == Hint::Lock) {
            *field = Some(self.fields.len());
            let (path, values) = (path.to_owned(), Vec::new());
            self.fields.push((*own_hint, LockField { path, values }));
        }
        let Some((_, LockField { values, .. })) = field.map(|index| &mut self.fields[index]) else {
            return Ok(());
        };
        let (row, length) = (history.row_of_last(), values.len());
        values.resize(row + 1, None);
        values[row] = LockField::hash(&word).try_into().ok();
        history.memory.charge((row + 1 - length) * size_of::<u64>())
    }

    /// Gives the history the fields that may name the lock.
    pub(super) fn finish(mut self, history: &mut History) {
        let has_named_locks = history.records.iter().any(|record| record.lock.is_some());
        // A field with one value names the only lock, or nothing.
        self.fields.retain(|(_, field)| {
            let mut values = field.values.iter().flatten();
            let first = values.next();
            has_named_locks || values.any(|value| Some(value) != first)
        });
        if self.fields.is_empty() {
            return;
        }
        let mut events = Vec::from_iter(
            history
                .records
                .iter()
                .filter(|record| record.lock.is_none() && (is_start(record) || is_end(record))),
        );
        events.sort_by_key(|record| record.start);
        self.fields.retain(|(hint, field)| {
            events.iter().any(|event| field.of(event).is_some())
                && (*hint == Hint::Lock || is_repeated_at_ends(field, &events))
        });
        self.fields.sort_by_key(|(hint, _)| *hint);
        let fields = self.fields.into_iter().take(MOST_TRIALS);
        history.lock_fields.extend(fields.map(|(_, field)| field));
    }
}

fn is_start(record: &Record) -> bool {
    matches!(record.op, Op::Acquire | Op::Hold) && record.result != Outcome::Refused
}

fn is_end(record: &Record) -> bool {
    matches!(record.op, Op::Release | Op::Drop)
}

/// Whether the end of a hold has the same value as its start, as the name of a lock would. A tenth of the ends may have no start,
/// because a log can begin at any time.
fn is_repeated_at_ends(field: &LockField, events: &[&Record]) -> bool {
    let mut open = HashSet::with_hasher(FixedState::default());
    let (mut ends, mut repeats) = (0, 0);
    for event in events {
        let is_call = event.op.is_call();
        let key = field.of(event).map(|value| (event.client, is_call, value));
        if is_start(event) {
            open.extend(key);
        } else {
            ends += 1;
            repeats += usize::from(key.is_some_and(|key| open.remove(&key)));
        }
    }
    ends - repeats <= ends / 10
}
