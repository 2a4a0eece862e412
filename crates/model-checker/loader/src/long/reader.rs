//! The shared state of the long-form table readers, with helpers for numbers, budgets and names.
//!
//! A helper that returns `Option` adds its error to `errors` and returns `None`, so that reading can continue. A *budget* is the
//! number of times that a fault can happen. A *timed* model uses real durations such as `30s`, and any other model counts ticks.

use std::ops::RangeInclusive;

use fencepost_document::fields::{Field, Fields};
use fencepost_document::fraction::Fraction;
use fencepost_document::keys::Key;
use fencepost_document::node::{Entry, Node, Value};
use fencepost_document::wording::{did_you_mean, listed, quoted};
use fencepost_document::{Errors, Location, SpecError};
use fencepost_language::program::Bound;
use fencepost_language::resolve::declaration::{ModelDecl, Parameter};
use fencepost_language::settings::amount::{Amount, NEVER_ROUNDED, not_whole};

use super::broken::Broken;
use crate::code::{ParseCache, Source};
use crate::directory::Directory;
use crate::fencing::Fencing;
use crate::times::{self, Times};
use crate::{evaluate, keys};

pub(super) struct Reader<'a> {
    pub(super) errors: &'a mut Errors,
    pub(super) parse_cache: &'a ParseCache,
    /// The base directory of included files.
    pub(super) directory: Option<&'a Directory>,
    /// The declarations that have been read so far.
    pub(super) decl: ModelDecl,
    pub(super) times: Times,
    pub(super) sources: Vec<Source>,
    pub(super) places: Vec<Location>,
    /// The fencing rules of the library components in use.
    pub(super) rules: Vec<Fencing>,
    /// The parts of the model that were skipped because of errors.
    pub(super) broken: Broken,
    /// Whether there are no overrides. Only then are unused parameters errors, since an override
    /// can replace a use.
    pub(super) as_written: bool,
}

impl Reader<'_> {
    pub(super) fn fields<'n, S>(
        &mut self,
        path: &str,
        node: &'n Node,
        allowed: &[Key<S>],
    ) -> Option<Fields<'n>> {
        self.errors.fields(path, "the model file", node, allowed)
    }

    pub(super) fn entries<'n>(&mut self, field: &Field<'n>) -> &'n [Entry] {
        match field.node.table() {
            Some(table) => &table.entries,
            None => {
                let example = format!("a table; write `[{}.NAME]`", field.path);
                self.errors.push(field.must_be(&example));
                &[]
            }
        }
    }

    /// Validates the metadata and returns the declared bounds.
    pub(super) fn front_matter(&mut self, fields: &Fields<'_>) -> Vec<String> {
        let name = fields.required("name");
        let name = name.and_then(|name| name.kebab_case().map(drop));
        self.errors.take(name);
        for key in ["summary", "source"] {
            let words = fields.optional(key).map(|field| field.text().map(drop));
            self.errors.take(words.transpose());
        }
        let declared = fields.optional("bounds").map(|field| phrases(&field));
        self.errors
            .take(declared.transpose())
            .flatten()
            .unwrap_or_default()
    }

    #[allow(clippy::option_option, reason = "an absent bound is not an error")]
    pub(super) fn budget(&mut self, path: String, node: &Node) -> Option<Bound> {
        let budget = Field { path, node }.budget(keys::BUDGET);
        self.errors.take(budget)
    }

    pub(super) fn number(&mut self, field: &Field<'_>, range: RangeInclusive<u16>) -> Option<u16> {
        let value = self.value(field)?;
        let number = u16::try_from(value).ok().filter(|n| range.contains(n));
        if number.is_none() {
            let allowed = format!("a whole number from {} to {}", range.start(), range.end());
            let error = field.must_be(&allowed);
            self.errors.push(match field.node.value {
                Value::Text(_) => error.note(format!("it evaluates to {value}")),
                _ => error,
            });
        }
        number
    }

    /// Evaluates a whole number or expression.
    pub(super) fn value(&mut self, field: &Field<'_>) -> Option<i64> {
        let number = self.fraction(field)?;
        let whole = number.whole().ok_or_else(|| match field.node.text() {
            Some(text) => {
                let title = format!("{} cannot be evaluated", quoted(&field.path));
                let cause = not_whole(number, text.contains('/'));
                SpecError::at(&field.node.place, title, cause).help([NEVER_ROUNDED])
            }
            None => field.must_be("a whole number, or a parameter in quotes"),
        });
        self.errors.take(whole)
    }

    /// Evaluates a number or expression that need not be whole.
    pub(super) fn fraction(&mut self, field: &Field<'_>) -> Option<Fraction> {
        match self.amount(field)? {
            Amount::Number(number) => Some(number),
            Amount::Duration(_) => self.errors.take(Err(times::invalid(
                field,
                "expected a number, not a duration",
            ))),
        }
    }

    /// Evaluates a number, or in a timed model also a duration.
    pub(super) fn amount(&mut self, field: &Field<'_>) -> Option<Amount> {
        let amount = match evaluate::field(field, &mut self.decl.parameters) {
            Ok(Amount::Duration(_)) if !self.times.is_timed() => Err(times::needs_step(field)),
            other => other,
        };
        self.errors.take(amount)
    }

    /// Reads a number of ticks in this range. In a timed model, reads any duration and returns its index in the model's list of
    /// durations.
    pub(super) fn time(&mut self, field: &Field<'_>, ticks: RangeInclusive<u16>) -> Option<u16> {
        if self.times.is_timed() {
            self.errors.take(
                self.times
                    .time(field, 0..=*ticks.end(), &mut self.decl.parameters),
            )
        } else {
            self.number(field, ticks)
        }
    }

    /// Reads the length of a fault: a positive time, or `any`.
    pub(super) fn length(
        &mut self,
        field: &Field<'_>,
        ticks: RangeInclusive<u16>,
    ) -> Result<Bound, SpecError> {
        self.times.bound(field, ticks, &mut self.decl.parameters)
    }

    /// Registers a location and returns its key.
    pub(super) fn place(&mut self, place: &Location) -> u32 {
        self.places.push(place.clone());
        u32::try_from(self.places.len() - 1).unwrap_or(u32::MAX)
    }

    /// The `fencing` parameter, or else the rule of the only component that has one.
    pub(super) fn fencing(&self) -> Option<Fencing> {
        let named = |parameter: &&Parameter| parameter.name == "fencing";
        match (self.decl.parameters.iter().find(named), &self.rules[..]) {
            (Some(parameter), _) => rule(parameter),
            (None, [only]) => Some(*only),
            (None, _) => None,
        }
    }
}

