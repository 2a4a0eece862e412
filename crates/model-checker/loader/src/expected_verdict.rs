//! The verdicts that `expect` can name.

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
    /// An informational property has a witness.
    Reached,
    /// A bound or a guard leaves it undecided.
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

    /// The word for it, the same as in reports.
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

/// A goal can be reached, and another property violated. `unlocked-write` takes both words.
pub(super) fn fits(verdict: ExpectedVerdict, id: PropertyId, is_goal: bool) -> bool {
    match verdict {
        ExpectedVerdict::Proved
        | ExpectedVerdict::ProvedWithinBounds
        | ExpectedVerdict::Unknown => true,
        ExpectedVerdict::Violated => !is_goal,
        ExpectedVerdict::Reached => is_goal || id == Property::UnlockedWrite.into(),
    }
}
