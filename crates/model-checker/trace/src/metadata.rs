//! The description that is embedded in an exported counterexample, which says where the counterexample comes from.

use serde::Serialize;

/// A trace's model and verdict, and how to reproduce it.
#[derive(Clone, Debug, Serialize)]
pub struct Metadata {
    /// The name of the model.
    pub model: String,
    /// The variant, if one was chosen.
    pub variant: Option<String>,
    /// Command-line overrides, as `key=value`.
    pub set: Vec<String>,
    /// A one-line summary of the model.
    pub world: String,
    /// The name of the property.
    pub property: &'static str,
    /// The verdict on it.
    pub verdict: &'static str,
    /// The explanation of the violation.
    pub explanation: String,
    /// The faults used, as a phrase.
    pub faults: String,
    /// The command that reproduces the trace.
    pub command: String,
}
