//! [`StorageAnswer`]: the same questions for every lock.

use fencepost_loader::{Override, SingleFault};
use fencepost_search::Limit;
use fencepost_semantics::property::PropertyId;

use super::proof::Proof;
use crate::plan::check_plan::CheckPlan;
use crate::verdict::status::Conclusion;

/// The table of single faults, whose first column helps to decide the check. The default is a table of which nothing is
/// known yet.
#[derive(Debug, Default)]
pub struct StorageAnswer {
    pub rows: Vec<StorageRow>,
    /// The rule of the second column, if the first has a harm or a gap.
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

impl StorageAnswer {
    /// The worst result of any row. A table that has not been filled is no evidence.
    pub(crate) fn conclusion(&self) -> Conclusion {
        let conclusions = self.rows.iter().map(|row| row.conclusion);
        conclusions.max().unwrap_or(Conclusion::Unknown)
    }

    /// The first row that fails the check, with its harm.
    pub(crate) fn failure(&self) -> Option<(&StorageRow, PropertyId)> {
        self.rows.iter().find_map(|row| match row.as_it_is {
            Cell::Violates(harm) if row.conclusion == Conclusion::Fails => Some((row, harm)),
            _ => None,
        })
    }
}

#[derive(Clone, Debug)]
pub struct StorageRow {
    /// `None` for the configured faults together.
    pub fault: Option<SingleFault>,
    /// The check with only that fault. If that model is absent or invalid, only its options are right.
    pub plan: CheckPlan,
    pub as_it_is: Cell,
    /// What that cell means for the check. It holds if the user has accepted the row or its harm.
    pub conclusion: Conclusion,
    pub with_rule: Option<Cell>,
    /// Whether it has a harm although the rule is proved for unique tokens, so that the lock must repeat one.
    pub repeats_token: bool,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Cell {
    Holds(Proof),
    Violates(PropertyId),
    #[default]
    Undecided,
    /// The model's lock service forgets nothing in a restart. That is an assumption of the model and no gap of the
    /// search, and the row for being cut off covers the outage.
    ForgetsNothing,
    /// The model does not load with the fault, or fails in the search.
    Error,
}

impl Cell {
    pub fn holds(self) -> bool {
        matches!(self, Cell::Holds(_))
    }

    /// For a cell about required harms.
    pub(crate) fn conclusion(self) -> Conclusion {
        match self {
            Cell::Holds(_) | Cell::ForgetsNothing => Conclusion::Holds,
            Cell::Undecided | Cell::Error => Conclusion::Unknown,
            Cell::Violates(_) => Conclusion::Fails,
        }
    }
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
