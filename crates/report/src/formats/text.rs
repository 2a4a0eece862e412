//! The text report of `check`: verdicts, search statistics, assumptions and counterexamples.

use std::fmt::Write as _;

use fencepost_check::{
    CheckResult, Conclusion, PropertyResult, RuntimeError, Status, describe_path,
};
use fencepost_document::wording::{counted, grouped};
use fencepost_loader::{IgnoredOption, Model, PartialOption};
use fencepost_search::{Cause, Failure, Verdict};
use fencepost_semantics::interpreter::Product;
use fencepost_semantics::property::CheckSet;
use fencepost_trace::escape::printable;
use fencepost_trace::{Trace, capital};

use crate::closing::answer::Answer;
use crate::closing::configuration::covered;
use crate::closing::outcome::tone_of_result;
use crate::closing::verdict::{VERDICTS, names_by};
use crate::closing::{configuration, omissions, verdict, warning};
use crate::counterexample::finding::{Detail, findings};
use crate::output::block::word_of_result;
use crate::output::colour::{Paint, Tone};
use crate::output::options::{ReportOptions, wrapped};
use crate::scope::assumptions::Assumptions;
use crate::scope::{clients, coverage, searches};
use crate::tables::fault_table::Table;
use crate::tables::{property_table, variant_list, variant_table};
use crate::{Results, storage};

pub use crate::closing::summary::summary;

/// One configuration. If it is checked against expectations, only unexpected counterexamples are shown, and the
/// warnings about its code are left to the caller.
pub(crate) fn configuration(check: &CheckResult, options: &ReportOptions, verbose: bool) -> String {
    match check.plan.checks_expectations() {
        true if verbose => body(check, options, Detail::Verbose),
        true => body(check, options, Detail::Standalone),
        false => models(std::slice::from_ref(check), options, verbose),
    }
}

/// [`configuration`] without its closing block.
pub(crate) fn body(check: &CheckResult, options: &ReportOptions, detail: Detail) -> String {
    if let Some(error) = check.model_error() {
        return model_error(check, error, options);
    }
    let (mut text, indent) = match check.plan.checks_expectations() {
        true => (variant_report(check, options, detail), "    "),
        false => (detailed_report(check, options, detail), ""),
    };
    if let Some(message) = check.empty_check() {
        let message = wrapped(&format!("error: {message}"), indent, indent);
        let _ = writeln!(text, "\n{}", options.paint().bad(&message));
    }
    text
}

/// Renders the checks model by model, without the summary.
#[must_use]
pub fn models(checks: &[CheckResult], options: &ReportOptions, verbose: bool) -> String {
    let models = checks.chunk_by(|one, next| {
        one.plan.origin == next.plan.origin
            && one.plan.checks_expectations()
            && next.plan.checks_expectations()
    });
    let reports = models.map(|it| {
        it[0].early_table().map(early_table).unwrap_or_default()
            + &verdicts(it, it.len() == checks.len(), options, verbose)
            + &advice(it, options, verbose)
    });
    reports.collect::<Vec<_>>().join("\n")
}

/// The table of a storage that is known before the verdicts. It claims no pass, because the work may still get stuck.
pub fn early_table(early: &CheckResult) -> String {
    let heading = format!("{}: what each single fault does to the data", title(early));
    let table = storage::table::of(early).map(|table| table.text());
    let outlook = "The table is not the whole result. The configured faults are checked next, and the check can still fail if the work gets stuck.";
    format!(
        "{}\n\n{}{}\n\n",
        wrapped(&heading, "", "  "),
        table.unwrap_or_default(),
        wrapped(outlook, "", "")
    )
}

/// The main part of a model's report, with its counterexamples. That of a single configuration does not
/// depend on the search for a fix.
pub fn verdicts(
    model: &[CheckResult],
    is_only_model: bool,
    options: &ReportOptions,
    verbose: bool,
) -> String {
    omissions::text(Results::of_models(model), options.color)
        + &match model[0].plan.checks_expectations() {
            true => variants(&Vec::from_iter(model), is_only_model, options, verbose),
            false if verbose => body(&model[0], options, Detail::Verbose),
            false => body(&model[0], options, Detail::BeforeBlock),
        }
}

