//! The *closing block* is the summary at the end of the output of `check`, `margin`, `test` and `audit`. It has the result, then labelled
//! fields such as `Cause` and `Fix`, and then the commands to run next. This file renders it as text, as a JUnit outcome and as a GitHub
//! annotation. A *row* is one line of the wrapped text.

use std::collections::BTreeMap;

use fencepost_escape::printable;

use crate::annotation::{Annotation, Severity};
use crate::colour::{Paint, Tone};
use crate::conclusion::Conclusion;
use crate::terminal::wrapped;
use crate::terminal::{WIDTH, with_width};
use crate::test_suite::{Outcome, Problem};

/// The label of a result that neither passes nor fails.
pub const MEASURED: &str = "MARGIN";

/// The height to which a block is cut without `--verbose`.
const MAX_ROWS: usize = 18;
const INDENT: &str = "        ";
const OMISSION: &str = "… (--verbose shows the rest)";

/// The labelled parts between the result and the commands, in the order in which every format shows them.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Field {
    /// The lines of the checked jobs, for a reader who has not seen the command.
    Job,
    Cause,
    /// A checked remedy, the usual repair of a defect, or the reason why there is none.
    Fix,
    /// What a pass or a fix of jobs requires of the real system.
    Needs,
    /// Questions that only the user can answer, each with the lines for a yes.
    Or,
    /// What the schedule of the counterexample does with the fix, or in another variant.
    Replay,
    /// The faults that lose the lock which is named beside jobs.
    Lock,
    Warning,
    /// What the result covers, the most important part first.
    Scope,
}

impl Field {
    pub fn label(self) -> &'static str {
        match self {
            Field::Job => "Job",
            Field::Cause => "Cause",
            Field::Fix => "Fix",
            Field::Needs => "Needs",
            Field::Or => "Or",
            Field::Replay => "Replay",
            Field::Lock => "Lock",
            Field::Warning => "Warning",
            Field::Scope => "Scope",
        }
    }
}

/// One paragraph of a [`Field`]. A string converts to prose.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Item {
    Prose(String),
    /// Prose that is one entry of a list.
    Entry(String),
    /// A line that the user pastes, and that is therefore never wrapped.
    Code(String),
}

impl Item {
    /// The item as plain text.
    pub fn text(&self) -> String {
        match self {
            Item::Prose(text) | Item::Code(text) => text.clone(),
            Item::Entry(text) => format!("- {text}"),
        }
    }

    pub fn is_code(&self) -> bool {
        matches!(self, Item::Code(_))
    }
}

impl From<String> for Item {
    fn from(text: String) -> Item {
        Item::Prose(text)
    }
}

/// The answer of a whole command, or for one property in a CI report.
///
/// Each item of a field starts a row, and an empty field is left out. The renderers escape all texts.
#[derive(Clone, Debug)]
pub struct Block {
    pub conclusion: Conclusion,
    /// The colour of the label. A pass that tolerates or expects a defect is not good news.
    pub tone: Tone,
    /// The first word, such as `FAILED`.
    pub label: &'static str,
    pub result: String,
    fields: BTreeMap<Field, Vec<Item>>,
    /// Commands, which are never wrapped or cut.
    pub next: Vec<String>,
}

impl Block {
    pub fn new(conclusion: Conclusion, result: impl Into<String>) -> Block {
        Block {
            conclusion,
            tone: conclusion.into(),
            label: match conclusion {
                Conclusion::Holds => "PASSED",
                Conclusion::Fails => "FAILED",
                Conclusion::Unknown => "UNKNOWN",
                Conclusion::ModelError => "ERROR",
            },
            result: result.into(),
            fields: BTreeMap::new(),
            next: Vec::new(),
        }
    }

    /// Appends items to a field.
    pub fn add(&mut self, field: Field, items: impl IntoIterator<Item: Into<Item>>) {
        for item in items {
            self.fields.entry(field).or_default().push(item.into());
        }
    }

    /// Like [`Block::add`], for a chain of calls.
    #[must_use]
    pub fn with(mut self, field: Field, items: impl IntoIterator<Item: Into<Item>>) -> Block {
        self.add(field, items);
        self
    }

    #[must_use]
    pub fn with_commands(mut self, commands: impl IntoIterator<Item = String>) -> Block {
        self.next.extend(commands);
        self
    }

