//! The text report of `check`: verdicts, search statistics, assumptions and counterexamples.

use std::fmt::Write as _;

pub use super::summary::summary;
use crate::report::assumptions::Assumptions;
use crate::report::finding::findings;
pub(in crate::report) use crate::report::property_table::{meaning, verdict_columns};
use fencepost_language::document::wording::{counted, grouped};
use fencepost_loader::Model;
use fencepost_search::{Cause, Failure, Stop, Verdict};
use fencepost_semantics::interpreter::Product;
use fencepost_semantics::property::PropertySet;
use fencepost_trace::escape::printable;
use fencepost_trace::{Trace, capital};

use crate::check::{
    CheckPlan, CheckResult, Conclusion, Criterion, PropertyResult, RuntimeError, Status,
};
use crate::report::options::{ReportOptions, wrapped};
use crate::report::verdict::{VERDICTS, names_by};
use crate::report::{clients, coverage, property_table, searches, variant_table, verdict, warning};

/// One configuration. If it is checked against expectations, only unexpected counterexamples are shown, and the
/// warnings about its code are left to the caller.
pub(in crate::report) fn configuration(
    check: &CheckResult,
    options: &ReportOptions,
    verbose: bool,
) -> String {
    if let Some(error) = check.error.as_ref() {
        return model_error(check, error, options);
    }
    let (mut text, indent) = match check.plan.checks_expectations() {
        true => (variant_report(check, options, verbose), "    "),
        false => (detailed_report(check, options, verbose), ""),
    };
    if let Some(message) = check.empty_check() {
        let message = wrapped(&format!("error: {message}"), indent, indent);
        let _ = writeln!(text, "\n{}", options.paint().bad(&message));
    }
    text
}

/// Renders all checks and the summary.
#[must_use]
pub fn report(checks: &[CheckResult], options: &ReportOptions) -> String {
    models(checks, options, false) + &summary(checks, options)
}

/// Renders the checks model by model, without the summary.
#[must_use]
pub fn models(checks: &[CheckResult], options: &ReportOptions, verbose: bool) -> String {
    let all: Vec<_> = checks.iter().collect();
    let models = all.chunk_by(|one, next| {
        one.plan.origin == next.plan.origin
            && one.plan.checks_expectations()
            && next.plan.checks_expectations()
    });
    let reports = models.map(|model| match model[0].plan.checks_expectations() {
        true => variants(model, options, verbose),
        false => configuration(model[0], options, verbose),
    });
    reports.collect::<Vec<_>>().join("\n")
}

/// The result, the table, and details of the variants that need attention.
fn variants(variants: &[&CheckResult], options: &ReportOptions, verbose: bool) -> String {
    let plan = &variants[0].plan;
    let worst = variants
        .iter()
        .map(|it| it.conclusion())
        .fold(Conclusion::Holds, Ord::max);
    let count = variants
        .iter()
        .filter(|it| it.conclusion() == worst)
        .count();
    let result = format!(
        "{}: {} in {count} of {}",
        plan.name,
        result_word(plan, worst),
        counted(variants.len(), "variant")
    );
    let mut text = options
        .paint()
        .by_result(worst, &wrapped(&printable(&result), "", "  "))
        + "\n";
    if !plan.summary.is_empty() {
        let _ = writeln!(text, "{}", wrapped(&printable(&plan.summary), "", ""));
    }
    let _ = writeln!(
        text,
        "\n{}",
        variant_table::render(variants, options.paint())
    );
    text += &warning::about_code(variants, options);
    for variant in variants {
        let has_warning = variant.rows().any(PropertyResult::is_warning);
        if verbose || has_warning || variant.conclusion() != Conclusion::Holds {
            text += &configuration(variant, options, verbose);
        }
    }
    text
}

fn result_word(plan: &CheckPlan, conclusion: Conclusion) -> &'static str {
    match (conclusion, plan.checks_expectations()) {
        (Conclusion::Holds, true) => "as expected",
        (Conclusion::Holds, false) => "passed",
        (Conclusion::Fails, true) => "NOT AS EXPECTED",
        (Conclusion::Fails, false) => "FAILED",
        (Conclusion::Unknown, _) => "UNKNOWN",
        (Conclusion::Mistaken, _) => "MODEL ERROR",
    }
}

/// "FAILED (violated: lost-update)". A pass lists what qualifies it.
pub(in crate::report) fn result(check: &CheckResult) -> String {
    let conclusion = check.conclusion();
    let has_passed = conclusion == Conclusion::Holds;
    let mut text = result_word(&check.plan, conclusion).to_owned();
    if check.empty_check().is_some() {
        return text + " (empty check)";
    }
    if has_passed && !check.bounds().is_empty() {
        text += " within bounds";
    }
    let mut reasons = names_by(check, |row| match (row.status, &row.verdict) {
        (Status::Finding | Status::Note, Verdict::Violated(_)) => {
            has_passed.then_some("tolerated violations")
        }
        (_, Verdict::Violated(_) | Verdict::Unknown(_)) => Some(row.word()),
        (Status::Note, _) if row.verdict.is_proof() => has_passed.then_some(row.word()),
        (status, _) if status.is_failure() => Some(row.word()),
        _ => row.vacuity().map(|_| "vacuous"),
    });
    if has_passed && let Some(count) = check.rows().find_map(PropertyResult::only_proved_for) {
        reasons.push(format!(
            "some proofs are only for {}",
            counted(count, "client")
        ));
    }
    if !reasons.is_empty() {
        let _ = write!(text, " ({})", reasons.join("; "));
    }
    text
}

