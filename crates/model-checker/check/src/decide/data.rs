//! [`DataClaim`]: what a check knows about the protected data. The reports only put it in words.
//!
//! A *harm* is a violation that damages data or repeats an effect, such as a lost update. It is *tolerated* if it does not fail the
//! check. A *blind* write does not depend on an earlier read. A check with `--storage` also has a *table*, in which each
//! `StorageRow` is the result under one kind of fault. A `PropertyResult`, also called `row` here, is the result for one property.

use fencepost_loader::{HARMS, Model};
use fencepost_search::Verdict;
use fencepost_semantics::property::{PropertyId, has_blind_write};

use super::decided::Decided;
use crate::table::storage::answer::{Cell, StorageRow};
use crate::verdict::searched::PropertyResult;
use crate::verdict::status::{Conclusion, Status};

/// What the verdicts say about all harms that apply to the model.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DataClaim {
    /// A harm fails the check.
    Harmed,
    /// No harm is checked.
    Unchecked,
    /// A harm is tolerated, and none is ruled out.
    Tolerated,
    /// No harm is found, and none is ruled out.
    Undecided,
    /// Some harms are ruled out, but not all. Or a write is blind, whose order no property checks.
    PartlySafe,
    /// Every harm is ruled out, but a property of the user's own is not good. It may be about the data too.
    NoKnownHarm,
    /// Every harm is ruled out.
    Safe,
}

impl DataClaim {
    pub fn rules_out_every_harm(self) -> bool {
        matches!(self, DataClaim::NoKnownHarm | DataClaim::Safe)
    }
}

/// What the verdicts and the table together say about the harms that a storage must prevent.
#[derive(Clone, Copy, Debug)]
pub enum StorageClaim<'a> {
    /// The verdicts have this harm.
    Harmed(PropertyId),
    /// This row of the table has a harm. Either the row fails the check, or the verdicts do not rule out the harms.
    HarmedIn(&'a StorageRow),
    Undecided,
    /// The verdicts rule out these harms.
    Proved {
        /// A row whose harm the user has accepted.
        harmful: Option<&'a StorageRow>,
        /// A row that is undecided.
        open: Option<&'a StorageRow>,
    },
}

impl Decided {
    pub fn data_claim(&self) -> DataClaim {
        let model = &self.plan.model;
        let mut found = self.harms().filter(|row| is_violated(row)).peekable();
        let has_harm = found.peek().is_some();
        let applicable = (Model::HARM.into_iter()).filter(|harm| model.not_asked(*harm).is_none());
        let is_complete = self.harms().all(PropertyResult::is_sufficient_proof)
            && self.harms().count() >= applicable.count()
            && !has_blind_write(&model.program);
        let is_harmless =
            |row: &PropertyResult| row.status == Status::Good || row.id.built_in().is_some();
        if found.any(|row| row.status.is_failure()) {
            DataClaim::Harmed
        } else if self.harms().next().is_none() {
            DataClaim::Unchecked
        } else if self.excluded_harms().is_empty() {
            if has_harm {
                DataClaim::Tolerated
            } else {
                DataClaim::Undecided
            }
        } else if !is_complete {
            DataClaim::PartlySafe
        } else if self.conclusion() == Conclusion::Holds || self.properties().all(is_harmless) {
            DataClaim::Safe
        } else {
            DataClaim::NoKnownHarm
        }
    }

    /// Returns what may be claimed about a storage. `rows` are the rows of the table that the report shows.
    pub(crate) fn storage_claim<'a>(&self, rows: &'a [StorageRow]) -> StorageClaim<'a> {
        let model = &self.plan.model;
        let verdict = |harm| self.properties.get(&PropertyId::from(harm));
        let harmful = rows
            .iter()
            .filter(|row| matches!(row.as_it_is, Cell::Violates(_)));
        // The claim names what fails the check, so an accepted harm comes after every other harm. `false` sorts first.
        let harmful = harmful.min_by_key(|row| row.conclusion != Conclusion::Fails);
        let has_failing_row = harmful.is_some_and(|row| row.conclusion == Conclusion::Fails);
        let violated = HARMS
            .into_iter()
            .filter_map(verdict)
            .filter(|row| is_violated(row));
        if let Some(row) = violated.min_by_key(|row| !row.status.is_failure())
            && (row.status.is_failure() || !has_failing_row)
        {
            return StorageClaim::Harmed(row.id);
        }
        let mut asked = HARMS
            .into_iter()
            .filter(|harm| model.not_asked(*harm).is_none());
        let is_proved = asked.all(|harm| verdict(harm).is_some_and(PropertyResult::is_evidence));

        let open = rows
            .iter()
            .filter(|row| matches!(row.as_it_is, Cell::Undecided | Cell::Error));
        match harmful {
            Some(row) if !is_proved || has_failing_row => StorageClaim::HarmedIn(row),
            None if !is_proved => StorageClaim::Undecided,
            harmful => StorageClaim::Proved {
                harmful,
                open: open.min_by_key(|row| row.conclusion == Conclusion::Holds),
            },
        }
    }
}

fn is_violated(row: &PropertyResult) -> bool {
    matches!(row.verdict, Verdict::Violated(_))
}
