//! [`BrokenLimit`]: a `[[limit]]` that the values of a configuration violate.
//!
//! A `[[limit]]` in a model file is a comparison that the model's parameters are expected to satisfy.

use std::fmt;

use crate::warning::Warning;

/// A limit that a configuration does not meet. It does not change any verdict or the exit code.
#[derive(Clone, Debug)]
pub struct BrokenLimit {
    /// The comparison, as written.
    pub rule: String,
    /// What the real system does instead, if the file says.
    pub reason: Option<String>,
    /// The parameters that the limit depends on.
    pub parameters: Vec<String>,
    /// The warning about this limit, as it appears in [`Model::warnings`](crate::Model::warnings).
    pub warning: Warning,
}

impl fmt::Display for BrokenLimit {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "the limit `{}`", self.rule)?;
        self.reason.iter().try_for_each(|it| write!(f, ": {it}"))
    }
}
