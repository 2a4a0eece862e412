//! Finds the fields of an event among the entries of a line, and reads their values.
//!
//! An *entry* is a pair of a key and a value, as the log has it. In a *flattened* line, the keys of nested objects are dotted paths. A
//! *field* is one of the names of Fencepost's own format, such as `op` or `client`, and is identified by its index in `NAMES`. The
//! *dialect* is what the user has said about the log, such as the other names that `--map` gives to fields.

use std::borrow::Cow;

use super::dialect::Dialect;
use super::entries::{Entries, Scalar};
use super::names::{CLIENT, NAMES, OP, RESULT, START, index_of};
use crate::event::{Event, Op, Outcome};
use crate::time::Nanos;
use crate::unit::Unit;

/// Up to here, a double holds every integer.
const EXACT: f64 = (1_u64 << 53) as f64;

/// The values of [`NAMES`].
#[derive(Default)]
pub(super) struct Fields<'a> {
    pub(super) values: [Scalar<'a>; NAMES.len()],
    /// For each field, whether the line has its key, even without a value.
    pub(super) has_key: [bool; NAMES.len()],
    /// A field that the line has twice.
    repeated: Option<usize>,
    /// The names and values of other fields.
    pub(super) ignored: Vec<(Cow<'a, str>, Scalar<'a>)>,
}

/// The name of a field in the log, which error messages use, and the field's value.
struct Field<'a, 'n>(&'n str, &'a Scalar<'a>);

impl<'a> Fields<'a> {
    /// Takes the fields from the outermost object that has `op`, and also any fields that `--map` names by their path.
    pub(super) fn of(entries: Entries<'a>, is_flattened: bool, dialect: &Dialect) -> Fields<'a> {
        let is_op = |key: &str| dialect.is_op(key);
        // The line is flat if `op` is at its top level. Otherwise `prefix` is the path of the object that has `op`.
        let is_flat = !is_flattened
            || entries
                .0
                .iter()
                .any(|it| is_op(&it.0) && !is_nested(&it.0, &entries));
        let prefix = entries.0.iter().filter(|_| !is_flat).find_map(|(path, _)| {
            let (prefix, key) = path.split_at(path.rfind('.')? + 1);
            (is_op(path) || is_op(key)).then(|| prefix.to_owned())
        });
        let mut fields = Fields::default();
        let is_plain = is_flat && dialect.renamed().next().is_none();
        for (path, value) in entries.0 {
            if is_plain && let Some(field) = index_of(&path) {
                fields.set(field, value);
                continue;
            }
            let key = prefix
                .as_ref()
                .map_or(Some(&*path), |it| path.strip_prefix(it));
            let mut is_used = false;
            let by_path = dialect.mapped_fields(&path).filter(|_| prefix.is_some());
            for field in by_path.chain(key.into_iter().flat_map(|it| dialect.fields(it))) {
                fields.set(field, value.clone());
                is_used = true;
            }
            if !(is_used || is_flattened && matches!(value, Scalar::Object(_))) {
                fields.ignored.push((path, value));
            }
        }
        fields
    }

    /// Gives a field a value, unless it already has a value.
    pub(super) fn fill(&mut self, field: usize, value: impl FnOnce() -> Option<Cow<'a, str>>) {
        if !self.values[field].is_present() {
            self.values[field] = value().map_or(Scalar::Absent, Scalar::Text);
        }
    }

    fn set(&mut self, field: usize, value: Scalar<'a>) {
        self.has_key[field] = true;
        if !self.values[field].is_present() {
            self.values[field] = value;
        } else if value.is_present() {
            self.repeated = Some(field);
        }
    }

    /// Whether the line is meant as an event. A misspelt event must not be skipped, because that could change a verdict.
    pub(super) fn is_event(&self, dialect: &Dialect) -> bool {
        let has = |field: usize| self.values[field].is_present();
        match self.values[OP].word() {
            Some(word) if dialect.skips(&word) => false,
            Some(word) if dialect.op(&word).is_some() => true,
            _ => !dialect.has_own_events() && has(CLIENT) && has(START) && (has(OP) || has(RESULT)),
        }
    }

    /// A time or a duration, if it is a number without a unit.
    pub(super) fn plain_number(&self, field: usize) -> Option<f64> {
        match &self.values[field] {
            Scalar::Text(text) => text.trim().parse().ok(),
            Scalar::Integer(number) => Some(*number as f64),
            Scalar::Float(number) => Some(*number),
            _ => None,
        }
    }

    /// Builds the event. `units` has the unit of times and the unit of leases, for numbers that do not state their unit.
    pub(super) fn event(&self, units: [Unit; 2], dialect: &Dialect) -> Result<Event<'_>, String> {
        self.event_with(units, dialect, |unit, text| unit.time(text, dialect.zone))
    }

    /// Builds the event as `event` does, but parses times with the function `time`.
    pub(super) fn event_with(
        &self,
        [unit, ttl_unit]: [Unit; 2],
        dialect: &Dialect,
        time: impl Fn(Unit, &str) -> Result<Nanos, String> + Copy,
    ) -> Result<Event<'_>, String> {
        if let Some(field) = self.repeated {
            return Err(format!("duplicate field `{}`", dialect.name(field)));
        }
        let field = |index: usize| Field(dialect.name(index), &self.values[index]);
        let [
            op,
            result,
            client,
            host,
            lock,
            data,
            start,
            end,
            ttl,
            token,
            version,
            based_on,
            owner,
            seq,
        ] = std::array::from_fn(field);
        let missing = |field: usize, what: &str| {
            format!(
                "`{}` is missing; it is {what}. If it has another name, pass `--map {}=NAME`",
                dialect.name(field),
                NAMES[field]
            )
        };
        let (ops, results) = (Op::ALL.map(Op::name), Outcome::ALL.map(Outcome::name));
        let op = op.one_of(&ops, "`--map skip=WORD`", |it| dialect.op(it))?;
        let op = op.ok_or_else(|| missing(OP, &choices(&ops)))?;
        let client = client
            .name()?
            .ok_or_else(|| missing(CLIENT, "the name of the process"))?;
        let start = start.nanos(unit, time)?;
        let start = start.ok_or_else(|| missing(START, "the time just before the call"))?;
        let end = end.nanos(unit, time)?;
        let failure = "`--map refused=WORD` if the call had no effect, or `--map unknown=WORD` after a timeout or an error";
        let result = if op.is_call() {
            result.one_of(&results, failure, |it| dialect.result(it))?
        } else {
            Some(Outcome::Ok)
        };
        let result = result.or(end.is_none().then_some(Outcome::Unknown));
        let result = result.ok_or_else(|| missing(RESULT, &choices(&results)))?;
        let may_grant = matches!(op, Op::Acquire | Op::Renew) && result != Outcome::Refused;
        Ok(Event {
            op,
            result,
            client,
            host: host.name()?,
            lock: lock.name()?,
            data: data.name()?,
            start,
            end: end.or((!op.is_call()).then_some(start)),
            ttl: ttl.nanos(ttl_unit, Unit::duration)?.filter(|_| may_grant),
            token: token.natural()?,
            version: version.name()?,
            based_on: based_on.name()?,
            owner: owner.name()?,
            seq: seq.natural()?,
        })
    }
}

