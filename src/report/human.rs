//! The text report of `check`: verdicts, search statistics, assumptions, counterexamples and summary.

use std::fmt::Write as _;

use super::assumptions::Assumptions;
use super::finding::{counterexample, finding};
pub use super::options::ReportOptions;
pub use crate::compat::renamed::human::*;
use fencepost_language::document::wording::{counted, grouped, listed};
use fencepost_loader::Model;
use fencepost_search::{Cause, Counterexample, Failure, Verdict};
use fencepost_semantics::interpreter::Product;
use fencepost_semantics::property::{Property, PropertySet};
use fencepost_trace::escape::printable;
use fencepost_trace::{Trace, capital};

use super::options::{WIDTH, wrapped};
use super::verdict::{VERDICTS, names_by};
use super::{coverage, remedies, variant_table, verdict, warning};
use crate::check::{Conclusion, Configuration, Job, PassCriterion, Row, Run, RuntimeError, Status};
use crate::explore;

/// Renders one run. A run checked against expectations shows only unexpected counterexamples.
#[must_use]
pub fn run(run: &Run, options: &ReportOptions) -> String {
    configuration(Configuration::new(std::slice::from_ref(run)), options, true)
}

fn configuration(configuration: Configuration, options: &ReportOptions, verbose: bool) -> String {
    if let Some(error) = configuration.error() {
        return model_error(&configuration.runs[0], error, options);
    }
    let (mut text, indent) = match configuration.job().checks_expectations() {
        true => (variant_report(configuration, options, verbose), "    "),
        false => (detailed_report(configuration, options, verbose), ""),
    };
    if let Some(message) = configuration.empty_check() {
        let message = wrapped(&format!("error: {message}"), indent, indent);
        let _ = writeln!(text, "\n{}", options.paint().bad(&message));
    }
    text
}

/// Renders all runs and the summary.
#[must_use]
pub fn report(runs: &[Run], options: &ReportOptions) -> String {
    models(runs, options, false) + &summary(runs, options)
}

/// Renders the runs model by model, without the summary.
#[must_use]
pub fn models(runs: &[Run], options: &ReportOptions, verbose: bool) -> String {
    let all: Vec<_> = Configuration::all(runs).collect();
    let models = all.chunk_by(|one, next| {
        one.job().origin == next.job().origin
            && one.job().checks_expectations()
            && next.job().checks_expectations()
    });
    let reports = models.map(|model| match model[0].job().checks_expectations() {
        true => variants(model, options, verbose),
        false => configuration(model[0], options, verbose),
    });
    reports.collect::<Vec<_>>().join("\n")
}

/// The result, the table, and details of the variants that need attention.
fn variants(variants: &[Configuration], options: &ReportOptions, verbose: bool) -> String {
    let job = variants[0].job();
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
        job.name,
        result_word(job, worst),
        counted(variants.len(), "variant")
    );
    let mut text = options
        .paint()
        .by_result(worst, &wrapped(&printable(&result), "", "  "))
        + "\n";
    if !job.summary.is_empty() {
        let _ = writeln!(text, "{}", wrapped(&printable(&job.summary), "", ""));
    }
    let _ = writeln!(
        text,
        "\n{}",
        variant_table::render(variants, options.paint())
    );
    for variant in variants {
        let has_warning = variant.rows().any(|(run, row)| run.is_warning(row));
        if verbose || has_warning || variant.conclusion() != Conclusion::Holds {
            text += &configuration(*variant, options, verbose);
        }
    }
    text
}

fn result_word(job: &Job, conclusion: Conclusion) -> &'static str {
    match (conclusion, job.checks_expectations()) {
        (Conclusion::Holds, true) => "as expected",
        (Conclusion::Holds, false) => "passed",
        (Conclusion::Fails, true) => "NOT AS EXPECTED",
        (Conclusion::Fails, false) => "FAILED",
        (Conclusion::Unknown, _) => "UNKNOWN",
        (Conclusion::Mistaken, _) => "MODEL ERROR",
    }
}

