//! Which of the two forms a file has, and what depends on it.

use fencepost_language::document::node::{Entry, Node};
use fencepost_language::document::{SpecError, overrides as short_setting};

use super::{overrides as long_setting, short};

/// Changes one value of the tree of a model, in either form; `entry` has a dotted key.
pub(super) fn apply(root: &mut Node, entry: &Entry, layer: usize) -> Result<(), SpecError> {
    if short::is_long(root) {
        long_setting::apply(root, entry, layer)
    } else {
        short_setting::apply(root, entry, layer)
    }
}
