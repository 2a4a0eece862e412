//! Writes a report as JUnit XML, with a test case for each property. The XML is written by hand, because a library for it would
//! add a dozen crates to every user's build.

use std::path::Path;

use fencepost_escape::markup;

use crate::error::Error;
use crate::report::{Report, Verdict};

struct Case<'a> {
    name: &'a str,
    /// The XML element inside the test case: `system-out` if the property passes, `failure` if it is violated, and otherwise
    /// `error`.
    element: &'static str,
    message: &'a str,
    details: String,
}

/// Returns an error if `file` is an existing source file, judged by its extension. A wrong tab completion in the shell must not
/// overwrite a file of the user's project.
pub(super) fn require_no_source(file: &Path) -> Result<(), Error> {
    let existing = file.canonicalize().unwrap_or_default();
    let extension = existing.extension().unwrap_or_default();
    if ["rs", "toml", "lock"]
        .iter()
        .any(|source| extension.eq_ignore_ascii_case(source))
    {
        return Err(Error(format!(
            "cannot write {file:?}: that would overwrite a source file; give it another name"
        )));
    }
    Ok(())
}

pub(super) fn xml(suite: &str, result: &Result<Report, Error>) -> String {
    let (suite, cases) = (markup(suite), cases(result));
    let count = |element| cases.iter().filter(|it| it.element == element).count();
    let (tests, failures, errors) = (cases.len(), count("failure"), count("error"));
    let totals =
        format!(r#"name="{suite}" tests="{tests}" failures="{failures}" errors="{errors}""#);
    let mut xml = format!(
        "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuites {totals}>\n<testsuite {totals}>\n"
    );
    for case in &cases {
        let (name, element) = (markup(case.name), case.element);
        xml += &format!(r#"<testcase name="{name}" classname="{suite}"><{element}"#);
        if element != "system-out" {
            xml += &format!(r#" message="{}""#, markup(case.message));
        }
        let details: String = case.details.lines().map(|it| markup(it) + "\n").collect();
        xml += &format!(">{details}</{element}></testcase>\n");
    }
    xml + "</testsuite>\n</testsuites>\n"
}

/// One test case for each property, or a single test case with the error if the system could not be checked.
fn cases(result: &Result<Report, Error>) -> Vec<Case<'_>> {
    let report = match result {
        Ok(report) => report,
        Err(error) => {
            return vec![Case {
                name: "system",
                element: "error",
                message: "the system cannot be checked",
                details: error.to_string(),
            }];
        }
    };
    let cases = report.entries.iter().map(|entry| {
        let timeline = entry
            .execution
            .as_ref()
            .map_or("", |execution| &execution.timeline);
        Case {
            name: &entry.name,
            element: match entry.verdict {
                _ if entry.passes() => "system-out",
                Verdict::Violated => "failure",
                _ => "error",
            },
            message: &entry.summary,
            details: format!("{}\n{timeline}\n{}", entry.summary, report.assumptions),
        }
    });
    cases.collect()
}
