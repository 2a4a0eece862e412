//! What a page opens with: the closing block, and the verdicts of one configuration or a table of several.

use fencepost_check::compare::Comparison;
use fencepost_check::prelude::*;
use fencepost_check::{CheckResult, PropertyResult};
use fencepost_trace::escape::markup;

use super::parts::{cell, table};
use super::{block, verdicts};
use crate::file_names::Stems;
use crate::formats::{summary, text};
use crate::{Invocation, ReportOptions, closing};

/// The closing block of these checks. `comparison` is that of the counterexample which it explains.
pub(super) fn closing(
    checks: &[CheckResult],
    comparison: Option<Comparison>,
    invocation: &Invocation,
) -> String {
    let several = summary::block(checks, &ReportOptions::plain(invocation.clone()), true);
    let block = several.or_else(|| Some(closing::on_page(checks.first()?, |_| comparison)));
    block.map(|it| block::html(&it)).unwrap_or_default()
}

/// The Explorer's entry page. `link` gives the address of a property's counterexample, and `compare` its comparison.
pub fn of_check(
    check: &CheckResult,
    link: &dyn Fn(&PropertyResult) -> Option<String>,
    compare: impl FnOnce(&PropertyResult) -> Option<Comparison>,
) -> String {
    format!(
        "<h2>{}</h2><p>{}</p>{}{}",
        markup(&check.plan().configuration_name()),
        markup(&check.plan().summary),
        block::html(&closing::on_page(check, compare)),
        verdicts::of_check(check, link)
    )
}

/// A row for each configuration, with links to its verdicts and its counterexamples.
pub(super) fn configurations(checks: &[CheckResult], ids: &[Stems]) -> String {
    let row = |(index, (check, ids)): (usize, (&CheckResult, &Stems))| {
        let found = check.rows_by_weight();
        let found = found.filter(|it| it.verdict.counterexample().is_some());
        let links = found.map(|it| {
            let kind = it.word();
            format!(
                "<a class=\"verdict {kind}\" href=\"#{}\">{}</a>",
                ids[&it.id],
                it.name()
            )
        });
        format!(
            "<tr><th scope=\"row\"><a href=\"#{}\">{}</a></th>{}<td>{}</td>{}</tr>",
            verdicts::anchor(index),
            markup(&check.plan().configuration_name()),
            cell(text::result_word(check), ""),
            Vec::from_iter(links).join(", "),
            cell(check.plan().variant_summary().unwrap_or(""), "hint"),
        )
    };
    let rows = Vec::from_iter(checks.iter().zip(ids).enumerate().map(row));
    let titles = [
        "Configuration",
        "Result",
        "Counterexamples and examples",
        "",
    ];
    format!(
        "<section class=\"overview\">{}</section>\n",
        table("", &titles, &rows)
    )
}
