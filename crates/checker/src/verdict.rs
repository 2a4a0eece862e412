//! The verdict type of the documented API.
//!
//! It distinguishes a real proof from a *vacuous* proof, which holds only because the event that
//! the property is about never happens, and from a property that was not checked. A *reachability
//! goal* asks whether a situation can occur. A *note* is a property whose violation is only
//! informational.

use std::fmt;

/// What a check established about one property.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Verdict {
    /// The property holds in every execution of the model.
    Proved,
    /// The property holds in every execution within these bounds, such as a limit on the number of
    /// faults.
    ProvedWithin(Vec<String>),
    /// The property holds only because the event it is about never happens. The text names that event.
    Vacuous(String),
    /// There is a [`Counterexample`](crate::Counterexample). For a [note](crate::Property::is_note), reports
    /// call this "reached".
    Violated,
    /// A reachability goal is met. [`Report::counterexample`](crate::Report::counterexample) has the path.
    Reached,
    /// No execution within these bounds, if there are any, meets a reachability goal.
    Unreachable(Vec<String>),
    /// The search could not decide the property, for this reason.
    Unknown(String),
    /// The property was not requested or does not apply to the model. The text says why.
    NotChecked(String),
}

impl Verdict {
    /// Whether this is [`Proved`](Verdict::Proved), [`ProvedWithin`](Verdict::ProvedWithin) or
    /// [`Reached`](Verdict::Reached).
    #[must_use]
    pub fn holds(&self) -> bool {
        matches!(
            self,
            Verdict::Proved | Verdict::ProvedWithin(_) | Verdict::Reached
        )
    }
}

impl fmt::Display for Verdict {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Verdict::Proved => f.write_str("proved"),
            Verdict::ProvedWithin(bounds) => {
                write!(f, "proved within bounds ({})", bounds.join("; "))
            }
            Verdict::Vacuous(reason) => write!(f, "vacuously true ({reason})"),
            Verdict::Violated => f.write_str("violated"),
            Verdict::Reached => f.write_str("reached"),
            Verdict::Unreachable(bounds) if bounds.is_empty() => f.write_str("unreachable"),
            Verdict::Unreachable(bounds) => {
                write!(f, "unreachable within bounds ({})", bounds.join("; "))
            }
            Verdict::Unknown(reason) => write!(f, "unknown ({reason})"),
            Verdict::NotChecked(reason) => write!(f, "not checked ({reason})"),
        }
    }
}
