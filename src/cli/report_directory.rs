//! Writes the directory of `--report`, and removes the files that only the earlier report had.
//!
//! The directory can also hold the user's files. So each report lists its own with their hashes, and the next one removes a file
//! only if it is listed and unchanged.

use std::collections::BTreeMap;
use std::fs;
use std::hash::{DefaultHasher, Hasher};
use std::path::Path;

use fencepost_report::formats::files::{File, PAGE, REPORT};
use fencepost_report::html::findings::of_error;
use fencepost_report::output::sanitise::Sanitised;

use super::CliError;
use super::overwrite::Inputs;
use super::write::{self, MANIFEST};

/// The hash of each file, by its name.
type Manifest = BTreeMap<String, String>;

/// For a directory that passed [`write::check_directory`] before the search.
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

/// Replaces an earlier report by a page with the error.
pub(super) fn show_error(directory: &Path, error: &str, inputs: &Inputs) -> Result<(), CliError> {
    if !write::has_report(directory) {
        return Ok(());
    }
    let page = File {
        name: PAGE.to_owned(),
        content: Sanitised::plain(&of_error(error)).as_str().to_owned(),
    };
    replace(directory, std::iter::once(Ok(page)))?;
    // The list may lack it, or have its hash from another release.
    let report = directory.join(REPORT);
    if report.is_file() && inputs.conflict(&report, None).is_none() {
        write::remove(&report)?;
    }
    Ok(())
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
