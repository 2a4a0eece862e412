//! [`Choice`]: one step of a path.

/// The index of a transition among those that its state lists, or the number of an unlisted one.
///
/// The number of a delay contains its nanoseconds, so it needs 64 bits.
pub type Choice = u64;

/// The path that takes the listed transitions with these indices.
pub fn path_of(indices: &[usize]) -> Vec<Choice> {
    indices.iter().map(|it| *it as Choice).collect()
}

/// The transition that a choice takes, if it is among those that are listed.
pub fn listed<T>(transitions: &[T], choice: Choice) -> Option<&T> {
    transitions.get(usize::try_from(choice).ok()?)
}
