//! The choice of an over-approximation. `successor` applies it.

use super::rates::Rates;
use crate::hints::Loops;

/// The behaviour that a search adds to the model's.
#[derive(Clone, Debug)]
pub(super) struct Abstraction {
    pub(super) loops: Loops,
    pub(super) rates: Rates,
    /// Whether a message that can arrive is all that happens. That leaves out executions, so it proves nothing.
    pub(super) delivers_first: bool,
}

impl Abstraction {
    pub(super) fn new(loops: Loops) -> Abstraction {
        Abstraction {
            loops,
            rates: Rates::Any,
            delivers_first: false,
        }
    }

    pub(super) fn with_rates(loops: Loops, rates: Rates) -> Abstraction {
        Abstraction {
            rates,
            ..Abstraction::new(loops)
        }
    }
}
