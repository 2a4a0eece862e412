//! [`Counterexample`]: the path to a violation.
//!
//! The counterexample to a liveness property, such as "a waiting client eventually gets the lock",
//! is a *lasso*: a path that ends in a cycle, which repeats forever.

use fencepost_semantics::choice::Choice;
use serde::{Deserialize, Serialize};

/// A path from the initial state that violates a property.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Counterexample {
    /// The index of each transition among those of its state, as in Explorer URLs. Unless the path
    /// is a lasso, the last one violates the property.
    pub choices: Vec<Choice>,
    /// For a lasso, the position where the cycle starts.
    pub loop_from: Option<usize>,
}
