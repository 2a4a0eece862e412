//! Resolves a MODEL argument to a file, a directory of files or a built-in model.

use std::fs;
use std::io::ErrorKind;
use std::path::{Path, PathBuf};

use fencepost_language::document::SpecError;
use fencepost_language::document::wording::{did_you_mean, quoted};
use fencepost_loader::ModelFile;

use super::catalogue;

/// Loads a model file, a directory's `.toml` files in name order, or a built-in model. Paths take precedence.
///
/// # Errors
/// If nothing matches, a file is unreadable or the directory has no `.toml` file. If files are invalid,
/// returns the errors of the first.
pub fn resolve(argument: &str) -> Result<Vec<ModelFile>, Vec<SpecError>> {
    let path = Path::new(argument);
    match fs::metadata(path) {
        Ok(metadata) if metadata.is_dir() => directory(path),
        Ok(_) => Ok(vec![ModelFile::read(path)?]),
        Err(error) if error.kind() == ErrorKind::NotFound => from_catalogue(argument),
        Err(error) => Err(vec![unreadable(path, &error)]),
    }
}

fn directory(path: &Path) -> Result<Vec<ModelFile>, Vec<SpecError>> {
    let files = toml_files(path).map_err(|error| vec![unreadable(path, &error)])?;
    if files.is_empty() {
        return Err(vec![
            SpecError::new("the directory has no models")
                .in_file(path.display().to_string())
                .note(
                    "a model is a `.toml` file directly in it; directories in it are not searched",
                ),
        ]);
    }
    files.iter().map(|file| ModelFile::read(file)).collect()
}

fn toml_files(directory: &Path) -> std::io::Result<Vec<PathBuf>> {
    let mut files = Vec::new();
    for entry in fs::read_dir(directory)? {
        let path = entry?.path();
        if path
            .extension()
            .is_some_and(|extension| extension == "toml")
            && !path.is_dir()
        {
            files.push(path);
        }
    }
    files.sort();
    Ok(files)
}

fn unreadable(path: &Path, error: &std::io::Error) -> SpecError {
    SpecError::new("the model cannot be read")
        .in_file(path.display().to_string())
        .note(error.to_string())
}

fn from_catalogue(name: &str) -> Result<Vec<ModelFile>, Vec<SpecError>> {
    let entry = catalogue::entries()
        .iter()
        .find(|(known, _)| *known == name);
    match entry {
        Some((name, text)) => Ok(vec![catalogue::parse(name, text)?]),
        None => Err(vec![not_found(name)]),
    }
}

fn not_found(name: &str) -> SpecError {
    let names = || catalogue::entries().iter().map(|(name, _)| *name);
    let stem = name.strip_suffix(".toml").unwrap_or(name);
    let stem = stem.rsplit(['/', '\\']).next().unwrap_or(stem);
    SpecError::new(format!("there is no model {}", quoted(name)))
        .note("there is neither a file nor a directory of this name")
        .note("`fencepost models` lists the catalogue")
        .help(did_you_mean(stem, names()))
}
