//! [`JobPlan`]: one configuration of a file of jobs, and the condition for passing.
//!
//! A *job* is the user's description of some work as one line of steps. A `Harm` is a property of jobs, and `Harms` is a set of
//! them, for which `-` is the set difference. A *variant* is a named set of settings in the file, with the verdicts that it
//! *expects*.

use std::collections::BTreeMap;
use std::sync::Arc;

use fencepost_job_line::{Harm, Harms};
use fencepost_loader::jobs::{self, JobSet};
use fencepost_loader::{Expected, ModelFile, Override, Warning};

use crate::plan::check_plan::{CheckPlan, configuration_name};

#[derive(Clone, Debug)]
pub struct JobPlan {
    pub name: String,
    pub summary: String,
    pub file: Arc<ModelFile>,
    pub variant: Option<String>,
    /// The line and the column of the variant in the file, or else of the jobs, from 1.
    pub(crate) line_and_column: (usize, usize),
    pub overrides: Vec<Override>,
    pub jobs: JobSet,
    /// The properties to check. If there is none, the check is reported as empty.
    pub properties: Harms,
    /// Whether `--property` has selected the properties.
    pub asked_by_name: bool,
    /// The properties of `--accept`.
    pub accepted: Harms,
    /// Present if the check compares the verdicts with those that the variant expects.
    pub(crate) expectations: Option<BTreeMap<Harm, Expected>>,
    /// Whether the verdicts are to be saved, so that each property must be decided.
    pub(crate) is_recorded: bool,
    pub denies_warnings: bool,
    /// The lock that is named beside the jobs, with the storage `sql`.
    pub named_lock: Option<Arc<CheckPlan>>,
    /// The number of configurations of models that the command line names before this file.
    pub position: usize,
}

impl JobPlan {
    /// Without an expectation, a violation of these properties fails the check.
    pub fn required(&self) -> Harms {
        self.properties - self.tolerated()
    }

    /// The properties that are accepted or not required, apart from those that `--property` names.
    pub(super) fn tolerated(&self) -> Harms {
        let named = if self.asked_by_name {
            self.properties
        } else {
            Harms::NONE
        };
        Harms::ALL - (self.jobs.required - self.jobs.accepted - self.accepted) - named
    }

    /// The properties after whose violation the others need not be decided.
    pub(super) fn decisive(&self) -> Harms {
        if self.asked_by_name || self.is_recorded {
            Harms::NONE
        } else {
            self.required()
        }
    }

    pub fn checks_expectations(&self) -> bool {
        self.expectations.is_some()
    }

    /// Whether both plans are variants of one file, which share a report.
    pub fn is_variant_beside(&self, other: &JobPlan) -> bool {
        self.checks_expectations()
            && other.checks_expectations()
            && self.file.origin == other.file.origin
    }

    /// The file, the line and the column of the variant or the jobs, or else the option `--job`.
    pub fn place(&self) -> (&str, usize, usize) {
        let (line, column) = self.line_and_column;
        (
            if self.file.argument() == jobs::IDEAL_LOCK {
                "--job"
            } else {
                &self.file.origin
            },
            line,
            column,
        )
    }

    pub fn expectation(&self, harm: Harm) -> Option<Expected> {
        self.expectations.as_ref()?.get(&harm).copied()
    }

    /// "mailer, variant calm, clients=3".
    pub fn configuration_name(&self) -> String {
        configuration_name(&self.name, self.variant.as_deref(), &self.overrides)
    }

    /// The warnings about the settings of the named lock.
    pub fn lock_warnings(&self) -> &[Warning] {
        self.named_lock
            .as_ref()
            .map_or(&[], |lock| lock.model.warnings())
    }
}
