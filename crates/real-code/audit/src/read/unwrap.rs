//! Removes what terminals and log collectors put around a line: colours, prefixes, envelopes and batches.
//!
//! An *envelope* is a JSON object that holds the original line in a message field. A *batch* is one response of a log store, such as
//! Loki, that holds many lines. *logfmt* is the format `key=value key=value`. The fields of nested objects are flattened, and each
//! gets a *path* such as `outer.inner`.

use std::borrow::Cow;

use serde_json::value::RawValue;

use super::dialect::Dialect;
use super::entries::{Entries, MOST_FIELDS, Scalar, TOO_MANY_FIELDS};
use super::fields::Fields;
use super::names::{MESSAGES, OP, is_named};
use super::syntax::Values;
use super::{BadLine, json, logfmt, templates};

/// The fields on the way from a batch to its lines.
const BATCHES: [&str; 10] = [
    "events",
    "logEvents",
    "items",
    "records",
    "entries",
    "hits",
    "data",
    "result",
    "streams",
    "values",
];
/// The fields of a batch that apply to all its lines.
const LABELS: [&str; 2] = ["stream", "logStream"];
/// The levels of nesting in which fields are found.
const DEPTH: u8 = 8;
/// The most bytes in the paths of one line's fields.
const LONGEST_PATHS: usize = 64 << 20;

pub(super) fn without_colours(text: &str) -> Cow<'_, str> {
    let Some((first, rest)) = text.split_once('\x1b') else {
        return text.into();
    };
    let mut plain = first.to_owned();
    for part in rest.split('\x1b') {
        let command = part
            .strip_prefix('[')
            .map(|it| it.trim_start_matches(|it| matches!(it, '0'..='9' | ':' | ';')));
        match command.and_then(|it| it.strip_prefix(['m', 'K'])) {
            Some(text) => plain += text,
            None => plain.extend(["\x1b", part]),
        }
    }
    plain.into()
}

/// The JSON object or the logfmt pairs among other text. Broken JSON is an error if it may have been an event.
pub(super) fn entries<'a>(text: &'a str, dialect: &Dialect) -> serde_json::Result<Entries<'a>> {
    let pairs = || logfmt::entries(text);
    let mut objects = text.match_indices('{').map(|it| &text[it.0..]);
    let object = objects.find(|it| it[1..].trim_start().starts_with('"'));
    let Some(object) = object.or(text.starts_with('{').then_some(text)) else {
        return Ok(pairs());
    };
    let has_prefix = object.len() < text.len();
    if has_prefix && Fields::of(pairs(), false, dialect).is_event(dialect) {
        return Ok(pairs());
    }
    let names_op = |text: &str| {
        let op = dialect.name(OP).rsplit('.').next().unwrap_or_default();
        [
            format!("\"{op}\":"),
            format!("\"{op}\\\":"),
            format!("'{op}':"),
        ]
        .iter()
        .any(|it| text.contains(it))
    };
    serde_json::from_str(object).or_else(|error| match json::read_json(object, 1) {
        Ok((entries, length)) if !names_op(&object[length..]) => Ok(entries),
        _ if names_op(text) || error.is_data() || error.is_eof() && !has_prefix => Err(error),
        _ if has_prefix => Ok(pairs()),
        _ => Ok(Entries::default()),
    })
}

/// Appends the fields of nested objects as `outer.inner`. If no field is `op`, this also appends the fields that stand in the text
/// of messages, and returns true.
pub(super) fn flatten(all: &mut Entries<'_>, dialect: &Dialect) -> Result<bool, String> {
    let mut room = LONGEST_PATHS;
    open(all, None, &mut room)?;
    let is_op = |path: &str| {
        dialect.is_op(path) || path.rsplit_once('.').is_some_and(|it| dialect.is_op(it.1))
    };
    let opens_messages = !all.0.iter().any(|it| is_op(&it.0));
    if opens_messages {
        open(all, Some(dialect), &mut room)?;
    }
    Ok(opens_messages)
}

