//! [`Choice`]: one step of a path.

/// The index of a transition among those that its state lists, or the number of an unlisted one.
///
/// The number of a delay contains its nanoseconds, so it needs 64 bits. Released types have `usize`, and keep it wherever a
/// release could be built. On such a target with 32 bits, a delay of over a second has no number.
#[cfg(not(target_family = "wasm"))]
pub type Choice = usize;
/// One step of a path, with 64 bits although `usize` has fewer.
#[cfg(target_family = "wasm")]
pub type Choice = u64;

/// The path that takes the listed transitions with these indices.
pub fn path_of(indices: &[usize]) -> Vec<Choice> {
    indices.iter().map(|it| *it as Choice).collect()
}

/// The transition that a choice takes, if it is among those that are listed.
#[allow(clippy::useless_conversion, reason = "except in WebAssembly")]
pub fn listed<T>(transitions: &[T], choice: Choice) -> Option<&T> {
    transitions.get(usize::try_from(choice).ok()?)
}
