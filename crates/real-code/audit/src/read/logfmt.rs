//! Parses the log format *logfmt*: lines of the form `key=value key="a value"`, with or without a comma after each pair.

use winnow::ascii::take_escaped;
use winnow::combinator::{alt, opt, preceded, repeat};
use winnow::stream::Stream;
use winnow::token::{any, take_till, take_while};
use winnow::{Parser, Result};

use super::entries::{Entries, MOST_FIELDS, Scalar};
use crate::stamp;

/// The keys and values of a line. Words before the first pair are a prefix, such as a time, and are skipped. Later words are keys
/// without a value. Parsing stops after one pair more than `MOST_FIELDS`, and the caller then rejects the line.
pub(super) fn entries(line: &str) -> Entries<'_> {
    let Some((prefix, _)) = line.split_once('=') else {
        return Entries::default();
    };
    let mut line = &line[prefix
        .trim_end_matches(|it: char| !it.is_ascii_whitespace())
        .len()..];
    let separator = take_while(0.., |it: char| it == ',' || it.is_ascii_whitespace());
    let key = take_till(1.., |it: char| it == '=' || it.is_ascii_whitespace());
    let pair = preceded(separator, (alt((key, "=")), opt(preceded('=', value))));
    let pairs: Vec<_> = repeat(0..=MOST_FIELDS + 1, pair)
        .parse_next(&mut line)
        .unwrap_or_default();
    let pairs = pairs.into_iter().skip_while(|it| it.1.is_none());
    Entries(
        pairs
            .map(|(key, value)| (key.into(), value.unwrap_or_default()))
            .collect(),
    )
}

fn value<'a>(input: &mut &'a str) -> Result<Scalar<'a>> {
    let bare = take_till(0.., |it: char| it.is_ascii_whitespace()).map(|it: &str| {
        if it.starts_with('"') {
            Scalar::Defective("missing its closing quote")
        } else {
            Scalar::of_cell(it.trim_suffix(',').into())
        }
    });
    if input.starts_with(char::is_alphanumeric)
        && let Some(length) = spaced_time(input)
    {
        return Ok(Scalar::Text(input.next_slice(length).into()));
    }
    alt((quoted('"'), quoted('\''), bare)).parse_next(input)
}

/// If `text` starts with a timestamp that has spaces but no quotes, as in `2026-03-04 10:00:00 level=info`, returns the length of
/// that timestamp.
fn spaced_time(text: &str) -> Option<usize> {
    // The text before the next key.
    let until_key = text
        .split_once('=')
        .map_or(Some(text), |it| Some(it.0.rsplit_once(' ')?.0))?;
    let first_word = until_key.find(':').and_then(|_| until_key.find(' '))?;
    let (place, stamp) = stamp::in_text(until_key, None).next()?;
    // Three digits after the seconds and a space may be milliseconds, so they are kept as a part of the value.
    let number = stamp.ok().and_then(|it| it.later_number);
    let end = place.end + number.map_or(0, |_| " 000".len());
    (place.start == 0 && end > first_word).then_some(end)
}

/// A parser for a value between two `quote` characters. The escapes are those of JSON. A value with any other escape is kept as it
/// is written.
fn quoted<'a>(quote: char) -> impl FnMut(&mut &'a str) -> Result<Scalar<'a>> {
    move |input| {
        let content = take_escaped(take_till(1.., [quote, '\\']), '\\', any);
        let ((_, content, _), whole) = (quote, content, quote).with_taken().parse_next(input)?;
        let unescaped = content
            .contains('\\')
            .then(|| serde_json::from_str(whole).ok());
        Ok(Scalar::of_cell(
            unescaped.flatten().unwrap_or(content.into()),
        ))
    }
}
