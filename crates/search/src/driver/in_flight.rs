//! Finds out how many messages a timed program keeps in flight.
//!
//! Its links start small. A search that never fills one is exact. One that does is repeated with larger links, as long
//! as that is cheap. The last complete search counts, and states its bound if it has reached it.
//!
//! Likewise, its notices are merged only if a search without merging fills a queue.

use std::sync::Arc;

use fencepost_language::program::Program;
use fencepost_semantics::interpreter::cutoff::Cutoff;

use super::Checked;
use crate::engine::Task;
use crate::failure::{Cause, Failure};
use crate::findings::{Bound, Findings, Stop};
use crate::limits::Limits;

/// The zones that a repeated search may use. Their number grows exponentially with the messages in flight.
const BUDGET: usize = 20_000;

/// The bound that the search has assumed, if it has left out executions.
pub(crate) fn bound(program: &Program, findings: &Findings) -> Option<Bound> {
    let is_cut = findings.cutoffs.contains(&Cutoff::InFlightBound);
    let (least, most) = assumed_capacities(program).filter(|_| is_cut)?;
    let capacity = match least == most {
        true => most.to_string(),
        false => format!("{least} to {most}"),
    };
    Some(Bound::Other(format!(
        "at most {capacity} messages in flight from a thread to a server"
    )))
}

/// The smallest and the largest capacity of the links that can fill although the model does not bound them.
fn assumed_capacities(program: &Program) -> Option<(u8, u8)> {
    if !program.mode.has_fast_steps {
        return program.assumed_capacity().map(|it| (it, it));
    }
    let network = &program.network;
    let capacities = network.links.iter().filter_map(|link| {
        let is_assumed = network.delay(link.service)?.under_way.is_none();
        is_assumed.then_some(link.room)
    });
    capacities.clone().min().zip(capacities.max())
}

pub(super) fn with_enough_room(
    task: &Task,
    limits: &Limits,
    search: impl Fn(&Task, &Limits) -> Result<Checked, Failure>,
) -> Result<Checked, Failure> {
    let mut limits = limits.begun();
    let (mut task, mut checked) = match without_merging(task, &limits, &search) {
        Some(exact) => exact,
        None => (task.clone(), search(task, &limits)?),
    };
    while is_worth_repeating(&checked)
        && let Some(larger) = task.program.with_larger_links()
    {
        task.program = Arc::new(larger);
        let spent = limits.spent.states.saturating_add(BUDGET);
        limits.states = Some(limits.states.map_or(spent, |max| max.min(spent)));
        match search(&task, &limits) {
            Ok(next) if next.findings.limit().is_none() => checked = next,
            // A new counterexample counts even if the search is incomplete.
            Ok(next)
                if next
                    .findings
                    .violations
                    .keys()
                    .any(|it| !checked.findings.violations.contains_key(it)) =>
            {
                return Ok(Checked {
                    earlier: vec![next],
                    ..checked
                });
            }
            Ok(_) => break,
            // The path to this error does not replay in the caller's program.
            Err(failure) if failure.cause == Cause::Model => {
                let capacity = task.program.assumed_capacity().unwrap_or_default();
                let message = format!(
                    "{}; `under-way = {capacity}` shows the path",
                    failure.message
                );
                return Err(Failure::new(Cause::Model, message));
            }
            Err(failure) => return Err(failure),
        }
    }
    Ok(checked)
}

/// The search of a timed program without merged notices, unless it needs them. That saves the search with repeated
/// handlers, which can fill every link. An error is left to a search whose path replays in the caller's program.
fn without_merging(
    task: &Task,
    limits: &Limits,
    search: impl Fn(&Task, &Limits) -> Result<Checked, Failure>,
) -> Option<(Task, Checked)> {
    task.program.timing.as_ref()?;
    let mut task = task.clone();
    task.program = Arc::new(task.program.without_merged_notices()?);
    let checked = search(&task, limits).ok()?;
    let findings = &checked.findings;
    let is_final = findings.limit().is_some() || !findings.cutoffs.contains(&Cutoff::NoticeQueue);
    is_final.then_some((task, checked))
}

fn is_worth_repeating(
    Checked {
        program, findings, ..
    }: &Checked,
) -> bool {
    bound(program, findings).is_some()
        && findings.stop == Stop::Complete
        && findings.statistics.states < BUDGET
        && findings
            .asked
            .iter()
            .any(|it| !findings.violations.contains_key(&it))
}
