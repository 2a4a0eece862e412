//! The comparison of a counterexample of jobs with their corrected lines.

use fencepost_job::{Counterpart, Frame, Job, Transition};
use fencepost_loader::jobs;
use fencepost_semantics::interpreter::Product;
use fencepost_semantics::property::CheckSet;
use fencepost_trace::Trace;

use super::Comparison;
use crate::table::job::column;
use crate::verdict::story::{playback, transition};
use crate::verdict::verdict_words;
use crate::{CheckPlan, CheckResult, PropertyResult};

impl CheckResult {
    /// The check of the edited lines, as if the user had typed them, and those options.
    pub fn job_fix(&self) -> Option<(CheckPlan, String)> {
        let edited = &self.job_answer.as_ref()?.fix.as_ref()?.jobs;
        let lines = Vec::from_iter(edited.iter().map(Job::to_string));
        let settings = [jobs::option(&lines).argument()];
        let plan = self
            .plan
            .with_settings(self.plan.file.as_deref()?, &settings);
        Some((plan.ok()?, options(edited)))
    }
}

fn options(jobs: &[Job]) -> String {
    Vec::from_iter(jobs.iter().map(|job| format!("--job '{job}'"))).join(" ")
}

impl Comparison {
    /// `None` unless the check has a whole fix, which is proved not to have the row's harm.
    pub fn of_jobs(check: &CheckResult, row: &PropertyResult, trace: &Trace) -> Option<Comparison> {
        let fix = check.job_answer.as_ref()?.fix.as_ref()?;
        let mut cells = fix.rows.iter();
        if fix.remaining.is_some() || cells.any(|cell| cell.is_undecided || cell.has(row.name())) {
            return None;
        }
        let design = check.plan.model.jobs.as_ref()?.design.with_jobs(&fix.jobs);
        let plan = column::plan(&check.plan, &design)?;
        let (original, fixed) = (check.plan.model.jobs.as_ref()?, plan.model.jobs.clone()?);
        let product = Product::new(&plan.model.program, CheckSet::EMPTY);
        let (mut state, mut events) = (product.initial(), Vec::new());
        let mut execute = |is_wanted: &dyn Fn(&Transition<'_>) -> bool| {
            let (event, taken) = product.events(&state).into_iter().find_map(|event| {
                let taken = transition(&plan.model.program, &event).filter(is_wanted)?;
                let taken = (taken.name.to_owned(), taken.binders.to_vec());
                Some((event, taken))
            })?;
            state = product.step(&state, &event).ok()?;
            events.push(event);
            Some(taken)
        };
        let path = trace
            .steps
            .iter()
            .map(|step| transition(trace.program(), &step.event));
        let counterparts = fixed.rerun(original, &path.collect::<Option<Vec<_>>>()?, &mut execute);
        let rerun = Trace::replay(&product, &events, None).ok()?;

        let (before, after) = (
            playback(original, trace).frames,
            playback(&fixed, &rerun).frames,
        );
        let (position, counterpart) = difference(&counterparts, &before, &after)?;
        let Frame { worker, text, .. } = &before[position];
        let name = format!("step {} (`{}: {text}`)", position + 1, worker.as_ref()?);
        let (clause, step) = match counterpart {
            Counterpart::Same(step) | Counterpart::Changed(step) => (
                format!("{name} becomes `{}`", after[step].label()),
                Some(step),
            ),
            Counterpart::Moved => (
                format!("{name} is no longer at that place of the job"),
                None,
            ),
            Counterpart::Impossible => (format!("{name} cannot happen at that point"), None),
        };
        Some(Comparison {
            options: options(&fix.jobs),
            is_fix: true,
            trace: rerun,
            jobs: Some(fixed),
            original_step: Some(position),
            step,
            sentence: format!("With the fix, {clause}."),
            verdict: format!(
                "A search proves that {} with it.",
                verdict_words::claim(row.id, &row.model().program)
            ),
        })
    }
}

/// The first step that ends otherwise. If all end alike, it is the last, unless that is the same too: then it is the first request that differs.
fn difference(
    counterparts: &[Counterpart],
    before: &[Frame],
    after: &[Frame],
) -> Option<(usize, Counterpart)> {
    let steps = || counterparts.iter().copied().enumerate();
    let is_same = |position: usize, step: usize| before[position].label() == after[step].label();
    let decisive = steps().find(|(_, counterpart)| {
        matches!(
            counterpart,
            Counterpart::Changed(_) | Counterpart::Impossible
        )
    });
    match decisive.or(steps().next_back())? {
        (position, Counterpart::Same(step)) if is_same(position, step) => {
            let row = (0..before.len().min(after.len()))
                .find(|row| !before[*row].touched.is_empty() && !is_same(*row, *row))?;
            Some((row, Counterpart::Changed(row)))
        }
        found => Some(found),
    }
}
