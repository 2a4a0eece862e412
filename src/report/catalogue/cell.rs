//! Formatting of Markdown table cells.

use fencepost_loader::{ModelFile, Variant};
use fencepost_semantics::property::PropertyId;

/// A bold "violated" whose tooltip is the command that prints the counterexample.
pub(super) fn violated(model: &ModelFile, variant: &Variant, property: PropertyId) -> String {
    format!(
        "[**violated**](#{0} \"fencepost check {0} --variant {1} --property {2}\")",
        model.name,
        variant.name,
        property.name()
    )
}

/// Escapes text for a table cell.
pub(super) fn cell(text: &str) -> String {
    line(text).replace('|', "\\|")
}

/// Replaces line breaks with spaces.
pub(super) fn line(text: &str) -> String {
    text.replace(['\n', '\r'], " ")
}
