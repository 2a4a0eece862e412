//! Prose summaries of a sweep's boundaries and formula comparison, for text reports and image captions.
//!
//! A *sweep* checks a model over a grid of *cells*, whose *axes* are the settings that vary. A *series* has one property's verdicts
//! in all cells, and a *region* is the set of cells in which the property fails. A *formula* is a condition on the axes, which is
//! either fitted to a region or given by the user as a prediction.

use fencepost_document::wording::{counted, grouped};
use fencepost_loader::Fencing;
use fencepost_report::advice;
use fencepost_report::closing::warning;
use fencepost_report::scope::pace;
use fencepost_semantics::property::Property;
use fencepost_trace::escape::printable;
use indexmap::IndexSet;

use super::boundary::{Region, Shape};
use super::series::{self, Series};
use super::{Comparison, Grid, Kind};

pub(super) fn about(grid: &Grid) -> Vec<String> {
    let mut paragraphs = verdicts(grid);
    paragraphs.extend(lost_without_stale(grid));
    paragraphs.extend(others(grid));
    paragraphs.extend(qualifications(grid));
    paragraphs
}

pub(super) fn verdicts(grid: &Grid) -> Vec<String> {
    grid.summarised().map(|it| verdict(grid, it)).collect()
}

fn verdict(grid: &Grid, series: &Series) -> String {
    let found = Region::of(grid, &|cell| series.fails(cell));
    let (name, word) = (series.id, series.failure);
    let cells = cells(found.known);
    let violated = grouped(found.violated);
    let unknown = grid.cells().len() - found.known;
    let known = if unknown == 0 {
        ""
    } else {
        " that have a verdict"
    };
    match &found.shape {
        _ if found.known == 0 => format!("{name} is unknown in every cell."),
        Shape::Nowhere => format!("{name} is {word} in none of the {cells}{known}."),
        Shape::Everywhere => format!("{name} is {word} in every one of the {cells}{known}."),
        Shape::Where(formula) => {
            let units = grid.axes().iter().filter_map(super::Axis::unit_note);
            let units: String = units.map(|note| format!(", {note}")).collect();
            format!(
                "{name} is {word} in {violated} of {cells}{known}, exactly where {}{units}.",
                non_breaking(formula)
            )
        }
        Shape::Irregular => format!(
            "{name} is {word} in {violated} of {cells}{known}; no simple formula matches all of them."
        ),
    }
}

fn lost_without_stale(grid: &Grid) -> Option<String> {
    let count = grid.count(Kind::LostUpdate);
    if count == 0 || !grid.asked().contains(Property::StaleOverwrite) {
        return None;
    }
    let cells = in_cells(count);
    match grid.fencing? {
        Fencing::Off => Some(format!(
            "{cells} an update is lost although there is no stale write. Fencing of writes does \
             not help there, because it only rejects stale writes. To see whether fencing of \
             reads helps, sweep again with --fencing reads."
        )),
        rule => {
            let found = format!("{cells} an update is lost although there is no stale write.");
            let advice = advice(Property::LostUpdate, rule).map(|advice| format!(" {advice}"));
            Some(found + &advice.unwrap_or_default())
        }
    }
}

/// Reports the violations of the properties that have no sentence of their own.
fn others(grid: &Grid) -> Option<String> {
    let others = || grid.series.iter().filter(|it| !grid.is_summarised(it));
    let all_cells = || 0..grid.cells().len();
    let fails = |series: &Series, cell| series.counts(cell) == Some(true);
    let count = all_cells()
        .filter(|cell| others().any(|it| fails(it, *cell)))
        .count();
    let violated = others().filter(|it| all_cells().any(|cell| fails(it, cell)));
    let names = series::names(violated).join(" or ");
    (count > 0).then(|| format!("{} something else is violated: {names}.", in_cells(count)))
}

/// Returns the remarks without which the grid's verdicts would seem to disagree with `check`.
fn qualifications(grid: &Grid) -> Vec<String> {
    let mut all = Vec::new();
    for id in &grid.tolerated {
        all.push(format!(
            "{id} is tolerated: it can be violated without failing `check`."
        ));
    }
    if grid.has_omissions {
        all.push("The model has an error, so no cell would pass `check`.".to_owned());
    }
    for (reason, count) in &grid.vacuous {
        all.push(format!(
            "{} a proof is vacuous, because {reason}. Run `check --set` with the values of such a \
             cell to see what to do.",
            in_cells(*count)
        ));
    }
    for (message, count) in &grid.warnings {
        let cells = cells(*count);
        all.push(printable(&format!("warning: in {cells}, {message}")));
    }
    all.extend(grid.code_warnings.iter().map(warning::line));
    if grid.rounded > 0 {
        all.push(in_cells(grid.rounded) + " a value is rounded; `check --set` shows how.");
    }
    all.extend(grid.without_table.map(str::to_owned));
    if grid.assumes_lockstep {
        all.push(pace::ASSUMES_LOCKSTEP.to_owned());
    }
    all
}

