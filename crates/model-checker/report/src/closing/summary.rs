//! Builds the closing block (the result at the end of a report) for several checks: the variants of a model, or several models.
//!
//! A *variant* is a named set of settings in a model file, together with the verdicts that are expected for it. A variant passes if
//! its verdicts are as expected, even if they are violations. Any other *configuration* passes if its required properties hold. A
//! `Tally` is the outcome of one check, in a form that models and jobs share. A `row` is the result for one property.

use fencepost_check::{
    CheckResult, Conclusion, PropertyResult, Status, can_try_faults, harm_first,
};
use fencepost_document::wording::counted;
use fencepost_output::block::{Block, Field};
use fencepost_search::Verdict;

use crate::closing::answer::begins_with_fix;
use crate::closing::tally::Tally;
use crate::closing::{harm, omissions, outcome, verdict, warning};
use crate::counterexample::explanation;
use crate::hints::fix;
use crate::options::ReportOptions;
use crate::tables::property_table::brief_violation;
use crate::tables::{variant_list, variant_table};
use crate::{Results, job, storage};

/// Renders the closing summary. It is empty for a single configuration, whose report has its own closing block.
#[must_use]
pub fn summary(results: Results<'_>, options: &ReportOptions, verbose: bool) -> String {
    let gap = if tallies(results).last().is_some_and(|last| !last.is_variant) {
        "\n"
    } else {
        ""
    };
    let text = |block: Block| gap.to_owned() + &block.text(options.color, verbose);
    block(results, options, verbose)
        .map(text)
        .unwrap_or_default()
}

