//! Finds out how many messages a program keeps in flight, if its model does not set that number with `under-way`.
//!
//! A *link* is a connection with room for a fixed number of messages. The links start small. A search that never fills a link is exact.
//! A search that fills a link has left out executions (a *cutoff*), so it proves nothing, and is repeated with larger links, within a
//! limit.
//!
//! The queues of *notices*, which are notifications from a server to a client, are treated in a similar way. To *merge* notices is to
//! drop a notice when its queue is full. In a *timed* program, which has real durations instead of ticks, notices are merged only if a
//! search without merging fills a queue.

use std::sync::Arc;

use fencepost_semantics::interpreter::cutoff::Cutoff;
use fencepost_semantics::property::CheckSet;

use super::Checked;
use crate::engine::Task;
use crate::failure::Failure;
use crate::hints::STATES_PER_ZONE;
use crate::limits::{Limit, Limits};

/// The number of states that any repeated search may use. A repeated search needs a limit, because the number of states grows
/// exponentially with the number of messages in flight.
const LEAST_STATES: usize = 1 << 20;

/// After a large search, the next may be this many times as large.
const GROWTH: usize = 8;

/// Runs `search`, and repeats it with larger links while a full link prevents a verdict.
pub(super) fn with_enough_room(
    task: &Task,
    limits: &Limits,
    search: impl Fn(&Task, &Limits) -> Result<Checked, Failure>,
) -> Result<Checked, Failure> {
    let limits = limits.begun();
    let (mut task, mut checked) = match without_merging(task, &limits, &search) {
        Some(exact) => exact,
        None => (task.clone(), search(task, &limits)?),
    };
    while is_worth_repeating(&checked)
        && let Some(larger) = task.program.with_larger_links()
    {
        task.program = Arc::new(larger);
        let own = for_repetition(&checked, &limits);
        let next = search(&task, &own)?;
        match next.findings.limit() {
            None => checked = next,
            // Only the caller's limits are reported. If the repetition has reached its own limit, the full link remains the reason why
            // the verdicts are unknown.
            Some(Limit::States(_)) if own.states != limits.states => {
                return Ok(with_counterexamples(checked, next));
            }
            Some(_) => return Ok(with_counterexamples(next, checked)),
        }
    }
    Ok(checked)
}

/// Adds the counterexamples of another search. They count even if that search is incomplete or has filled a link.
fn with_counterexamples(mut checked: Checked, mut other: Checked) -> Checked {
    let known = violated(&checked);
    let earlier = std::mem::take(&mut other.earlier);
    for mut part in earlier.into_iter().chain([other]) {
        let violations = &mut part.findings.violations;
        violations.retain(|id, _| !known.contains(*id));
        if !violations.is_empty() {
            checked.earlier.push(part);
        }
    }
    checked
}

/// Returns the limits for the next repetition. A timed search counts zones, which cost more than states, so its minimum is lower.
fn for_repetition(last: &Checked, limits: &Limits) -> Limits {
    let weight = if last.program.timing.is_some() {
        STATES_PER_ZONE
    } else {
        1
    };
    let own = (last.findings.statistics.states.saturating_mul(GROWTH)).max(LEAST_STATES / weight);
    let most = limits.spent.states.saturating_add(own);
    Limits {
        states: Some(limits.states.map_or(most, |given| given.min(most))),
        ..limits.clone()
    }
}

fn violated(checked: &Checked) -> CheckSet {
    let all = [checked].into_iter().chain(&checked.earlier);
    all.flat_map(|part| part.findings.violations.keys().copied())
        .collect()
}

/// Searches a timed program without merged notices, and returns `None` if it needs them. An exact search makes the search with repeated
/// handlers (see `approximations.rs`) unnecessary, which can fill every link. After an error, the result is also `None`, so that the
/// error is reported by a search whose path replays in the caller's program.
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

fn is_worth_repeating(checked: &Checked) -> bool {
    let (findings, violated) = (&checked.findings, violated(checked));
    findings.cutoffs.contains(&Cutoff::FullLink)
        && findings.limit().is_none()
        && findings.asked.iter().any(|id| !violated.contains(id))
}
