//! [`CheckResult`]: what a report shows about one configuration, and the [`Kind`] of check that it is.
//!
//! *Advice* is what a report adds after the exit code is decided, such as a suggested fix. A check with `--storage` also has a
//! *table*, whose rows say what each single fault does to the data. A *variant* is a named set of settings in a model file, with the
//! verdicts that are expected for those settings.

use std::ops::Deref;

use fencepost_search::Limit;

use crate::advice::results::{Advice, StorageAdvice};
use crate::decide::data::StorageClaim;
use crate::decide::decided::{Decided, Table};
use crate::table::storage::answer::{StorageRow, StorageTable};

/// A decided check with its advice. It dereferences to the [`Decided`] check, which the advice cannot change.
#[derive(Debug)]
pub struct CheckResult {
    decided: Decided,
    pub advice: Advice,
}

/// The kind of a check of a model. Each kind has its own report.
#[derive(Clone, Copy, Debug)]
pub enum Kind<'a> {
    /// One of the variants of a model, whose verdicts are compared with its expectations.
    Variant,
    /// One configuration of a model.
    Model,
    /// One configuration with `--storage`, which also has a table of single faults.
    Storage(StorageCheck<'a>),
}

/// A check with `--storage`, and its table.
#[derive(Clone, Copy, Debug)]
pub struct StorageCheck<'a> {
    pub check: &'a CheckResult,
    /// A failed check has no table until its advice is ready.
    pub table: Option<&'a StorageTable>,
    pub advice: &'a StorageAdvice,
}

impl CheckResult {
    pub fn kind(&self) -> Kind<'_> {
        let advice = &self.advice.storage;
        let storage = |table| {
            Kind::Storage(StorageCheck {
                check: self,
                table,
                advice,
            })
        };
        match self.table() {
            Table::Deciding(table) => storage(Some(table)),
            Table::Advisory => storage(advice.table.as_ref()),
            Table::None if self.plan.checks_expectations() => Kind::Variant,
            Table::None => Kind::Model,
        }
    }

    /// The limit that has ended the searches for the table of a storage, or for the advice beside it.
    pub fn cut_off_after_verdicts(&self) -> Option<Limit> {
        let advice = &self.advice.storage;
        let table = self.deciding_table().or(advice.table.as_ref());
        table.and_then(|table| table.cut_off).or(advice.cut_off)
    }

    /// Whether Ctrl-C stopped a search.
    #[must_use]
    pub fn was_interrupted(&self) -> bool {
        (self.limits().chain(self.cut_off_after_verdicts()))
            .any(|limit| limit == Limit::Interrupted)
    }
}

impl From<Decided> for CheckResult {
    fn from(decided: Decided) -> CheckResult {
        CheckResult {
            decided,
            advice: Advice::default(),
        }
    }
}

impl Deref for CheckResult {
    type Target = Decided;

    fn deref(&self) -> &Decided {
        &self.decided
    }
}

impl<'a> StorageCheck<'a> {
    /// The rows of the table, or none if it is not ready.
    pub fn rows(self) -> &'a [StorageRow] {
        self.table.map_or(&[], |table| &table.rows)
    }

    /// What the report may claim about the safety of the data.
    pub fn claim(self) -> StorageClaim<'a> {
        self.check.storage_claim(self.rows())
    }
}
