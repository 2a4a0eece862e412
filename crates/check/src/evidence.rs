//! [`Evidence`]: the input of the rules for passing.

use fencepost_search::Verdict;
use fencepost_semantics::property::PropertyId;

use crate::plan::CheckPlan;
use crate::search::Search;

/// What the status of one property depends on.
#[derive(Clone, Copy)]
pub(super) struct Evidence<'a> {
    pub plan: &'a CheckPlan,
    pub search: &'a Search,
    pub id: PropertyId,
    pub verdict: &'a Verdict,
    /// The verdict with the annotations that an older file is assumed to mean, if it may differ.
    pub assumed: Option<&'a Verdict>,
    /// Whether the rules before format 5 accept it as proved for any number of clients.
    pub has_older_proof: bool,
}
