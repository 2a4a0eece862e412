//! Resolves a MODEL argument to a file, a directory of files or a built-in model.

mod directory;
pub(crate) mod file_kind;
pub(crate) mod report_file;

use std::fs;
use std::io::ErrorKind;
use std::path::{Path, PathBuf};

use fencepost_catalogue as catalogue;
use fencepost_check::LoadError;
use fencepost_document::SpecError;
use fencepost_document::wording::quoted;
use fencepost_loader::ModelFile;

use directory::Listing;

pub(crate) use directory::Skipped;

/// Loads a model file, a directory's models in name order, or a built-in model. Paths take precedence.
///
/// # Errors
/// If nothing matches, a file is unreadable or the directory has no model. If files are invalid,
/// returns the errors of the first.
pub(crate) fn resolve(argument: &str) -> Result<Vec<ModelFile>, Vec<SpecError>> {
    let inputs = inputs(argument, false, &mut Skipped::default()).into_iter();
    let models = inputs.map(|input| input?.load());
    models
        .collect::<Result<_, _>>()
        .map_err(|error| error.errors)
}

/// A model that an argument names.
pub(crate) enum Input {
    File(PathBuf),
    BuiltIn(Box<ModelFile>),
}

impl Input {
    pub(crate) fn load(self) -> Result<ModelFile, LoadError> {
        match self {
            Input::File(path) => ModelFile::read(&path).map_err(|errors| failed(&path, errors)),
            Input::BuiltIn(file) => Ok(*file),
        }
    }
}

/// The models that an argument names, or one error. A file that the argument names directly is
/// always treated as a model, whatever it contains.
pub(crate) fn inputs(
    argument: &str,
    is_recursive: bool,
    skipped: &mut Skipped,
) -> Vec<Result<Input, LoadError>> {
    let path = Path::new(argument);
    let inputs = match fs::metadata(path) {
        Ok(metadata) if metadata.is_dir() => match skipped.models_in(path, is_recursive) {
            Ok(files) => Ok(files.into_iter().map(Input::File).collect()),
            Err(error) => Err(vec![error]),
        },
        Ok(_) => Ok(vec![Input::File(path.to_path_buf())]),
        Err(error) if error.kind() == ErrorKind::NotFound => {
            from_catalogue(argument).map(|model| vec![Input::BuiltIn(Box::new(model))])
        }
        Err(error) => Err(vec![unreadable(path, &error)]),
    };
    match inputs {
        Ok(inputs) => inputs.into_iter().map(Ok).collect(),
        Err(errors) => vec![Err(failed(path, errors))],
    }
}

fn failed(path: &Path, errors: Vec<SpecError>) -> LoadError {
    LoadError {
        origin: path.display().to_string(),
        errors,
    }
}

/// The model files that a path stands for: a directory's `.toml` files, or else the path itself.
pub(crate) fn paths(path: &Path, is_recursive: bool) -> Vec<PathBuf> {
    Listing::of(path, is_recursive).map_or_else(|_| vec![path.to_path_buf()], |it| it.files)
}

fn unreadable(path: &Path, error: &std::io::Error) -> SpecError {
    SpecError::new("the model cannot be read")
        .in_file(path.display().to_string())
        .note(error.to_string())
}

fn from_catalogue(name: &str) -> Result<ModelFile, Vec<SpecError>> {
    let text = catalogue::text(name).map_err(|_| vec![not_found(name)])?;
    catalogue::parse(name, text)
}

fn not_found(name: &str) -> SpecError {
    let stem = name.trim_suffix(".toml");
    let stem = stem.rsplit(['/', '\\']).next().unwrap_or(stem);
    SpecError::new(format!("there is no model {}", quoted(name)))
        .note("there is neither a file nor a directory of this name")
        .note("`fencepost models` lists the built-in models")
        .help(catalogue::suggestion(stem))
}
