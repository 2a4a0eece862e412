//! What stands in a cell of a table.

use fencepost_loader::{ModelFile, Variant};
use fencepost_semantics::property::Property;

/// What is violated stands out, and leads to the command that shows it.
pub(super) fn violated(model: &ModelFile, variant: &Variant, property: Property) -> String {
    format!(
        "[**violated**](#{0} \"fencepost check {0} --variant {1} --property {2}\")",
        model.name,
        variant.name,
        property.name()
    )
}

/// Text that stays in its cell.
pub(super) fn cell(text: &str) -> String {
    line(text).replace('|', "\\|")
}

/// Text in one line.
pub(super) fn line(text: &str) -> String {
    text.replace(['\n', '\r'], " ")
}
