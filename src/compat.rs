//! The paths of release 0.1.

pub use fencepost_compiler as compile;
pub use fencepost_language as language;
pub use fencepost_language::document;
pub use fencepost_promela as export;
pub use fencepost_semantics::{property, world};
pub use fencepost_trace as trace;

/// State-space search.
pub mod search {
    pub use fencepost_search::*;
    pub use fencepost_semantics::{coverage, naive, rules, space};
}

/// Model files.
pub mod spec {
    pub use fencepost_loader::*;

    pub use crate::catalogue;
    pub use crate::resolve::resolve;
}
