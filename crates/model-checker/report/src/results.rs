//! [`Results`]: everything that one report is about, and [`Subject`], the kinds into which it divides.
//!
//! A *configuration* is a model, or a file of jobs, with one variant and one set of overrides. A *variant* is a named set of settings
//! in a file, together with the verdicts that the file expects. *Jobs* are pieces of code that are described in one line each, as with
//! `--job`. A *storage* is the database that `--storage` adds to a model.

use std::slice;

use fencepost_check::job::JobCheck;
use fencepost_check::{CheckResult, Conclusion, EarlyTable, Kind, StorageCheck};

/// The results of all checks in a report. Each check covers one configuration, and the checks of one file follow each other.
#[derive(Clone, Copy, Debug, Default)]
pub struct Results<'a> {
    pub models: &'a [CheckResult],
    pub jobs: &'a [JobCheck],
    /// A storage's table of what each fault does to the data, if the table is known before any check has verdicts.
    pub early_table: Option<&'a EarlyTable>,
}

/// The checks that share one part of a report. A format matches on this enum once, and then knows what it describes.
#[derive(Clone, Copy, Debug)]
pub enum Subject<'a> {
    /// The variants of one model.
    Variants(&'a [CheckResult]),
    Model(&'a CheckResult),
    Storage(StorageCheck<'a>),
    /// The variants of one file of jobs.
    JobVariants(&'a [JobCheck]),
    Jobs(&'a JobCheck),
}

impl<'a> Results<'a> {
    pub fn of_models(models: &'a [CheckResult]) -> Results<'a> {
        Results {
            models,
            ..Results::default()
        }
    }

    pub fn of_model(check: &'a CheckResult) -> Results<'a> {
        Results::of_models(slice::from_ref(check))
    }

    pub fn of_jobs(jobs: &'a [JobCheck]) -> Results<'a> {
        Results {
            jobs,
            ..Results::default()
        }
    }

    /// The worst result of any check. A worker of a cluster has no checks, which is not a pass.
    pub fn conclusion(self) -> Conclusion {
        let conclusions = self
            .models
            .iter()
            .map(|check| check.conclusion())
            .chain(self.jobs.iter().map(JobCheck::conclusion));
        conclusions.max().unwrap_or(Conclusion::Unknown)
    }

    pub fn was_interrupted(self) -> bool {
        self.models.iter().any(CheckResult::was_interrupted)
            || self.jobs.iter().any(JobCheck::was_interrupted)
    }

    /// The checks of each file of jobs.
    pub fn job_files(self) -> impl Iterator<Item = &'a [JobCheck]> {
        self.jobs
            .chunk_by(|one, next| one.plan.is_variant_beside(&next.plan))
    }

    /// The parts of the report. The jobs come first.
    pub fn subjects(self) -> impl Iterator<Item = Subject<'a>> {
        let jobs = self.job_files().map(|file| match file {
            [check] if !check.plan.checks_expectations() => Subject::Jobs(check),
            variants => Subject::JobVariants(variants),
        });
        let files = self
            .models
            .chunk_by(|one, next| one.plan.is_variant_beside(&next.plan));
        jobs.chain(files.map(|file| match file[0].kind() {
            Kind::Variant => Subject::Variants(file),
            Kind::Model => Subject::Model(&file[0]),
            Kind::Storage(storage) => Subject::Storage(storage),
        }))
    }

    /// The subject of a report that has only one.
    pub fn only_subject(self) -> Option<Subject<'a>> {
        let mut subjects = self.subjects();
        subjects.next().filter(|_| subjects.next().is_none())
    }

    /// The variants of each model whose expectations are checked.
    pub(crate) fn variants(self) -> impl Iterator<Item = &'a [CheckResult]> {
        self.subjects().filter_map(|subject| match subject {
            Subject::Variants(variants) => Some(variants),
            _ => None,
        })
    }

    /// The checks with `--storage`.
    pub(crate) fn storages(self) -> impl Iterator<Item = StorageCheck<'a>> {
        self.subjects().filter_map(|subject| match subject {
            Subject::Storage(storage) => Some(storage),
            _ => None,
        })
    }

    pub(crate) fn len(self) -> usize {
        self.models.len() + self.jobs.len()
    }

    /// The name and the origin of each check's file.
    pub(crate) fn names(self) -> impl Iterator<Item = (&'a str, &'a str)> {
        let jobs = self
            .jobs
            .iter()
            .map(|check| (&*check.plan.name, &*check.plan.file.origin));
        jobs.chain(
            self.models
                .iter()
                .map(|check| (&*check.plan.name, &*check.plan.origin)),
        )
    }
}
