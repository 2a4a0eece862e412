//! Looks for violations in concrete mode, by bounded exhaustive search and by random walks.

use std::collections::{BTreeMap, HashMap};
use std::sync::Arc;

use fencepost_language::program::Program;
use fencepost_search::{Fast, Findings, Limits};
use fencepost_semantics::interpreter::Event;
use fencepost_semantics::interpreter::concrete::Execution;
use fencepost_semantics::property::{CheckId, CheckSet, Property};
use fencepost_test_support::rng::Rng;

use super::{check_program, confirm_all};
use crate::violations;

/// How much concrete exploration one program gets.
#[derive(Clone, Copy)]
pub(super) struct Effort {
    /// Programs with more abstract states are not compared.
    pub(super) states: usize,
    /// The exhaustive search goes to the greatest depth at which there are at most so many executions.
    pub(super) executions: usize,
    pub(super) walks: u64,
    pub(super) length: usize,
}

struct Found {
    checks: Vec<CheckId>,
    /// A concrete execution for each of them that was found violated.
    violations: BTreeMap<CheckId, String>,
}

/// The selected property, or else `leaked-lock`, if it applies.
fn further(program: &Program) -> CheckSet {
    let check = CheckId::selected_in(program).unwrap_or(CheckId::LeakedLock);
    CheckSet::from_iter([check]).filter(|it| it.id(program).not_asked(program).is_none())
}

/// What the oracle judges.
fn judged(program: &Program) -> CheckSet {
    CheckSet::from_iter(Property::ALL).union(further(program))
}

/// The properties that a check asks of a program.
pub(super) fn asked(program: &Program) -> CheckSet {
    Property::ALL
        .into_iter()
        .filter(|it| it.not_asked(program).is_none())
        .collect()
}

/// Searches a program and compares every verdict with the oracle. `None` if it is too large or has an error.
pub(super) fn compare(program: &Arc<Program>, effort: Effort) -> Result<Option<Findings>, String> {
    let limits = Limits {
        states: Some(effort.states),
        ..Limits::default()
    };
    let (findings, program) = match check_program(
        &Fast::default(),
        program,
        asked(program).union(further(program)),
        &limits,
    ) {
        Ok(found) => found,
        Err(failure) if failure.cause == fencepost_search::Cause::Model => return Ok(None),
        Err(failure) => return Err(failure.message),
    };
    confirm_all(&program, &findings)?;
    // A property that is not asked must be impossible to violate.
    let claimed = Findings {
        unviolated: judged(&program),
        ..findings.clone()
    };
    if findings.limit().is_some() {
        return Ok(None);
    }
    let can_write = Property::WorkDone
        .not_asked(&program)
        .is_none_or(|why| !why.contains("write") && !why.contains("data"));
    for (property, execution) in concrete_violations(&program, effort) {
        // Not asked: `unlocked-write` if the lock is never granted, `work-done` if nobody can write.
        let is_trivial = (property == Property::UnlockedWrite.into()
            || property == Property::WorkDone.into() && !can_write)
            && !findings.asked.contains(property);
        if claimed.verdict(property, &[]).is_proof() && !is_trivial {
            return Err(format!(
                "{} is violated concretely\n{execution}",
                property.id(&program)
            ));
        }
    }
    Ok(Some(findings))
}

/// Stays within the counter bounds of the program, which its verdicts print.
pub(super) fn concrete_violations(program: &Program, effort: Effort) -> BTreeMap<CheckId, String> {
    let checks = Vec::from_iter(judged(program).iter());
    let mut found = Found {
        checks,
        violations: BTreeMap::new(),
    };
    let exact = program.without_merged_notices();
    let mut execution = Execution::within_counter_bounds(exact.as_ref().unwrap_or(program));
    for depth in (4..effort.length).step_by(4) {
        if !all_executions(
            &mut execution,
            depth,
            &mut { effort.executions },
            &mut found,
        ) {
            break;
        }
    }
    let mut ranked = execution.program().clone();
    for (at, class) in ranked.classes.iter_mut_enumerated() {
        class.ranks = program.classes.get(at).is_none_or(|it| it.ranks);
    }
    for seed in 0..effort.walks {
        execution.steps.clear();
        walk(
            &mut execution,
            &ranked,
            &mut Rng::new(seed),
            effort.length,
            &mut found,
        );
    }
    found.violations
}

