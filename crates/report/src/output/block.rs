//! The closing block of `check`, `margin`, `test` and `audit`, as text, as a JUnit outcome and as a GitHub annotation.

use fencepost_check::Conclusion;
use fencepost_trace::escape::printable;

use crate::output::annotation::{Annotation, Severity};
use crate::output::colour::{Paint, Tone};
use crate::output::options::wrapped;
use crate::output::terminal::{WIDTH, with_width};
use crate::output::test_suite::{Outcome, Problem};

/// The label of a result that neither passes nor fails.
pub const MEASURED: &str = "MARGIN";

const WARNING: &str = "Warning";
const MAX_ROWS: usize = 18;
/// The position of `Fix` among the fields.
const FIX: usize = 3;
const INDENT: &str = "        ";
const OMISSION: &str = "… (--verbose shows the rest)";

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
    /// The lines of the checked jobs, for a reader who has not seen the command.
    pub jobs: Vec<String>,
    pub cause: Vec<String>,
    /// A checked remedy, a defect's usual repair, or why there is none.
    pub fix: Vec<String>,
    /// What a pass or a fix of jobs requires of the real system.
    pub needs: Vec<String>,
    /// Questions that only the user can answer, each with the lines for a yes.
    pub questions: Vec<String>,
    /// What the counterexample's schedule does with the fix, or in another variant.
    pub replay: Vec<String>,
    /// Which faults lose the lock that is named beside jobs.
    pub lock: Vec<String>,
    pub warnings: Vec<String>,
    /// What the result covers, the most important first.
    pub scope: Vec<String>,
    /// Commands, which are never cut.
    pub next: Vec<String>,
    /// The items of other fields that are to be pasted, and so are never wrapped.
    pub pasted: Vec<String>,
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
                Conclusion::Mistaken => "ERROR",
            },
            result: result.into(),
            jobs: Vec::new(),
            cause: Vec::new(),
            lock: Vec::new(),
            fix: Vec::new(),
            needs: Vec::new(),
            questions: Vec::new(),
            replay: Vec::new(),
            warnings: Vec::new(),
            scope: Vec::new(),
            next: Vec::new(),
            pasted: Vec::new(),
        }
    }

    /// The label and the items of each field of prose, in the order in which every format shows them.
    pub(crate) fn fields(&self) -> [(&'static str, &[String]); 10] {
        [
            (self.label, std::slice::from_ref(&self.result)),
            ("Job", &self.jobs),
            ("Cause", &self.cause),
            ("Fix", &self.fix),
            ("Needs", &self.needs),
            ("Or", &self.questions),
            ("Replay", &self.replay),
            ("Lock", &self.lock),
            (WARNING, &self.warnings),
            ("Scope", &self.scope),
        ]
    }

    /// Unless `verbose`, the longest fields are cut until the block has 18 rows in a pipe. A narrow terminal
    /// gets the same words in more rows.
    pub fn text(&self, color: bool, verbose: bool) -> String {
        self.text_within(color, (!verbose).then_some(MAX_ROWS))
    }

    /// Likewise, for another number of rows.
    pub(crate) fn text_within(&self, color: bool, max_rows: Option<usize>) -> String {
        let paint = Paint { color };
        let mut fields = self.fields().map(|(_, items)| items.to_vec());
        let next: Vec<_> = self.next.iter().map(|it| printable(it)).collect();
        if let Some(max_rows) = max_rows {
            let height = |it: &String| (INDENT.len() + it.chars().count()).div_ceil(WIDTH);
            let taken = next.iter().map(height).sum();
            with_width(WIDTH, || {
                self.shorten(&mut fields, max_rows.saturating_sub(taken));
            });
        }
        let fields = fields.map(|items| self.rows(&items));
        let mut text = String::new();
        let labels = self.fields().map(|(label, _)| label).into_iter();
        for (label, rows) in labels.chain(["Next"]).zip(fields.into_iter().chain([next])) {
            if rows.is_empty() {
                continue;
            }
            text += &match label == self.label && label != MEASURED {
                true => paint.by_result(self.tone, label),
                false => paint.strong(label),
            };
            match label.len() < INDENT.len() {
                true => text += &INDENT[label.len()..],
                false => text += &format!("\n{INDENT}"),
            }
            text += &(rows.join(&format!("\n{INDENT}")) + "\n");
        }
        text
    }

    /// Wrapped to fit beside the labels.
    fn rows(&self, items: &[String]) -> Vec<String> {
        let text = |item: &String| {
            if self.pasted.contains(item) {
                printable(item)
            } else {
                wrapped(&printable(item), INDENT, INDENT)
            }
        };
        let texts = Vec::from_iter(items.iter().map(text));
        let lines = texts.iter().flat_map(|it| it.lines()).map(str::trim_start);
        Vec::from_iter(lines.filter(|it| !it.is_empty()).map(str::to_owned))
    }

    /// Each field keeps at least its first row, and says that it was cut.
    fn shorten(&self, fields: &mut [Vec<String>], room: usize) {
        let mut heights = Vec::from_iter(fields.iter().map(|it| self.rows(it).len()));
        // Half of a fix cannot be carried out.
        let fix = std::mem::take(&mut heights[FIX]).min(MAX_ROWS / 2);
        while heights.iter().sum::<usize>() + fix > room
            && let Some(highest) = heights.iter_mut().max().filter(|it| **it > 2)
        {
            *highest -= 1;
        }
        let others: usize = heights.iter().sum();
        heights[FIX] = room.saturating_sub(others).max(2);
        for (items, height) in fields.iter_mut().zip(heights) {
            if self.rows(items).len() > height {
                let mut left = height - 1;
                for item in items.iter_mut() {
                    let mut kept = self.rows(std::slice::from_ref(item));
                    kept.truncate(left);
                    left -= kept.len();
                    *item = kept.join(" ");
                }
                items.push(OMISSION.to_owned());
            }
        }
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
            Conclusion::Unknown | Conclusion::Mistaken => Outcome::Error(problem()),
        }
    }

    /// An error for a failure, and otherwise a warning. The evidence comes last, because GitHub cuts long messages.
    pub fn annotation<'a>(
        &self,
        title: String,
        place: (&'a str, usize, usize),
        evidence: &str,
    ) -> Annotation<'a> {
        Annotation {
            severity: match self.conclusion {
                Conclusion::Fails | Conclusion::Mistaken => Severity::Error,
                Conclusion::Holds | Conclusion::Unknown => Severity::Warning,
            },
            place,
            title,
            message: paragraphs([&self.result, &self.details(), evidence]),
            command: self.next.first().cloned(),
        }
    }

    /// The fields after the result that are not empty. In CI, each warning has an entry of its own.
    pub(crate) fn detail_fields(&self) -> impl Iterator<Item = (&'static str, &[String])> {
        let fields = self.fields().into_iter().skip(1);
        fields.filter(|(label, items)| *label != WARNING && !items.is_empty())
    }

    /// One unwrapped line for each item of the fields after the result.
    fn details(&self) -> String {
        self.detail_fields()
            .map(|(label, items)| format!("{label}: {}\n", items.join("\n")))
            .collect()
    }
}

/// The result in the first line of a report, such as "FAILED" or "as expected".
pub(crate) fn word_of_result(
    conclusion: Conclusion,
    checks_expectations: bool,
    fails_by_warnings: bool,
) -> &'static str {
    match (conclusion, checks_expectations) {
        _ if fails_by_warnings => "FAILED BY WARNINGS",
        (Conclusion::Holds, true) => "as expected",
        (Conclusion::Holds, false) => "passed",
        (Conclusion::Fails, true) => "NOT AS EXPECTED",
        (Conclusion::Fails, false) => "FAILED",
        (Conclusion::Unknown, _) => "UNKNOWN",
        (Conclusion::Mistaken, _) => "MODEL ERROR",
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
        Block {
            cause: vec!["A pauses.".to_owned(), "B\u{1b} writes.".to_owned()],
            scope: vec!["2 clients".to_owned()],
            next: vec!["fencepost explore".to_owned()],
            ..Block::new(Conclusion::Fails, "lost-update")
        }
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
        block.cause = vec!["word ".repeat(500)];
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
