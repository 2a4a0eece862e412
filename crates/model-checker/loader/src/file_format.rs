//! The `format` key of a model file. It lets an older release of Fencepost reject a newer file, and
//! has no effect on what a file means.

use std::ops::RangeInclusive;

use fencepost_document::SpecError;
use fencepost_document::fields::Field;
use fencepost_document::node::Node;

/// The format that `fencepost new` writes.
pub const CURRENT_FORMAT: u16 = 9;

pub(super) const FORMATS: RangeInclusive<u16> = 1..=CURRENT_FORMAT;

/// Checks that this program can read the file's format.
pub(super) fn check(root: &Node) -> Result<(), SpecError> {
    let Some(node) = root.get("format") else {
        return Ok(());
    };
    let field = Field {
        path: "format".into(),
        node,
    };
    field.whole(FORMATS).map(drop).map_err(|error| {
        let is_newer = node.whole() > Some(CURRENT_FORMAT.into());
        error.help(is_newer.then_some("upgrade Fencepost to read files of a newer format"))
    })
}