pub(super) fn rule(parameter: &Parameter) -> Option<Fencing> {
    match &parameter.value {
        fencepost_language::resolve::declaration::Constant::Word(word) => Fencing::named(word),
        _ => None,
    }
}

fn phrases(field: &Field<'_>) -> Result<Vec<String>, SpecError> {
    let list = field.list("phrases such as `\"at most 2 rounds\"`")?;
    let phrase = |node: &Node| {
        let path = field.path.clone();
        Field { path, node }.text().map(ToString::to_string)
    };
    list.iter().map(phrase).collect()
}

pub(super) fn name(what: &str, entry: &Entry) -> Result<String, SpecError> {
    name_at(what, &entry.key, &entry.key_place)
}

pub(super) fn name_at(what: &str, name: &str, place: &Location) -> Result<String, SpecError> {
    let valid_start = name.starts_with(|c: char| c.is_ascii_alphabetic());
    let valid_chars = name
        .chars()
        .all(|c| c.is_ascii_alphanumeric() || c == '-' || c == '_');
    let valid_hyphens = !name.ends_with('-') && !name.contains("--");
    let reserved = keys::RESERVED.contains(&name);
    if valid_start && valid_chars && valid_hyphens && !reserved && name.len() <= keys::MAX_NAME_LEN
    {
        return Ok(name.to_string());
    }
    let title = format!("{} cannot be the name of {what}", quoted(name));
    let error = SpecError::at(place, title, "");
    Err(if reserved {
        error.note("it is a reserved word")
    } else {
        error.note(format!(
            "a name must begin with a letter, and can have at most {} characters, which are \
             letters, digits, `_` and single hyphens",
            keys::MAX_NAME_LEN
        ))
    })
}

/// The error for a key that a table does not allow.
pub(super) fn unknown_key(entry: &Entry, table: &str, allowed: &[&str]) -> SpecError {
    let title = format!("unknown key {} in `{table}`", quoted(&entry.key));
    let label = format!("allowed here: {}", listed(allowed, "and"));
    SpecError::at(&entry.key_place, title, label).help(did_you_mean(&entry.key, allowed))
}