/// The rest: the faults that were tried, the work, and the closing block of a single configuration.
pub fn advice(model: &[CheckResult], options: &ReportOptions, verbose: bool) -> String {
    let tables = model
        .iter()
        .filter_map(|it| Table::of(it, &options.invocation));
    let mut tables = String::from_iter(tables.map(|it| it.text(options) + "\n"));
    let table_of = |check| storage::table::of(check).map(|table| table.text());
    // The early table is printed again only if a harm with the configured faults has added to it.
    let printed = model[0].early_table().and_then(table_of);
    tables.extend(table_of(&model[0]).filter(|table| printed.as_ref() != Some(table)));
    tables.extend(verbose.then(|| searches::summary(model) + "\n"));
    if model[0].plan.checks_expectations() {
        return tables;
    }
    let block = configuration::of_configuration(&model[0], &options.invocation, verbose);
    format!("\n{tables}{}", block.text(options.color, verbose))
}

/// "as expected in 9 of 9 variants", and its tone.
fn expectations(variants: &[&CheckResult]) -> (Tone, String) {
    let severity = |it: &CheckResult| (it.conclusion(), !it.fails_by_warnings());
    let worst = variants.iter().max_by_key(|it| severity(it));
    let worst = worst.unwrap_or(&variants[0]);
    let count = variants
        .iter()
        .filter(|it| severity(it) == severity(worst))
        .count();
    let mut result = format!(
        "{} in {count} of {}",
        result_word(worst),
        counted(variants.len(), "variant")
    );
    if let Some(faults) = crate::closing::pass::untried_in_all(variants.iter().copied()) {
        result += &format!(", without {faults}");
    }
    let tones = variants.iter().map(|it| tone_of_result(it));
    (tones.fold(Tone::Good, Ord::max), result)
}

/// What breaks the lock and what repairs it. The expectations come first only if they decide the exit code.
fn opening(variants: &[&CheckResult], is_only_model: bool, paint: Paint, verbose: bool) -> String {
    let paragraph = |text: &str| wrapped(&printable(text), "", "  ");
    let painted = |tone: Tone, text: &str| paint.by_result(tone, &paragraph(text));
    let (plan, answer) = (&variants[0].plan, Answer::new(variants, is_only_model));
    let (tone, expectations) = expectations(variants);
    let mut lines = Vec::new();
    let summary = (!plan.summary.is_empty()).then(|| paragraph(&plan.summary));
    if variants
        .iter()
        .all(|it| it.conclusion() == Conclusion::Holds)
    {
        lines.push(painted(
            answer.tone,
            &format!("{}: {}", plan.name, answer.headline),
        ));
        // The list of variants has the other faults, but the table of `--verbose` does not.
        let others = answer.other_triggers.iter().filter(|_| verbose);
        lines.extend(others.chain(&answer.repair).map(|text| paragraph(text)));
        lines.push(String::new());
        lines.extend(summary);
        lines.push(painted(tone, &format!("The verdicts are {expectations}:")));
    } else {
        lines.push(painted(tone, &format!("{}: {expectations}", plan.name)));
        lines.extend(summary);
    }
    lines.join("\n") + "\n"
}

/// The answer, the table, and details of the variants that need attention.
fn variants(
    variants: &[&CheckResult],
    is_only_model: bool,
    options: &ReportOptions,
    verbose: bool,
) -> String {
    let mut text = opening(variants, is_only_model, options.paint(), verbose);
    let _ = writeln!(
        text,
        "\n{}",
        match verbose {
            true => variant_table::render(variants, options.paint()),
            false => variant_list::render(variants, options.paint()),
        }
    );
    let table_end = text.len();
    text += &warning::about_code(variants, options);
    for variant in variants {
        if verbose || variant.lone_refusal.is_some() || variant.conclusion() != Conclusion::Holds {
            text += &configuration(variant, options, verbose);
        }
    }
    if text.len() > table_end && !text.ends_with("\n\n") {
        text.push('\n');
    }
    text
}

pub(crate) fn result_word(check: &CheckResult) -> &'static str {
    word_of_result(
        check.conclusion(),
        check.plan.checks_expectations(),
        check.fails_by_warnings(),
    )
}