    pub fn items(&self, field: Field) -> &[Item] {
        self.fields.get(&field).map_or(&[], Vec::as_slice)
    }

    /// Moves these fields to a block of their own, which has no result and no commands.
    pub fn split_off(&mut self, fields: &[Field]) -> Block {
        Block {
            fields: self
                .fields
                .extract_if(.., |field, _| fields.contains(field))
                .collect(),
            ..Block::new(self.conclusion, "")
        }
    }

    /// The fields that have items, in order.
    pub fn fields(&self) -> impl Iterator<Item = (Field, &[Item])> {
        self.fields
            .iter()
            .map(|(field, items)| (*field, &items[..]))
    }

    /// Unless `verbose`, the longest fields are cut until the block has 18 rows in a pipe. A narrow terminal
    /// gets the same words in more rows.
    pub fn text(&self, color: bool, verbose: bool) -> String {
        self.text_within(color, (!verbose).then_some(MAX_ROWS))
    }

    /// Renders the block like `text`, but cuts it to `max_rows` rows. With `None`, nothing is cut.
    pub fn text_within(&self, color: bool, max_rows: Option<usize>) -> String {
        let paint = Paint { color };
        let result = (None, vec![Item::Prose(self.result.clone())]);
        let fields = self
            .fields()
            .map(|(field, items)| (Some(field), items.to_vec()));
        let mut parts = Vec::from_iter([result].into_iter().chain(fields));
        let next: Vec<_> = self.next.iter().map(|it| printable(it)).collect();
        if let Some(max_rows) = max_rows {
            let height = |it: &String| (INDENT.len() + it.chars().count()).div_ceil(WIDTH);
            let taken = next.iter().map(height).sum();
            with_width(WIDTH, || {
                shorten(&mut parts, max_rows.saturating_sub(taken));
            });
        }
        let painted = |label: &'static str| (label, paint.strong(label));
        let labelled = parts.iter().map(|(field, items)| match field {
            Some(field) => (painted(field.label()), rows(items)),
            None if self.label == MEASURED => (painted(self.label), rows(items)),
            None => (
                (self.label, paint.by_result(self.tone, self.label)),
                rows(items),
            ),
        });
        let mut text = String::new();
        for ((label, painted), rows) in labelled.chain([(painted("Next"), next)]) {
            if !rows.is_empty() {
                let gap = INDENT.get(label.len()..).filter(|gap| !gap.is_empty());
                let line_break = format!("\n{INDENT}");
                text += &(painted + gap.unwrap_or(&line_break) + &rows.join(&line_break) + "\n");
            }
        }
        text
    }

    /// For a JUnit case. `verdict` is a word or two, and `evidence` is a timeline or empty.
    pub fn outcome(&self, verdict: &str, evidence: &str) -> Outcome {
        let problem = || Problem {
            kind: verdict.to_owned(),
            message: self.result.clone(),
            details: Some(paragraphs([evidence, &self.text(false, true)]) + "\n"),
        };
        match self.conclusion {
            Conclusion::Holds => {
                let next = self.next.join("\n");
                Outcome::Passed(paragraphs([&self.result, &self.details(), evidence, &next]) + "\n")
            }
            Conclusion::Fails => Outcome::Failure(problem()),
            Conclusion::Unknown | Conclusion::ModelError => Outcome::Error(problem()),
        }
    }

    /// The GitHub annotation: an error for a failure, and otherwise a warning. `place` is the file, the line and the column. The evidence
    /// comes last, because GitHub cuts long messages.
    pub fn annotation<'a>(
        &self,
        title: String,
        place: (&'a str, usize, usize),
        evidence: &str,
    ) -> Annotation<'a> {
        Annotation {
            severity: match self.conclusion {
                Conclusion::Fails | Conclusion::ModelError => Severity::Error,
                Conclusion::Holds | Conclusion::Unknown => Severity::Warning,
            },
            place,
            title,
            message: paragraphs([&self.result, &self.details(), evidence]),
            command: self.next.first().cloned(),
        }
    }

    /// The fields after the result that are not empty. In CI, each warning has an entry of its own.
    pub fn detail_fields(&self) -> impl Iterator<Item = (Field, &[Item])> {
        self.fields().filter(|(field, _)| *field != Field::Warning)
    }

    /// One unwrapped line for each item of the fields after the result.
    fn details(&self) -> String {
        let line = |(field, items): (Field, &[Item])| {
            let texts = Vec::from_iter(items.iter().map(Item::text));
            format!("{}: {}\n", field.label(), texts.join("\n"))
        };
        self.detail_fields().map(line).collect()
    }
}

