//! Positions as the small numbers that a program uses.

/// A position as a small number. Positions that do not fit are refused elsewhere.
pub(super) fn number_of<T: TryFrom<usize> + Default>(position: usize) -> T {
    T::try_from(position).unwrap_or_default()
}
