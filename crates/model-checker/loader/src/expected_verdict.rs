//! The verdicts that the `expect` table of a model file can name.
//!
//! A *verdict* is the result for one property. A *bound* limits what is searched, as in "at most 1
//! crash". A *goal* is a property that asks whether a situation can be reached. A proof
//! is *vacuous* if the event that the property is about never happens.

use fencepost_semantics::property::{Property, PropertyId};

/// A verdict that a model file can expect.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum ExpectedVerdict {
    /// Holds in every execution of any length.
    Proved,
    /// Holds in every execution within the model's bounds.
    ProvedWithinBounds,
    /// Does not hold.
    Violated,
    /// An execution reaches the situation that a goal or an informational property describes.
    Reached,
    /// A bound or a guard leaves the property undecided.
    Unknown,
}

impl ExpectedVerdict {
    /// Every verdict but *unknown*.
    pub const ALL: [ExpectedVerdict; 4] = [
        ExpectedVerdict::Proved,
        ExpectedVerdict::ProvedWithinBounds,
        ExpectedVerdict::Violated,
        ExpectedVerdict::Reached,
    ];

    /// The word for this verdict, which is the same as in reports.
    #[must_use]
    pub fn word(self) -> &'static str {
        match self {
            ExpectedVerdict::Proved => "proved",
            ExpectedVerdict::ProvedWithinBounds => "proved within bounds",
            ExpectedVerdict::Violated => "violated",
            ExpectedVerdict::Reached => "reached",
            ExpectedVerdict::Unknown => UNKNOWN,
        }
    }
}

/// The word for a proof that is meant to be vacuous.
#[must_use]
pub fn vacuous_word(verdict: ExpectedVerdict) -> Option<&'static str> {
    match verdict {
        ExpectedVerdict::Proved => Some("proved vacuously"),
        ExpectedVerdict::ProvedWithinBounds => Some("proved vacuously within bounds"),
        ExpectedVerdict::Violated | ExpectedVerdict::Reached | ExpectedVerdict::Unknown => None,
    }
}

/// The expectation that a bound or a guard leaves a property undecided.
pub(super) const UNKNOWN: &str = "unknown";

/// Whether this verdict can be expected for the property. A goal can be `reached` but not
/// `violated`, and any other property can be `violated` but not `reached`. `unlocked-write` accepts
/// both words.
pub(super) fn fits(verdict: ExpectedVerdict, id: PropertyId, is_goal: bool) -> bool {
    match verdict {
        ExpectedVerdict::Proved
        | ExpectedVerdict::ProvedWithinBounds
        | ExpectedVerdict::Unknown => true,
        ExpectedVerdict::Violated => !is_goal,
        ExpectedVerdict::Reached => is_goal || id == Property::UnlockedWrite.into(),
    }
}
