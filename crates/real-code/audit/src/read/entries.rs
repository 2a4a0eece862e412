//! The keys and values of one line in any format, read without copying their text.

use std::borrow::Cow;
use std::fmt;

use serde::Deserialize;
use serde::de::{Deserializer, Error, MapAccess, Visitor};
use serde_json::value::RawValue;

/// How databases, data frames and loggers write a missing value. `NA` is left out, because it is also a region.
const NULLS: [&str; 10] = [
    "null", "(null)", "\\N", "nil", "<nil>", "None", "NaN", "N/A", "#N/A", "-",
];

/// The most fields that one line may have. The message below repeats this number.
pub(super) const MOST_FIELDS: usize = 500_000;
pub(super) const TOO_MANY_FIELDS: &str =
    "the line has more than 500,000 fields, or 64 MiB of their names; remove it";

/// The value of a field.
#[derive(Clone, Default)]
pub(super) enum Scalar<'a> {
    #[default]
    Absent,
    /// A blank JSON string. It counts as absent, but version 0.3 treated it as a name.
    Empty,
    Integer(i128),
    Float(f64),
    Boolean(bool),
    Text(Cow<'a, str>),
    /// The text of a JSON object.
    Object(Cow<'a, str>),
    Array(Cow<'a, str>),
    /// A value that cannot be read, with the reason. This is an error only if the field is used.
    Defective(&'static str),
}

impl<'a> Scalar<'a> {
    fn of_text(text: Cow<'a, str>) -> Scalar<'a> {
        if text.chars().all(char::is_whitespace) {
            Scalar::Empty
        } else {
            Scalar::Text(text)
        }
    }

    /// Reads a value from a format that has no types, such as a cell of a CSV file.
    pub(super) fn of_cell(text: Cow<'a, str>) -> Scalar<'a> {
        if text.trim().is_empty() || NULLS.iter().any(|it| it.eq_ignore_ascii_case(&text)) {
            return Scalar::Absent;
        }
        // A data frame writes the integers of a column with gaps as `7.0`.
        if let Some(Ok(number)) = text.strip_suffix(".0").map(str::parse) {
            return Scalar::Integer(number);
        }
        // Look for a number with an exponent, perhaps with a decimal comma. A capital `E`, as in `1.77E+12`, is how a spreadsheet
        // writes a number that it has rounded.
        match text.contains('+').then(|| text.replace(',', ".").parse()) {
            Some(Ok(_)) if text.contains("E+") => Scalar::Defective(
                "a number that a spreadsheet has rounded (format its column as text)",
            ),
            Some(Ok(number)) if text.contains("e+") => Scalar::Float(number),
            _ => Scalar::of_text(text),
        }
    }

    fn of_json(value: &'a RawValue) -> Scalar<'a> {
        let text = value.get();
        let scalar = match text.as_bytes()[0] {
            b'"' if !text.contains('\\') => Some(Scalar::of_text(text[1..text.len() - 1].into())),
            b'"' => serde_json::from_str(text).ok().map(Scalar::of_text),
            b'n' => Some(Scalar::Absent),
            b't' | b'f' => Some(Scalar::Boolean(text == "true")),
            b'{' => Some(Scalar::Object(text.into())),
            b'[' => Some(Scalar::Array(text.into())),
            // Parsing 128 bits is much slower.
            _ => (text.parse::<u64>().map(i128::from))
                .or_else(|_| text.parse())
                .map(Scalar::Integer)
                .or_else(|_| text.parse().map(Scalar::Float))
                .ok(),
        };
        scalar.unwrap_or(Scalar::Defective("a string with an invalid escape"))
    }

    pub(super) fn is_present(&self) -> bool {
        !matches!(self, Scalar::Absent | Scalar::Empty)
    }

    /// The value as the word for an event or a result.
    pub(super) fn word(&self) -> Option<Cow<'_, str>> {
        match self {
            Scalar::Text(text) => Some(text.trim().into()),
            Scalar::Integer(number) => Some(number.to_string().into()),
            Scalar::Boolean(value) => Some(value.to_string().into()),
            _ => None,
        }
    }

    /// The value as the text against which a profile's pattern is matched.
    pub(super) fn text(&self) -> Cow<'_, str> {
        match self {
            Scalar::Object(text) | Scalar::Array(text) => Cow::Borrowed(text),
            Scalar::Float(number) => number.to_string().into(),
            _ => self.word().unwrap_or_default(),
        }
    }

    pub(super) fn into_owned(self) -> Scalar<'static> {
        match self {
            Scalar::Absent => Scalar::Absent,
            Scalar::Integer(number) => Scalar::Integer(number),
            Scalar::Float(number) => Scalar::Float(number),
            Scalar::Boolean(value) => Scalar::Boolean(value),
            Scalar::Text(text) => Scalar::Text(text.into_owned().into()),
            Scalar::Object(text) => Scalar::Object(text.into_owned().into()),
            Scalar::Array(text) => Scalar::Array(text.into_owned().into()),
            Scalar::Empty => Scalar::Empty,
            Scalar::Defective(defect) => Scalar::Defective(defect),
        }
    }
}

/// The name and the value of each field of a line, in the order of the line.
#[derive(Clone, Default)]
pub(super) struct Entries<'a>(pub(super) Vec<(Cow<'a, str>, Scalar<'a>)>);

impl<'de> Deserialize<'de> for Entries<'de> {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
        from.deserialize_map(EntriesVisitor)
    }
}

#[derive(Deserialize)]
struct Key<'a>(#[serde(borrow)] Cow<'a, str>);

struct EntriesVisitor;

impl<'de> Visitor<'de> for EntriesVisitor {
    type Value = Entries<'de>;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("an object with `op`, `client` and `start`")
    }

    fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> Result<Entries<'de>, A::Error> {
        let mut entries = Vec::with_capacity(16);
        while let Some((Key(key), value)) = map.next_entry()? {
            if entries.len() == MOST_FIELDS {
                return Err(A::Error::custom(TOO_MANY_FIELDS));
            }
            entries.push((key, Scalar::of_json(value)));
        }
        Ok(Entries(entries))
    }
}
