//! The manual, read at run time so that an edit of a page recompiles no test.

use std::fs;
use std::path::Path;

/// The text of a page. `path` is relative to the root of the repository.
pub fn page(path: &str) -> &'static str {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../..");
    fs::read_to_string(root.join(path)).expect(path).leak()
}