/// "FAILED (violated: lost-update)". A pass lists what qualifies it.
pub(crate) fn result(check: &CheckResult) -> String {
    let conclusion = check.conclusion();
    let has_passed = conclusion == Conclusion::Holds;
    let mut text = result_word(check).to_owned();
    if check.empty_check().is_some() {
        return text + " (empty check)";
    }
    if has_passed && !check.bounds().is_empty() {
        text += " within bounds";
    }
    if let Some(faults) = crate::closing::pass::untried(check) {
        text += &format!(" without {faults}");
    }
    let mut reasons = names_by(check, |row| match (row.status, &row.verdict) {
        _ if verdict::is_among_stopped(check, row) => None,

        _ if row.is_skipped() && check.storage_answer.is_some() => None,
        _ if row.is_tolerated() => has_passed.then_some("tolerated violations"),
        (_, Verdict::Violated(_) | Verdict::Unknown(_)) => Some(row.word()),
        (Status::Note, _) if row.verdict.is_proof() => has_passed.then_some(row.predicate()),
        (status, _) if status.is_failure() => Some(row.predicate()),
        _ => row.vacuity().map(|_| "vacuous"),
    });
    reasons.splice(..0, omissions::in_brief(check));
    let (plan, partial) = (&check.plan, check.plan.partial_options());
    let ignored = plan.ignored_options.iter().map(IgnoredOption::summary);
    reasons.splice(
        ..0,
        ignored.chain(partial.iter().map(PartialOption::summary)),
    );
    reasons.extend(verdict::stopped(check));
    if has_passed && let Some(count) = check.rows().find_map(PropertyResult::only_proved_for) {
        reasons.push(format!(
            "some proofs are only for {}",
            counted(count, "client")
        ));
    }
    reasons.splice(..0, crate::storage::table::reason(check));
    if !reasons.is_empty() {
        let _ = write!(text, " ({})", reasons.join("; "));
    }
    text
}

