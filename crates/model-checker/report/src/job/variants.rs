//! The text report on the variants of a file of jobs.
//!
//! A *job* is a piece of code that is described in one line, such as `on request: lock; write row; unlock`. A *variant* is a named set
//! of settings in the file, together with the verdicts that the file expects. A *tone* selects the colour of a text. A *place* is a
//! tuple of a file, a line and a column.

use fencepost_check::job::JobCheck;
use fencepost_check::{Conclusion, Status};
use fencepost_document::wording::{counted, joined};
use fencepost_job_line::Harms;
use fencepost_output::colour::Tone;
use fencepost_output::terminal::wrapped;
use fencepost_trace::escape::printable;

use super::{JobCase, closing, scope, timeline, verdicts, warning};
use crate::closing::warning::paragraph;
use crate::options::ReportOptions;
use crate::tables::symbol_table::{margin, row_heading};

pub(crate) fn name(check: &JobCheck) -> String {
    check
        .plan
        .variant
        .clone()
        .unwrap_or_else(|| "as written".to_owned())
}

/// What a check says about its jobs, whatever the file expects: "violates lost-update", "safe with crash".
pub(crate) fn outcome(check: &JobCheck) -> (Tone, String) {
    let (plan, names) = (&check.plan, |harms: Harms| {
        joined(
            harms.iter().map(|harm| harm.name().to_owned()).collect(),
            "and",
        )
    });
    let faults = Vec::from_iter(
        plan.jobs
            .design
            .faults
            .iter()
            .map(|fault| fault.word().to_owned()),
    );
    match check.assessment.violated() {
        violated if !violated.is_empty() => (Tone::Bad, format!("violates {}", names(violated))),
        _ if plan.properties.is_empty() => (Tone::Caution, "nothing was checked".to_owned()),
        _ if check.assessment.proved != plan.properties || !plan.jobs.omissions.is_empty() => {
            (Tone::Caution, "undecided".to_owned())
        }
        _ if plan.asked_by_name => (
            Tone::Good,
            format!("no violation (checked only {})", names(plan.properties)),
        ),
        _ if faults.is_empty() => (Tone::Good, "safe without faults".to_owned()),
        _ => (Tone::Good, format!("safe with {}", joined(faults, "and"))),
    }
}

pub(crate) fn text(checks: &[JobCheck], options: &ReportOptions, verbose: bool) -> String {
    let (paint, plan) = (options.paint(), &checks[0].plan);
    // Among variants with the same conclusion, a failure that is caused only by warnings ranks lower.
    let worst = checks
        .iter()
        .max_by_key(|check| (check.conclusion(), !check.fails_by_warnings()))
        .unwrap_or(&checks[0]);
    let count = checks
        .iter()
        .filter(|check| closing::result_word(check) == closing::result_word(worst))
        .count();
    let heading = format!(
        "{}: {} in {count} of {}",
        plan.name,
        closing::result_word(worst),
        counted(checks.len(), "variant")
    );
    let tone = checks.iter().map(closing::tone).fold(Tone::Good, Ord::max);
    let mut report = paint.by_result(tone, &wrapped(&printable(&heading), "", "  ")) + "\n";
    report.extend(
        (!plan.summary.is_empty()).then(|| wrapped(&printable(&plan.summary), "", "  ") + "\n"),
    );
    report += "\n";
    let margin = margin(&Vec::from_iter(checks.iter().map(name)));
    for check in checks {
        let ((tone, outcome), indent) = (outcome(check), " ".repeat(margin));
        report += &row_heading(&name(check), margin);
        report += &(paint.by_result(tone, wrapped(&outcome, &indent, &indent).trim_start()) + "\n");
    }
    report += "\n";
    report.extend(
        warning::distinct(checks)
            .iter()
            .map(|(_, own)| paragraph(own.place.0, own.place.1, &printable(&own.message), options)),
    );
    let shown = checks
        .iter()
        .filter(|check| verbose || check.conclusion() != Conclusion::Holds);
    report + &String::from_iter(shown.map(|check| details(check, options, verbose)))
}

/// Lists the verdicts that keep a variant from passing, and draws its first unexpected counterexample. With `verbose`, it shows all
/// verdicts and all counterexamples.
fn details(check: &JobCheck, options: &ReportOptions, verbose: bool) -> String {
    let (paint, plan) = (options.paint(), &check.plan);
    let mut report = format!(
        "  {}: {}\n",
        paint.strong(&printable(&name(check))),
        paint.by_result(closing::tone(check), closing::result_word(check))
    );
    let line = |text: &str| wrapped(&printable(text), "    ", "    ") + "\n";
    report.extend(verdicts::empty_check(check).map(|message| line(&format!("error: {message}"))));
    for verdict in verdicts::problems(check) {
        let (number, hint) = match verdict.status {
            Status::Unexpected(expected) => (expected.line, String::new()),
            Status::Violated if plan.variant.is_none() => (
                plan.place().1,
                "; the file's own settings are checked because no variant is safe".to_owned(),
            ),
            Status::Violated => (
                plan.place().1,
                format!(
                    "; if that is intended, add {} = \"violated\" to the variant's `expect`",
                    verdict.harm.name()
                ),
            ),
            _ => (plan.place().1, String::new()),
        };
        report += &line(&format!(
            "{}:{number}: {}{hint}",
            plan.file.origin,
            verdicts::sentence(check, &verdict)
        ));
    }
    if verbose {
        report +=
            &(verdicts::table(check, paint) + &line(&format!("Scope: {}.", scope::text(check))));
    }
    let cases = Vec::from_iter(
        JobCase::first_failure(check)
            .filter(|_| !verbose)
            .into_iter()
            .chain(JobCase::all(check).filter(|_| verbose)),
    );
    report
        + "\n"
        + &String::from_iter(
            cases
                .iter()
                .map(|case| timeline::with_cause(&case.story, options)),
        )
}
