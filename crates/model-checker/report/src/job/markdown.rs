//! The section of a file of jobs in the Markdown report.
//!
//! A *job* is the user's code, described in one line such as `on request: lock; write row; unlock`.
//! A *problem* is a property that does not pass.

use fencepost_check::job::JobCheck;
use fencepost_output::block::{Block, Field};
use indexmap::IndexMap;

use super::{JobCase, closing, table, variants, verdicts};
use crate::Invocation;
use crate::formats::parts::markdown;

/// The verdicts of each configuration, the tables of faults, what does not pass, and the conditions of a pass.
/// `is_shown_above` says that the page already has the lines and their advice.
pub(crate) fn section(
    checks: &[JobCheck],
    invocation: &Invocation,
    is_shown_above: bool,
) -> String {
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
    let details = |check: &JobCheck| {
        let mut text = String::new();
        for (index, verdict) in verdicts::problems(check).iter().enumerate() {
            let mut block = verdicts::block(check, verdict, invocation);
            // The advice is printed only once. Later problems keep only their cause and their
            // commands.
            if is_shown_above || index > 0 {
                let cause = block.items(Field::Cause).to_vec();
                block = Block::new(block.conclusion, block.result)
                    .with(Field::Cause, cause)
                    .with_commands(block.next);
            }
            let case = JobCase::of(check, verdict.harm).filter(|_| index == 0);
            text += &markdown::problem(&block, case.map(|case| case.mermaid()));
        }
        if text.is_empty() && !is_shown_above {
            text = markdown::problem(&closing::with_lines(check), None);
        }
        markdown::with_heading(&check.plan.configuration_name(), text)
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
    page + &String::from_iter(checks.iter().map(details))
}
