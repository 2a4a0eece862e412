//! The text report of `check`: verdicts, search statistics, assumptions, counterexamples and summary.

use std::collections::BTreeMap;
use std::fmt::Write as _;

use super::assumptions::Assumptions;
use super::finding::{counterexample, finding};
pub use super::options::ReportOptions;
pub use crate::compat::renamed::human::*;
use fencepost_language::document::wording::{counted, grouped, listed};
use fencepost_loader::Model;
use fencepost_search::{Cause, Failure, Verdict};
use fencepost_semantics::interpreter::Product;
use fencepost_semantics::property::{Property, PropertySet};
use fencepost_trace::escape::printable;
use fencepost_trace::{Trace, capital, describe_event};

use super::colour::Paint;
use super::options::wrapped;
use super::{coverage, remedies, verdict, warning};
use crate::check::{Conclusion, PassCriterion, Row, Run, RuntimeError, Status};
use crate::explore;

/// Renders one run. A run checked against expectations shows only unexpected counterexamples.
#[must_use]
pub fn run(run: &Run, options: &ReportOptions) -> String {
    if let Some(error) = &run.mistake {
        return model_error(run, error, options);
    }
    let (mut text, indent) = match run.job.judge {
        PassCriterion::Expectations(_) => (variant_report(run, options), "    "),
        PassCriterion::Properties { .. } => (detailed_report(run, options), ""),
    };
    if let Some(message) = run.empty_check() {
        let message = wrapped(&format!("error: {message}"), indent, indent);
        let _ = writeln!(
            text,
            "\n{}",
            Paint {
                color: options.color
            }
            .bad(&message)
        );
    }
    text
}

/// Renders all runs and the summary.
#[must_use]
pub fn report(runs: &[Run], options: &ReportOptions) -> String {
    let mut text = String::new();
    for (position, run) in runs.iter().enumerate() {
        let before = position.checked_sub(1).map(|before| &runs[before]);
        text.push_str(&next_run(run, before, options));
    }
    text + &summary(runs, options)
}

/// Renders a run for streaming, with a heading if its model differs from that of `before`.
#[must_use]
pub fn next_run(run: &Run, before: Option<&Run>, options: &ReportOptions) -> String {
    let same_model = before.is_some_and(|before| before.job.origin == run.job.origin);
    let gap = if before.is_some() && !same_model {
        "\n"
    } else {
        ""
    };
    let heading = if same_model {
        String::new()
    } else {
        model_heading(run, options)
    };
    format!("{gap}{heading}{}", self::run(run, options))
}

/// The heading above a model's variants. Empty unless expectations are checked.
#[must_use]
pub fn model_heading(run: &Run, options: &ReportOptions) -> String {
    if matches!(run.job.judge, PassCriterion::Properties { .. }) {
        return String::new();
    }
    let paint = Paint {
        color: options.color,
    };
    let summary = Some(&run.job.summary).filter(|summary| !summary.is_empty());
    let summary = summary.map(|summary| format!(": {summary}"));
    let heading = format!("{}{}", run.job.name, summary.unwrap_or_default());
    let heading = printable(&heading);
    format!("{}\n", paint.strong(&wrapped(&heading, "", "  ")))
}

/// The closing summary of a check.
#[must_use]
pub fn summary(runs: &[Run], options: &ReportOptions) -> String {
    let paint = Paint {
        color: options.color,
    };
    let variants: Vec<_> = runs
        .iter()
        .filter(|run| matches!(run.job.judge, PassCriterion::Expectations(_)))
        .collect();
    if variants.is_empty() {
        return failure_summary(runs);
    }
    let (model_error, variants): (Vec<_>, Vec<_>) =
        variants.into_iter().partition(|run| run.mistake.is_some());
    if !model_error.is_empty() {
        let subject = match model_error.len() {
            1 => "One variant ends".to_string(),
            count => format!("{count} variants end"),
        };
        let model_error = paint.bad(&format!("{subject} with a model error."));
        return match variants.is_empty() {
            true => format!("{model_error}\n"),
            false => format!("{model_error}\n{}", expectation_summary(&variants, options)),
        };
    }
    expectation_summary(&variants, options)
}

fn failure_summary(runs: &[Run]) -> String {
    let rows = runs.iter().flat_map(|run| &run.rows);
    let violated = rows.filter(|row| row.standing == Status::Violated);
    let names: Vec<&str> = violated.map(|row| row.property.name()).collect();
    if names.is_empty() {
        return String::new();
    }
    let sentence = format!("The exit code is 1 because of {}.", listed(names, "and"));
    format!("\n{}\n", wrapped(&sentence, "", ""))
}

