//! [`FaultTable`]: the result of `--try-faults`, which adds one more fault at a time to a passing configuration.

use std::sync::Arc;

use fencepost_semantics::property::PropertyId;

use crate::plan::check_plan::CheckPlan;

/// The rows, or why no fault was tried.
pub type FaultTable = Result<Vec<FaultRow>, String>;

#[derive(Debug)]
pub struct FaultRow {
    /// The name of the fault with its size, such as "1 crash of lock".
    pub fault: String,
    pub outcome: FaultOutcome,
    /// The reason for the outcome, or the conditions under which it holds.
    pub notes: Vec<String>,
    pub trial: Option<FaultTrial>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FaultOutcome {
    Survives,
    /// Some required property is not judged, because no design could keep it under the fault. The
    /// other properties hold.
    PartlyJudged,
    Breaks,
    Undecided,
    /// The configuration has the fault already.
    Enabled,
    NotApplicable,
}

/// The check with the fault.
#[derive(Debug)]
pub struct FaultTrial {
    pub plan: Arc<CheckPlan>,
    /// The properties that hold, are violated or are undecided under the fault, depending on the row's outcome.
    pub properties: Vec<PropertyId>,
    pub states: usize,
}
