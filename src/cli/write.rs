//! Checks and writes the output files of a command, and words the errors.

use std::path::{Path, PathBuf};
use std::{fs, io};

use fencepost_report::formats::files::{File, REPORT, place};
use fencepost_trace::escape::printable;

use super::CliError;
use crate::atomic_file::{self, directory_of};

/// The file that an option names. `None` for `-`, which is standard output.
pub(super) fn file_named(word: &str) -> Option<&Path> {
    (word != "-").then(|| Path::new(word))
}

/// Creates the directory of the file, and checks as far as possible that the file can be written.
pub(super) fn check_file(file: &Path) -> Result<(), CliError> {
    let directory = directory_of(file);
    if file.is_dir() {
        return Err(error(file, "it is a directory"));
    }
    fs::create_dir_all(directory).map_err(|cause| {
        let cause = match cause.kind() {
            io::ErrorKind::AlreadyExists | io::ErrorKind::NotADirectory => {
                "a file is in the way".to_owned()
            }
            kind => kind.to_string(),
        };
        let why = format!(
            "the directory {} cannot be created: {cause}",
            shown(directory)
        );
        error(file, &why)
    })?;
    atomic_file::probe(file).map_err(|cause| error(file, &cause.to_string()))
}

/// Refuses a read-only file that the user maintains. Replacing it would need only the right to write to its directory.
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

/// Accepts a missing or empty directory, or an earlier report, so that unrelated files are never replaced.
///
/// What a failed attempt can leave does not count: temporary files, and the command's `other_outputs`.
pub(super) fn check_directory(directory: &Path, other_outputs: &[PathBuf]) -> Result<(), CliError> {
    let is_ours = |entry: &fs::DirEntry| {
        let entry_place = place(&entry.path());
        let mut ways = other_outputs.iter().flat_map(|output| output.ancestors());
        atomic_file::is_temporary(&entry.file_name()) || ways.any(|way| place(way) == entry_place)
    };
    let has_foreign_entry = match fs::read_dir(directory) {
        Ok(mut entries) => entries.any(|entry| !entry.is_ok_and(|entry| is_ours(&entry))),
        Err(error) if error.kind() == io::ErrorKind::NotFound => false,
        Err(cause) => return Err(error(directory, &cause.to_string())),
    };
    if has_foreign_entry && !has_report(directory) {
        return Err(error(
            directory,
            "it is not empty and holds no fencepost report; name a new or an empty directory",
        ));
    }
    Ok(())
}

/// The name of the list of a report's files.
pub(super) const MANIFEST: &str = ".fencepost.json";

/// After an error, only the list marks the directory.
pub(super) fn has_report(directory: &Path) -> bool {
    let report = fs::File::open(directory.join(REPORT)).map(io::BufReader::new);
    // Streamed: reports can be large, and other files fail at the first invalid byte.
    directory.join(MANIFEST).is_file()
        || report.is_ok_and(|report| serde_json::from_reader::<_, ReportHeader>(report).is_ok())
}

/// The fields that identify a Fencepost report.
#[derive(serde::Deserialize)]
struct ReportHeader {
    #[serde(rename = "fencepost")]
    _version: String,
    #[serde(rename = "runs")]
    _runs: Vec<serde::de::IgnoredAny>,
}

/// For a directory that passed [`check_directory`] before the search. Other reports may be in it by now.
///
/// Each file is staged as soon as it is rendered, so only one is in memory.
pub(super) fn into_directory(
    directory: &Path,
    files: impl Iterator<Item = serde_json::Result<File>>,
) -> Result<(), CliError> {
    let is_new = !directory.exists();
    fs::create_dir_all(directory).map_err(|cause| error(directory, &cause.to_string()))?;
    let files = files.map(|file| {
        let File { name, content } = file.map_err(CliError::internal)?;
        Ok((directory.join(name), content))
    });
    replace_each(files).inspect_err(|_| {
        if is_new {
            // Best effort: remove the directory that this call created.
            let _ = fs::remove_dir(directory);
        }
    })
}

/// A symbolic link stays, and its file becomes empty.
pub(super) fn remove(file: &Path) -> Result<(), CliError> {
    if file.is_symlink() {
        return replace(&[(file.to_path_buf(), "")]);
    }
    fs::remove_file(file).map_err(|cause| error(file, &cause.to_string()))
}

/// Stages all files before replacing any.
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
        let file = atomic_file::stage(&path, content.as_ref())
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
