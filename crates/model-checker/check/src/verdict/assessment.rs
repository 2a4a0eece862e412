//! An [`Assessment`] is a simplified verdict that does not depend on which properties the user
//! requires. It is used to compare the checks of changed models, for example with and without a
//! fix.
//!
//! A *goal* is a property whose situation must be reachable, and a *note* is a property whose
//! situation is only reported. A proof is *vacuous* if the situation that the property is about
//! never arises.

use fencepost_search::Verdict;

use crate::verdict::property_result::PropertyResult;

/// What a check says about a property.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Assessment {
    /// A proof that is not vacuous, or a goal that is reached.
    Holds,
    /// The property is violated. A note that is reached and a goal that is not reached count as violated too.
    Violated,
    Vacuous,
    /// The verdict is unknown although the search has finished.
    Undecided,
    /// The verdict is unknown because the search has reached a limit.
    Unfinished,
    Inapplicable,
}

impl Assessment {
    /// `is_cut_off` says whether a limit has stopped the search.
    pub(crate) fn of(row: &PropertyResult, is_cut_off: bool) -> Assessment {
        match (&row.verdict, row.info().is_goal()) {
            (Verdict::Unknown(_), _) if is_cut_off || row.is_skipped() => Assessment::Unfinished,
            (Verdict::Unknown(_), _) => Assessment::Undecided,
            (Verdict::Reached(_), true) => Assessment::Holds,
            (Verdict::Violated(_) | Verdict::Reached(_), _) | (_, true) => Assessment::Violated,
            _ if row.vacuity().is_some() => Assessment::Vacuous,
            _ => Assessment::Holds,
        }
    }
}