/// Appends the fields of nested JSON, level by level. With a dialect, it begins at the messages instead, since the JSON has already
/// been flattened. `room` is the number of bytes that further paths may take.
fn open(all: &mut Entries<'_>, dialect: Option<&Dialect>, room: &mut usize) -> Result<(), String> {
    let (mut level, mut depth) = (0, 0);
    while level < all.0.len() && depth < DEPTH {
        templates::fill(&mut all.0[level..]);
        let (mut next, count) = (Vec::new(), all.0.len());
        for (outer, value) in &mut all.0[level..] {
            let (Scalar::Object(text) | Scalar::Text(text)) = value else {
                continue;
            };
            let json = text
                .starts_with('{')
                .then(|| serde_json::from_str::<Entries<'_>>(text).ok());
            let inner = match (json.flatten(), dialect) {
                (Some(inner), _) if dialect.is_none() || level > 0 => inner,
                (None, Some(dialect)) if is_named(outer, &MESSAGES) => {
                    *text = without_colours(text).trim().to_owned().into();
                    entries(text, dialect).unwrap_or_default()
                }
                _ => continue,
            };
            for (key, value) in inner.0 {
                let left = room.checked_sub(outer.len() + key.len());
                *room = left
                    .filter(|_| count + next.len() < MOST_FIELDS)
                    .ok_or(TOO_MANY_FIELDS)?;
                next.push(([outer, ".", &key].concat().into(), value.into_owned()));
            }
        }
        (level, depth) = (count, depth + 1);
        all.0.extend(next);
    }
    Ok(())
}

/// Splits one response of a log store into its lines, and passes each line to `add`.
pub(super) struct Batch<'a, 'd, F> {
    /// The rest of the response, from the latest line on.
    pub(super) text: &'a str,
    pub(super) line: u32,
    pub(super) dialect: &'d Dialect,
    pub(super) add: F,
}

impl<'a, F: FnMut(Entries<'a>, u32) -> Result<(), BadLine>> Batch<'a, '_, F> {
    /// Passes on the lines in an object of the text, and returns whether it has any.
    pub(super) fn split(&mut self, object: &Entries<'a>, depth: u8) -> Result<bool, BadLine> {
        let is_line = |key: &str| self.dialect.is_op(key) || is_named(key, &MESSAGES);
        let may_be_batch = object
            .0
            .iter()
            .any(|it| matches!(it.1, Scalar::Object(_) | Scalar::Array(_)));
        if !may_be_batch || depth == DEPTH || object.0.iter().any(|it| is_line(&it.0)) {
            return Ok(false);
        }
        let mut has_lines = false;
        for (key, value) in &object.0 {
            match value {
                Scalar::Object(Cow::Borrowed(text)) if is_named(key, &BATCHES) => {
                    has_lines |=
                        self.split(&serde_json::from_str(text).unwrap_or_default(), depth + 1)?;
                }
                Scalar::Array(Cow::Borrowed(text)) if is_named(key, &BATCHES) => {
                    let label = object.0.iter().find(|it| is_named(&it.0, &LABELS));
                    Values::new(text, self.line).each_json(|item: &RawValue, _, _| {
                        has_lines |= self.item(item.get(), label, depth)?;
                        Ok(())
                    })?;
                }
                _ => {}
            }
        }
        Ok(has_lines)
    }

    fn item(
        &mut self,
        text: &'a str,
        label: Option<&(Cow<'a, str>, Scalar<'a>)>,
        depth: u8,
    ) -> Result<bool, BadLine> {
        // Loki writes a line as an array.
        let of_pair = |[time, line]: [Cow<'a, str>; 2]| {
            Entries(vec![
                ("timestamp".into(), Scalar::Text(time)),
                ("line".into(), Scalar::Text(line)),
            ])
        };
        let Ok(mut item) =
            serde_json::from_str(text).or_else(|_| serde_json::from_str(text).map(of_pair))
        else {
            return Ok(false);
        };
        if !self.split(&item, depth + 1)? {
            let range = self.text.substr_range(text).expect("a part of this text");
            let (before, rest) = self.text.split_at(range.start);
            (self.text, self.line) = (rest, json::line_after(self.line, before.as_bytes()));
            item.0.extend(label.cloned());
            (self.add)(item, self.line)?;
        }
        Ok(true)
    }
}
