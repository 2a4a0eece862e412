//! The check pipeline: from model files to verdicts and an exit code.
//!
//! A [`Request`] expands a model file into [`Job`]s. Each configuration (a variant plus overrides) has one for its
//! built-in properties and one per user property. [`Run::of`] searches one job, has the oracle confirm its
//! counterexamples, and applies the job's [`PassCriterion`] to each verdict. A [`Configuration`] joins the runs again.

mod configuration;
mod plan;
mod remedy;
mod runtime_error;

use std::collections::BTreeMap;

pub use crate::compat::renamed::check::*;
pub use configuration::Configuration;
pub use plan::{Job, PassCriterion, PlanError, Request, RequestError, one_world, plan, rendered};
pub(crate) use remedy::{Fix, Verdicts};
pub use remedy::{Remedy, VariantVerdicts};
pub use runtime_error::RuntimeError;

use fencepost_loader::{Expected, Model};
use fencepost_search::{Counterexample, Engine, Failure, Limits, Outcome, Verdict};
use fencepost_semantics::interpreter::Product;
use fencepost_semantics::property::{Property, PropertyId, PropertyInfo, PropertySet};
use fencepost_trace::Trace;

/// The result of checking one [`Job`].
#[derive(Debug)]
pub struct Run {
    /// The job that was checked.
    pub job: Job,
    /// The raw search result.
    pub outcome: Outcome,
    /// One row per checked property, in report order. Empty after a model error.
    pub rows: Vec<Row>,
    /// The model error that aborted the search, if any.
    pub mistake: Option<RuntimeError>,
}

/// The result for one property.
#[derive(Debug)]
pub struct Row {
    /// The property, or the carrier of a [selected](Job::selected) one. [`Run::info`] tells them apart.
    pub property: Property,
    /// The verdict of the search.
    pub verdict: Verdict,
    /// The verdict's effect on the check.
    pub standing: Status,
}

/// How a verdict affects the result of the check.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Status {
    /// The property holds, or the verdict is the expected one.
    Good,
    /// A deciding property is violated, or a goal is unreachable.
    Violated,
    /// A violation outside the fencing rule's guarantees: reported, but not a failure.
    Finding,
    /// A note, or a [warning](Run::is_warning): reported, but not a failure.
    Note,
    /// The search reached no verdict.
    Unknown,
    /// The model file expects a different verdict.
    Unexpected(Expected),
    /// The property applies, but the variant has no expectation for it.
    NoExpectation,
}

/// The overall result of a check, ordered by severity.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Conclusion {
    /// Every deciding property holds, or every expectation is met.
    Holds,
    /// A limit stopped a search before a verdict.
    Unknown,
    /// A deciding property is violated, an expectation is not met, or [nothing was checked](Configuration::empty_check).
    Fails,
    /// A model has a runtime error.
    Mistaken,
}

impl Conclusion {
    /// The process exit code.
    #[must_use]
    pub fn exit_code(self) -> u8 {
        match self {
            Conclusion::Holds => 0,
            Conclusion::Fails => 1,
            Conclusion::Mistaken => 2,
            Conclusion::Unknown => 3,
        }
    }
}

impl Run {
    /// Searches the job's model.
    ///
    /// # Errors
    /// On a model error or an internal error.
    pub fn of(mut job: Job, engine: &dyn Engine, limits: &Limits) -> Result<Run, Failure> {
        let asked: PropertySet = job.asked.iter().copied().collect();
        let (outcome, program) =
            fencepost_search::explore_widened(engine, &job.model.program, asked, limits)?;
        fencepost_oracle::confirm_all(&program, &outcome)?;
        job.model.program = program;
        let bounds = outcome.bounds(&job.model);
        let row = |property| {
            let is_goal = PropertyInfo::of(&job.model.program, property).is_goal();
            let verdict = match outcome.verdict(property, &bounds) {
                Verdict::Violated(example) if is_goal => Verdict::Reached(example),
                verdict => verdict,
            };
            let is_accepted = matches!(
                (&verdict, &job.judge),
                (Verdict::Unknown(_), PassCriterion::Expectations(_))
            ) && outcome.cut_off.is_none()
                && job.model.expected_unknown.contains(property);
            let standing = if is_accepted {
                Status::Good
            } else if job.only_warns(property, &verdict) {
                Status::Note
            } else {
                job.judge.standing(&job.model, property, &verdict)
            };
            Row {
                property,
                verdict,
                standing,
            }
        };
        let rows = asked.iter().map(row).collect();
        Ok(Run {
            job,
            outcome,
            rows,
            mistake: None,
        })
    }

    /// A run that was aborted by a model error.
    #[must_use]
    pub fn mistaken(job: Job, mistake: RuntimeError) -> Run {
        Run {
            job,
            outcome: Outcome::default(),
            rows: Vec::new(),
            mistake: Some(mistake),
        }
    }