/// "FAILED (violated: lost-update)". A pass lists what qualifies it.
pub(super) fn result(configuration: Configuration) -> String {
    let conclusion = configuration.conclusion();
    let has_passed = conclusion == Conclusion::Holds;
    let mut text = result_word(configuration.job(), conclusion).to_owned();
    if configuration.empty_check().is_some() {
        return text + " (empty check)";
    }
    if has_passed && !configuration.bounds().is_empty() {
        text += " within bounds";
    }
    let reasons = names_by(configuration, |run, row| {
        match (row.standing, &row.verdict) {
            (Status::Finding | Status::Note, Verdict::Violated(_)) => {
                has_passed.then_some("tolerated violations")
            }
            (_, Verdict::Violated(_) | Verdict::Unknown(_)) => Some(run.word(row)),
            (status, _) if status.is_failure() => Some(run.word(row)),
            _ => run.vacuity(row).map(|_| "vacuous"),
        }
    });
    if !reasons.is_empty() {
        let _ = write!(text, " ({})", reasons.join("; "));
    }
    text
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
    let paint = options.paint();
    let summary = Some(&run.job.summary).filter(|summary| !summary.is_empty());
    let summary = summary.map(|summary| format!(": {summary}"));
    let heading = format!("{}{}", run.job.name, summary.unwrap_or_default());
    let heading = printable(&heading);
    format!("{}\n", paint.strong(&wrapped(&heading, "", "  ")))
}

/// The closing summary of a check.
#[must_use]
pub fn summary(runs: &[Run], options: &ReportOptions) -> String {
    let paint = options.paint();
    let variants: Vec<_> = Configuration::all(runs)
        .filter(|it| it.job().checks_expectations())
        .collect();
    if variants.is_empty() {
        return failure_summary(runs);
    }
    let (model_error, variants): (Vec<_>, Vec<_>) =
        variants.into_iter().partition(|it| it.error().is_some());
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
    let rows = Configuration::all(runs).flat_map(Configuration::rows);
    let violated = rows.filter(|(_, row)| row.standing == Status::Violated);
    let names: Vec<&str> = violated.map(|(run, row)| run.name(row)).collect();
    if names.is_empty() {
        return String::new();
    }
    let sentence = format!("The exit code is 1 because of {}.", listed(names, "and"));
    format!("\n{}\n", wrapped(&sentence, "", ""))
}

fn expectation_summary(variants: &[Configuration], options: &ReportOptions) -> String {
    let paint = options.paint();
    let rows = || variants.iter().flat_map(|it| it.rows());
    let warnings = rows().filter(|(run, row)| run.is_warning(row)).count();
    let verdicts = rows().count() - warnings;
    let unexpected = rows().filter(|(_, row)| row.standing.is_failure()).count();
    let unknown = rows()
        .filter(|(_, row)| row.standing == Status::Unknown)
        .count();
    let of = format!(
        "{} in {}",
        counted(verdicts, "verdict"),
        counted(variants.len(), "variant")
    );
    let empty = variants
        .iter()
        .filter(|it| it.empty_check().is_some())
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
    let paths = run.rows.iter().filter_map(|row| {
        Some((
            run.name(row),
            explore::links(
                options.invocation.explorer,
                run,
                row,
                row.verdict.counterexample()?,
            ),
        ))
    });
    link_list(&paths.collect::<Vec<_>>(), options)
}

/// Links to both Explorer pages, and to the path of each of these properties.
#[must_use]
pub fn links(paths: &[(&str, &Counterexample)], options: &ReportOptions) -> String {
    let addr = options.invocation.explorer;
    let paths = paths.iter().map(|(name, found)| {
        (
            *name,
            [
                explore::address(addr, found),
                explore::stateright_address(addr, found),
            ],
        )
    });
    link_list(&paths.collect::<Vec<_>>(), options)
}

