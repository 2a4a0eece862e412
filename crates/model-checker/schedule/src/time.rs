//! Parses the times in a schedule, which is a file that fixes one execution of a model.
//!
//! A model normally counts time in *ticks*. A *timed* model has real durations, and its times are
//! durations since the start, which these functions return in nanoseconds.

use fencepost_document::characters::with_plain_spaces;
use fencepost_document::fields::{Field, must_be};
use fencepost_document::node::Node;
use fencepost_document::{SpecError, duration};
use fencepost_language::program::Program;

const MAX_TICK: u16 = 10_000;

/// Reads a time of at least `min`, which is 0 or 1.
pub(super) fn read(field: &Field<'_>, min: u16, program: &Program) -> Result<u64, SpecError> {
    if program.timing.is_none() {
        let time = field.whole(min..=MAX_TICK).map(u64::from);
        return time.map_err(|error| error.help(field.node.text().and_then(needs_step)));
    }
    let time = match (field.node.whole(), field.node.text()) {
        (Some(number), _) => nanos(&number.to_string(), field.node)?,
        (_, Some(text)) => nanos(text, field.node)?,
        _ => return Err(field.must_be("a duration such as `\"30s\"`")),
    };
    if time < min.into() {
        Err(field.must_be("longer than 0"))
    } else {
        Ok(time)
    }
}

/// Splits an entry such as `"16 write"` or `"1.5 s write"` into its time and the rest. `noun` and
/// `example` are for the error message. The example must start with a tick, to which the message
/// adds a unit if the model is timed.
pub(super) fn entry(
    node: &Node,
    noun: &str,
    example: &str,
    program: &Program,
) -> Result<(u64, String), SpecError> {
    entry_until(node, noun, example, program, MAX_TICK.into())
}

/// Like [`entry`], but the highest tick that is allowed is `max_tick`.
pub(super) fn entry_until(
    node: &Node,
    noun: &str,
    example: &str,
    program: &Program,
    max_tick: u64,
) -> Result<(u64, String), SpecError> {
    let malformed = || {
        let allowed = match program.timing {
            Some(_) => format!(
                "a time and {noun}, as in `\"{}\"`",
                example.replacen(' ', "s ", 1)
            ),
            None => format!("a tick and {noun}, as in `\"{example}\"`"),
        };
        must_be(noun, &allowed, node)
    };
    let text = with_plain_spaces(node.text().unwrap_or_default());
    let (time, what) = first_word(&text).ok_or_else(malformed)?;
    if program.timing.is_some() {
        // The unit can be a separate word, as in `1.5 s write`.
        let with_space = first_word(what).filter(|it| {
            !duration::has_unit(time) && ["ns", "us", "ms", "s", "m", "h", "d"].contains(&it.0)
        });
        let (unit, what) = with_space.unwrap_or(("", what));
        return Ok((nanos(&format!("{time}{unit}"), node)?, what.to_string()));
    }
    let tick: u64 = time
        .parse()
        .map_err(|_| malformed().help(needs_step(time)))?;
    if tick > max_tick {
        let title = format!("a tick must be a whole number from 0 to {max_tick}, not {tick}");
        return Err(SpecError::at(&node.place, title, ""));
    }
    Ok((tick, what.to_string()))
}

fn first_word(text: &str) -> Option<(&str, &str)> {
    let (first, rest) = text.trim().split_once(' ')?;
    Some((first, rest.trim()))
}

fn nanos(text: &str, node: &Node) -> Result<u64, SpecError> {
    duration::parse(text)
        .map(i64::unsigned_abs)
        .map_err(|cause| {
            SpecError::at(
                &node.place,
                cause,
                "this model has real durations, so this must be a time with a unit",
            )
        })
}

/// The advice for a time with a unit in a model that counts ticks.
fn needs_step(text: &str) -> Option<&'static str> {
    duration::has_unit(text).then_some(
        "a time with a unit needs a model with real durations: add `\"time.step\" = \"10ms\"` \
         to the schedule's `set`",
    )
}
