//! JSON output of a sweep, specified in `docs/sweep.schema.json`. Field names are part of the format.
//!
//! A *sweep* checks a model over a grid of *cells*, whose *axes* are the settings that vary. A *series* has one property's verdicts
//! in all cells. A *boundary* describes the cells in which a property is violated. A *comparison* lists the cells in which the
//! user's formula predicts the wrong result.

use std::collections::BTreeMap;

use fencepost_document::collections::IntoTree;
use serde::Serialize;

use super::boundary::{Region, Shape};
use super::series::{self, Series};
use super::{Axis, Comparison, Grid, SweepReport};

/// The format version. It increases when a field changes meaning or is removed, not when one is added.
pub const FORMAT: u32 = 1;

/// Renders the report as indented JSON with a trailing newline.
///
/// # Errors
/// If JSON serialisation fails.
pub fn json(result: &SweepReport) -> Result<String, serde_json::Error> {
    let grid = &result.grid;
    let subject = &grid.subject;
    let view = SweepView {
        format: FORMAT,
        fencepost: env!("CARGO_PKG_VERSION"),
        exit_code: result.conclusion().exit_code(),
        model: &subject.model,
        origin: &subject.origin,
        variant: subject.variant.as_deref(),
        set: &subject.set,
        fencing: grid.fencing.map(fencepost_loader::Fencing::name),
        axes: grid.axes().iter().map(AxisView::of).collect(),
        work: grid.work,
        complete: grid.is_complete(),
        cut_off: grid.cut_off().map(|limit| limit.to_string()),
        warnings: grid.warnings.keys().map(String::as_str).collect(),
        rounded_cells: (grid.rounded > 0).then_some(grid.rounded),
        boundaries: boundary_views(grid),
        formula: result
            .comparison
            .as_ref()
            .map(|c| ComparisonView::of(grid, c)),
        cells: cell_views(grid),
    };
    serde_json::to_string_pretty(&view).map(|text| text + "\n")
}

#[derive(Serialize)]
struct SweepView<'a> {
    format: u32,
    fencepost: &'static str,
    exit_code: u8,
    model: &'a str,
    origin: &'a str,
    variant: Option<&'a str>,
    set: &'a [String],
    fencing: Option<&'static str>,
    axes: Vec<AxisView<'a>>,
    complete: bool,
    work: fencepost_search::meter::Work,
    cut_off: Option<String>,
    warnings: Vec<&'a str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    rounded_cells: Option<usize>,
    boundaries: Vec<BoundaryView>,
    formula: Option<ComparisonView<'a>>,
    cells: Vec<CellView<'a>>,
}

#[derive(Serialize)]
struct AxisView<'a> {
    key: &'a str,
    short: &'a str,
    label: String,
    unit: Option<&'static str>,
    step: u16,
    values: &'a [u16],
}

#[derive(Serialize)]
struct BoundaryView {
    property: &'static str,
    violated: usize,
    known: usize,
    shape: &'static str,
    formula: Option<String>,
}

#[derive(Serialize)]
struct ComparisonView<'a> {
    text: &'a str,
    properties: Vec<&'static str>,
    compared: usize,
    differences: Vec<DifferenceView<'a>>,
}

#[derive(Serialize)]
struct DifferenceView<'a> {
    at: BTreeMap<&'a str, u16>,
    formula: bool,
    found: bool,
}

#[derive(Serialize)]
struct CellView<'a> {
    at: BTreeMap<&'a str, u16>,
    kind: &'static str,
    verdicts: BTreeMap<&'static str, &'static str>,
    states: usize,
}

impl AxisView<'_> {
    fn of(axis: &Axis) -> AxisView<'_> {
        AxisView {
            key: axis.key(),
            short: axis.short(),
            label: axis.label(),
            unit: axis.unit(),
            step: axis.step(),
            values: axis.values(),
        }
    }
}

impl<'a> ComparisonView<'a> {
    fn of(grid: &'a Grid, comparison: &'a Comparison) -> ComparisonView<'a> {
        let differences = comparison
            .differences
            .iter()
            .map(|difference| DifferenceView {
                at: at(grid, &difference.values),
                formula: difference.predicted,
                found: !difference.predicted,
            });
        ComparisonView {
            text: &comparison.formula,
            properties: series::names(grid.predicted()),
            compared: grid.cells().len() - comparison.unknown,
            differences: differences.collect(),
        }
    }
}

fn boundary_views(grid: &Grid) -> Vec<BoundaryView> {
    let view = |series: &Series| {
        let found = Region::of(grid, &|cell| series.fails(cell));
        let (shape, formula) = match found.shape {
            Shape::Nowhere => ("nowhere", None),
            Shape::Everywhere => ("everywhere", None),
            Shape::Where(formula) => ("formula", Some(formula)),
            Shape::Irregular => ("irregular", None),
        };
        BoundaryView {
            property: series.id.name(),
            violated: found.violated,
            known: found.known,
            shape,
            formula,
        }
    };
    grid.summarised().map(view).collect()
}

fn cell_views(grid: &Grid) -> Vec<CellView<'_>> {
    let view = |(index, (values, cell)): (usize, (Vec<u16>, &super::Cell))| {
        let word = |it: &Series| (it.id.name(), it.words[index]);
        CellView {
            at: at(grid, &values),
            kind: grid.kind_at(index).name(),
            verdicts: grid.series.iter().map(word).collect(),
            states: cell.states,
        }
    };
    grid.valued_cells().enumerate().map(view).collect()
}

fn at<'a>(grid: &'a Grid, values: &[u16]) -> BTreeMap<&'a str, u16> {
    grid.axes()
        .iter()
        .map(Axis::key)
        .zip(values.iter().copied())
        .into_map()
}