/// The message for a failed search, including the path to a model error or panic.
#[must_use]
pub fn failure(failure: &Failure, model: &Model) -> String {
    match failure.cause {
        Cause::World => format!(
            "error: the checker panicked: {}\n  the path that led to it: {}\n  this is a bug in fencepost, not of the model; please report it with the model",
            failure.message,
            path(failure, model).join(", ")
        ),
        _ => match RuntimeError::of(failure, model) {
            Some(error) => error.render(false),
            None => format!("error: {failure}"),
        },
    }
}

fn model_error(check: &CheckResult, error: &RuntimeError, options: &ReportOptions) -> String {
    let paint = options.paint();
    let heading = match check.plan.criterion {
        Criterion::Expectations(_) => {
            let variant = check.plan.variant.as_deref().unwrap_or("as written");
            let variant = paint.strong(&printable(variant));
            format!("  {variant}: {}", paint.bad("MODEL ERROR"))
        }
        Criterion::Deciding(_) => paint.bad(&format!("{}: MODEL ERROR", title(check))),
    };
    format!("{heading}\n\n{}\n", error.render(options.color))
}

/// "study-guide, variant fenced".
fn title(check: &CheckResult) -> String {
    let variant = check.plan.variant.as_ref();
    let variant = variant.map(|name| format!(", variant {name}"));
    printable(&format!(
        "{}{}",
        check.plan.name,
        variant.unwrap_or_default()
    ))
}

fn path(failure: &Failure, model: &Model) -> Vec<String> {
    let product = Product::new(&model.program, PropertySet::EMPTY);
    let trace = Trace::of_choices(&product, &failure.choices, None);
    trace
        .episodes()
        .into_iter()
        .map(|it| trace.describe_with_time(it))
        .collect()
}

fn variant_report(check: &CheckResult, options: &ReportOptions, verbose: bool) -> String {
    let (plan, conclusion) = (&check.plan, check.conclusion());
    let variant = options
        .paint()
        .strong(&printable(plan.variant.as_deref().unwrap_or("as written")));
    let mark = options
        .paint()
        .by_result(conclusion, result_word(plan, conclusion));
    let mut text = format!("  {variant}: {mark} ({})\n", statistics(check));
    let mut lines = Vec::new();
    if verbose {
        for (word, _) in VERDICTS {
            lines.extend(names_by(check, |row| {
                (row.word() == word)
                    .then(|| verdict::qualified(row).unwrap_or_else(|| word.to_owned()))
            }));
        }
        lines.push(format!(
            "assumptions: {}",
            Assumptions::of_configuration(check)
        ));
        lines.extend(searches::lines(check));
        lines.extend(coverage::lines(check));
    }
    if let Some(limit) = check.cut_off() {
        lines.push(format!("cut off by {limit}"));
    } else if check.rows().any(|row| row.status == Status::Unknown) {
        lines.push("to accept this, expect \"unknown\" in the variant".to_owned());
    }
    text.extend(
        lines
            .iter()
            .map(|line| wrapped(line, "    ", "      ") + "\n"),
    );
    text.extend(
        check
            .rows()
            .filter_map(|row| unexpected_verdict(row, options)),
    );
    text += &findings(check, |row| row.status.is_failure(), options, verbose);
    text + &warning::section(check, options) + &missing_expectations(check, options)
}

/// A ready-to-paste `expect` table, if the variant's is incomplete.
fn missing_expectations(check: &CheckResult, options: &ReportOptions) -> String {
    let missing = check
        .rows()
        .filter(|row| row.status == Status::NoExpectation)
        .count();
    if missing == 0 {
        return String::new();
    }
    let paint = options.paint();
    let sentence = format!(
        "{}:{}: the variant has no expectation for {missing} {}. If the verdicts are right, \
         add this to the variant:",
        printable(&check.plan.origin),
        check.plan.line,
        if missing == 1 {
            "property"
        } else {
            "properties"
        },
    );
    let known = check
        .rows()
        .filter(|row| !matches!(row.verdict, Verdict::Unknown(_)) && !row.is_warning());
    let lines = known.map(|row| {
        let name = row.name();
        format!("{name:<18} = \"{}\"\n", row.word())
    });
    format!(
        "\n    {}\n\n[variant.expect]\n{}\n",
        paint.bad(&wrapped(&sentence, "", "    ")),
        lines.collect::<String>()
    )
}

