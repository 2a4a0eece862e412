//! Builds the closing blocks of `fencepost test`: one block for the text report, and one for each case of a CI report.
//!
//! A *closing block* is the summary at the end of a report, with the result and fields such as `Cause`, `Fix` and `Next`. A *case* is
//! the result for one property, or for one of the user's checks of an application.

use std::time::Duration;

use fencepost_output::Conclusion;
use fencepost_output::annotation::{Annotation, Severity};
use fencepost_output::block::{Block, Field};
use fencepost_output::colour::Paint;
use fencepost_output::test_suite::{self, Suite};

use crate::{Diagnosis, Report, Status};

/// Renders the text report. `without_timeout` is the user's command without `--timeout`, which is suggested if the search timed out.
pub fn text(report: &Report, without_timeout: &str, color: bool, verbose: bool) -> String {
    let mut block = block(report.status(), report.result(), &report.diagnoses());
    let (body, hint) = if verbose {
        (report.text(), "")
    } else {
        (report.brief_text(), " --verbose lists all bounds.")
    };
    block.add(Field::Scope, [report.scope() + hint]);
    if report.is_of_one_schedule() {
        // The field `Next` would only repeat the user's own command.
        block.next.clear();
    }
    if report.has_timed_out() && report.status() == Status::Unknown {
        block.next.push(without_timeout.to_owned());
    }
    let (first, rest) = body.split_once('\n').unwrap_or((&body, ""));
    let first = Paint { color }.by_result(block.conclusion, first);
    format!(
        "{first}\n{}\n\n{}",
        rest.trim_end(),
        block.text(color, verbose)
    )
}

fn block(status: Status, result: String, diagnoses: &[Diagnosis]) -> Block {
    let conclusion = match status {
        Status::Passed => Conclusion::Holds,
        Status::Unknown => Conclusion::Unknown,
        Status::Failed => Conclusion::Fails,
    };
    let mut block = Block::new(conclusion, result);
    let mut fixes = Vec::new();
    for diagnosis in diagnoses {
        // A text that applies to all diagnoses needs no name in front of it.
        let item = |text: &String, is_shared: bool| {
            if is_shared {
                text.clone()
            } else {
                format!("{}: {text}", diagnosis.name)
            }
        };
        let shares_repair = diagnoses.iter().all(|it| it.repair == diagnosis.repair);
        block.add(Field::Cause, [item(&diagnosis.cause, diagnoses.len() == 1)]);
        fixes.extend(diagnosis.repair.iter().map(|it| item(it, shares_repair)));
    }
    fixes.dedup();
    block.add(Field::Fix, fixes);
    block
        .next
        .extend(diagnoses.first().map(|it| it.command.clone()));
    block
}

/// One property or check.
pub struct Case {
    name: &'static str,
    verdict: &'static str,
    block: Block,
    evidence: String,
    /// The line of the property or check in the expectations file, or else in the application file.
    pub line: Option<usize>,
}

impl Case {
    /// The cases of a test, in report order.
    pub fn all(report: &Report) -> Vec<Case> {
        let case = |case: crate::Case| {
            let diagnosis = report.diagnosis_of(&case);
            Case {
                name: case.name,
                verdict: case.verdict,
                block: block(case.status, case.summary, diagnosis.as_slice()),
                evidence: diagnosis.map(|it| it.timeline).unwrap_or_default(),
                line: case.line,
            }
        };
        report.cases().into_iter().map(case).collect()
    }

    /// The only case of a test that could not run.
    pub fn of_error(error: &str) -> Case {
        Case {
            name: "setup",
            verdict: "error",
            block: Block::new(
                Conclusion::ModelError,
                error.lines().next().unwrap_or_default(),
            ),
            evidence: error.to_owned(),
            line: None,
        }
    }

    /// Returns a GitHub annotation with the severity of an error, or `None` if the case passes.
    pub fn annotation<'a>(&self, file: &'a str, line: usize) -> Option<Annotation<'a>> {
        let title = format!("{}: {}", self.name, self.verdict);
        (self.block.conclusion != Conclusion::Holds).then(|| Annotation {
            severity: Severity::Error,
            ..self
                .block
                .annotation(title, (file, line, 1), &self.evidence)
        })
    }
}

/// The cases for JUnit.
pub fn suite(name: String, cases: &[Case], time: Duration) -> Suite {
    let case = |case: &Case| test_suite::Case {
        class: name.replace('.', "_"),
        name: case.name.to_owned(),
        time: None,
        outcome: case.block.outcome(case.verdict, &case.evidence),
    };
    let cases = cases.iter().map(case).collect();
    Suite {
        name,
        time,
        cases,
        output: None,
    }
}
