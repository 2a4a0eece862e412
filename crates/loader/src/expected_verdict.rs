//! The verdicts that `expect` can name.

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

/// Notes and goals have examples and can be reached; other properties can be violated.
pub(super) fn fits(verdict: ExpectedVerdict, has_examples: bool) -> bool {
    match verdict {
        ExpectedVerdict::Proved
        | ExpectedVerdict::ProvedWithinBounds
        | ExpectedVerdict::Unknown => true,
        ExpectedVerdict::Violated => !has_examples,
        ExpectedVerdict::Reached => has_examples,
    }
}