fn judge(execution: &Execution, loop_from: Option<usize>, found: &mut Found) {
    for property in violations(execution, &found.checks, loop_from).into_keys() {
        found.violations.entry(property).or_insert_with(|| {
            let steps = execution
                .steps
                .iter()
                .enumerate()
                .map(|(at, step)| format!("{at} {:?} {:?}\n", step.event, step.seen));
            format!("{}loop from {loop_from:?}", steps.collect::<String>())
        });
    }
}

/// Judges every execution of a length, and returns whether the budget sufficed.
fn all_executions(
    execution: &mut Execution,
    depth: usize,
    budget: &mut usize,
    found: &mut Found,
) -> bool {
    if execution.steps.len() == depth {
        judge(execution, None, found);
        *budget -= 1;
        return *budget > 0;
    }
    execution.events().iter().all(|event| {
        execution.push(event).is_err() || {
            let is_complete = all_executions(execution, depth, budget, found);
            execution.steps.pop();
            is_complete
        }
    })
}

/// One random walk. Where it returns to a state, up to the renaming that `ranked` allows, the loop is judged too.
fn walk(
    execution: &mut Execution,
    ranked: &Program,
    dice: &mut Rng,
    length: usize,
    found: &mut Found,
) {
    // Faults and recoveries are rare in some walks, so that budgets last and pauses are long.
    let rarity = dice.one(&[2, 6, 20]);
    let mut visited = HashMap::new();
    let mut loops = 6;
    while execution.steps.len() < length {
        let events = execution.events();
        if events.is_empty() {
            break;
        }
        loop {
            let event = dice.one(&events);
            if execution.push(&event).is_err() {
                return judge(execution, None, found);
            }
            let is_rare = execution.steps.last().unwrap().faults > 0
                || matches!(
                    event,
                    Event::Resume(_) | Event::Recover { .. } | Event::Heal
                );
            if !is_rare || dice.once_in(rarity) {
                break;
            }
            execution.steps.pop();
        }
        let last = execution.steps.last().unwrap();
        if last.faults > 0 {
            visited.clear();
        }
        if last.event.duration() > 0 {
            let mut state = last.after.clone();
            state.rename(ranked, &mut [], &[]);
            if let Some(from) = visited.insert(state, execution.steps.len())
                && loops > 0
                && dice.once_in(4)
            {
                loops -= 1;
                judge_loop(execution, from, found);
            }
        }
    }
    judge(execution, None, found);
}

/// Repeats a loop until every lease from before it has expired, and judges the round after that.
fn judge_loop(execution: &mut Execution, from: usize, found: &mut Found) {
    let length = execution.steps.len();
    let events: Vec<Event> = execution.steps[from..]
        .iter()
        .map(|step| step.event.clone())
        .collect();
    let leases = execution
        .steps
        .iter()
        .flat_map(|step| &step.seen)
        .filter_map(|seen| match seen {
            fencepost_semantics::interpreter::Observation::Granted { lease, .. } => *lease,
            _ => None,
        });
    let longest = crate::History::of(execution).duration(leases.max().unwrap_or(0));
    let rounds =
        usize::try_from(longest / events.iter().map(Event::duration).sum::<u64>() + 2).unwrap();
    if rounds > 1_000 {
        return;
    }
    let mut repeated = events.iter().cycle().take(rounds * events.len());
    if repeated.all(|event| execution.allows(event) && execution.push(event).is_ok()) {
        judge(execution, Some(execution.steps.len() - events.len()), found);
    }
    execution.steps.truncate(length);
}
