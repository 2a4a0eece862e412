//! Reads the code files of a model, from disk or from an editor.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use fencepost_document::{SpecError, read};

/// Where the code files of a model are.
#[derive(Clone, Debug)]
pub struct Directory {
    /// The directory of the model file.
    pub path: PathBuf,
    /// Texts that replace those on disk, by the value of `file`.
    pub unsaved: BTreeMap<String, String>,
}

impl Directory {
    /// The directory of a model file.
    #[must_use]
    pub fn of(model: &Path) -> Directory {
        Directory {
            path: model.parent().unwrap_or(Path::new("")).to_path_buf(),
            unsaved: BTreeMap::new(),
        }
    }

    /// The text of a code file.
    ///
    /// # Errors
    /// If it cannot be read.
    pub fn read(&self, name: &str) -> Result<String, SpecError> {
        match self.unsaved.get(name) {
            Some(text) => Ok(text.clone()),
            None => read::text(&self.path.join(name), "the code file"),
        }
    }
}
