//! Distinguishes built-in catalogue models from files on disk by their origin string.

/// The suffix of a catalogue model's origin.
pub const BUILT_IN: &str = " (built in)";

/// The file path of an origin; for a catalogue model, its path in the repository.
pub fn path_of(origin: &str) -> &str {
    origin.strip_suffix(BUILT_IN).unwrap_or(origin)
}

pub(super) fn is_built_in(origin: &str) -> bool {
    origin.ends_with(BUILT_IN)
}
