//! The Markdown report of a check, for a job summary or a pull request.
//!
//! The *closing block* is the report's summary, with the result and fields such as `Cause` and `Fix`. The *answer* for a model with
//! variants says what breaks its lock and what repairs it. A *subject* is one part of a report, such as a model or a file of jobs.

use std::fmt::Write as _;

use fencepost_check::{CheckResult, Conclusion};

use super::parts::markdown::{
    code_block, escaped, harm_table, problem, prose, table, variants, with_heading,
};
use super::text;
use crate::closing::answer::Answer;
use crate::closing::outcome::VariantOutcome;
use crate::closing::{configuration, headline, omissions, pass, verdict, warning};
use crate::tables::fault_table::{TITLES, Table};
use crate::tables::variant_table;
use crate::{Replayed, ReportOptions, Results, Subject, job, storage};

/// Renders the answers, the closing block and the warnings, and then each model's verdicts and the properties that do not pass.
pub fn report(results: Results<'_>, options: &ReportOptions) -> String {
    let (checks, invocation) = (results.models, &options.invocation);
    let only = results.only_subject();
    // The arguments of `text` ask for the whole block, without colours.
    let of_configuration =
        |check| configuration::with_commands(check, invocation, false).text(false, true);
    let block = match only {
        Some(Subject::Model(check)) => of_configuration(check),
        Some(Subject::Storage(storage)) => of_configuration(storage.check),
        Some(Subject::Jobs(check)) => {
            let mut block = job::closing::with_commands(check, invocation);
            job::lines::add_own(check, &mut block);
            block.text(false, true)
        }
        Some(Subject::Variants(_) | Subject::JobVariants(_)) | None => {
            text::summary(results, options, false)
        }
    };
    let shows_advice = matches!(only, Some(Subject::Jobs(_)));
    let passes = results.conclusion() == Conclusion::Holds;
    let answered = results.variants().filter(|_| passes);
    let mut page = String::from_iter(answered.map(|it| answer(it, it.len() == checks.len())))
        + &code_block(block.trim_start());
    for (_, omission) in omissions::distinct(results) {
        let _ = write!(page, "\n{}", code_block(&omission.render(false)));
    }
    for (row, message) in checks.iter().flat_map(pass::notices) {
        let name = escaped(&row.plan.configuration_name());
        let _ = writeln!(page, "\n**Notice** for {name}: {}", prose(&message));
    }
    let of_jobs = job::warning::distinct(results.jobs)
        .into_iter()
        .map(|(_, warning)| warning.located());
    let warnings = Vec::from_iter(
        of_jobs.chain(
            warning::distinct(checks)
                .into_iter()
                .map(|(_, own)| warning::located(own)),
        ),
    );
    if !warnings.is_empty() {
        page += "\n### Warnings\n\n";
    }
    page.extend(
        warnings
            .iter()
            .map(|warning| format!("- At {}.\n", prose(warning))),
    );
    page.extend(
        results
            .job_files()
            .map(|file| job::markdown::section(file, invocation, shows_advice)),
    );
    for model in checks.chunk_by(|one, next| one.plan.origin == next.plan.origin) {
        page += &verdicts(model);
        let tables = model
            .iter()
            .filter_map(|it| Table::of(it, &options.invocation));
        page.extend(tables.map(|it| tried_faults(&it)));
        let tables = Results::of_models(model)
            .storages()
            .filter_map(storage::table::of);
        page.extend(tables.map(|table| harm_table(&table)));
        page.extend(model.iter().map(|it| problems(it, options)));
    }
    page
}

fn answer(model: &[CheckResult], is_only_model: bool) -> String {
    let answer = Answer::new(&Vec::from_iter(model), is_only_model);
    let headline = escaped(&format!("{}: {}", model[0].plan.name, answer.headline));
    let details = String::from_iter(answer.details().map(|it| prose(it) + "\n\n"));
    format!("**{headline}**\n\n{details}")
}

fn verdicts(model: &[CheckResult]) -> String {
    let row = |check: &CheckResult| {
        let groups = verdict::names_by(check, |row| match row.vacuity() {
            Some(_) => Some("vacuous"),
            None if row.is_tolerated() => Some(row.label()),
            None => Some(row.predicate()),
        });
        (
            [
                variant_table::name(check),
                VariantOutcome::of(check).text,
                headline::result_word(check).to_owned(),
            ],
            groups,
        )
    };
    variants(
        &model[0].plan.name,
        &model[0].plan.origin,
        model.iter().map(row),
    )
}

fn tried_faults(faults: &Table<'_>) -> String {
    let mut text = format!("\n{}\n", escaped(&faults.heading));
    if !faults.rows.is_empty() {
        let mut lines = vec![TITLES.map(String::from).to_vec()];
        lines.extend(faults.rows.iter().map(|row| row.cells().to_vec()));
        text += &table(&lines);
    }
    text
}

/// Lists each verdict that does not pass with its cause, and adds a diagram of the first counterexample.
fn problems(check: &CheckResult, options: &ReportOptions) -> String {
    let mut text = String::new();
    if let Some(error) = check.model_error() {
        let _ = write!(text, "\n{}", code_block(&error.render(false)));
    }
    if let Some(message) = check.empty_check() {
        let _ = writeln!(text, "\nError: {}.", prose(message));
    }
    let mut has_diagram = false;
    let rows = check
        .properties_by_weight()
        .filter(|it| !verdict::is_among_stopped(check, it));
    for row in rows.filter(|it| it.status.conclusion() != Conclusion::Holds) {
        let block = configuration::of_property(check, row, &options.invocation);
        let case = (!has_diagram).then(|| Replayed::of(check, row)).flatten();
        has_diagram |= case.is_some();
        text += &problem(&block, case.map(|case| case.mermaid()));
    }
    with_heading(&check.plan.configuration_name(), text)
}
