//! Lists every step with its source lines, calls and changed variables. `--verbose` prints this listing below the timeline.
//!
//! An *episode* is a single step, or a range of repeated steps that is summarised without details. A model can consist of several
//! source texts, and an *origin* is the name by which a text is cited.

use std::collections::BTreeSet;

use fencepost_document::collections::IntoTree;
use fencepost_loader::Source;
use fencepost_output::wrap::fill;

use super::View;
use crate::details::{Binding, SourceLine};
use crate::phrase::plain;
use crate::{Trace, phrase, time};

pub(super) fn draw(trace: &Trace, view: &View<'_>, width: usize) -> String {
    let mut text = "Every step, with its code and data:\n".to_string();
    let mut put = |line: &str, first: &str, rest: &str| {
        let options = textwrap::Options::new(width)
            .initial_indent(first)
            .subsequent_indent(rest);
        text += &(fill(line, options) + "\n");
    };
    for note in files(trace, view) {
        put(&note, "", "    ");
    }
    for episode in trace.episodes() {
        let (position, step) = (episode.start, &trace.steps[episode.start]);
        let details = match episode.len() {
            1 => trace.details(position, view.sources),
            _ => Default::default(),
        };
        if step.event.duration() > 0 && episode.len() == 1 && details.changes.is_empty() {
            continue;
        }
        let at = if episode.len() == 1 {
            step.seen_at()
        } else {
            step.tick
        };
        let at = phrase::capital(&time::instant(trace.program(), at));
        put(
            &format!("{at}: {}", trace.describe_episode(episode)),
            "",
            "    ",
        );
        for line in &details.lines {
            put(
                &format!("{}: {}", place(trace, view, line), line.text),
                "  ",
                "      ",
            );
        }
        for call in &details.calls {
            put(&call.to_string(), "  call: ", "      ");
        }
        let changes: Vec<_> = details.changes.iter().map(Binding::to_string).collect();
        if !changes.is_empty() {
            put(&changes.join("; "), "  changes: ", "      ");
        }
    }
    text
}

/// Returns the origin whose lines are cited by number alone: the text that contains all the code, or else the model file.
fn main_origin<'a>(trace: &Trace, view: &View<'a>) -> &'a str {
    let mut origins = code_sources(trace, view).map(Source::origin);
    let first = origins.next();
    let only = first.filter(|first| origins.all(|it| it == *first));
    only.unwrap_or(view.file)
}

fn code_sources<'a>(trace: &Trace, view: &View<'a>) -> impl Iterator<Item = &'a Source> {
    let (sources, codes) = (view.sources, trace.program().codes.iter());
    codes.filter_map(move |it| sources.get(usize::from(it.source)))
}

/// Says where the lines are, unless that is the model file or a file that each line names.
fn files(trace: &Trace, view: &View<'_>) -> BTreeSet<String> {
    let main = main_origin(trace, view);
    let note = |source: &Source| match (source.origin(), source.file_to_open()) {
        (origin, file) if origin == main && file != view.file => {
            Some(format!("Line numbers refer to {file}."))
        }
        (origin, file) if origin != file => Some(format!("{origin} is {file}.")),
        _ => None,
    };
    let notes = code_sources(trace, view).filter_map(note);
    notes.map(|it| plain(&it)).into_set()
}

/// "line 12" in the main text, and otherwise "lock.lock:12".
fn place(trace: &Trace, view: &View<'_>, line: &SourceLine) -> String {
    match view.sources[usize::from(line.source)].origin() {
        origin if origin == main_origin(trace, view) => format!("line {}", line.line),
        origin => format!("{}:{}", plain(origin), line.line),
    }
}
