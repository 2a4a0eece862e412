//! Dispatches an override to the short or the long form.

use fencepost_language::document::node::{Entry, Node};
use fencepost_language::document::{SpecError, overrides as short_setting};

use super::{overrides as long_setting, short};

pub(super) fn apply(root: &mut Node, entry: &Entry, layer: usize) -> Result<(), SpecError> {
    if short::is_long(root) {
        long_setting::apply(root, entry, layer)
    } else {
        short_setting::apply(root, entry, layer)
    }
}
