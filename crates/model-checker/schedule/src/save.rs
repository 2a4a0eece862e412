//! Writes a counterexample as a schedule file, which `run` can replay. The file lists the counterexample's steps under the key `path`.
//!
//! A counterexample to a liveness property ends in steps that repeat forever, which are listed under the key `loop`. A *trace* is the
//! replayed counterexample. A `Walk` executes the model alongside the trace, and gives the name under which `run` will find each
//! event. *Lockstep* is the assumption that each thread takes one step per tick.

use std::fmt::Write as _;
use std::ops::Range;

use fencepost_document::duration;
use fencepost_document::node::Value;
use fencepost_language::settings::Override;
use fencepost_loader::Model;
use fencepost_trace::escape::printable;
use fencepost_trace::{Trace, describe_event};

use crate::path::{ROUND_REPEATS, TIME_PASSES, Walk};

/// The schedule of a trace of a configuration. `name` is the value of the key `model`.
///
/// Returns an error if an event of the trace is not enabled in that model, which is a defect of the checker.
pub fn text(
    model: &Model,
    name: &str,
    variant: Option<&str>,
    overrides: &[Override],
    summary: &str,
    trace: &Trace,
) -> Result<String, String> {
    let mut text = heading(name, variant, overrides, summary);
    if model.program.mode.has_fast_steps {
        text += "lockstep = false\n";
    }
    let model = model.clone().with_links_like(trace.program());
    let (mut walk, end) = (Walk::new(&model), trace.steps.len());
    text += &list("path", trace, 0..trace.loop_from.unwrap_or(end), &mut walk)?;
    if let Some(from) = trace.loop_from {
        text += &list("loop", trace, from..end, &mut walk)?;
    }
    Ok(text)
}

/// The keys before the `path`.
pub(super) fn heading(
    name: &str,
    variant: Option<&str>,
    overrides: &[Override],
    summary: &str,
) -> String {
    let mut text = format!(
        "summary = {}\nmodel   = {}\n",
        string(summary),
        string(name)
    );
    if let Some(variant) = variant {
        let _ = writeln!(text, "variant = {}", string(variant));
    }
    if !overrides.is_empty() {
        let _ = writeln!(text, "set     = {{ {} }}", settings(overrides).join(", "));
    }
    text
}

/// Formats the overrides as the entries of the file's `set` table. If a key has several overrides, only the last is written.
fn settings(overrides: &[Override]) -> Vec<String> {
    let is_last = |(at, it): &(usize, &Override)| {
        overrides[at + 1..]
            .iter()
            .all(|later| later.key() != it.key())
    };
    let setting = |(_, it): (_, &Override)| {
        let node = &it.entry().node;
        let value = match &node.value {
            Value::Text(text) => string(text),
            _ => node.place.text().content[node.place.span()].to_string(),
        };
        format!("{} = {value}", string(it.key()))
    };
    overrides
        .iter()
        .enumerate()
        .filter(is_last)
        .map(setting)
        .collect()
}

/// One entry per event, with its description as a comment. The time of an entry implies the delay before it.
fn list(
    key: &str,
    trace: &Trace,
    positions: Range<usize>,
    walk: &mut Walk,
) -> Result<String, String> {
    let is_timed = trace.program().timing.is_some();
    let mut entries = Vec::new();
    for position in positions.clone() {
        let step = &trace.steps[position];
        let next = trace.steps[..positions.end].get(position + 1);
        // An event that takes no time is listed by its name. A delay gets an entry only if it repeats a round, if it ends the list, or
        // if another delay follows it in a model with real durations.
        let name = match step.event.duration() {
            0 => {
                // Each choice is an enabled event and its name.
                let choice = walk.choices().find(|it| it.0 == step.event);
                Some(
                    choice
                        .ok_or_else(|| {
                            format!("step {} cannot happen in this model", position + 1)
                        })?
                        .1,
                )
            }
            _ if step.event.as_repetition().is_some() => Some(ROUND_REPEATS.to_string()),
            _ => next
                .is_none_or(|it| is_timed && it.event.duration() > 0)
                .then(|| TIME_PASSES.to_string()),
        };
        walk.fire(&step.event)?;
        let time = if is_timed {
            duration::literal(step.seen_at().cast_signed())
        } else {
            step.seen_at().to_string()
        };
        entries.extend(name.map(|name| {
            let comment = Some(describe_event(trace, position))
                .filter(|it| *it != name && name != TIME_PASSES);
            (format!("{time} {name}"), comment)
        }));
    }
    Ok(with_comments(key, entries))
}

/// A list with one entry on each line, and the comments in a column.
pub(super) fn with_comments(key: &str, mut entries: Vec<(String, Option<String>)>) -> String {
    for (entry, _) in &mut entries {
        *entry = string(entry) + ",";
    }
    let width = entries
        .iter()
        .filter(|it| it.1.is_some())
        .map(|it| it.0.chars().count())
        .max()
        .unwrap_or(0);
    let line = |(entry, comment): &(String, Option<String>)| match comment {
        Some(comment) => format!("  {entry:width$}  # {}\n", printable(comment)),
        None => format!("  {entry}\n"),
    };
    format!(
        "\n{key} = [\n{}]\n",
        entries.iter().map(line).collect::<String>()
    )
}

/// A TOML string. JSON's escapes are valid in TOML, which also requires one for DEL.
fn string(text: &str) -> String {
    serde_json::Value::from(text)
        .to_string()
        .replace('\u{7f}', "\\u007f")
}
