//! The catalogue, read from the checkout, for crates below the one that embeds it.

use std::fs;
use std::path::Path;
use std::sync::LazyLock;

/// The name and text of every model, sorted by name.
pub fn entries() -> &'static [(String, String)] {
    static ENTRIES: LazyLock<Vec<(String, String)>> = LazyLock::new(|| {
        let models = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../models");
        let mut entries = Vec::new();
        for directory in ["", "study", "cases", "algorithms"] {
            for entry in fs::read_dir(models.join(directory)).unwrap() {
                let entry = entry.unwrap();
                if let Some(name) = entry.file_name().to_string_lossy().strip_suffix(".toml") {
                    entries.push((name.to_owned(), fs::read_to_string(entry.path()).unwrap()));
                }
            }
        }
        entries.sort();
        entries
    });
    &ENTRIES
}

/// The text of the named model.
pub fn text(name: &str) -> &'static str {
    &entries().iter().find(|entry| entry.0 == name).unwrap().1
}
