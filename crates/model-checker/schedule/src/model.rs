//! Loads the model that the key `model` names, either in a schedule file or in the `[lock]` table
//! of a file of jobs.

use std::path::Path;

use fencepost_catalogue as catalogue;
use fencepost_document::SpecError;
use fencepost_document::fields::Field;
use fencepost_document::wording::{listed, quoted};
use fencepost_loader::ModelFile;

/// Loads the model. The value is the name of a built-in model, or a path relative to `directory`.
///
/// # Errors
/// If there is no such model, or it is invalid.
pub fn read(field: &Field<'_>, directory: Option<&Path>) -> Result<ModelFile, Vec<SpecError>> {
    let name = field.text().map_err(|error| vec![error])?;
    let is_path = name.contains(['/', '\\']) || name.ends_with(".toml");
    match directory.filter(|_| is_path) {
        Some(directory) => on_disk(field, &directory.join(name)),
        None => catalogue::get(name).ok_or_else(|| vec![unknown(field, name)]),
    }
}

fn on_disk(field: &Field<'_>, path: &Path) -> Result<ModelFile, Vec<SpecError>> {
    if path.is_file() {
        return ModelFile::read(path);
    }
    let title = format!("there is no model {}", quoted(&path.display().to_string()));
    let error = SpecError::at(&field.node.place, title, "no such file");
    Err(vec![
        error.note("the path is relative to this file's directory"),
    ])
}

fn unknown(field: &Field<'_>, name: &str) -> SpecError {
    let names = || catalogue::entries().iter().map(|(name, _)| *name);
    SpecError::at(
        &field.node.place,
        format!("the catalogue has no model {}", quoted(name)),
        "this is neither the name of a built-in model nor the path of a `.toml` file",
    )
    .note(format!("the catalogue has {}", listed(names(), "and")))
    .help(catalogue::suggestion(name))
}
