//! The dialect of a log: how its names, units and time zones differ from Fencepost's own format, as the user has stated them.
//!
//! An *alias* is one entry of `--map`. A field is identified by its index in `NAMES`, and a *key* is a name as the log writes it. A
//! *profile* is a set of rules that turn the lines of a library's own log into events.

use std::collections::BTreeMap;
use std::str::FromStr;

use super::names::{NAMES, OP, index_of};
use super::profile::{Profile, Restart};
use crate::event::{Op, Outcome};
use crate::time::Nanos;
use crate::unit::Unit;
use crate::zone::Zone;

/// What the user says about the files of a history.
#[derive(Clone, Debug, Default)]
pub struct Dialect {
    /// The names that the files use for fields, events and results.
    pub aliases: Vec<Alias>,
    /// The unit of leases that are plain numbers. The default is the unit of the times.
    pub ttl_unit: Option<Unit>,
    /// The time zone of timestamps that do not state a zone.
    pub zone: Option<Zone>,
    /// The time zones of single files, by file name. An entry overrides `zone`.
    pub file_zones: BTreeMap<String, Zone>,
    /// Lines that show a restart, in addition to the lines that the profile knows.
    pub restarts: Vec<Restart>,
    /// The profile that reads the files. By default, a built-in profile reads the files that have no events with an `op`.
    pub profile: Option<Profile>,
    /// The step to which their times are rounded. By default, it is inferred.
    pub precision: Option<Nanos>,
    /// The most bytes that the history may need. By default, 8 GiB.
    pub max_memory: Option<usize>,
}

/// A log's name for a field, an event or a result. Parses from `OURS=THEIRS`.
#[derive(Clone, Debug)]
pub struct Alias {
    ours: Meaning,
    theirs: String,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Meaning {
    /// An index into [`NAMES`].
    Field(usize),
    Op(Op),
    Result(Outcome),
    /// An event that is about something else.
    Skip,
}

impl FromStr for Alias {
    type Err = String;

    fn from_str(text: &str) -> Result<Alias, String> {
        let parts = text.split_once('=').map(|it| (it.0.trim(), it.1.trim()));
        let (ours, theirs) = parts
            .filter(|it| !it.1.is_empty())
            .ok_or("expected OURS=THEIRS, as in `client=worker` or `acquire=locked`")?;
        let meaning = (index_of(ours).map(Meaning::Field))
            .or(op_named(ours).map(Meaning::Op))
            .or(result_named(ours).map(Meaning::Result))
            .or((ours == "skip").then_some(Meaning::Skip));
        let unknown = || {
            format!(
                "before `=`, expected a field ({}), an event ({}), a result ({}) or skip",
                NAMES.join(", "),
                Op::ALL.map(Op::name).join(", "),
                Outcome::ALL.map(Outcome::name).join(", ")
            )
        };
        Ok(Alias {
            ours: meaning.ok_or_else(unknown)?,
            theirs: theirs.to_owned(),
        })
    }
}

impl Dialect {
    fn meanings(&self, word: &str) -> impl Iterator<Item = Meaning> {
        let aliases = self.aliases.iter();
        aliases
            .filter(|it| it.theirs.eq_ignore_ascii_case(word.trim()))
            .map(|it| it.ours)
    }

    /// Each field that has another name, and that name.
    pub(super) fn renamed(&self) -> impl Iterator<Item = (usize, &str)> {
        self.aliases.iter().filter_map(|it| match it.ours {
            Meaning::Field(field) => Some((field, &*it.theirs)),
            _ => None,
        })
    }

    /// The log's name for a field.
    pub(super) fn name(&self, field: usize) -> &str {
        self.renamed()
            .find(|it| it.0 == field)
            .map_or(NAMES[field], |it| it.1)
    }

    /// Whether the user has said what the log calls a field, or that the log does not have it.
    pub(super) fn maps(&self, field: usize) -> bool {
        self.renamed().any(|(renamed, _)| renamed == field)
    }

    /// The fields that a key is mapped to.
    pub(super) fn mapped_fields(&self, key: &str) -> impl Iterator<Item = usize> {
        self.renamed()
            .filter(|it| it.1.eq_ignore_ascii_case(key))
            .map(|it| it.0)
    }

    /// The fields that a key gives. An alias replaces the usual meaning of both its names.
    pub(super) fn fields(&self, key: &str) -> impl Iterator<Item = usize> {
        let is_kept = |field: &usize| {
            self.renamed()
                .all(|it| it.0 != *field && !it.1.eq_ignore_ascii_case(key))
        };
        self.mapped_fields(key).chain(index_of(key).filter(is_kept))
    }

    pub(super) fn is_op(&self, key: &str) -> bool {
        // This runs for every key of every line, and few keys end like `op`, so the last character is tested first.
        let may_be_op = !self.aliases.is_empty() || key.ends_with(['p', 'P', '-', '_', ' ']);
        may_be_op && self.fields(key).any(|it| it == OP)
    }

    pub(super) fn op(&self, word: &str) -> Option<Op> {
        let mapped = self.meanings(word).find_map(|it| match it {
            Meaning::Op(op) => Some(op),
            _ => None,
        });
        mapped.or_else(|| op_named(word))
    }

    pub(super) fn result(&self, word: &str) -> Option<Outcome> {
        let mapped = self.meanings(word).find_map(|it| match it {
            Meaning::Result(result) => Some(result),
            _ => None,
        });
        mapped.or_else(|| result_named(word))
    }

    pub(super) fn skips(&self, word: &str) -> bool {
        self.meanings(word).any(|it| it == Meaning::Skip)
    }

    /// Whether the log has its own words for events, so that an unknown word is not a mistake.
    pub(super) fn has_own_events(&self) -> bool {
        self.aliases
            .iter()
            .any(|it| matches!(it.ours, Meaning::Op(_) | Meaning::Field(OP)))
    }
}

fn op_named(word: &str) -> Option<Op> {
    let word = word.trim();
    Op::ALL
        .into_iter()
        .find(|it| it.name().eq_ignore_ascii_case(word))
}

fn result_named(word: &str) -> Option<Outcome> {
    let word = word.trim();
    Outcome::ALL
        .into_iter()
        .find(|it| it.name().eq_ignore_ascii_case(word))
}
