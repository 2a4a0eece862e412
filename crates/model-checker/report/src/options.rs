//! [`ReportOptions`]: what the text reports need to know about the command.

use fencepost_output::colour::Paint;

use crate::Invocation;

/// Options for text reports.
#[derive(Clone, Debug)]
pub struct ReportOptions {
    /// Whether to use colour.
    pub color: bool,
    /// Used to build suggested commands.
    pub invocation: Invocation,
}

impl ReportOptions {
    pub(crate) fn paint(&self) -> Paint {
        Paint { color: self.color }
    }

    /// Options for a report without colour.
    #[must_use]
    pub fn plain(invocation: Invocation) -> ReportOptions {
        ReportOptions {
            color: false,
            invocation,
        }
    }
}