/// `missing_expectations` and the table report the other failures.
fn unexpected_verdict(row: &PropertyResult, options: &ReportOptions) -> Option<String> {
    let Status::Unexpected(expected) = row.status else {
        return None;
    };
    let origin = printable(&row.plan.origin);
    let sentence = format!("{origin}:{}: {}", expected.line, verdict::sentence(row));
    Some(format!(
        "    {}\n",
        options.paint().bad(&wrapped(&sentence, "", "    "))
    ))
}

fn detailed_report(check: &CheckResult, options: &ReportOptions, verbose: bool) -> String {
    let result = wrapped(&format!("{}: {}", title(check), result(check)), "", "  ");
    let mut text = options.paint().by_result(check.conclusion(), &result) + "\n\n";
    // An empty check has nothing else to show, and the details give its cause.
    let verbose = verbose || check.empty_check().is_some();
    text += &property_table::render(check, options.paint(), verbose);
    text += &warning::about_code(&[check], options);
    text += &warning::section(check, options);
    let _ = writeln!(text, "\n{}", wrapped(&search_summary(check), "", ""));
    text.extend(clients::summary(check).map(|it| wrapped(&it, "", "") + "\n"));
    if verbose {
        text.extend(
            searches::lines(check)
                .iter()
                .map(|it| wrapped(it, "  ", "    ") + "\n"),
        );
        let model = format!("Model: {}.", check.plan.model.line());
        let _ = writeln!(text, "{}", wrapped(&model, "", "  "));
    }
    let mut assumptions = Assumptions::of_configuration(check);
    // More faults cannot remove a counterexample.
    if !verbose && check.rows().all(|it| it.verdict.counterexample().is_some()) {
        assumptions.faults_off.clear();
    }
    let assumptions = format!("Assumptions: {assumptions}.");
    let _ = writeln!(text, "{}", wrapped(&assumptions, "", "  "));
    text += &never_taken(check, verbose);
    text + &findings(check, |_| true, options, verbose)
}

fn never_taken(check: &CheckResult, verbose: bool) -> String {
    let lines = coverage::lines(check);
    if lines.is_empty() {
        return String::new();
    }
    let clients = counted(check.plan.model.program.clients.len(), "client");
    let heading = match check.any_clients {
        Some(_) => format!("Never taken with {clients}"),
        None => "Never taken in any schedule".to_owned(),
    };
    if !verbose {
        return format!(
            "{heading}: code on {} (--verbose shows where).\n",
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
    let statistics = capital(&format!("{reduced}{}", statistics(check)));
    format!("{}. {statistics}.", covered(check))
}

/// The scope of the search and hence of its verdicts, without a full stop.
pub(in crate::report) fn covered(check: &CheckResult) -> String {
    if let Some(error) = check.error.as_ref() {
        return format!("Model error: {}", error.error.title());
    }
    let bounds = check.bounds();
    match check.cut_off() {
        Some(limit)
            if check
                .searches
                .iter()
                .any(|it| !it.found.finished.is_empty() && it.found.limit().is_some()) =>
        {
            let within = bounds.iter().map(|bound| format!("; bound: {bound}"));
            format!(
                "CUT OFF by {limit} after safety was decided: other properties without a counterexample are unknown{}",
                within.collect::<String>()
            )
        }
        Some(limit) => format!(
            "CUT OFF by {limit}: some states were not visited, so properties without a \
             counterexample are unknown"
        ),

        None if check.rows().next().is_none() => "No property was checked".to_string(),

        None if check
            .rows()
            .any(|row| matches!(row.verdict, Verdict::Unknown(_))) =>
        {
            let within = bounds.iter().map(|bound| format!("; bound: {bound}"));
            format!(
                "The search finished, but cannot decide the properties marked unknown{}",
                within.collect::<String>()
            )
        }

        None if check
            .searches
            .iter()
            .all(|it| it.found.stop == Stop::Answered) =>
        {
            let within = bounds.iter().map(|bound| format!("; bound: {bound}"));
            format!(
                "The search stopped when every property had its answer{}",
                within.collect::<String>()
            )
        }
        None if bounds.is_empty() => {
            "Every schedule was explored; the verdicts hold for executions of any length"
                .to_string()
        }
        None => format!(
            "Every schedule within the bounds was explored: {}; the verdicts hold within them",
            bounds.join(", ")
        ),
    }
}

/// Counts are approximate after a cut-off, because they depend on thread timing.
fn statistics(check: &CheckResult) -> String {
    let statistics = check.statistics();
    let searches = match check.searches.len() {
        _ if check.any_clients.is_some() => "in all, ".to_owned(),
        1 => String::new(),
        count => format!("{count} searches, "),
    };
    let about = if check.cut_off().is_some() {
        "about "
    } else {
        ""
    };
    let depth = match statistics.depth {
        0 if statistics.states > 1 => String::new(),
        depth => format!(", depth {}", grouped(depth)),
    };
    let (engine, state) = match check.plan.model.program.timing {
        Some(_) => ("zone engine: ", "zone"),
        None => ("", "state"),
    };
    format!(
        "{engine}{searches}{about}{}, {}{depth}, {:.2} s",
        counted(grouped(statistics.states), state),
        counted(grouped(statistics.transitions), "transition"),
        statistics.time.as_secs_f64()
    )
}
