//! Where a text comes from: a file on disk, the catalogue, or the expansion of a short form.

use crate::code::Source;

/// The suffix of a catalogue model's origin.
pub const BUILT_IN: &str = " (built in)";

/// The file path of an origin; for a catalogue model, its path in the repository.
pub fn path_of(origin: &str) -> &str {
    origin.strip_suffix(BUILT_IN).unwrap_or(origin)
}

pub(super) fn is_built_in(origin: &str) -> bool {
    origin.ends_with(BUILT_IN)
}

/// The origin of a short form's expansion.
pub(super) fn in_full(origin: &str) -> String {
    format!("{origin} (in full)")
}

/// Where a user finds the lines of a source: the path of a file, or "the output of `fencepost models redlock`".
#[must_use]
pub fn file_to_open(source: &Source) -> String {
    match &source.command {
        Some(command) => format!("the output of `{command}`"),
        None => source.origin().to_string(),
    }
}
