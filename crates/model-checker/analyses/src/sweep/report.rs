//! The text report and exit status of a sweep.
//!
//! A *sweep* checks a model for every combination of the values of one or two settings. Each
//! setting is an *axis*, and each combination is a *cell*. The optional *formula* is the user's
//! prediction of the cells that have a violation.

use std::fmt::Write as _;

use fencepost_check::Conclusion;
use fencepost_document::wording::{counted, grouped};
use fencepost_output::colour::Paint;
use fencepost_output::terminal::{width, wrapped};

use super::{Comparison, Grid, sentences};

/// The result of a sweep, with an optional formula comparison.
#[derive(Clone, Debug)]
pub struct SweepReport {
    /// The verdicts.
    pub grid: Grid,
    /// Where the formula differs from the verdicts, if the user gave a formula.
    pub comparison: Option<Comparison>,
}

impl SweepReport {
    /// The overall result. A wrong formula fails a sweep; violations do not.
    #[must_use]
    pub fn conclusion(&self) -> Conclusion {
        let differs = |comparison: &Comparison| !comparison.differences.is_empty();
        if self.comparison.as_ref().is_some_and(differs) {
            Conclusion::Fails
        } else if self.grid.is_complete() && self.grid.cells().iter().all(|cell| !cell.has_gap) {
            Conclusion::Holds
        } else {
            Conclusion::Unknown
        }
    }
}

/// Renders the grid, its summary and the formula comparison.
#[must_use]
pub fn report(result: &SweepReport, color: bool) -> String {
    let grid = &result.grid;
    let paint = Paint { color };
    let title = wrapped(&format!("Sweep of {}", grid.title()), "", "  ");
    let mut text = format!(
        "{}\n{}",
        paint.strong(&title),
        grid.draw_text(width(), color)
    );
    let _ = writeln!(text, "\n{}", wrapped(&search_summary(grid), "", ""));
    for paragraph in sentences::about(grid) {
        let _ = writeln!(text, "{}", wrapped(&paragraph, "", ""));
    }
    if let Some(comparison) = &result.comparison {
        let mut paragraphs = sentences::comparison(grid, comparison).into_iter();
        let verdict = wrapped(&paragraphs.next().unwrap_or_default(), "", "");
        let verdict = if comparison.differences.is_empty() {
            paint.good(&verdict)
        } else {
            paint.bad(&verdict)
        };
        let _ = writeln!(text, "\n{verdict}");
        for paragraph in paragraphs {
            let _ = writeln!(text, "{}", wrapped(&paragraph, "", "      "));
        }
    }
    sentences::with_spaces(&text)
}

fn search_summary(grid: &Grid) -> String {
    let states: usize = grid.cells().iter().map(|cell| cell.states).sum();
    let cells = sentences::cells(grid.cells().len());
    // A cell without states was never searched.
    let missing = grid.cells().iter().filter(|cell| cell.states == 0).count();
    let limit = grid.cut_off();
    let by = match limit {
        Some(limit) => format!(" by {limit}"),
        None if missing == 0 => {
            " by a bound (run `check` with such a cell's values to see which bound)".to_owned()
        }
        None => String::new(),
    };
    let what = if grid.is_complete() {
        format!("Every execution of every cell was explored: {cells}")
    } else if missing > 0 {
        format!(
            "STOPPED{by} before {} of {cells}: their verdicts are unknown",
            grouped(missing)
        )
    } else {
        format!(
            "CUT OFF{by} in some of {cells}: properties without a counterexample are unknown there"
        )
    };
    format!("{what}, {}.", counted(grouped(states), "state"))
}
