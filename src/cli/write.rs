//! Checks and writes the output files of a command, and builds the error messages.
//!
//! To *stage* a file is to write its content to a temporary file, which is later renamed to the
//! destination.

use std::fs;
use std::path::{Path, PathBuf, is_separator};

use fencepost_report::formats::files::{File, resolved};
use fencepost_trace::escape::printable;

use super::CliError;
use crate::atomic_file::{self, directory_of};

/// The file that an option names. `None` for `-`, which is standard output.
pub(super) fn file_named(word: &str) -> Option<&Path> {
    (word != "-").then(|| Path::new(word))
}

/// Checks as far as possible that the file can be written. It does not create the file or its directory.
pub(super) fn check_file(file: &Path) -> Result<(), CliError> {
    if atomic_file::is_stream(file) {
        return Ok(());
    }
    let place = resolved(file);
    if place.is_dir() {
        return Err(error(file, "it is a directory"));
    }
    let name = file.to_string_lossy();
    if name.trim_end_matches('.').ends_with(is_separator) {
        return Err(error(
            file,
            "it is the name of a directory; add a file name",
        ));
    }
    // `first` is the outermost directory that has to be created, or the file itself if its
    // directory exists.
    let missing = place.ancestors().take_while(|path| !path.exists());
    let first = missing.last().unwrap_or(&place);
    let cannot_create = |cause: &str| {
        let directory = shown(directory_of(file));
        error(
            file,
            &format!("the directory {directory} cannot be created: {cause}"),
        )
    };
    if !directory_of(first).is_dir() {
        return Err(cannot_create("a part of its path is a file"));
    }
    atomic_file::probe(first).map_err(|cause| {
        if first == place {
            error(file, &cause.to_string())
        } else {
            cannot_create(&cause.kind().to_string())
        }
    })?;
    check_editable(file)
}

/// Rejects a read-only file. This check is needed because replacing the file by a rename requires
/// only the right to write to its directory.
pub(super) fn check_editable(file: &Path) -> Result<(), CliError> {
    match fs::metadata(file).ok().filter(fs::Metadata::is_file) {
        Some(old) if old.permissions().readonly() => {
            Err(error(file, "it is read-only; make it writable first"))
        }
        Some(_) => (fs::File::options().write(true).open(file).map(drop))
            .map_err(|cause| error(file, &cause.to_string())),
        None => Ok(()),
    }
}

/// Writes the files into a directory. Each file is staged as soon as it is rendered, so only one
/// file is in memory.
pub(super) fn into_directory(
    directory: &Path,
    files: impl Iterator<Item = serde_json::Result<File>>,
) -> Result<(), CliError> {
    replace_each(files.map(|file| {
        let File { name, content } = file.map_err(CliError::internal)?;
        Ok((directory.join(name), content))
    }))
}

/// Creates the missing directories, and stages all files before it replaces any file.
pub(super) fn replace(files: &[(PathBuf, impl AsRef<[u8]>)]) -> Result<(), CliError> {
    replace_each(
        files
            .iter()
            .map(|(path, content)| Ok((path.clone(), content))),
    )
}

fn replace_each(
    files: impl Iterator<Item = Result<(PathBuf, impl AsRef<[u8]>), CliError>>,
) -> Result<(), CliError> {
    let mut staged = Vec::new();
    for file in files {
        let (path, content) = file?;
        let file = fs::create_dir_all(directory_of(&path))
            .and_then(|()| atomic_file::stage(&path, content.as_ref()))
            .map_err(|cause| error(&path, &cause.to_string()))?;
        staged.extend(file.map(|file| (file, path)));
    }
    for (file, path) in staged {
        file.commit()
            .map_err(|cause| error(&path, &cause.to_string()))?;
    }
    Ok(())
}

/// A path for a message, on one line.
pub(super) fn shown(path: &Path) -> String {
    printable(&path.display().to_string())
}

pub(super) fn error(path: &Path, why: &str) -> CliError {
    CliError::invalid(format!("cannot write {}: {why}", shown(path)))
}
