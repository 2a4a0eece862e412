//! Renders the table of `--try-faults`, which shows whether a passing configuration survives each
//! further fault. The table directly follows the page's header, because it shows the limits of the
//! pass.

use fencepost_check::{CheckResult, FaultOutcome};
use fencepost_trace::escape::markup;

use super::parts::table;
use crate::Invocation;
use crate::tables::fault_table::{TITLES, Table};

/// Renders the section. Unless the check `is_alone` in the report, the heading names its model.
pub(super) fn section(
    check: &CheckResult,
    is_alone: bool,
    invocation: &Invocation,
) -> Option<String> {
    let faults = Table::of(check, invocation)?;
    let heading = if is_alone {
        markup(&faults.heading)
    } else {
        markup(&format!("{}: {}", check.plan.name, faults.heading))
    };
    let rows = Vec::from_iter(faults.rows.iter().map(|row| {
        let [fault, result, details, command] = row.cells().map(|it| markup(&it));
        let class = match row.outcome {
            FaultOutcome::Survives => "verdict proved",
            FaultOutcome::Breaks => "verdict violated",
            FaultOutcome::PartlyJudged | FaultOutcome::Undecided => "verdict unknown",
            FaultOutcome::Enabled | FaultOutcome::NotApplicable => "verdict",
        };
        format!("<tr><th scope=\"row\">{fault}</th><td><span class=\"{class}\">{result}</span></td><td>{details}</td><td><code>{command}</code></td></tr>")
    }));
    let table = (!rows.is_empty()).then(|| table(&TITLES, &rows));
    Some(format!(
        "<section class=\"faults\"><h2>{heading}</h2>{}</section>\n",
        table.unwrap_or_default()
    ))
}
