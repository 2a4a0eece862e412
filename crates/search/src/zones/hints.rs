//! What one search of a timed program hands to the next.

use std::sync::Arc;

use super::longer_pauses::PauseRange;
use super::sketch::Sketch;

/// What the checks of similar timed programs pass on to a search, or want from it.
#[derive(Clone, Debug, Default)]
pub struct Hints {
    /// A counterexample that a large search tries first.
    pub sketch: Option<Arc<Sketch>>,
    /// The pauses to which a proof of safety is extended, as [`longest_pause`](crate::Findings::longest_pause).
    pub pauses: Option<PauseRange>,
}