impl<'a> Field<'a, '_> {
    fn wrong(&self, why: &str) -> String {
        let value = match self.1 {
            Scalar::Absent | Scalar::Empty => "null".to_owned(),
            Scalar::Integer(number) => number.to_string(),
            Scalar::Float(number) => format!("{number:?}"),
            Scalar::Text(text) if text.chars().count() > 60 => "a long string".to_owned(),
            Scalar::Text(text) => format!("{text:?}"),
            Scalar::Boolean(value) => value.to_string(),
            Scalar::Object(_) => "an object".to_owned(),
            Scalar::Array(_) => "an array".to_owned(),
            Scalar::Defective(defect) => return format!("`{}` is {defect}", self.0),
        };
        format!("`{}` is {value}: {why}", self.0)
    }

    /// Reads a word that `meaning` translates. For an unknown word, the error suggests mapping it to the first of `names`, or else the
    /// advice in `other`.
    fn one_of<T>(
        self,
        names: &[&str],
        other: &str,
        meaning: impl Fn(&str) -> Option<T>,
    ) -> Result<Option<T>, String> {
        if !self.1.is_present() {
            return Ok(None);
        }
        let known = self.1.word().and_then(|it| meaning(&it));
        let wrong = || {
            self.wrong(&format!(
                "expected {}; say what it means, as in `--map {}=WORD`, or {other}",
                choices(names),
                names[0]
            ))
        };
        known.map(Some).ok_or_else(wrong)
    }

    /// Reads a name. The number 7 and the string "7" are the same name.
    fn name(self) -> Result<Option<Cow<'a, str>>, String> {
        match self.1 {
            Scalar::Absent | Scalar::Empty => Ok(None),
            Scalar::Text(text) => Ok(Some(Cow::Borrowed(text))),
            Scalar::Integer(number) => Ok(Some(number.to_string().into())),
            Scalar::Float(number) if number.abs() <= EXACT => Ok(Some(number.to_string().into())),
            Scalar::Float(_) => Err(self.wrong("that number may be rounded; write it as a string")),
            _ => Err(self.wrong("expected a string or a number")),
        }
    }

    fn natural(self) -> Result<Option<u64>, String> {
        let number = match self.1 {
            Scalar::Absent | Scalar::Empty => return Ok(None),
            Scalar::Integer(number) => u64::try_from(*number).ok(),
            Scalar::Float(number) if *number <= EXACT => number.to_string().parse().ok(),
            Scalar::Text(text) => text.trim().parse().ok(),
            _ => None,
        };
        let why = "expected an integer from 0 to 2^64 - 1; leave out a value that has no order";
        number.map(Some).ok_or_else(|| self.wrong(why))
    }

    fn nanos(
        self,
        unit: Unit,
        parse: impl Fn(Unit, &str) -> Result<Nanos, String>,
    ) -> Result<Option<Nanos>, String> {
        let nanos = match self.1 {
            Scalar::Absent | Scalar::Empty => return Ok(None),
            Scalar::Integer(number) => unit.integer(*number),
            // The shortest decimal form is what the writer meant; scaling the double would round again.
            Scalar::Float(number) => parse(unit, &number.to_string()),
            Scalar::Text(text) => parse(unit, text),
            _ => Err("expected a number or a string".to_owned()),
        };
        nanos.map(Some).map_err(|why| self.wrong(&why))
    }
}

fn is_nested(path: &str, entries: &Entries<'_>) -> bool {
    entries.0.iter().any(|it| {
        path.strip_prefix(&*it.0)
            .is_some_and(|it| it.starts_with('.'))
    })
}

fn choices(names: &[&str]) -> String {
    let names: Vec<_> = names.iter().map(|it| format!("`{it}`")).collect();
    format!("one of {}", names.join(", "))
}