/// The message for a failed search, including the path to a model error or panic.
#[must_use]
pub fn failure(failure: &Failure, model: &Model) -> String {
    match failure.cause {
        Cause::Internal => format!(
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
    let heading = match check.plan.checks_expectations() {
        true => {
            let variant = paint.strong(&variant_table::name(check));
            format!("  {variant}: {}", paint.bad("MODEL ERROR"))
        }
        false => paint.bad(&format!("{}: MODEL ERROR", title(check))),
    };
    format!("{heading}\n\n{}\n", error.render(options.color))
}

/// "study-guide, variant fenced".
fn title(check: &CheckResult) -> String {
    let variant = check.plan.variant.as_ref();
    let variant = variant.map(|name| format!(", variant {name}"));
    let storage = check.plan.model.storage;
    let storage = storage.map(|storage| format!(", storage {}", storage.name()));
    printable(&format!(
        "{}{}{}",
        check.plan.name,
        variant.unwrap_or_default(),
        storage.unwrap_or_default()
    ))
}

fn variant_report(check: &CheckResult, options: &ReportOptions, detail: Detail) -> String {
    let variant = options.paint().strong(&variant_table::name(check));
    let mark = options
        .paint()
        .by_result(tone_of_result(check), result_word(check));
    let mut text = format!("  {variant}: {mark} ({})\n", statistics(check));
    let mut lines = Vec::new();
    if detail == Detail::Verbose {
        for (word, _) in VERDICTS {
            lines.extend(names_by(check, |row| {
                (row.word() == word)
                    .then(|| verdict::qualified(row).unwrap_or_else(|| row.predicate().to_owned()))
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
    } else if check.plan.model.omissions.is_empty()
        && check
            .rows()
            .any(|row| row.status == Status::Unknown && !row.is_vacuous_gap())
    {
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
    text + &findings(check, |row| row.status.is_failure(), options, detail)
        + &warning::section(check, options)
}

/// The line of a variant that a failing verdict disagrees with, or the line that it lacks.
fn unexpected_verdict(row: &PropertyResult, options: &ReportOptions) -> Option<String> {
    let (line, text) = match row.status {
        Status::Unexpected(expected) => (expected.line, verdict::sentence(row)),
        Status::Violated if row.plan.is_beside_variants() => (
            row.plan.line,
            format!(
                "{} is {} with the file's own settings, which are checked because no variant is safe",
                row.name(),
                row.word()
            ),
        ),
        Status::Unknown if row.is_vacuous_gap() => {
            let expected = row.plan.expectation(row.id);
            (
                expected.map_or(row.plan.line, |expected| expected.line),
                verdict::sentence(row),
            )
        }
        Status::Violated => (
            row.plan.line,
            format!(
                "{0} is {1}; if that is intended, add {0} = \"{1}\" to the variant's `expect`",
                row.name(),
                row.word()
            ),
        ),
        _ => return None,
    };
    let sentence = format!("{}:{line}: {text}", printable(&row.plan.origin));
    Some(options.paint().bad(&wrapped(&sentence, "    ", "    ")) + "\n")
}

fn detailed_report(check: &CheckResult, options: &ReportOptions, detail: Detail) -> String {
    let result = wrapped(&format!("{}: {}", title(check), result(check)), "", "  ");
    let mut text = options.paint().by_result(tone_of_result(check), &result) + "\n\n";
    // An empty check has nothing else to show, and the details give its cause.
    let verbose = detail == Detail::Verbose || check.empty_check().is_some();
    if !verbose && check.storage_answer.is_some() {
        text.pop();
        text += &(warning::about_code(&[check], options) + &warning::lone_refusal(check, options));
        return text + &findings(check, |_| true, options, detail);
    }
    text += &property_table::render(check, options.paint(), verbose);
    if !verbose {
        text += &(wrapped(&rest_in_brief(check), "  ", "  ") + "\n");
        text += &never_taken(check, false);
    }
    text += &warning::about_code(&[check], options);
    text += &warning::section(check, options);
    let is_in_block = detail != Detail::Standalone && configuration::has_bounds(check);
    let mut summary = Vec::new();
    if !is_in_block && (verbose || !configuration::is_exhaustive(check)) {
        summary.push(covered(check) + ".");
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
    text + &findings(check, |_| true, options, detail)
}

/// "3,179 states, every schedule. --verbose shows 8 more properties."
fn rest_in_brief(check: &CheckResult) -> String {
    let mut text = capital(&stored(check));
    if configuration::is_exhaustive(check) {
        text += ", every schedule";
    }
    let rest = check
        .rows()
        .filter(|row| !property_table::is_listed(check, row));
    match rest.count() {
        0 => text + ".",
        1 => text + ". --verbose shows 1 more property.",
        count => format!("{text}. --verbose shows {count} more properties."),
    }
}

fn never_taken(check: &CheckResult, verbose: bool) -> String {
    let lines = coverage::lines(check);
    if lines.is_empty() {
        return String::new();
    }
    let clients = counted(check.plan.model.program.clients.len(), "client");
    let heading = match check.any_clients.as_ref() {
        Some(_) => format!("Never taken with {clients}"),
        None => "Never taken in any schedule".to_owned(),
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

/// "3,179 states". Counts are approximate after a cut-off, because they depend on thread timing.
fn stored(check: &CheckResult) -> String {
    let about = check.cut_off().map_or("", |_| "about ");
    let unit = match check.plan.model.program.timing {
        Some(_) => "zone",
        None => "state",
    };
    about.to_owned() + &counted(grouped(check.statistics().states), unit)
}

fn statistics(check: &CheckResult) -> String {
    let statistics = check.statistics();
    let searches = match check.searches.len() {
        _ if check.any_clients.is_some() => "in all, ".to_owned(),
        1 => String::new(),
        count => format!("{count} searches, "),
    };
    let depth = match statistics.depth {
        0 if statistics.states > 1 => String::new(),
        depth => format!(", depth {}", grouped(depth)),
    };
    let engine = match check.plan.model.program.timing {
        Some(_) => "zone engine: ",
        None => "",
    };
    format!(
        "{engine}{searches}{}, {}{depth}, {:.2} s",
        stored(check),
        counted(grouped(statistics.transitions), "transition"),
        statistics.time.as_secs_f64()
    )
}

fn path(failure: &Failure, model: &Model) -> Vec<String> {
    let product = Product::new(&model.program, CheckSet::EMPTY);
    describe_path(&Trace::of_choices(&product, &failure.choices, None))
}
