//! Narrows `usize` indexes to the id types of a program.

/// Indexes that do not fit are rejected by the limit checks.
pub(super) fn to_id<T: TryFrom<usize> + Default>(position: usize) -> T {
    T::try_from(position).unwrap_or_default()
}
