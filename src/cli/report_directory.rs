//! Checks and writes the directory of `--report`, and removes the files that only the earlier report had.
//!
//! The directory can also hold the user's files. So each report lists its own with their hashes, and the next one removes a file
//! only if it is listed and unchanged.

use std::collections::BTreeMap;
use std::hash::{DefaultHasher, Hasher};
use std::path::Path;
use std::{fs, io};

use fencepost_report::formats::files::{File, PAGE, REPORT, resolved};

use super::{CliError, write};
use crate::atomic_file::is_temporary;
use crate::resolve::report_file::is_report;

/// The name of the list of a report's files.
const MANIFEST: &str = ".fencepost.json";

/// The hash of each file, by its name.
type Manifest = BTreeMap<String, String>;

/// Accepts a missing or empty directory, or an earlier report, so that unrelated files are never replaced.
///
/// What a failed attempt can leave does not count: temporary files, and the command's `other_outputs`.
pub(super) fn check(directory: &Path, other_outputs: &[&Path]) -> Result<(), CliError> {
    let other_outputs = Vec::from_iter(other_outputs.iter().map(|output| resolved(output)));
    let is_ours = |entry: &fs::DirEntry| {
        let place = resolved(&entry.path());
        is_temporary(&entry.file_name())
            || other_outputs
                .iter()
                .any(|output| output.starts_with(&place))
    };
    let place = resolved(directory);
    let has_foreign_entry = match fs::read_dir(&place) {
        Ok(mut entries) => entries.any(|entry| !entry.is_ok_and(|entry| is_ours(&entry))),
        Err(error) if error.kind() == io::ErrorKind::NotFound => false,
        Err(cause) => return Err(write::error(directory, &cause.to_string())),
    };
    if has_foreign_entry && !has_report(&place) {
        return Err(write::error(
            directory,
            "the directory is not empty, and does not contain a fencepost report; name a new or \
             an empty directory",
        ));
    }
    Ok(())
}

/// The list is written last, so it is missing if the first run was killed. A copy of the directory can also lack the hidden file.
fn has_report(directory: &Path) -> bool {
    let page = directory.join(PAGE);
    directory.join(MANIFEST).is_file()
        || is_report(&directory.join(REPORT)) && (is_report(&page) || !page.exists())
}

/// The directory must have passed [`check`].
pub(super) fn replace(
    directory: &Path,
    files: impl Iterator<Item = serde_json::Result<File>>,
) -> Result<(), CliError> {
    let path = directory.join(MANIFEST);
    let old = content_of(&path).and_then(|text| serde_json::from_slice::<Manifest>(&text).ok());
    let (old, mut new) = (old.unwrap_or_default(), Manifest::new());
    let files = files.inspect(|file| {
        if let Ok(file) = file {
            new.insert(file.name.clone(), hash(file.content.as_bytes()));
        }
    });
    write::into_directory(directory, files)?;
    // The names come from the directory, so that no entry of the list can lead out of it.
    let entries = fs::read_dir(directory).into_iter().flatten().flatten();
    for entry in entries {
        let (name, file) = (
            entry.file_name().to_string_lossy().into_owned(),
            entry.path(),
        );
        // Some file systems ignore case.
        if let Some(known) = old.get(&name)
            && !new.keys().any(|own| own.eq_ignore_ascii_case(&name))
            && content_of(&file).is_some_and(|content| hash(&content) == *known)
        {
            fs::remove_file(&file).map_err(|cause| write::error(&file, &cause.to_string()))?;
        }
    }
    let manifest = serde_json::to_string_pretty(&new).map_err(CliError::internal)?;
    write::replace(&[(path, manifest + "\n")])
}

/// `None` for a link, a pipe or a directory, which no report creates.
fn content_of(file: &Path) -> Option<Vec<u8>> {
    fs::symlink_metadata(file)
        .ok()
        .filter(fs::Metadata::is_file)?;
    fs::read(file).ok()
}

/// Another version of Rust may hash differently, which only keeps old files.
fn hash(content: &[u8]) -> String {
    let mut hasher = DefaultHasher::new();
    hasher.write(content);
    format!("{:016x}", hasher.finish())
}