/// Returns the outcome of each check. The jobs come first, as in the text report.
fn tallies(results: Results<'_>) -> Vec<Tally<'_>> {
    let models = results.models.iter().map(|check| Tally {
        origin: &check.plan.origin,
        is_variant: check.plan.checks_expectations(),
        conclusion: check.conclusion(),
        tone: outcome::tone_of_result(check),
        statuses: check.properties().map(|row| row.status).collect(),
        is_empty: check.empty_check().is_some(),
        has_denied_warnings: check.has_denied_warnings(),
    });
    results
        .jobs
        .iter()
        .map(job::summary::tally)
        .chain(models)
        .collect()
}

/// Builds the closing block, or returns `None` for a single configuration that is not a variant.
pub(crate) fn block(results: Results<'_>, options: &ReportOptions, verbose: bool) -> Option<Block> {
    let (checks, all) = (results.models, tallies(results));
    let (expected, others): (Vec<_>, Vec<_>) = all.iter().partition(|tally| tally.is_variant);
    if expected.is_empty() && others.len() < 2 {
        return None;
    }
    let variants = Vec::from_iter(results.variants().flatten());
    let conclusion = results.conclusion();
    let is_one_model =
        results.jobs.is_empty() && all.iter().all(|tally| tally.origin == all[0].origin);
    let is_denied = all.iter().any(|tally| tally.has_denied_warnings);
    let has_no_table = results.jobs.is_empty()
        && checks
            .iter()
            .all(|check| check.advice.fault_table.is_none());
    // This is the word "faults" or "pauses" if every model has passed without any, and no table of tried faults says more.
    let untried = crate::closing::pass::untried_in_all(checks.iter()).filter(|_| has_no_table);
    let mut violations = of_data(&variants, is_one_model && verbose);
    violations.extend(job::summary::expected_violations(results.jobs));
    let has_violations = !violations.is_empty();
    let sentences = of_configurations(&others)
        .into_iter()
        .chain(of_expectations(&expected))
        .chain(omissions::sentence(results))
        .chain(is_denied.then(|| warning::denied(results)))
        .chain(violations)
        .chain(untried.map(|faults| format!("No {faults} were tried.")));
    let mut block = Block::new(conclusion, Vec::from_iter(sentences).join(" "));
    // The label `PASSED` would read as "safe", although the expected violations can happen.
    if has_violations && conclusion == Conclusion::Holds {
        block.label = "AS EXPECTED";
    }
    block.tone = all
        .iter()
        .map(|tally| tally.tone)
        .fold(block.tone, Ord::max);
    // If exactly one check does not pass, the block also explains the cause of its violation.
    let is_alone = all
        .iter()
        .filter(|tally| tally.conclusion != Conclusion::Holds)
        .count()
        == 1;
    block.add(
        Field::Cause,
        results
            .jobs
            .iter()
            .filter_map(|check| job::summary::problem(check, is_alone)),
    );
    block.add(
        Field::Cause,
        checks.iter().filter_map(|check| problem(check, is_alone)),
    );
    block.add(Field::Warning, warning::in_brief(results));
    block.next = job::summary::commands(results.jobs, &options.invocation);
    // With several models, fixes have been searched for only if an HTML report needs them, so the block leaves them out.
    if is_one_model && (verbose || !begins_with_fix(&variants)) {
        block.add(Field::Fix, fixes(&variants));
    }
    block.add(
        Field::Fix,
        checks.iter().find_map(verdict::way_out_of_vacuity),
    );
    if !verbose && !expected.is_empty() {
        if is_one_model {
            block.add(Field::Scope, variant_list::shared_assumptions(&variants));
        }
        if expected.len() > 1 {
            block.add(
                Field::Scope,
                ["Each variant has its own assumptions and bounds.".to_owned()],
            );
        }
        block.add(
            Field::Scope,
            ["--verbose lists all verdicts, fixes, assumptions and bounds.".to_owned()],
        );
    }
    // For a violation that the model file does not expect yet, suggest the command that saves it as an expectation.
    let unrecorded = variants
        .iter()
        .filter(|check| !check.plan.is_beside_variants())
        .find(|check| check.properties().any(|row| row.status == Status::Violated));
    block
        .next
        .extend(unrecorded.map(|it| options.invocation.save_expect(&it.plan)));
    block
        .next
        .extend(worst_row(checks).map(|row| options.invocation.recheck(&row.plan, row.id)));
    if is_one_model && untried.is_some() && checks.iter().any(|check| can_try_faults(check)) {
        let check = options
            .invocation
            .check_all(&checks[0].plan.argument, &checks[0].plan.overrides);
        block.next.push(check + " --try-faults");
    }
    Some(block)
}

/// Returns the sentence that counts the passing configurations, such as "2 of 3 configurations passed."
fn of_configurations(checks: &[&Tally<'_>]) -> Option<String> {
    let passed = checks
        .iter()
        .filter(|tally| tally.conclusion == Conclusion::Holds);
    (!checks.is_empty()).then(|| {
        format!(
            "{} of {} passed.",
            passed.count(),
            counted(checks.len(), "configuration")
        )
    })
}

/// Returns the sentences that say how many verdicts of the variants are as expected.
fn of_expectations(variants: &[&Tally<'_>]) -> Vec<String> {
    let (errors, variants): (Vec<&Tally<'_>>, Vec<_>) = variants
        .iter()
        .partition(|tally| tally.conclusion == Conclusion::ModelError);
    let mut sentences = match errors.len() {
        0 => Vec::new(),
        1 => vec!["One variant ends with a model error.".to_owned()],
        count => vec![format!("{count} variants end with a model error.")],
    };
    if variants.is_empty() {
        return sentences;
    }
    let statuses = || variants.iter().flat_map(|tally| &tally.statuses);
    let verdicts = statuses().count();
    let unexpected = statuses().filter(|status| status.is_failure()).count();
    let unknown = statuses()
        .filter(|status| **status == Status::Unknown)
        .count();
    let empty = variants.iter().filter(|tally| tally.is_empty).count();
    let all = format!(
        "{} in {}",
        counted(verdicts, "verdict"),
        counted(variants.len(), "variant")
    );
    let are = |number| if number == 1 { "is" } else { "are" };
    sentences.push(match (unexpected, unknown) {
        (0, _) if empty > 0 => format!("Nothing was checked in {}.", counted(empty, "variant")),
        (0, 0) if verdicts == 1 => "The only verdict is as expected.".to_owned(),
        (0, 0) => format!("All {all} are as expected."),
        (0, _) => format!("{unknown} of {all} {} unknown.", are(unknown)),
        _ => format!("{unexpected} of {all} {} not as expected.", are(unexpected)),
    });
    sentences
}

/// Returns sentences such as "Lost updates can happen in 2 variants: unfenced, fenced." Each variant is counted once, under its worst
/// violation.
fn of_data(variants: &[&CheckResult], with_names: bool) -> Vec<String> {
    let by_harm =
        variant_table::grouped(variants, |it| Some(harm::unwanted(it).next()?.1.to_owned()));
    let sentence = |(words, names): (String, Vec<String>)| {
        let count = counted(names.len(), "variant");
        let start = format!("{} can happen in {count}", fencepost_trace::capital(&words));
        if with_names {
            format!("{start}: {}.", names.join(", "))
        } else {
            start + "."
        }
    };
    let mut sentences = Vec::from_iter(by_harm.into_iter().map(sentence));
    // A model without data can still show a bug.
    let is_expected = |it: &PropertyResult| it.status == Status::Good && it.is_defect();
    let broken = variants
        .iter()
        .filter(|it| it.properties().any(is_expected));
    let names = Vec::from_iter(broken.map(|it| variant_table::name(it)));
    if sentences.is_empty() && !names.is_empty() {
        let place = if with_names {
            names.join(", ")
        } else {
            counted(names.len(), "variant")
        };
        sentences.push(format!("Violations are expected in {place}."));
    }
    sentences
}

/// Names a check that does not pass, and says why. With `has_cause`, the text also explains how the violation comes about.
fn problem(check: &CheckResult, has_cause: bool) -> Option<String> {
    let conclusion = Some(check.conclusion()).filter(|it| *it != Conclusion::Holds)?;
    let what = match conclusion {
        Conclusion::ModelError => "model error".to_owned(),
        _ if check.empty_check().is_some() => "empty check".to_owned(),
        _ if check.fails_by_warnings() => counted(check.warnings().count(), "warning"),
        _ if check.deciding_row().is_some() => storage::table::reason(check)?,
        Conclusion::Unknown if check.properties().all(|row| row.status != Status::Unknown) => {
            omissions::in_brief(check)?
        }
        Conclusion::Unknown => match check.cut_off() {
            Some(limit) => format!("unknown, cut off by {limit}"),
            None => verdict::gaps(check).join("; "),
        },
        _ => failure(check, has_cause)?,
    };
    Some(format!("{}: {what}", check.plan.configuration_name()))
}

/// Describes the most serious verdict that fails a check, with its meaning or its cause, and names the other failing properties.
fn failure(check: &CheckResult, has_cause: bool) -> Option<String> {
    let mut rows = Vec::from_iter(
        check
            .properties_by_weight()
            .filter(|it| it.status.is_failure()),
    );
    rows.sort_by_key(|it| !it.is_defect());
    let (row, others) = rows.split_first()?;
    let mut text = verdict::sentence(row);
    match explanation::cause(row).filter(|_| has_cause) {
        Some(cause) => text += &format!(". {cause}"),
        None if row.is_defect() && matches!(row.status, Status::Unexpected(_)) => {
            text += &format!(": {}.", brief_violation(row.id, &row.model().program));
        }
        None => text += ".",
    }
    if !others.is_empty() {
        let names = Vec::from_iter(others.iter().map(|it| it.name()));
        text += &format!(" Also failing: {}.", names.join(", "));
    }
    Some(text)
}

/// Lists the fixes, each with the names of the variants that it repairs, and then the variants for which no fix was found.
fn fixes(variants: &[&CheckResult]) -> Vec<String> {
    let groups = variant_table::grouped(variants, fix::in_brief);
    let mut items = Vec::from_iter(
        groups
            .iter()
            .map(|(fix, names)| format!("{}: {fix}", names.join(", "))),
    );
    let unfixed = Vec::from_iter(variants.iter().filter(|it| fix::is_missing(it)));
    if let Some(first) = unfixed.first() {
        let names = Vec::from_iter(unfixed.iter().map(|it| variant_table::name(it))).join(", ");
        if variants.len() == 1 {
            return fix::missing(first);
        }
        items.push(format!(
            "{names}: a short search did not find a fix; use --variant to search further."
        ));
        items.extend(fix::usual_repair(first).filter(|_| groups.is_empty()));
    }
    items
}

/// The property that the reader should look at first. The worst conclusion comes first, then damage to the data before the violations
/// that lead to it, and then required properties before the others.
fn worst_row(checks: &[CheckResult]) -> Option<&PropertyResult> {
    let rows = checks.iter().flat_map(|check| check.properties());
    rows.filter(|it| {
        it.status.conclusion() != Conclusion::Holds || matches!(it.verdict, Verdict::Violated(_))
    })
    .min_by_key(|it| {
        (
            std::cmp::Reverse(it.status.conclusion()),
            harm_first(it.id),
            it.plan.model.is_note(it.id),
        )
    })
}