fn expectation_summary(variants: &[&Run], options: &ReportOptions) -> String {
    let paint = Paint {
        color: options.color,
    };
    let rows = || variants.iter().flat_map(|run| &run.rows);
    let warnings = variants
        .iter()
        .flat_map(|run| run.rows.iter().filter(|row| run.is_warning(row)))
        .count();
    let verdicts = rows().count() - warnings;
    let unexpected = rows().filter(|row| is_unexpected(row.standing)).count();
    let unknown = rows().filter(|row| row.standing == Status::Unknown).count();
    let of = format!(
        "{} in {}",
        counted(verdicts, "verdict"),
        counted(variants.len(), "variant")
    );
    let empty = variants
        .iter()
        .filter(|run| run.empty_check().is_some())
        .count();
    match (unexpected, unknown) {
        (0, _) if empty > 0 => {
            paint.bad(&format!(
                "Nothing was checked in {}.",
                counted(empty, "variant")
            )) + "\n"
        }
        (0, 0) => {
            let all = match verdicts {
                1 => "The only verdict is as expected.".to_string(),
                _ => format!("All {of} are as expected."),
            };
            let mut all = paint.good(&all);
            if warnings > 0 {
                all += &paint.note(&format!(" See {} above.", counted(warnings, "warning")));
            }
            let remedies = remedies::section(variants);
            format!(
                "{remedies}{all}\n{}",
                counterexample_hint(variants, options)
            )
        }
        (0, unknown) => format!(
            "{}\n",
            paint.note(&format!("{unknown} of {of} {} unknown.", are(unknown)))
        ),
        (unexpected, _) => format!(
            "{}\n",
            paint.bad(&format!(
                "{unexpected} of {of} {} not as expected.",
                are(unexpected)
            ))
        ),
    }
}

fn are(number: usize) -> &'static str {
    if number == 1 { "is" } else { "are" }
}

