//! Narrows `usize` indexes to the id types of a program.

/// Converts a position in a list to a narrower type. A position that does not fit becomes 0. That value is never used in a search,
/// because the checks of the size limits reject such a model.
pub(super) fn to_id<T: TryFrom<usize> + Default>(position: usize) -> T {
    T::try_from(position).unwrap_or_default()
}
