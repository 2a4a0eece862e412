//! [`Decided`]: the verdicts of one configuration, the further checks on which its exit code depends, and that exit code.
//!
//! A `Conclusion` is ordered from good to bad, so `max` picks the worse result. A check with `--storage` has a *table* with one row
//! for each single fault. The check of *progress* asks whether the clients' work can finish. Warnings are *denied* by
//! `--deny-warnings`, and then fail the check. `Acceptance` has the serious cases that were found behind accepted violations.

use std::ops::Deref;

use fencepost_loader::{Model, SingleFault};

use super::acceptance::{Acceptance, BlindWrite};
use crate::plan::faults;
use crate::table::storage::answer::{EarlyTable, StorageRow, StorageTable};
use crate::verdict::searched::{PropertyResult, Searched};
use crate::verdict::status::Conclusion;

/// The final result of a check. No method changes it, so advice cannot change its exit code.
///
/// It dereferences to the verdicts that a report shows.
#[derive(Debug)]
pub struct Decided {
    /// The verdicts for the options that the user has given.
    asked: Searched,
    /// The verdicts that are shown instead, because they keep the check from passing. They come from the check of
    /// progress without faults, or from a row of the table.
    stand_in: Option<Box<Searched>>,
    acceptance: Acceptance,
    table: Table,
    /// The worst result of the verdicts and the table.
    of_evidence: Conclusion,
    has_denied_warnings: bool,
}

/// The part that a table of single faults has in a check.
#[derive(Debug)]
pub(crate) enum Table {
    /// The check has no storage, or its caller does not need the table.
    None,
    /// The table helps to decide the check.
    Deciding(StorageTable),
    /// The verdicts have failed, so the table is only advice, and the counterexample does not wait for it.
    Advisory,
}

impl Decided {
    pub(super) fn new(
        asked: Searched,
        stand_in: Option<Searched>,
        acceptance: Acceptance,
        table: Table,
    ) -> Decided {
        let shown = stand_in.as_ref().unwrap_or(&asked);
        let has_warnings =
            !shown.plan.model.warnings().is_empty() || acceptance.lone_refusal.is_some();
        let of_table = match &table {
            Table::Deciding(table) => table.conclusion(),
            Table::None | Table::Advisory => Conclusion::Holds,
        };
        Decided {
            of_evidence: shown.worst_status().max(of_table),
            has_denied_warnings: shown.plan.denies_warnings && has_warnings,
            asked,
            stand_in: stand_in.map(Box::new),
            acceptance,
            table,
        }
    }

    /// The result of verdicts that fail. It needs no further check, because no check can turn a failure into a pass.
    pub(crate) fn of_failure(verdicts: Searched) -> Option<Decided> {
        (verdicts.worst_status() == Conclusion::Fails)
            .then(|| Decided::new(verdicts, None, Acceptance::default(), Table::None))
    }

    /// Returns this result with the failing verdicts of `failure` shown in place of its own verdicts and its table.
    pub(super) fn showing(self, failure: Searched) -> Decided {
        Decided::new(
            self.asked,
            Some(failure),
            Acceptance::default(),
            Table::None,
        )
    }

    /// Removes the table of single faults from this result, unless the table is the only reason for the exit code.
    pub(super) fn without_needless_table(mut self) -> Decided {
        if self.conclusion_of_table() <= self.with_warnings(self.worst_status()) {
            (self.table, self.of_evidence) = (Table::None, self.worst_status());
        }
        self
    }

    /// The overall result. Every command and the Rust API take their exit code from this method.
    #[must_use]
    pub fn conclusion(&self) -> Conclusion {
        self.with_warnings(self.of_evidence)
    }

    fn with_warnings(&self, conclusion: Conclusion) -> Conclusion {
        if self.has_denied_warnings {
            conclusion.max(Conclusion::Fails)
        } else {
            conclusion
        }
    }

    pub(crate) fn conclusion_without_warnings(&self) -> Conclusion {
        self.of_evidence
    }

    /// Whether the check has warnings, and its plan denies them.
    pub fn has_denied_warnings(&self) -> bool {
        self.has_denied_warnings
    }

    /// Whether the check fails only because of its warnings.
    pub fn fails_by_warnings(&self) -> bool {
        self.conclusion() != self.of_evidence
    }

    /// Whether the check passes, and its model allows none of the faults that it could have. A fault that `only-fault` names counts
    /// even if the model implements it as a message delay.
    pub fn passes_without_faults(&self) -> bool {
        let Model {
            program,
            storage_faults,
            ..
        } = &self.plan.model;
        self.conclusion() == Conclusion::Holds
            && storage_faults
                .only
                .is_none_or(|fault| fault == SingleFault::None)
            && faults::are_off(program)
            && faults::are_relevant(program)
    }

    /// The verdicts for the options that the user has given, even if a further check stands in for them.
    pub fn as_asked(&self) -> &Searched {
        &self.asked
    }

    /// The result of [`table_before_verdicts`](crate::table_before_verdicts), with which the text report begins.
    pub fn early_table(&self) -> Option<&EarlyTable> {
        self.asked.early_table.as_deref()
    }

    pub(crate) fn table(&self) -> &Table {
        &self.table
    }

    pub(crate) fn deciding_table(&self) -> Option<&StorageTable> {
        match &self.table {
            Table::Deciding(table) => Some(table),
            Table::None | Table::Advisory => None,
        }
    }

    /// The result of the table of single faults. It is `Holds` if the check has no deciding table.
    pub fn conclusion_of_table(&self) -> Conclusion {
        self.deciding_table()
            .map_or(Conclusion::Holds, StorageTable::conclusion)
    }

    /// The first row of the table that makes the check fail or unknown, unless its verdicts already do.
    pub fn deciding_row(&self) -> Option<&StorageRow> {
        let worst = self.conclusion_of_table();
        let is_worse = worst != Conclusion::Holds
            && self.properties().all(|row| row.status.conclusion() < worst);
        self.deciding_table()?
            .rows
            .iter()
            .find(|row| is_worse && row.conclusion == worst)
    }

    /// A `false-rejection` that needs no rival and no fault, if it is accepted or has seemed harmless.
    pub fn lone_refusal(&self) -> Option<&PropertyResult> {
        self.acceptance.lone_refusal.as_deref()
    }

    pub fn blind_writes(&self) -> &[BlindWrite] {
        &self.acceptance.blind_writes
    }
}

impl Deref for Decided {
    type Target = Searched;

    fn deref(&self) -> &Searched {
        self.stand_in.as_deref().unwrap_or(&self.asked)
    }
}
