//! The comparison of a counterexample of jobs with their corrected lines.

use fencepost_job::{Counterpart, Transition};
use fencepost_semantics::interpreter::Product;
use fencepost_semantics::property::CheckSet;
use fencepost_trace::Trace;

use super::Comparison;
use crate::table::job::column;
use crate::verdict::story::{playback, transition};
use crate::verdict::verdict_words;
use crate::{CheckPlan, CheckResult, PropertyResult};

impl CheckResult {
    /// The check of the corrected lines, and each of them as an option.
    pub fn job_fix(&self) -> Option<(CheckPlan, Vec<String>)> {
        let jobs = &self.job_answer.as_ref()?.fix.as_ref()?.jobs;
        let design = self.plan.model.jobs.as_ref()?.design.with_jobs(jobs);
        let options = Vec::from_iter(jobs.iter().map(|job| format!("--job '{job}'")));
        Some((column::plan(&self.plan, &design)?, options))
    }
}

impl Comparison {
    /// `None` unless the check has corrected lines, and they are proved not to have the row's harm.
    pub fn of_jobs(check: &CheckResult, row: &PropertyResult, trace: &Trace) -> Option<Comparison> {
        let cells = &check.job_answer.as_ref()?.fix.as_ref()?.rows;
        if cells
            .iter()
            .any(|cell| cell.is_undecided || cell.has(row.name()))
        {
            return None;
        }
        let (plan, options) = check.job_fix()?;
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

        // If every step ends alike, the last one differs in its effect.
        let differs = |counterpart: &Counterpart| {
            matches!(
                counterpart,
                Counterpart::Changed(_) | Counterpart::Impossible
            )
        };
        let position = counterparts
            .iter()
            .position(differs)
            .or(counterparts.len().checked_sub(1))?;
        let before = &playback(original, trace).frames[position];
        let name = format!(
            "step {} (`{}: {}`)",
            position + 1,
            before.worker.as_ref()?,
            before.text
        );
        let (clause, step) = match counterparts[position] {
            Counterpart::Same(step) | Counterpart::Changed(step) => {
                let after = playback(&fixed, &rerun).frames[step].label();
                if after == before.label() {
                    ("the schedule ends without that harm".to_owned(), Some(step))
                } else {
                    (format!("{name} becomes `{after}`"), Some(step))
                }
            }
            Counterpart::Moved => (
                format!("{name} is no longer at that place of the job"),
                None,
            ),
            Counterpart::Impossible => (format!("{name} cannot happen at that point"), None),
        };
        Some(Comparison {
            options: options.join(" "),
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
