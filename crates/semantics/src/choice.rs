//! [`Choice`]: one step of a path.

/// The index of a transition among those that its state lists, or the number of an unlisted one.
///
/// The number of a delay contains its nanoseconds, so a choice has 64 bits on every target. Released types have `usize`.
#[cfg(target_pointer_width = "64")]
pub type Choice = usize;
/// One step of a path, with 64 bits as on other targets.
#[cfg(not(target_pointer_width = "64"))]
pub type Choice = u64;

/// The path that takes the listed transitions with these indices.
pub fn path_of(indices: &[usize]) -> Vec<Choice> {
    indices.iter().map(|it| *it as Choice).collect()
}

/// The transition that a choice takes, if it is among those that are listed.
#[allow(clippy::useless_conversion, reason = "only with 64 bits")]
pub fn listed<T>(transitions: &[T], choice: Choice) -> Option<&T> {
    transitions.get(usize::try_from(choice).ok()?)
}
