//! Prints the first part of the text report on one configuration, which is a model with one variant and one set of overrides.
//!
//! This part has the heading, the verdicts and the counterexamples. The caller adds the tables of faults and the *closing block*, which
//! is the final summary with the result, the cause and the fix. `Detail` says how verbose this part is, and what follows it. An *empty
//! check* has nothing to check. Code is *never taken* if no execution reaches it.

use std::fmt::Write as _;

use fencepost_check::{CheckResult, Conclusion, Kind};
use fencepost_document::wording::counted;
use fencepost_output::terminal::wrapped;
use fencepost_trace::capital;

use super::parts::{empty_check, statistics, stored};
use crate::closing::headline::{result, title};
use crate::closing::outcome::tone_of_result;
use crate::closing::warning;
use crate::counterexample::finding::{Detail, findings};
use crate::options::ReportOptions;
use crate::scope::assumptions::Assumptions;
use crate::scope::{clients, coverage, reach, searches};
use crate::tables::property_table;

pub(crate) fn report(check: &CheckResult, options: &ReportOptions, detail: Detail) -> String {
    let title = title(&check.plan);
    if let Some(error) = check.model_error() {
        let heading = options.paint().bad(&format!("{title}: MODEL ERROR"));
        return format!("{heading}\n\n{}\n", error.render(options.color));
    }
    let heading = wrapped(&format!("{title}: {}", result(check)), "", "  ");
    let heading = options.paint().by_result(tone_of_result(check), &heading) + "\n";
    // An empty check has nothing else to show, and the details give its cause.
    let verbose = detail.is_verbose() || check.empty_check().is_some();
    let (verdicts, detail) = match (check.kind(), detail) {
        (Kind::Storage(_), Detail::BeforeBlock) if !verbose => {
            (warnings(check, options), Detail::BeforeTable)
        }
        (Kind::Storage(_), _) if !verbose => (warnings(check, options), detail),
        _ => (verdicts(check, options, detail, verbose), detail),
    };
    heading
        + &verdicts
        + &findings(check, |_| true, options, detail)
        + &empty_check(check, "", options)
}

/// The table of a storage takes the place of the verdicts, so only their warnings are left.
fn warnings(check: &CheckResult, options: &ReportOptions) -> String {
    warning::about_code(&[check], options) + &warning::lone_refusal(check, options)
}

/// The table of properties, the warnings, and what the searches have covered.
fn verdicts(check: &CheckResult, options: &ReportOptions, detail: Detail, verbose: bool) -> String {
    let mut text = format!(
        "\n{}",
        property_table::render(check, options.paint(), verbose)
    );
    if !verbose {
        text += &(wrapped(&rest_in_brief(check), "  ", "  ") + "\n");
        text += &meaning_of_tolerated(check);
        text += &never_taken(check, false);
    }
    text += &warning::about_code(&[check], options);
    text += &warning::section(check, options);
    // If the closing block says what the searches have covered, this part does not repeat it.
    let is_in_block = detail != Detail::Standalone && reach::has_bounds(check);
    let mut summary = Vec::new();
    if !is_in_block && (verbose || !reach::is_exhaustive(check)) {
        summary.push(reach::covered(check) + ".");
    }
    summary.extend(verbose.then(|| search_summary(check)));
    summary.extend(clients::summary(check));
    if !summary.is_empty() {
        let _ = writeln!(text, "\n{}", wrapped(&summary.join("\n"), "", ""));
    }
    if verbose {
        text.extend(
            searches::lines(check)
                .iter()
                .map(|it| wrapped(it, "  ", "    ") + "\n"),
        );
        let model = format!("Model: {}.", check.plan.model.line());
        let _ = writeln!(text, "{}", wrapped(&model, "", "  "));
        let assumptions = format!("Assumptions: {}.", Assumptions::of_configuration(check));
        let _ = writeln!(text, "{}", wrapped(&assumptions, "", "  "));
    }
    text.extend(verbose.then(|| never_taken(check, true)));
    text
}

/// "3,179 states, covering every execution. --verbose shows 8 more properties."
fn rest_in_brief(check: &CheckResult) -> String {
    let mut text = capital(&stored(check));
    if reach::is_exhaustive(check) {
        text += ", covering every execution";
    }
    let rest = check
        .properties()
        .filter(|row| !property_table::is_listed(check, row));
    match rest.count() {
        0 => text + ".",
        1 => text + ". --verbose shows 1 more property.",
        count => format!("{text}. --verbose shows {count} more properties."),
    }
}

/// Defines the verdict "tolerated", if the short table of properties or the headline of a pass has that word.
fn meaning_of_tolerated(check: &CheckResult) -> String {
    let has_passed = check.conclusion() == Conclusion::Holds;
    let is_shown = check
        .properties()
        .any(|row| row.is_tolerated() && (has_passed || property_table::is_listed(check, row)));
    if !is_shown {
        return String::new();
    }
    let meaning = "\"tolerated\" means that the violation can happen, but does not fail the check.\n\
         It is harmless here, you or the model file accept it, or the model does not require it.";
    wrapped(meaning, "  ", "  ") + "\n"
}

fn never_taken(check: &CheckResult, verbose: bool) -> String {
    let lines = coverage::lines(check);
    if lines.is_empty() {
        return String::new();
    }
    let clients = counted(check.plan.model.program.clients.len(), "client");
    let heading = match check.any_clients.as_ref() {
        Some(_) => format!("Never taken with {clients}"),
        None => "Never taken in any execution".to_owned(),
    };
    if !verbose {
        return format!(
            "  {heading}: code on {} (--verbose shows where).\n",
            counted(lines.len(), "line")
        );
    }
    let lines = lines.iter().map(|line| wrapped(line, "  ", "    ") + "\n");
    format!("{heading}:\n{}", lines.collect::<String>())
}

fn search_summary(check: &CheckResult) -> String {
    let reduced = "Symmetry reduction: on; ";
    let reduced = if check.statistics().is_reduced {
        reduced
    } else {
        ""
    };
    capital(&format!("{reduced}{}.", statistics(check)))
}