fn link_list(paths: &[(&str, [String; 2])], options: &ReportOptions) -> String {
    let addr = options.invocation.explorer;
    let mut text = format!(
        "Open {} in a browser. Ctrl-C ends it.\n",
        explore::start(addr)
    );
    let links = |text: &mut String, page: usize| {
        for (name, links) in paths {
            let _ = writeln!(text, "  {name:<16}  {}", links[page]);
        }
    };
    links(&mut text, 0);
    let start = explore::stateright_start(addr);
    let _ = writeln!(text, "\nIn stateright's Explorer: {start}");
    links(&mut text, 1);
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
    let paint = options.paint();
    let heading = match run.job.judge {
        PassCriterion::Expectations(_) => {
            let variant = run.job.variant.as_deref().unwrap_or("as written");
            let variant = paint.strong(&printable(variant));
            format!("  {variant}: {}", paint.bad("MODEL ERROR"))
        }
        PassCriterion::Properties { .. } => paint.bad(&format!("{}: MODEL ERROR", title(run))),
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
    trace
        .episodes()
        .into_iter()
        .map(|it| trace.describe_with_time(it))
        .collect()
}

fn counterexample_hint(variants: &[Configuration], options: &ReportOptions) -> String {
    let mut rows = variants.iter().flat_map(|it| it.rows());
    let violated = rows.find(|(_, row)| matches!(row.verdict, Verdict::Violated(_)));
    let shown = violated.map(|(run, row)| options.invocation.check(&run.job, row.property));
    shown.map_or(String::new(), |command| {
        format!("Show a counterexample:  {command}\n")
    })
}

fn variant_report(configuration: Configuration, options: &ReportOptions, verbose: bool) -> String {
    let (job, conclusion) = (configuration.job(), configuration.conclusion());
    let variant = options
        .paint()
        .strong(&printable(job.variant.as_deref().unwrap_or("as written")));
    let mark = options
        .paint()
        .by_result(conclusion, result_word(job, conclusion));
    let mut text = format!("  {variant}: {mark} ({})\n", statistics(configuration));
    let mut lines = Vec::new();
    if verbose {
        for (word, _) in VERDICTS {
            lines.extend(names_by(configuration, |run, row| {
                (run.word(row) == word)
                    .then(|| verdict::qualified(run, row).unwrap_or_else(|| word.to_owned()))
            }));
        }
        lines.push(format!(
            "assumptions: {}",
            Assumptions::of_configuration(configuration)
        ));
        lines.extend(coverage::lines(&configuration.runs[0]));
    }
    if let Some(limit) = configuration.cut_off() {
        lines.push(format!("cut off by {limit}"));
    } else if configuration
        .rows()
        .any(|(_, row)| row.standing == Status::Unknown)
    {
        lines.push("to accept this, expect \"unknown\" in the variant".to_owned());
    }
    text.extend(
        lines
            .iter()
            .map(|line| wrapped(line, "    ", "      ") + "\n"),
    );
    text.extend(
        configuration
            .rows()
            .map(|(run, row)| unexpected_verdict(run, row, options)),
    );
    text + &warning::section(&configuration.runs[0], options)
        + &missing_expectations(configuration, options)
}

/// A ready-to-paste `expect` table, if the variant's is incomplete.
fn missing_expectations(configuration: Configuration, options: &ReportOptions) -> String {
    let missing = configuration
        .rows()
        .filter(|(_, row)| row.standing == Status::NoExpectation)
        .count();
    if missing == 0 {
        return String::new();
    }
    let paint = options.paint();
    let sentence = format!(
        "{}:{}: the variant has no expectation for {missing} {}. If the verdicts are right, \
         add this to the variant:",
        printable(&configuration.job().origin),
        configuration.job().line,
        if missing == 1 {
            "property"
        } else {
            "properties"
        },
    );
    let known = configuration
        .rows()
        .filter(|(run, row)| !matches!(row.verdict, Verdict::Unknown(_)) && !run.is_warning(row));
    let lines = known.map(|(run, row)| {
        let name = run.name(row);
        format!("{name:<18} = \"{}\"\n", run.word(row))
    });
    format!(
        "\n    {}\n\n[variant.expect]\n{}\n",
        paint.bad(&wrapped(&sentence, "", "    ")),
        lines.collect::<String>()
    )
}

fn unexpected_verdict(run: &Run, row: &Row, options: &ReportOptions) -> String {
    let origin = printable(&run.job.origin);
    let paint = options.paint();
    let mut text = match row.standing {
        Status::Unexpected(expected) => {
            let sentence = format!(
                "{origin}:{}: {}",
                expected.line,
                verdict::sentence(run, row)
            );
            format!("    {}\n", paint.bad(&wrapped(&sentence, "", "    ")))
        }
        // `missing_expectations` and the table report these.
        Status::NoExpectation | Status::Violated => String::new(),
        _ => return String::new(),
    };
    if let Some(found) = row.verdict.counterexample() {
        text.push_str(&counterexample(run, row, found, options));
    }
    text
}

fn detailed_report(configuration: Configuration, options: &ReportOptions, verbose: bool) -> String {
    let first = &configuration.runs[0];
    let result = wrapped(
        &format!("{}: {}", title(first), result(configuration)),
        "",
        "  ",
    );
    let mut text = options
        .paint()
        .by_result(configuration.conclusion(), &result)
        + "\n\n";
    text.extend(
        configuration
            .rows()
            .map(|(run, row)| verdict_line(run, row, options)),
    );
    // An empty check has nothing else to show, and these details give its cause.
    let verbose = verbose || configuration.empty_check().is_some();
    text += &not_asked(first, verbose);
    text += &warning::section(first, options);
    let _ = writeln!(
        text,
        "\n{}",
        wrapped(&search_summary(configuration), "", "")
    );
    let _ = writeln!(
        text,
        "{}",
        wrapped(&format!("Model: {}.", first.job.model.line()), "", "  ")
    );
    let assumptions = format!(
        "Assumptions: {}.",
        Assumptions::of_configuration(configuration)
    );
    let _ = writeln!(text, "{}", wrapped(&assumptions, "", "  "));
    text += &never_taken(first, verbose);
    let mut rows: Vec<_> = configuration.rows().collect();
    rows.sort_by_key(|(_, row)| matches!(row.standing, Status::Note | Status::Good));
    for (run, row) in rows {
        if let Some(found) = row.verdict.counterexample() {
            text.push_str(&finding(run, row, found, options));
        }
    }
    text
}

fn verdict_line(run: &Run, row: &Row, options: &ReportOptions) -> String {
    let paint = options.paint();
    let style = |word: &str| match row.standing {
        Status::Good => paint.good(word),
        status if status.is_failure() => paint.bad(word),
        _ => paint.note(word),
    };
    verdict_columns(run.name(row), run.word(row), style, &meaning(run, row))
}

/// One row of the verdict table. A long name or verdict pushes the rest onto the next line.
pub(super) fn verdict_columns(
    name: &str,
    word: &str,
    style: impl Fn(&str) -> String,
    meaning: &str,
) -> String {
    const VERDICT: usize = 22;
    const MEANING: usize = 43;
    let gap = |from: usize, to: usize| match from < to {
        true => " ".repeat(to - from),
        false => format!("\n{}", " ".repeat(to)),
    };
    let indent = " ".repeat(MEANING);
    let meaning = wrapped(&printable(meaning), &indent, &indent);
    let line = format!(
        "  {name}{}{}{}{}",
        gap(2 + name.len(), VERDICT),
        style(word),
        gap(VERDICT + word.len(), MEANING),
        meaning.trim_start()
    );
    format!("{}\n", line.trim_end())
}

fn not_asked(run: &Run, verbose: bool) -> String {
    let properties = Property::ALL.into_iter().filter(|_| !run.job.asked_by_name);
    let reasons = properties.filter_map(|it| Some((it.name(), run.job.model.not_asked(it)?)));
    if verbose {
        return reasons
            .map(|(name, reason)| verdict_columns(name, "not asked", str::to_owned, &reason))
            .collect();
    }
    let names: Vec<_> = reasons.map(|(name, _)| name).collect();
    let line = format!("  not asked: {}", names.join(", "));
    match names.len() {
        0 => String::new(),
        _ if line.len() <= WIDTH => line + "\n",
        count => format!(
            "  not asked: {count} built-in properties that do not apply (--verbose lists them)\n"
        ),
    }
}

pub(super) fn meaning(run: &Run, row: &Row) -> String {
    match &row.verdict {
        Verdict::Proved | Verdict::ProvedWithin(_) => {
            let meaning = run.info(row).meaning(false);
            match run.vacuity(row) {
                Some(vacuity) => format!("{meaning}: {vacuity}"),
                None => meaning,
            }
        }
        Verdict::Violated(_) if row.standing == Status::Finding => {
            format!(
                "{} (beyond what this rule promises)",
                run.info(row).violation()
            )
        }
        Verdict::Violated(_) | Verdict::Reached(_) => run.info(row).meaning(true),
        Verdict::Unknown(_) => run
            .outcome
            .undecided(row.property)
            .unwrap_or("the search was cut off before a verdict")
            .to_string(),
    }
}

fn never_taken(run: &Run, verbose: bool) -> String {
    let lines = coverage::lines(run);
    if lines.is_empty() {
        return String::new();
    }
    if !verbose {
        return format!(
            "Never taken in any schedule: code on {} (--verbose shows where).\n",
            counted(lines.len(), "line")
        );
    }
    let lines = lines.iter().map(|line| wrapped(line, "  ", "    ") + "\n");
    format!(
        "Never taken in any schedule:\n{}",
        lines.collect::<String>()
    )
}

fn search_summary(configuration: Configuration) -> String {
    let reduced = "Symmetry reduction: on; ";
    let reduced = if configuration.runs.iter().any(|run| run.outcome.reduced) {
        reduced
    } else {
        ""
    };
    let statistics = capital(&format!("{reduced}{}", statistics(configuration)));
    format!("{}. {statistics}.", covered(configuration))
}

/// The scope of the search and hence of its verdicts, without a full stop.
pub(super) fn covered(configuration: Configuration) -> String {
    if let Some(error) = configuration.error() {
        return format!("Model error: {}", error.error.title());
    }
    let bounds = configuration.bounds();
    match configuration.cut_off() {
        Some(limit) => format!(
            "CUT OFF by {limit}: some states were not visited, so properties without a \
             counterexample are unknown"
        ),

        None if configuration.rows().next().is_none() => "No property was checked".to_string(),

        None if configuration
            .rows()
            .any(|(_, row)| matches!(row.verdict, Verdict::Unknown(_))) =>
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
fn statistics(configuration: Configuration) -> String {
    let searches = match configuration.runs.len() {
        1 => String::new(),
        count => format!("{count} searches, "),
    };
    let about = if configuration.cut_off().is_some() {
        "about "
    } else {
        ""
    };
    let depth = match configuration.depth() {
        0 if configuration.states() > 1 => String::new(),
        depth => format!(", depth {}", grouped(depth)),
    };
    let (engine, state) = match configuration.job().model.program.timing {
        Some(_) => ("zone engine: ", "zone"),
        None => ("", "state"),
    };
    format!(
        "{engine}{searches}{about}{}, {}{depth}, {:.2} s",
        counted(grouped(configuration.states()), state),
        counted(grouped(configuration.transitions()), "transition"),
        configuration.seconds()
    )
}
