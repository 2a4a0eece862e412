//! A [`StorageTable`] holds the results for the table that `check --storage` prints. The table has
//! one row for each single fault, such as a pause or a crash, and asks the same questions of every
//! lock.
//!
//! A *harm* is a violation that the storage must prevent, such as a lost update. The *rule* is how
//! the storage protects the data, such as a version column. The *work alone* is a model of the
//! clients and the storage without any lock.

use std::sync::Arc;

use fencepost_loader::SingleFault;
use fencepost_search::Limit;
use fencepost_semantics::property::PropertyId;

use super::proof::Proof;
use crate::plan::check_plan::CheckPlan;
use crate::verdict::status::Conclusion;

/// What each single fault does to the lock and its storage as they are. This is the first column of the printed table.
#[derive(Debug)]
pub struct StorageTable {
    pub rows: Vec<StorageRow>,
    /// The limit or the interruption that has ended the command's searches.
    pub cut_off: Option<Limit>,
}

/// A table that is known before the verdicts of its plan.
#[derive(Debug)]
pub struct EarlyTable {
    pub plan: Arc<CheckPlan>,
    pub table: StorageTable,
}

impl StorageTable {
    /// The worst result of any row.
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
    /// The check with only that fault. If the model with that fault does not exist or is invalid,
    /// only the plan's options are meaningful.
    pub plan: CheckPlan,
    /// The result without any fix.
    pub as_it_is: Cell,
    /// What that cell means for the check. It is `Holds` if the user has accepted the row or its
    /// harm.
    pub conclusion: Conclusion,

    /// Whether the row has a harm although the rule is proved safe for unique tokens. The lock must
    /// then have issued the same token twice.
    pub repeats_token: bool,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Cell {
    Holds(Proof),
    Violates(PropertyId),
    #[default]
    Undecided,
    /// The model's lock service does not forget anything in a restart. That is an assumption of the
    /// model and not a gap in the search. The row in which a client is cut off from the lock
    /// service covers the outage.
    ForgetsNothing,
    /// The model does not load with the fault, or fails in the search.
    Error,
}

impl Cell {
    pub fn holds(self) -> bool {
        matches!(self, Cell::Holds(_))
    }

    /// What the cell means for the check, if its harms are required properties.
    pub(crate) fn conclusion(self) -> Conclusion {
        match self {
            Cell::Holds(_) | Cell::ForgetsNothing => Conclusion::Holds,
            Cell::Undecided | Cell::Error => Conclusion::Unknown,
            Cell::Violates(_) => Conclusion::Fails,
        }
    }
}

/// The clients that a proof on the work alone covers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum WithoutLock {
    ConfiguredClients,
    AnyClients,
}