    /// The property of a row.
    #[must_use]
    pub fn info(&self, row: &Row) -> PropertyInfo<'_> {
        PropertyInfo::of(&self.job.model.program, row.property)
    }

    pub(crate) fn name(&self, row: &Row) -> &'static str {
        self.info(row).name()
    }

    /// The row's verdict, as reports spell it.
    pub(crate) fn word(&self, row: &Row) -> &'static str {
        self.info(row).word(row.verdict.word())
    }

    /// The rows with their indices, notes last.
    pub fn rows_by_weight(&self) -> impl Iterator<Item = (usize, &Row)> {
        let is_note = |(_, row): &(usize, &Row)| row.standing == Status::Note;
        let rows = || self.rows.iter().enumerate();
        rows()
            .filter(move |row| !is_note(row))
            .chain(rows().filter(is_note))
    }

    /// The verdict on a property, or `None` if it was not checked.
    #[must_use]
    pub fn verdict(&self, property: Property) -> Option<&Verdict> {
        let row = self
            .rows
            .iter()
            .find(|row| self.info(row).id == property.into())?;
        Some(&row.verdict)
    }

    /// The replayed counterexample to a property (for a note, the example), if there is one.
    #[must_use]
    pub fn counterexample(&self, property: Property) -> Option<Trace> {
        let found = self.verdict(property)?.counterexample()?;
        Some(self.trace(found))
    }

    /// Replays a counterexample of this run.
    #[must_use]
    pub fn trace(&self, found: &Counterexample) -> Trace {
        let asked = self.job.asked.iter().copied().collect();
        let product = Product::new(&self.job.model.program, asked);
        Trace::of_choices(&product, &found.choices, found.loop_from)
    }

    /// Whether the row would fail the check, but is only a warning because its property is newer than the
    /// format of the model file.
    #[must_use]
    pub fn is_warning(&self, row: &Row) -> bool {
        self.job.only_warns(row.property, &row.verdict)
    }

    /// Why the row is a vacuous proof, if it is one.
    pub(crate) fn vacuity(&self, row: &Row) -> Option<String> {
        let is_proof = matches!(row.verdict, Verdict::Proved | Verdict::ProvedWithin(_));
        let never = match self.job.selected() {
            Some(_) => self.outcome.selected_vacuity(&self.job.model.program),
            None => self.outcome.vacuity(row.property),
        };
        let never = never.filter(|_| is_proof && !self.info(row).is_goal())?;
        Some(format!("{never} in this model"))
    }

    /// The result of this run alone. Prefer [`Configuration::conclusion`], for which a vacuous proof of one user
    /// property is not an empty check.
    #[must_use]
    pub fn conclusion(&self) -> Conclusion {
        Configuration::new(std::slice::from_ref(self)).conclusion()
    }
}

impl Job {
    /// See [`Run::is_warning`].
    fn only_warns(&self, property: Property, verdict: &Verdict) -> bool {
        if self.selected().is_some() {
            return false;
        }
        let is_unrequested = match self.judge.standing(&self.model, property, verdict) {
            Status::NoExpectation => true,
            Status::Violated | Status::Unknown => {
                !self.asked_by_name && !self.model.expected.contains(property)
            }
            Status::Unexpected(_) => return self.expects_older_work_done(property, verdict),
            Status::Good | Status::Finding | Status::Note => false,
        };
        is_unrequested
            && !self.model.format_asks(property)
            && !self.model.expected_unknown.contains(property)
    }

    /// In format 2, `work-done` ignores an attempt that stays open, so a variant can expect it to hold although
    /// it expects a stuck lock.
    fn expects_older_work_done(&self, property: Property, verdict: &Verdict) -> bool {
        let PassCriterion::Expectations(expected) = &self.judge else {
            return false;
        };
        let stuck = expected.get(&Property::StuckLock);
        self.model.format.number == 2
            && property == Property::WorkDone
            && matches!(verdict, Verdict::Violated(_))
            && stuck.is_some_and(|it| it.verdict.word() == verdict.word())
    }
}

impl Status {
    pub(crate) fn is_failure(self) -> bool {
        self.conclusion() == Conclusion::Fails
    }

    fn conclusion(self) -> Conclusion {
        match self {
            Status::Good | Status::Finding | Status::Note => Conclusion::Holds,
            Status::Unknown => Conclusion::Unknown,
            Status::Violated | Status::Unexpected(_) | Status::NoExpectation => Conclusion::Fails,
        }
    }
}

impl PassCriterion {
    fn standing(&self, model: &Model, property: Property, verdict: &Verdict) -> Status {
        let info = PropertyInfo::of(&model.program, property);
        match self {
            // `starvation` needs no expectation, so without one it must hold.
            PassCriterion::Expectations(expected)
                if info.id == PropertyId::Starvation
                    && expected.is_empty()
                    && model.expected_unknown.is_empty() =>
            {
                let deciding = [property].into_iter().collect();
                PassCriterion::Properties { deciding }.standing(model, property, verdict)
            }
            PassCriterion::Expectations(expected) => as_expected(expected, property, verdict),
            PassCriterion::Properties { deciding } => match verdict {
                Verdict::Proved | Verdict::ProvedWithin(_) if info.is_goal() => Status::Violated,
                Verdict::Reached(_) if info.is_goal() => Status::Good,
                Verdict::Proved | Verdict::ProvedWithin(_) => Status::Good,
                Verdict::Reached(_) => Status::Note,
                Verdict::Violated(_) if deciding.contains(property) => Status::Violated,
                Verdict::Violated(_) if model.notes(property) => Status::Note,
                Verdict::Violated(_) => Status::Finding,
                Verdict::Unknown(_) => Status::Unknown,
            },
        }
    }
}

fn as_expected(
    expected: &BTreeMap<Property, Expected>,
    property: Property,
    verdict: &Verdict,
) -> Status {
    match (expected.get(&property), verdict) {
        // An unknown verdict neither meets nor contradicts an expected one.
        (_, Verdict::Unknown(_)) => Status::Unknown,
        (None, _) => Status::NoExpectation,
        (Some(expected), _) if expected.verdict.word() == verdict.word() => Status::Good,
        (Some(expected), _) => Status::Unexpected(*expected),
    }
}
