//! [`Run`], [`Row`] and [`Configuration`]: the result of a job, and conversions to a [`CheckResult`].

use std::sync::Arc;

use fencepost_language::failed_calls::lossy_calls;
use fencepost_language::pace::has_fast_steps;
use fencepost_search::{self as inner, Counterexample, Failure, Limits, Undecided};
use fencepost_semantics::property::{Property, PropertyInfo};
use fencepost_trace::Trace;

use super::job::{Job, JobExt};
use super::search::{Engine, Outcome, Verdict, adapted, in_one_program};
use crate::budget::Budget;
use crate::evidence::Evidence;
use crate::older_files::changed_rules;
use crate::result::{CheckResult, CheckResultExt, PropertyResult};
use crate::runtime_error::RuntimeError;
use crate::search::{Local, Search, SearchExt};
use crate::status::{Conclusion, Status, Waiver};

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

impl Run {
    /// Searches the job's model. If only `leaked-lock` keeps it from passing, the result is the run of a job in which that
    /// is [selected](Job::selected).
    ///
    /// # Errors
    /// On a model error or an internal error.
    pub fn of(job: Job, engine: &dyn Engine, limits: &Limits) -> Result<Run, Failure> {
        let (engine, limits, written) = (adapted(engine), limits.begun(), job.clone());
        let run = Run::of_asked(job, &*engine, &limits)?;
        if run.conclusion() == Conclusion::Holds
            && let Some(job) = written.for_leaks()
        {
            let leaks = Run::of_asked(job, &Local(&*engine), &limits)?;
            if leaks.rows.iter().any(|it| it.standing != Status::Good) {
                return Ok(leaks);
            }
        }
        Ok(run)
    }

    fn of_asked(mut job: Job, engine: &dyn inner::Engine, limits: &Limits) -> Result<Run, Failure> {
        let mut search = job.query().search(engine, limits)?;
        let earlier = std::mem::take(&mut search.earlier);
        let earlier = earlier
            .first()
            .map(|it| (&it.query.model.program, &it.found));
        (job.model.program, search.found) =
            in_one_program((&search.query.model.program, &search.found), earlier);
        let mut found = search.found.clone();
        let mut result = CheckResult::new(&Arc::new(job.plan()), vec![search]);
        if let Some(both) = super::pace::add_counterexamples(&mut result, engine, limits)? {
            (job.model.program, found) = both;
        }
        let plan = Arc::clone(&result.plan);
        changed_rules::waive(&plan, &mut result, |older| {
            Budget::new(limits).run_one(older, |query, limits| query.search(engine, limits).map(Ok))
        })?;
        let outcome = Outcome::of(&found);
        let row = |it: &PropertyResult| Row {
            property: it.search.query.carrier(it.id),
            verdict: Verdict::of(it.verdict.clone(), &it.search.found),
            standing: it.status,
        };
        Ok(Run {
            rows: result.rows().map(row).collect(),
            job,
            outcome,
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
        self.search().trace(found)
    }

    /// Whether the row would fail the check, but is only a warning because its property is newer than the
    /// format of the model file.
    #[must_use]
    pub fn is_warning(&self, row: &Row) -> bool {
        self.result(row).is_warning()
    }

    /// The result of this run alone. Prefer [`Configuration::conclusion`], for which a vacuous proof of one user
    /// property is not an empty check.
    #[must_use]
    pub fn conclusion(&self) -> Conclusion {
        check_of(self, &[]).conclusion()
    }

    fn search(&self) -> Search {
        Search::new(
            self.job.query(),
            self.outcome.findings_in(&self.job.model.program),
        )
    }
}

#[easy_ext::ext(RunExt)]
pub impl Run {
    fn result(&self, row: &Row) -> PropertyResult {
        let (id, search) = (self.job.id(row.property), self.search());
        let verdict = match (
            super::search::inner_verdict(&row.verdict),
            self.outcome.cut_off,
        ) {
            (inner::Verdict::Unknown(_), None) => {
                inner::Verdict::Unknown(search.obstacle(id).unwrap_or(Undecided::NotSearched))
            }
            (verdict, _) => verdict,
        };
        let mut result = PropertyResult {
            id,
            verdict,
            status: row.standing,
            plan: Arc::new(self.job.plan()),
            search: Arc::new(search),
            clients: None,
            waiver: None,
        };
        if row.standing == Status::Note {
            // A run does not keep the search with assumed annotations. If there was one, it has passed.
            let assumed = Some(&inner::Verdict::Proved);
            let (status, waiver) = Evidence {
                assumed,
                ..result.evidence()
            }
            .decide();
            // Nor does it keep which meaning has changed.
            let program = &self.job.model.program;
            let changed = if has_fast_steps(program) {
                Waiver::Lockstep
            } else if lossy_calls(program).next().is_some() {
                Waiver::LostCalls
            } else {
                Waiver::Refusals
            };
            result.waiver = waiver.or((!status.passes()).then_some(changed));
        }
        result
    }
}

/// The runs of one variant with its overrides. There is at least one.
#[derive(Clone, Copy, Debug)]
pub struct Configuration<'a> {
    runs: &'a [Run],
}

impl<'a> Configuration<'a> {
    /// Groups runs that are in the order of their plan.
    pub fn all(runs: &'a [Run]) -> impl Iterator<Item = Configuration<'a>> {
        runs.chunk_by(|run, next| run.job.is_continued_by(&next.job))
            .map(|runs| Configuration { runs })
    }

    /// See [`CheckResult::empty_check`].
    #[must_use]
    pub fn empty_check(self) -> Option<&'static str> {
        self.check().empty_check()
    }

    /// The overall result.
    #[must_use]
    pub fn conclusion(self) -> Conclusion {
        self.check().conclusion()
    }

    fn check(self) -> CheckResult {
        check_of(&self.runs[0], &self.runs[1..])
    }
}

/// One result for each configuration.
pub fn checks_of(runs: &[Run]) -> Vec<CheckResult> {
    Configuration::all(runs).map(Configuration::check).collect()
}

/// The result of one configuration. Each property keeps the plan of its own job.
pub fn check_of(first: &Run, others: &[Run]) -> CheckResult {
    let runs = || [first].into_iter().chain(others);
    let mut plan = first.job.plan();
    let mut check = CheckResult::new(&Arc::new(plan.clone()), Vec::new());
    for run in runs() {
        let search = Arc::new(run.search());
        for row in &run.rows {
            let result = PropertyResult {
                search: Arc::clone(&search),
                ..run.result(row)
            };
            plan.expected.extend(&result.plan.expected);
            check.properties.insert(result.id, result);
        }
        check.searches.push(search);
    }
    check.plan = Arc::new(plan);
    check.error = runs().find_map(|run| run.mistake.clone());
    check
}
