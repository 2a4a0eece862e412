//! Where the text of a model comes from, as its origin says it.

/// What the origin of an entry ends with.
pub const BUILT_IN: &str = " (built in)";

/// The path that an origin names: where the file lies, or where an entry of the catalogue lies in the
/// repository.
pub fn path_of(origin: &str) -> &str {
    origin.strip_suffix(BUILT_IN).unwrap_or(origin)
}

/// Whether a model with this origin comes from the catalogue.
pub(super) fn is_built_in(origin: &str) -> bool {
    origin.ends_with(BUILT_IN)
}
