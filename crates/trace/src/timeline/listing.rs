//! Lists every step with its source lines, calls and changed variables.

use super::View;
use crate::details::{Binding, SourceLine};
use crate::phrase::plain;
use crate::wrap::fill;
use crate::{Trace, phrase, time};

pub(super) fn draw(trace: &Trace, view: &View<'_>, width: usize) -> String {
    let mut text = "Every step, with its code and data:\n".to_string();
    let mut put = |line: &str, first: &str, rest: &str| {
        let options = textwrap::Options::new(width)
            .initial_indent(first)
            .subsequent_indent(rest);
        text += &(fill(line, options) + "\n");
    };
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
                &format!("{}: {}", place(view, line), line.text),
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

/// "line 12" in the model file, and otherwise "lock.lock:12".
fn place(view: &View<'_>, line: &SourceLine) -> String {
    match view.sources[usize::from(line.source)].origin() {
        origin if origin == view.file => format!("line {}", line.line),
        origin => format!("{}:{}", plain(origin), line.line),
    }
}