pub(super) fn comparison(grid: &Grid, comparison: &Comparison) -> Vec<String> {
    let formula = non_breaking(&comparison.formula);
    let names = series::names(grid.predicted()).join(" or ");
    let failures: IndexSet<_> = grid.predicted().map(|it| it.failure).collect();
    let failure = Vec::from_iter(failures).join(" or ");
    let compared = grid.cells().len() - comparison.unknown;
    let unknown = match comparison.unknown {
        0 => String::new(),
        1 => " 1 cell is unknown and was not compared.".to_string(),
        count => format!(" {} are unknown and were not compared.", cells(count)),
    };
    let wrong = comparison.differences.len();
    if compared == 0 {
        return vec![format!(
            "The formula `{formula}` could not be compared: every cell is unknown."
        )];
    }
    if wrong == 0 {
        let cells = cells(compared);
        return vec![format!(
            "The formula `{formula}` is right in all of the {cells} compared: {names} is {failure} \
             exactly where it is true.{unknown}"
        )];
    }
    let heading = format!(
        "The formula `{formula}` is wrong about {names} in {} of {}:{unknown}",
        grouped(wrong),
        cells(compared)
    );
    let mut paragraphs = vec![heading];
    paragraphs.extend(wrong_cells(grid, comparison, true));
    paragraphs.extend(wrong_cells(grid, comparison, false));
    paragraphs
}

/// False positives if `predicted`, otherwise false negatives, grouped by row.
fn wrong_cells(grid: &Grid, comparison: &Comparison, predicted: bool) -> Vec<String> {
    let wrong = comparison
        .differences
        .iter()
        .filter(|d| d.predicted == predicted);
    // Each entry is a value of the vertical axis, if there is such an axis, and the wrong values along the horizontal axis.
    let mut rows: Vec<(Option<u16>, Vec<u16>)> = Vec::new();
    for difference in wrong {
        let (across, up) = (difference.values[0], difference.values.get(1).copied());
        match rows.last_mut() {
            Some((row, values)) if *row == up => values.push(across),
            _ => rows.push((up, vec![across])),
        }
    }
    let heading = if predicted {
        "Predicted, but not violated:"
    } else {
        "Violated, but not predicted:"
    };
    let across = grid.across();
    let line = |(row, values): (Option<u16>, Vec<u16>)| {
        let place = match (grid.up(), row) {
            (Some(axis), Some(value)) => format!("{} = {value}: ", axis.short()),
            _ => String::new(),
        };
        format!(
            "  {place}{} = {}",
            across.short(),
            ranges(&values, across.step())
        )
    };
    let lines: Vec<_> = rows.into_iter().map(line).collect();
    if lines.is_empty() {
        return lines;
    }
    [heading.to_string()].into_iter().chain(lines).collect()
}

/// Collapses consecutive axis values: "1, 3..7, 9".
fn ranges(values: &[u16], step: u16) -> String {
    let neighbours = |one: &u16, other: &u16| other - one == step;
    let parts = values.chunk_by(neighbours).map(|run| match run {
        [first, .., last] if run.len() > 2 => format!("{first}..{last}"),
        _ => {
            let numbers: Vec<_> = run.iter().map(ToString::to_string).collect();
            numbers.join(", ")
        }
    });
    parts.collect::<Vec<_>>().join(", ")
}

pub(super) fn non_breaking(formula: &str) -> String {
    formula.replace(' ', NO_BREAK)
}

/// Restores ordinary spaces after wrapping.
pub(super) fn with_spaces(text: &str) -> String {
    text.replace(NO_BREAK, " ")
}

const NO_BREAK: &str = "\u{a0}";

pub(super) fn cells(count: usize) -> String {
    counted(grouped(count), "cell")
}

fn in_cells(count: usize) -> String {
    format!("In {}", cells(count))
}

#[cfg(test)]
mod tests {
    use super::ranges;

    #[test]
    fn consecutive_values_collapse() {
        assert_eq!(ranges(&[1, 3, 4, 5, 9], 1), "1, 3..5, 9");
        assert_eq!(ranges(&[1, 4, 7, 8], 3), "1..7, 8");
        assert_eq!(ranges(&[1, 2], 1), "1, 2");
    }
}