/// The links that `explore` prints once it is serving.
#[must_use]
pub fn exploring(run: &Run, options: &ReportOptions) -> String {
    let addr = options.invocation.explorer;
    let mut text = format!(
        "Open {} in a browser. Ctrl-C ends it.\n",
        explore::start(addr)
    );
    let links = |text: &mut String, link: fn(_, &_) -> String| {
        for row in &run.rows {
            if let Some(found) = row.verdict.counterexample() {
                let _ = writeln!(text, "  {:<16}  {}", row.property.name(), link(addr, found));
            }
        }
    };
    links(&mut text, explore::address);
    let start = explore::stateright_start(addr);
    let _ = writeln!(text, "\nIn stateright's Explorer: {start}");
    links(&mut text, explore::stateright_address);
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

fn model_error(run: &Run, error: &RuntimeError, options: &ReportOptions) -> String {
    let paint = Paint {
        color: options.color,
    };
    let heading = match run.job.judge {
        PassCriterion::Expectations(_) => {
            let variant = run.job.variant.as_deref().unwrap_or("as written");
            let variant = paint.strong(&printable(variant));
            format!("  {variant}: {}", paint.bad("MODEL ERROR"))
        }
        PassCriterion::Properties { .. } => paint.strong(&title(run)),
    };
    format!("{heading}\n\n{}\n", error.render(options.color))
}

/// "study-guide, variant fenced".
fn title(run: &Run) -> String {
    let variant = run.job.variant.as_ref();
    let variant = variant.map(|name| format!(", variant {name}"));
    printable(&format!("{}{}", run.job.name, variant.unwrap_or_default()))
}

fn path(failure: &Failure, model: &Model) -> Vec<String> {
    let product = Product::new(&model.program, PropertySet::EMPTY);
    let trace = Trace::of_choices(&product, &failure.choices, None);
    (0..trace.steps.len())
        .map(|position| describe_event(&trace, position))
        .collect()
}

fn counterexample_hint(variants: &[&Run], options: &ReportOptions) -> String {
    let shown = variants.iter().find_map(|run| {
        let row = run
            .rows
            .iter()
            .find(|row| matches!(row.verdict, Verdict::Violated(_)))?;
        Some(options.invocation.check(&run.job, row.property))
    });
    shown.map_or(String::new(), |command| {
        format!("Show a counterexample:  {command}\n")
    })
}

fn is_unexpected(standing: Status) -> bool {
    matches!(standing, Status::Unexpected(_) | Status::NoExpectation)
}

fn variant_report(run: &Run, options: &ReportOptions) -> String {
    let paint = Paint {
        color: options.color,
    };
    let mut text = String::new();
    let variant = run.job.variant.as_deref().unwrap_or("as written");
    let conclusion = run.conclusion();
    let mark = match conclusion {
        Conclusion::Holds => paint.good("as expected"),
        Conclusion::Unknown => paint.note("UNKNOWN"),
        Conclusion::Fails | Conclusion::Mistaken => paint.bad("NOT AS EXPECTED"),
    };
    let variant = paint.strong(&printable(variant));
    let _ = writeln!(text, "  {variant}: {mark} ({})", statistics(run));
    for word in [
        "proved",
        "proved within bounds",
        "violated",
        "reached",
        "unknown",
    ] {
        let rows = run.rows.iter().filter(|row| row.verdict.word() == word);
        let mut by_reason: BTreeMap<Option<String>, Vec<&Row>> = BTreeMap::new();
        for row in rows {
            let reason = run.vacuity(row);
            by_reason.entry(reason).or_default().push(row);
        }
        for (reason, rows) in by_reason {
            let worded = reason.map(|reason| format!("{word}, but {reason}"));
            text.push_str(&named(worded.as_deref().unwrap_or(word), &rows));
        }
    }
    let assumptions = format!("assumptions: {}", Assumptions::of(&run.job.model.program));
    let _ = writeln!(text, "{}", wrapped(&assumptions, "    ", "      "));
    if let Some(limit) = run.outcome.cut_off {
        let _ = writeln!(text, "    cut off by {limit}");
    }
    let unknown = run
        .rows
        .iter()
        .filter(|row| matches!(row.verdict, Verdict::Unknown(_)));
    let reasons: std::collections::BTreeSet<_> = unknown
        .filter_map(|row| run.outcome.undecided(row.property))
        .collect();
    for reason in reasons {
        let _ = writeln!(
            text,
            "{}",
            wrapped(&format!("unknown because {reason}"), "    ", "      ")
        );
    }
    if run.outcome.cut_off.is_none() && run.rows.iter().any(|row| row.standing == Status::Unknown) {
        text.push_str("    to accept this, expect \"unknown\" in the variant\n");
    }
    for row in &run.rows {
        text.push_str(&unexpected_verdict(run, row, options));
    }
    text + &warning::section(run, options) + &missing_expectations(run, options)
}

/// A ready-to-paste `expect` table, if the variant's is incomplete.
fn missing_expectations(run: &Run, options: &ReportOptions) -> String {
    let is_missing = |row: &&Row| row.standing == Status::NoExpectation;
    let missing = run.rows.iter().filter(is_missing).count();
    if missing == 0 {
        return String::new();
    }
    let paint = Paint {
        color: options.color,
    };
    let sentence = format!(
        "{}:{}: the variant has no expectation for {missing} {}. If the verdicts are right, \
         add this to the variant:",
        printable(&run.job.origin),
        run.job.line,
        if missing == 1 {
            "property"
        } else {
            "properties"
        },
    );
    let known = run
        .rows
        .iter()
        .filter(|row| !matches!(row.verdict, Verdict::Unknown(_)) && !run.is_warning(row));
    let lines = known.map(|row| {
        let name = row.property.name();
        format!("{name:<18} = \"{}\"\n", row.verdict.word())
    });
    format!(
        "\n    {}\n\n[variant.expect]\n{}\n",
        paint.bad(&wrapped(&sentence, "", "    ")),
        lines.collect::<String>()
    )
}

fn named(word: &str, rows: &[&Row]) -> String {
    if rows.is_empty() {
        return String::new();
    }
    let names: Vec<_> = rows.iter().map(|row| row.property.name()).collect();
    let line = format!("{word}: {}", names.join(", "));
    format!("{}\n", wrapped(&line, "    ", "      "))
}

fn unexpected_verdict(run: &Run, row: &Row, options: &ReportOptions) -> String {
    let origin = printable(&run.job.origin);
    let paint = Paint {
        color: options.color,
    };
    let mut text = match row.standing {
        Status::Unexpected(expected) => {
            let sentence = format!(
                "{origin}:{}: {}",
                expected.line,
                verdict::sentence(run, row)
            );
            format!("    {}\n", paint.bad(&wrapped(&sentence, "", "    ")))
        }
        // `missing_expectations` reports these together.
        Status::NoExpectation => String::new(),
        _ => return String::new(),
    };
    if let Some(found) = row.verdict.counterexample() {
        text.push_str(&counterexample(run, row, found, options));
    }
    text
}

fn detailed_report(run: &Run, options: &ReportOptions) -> String {
    let paint = Paint {
        color: options.color,
    };
    let mut text = String::new();
    let _ = writeln!(text, "{}", paint.strong(&title(run)));
    let _ = writeln!(text, "{}\n", wrapped(&run.job.model.line(), "", ""));
    for row in &run.rows {
        text.push_str(&verdict_line(run, row, options));
    }
    text.push_str(&not_asked(run));
    text.push_str(&warning::section(run, options));
    let _ = writeln!(text, "\n{}", wrapped(&search_summary(run), "", ""));
    let assumptions = format!("Assumptions: {}.", Assumptions::of(&run.job.model.program));
    let _ = writeln!(text, "{}", wrapped(&assumptions, "", "  "));
    text.push_str(&never_taken(run));
    for (_, row) in run.rows_by_weight() {
        if let Some(found) = row.verdict.counterexample() {
            text.push_str(&finding(run, row, found, options));
        }
    }
    text
}

fn verdict_line(run: &Run, row: &Row, options: &ReportOptions) -> String {
    let paint = Paint {
        color: options.color,
    };
    let name = format!("{:<18}", row.property.name());
    let padded = format!("{:<21}", row.verdict.word());
    let word = match row.standing {
        Status::Good => paint.good(&padded),
        Status::Violated | Status::Unexpected(_) | Status::NoExpectation => paint.bad(&padded),
        Status::Finding | Status::Note | Status::Unknown => paint.note(&padded),
    };
    verdict_columns(&name, &word, &meaning(run, row))
}

/// `name` must be padded to 18 columns and `word` to 21.
pub(super) fn verdict_columns(name: &str, word: &str, meaning: &str) -> String {
    let indent = " ".repeat(43);
    let meaning = wrapped(meaning, &indent, &indent);
    let line = format!("  {name}  {word}{}", meaning.trim_start());
    format!("{}\n", line.trim_end())
}

fn not_asked(run: &Run) -> String {
    let model = &run.job.model;
    let inapplicable = Property::ALL.into_iter().filter(|_| !run.job.asked_by_name);
    let inapplicable =
        inapplicable.filter_map(|property| Some((property, model.not_asked(property)?)));
    let lines = inapplicable.map(|(property, reason)| {
        let name = format!("{:<18}", property.name());
        verdict_columns(&name, &format!("{:<21}", "not asked"), &reason)
    });
    lines.collect()
}

pub(super) fn meaning(run: &Run, row: &Row) -> String {
    match &row.verdict {
        Verdict::Proved | Verdict::ProvedWithin(_) => {
            let promise = row.property.promise();
            match run.vacuity(row) {
                Some(vacuity) => format!("{promise}: {vacuity}"),
                None => promise.to_string(),
            }
        }
        Verdict::Violated(_) if row.standing == Status::Finding => {
            format!(
                "{} (beyond what this rule promises)",
                row.property.violation()
            )
        }
        Verdict::Violated(_) | Verdict::Reached(_) => row.property.violation().to_string(),
        Verdict::Unknown(_) => run
            .outcome
            .undecided(row.property)
            .unwrap_or("the search was cut off before a verdict")
            .to_string(),
    }
}

fn never_taken(run: &Run) -> String {
    let lines = coverage::lines(run);
    if lines.is_empty() {
        return String::new();
    }
    let lines = lines.iter().map(|line| wrapped(line, "  ", "    ") + "\n");
    format!(
        "Never taken in any schedule:\n{}",
        lines.collect::<String>()
    )
}

fn search_summary(run: &Run) -> String {
    let reduced = "Symmetry reduction: on; ";
    let reduced = if run.outcome.reduced { reduced } else { "" };
    let statistics = capital(&format!("{reduced}{}", statistics(run)));
    format!("{}. {statistics}.", covered(run))
}

/// The scope of the search and hence of its verdicts, without a full stop.
pub(super) fn covered(run: &Run) -> String {
    if let Some(error) = &run.mistake {
        return format!("Model error: {}", error.error.title());
    }
    let bounds = run.outcome.bounds(&run.job.model);
    match run.outcome.cut_off {
        Some(limit) => format!(
            "CUT OFF by {limit}: some states were not visited, so properties without a \
             counterexample are unknown"
        ),

        None if run.rows.is_empty() => "No property was checked".to_string(),

        None if run
            .rows
            .iter()
            .any(|row| matches!(row.verdict, Verdict::Unknown(_))) =>
        {
            let within = bounds.iter().map(|bound| format!("; bound: {bound}"));
            format!(
                "The search finished, but cannot decide the properties marked unknown{}",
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
fn statistics(run: &Run) -> String {
    let outcome = &run.outcome;
    let about = if outcome.cut_off.is_some() {
        "about "
    } else {
        ""
    };
    let depth = match outcome.depth {
        0 if outcome.states > 1 => String::new(),
        depth => format!(", depth {}", grouped(depth)),
    };
    format!(
        "{about}{}, {}{depth}, {:.2} s",
        counted(grouped(outcome.states), "state"),
        counted(grouped(outcome.transitions), "transition"),
        outcome.time.as_secs_f64()
    )
}
