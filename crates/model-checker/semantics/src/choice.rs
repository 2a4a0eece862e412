//! [`Choice`]: one step of a path.
//!
//! A *path* describes an execution by the transition that it takes in each state. A state *lists* its transitions in a fixed
//! order, so most steps are just an index into that list. Some transitions, such as a delay of a particular length, are not
//! listed and have a number of their own.

/// The index of a transition in the list of its state, or the number of a transition that is not listed.
///
/// The number of a delay contains its nanoseconds, so it needs 64 bits.
pub type Choice = u64;

/// The path that takes the listed transitions with these indices.
pub fn path_of(indices: &[usize]) -> Vec<Choice> {
    indices.iter().map(|it| *it as Choice).collect()
}

/// The transition that a choice takes. Returns `None` if the choice stands for a transition that is not listed.
pub fn listed<T>(transitions: &[T], choice: Choice) -> Option<&T> {
    transitions.get(usize::try_from(choice).ok()?)
}
