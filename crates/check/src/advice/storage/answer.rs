//! [`StorageAnswer`]: the same questions for every lock.

use fencepost_loader::{Override, SingleFault};
use fencepost_search::Limit;
use fencepost_semantics::property::PropertyId;

use crate::plan::check_plan::CheckPlan;

/// The table of single faults, which changes no verdict and no exit code. The default is a table of which nothing is
/// known yet.
#[derive(Debug, Default)]
pub struct StorageAnswer {
    pub rows: Vec<StorageRow>,
    /// The rule of the second column, if the first has a harm.
    pub rule: Option<&'static str>,
    /// Whether the lock excludes others and stays available, without any fault.
    pub lock: Cell,
    /// If it does not, the options with which it does.
    pub repair: Vec<Override>,
    /// The user's options that break the lock with the configured faults.
    pub restored: Vec<Restored>,
    /// The limit or the interruption that has ended the command's searches.
    pub cut_off: Option<Limit>,
}

#[derive(Debug)]
pub struct StorageRow {
    /// `None` for the configured faults together.
    pub fault: Option<SingleFault>,
    /// The check with only that fault. If that model is absent or invalid, only its options are right.
    pub plan: CheckPlan,
    pub as_it_is: Cell,
    pub with_rule: Option<Cell>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Cell {
    Holds,
    Violates(PropertyId),
    #[default]
    Undecided,
    NotModelled,
    /// The model does not load with the fault, or fails in the search.
    Error,
}

/// A parameter with the value that it has without the user's option.
#[derive(Debug)]
pub struct Restored {
    pub option: Override,
    /// The violated properties that hold with it.
    pub ends: Vec<PropertyId>,
}

/// The clients that a proof on the work alone covers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum WithoutLock {
    ConfiguredClients,
    AnyClients,
}
