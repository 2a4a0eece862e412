//! Narrows `usize` indexes to the id types of a program.

/// Indexes that do not fit are rejected by the limit checks.
pub(super) fn number_of<T: TryFrom<usize> + Default>(position: usize) -> T {
    T::try_from(position).unwrap_or_default()
}
