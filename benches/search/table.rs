//! Markdown tables with one row per model.

use crate::command::Fallible;

/// Prints each row when it is known, and returns the rows' figures. `row` gives the cells after the model's, and the
/// figure. A row that fails does not stop the later ones.
pub(crate) fn print<T>(
    columns: &[&str],
    models: &[String],
    row: impl Fn(&str) -> Fallible<(String, T)>,
) -> Fallible<Vec<T>> {
    print_named(columns, models, |model| format!("`{model}`"), row)
}

/// Like [`print`], with the first cell from `name`.
pub(crate) fn print_named<T>(
    columns: &[&str],
    models: &[String],
    name: impl Fn(&str) -> String,
    row: impl Fn(&str) -> Fallible<(String, T)>,
) -> Fallible<Vec<T>> {
    if models.is_empty() {
        return Err("no model of this table matches `--only`".into());
    }
    let rule = "--:|".repeat(columns.len());
    println!("\n| Model | {} |\n|---|{rule}", columns.join(" | "));
    let mut figures = Vec::new();
    for model in models {
        let name = name(model);
        match row(model) {
            Ok((cells, figure)) => {
                println!("| {name} | {cells} |");
                figures.push(figure);
            }
            Err(error) => println!("| {name} | {} |", error.to_string().replace('\n', " ")),
        }
    }
    match models.len() - figures.len() {
        0 => Ok(figures),
        failed => Err(format!("{failed} of {} rows failed", models.len()).into()),
    }
}

/// The least and the greatest figure.
pub(crate) fn range(figures: &[f64]) -> (f64, f64) {
    let extreme = |pick: fn(f64, f64) -> f64| figures.iter().copied().fold(f64::NAN, pick);
    (extreme(f64::min), extreme(f64::max))
}
