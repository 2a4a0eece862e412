//! Finds out how many messages a timed program keeps in flight. In ticks, the driver [restarts](crate::Restart::FullLink) instead.
//!
//! Its links start small. A search that never fills one is exact. One that does is repeated with larger links, as long
//! as that is cheap. The last complete search counts, and states its bound if it has reached it.
//!
//! Likewise, its notices are merged only if a search without merging fills a queue.

use std::sync::Arc;

use fencepost_language::program::{Link, Program};
use fencepost_semantics::interpreter::cutoff::Cutoff;

use super::Checked;
use crate::engine::Task;
use crate::failure::Failure;
use crate::findings::{Bound, Findings, Stop};
use crate::limits::Limits;

/// The zones that a repeated search may use. Their number grows exponentially with the messages in flight.
const BUDGET: usize = 20_000;

/// The bound that the search has assumed, if it has left out executions.
pub(crate) fn bound(program: &Program, findings: &Findings) -> Option<Bound> {
    let is_cut = findings.cutoffs.contains(&Cutoff::InFlightBound);
    let network = &program.network;
    let is_stated =
        |link: &Link| (network.delay(link.service)).is_some_and(|delay| delay.under_way.is_some());
    let assumed =
        (network.links.iter()).filter(|link| is_cut && link.is_bounded && !is_stated(link));
    let rooms = assumed.map(|link| link.room);
    let (least, most) = rooms.clone().min().zip(rooms.max())?;
    let capacity = match least == most {
        true => most.to_string(),
        false => format!("{least} to {most}"),
    };
    Some(Bound::Other(format!(
        "at most {capacity} messages in flight from a thread to a server"
    )))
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
        let next = search(&task, &limits)?;
        if next.findings.limit().is_some() {
            // A new counterexample counts even if the search is incomplete.
            let mut violated = next.findings.violations.keys();
            if violated.any(|id| !checked.findings.violations.contains_key(id)) {
                checked.earlier = vec![next];
            }
            break;
        }
        checked = next;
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
    program.timing.is_some()
        && bound(program, findings).is_some()
        && findings.stop == Stop::Complete
        && findings.statistics.states < BUDGET
        && findings
            .asked
            .iter()
            .any(|it| !findings.violations.contains_key(&it))
}
