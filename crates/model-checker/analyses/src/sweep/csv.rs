//! CSV output of a sweep, one row per cell. `docs/reference/sweep.md` describes the columns.
//!
//! A *sweep* checks a model for every combination of the values of one or two settings. Each
//! setting is an *axis*, and each combination is a *cell*.

use super::{Axis, Grid, series};

/// Renders the grid as CSV with a header row.
///
/// # Errors
/// If CSV serialisation fails.
pub fn csv(grid: &Grid) -> Result<String, ::csv::Error> {
    let mut table = ::csv::Writer::from_writer(Vec::new());
    let mut heading: Vec<&str> = grid.axes().iter().map(Axis::key).collect();
    heading.push("kind");
    heading.extend(series::names(grid.series.iter()));
    heading.push("states");
    table.write_record(heading)?;
    for (index, (values, cell)) in grid.valued_cells().enumerate() {
        let values = grid
            .axes()
            .iter()
            .zip(values)
            .map(|(axis, value)| axis.written(value));
        let verdicts = grid.series.iter().map(|it| it.words[index].to_string());
        let kind = grid.kind_at(index).name().to_string();
        table.write_record(
            values
                .chain([kind])
                .chain(verdicts)
                .chain([cell.states.to_string()]),
        )?;
    }
    let bytes = table
        .into_inner()
        .map_err(::csv::IntoInnerError::into_error)?;
    Ok(String::from_utf8_lossy(&bytes).into_owned())
}
