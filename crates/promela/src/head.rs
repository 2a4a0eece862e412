//! What an exported file says of its model.

/// What the head of an exported file says of the model.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Head {
    /// The model's name.
    pub name: String,
    /// The file that it comes from, or the command that wrote it.
    pub source: String,
    /// How many states and transitions there are, if they have been counted.
    pub counts: Option<(u64, u64)>,
}
