//! The text report on the variants of a model.
//!
//! A *variant* is a named set of settings in a model file, together with the verdicts that the file expects for them. A `row` is the
//! result of one property. A *tone* selects the colour of a text. A *vacuous gap* is a proof that keeps the check from passing, because
//! the situation that its property is about never occurs.

use std::fmt::Write as _;

use fencepost_check::{CheckResult, Conclusion, PropertyResult, Status};
use fencepost_document::wording::counted;
use fencepost_output::colour::{Paint, Tone};
use fencepost_output::terminal::wrapped;
use fencepost_trace::escape::printable;

use super::parts::{empty_check, statistics};
use crate::closing::answer::Answer;
use crate::closing::headline::result_word;
use crate::closing::outcome::tone_of_result;
use crate::closing::verdict::{VERDICTS, names_by};
use crate::closing::{verdict, warning};
use crate::counterexample::finding::{Detail, findings};
use crate::options::ReportOptions;
use crate::scope::assumptions::Assumptions;
use crate::scope::{coverage, searches};
use crate::tables::{variant_list, variant_table};

/// "as expected in 9 of 9 variants", and its tone.
fn expectations(variants: &[&CheckResult]) -> (Tone, String) {
    // Among variants with the same conclusion, a failure that is caused only by warnings ranks lower.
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

/// Words the opening, which says what breaks the lock and what repairs it. If a variant does not pass, the opening compares the
/// verdicts with the expectations instead, because the expectations then decide the exit code.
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
pub(super) fn report(
    variants: &[&CheckResult],
    is_only_model: bool,
    options: &ReportOptions,
    verbose: bool,
) -> String {
    let mut text = opening(variants, is_only_model, options.paint(), verbose);
    let _ = writeln!(
        text,
        "\n{}",
        if verbose {
            variant_table::render(variants, options.paint())
        } else {
            variant_list::render(variants, options.paint())
        }
    );
    let table_end = text.len();
    text += &warning::about_code(variants, options);
    for variant in variants {
        if verbose || variant.lone_refusal().is_some() || variant.conclusion() != Conclusion::Holds
        {
            text += &variant_report(variant, options, verbose);
        }
    }
    if text.len() > table_end && !text.ends_with("\n\n") {
        text.push('\n');
    }
    text
}

/// One variant with its unexpected counterexamples. The warnings about its code are left to the caller.
fn variant_report(check: &CheckResult, options: &ReportOptions, verbose: bool) -> String {
    let variant = options.paint().strong(&variant_table::name(check));
    if let Some(error) = check.model_error() {
        let mark = options.paint().bad("MODEL ERROR");
        return format!("  {variant}: {mark}\n\n{}\n", error.render(options.color));
    }
    let mark = options
        .paint()
        .by_result(tone_of_result(check), result_word(check));
    let mut text = format!("  {variant}: {mark} ({})\n", statistics(check));
    let mut lines = Vec::new();
    if verbose {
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
            .properties()
            .any(|row| row.status == Status::Unknown && !row.is_vacuous_gap())
    {
        lines.push("to accept this, make the variant expect the verdict \"unknown\"".to_owned());
    }
    text.extend(
        lines
            .iter()
            .map(|line| wrapped(line, "    ", "      ") + "\n"),
    );
    text.extend(
        check
            .properties()
            .filter_map(|row| unexpected_verdict(row, options)),
    );
    let detail = if verbose {
        Detail::VerboseStandalone
    } else {
        Detail::Standalone
    };
    text + &findings(check, |row| row.status.is_failure(), options, detail)
        + &warning::section(check, options)
        + &empty_check(check, "    ", options)
}

/// Points to the expectation in the model file that a failing verdict contradicts, or suggests the expectation that is missing.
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
