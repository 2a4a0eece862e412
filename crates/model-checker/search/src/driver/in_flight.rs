//! Finds out how many messages a program keeps in flight, where its model sets no `under-way`.
//!
//! Its links start small. A search that never fills one is exact. One that does proves nothing, and is repeated with
//! larger links, within a limit.
//!
//! Likewise, the notices of a timed program are merged only if a search without merging fills a queue.

use std::sync::Arc;

use fencepost_semantics::interpreter::cutoff::Cutoff;
use fencepost_semantics::property::CheckSet;

use super::Checked;
use crate::engine::Task;
use crate::failure::Failure;
use crate::hints::STATES_PER_ZONE;
use crate::limits::{Limit, Limits};

/// The states that any repeated search may use. It needs a limit, because they grow exponentially with the messages in flight.
const LEAST_STATES: usize = 1 << 20;

/// After a large search, the next may be this many times as large.
const GROWTH: usize = 8;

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
            // Only the caller's limits are reported. After its own, the full link is why the verdicts are unknown.
            Some(Limit::States(_)) if own.states != limits.states => {
                return Ok(with_counterexamples(checked, next));
            }
            Some(_) => return Ok(with_counterexamples(next, checked)),
        }
    }
    Ok(checked)
}

/// Adds those of another search, which count even if it is incomplete or has filled a link.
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

fn is_worth_repeating(checked: &Checked) -> bool {
    let (findings, violated) = (&checked.findings, violated(checked));
    findings.cutoffs.contains(&Cutoff::FullLink)
        && findings.limit().is_none()
        && findings.asked.iter().any(|id| !violated.contains(id))
}