/// The items, wrapped to fit beside the labels.
fn rows(items: &[Item]) -> Vec<String> {
    let text = |item: &Item| match item {
        Item::Code(code) => printable(code),
        Item::Prose(_) | Item::Entry(_) => wrapped(&printable(&item.text()), INDENT, INDENT),
    };
    let texts = Vec::from_iter(items.iter().map(text));
    let lines = texts.iter().flat_map(|it| it.lines()).map(str::trim_start);
    Vec::from_iter(lines.filter(|it| !it.is_empty()).map(str::to_owned))
}

/// Cuts the longest parts until all fit in `room` rows. The part without a field is the result. Each part keeps at least two rows: its
/// first row, and a row that says that it was cut.
fn shorten(parts: &mut [(Option<Field>, Vec<Item>)], room: usize) {
    let mut heights = Vec::from_iter(parts.iter().map(|(_, items)| rows(items).len()));
    // A user cannot apply half of a fix, so the other parts are cut first.
    let fix = parts
        .iter()
        .position(|(field, _)| *field == Some(Field::Fix));
    let reserved = fix.map_or(0, |fix| std::mem::take(&mut heights[fix]).min(MAX_ROWS / 2));
    while heights.iter().sum::<usize>() + reserved > room
        && let Some(highest) = heights.iter_mut().max().filter(|it| **it > 2)
    {
        *highest -= 1;
    }
    if let Some(fix) = fix {
        heights[fix] = room.saturating_sub(heights.iter().sum()).max(2);
    }
    for ((_, items), height) in parts.iter_mut().zip(heights) {
        if rows(items).len() > height {
            let mut left = height - 1;
            for item in items.iter_mut() {
                let mut kept = rows(std::slice::from_ref(item));
                kept.truncate(left);
                left -= kept.len();
                if kept.is_empty() || !item.is_code() {
                    *item = Item::Prose(kept.join(" "));
                }
            }
            items.push(Item::Prose(OMISSION.to_owned()));
        }
    }
}

fn paragraphs<const N: usize>(texts: [&str; N]) -> String {
    let texts = texts.into_iter().map(str::trim_end);
    let filled: Vec<_> = texts.filter(|it| !it.is_empty()).collect();
    filled.join("\n\n")
}

#[cfg(test)]
mod tests {
    use super::*;

    fn failure() -> Block {
        Block::new(Conclusion::Fails, "lost-update")
            .with(
                Field::Cause,
                ["A pauses.", "B\u{1b} writes."].map(String::from),
            )
            .with(Field::Scope, ["2 clients".to_owned()])
            .with_commands(["fencepost explore".to_owned()])
    }

    #[test]
    fn fields_are_aligned_and_empty_ones_are_left_out() {
        assert_eq!(
            failure().text(false, false),
            "FAILED  lost-update\nCause   A pauses.\n        B\u{fffd} writes.\nScope   2 clients\nNext    fencepost explore\n"
        );
    }

    #[test]
    fn a_long_block_is_cut_visibly_unless_verbose() {
        let mut block = failure();
        block.split_off(&[Field::Cause]);
        block.add(Field::Cause, ["word ".repeat(500)]);
        let text = block.text(false, false);
        assert_eq!(text.lines().count(), MAX_ROWS);
        assert!(text.ends_with("the rest)\nScope   2 clients\nNext    fencepost explore\n"));
        assert_eq!(block.text(false, true).matches("word").count(), 500);
    }

    #[test]
    fn ci_reports_have_the_same_fields() {
        let Outcome::Failure(problem) = failure().outcome("violated", "timeline\n") else {
            panic!("not a failure");
        };
        let text = failure().text(false, true);
        assert_eq!(problem.details.unwrap(), format!("timeline\n\n{text}"));
        let annotation = failure().annotation(String::new(), ("a", 1, 1), "timeline");
        assert_eq!(annotation.severity, Severity::Error);
        assert!(annotation.message.ends_with("Scope: 2 clients\n\ntimeline"));
        assert_eq!(annotation.command.unwrap(), "fencepost explore");
    }
}
