//! One line of the JSON Lines format, read without copying its strings.

use std::borrow::Cow;
use std::fmt;

use serde::de::{self, Deserialize, Deserializer, IgnoredAny, MapAccess, SeqAccess, Visitor};

use crate::event::{Event, Op, Outcome};
use crate::time::{Nanos, Unit};

const NAMES: [&str; 14] = [
    "op", "result", "client", "host", "lock", "data", "start", "end", "ttl", "token", "version",
    "based-on", "owner", "seq",
];

/// Up to here, a double holds every integer.
const EXACT: f64 = (1_u64 << 53) as f64;

/// The value of a field.
#[derive(Default)]
enum Scalar<'a> {
    #[default]
    Absent,
    Integer(i128),
    Float(f64),
    Text(Cow<'a, str>),
    /// The name of a type that no field has.
    Other(&'static str),
}

/// The values of [`NAMES`].
#[derive(Default)]
pub(super) struct Fields<'a> {
    values: [Scalar<'a>; NAMES.len()],
    /// The names of other fields.
    pub(super) ignored: Vec<Cow<'a, str>>,
}

/// A field with its name, for error messages.
struct Field<'a>(&'static str, Scalar<'a>);

impl<'a> Fields<'a> {
    /// Whether a time or a duration is a number without a unit.
    pub(super) fn has_plain_number(&self) -> bool {
        let mut named = NAMES.iter().zip(&self.values);
        named.any(|(name, value)| {
            matches!(*name, "start" | "ttl")
                && match value {
                    Scalar::Text(text) => text.trim().parse::<f64>().is_ok(),
                    value => matches!(value, Scalar::Integer(_) | Scalar::Float(_)),
                }
        })
    }

    pub(super) fn event(mut self, unit: Unit) -> Result<Event<'a>, String> {
        let field = |index: usize| Field(NAMES[index], std::mem::take(&mut self.values[index]));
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
        let missing = |name: &str, what: &str| format!("`{name}` is missing; it is {what}");
        let op = op.one_of(&Op::ALL, Op::name)?;
        let op = op.ok_or_else(|| missing("op", &choices(&Op::ALL, Op::name)))?;
        let client = client.name()?.filter(|it| !it.is_empty());
        let client = client.ok_or_else(|| missing("client", "the name of the process"))?;
        let start = start.nanos(unit, Unit::time)?;
        let start = start.ok_or_else(|| missing("start", "the time just before the call"))?;
        let end = end.nanos(unit, Unit::time)?;
        let result = match (result.one_of(&Outcome::ALL, Outcome::name)?, end) {
            _ if !op.is_call() => Outcome::Ok,
            (Some(result), _) => result,
            (None, None) => Outcome::Unknown,
            (None, Some(_)) => {
                return Err(missing("result", &choices(&Outcome::ALL, Outcome::name)));
            }
        };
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
            ttl: ttl.nanos(unit, Unit::duration)?.filter(|_| may_grant),
            token: token.natural()?,
            version: version.name()?,
            based_on: based_on.name()?,
            owner: owner.name()?,
            seq: seq.natural()?,
        })
    }
}

impl<'a> Field<'a> {
    fn wrong(&self, why: &str) -> String {
        let value = match &self.1 {
            Scalar::Absent => "null".to_owned(),
            Scalar::Integer(number) => number.to_string(),
            Scalar::Float(number) => format!("{number:?}"),
            Scalar::Text(text) if text.chars().count() > 60 => "a long string".to_owned(),
            Scalar::Text(text) => format!("{text:?}"),
            Scalar::Other(kind) => (*kind).to_owned(),
        };
        format!("`{}` is {value}: {why}", self.0)
    }

    fn one_of<T: Copy>(self, all: &[T], name: fn(T) -> &'static str) -> Result<Option<T>, String> {
        let known = match &self.1 {
            Scalar::Absent => return Ok(None),
            Scalar::Text(text) => {
                (all.iter().copied()).find(|it| name(*it).eq_ignore_ascii_case(text.trim()))
            }
            _ => None,
        };
        let wrong = || self.wrong(&format!("expected {}", choices(all, name)));
        known.map(Some).ok_or_else(wrong)
    }

