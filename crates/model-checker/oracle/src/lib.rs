//! The oracle: every property as a predicate over a complete concrete history.
//!
//! It shares no code with the monitors of [`fencepost_semantics::property`] and uses none of the search's abstractions. Every
//! counterexample is confirmed here before it is reported, and tests look for executions that contradict a proof.
//!
//! A *history* is the record of everything that happens in one execution, with actual values and times. A *counterexample* is an
//! execution that the search has found to violate a property. A *witness* has the events that make up the violation. A
//! counterexample to a liveness property, such as `stuck-lock`, ends in a *loop* of steps that can repeat for ever.

mod agents;
mod data;
mod decisions;
mod grants;
mod history;
mod leases;
mod progress;
mod releases;
mod rivals;
#[cfg(test)]
mod tests;
mod user;
mod versions;
mod witness;
mod work;

use std::collections::BTreeMap;
use std::sync::Arc;

use fencepost_document::collections::IntoTree;
use fencepost_language::program::Program;
use fencepost_semantics::choice::Choice;
use fencepost_semantics::interpreter::concrete::{Execution, Step};
use fencepost_semantics::interpreter::{Event, Observation, Product};
use fencepost_semantics::property::{CheckId, CheckSet, Property};

use grants::Grants;
use history::History;
use progress::Cycle;
pub use witness::{Action, Claim, Conflict, Contention, OutdatedUse, Starvation, Witness};

/// Returns a witness for each property in `asked` that the execution violates. With `loop_from`, the steps from that index on
/// repeat for ever.
fn violations<Key: Copy + Ord + Into<CheckId>>(
    execution: &Execution,
    asked: &[Key],
    loop_from: Option<usize>,
) -> BTreeMap<Key, Witness> {
    let history = &History::of(execution);
    let grants = &Grants::of(history);
    let cycle = loop_from.and_then(|from| Cycle::fair(history, grants, &execution.steps, from));
    let built_in = |property: Property| match property {
        Property::DoubleGrant | Property::TokenOrder | Property::BeliefWithoutEnd
            if history.program.sharing.is_implicit() =>
        {
            None
        }
        Property::GrantOverlap => grants.leases.leases_overlap(),
        Property::DoubleGrant => grants.leases.quorums_overlap(),
        Property::TokenOrder => grants.tokens_out_of_order(),
        Property::ForeignRelease => grants.foreign_release.clone(),
        Property::BeliefOverlap => history
            .beliefs_overlap()
            .or_else(|| history.threads_overlap()),
        Property::StaleOverwrite => data::stale_overwrite(history, grants),
        Property::LostUpdate => versions::lost_update(history),
        Property::StaleRead => versions::stale_read(history),
        Property::DuplicateEffect => data::duplicate_effect(history),
        Property::StaleDecision => decisions::stale_decisions(history)
            .into_iter()
            .next()
            .map(|(_, witness)| witness),
        Property::FalseRejection => data::false_rejection(history, grants),
        Property::UnlockedWrite => data::unlocked_write(history, grants),
        Property::BeliefWithoutEnd => cycle.as_ref().and_then(Cycle::belief_without_end),
        Property::StuckLock => cycle.as_ref().and_then(Cycle::stuck_lock),
        Property::WorkDone => cycle.as_ref().and_then(Cycle::no_work_done),
    };
    let witness = |check: CheckId| match check {
        CheckId::BuiltIn(property) => built_in(property),
        CheckId::LeakedLock => cycle.as_ref().and_then(Cycle::leaked_lock),
        CheckId::Starvation => cycle.as_ref().and_then(Cycle::starvation),
        CheckId::UserSafety | CheckId::UserLiveness => {
            user::is_violated(execution, history, loop_from.filter(|_| cycle.is_some()))
                .then_some(Witness::UserProperty)
        }
    };
    asked
        .iter()
        .filter_map(|&it| Some((it, witness(it.into())?)))
        .into_map()
}

/// Replays a counterexample concretely and checks that it violates the property.
///
/// `choices` has the index of each transition among those of its state. With `loop_from`, the rest repeats for ever.
///
/// # Errors
/// If it is not confirmed, which is a defect of the checker.
pub fn confirm(
    program: &Arc<Program>,
    check: impl Into<CheckId>,
    choices: &[Choice],
    loop_from: Option<usize>,
) -> Result<(), String> {
    let events = events_of(program, choices, loop_from)?;
    witness(program, check, events, loop_from).map(drop)
}

/// Replays events concretely and returns the witness of their violation of the property.
///
/// # Errors
/// If the events cannot be replayed or do not violate the property.
pub fn witness(
    program: &Program,
    check: impl Into<CheckId>,
    mut events: Vec<Event>,
    loop_from: Option<usize>,
) -> Result<Witness, String> {
    // The loop is judged in its second round, so that it is known to be repeatable with concrete values.
    let second_round = loop_from.map(|_| events.len());
    events.extend_from_within(loop_from.unwrap_or(events.len())..);
    let mut execution = Execution::new(program);
    for (number, event) in (1..).zip(&events) {
        fencepost_memory::checkpoint();
        let position = execution.steps.len();
        for part in event.unfolded(program) {
            if !execution.allows(&part) {
                return Err(format!("step {number} is not enabled"));
            }
            execution.push(&part).map_err(|error| error.message)?;
            if part != *event {
                fold_tick(&mut execution.steps, position, event)?;
            }
        }
    }
    violations(&execution, &[check.into()], second_round)
        .into_values()
        .next()
        .ok_or_else(|| "the history does not violate the property".to_owned())
}

/// A `delay` event stands for several ticks in which nothing happens, and is replayed one tick at a time. This merges the tick that
/// was just executed into the single step at `position`, which stands for the whole delay. Fails if anything happened in the tick.
fn fold_tick(steps: &mut Vec<Step>, position: usize, delay: &Event) -> Result<(), String> {
    let mut tick = steps.pop().expect("the tick has been executed");
    if tick.seen != [Observation::Ticked] || !tick.signals.is_empty() {
        return Err(format!("step {} is not idle", position + 1));
    }
    (tick.event, tick.seen) = (delay.clone(), Vec::new());
    steps.truncate(position);
    steps.push(tick);
    Ok(())
}

/// The events that the choices of a counterexample stand for.
fn events_of(
    program: &Arc<Program>,
    choices: &[Choice],
    loop_from: Option<usize>,
) -> Result<Vec<Event>, String> {
    let checked = Product::new(program, CheckSet::EMPTY);
    let (mut node, mut entry, mut events) = (checked.initial(), None, Vec::new());
    for (at, choice) in choices.iter().enumerate() {
        if loop_from == Some(at) {
            entry = Some(node.state.clone());
        }
        let event = checked.event(&node, *choice);
        let event = event.ok_or_else(|| format!("step {} does not exist", at + 1))?;
        if event
            .as_repetition()
            .is_some_and(|it| !checked.ends_with_round(&events, it))
        {
            return Err(format!("step {} has no round to repeat", at + 1));
        }
        node = checked.step(&node, &event).map_err(|error| error.message)?;
        events.push(event);
    }
    if entry.is_none_or(|entry| entry == node.state) {
        Ok(events)
    } else {
        Err("the loop does not return to its first state".to_owned())
    }
}

impl<'a> History<'a> {
    fn of(execution: &'a Execution) -> History<'a> {
        let mut history = History::without_work(execution);
        history.work = history.intervals_of_work();
        history
    }
}
