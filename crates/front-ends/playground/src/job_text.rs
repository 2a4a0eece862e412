//! The text of the job editor. The page splits it into entries, each of which is one job or only a comment.
//!
//! A *job* is a *trigger* followed by *steps*, as in `on request: lock; read row; write row; unlock`. In the editor, an entry can
//! span several lines and have comments. This file turns the entries into the setting `jobs`, and writes a fix back into them.

use std::ops::Range;

use fencepost_document::node::Value;
use fencepost_document::{Location, SourceText, SpecError};
use fencepost_loader::{Override, jobs};

/// Pairs of a help text that assumes a command line, and its replacement for the page.
const HELP_FOR_PAGE: [(&str, &str); 3] = [
    (
        "give each job its own `--job`, or its own entry in `jobs`",
        "start each job on a new line",
    ),
    (
        "name a lock from the catalogue: `fencepost check LOCK --set ttl=30s --job …`",
        "choose a lock in the Lock menu, and enter its durations under Settings",
    ),
    (
        "name the lock, as in `fencepost check LOCK --job …`",
        "choose a lock in the Lock menu",
    ),
];

/// The setting `jobs`. Its errors have the lines and columns of the editor.
pub(crate) fn setting(entries: &[String]) -> Result<Override, SpecError> {
    let source = SourceText::argument(jobs::JOBS, entries.join("\n"));
    let (mut codes, mut places, mut start) = (Vec::new(), Vec::new(), 0);
    for entry in entries {
        if is_job(entry) {
            codes.push(without_comments(entry));
            places.push(Location::new(&source, start..start + entry.len()));
        }
        start += entry.len() + 1;
    }
    if codes.is_empty() {
        let example =
            "write a trigger and steps, such as `on request: lock; read row; write row; unlock`";
        return Err(SpecError::new("there is no job to check yet").help([example]));
    }
    let mut entry = jobs::option(&codes).entry().clone();
    if let Value::List(nodes) = &mut entry.node.value {
        for (node, place) in nodes.iter_mut().zip(places) {
            node.place = place;
        }
    }
    Ok(Override::of_entry(&entry))
}

/// Rewords the help in an error or a report for a user of the editor.
pub(crate) fn with_help_for_page(text: &str) -> String {
    let replace = |text: String, (old, new): (&str, &str)| text.replace(old, new);
    HELP_FOR_PAGE.into_iter().fold(text.to_owned(), replace)
}

/// Returns the entries with their jobs replaced by `lines`. The user's line breaks and comments are kept.
pub(crate) fn with_jobs(entries: &[String], lines: &[String]) -> Vec<String> {
    let mut lines = lines.iter();
    let replace = |entry: &String| {
        if is_job(entry) {
            lines.next().map(|line| with_job(entry, line))
        } else {
            Some(entry.clone())
        }
    };
    let mut changed = Vec::from_iter(entries.iter().filter_map(replace));
    changed.extend(lines.cloned());
    changed
}

fn is_job(entry: &str) -> bool {
    !without_comments(entry).trim().is_empty()
}

/// Replaces each comment with spaces, so that every word keeps its offset.
fn without_comments(entry: &str) -> String {
    let blank = |line: &str| {
        let starts = ["#", "//"].into_iter().filter_map(|mark| line.find(mark));
        let end = starts.min().unwrap_or(line.len());
        line[..end].to_owned() + &" ".repeat(line.len() - end)
    };
    Vec::from_iter(entry.split('\n').map(blank)).join("\n")
}

/// The place of the trigger and of each step.
fn parts(code: &str) -> Vec<Range<usize>> {
    let (mut parts, mut start) = (Vec::new(), 0);
    for part in code.split([':', ';', '\n']) {
        let (indent, length) = (part.len() - part.trim_start().len(), part.trim().len());
        parts.extend((length > 0).then_some(start + indent..start + indent + length));
        start += part.len() + 1;
    }
    parts
}

/// Writes the job of `line` in the layout of `entry`.
fn with_job(entry: &str, line: &str) -> String {
    let code = without_comments(entry);
    let places = parts(&code);
    let (first, last) = (&places[0], &places[places.len() - 1]);
    let Some(line_start) = code[..last.start]
        .rfind('\n')
        .filter(|at| *at > first.start)
    else {
        return [&entry[..first.start], line, &entry[last.end..]].concat();
    };
    let normal = |place: &Range<usize>| {
        let words = Vec::from_iter(code[place.clone()].split_whitespace());
        words.join(" ").to_lowercase()
    };
    let old = Vec::from_iter(places.iter().map(normal));
    let new = Vec::from_iter(parts(line).into_iter().map(|place| &line[place]));

    // `contents` has the new steps for the place of each old step. A new step takes the place of the same old step, or else the
    // place of a step that was removed. An added step shares the next place.
    let (mut contents, mut next) = (vec![Vec::new(); old.len()], 0);
    for (index, step) in new.iter().enumerate() {
        let is_gone = |at: &usize| {
            old.get(*at)
                .is_some_and(|own| !new[index..].contains(&&**own))
        };
        let same = (next..old.len()).find(|at| old[*at] == *step);
        let place = same.or(Some(next).filter(is_gone));
        contents[place.unwrap_or(next).min(old.len() - 1)].push(*step);
        next = place.map_or(next, |at| at + 1);
    }

    let last_line = &code[line_start..];
    let separator = &last_line[..last_line.len() - last_line.trim_start().len()];
    let mut text = entry[..first.start].to_owned();
    for (index, steps) in contents.iter().enumerate() {
        let end = places.get(index + 1).map_or(entry.len(), |next| next.start);
        let gap = places[index].end..end;
        if !steps.is_empty() || entry[gap.clone()] != code[gap.clone()] {
            text += &(steps.join(separator) + &entry[gap]);
        }
    }
    text.trim_end().to_owned()
}