    /// The number 7 and the string "7" are the same name.
    fn name(self) -> Result<Option<Cow<'a, str>>, String> {
        match self.1 {
            Scalar::Absent => Ok(None),
            Scalar::Text(text) => Ok(Some(text)),
            Scalar::Integer(number) => Ok(Some(number.to_string().into())),
            Scalar::Float(number) if number.abs() <= EXACT => Ok(Some(number.to_string().into())),
            Scalar::Float(_) => Err(self.wrong("that may be rounded; write it as a string")),
            Scalar::Other(_) => Err(self.wrong("expected a string or a number")),
        }
    }

    fn natural(self) -> Result<Option<u64>, String> {
        let number = match &self.1 {
            Scalar::Absent => return Ok(None),
            Scalar::Integer(number) => u64::try_from(*number).ok(),
            Scalar::Float(number) if *number <= EXACT => number.to_string().parse().ok(),
            Scalar::Text(text) => text.trim().parse().ok(),
            Scalar::Float(_) | Scalar::Other(_) => None,
        };
        let why = "expected an integer from 0 to 2^64 - 1; leave out a value that has no order";
        number.map(Some).ok_or_else(|| self.wrong(why))
    }

    fn nanos(
        self,
        unit: Unit,
        parse: fn(Unit, &str) -> Result<Nanos, String>,
    ) -> Result<Option<Nanos>, String> {
        let nanos = match &self.1 {
            Scalar::Absent => return Ok(None),
            Scalar::Integer(number) => unit.integer(*number),
            // The shortest decimal form is what the writer meant; scaling the double would round again.
            Scalar::Float(number) => parse(unit, &number.to_string()),
            Scalar::Text(text) => parse(unit, text),
            Scalar::Other(_) => Err("expected a number or a string".to_owned()),
        };
        nanos.map(Some).map_err(|why| self.wrong(&why))
    }
}

fn choices<T: Copy>(all: &[T], name: fn(T) -> &'static str) -> String {
    let names: Vec<_> = all.iter().map(|it| format!("`{}`", name(*it))).collect();
    format!("one of {}", names.join(", "))
}

/// The index of a field. Case and word separators do not matter, so `based_on` and `BasedOn` are `based-on`.
fn index_of(key: &str) -> Option<usize> {
    fn letters(name: &str) -> impl Iterator<Item = u8> {
        let letters = name.bytes().filter(|it| !matches!(it, b'-' | b'_'));
        letters.map(|it| it.to_ascii_lowercase())
    }
    let exact = NAMES.iter().position(|it| *it == key);
    // A leading underscore marks the metadata of a log store, such as `_version`.
    let is_like = |name: &&str| !key.starts_with('_') && letters(name).eq(letters(key));
    exact.or_else(|| NAMES.iter().position(is_like))
}

impl<'de> Deserialize<'de> for Fields<'de> {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
        from.deserialize_map(FieldsVisitor)
    }
}

struct FieldsVisitor;

impl<'de> Visitor<'de> for FieldsVisitor {
    type Value = Fields<'de>;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("an object with `op`, `client` and `start`")
    }

    fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> Result<Fields<'de>, A::Error> {
        let mut fields = Fields::default();
        while let Some(Scalar::Text(key)) = map.next_key()? {
            match index_of(&key) {
                Some(index) if matches!(fields.values[index], Scalar::Absent) => {
                    fields.values[index] = map.next_value()?;
                }
                Some(index) => return Err(de::Error::duplicate_field(NAMES[index])),
                None => {
                    map.next_value::<IgnoredAny>()?;
                    fields.ignored.push(key);
                }
            }
        }
        Ok(fields)
    }
}

impl<'de> Deserialize<'de> for Scalar<'de> {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
        from.deserialize_any(ScalarVisitor)
    }
}

struct ScalarVisitor;

impl<'de> Visitor<'de> for ScalarVisitor {
    type Value = Scalar<'de>;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a JSON value")
    }

    fn visit_unit<E>(self) -> Result<Scalar<'de>, E> {
        Ok(Scalar::Absent)
    }

    fn visit_bool<E>(self, value: bool) -> Result<Scalar<'de>, E> {
        Ok(Scalar::Other(if value { "true" } else { "false" }))
    }

    fn visit_i64<E>(self, number: i64) -> Result<Scalar<'de>, E> {
        Ok(Scalar::Integer(number.into()))
    }

    fn visit_u64<E>(self, number: u64) -> Result<Scalar<'de>, E> {
        Ok(Scalar::Integer(number.into()))
    }

    fn visit_f64<E>(self, number: f64) -> Result<Scalar<'de>, E> {
        Ok(Scalar::Float(number))
    }

    fn visit_borrowed_str<E>(self, text: &'de str) -> Result<Scalar<'de>, E> {
        Ok(Scalar::Text(text.into()))
    }

    fn visit_str<E>(self, text: &str) -> Result<Scalar<'de>, E> {
        Ok(Scalar::Text(text.to_owned().into()))
    }

    fn visit_seq<A: SeqAccess<'de>>(self, items: A) -> Result<Scalar<'de>, A::Error> {
        (IgnoredAny.visit_seq(items)).map(|_| Scalar::Other("an array"))
    }

    fn visit_map<A: MapAccess<'de>>(self, map: A) -> Result<Scalar<'de>, A::Error> {
        (IgnoredAny.visit_map(map)).map(|_| Scalar::Other("an object"))
    }
}
