//! The section of a file of jobs in the Markdown report.

use fencepost_check::job::JobCheck;
use indexmap::IndexMap;

use super::{JobCase, closing, table, variants, verdicts};
use crate::Invocation;
use crate::formats::parts::markdown;

/// The verdicts of each configuration, the tables of faults, and what does not pass.
pub(crate) fn section(checks: &[JobCheck], invocation: &Invocation) -> String {
    let row = |check: &JobCheck| {
        let mut groups = IndexMap::<_, Vec<_>>::new();
        for verdict in check.verdicts() {
            let word = if verdict.is_tolerated() {
                verdicts::label(&verdict)
            } else {
                verdicts::predicate(&verdict)
            };
            groups.entry(word).or_default().push(verdict.harm.name());
        }
        let groups = groups
            .iter()
            .map(|(word, names)| format!("{word}: {}", names.join(", ")));
        (
            [
                variants::name(check),
                variants::outcome(check).1,
                closing::result_word(check).to_owned(),
            ],
            groups.collect(),
        )
    };
    let problems = |check: &JobCheck| {
        let all = verdicts::problems(check);
        let each = all.iter().enumerate().map(|(index, verdict)| {
            let diagram = JobCase::of(check, verdict.harm)
                .filter(|_| index == 0)
                .map(|case| case.mermaid());
            markdown::problem(&verdicts::block(check, verdict, invocation), diagram)
        });
        markdown::with_heading(&check.plan.configuration_name(), each.collect())
    };
    let mut page = markdown::variants(
        &checks[0].plan.name,
        &checks[0].plan.file.origin,
        checks.iter().map(row),
    );
    page.extend(
        checks
            .iter()
            .filter_map(table::of)
            .map(|table| markdown::harm_table(&table)),
    );
    page + &String::from_iter(checks.iter().map(problems))
}
