//! Resolves a MODEL argument to a file, a directory of files or a built-in model.

use std::fs;
use std::io::ErrorKind;
use std::path::{Path, PathBuf};

use fencepost_language::document::SpecError;
use fencepost_language::document::wording::{did_you_mean, quoted};
use fencepost_loader::ModelFile;

use super::catalogue;

/// An input that could not be loaded.
#[derive(Debug)]
pub struct LoadError {
    /// Its path, or the argument that names nothing.
    pub origin: String,
    /// Its errors, in source order.
    pub errors: Vec<SpecError>,
}

/// Loads a model file, a directory's `.toml` files in name order, or a built-in model. Paths take precedence.
///
/// # Errors
/// If nothing matches, a file is unreadable or the directory has no `.toml` file. If files are invalid,
/// returns the errors of the first.
pub fn resolve(argument: &str) -> Result<Vec<ModelFile>, Vec<SpecError>> {
    let models = resolve_each(argument).into_iter();
    models.map(|it| it.map_err(|error| error.errors)).collect()
}

/// As [`resolve`], with a result for each file.
pub fn resolve_each(argument: &str) -> Vec<Result<ModelFile, LoadError>> {
    let failed = |path: &Path, errors| LoadError {
        origin: path.display().to_string(),
        errors,
    };
    let read = |path: &Path| ModelFile::read(path).map_err(|errors| failed(path, errors));
    let path = Path::new(argument);
    let models = match fs::metadata(path) {
        Ok(metadata) if metadata.is_dir() => {
            directory(path).map(|files| files.iter().map(|file| read(file)).collect())
        }
        Ok(_) => Ok(vec![read(path)]),
        Err(error) if error.kind() == ErrorKind::NotFound => {
            from_catalogue(argument).map(|model| vec![Ok(model)])
        }
        Err(error) => Err(vec![unreadable(path, &error)]),
    };
    models.unwrap_or_else(|errors| vec![Err(failed(path, errors))])
}

/// The model files that a path stands for: a directory's `.toml` files, or else the path itself.
#[must_use]
pub fn model_paths(path: &Path) -> Vec<PathBuf> {
    toml_files(path).unwrap_or_else(|_| vec![path.to_path_buf()])
}

fn directory(path: &Path) -> Result<Vec<PathBuf>, Vec<SpecError>> {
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
    Ok(files)
}

fn toml_files(directory: &Path) -> std::io::Result<Vec<PathBuf>> {
    let mut files = Vec::new();
    for entry in fs::read_dir(directory)? {
        let path = entry?.path();
        if path
            .extension()
            .is_some_and(|extension| extension.eq_ignore_ascii_case("toml"))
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

fn from_catalogue(name: &str) -> Result<ModelFile, Vec<SpecError>> {
    let entry = catalogue::entries()
        .iter()
        .find(|(known, _)| *known == name);
    match entry {
        Some((name, text)) => catalogue::parse(name, text),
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
