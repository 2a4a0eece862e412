//! Keeps the values of ignored fields whose names suggest that they identify a holder, or mean `ttl` or `based-on`.
//!
//! An *ignored* (or *spare*) field is a field that the user has not mapped to the audit's format. `ttl` is the length of a lease,
//! and `based-on` is the version of the data from which a write was computed. The audit later tests whether these values would
//! change a verdict. A field's *path* is its name after the names of the enclosing objects, as in `ctx.lease_ms`. The `Dialect` has
//! the user's own mappings of fields.

use std::sync::LazyLock;

use foldhash::fast::FixedState;
use indexmap::IndexMap;
use regex::RegexSet;

use super::dialect::Dialect;
use super::entries::Scalar;
use super::names::{BASED_ON, TTL};
use crate::event::{Op, Outcome};
use crate::history::{History, Name, SpareField, Suggests};

/// Patterns for the last part of a path, in lower case and without separators.
const PATTERNS: [(Suggests, &str); 3] = [
    (
        Suggests::Client,
        "^((thread|goroutine|process|worker|pod|instance)(id|name)?|tid|pid)$",
    ),
    (
        Suggests::Ttl,
        "^(lock)?(ttl|lease|expiresin)(time|duration|ttl)?(ms|millis|s|secs?|seconds)?$",
    ),
    (
        Suggests::BasedOn,
        "^(prev|previous|basis|ifmatch|(prev|previous|base|parent|expected|old|read)(version|rev|revision|etag))$",
    ),
];

/// The most names that are examined.
const MOST_NAMES: usize = 256;

/// For each name, its index in [`History::spare_fields`] if it fits a pattern.
#[derive(Debug, Default)]
pub(super) struct SpareFields(IndexMap<Box<str>, Option<usize>, FixedState>);

impl SpareFields {
    /// Keeps an ignored value of the history's last event, if that event could use it.
    pub(super) fn add(
        &mut self,
        history: &mut History,
        (path, value): (&str, &Scalar<'_>),
        dialect: &Dialect,
    ) -> Result<(), String> {
        if self.0.len() < MOST_NAMES && !self.0.contains_key(path) {
            let index = suggestion(path).map(|suggests| {
                history.spare_fields.push(SpareField {
                    path: path.to_owned(),
                    suggests,
                    values: Vec::new(),
                });
                history.spare_fields.len() - 1
            });
            self.0.insert(path.into(), index);
        }
        let (Some(&Some(index)), Some(record)) = (self.0.get(path), history.records.last()) else {
            return Ok(());
        };
        let is_usable = match history.spare_fields[index].suggests {
            Suggests::Client => !record.op.accesses_data(),
            Suggests::Ttl => {
                matches!(record.op, Op::Acquire | Op::Renew)
                    && record.result != Outcome::Refused
                    && record.ttl().is_none()
                    && !dialect.maps(TTL)
            }
            Suggests::BasedOn => {
                record.op == Op::Write && record.based_on.is_none() && !dialect.maps(BASED_ON)
            }
        };
        let Some(word) = value.word().filter(|_| is_usable) else {
            return Ok(());
        };
        let (name, row) = (history.intern(&word)?, history.row_of_last());
        let values = &mut history.spare_fields[index].values;
        let added = row + 1 - values.len();
        values.resize(row + 1, None);
        values[row] = Some(name);
        history.memory.charge(added * size_of::<Name>())
    }
}

fn suggestion(path: &str) -> Option<Suggests> {
    static SET: LazyLock<RegexSet> = LazyLock::new(|| {
        RegexSet::new(PATTERNS.map(|(_, pattern)| pattern)).expect("the patterns are valid")
    });
    let key = path.rsplit('.').next()?.to_ascii_lowercase();
    let index = SET
        .matches(&key.replace(['_', '-', ' '], ""))
        .iter()
        .next()?;
    Some(PATTERNS[index].0)
}
