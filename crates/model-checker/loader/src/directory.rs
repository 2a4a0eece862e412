//! Reads the code files of a model, from disk or from an editor.

use std::collections::BTreeMap;
use std::fs::File;
use std::path::{self, Path, PathBuf};

use fencepost_document::{SpecError, read};

/// Where the code files of a model are.
#[derive(Clone, Debug)]
pub struct Directory {
    /// The directory of the model file.
    pub path: PathBuf,
    /// The absolute form of `path`. A check reads the code files again for each changed model, and by then `explore` has left the
    /// original working directory.
    absolute: PathBuf,
    /// The editor's unsaved texts, which replace the files on disk. The key is the value of `file` in the model.
    pub unsaved: BTreeMap<String, String>,
}

impl Directory {
    /// The directory of a model file.
    #[must_use]
    pub fn of(model: &Path) -> Directory {
        let parent = |file: &Path| file.parent().unwrap_or(Path::new("")).to_path_buf();
        Directory {
            path: parent(model),
            absolute: parent(path::absolute(model).as_deref().unwrap_or(model)),
            unsaved: BTreeMap::new(),
        }
    }

    /// The text of a code file.
    ///
    /// # Errors
    /// If it cannot be read.
    pub fn read(&self, name: &str) -> Result<String, SpecError> {
        if let Some(text) = self.unsaved.get(name) {
            return Ok(text.clone());
        }
        let origin = self.path.join(name).display().to_string();
        let file = File::open(self.absolute.join(name));
        read::text_of(file, &origin, "the code file").map(|(text, _)| text)
    }
}
