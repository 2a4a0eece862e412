//! The settings that say how a search of a model with real durations simplifies the model. The
//! module `successor` applies them.
//!
//! The search *over-approximates* the model: it includes every real execution, and possibly some
//! impossible executions too. A proof is then still valid, but a violation has to be confirmed. A
//! *busy loop* is a cycle that one thread can run alone, such as polling. To *accelerate* it is to
//! let the thread stay in it for any time, instead of following each repetition.

use super::rates::Rates;
use crate::hints::Loops;

/// The behaviour that a search adds to the model's.
#[derive(Clone, Debug)]
pub(super) struct Abstraction {
    /// Which busy loops are accelerated.
    pub(super) loops: Loops,
    /// What the search assumes about the speeds of the clocks.
    pub(super) rates: Rates,
    /// Whether a message that can arrive is delivered before anything else happens. This leaves out
    /// executions, so such a search cannot prove anything.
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
