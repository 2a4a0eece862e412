//! Finds the models in a directory, and records what it skips, so that the command can tell the
//! user.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::{fs, io};

use fencepost_document::SpecError;
use fencepost_document::wording::{counted, for_a_shell, joined};
use fencepost_trace::escape::printable;

use super::file_kind::{FileKind, SCHEDULE, is_hidden};
use super::unreadable;

/// The `.toml` files of a directory and the subdirectories that were not entered, in the order of their paths.
#[derive(Default)]
pub(super) struct Listing {
    pub files: Vec<PathBuf>,
    subdirectories: Vec<PathBuf>,
}

impl Listing {
    /// Lists a directory. It never enters a hidden directory or a symbolic link, so it cannot loop.
    pub(super) fn of(directory: &Path, is_recursive: bool) -> Result<Listing, SpecError> {
        let mut listing = Listing::default();
        let entries = sorted_entries(directory).map_err(|error| unreadable(directory, &error))?;
        for path in entries {
            if !path.is_dir() {
                let extension = path.extension().unwrap_or_default();
                listing
                    .files
                    .extend(extension.eq_ignore_ascii_case("toml").then_some(path));
            } else if is_recursive && is_entered(&path) {
                let inner = Listing::of(&path, true)?;
                listing.files.extend(inner.files);
                listing.subdirectories.extend(inner.subdirectories);
            } else {
                listing.subdirectories.push(path);
            }
        }
        Ok(listing)
    }
}

fn sorted_entries(directory: &Path) -> io::Result<BTreeSet<PathBuf>> {
    fs::read_dir(directory)?.map(|it| Ok(it?.path())).collect()
}

fn is_entered(directory: &Path) -> bool {
    !is_hidden(directory) && !directory.is_symlink()
}

fn is_among(file: &Path, canonical: &BTreeSet<PathBuf>) -> bool {
    file.canonicalize().is_ok_and(|it| canonical.contains(&it))
}

/// Whether the directory or a subdirectory has a model that is not among the canonical paths
/// `checked`. A directory that cannot be read may have such a model, so the result is then true.
fn has_unchecked_model(directory: &Path, checked: &BTreeSet<PathBuf>) -> bool {
    let Ok(listing) = Listing::of(directory, false) else {
        return true;
    };
    let (mut files, mut others) = (listing.files.iter(), listing.subdirectories.iter());
    files.any(|it| !is_among(it, checked) && FileKind::of(it) == FileKind::Model)
        || others.any(|it| !it.is_symlink() && has_unchecked_model(it, checked))
}

/// What the directories of a command have besides the models that it checks.
#[derive(Debug, Default)]
pub(crate) struct Skipped {
    files: BTreeMap<PathBuf, FileKind>,
    subdirectories: BTreeSet<PathBuf>,
}

impl Skipped {
    /// Returns the models of a directory, and records the other files and the subdirectories as
    /// skipped.
    pub(super) fn models_in(
        &mut self,
        directory: &Path,
        is_recursive: bool,
    ) -> Result<Vec<PathBuf>, SpecError> {
        let listing = Listing::of(directory, is_recursive)?;
        let split = |kind_of: fn(&Path) -> FileKind| -> (BTreeMap<_, _>, _) {
            let kinds = listing.files.iter().map(|it| (it.clone(), kind_of(it)));
            kinds.partition(|(_, kind)| *kind == FileKind::Model)
        };
        let (mut models, mut files) = split(FileKind::of);
        if models.is_empty() {
            // If the directory has no visible models, the user can only mean its hidden models.
            (models, files) = split(FileKind::of_content);
        }
        let subdirectories = listing.subdirectories.into_iter().collect();
        if models.is_empty() {
            let error = SpecError::new("the directory has no models")
                .in_file(directory.display().to_string())
                .note("a model is a `.toml` file with a lock and its clients");
            let schedule = files.iter().find(|(_, kind)| **kind == SCHEDULE);
            let error = error.help(schedule.map(|(path, _)| {
                format!(
                    "run a schedule with `fencepost run {}`",
                    for_a_shell(&path.display().to_string())
                )
            }));
            let skipped = Skipped {
                files,
                subdirectories,
            };
            return Err(skipped.notes(&[]).into_iter().fold(error, SpecError::note));
        }
        self.files.extend(files);
        self.subdirectories.extend(subdirectories);
        Ok(models.into_keys().collect())
    }

    /// One sentence for each reason to skip, without a full stop. `checked` are the paths of the models.
    pub(crate) fn notes(&self, checked: &[&str]) -> Vec<String> {
        let checked = checked.iter().filter_map(|it| fs::canonicalize(it).ok());
        let checked = checked.collect();
        let shown = |path: &PathBuf| printable(&path.display().to_string());
        let (mut counts, mut unrelated) = (BTreeMap::<_, usize>::new(), Vec::new());
        let mut hidden = Vec::new();
        for (path, kind) in &self.files {
            match kind {
                FileKind::Other(noun) => *counts.entry(noun).or_default() += 1,
                FileKind::Hidden if is_among(path, &checked) => {}
                FileKind::Hidden => hidden.push(shown(path)),
                FileKind::Model | FileKind::Unrelated => unrelated.push(shown(path)),
            }
        }
        let counts = Vec::from_iter(counts.iter().map(|(noun, count)| counted(count, noun)));
        let (plain, special): (Vec<_>, Vec<_>) = (self.subdirectories.iter())
            .filter(|it| has_unchecked_model(it, &checked))
            .partition(|it| is_entered(it));
        let names = |paths: Vec<&PathBuf>| Vec::from_iter(paths.into_iter().map(shown));
        // Each note is the text before the list, the items of the list, and the text after it.
        let notes = [
            ("", counts, ", which other commands read"),
            ("the TOML files of other tools: ", unrelated, ""),
            ("hidden files: ", hidden, ""),
            (
                "the models in ",
                names(plain),
                "; `check --recursive` includes subdirectories",
            ),
            (
                "the models in ",
                names(special),
                "; to include a hidden directory or a symbolic link, name it on the command line",
            ),
        ];
        let filled = notes.into_iter().filter(|(_, items, _)| !items.is_empty());
        filled
            .map(|(before, items, after)| {
                format!("skipped {before}{}{after}", joined(items, "and"))
            })
            .collect()
    }
}
