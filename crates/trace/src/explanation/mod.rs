//! Explains a counterexample: the relevant steps in order, then why they violate the property.
//!
//! The steps are worded by `narrate`, as in the timeline, and the conclusion restates the oracle's witness. Nothing
//! here infers a cause.

mod conclusion;
mod user;

use std::collections::{BTreeMap, BTreeSet};

use fencepost_language::program::{ClientId, Pc, ThreadId};
use fencepost_oracle::Witness;
use fencepost_semantics::interpreter::{Event, Observation};
use fencepost_semantics::property::Property;

use crate::episodes::MIN_REPEATS;
use crate::narrate::Narration;
use crate::timeline::cell::NBSP;
use crate::{Trace, phrase, queries, time};

/// Explains in one paragraph how the trace violates the property.
#[must_use]
pub fn explain(trace: &Trace, property: Property) -> String {
    if let Some(evidence) = trace.evidence() {
        return user::explain(trace, &evidence);
    }
    let name = trace.property_name(property);
    match witness(trace, property) {
        Ok(witness) => {
            let length = length(trace, property);
            let mut steps = witness.steps();
            steps.extend(context(trace, length, &witness));
            narrative(trace, length, &steps) + &conclusion::of(trace, &witness)
        }
        Err(why) if trace.violation(property).is_some() => {
            format!("Concrete replay does not confirm the violation of {name}: {why}.")
        }
        Err(_) => format!("Nothing in this trace violates {name}."),
    }
}

/// In a counterexample to progress, the threads of the holders that lack only a mark, each with the instruction at
/// which it stays or the last one of the loop that it repeats.
#[must_use]
pub fn unmarked_holders(trace: &Trace, property: Property) -> Vec<(ThreadId, Pc)> {
    match trace.loop_from.and_then(|_| witness(trace, property).ok()) {
        Some(Witness::StuckLock(it) | Witness::NoWorkDone(it)) => it.unmarked,
        _ => Vec::new(),
    }
}

/// The oracle's witness of the first violation.
pub(crate) fn witness(trace: &Trace, property: Property) -> Result<Witness, String> {
    let events = trace.steps[..length(trace, property)]
        .iter()
        .map(|it| it.event.clone());
    let loop_from = trace
        .loop_from
        .filter(|_| trace.violation(property).is_none());
    let witness =
        fencepost_oracle::witness(trace.program(), property, events.collect(), loop_from)?;
    match witness
        .steps()
        .last()
        .is_none_or(|last| *last < trace.steps.len())
    {
        true => Ok(witness),
        false => Err("it needs a second round of the loop".to_string()),
    }
}

/// The number of steps up to the first violation of a safety property; otherwise all.
fn length(trace: &Trace, property: Property) -> usize {
    trace
        .violation(property)
        .map_or(trace.steps.len(), |it| it + 1)
}

/// Tells the chosen steps among the first `length`, with the initial choices, the start and end of every fault, and
/// what a partition drops. Each instant gets one sentence, followed by a space.
fn narrative(trace: &Trace, length: usize, chosen: &BTreeSet<usize>) -> String {
    let ends_fault = |it: &Observation| {
        matches!(
            it,
            Observation::Resumed(_) | Observation::Restarted(_) | Observation::Rejoined(_)
        )
    };
    let described = (0..length).filter(|position| {
        let step = &trace.steps[*position];
        let is_partitioned = trace.before(*position).node.state.partition.is_some();
        chosen.contains(position)
            || step.faults > 0
            || step.seen.iter().any(ends_fault)
            || matches!(step.event, Event::Begin { .. })
            || is_partitioned && Narration::of(trace, *position).has_loss
    });
    let mut clauses = Vec::new();
    for (position, count) in without_repeats(trace, described) {
        let mut own = Narration::of(trace, position).clauses;
        if let Some(last) = own.last_mut() {
            *last += &count;
        }
        clauses.extend(
            own.into_iter()
                .map(|it| (trace.steps[position].seen_at(), it)),
        );
    }
    let sentence = |clauses: &[(u64, String)]| {
        let texts: Vec<_> = clauses.iter().map(|it| it.1.replace(NBSP, " ")).collect();
        format!(
            "At {}, {}. ",
            time::instant(trace.program(), clauses[0].0),
            phrase::listed(&texts)
        )
    };
    clauses
        .chunk_by(|one, next| one.0 == next.0)
        .map(sentence)
        .collect()
}

/// The steps to tell, each with a suffix that counts the similar steps for which it stands in a timed trace.
fn without_repeats(trace: &Trace, steps: impl Iterator<Item = usize>) -> BTreeMap<usize, String> {
    let mut described = BTreeMap::new();
    for mut class in trace.similar(steps) {
        if trace.program().timing.is_some() && class.len() >= MIN_REPEATS {
            // The conclusion usually refers to the last one, unless they are faults.
            let count = class.len() - usize::from(trace.steps[class[0]].faults == 0);
            let until = time::instant(trace.program(), trace.steps[class[count - 1]].seen_at());
            described.insert(
                class[0],
                format!(" (the first of {count} times, until {until})"),
            );
            class.drain(..count);
        }
        described.extend(class.into_iter().map(|it| (it, String::new())));
    }
    described
}

/// The steps in which the witness's clients gain, lose or check a lock, from their last grants before the witness.
/// Where progress stops, also every client's last step.
fn context(trace: &Trace, length: usize, witness: &Witness) -> Vec<usize> {
    let program = trace.program();
    let mut clients: BTreeSet<ClientId> = witness.claims().iter().map(|it| it.client).collect();
    clients.extend(witness.actions().iter().map(|it| it.client));
    let mut steps = Vec::new();
    if let Witness::StuckLock(it) | Witness::NoWorkDone(it) = witness {
        clients.extend(&it.waiters);
        let last_step = |client| {
            trace
                .steps
                .iter()
                .rposition(|it| it.is_step_of(program, client))
        };
        steps.extend(trace.client_ids().filter_map(last_step));
    }
    if let Witness::Starvation(it) = witness {
        clients.extend(it.winners.iter().map(|winner| winner.0));
        steps.extend(
            trace
                .steps
                .iter()
                .rposition(|step| step.is_step_of(program, it.client)),
        );
    }
    let first = witness.steps().first().copied().unwrap_or(0);
    let last_grant = |client: &ClientId| {
        trace
            .grants()
            .filter(|it| it.client == *client && it.step <= first)
            .last()
    };
    let from = clients
        .iter()
        .filter_map(last_grant)
        .map(|it| it.step)
        .min()
        .unwrap_or(0);
    let is_about_beliefs = matches!(
        witness,
        Witness::BeliefOverlap(_) | Witness::BeliefWithoutEnd(_) | Witness::UnlockedWrite(..)
    );
    let is_refusal = |it: &Observation| matches!(it, Observation::WriteRefused(..));
    let concerns = |position: usize, client: ClientId| {
        let (before, step) = (trace.before(position), &trace.steps[position]);
        let holds = |now, lock| queries::holders(program, now, lock).contains(&client);
        (0..)
            .take(program.locks.len())
            .any(|lock| holds(before, lock) != holds(&step.after, lock))
            || matches!(witness, Witness::NoWorkDone(_)) && step.seen.iter().any(is_refusal)
            || is_about_beliefs
                && before.believes[usize::from(client)] != step.after.believes[usize::from(client)]
            || step.is_step_of(program, client) && Narration::of(trace, position).is_check
    };
    steps.extend(
        (from..length).filter(|position| clients.iter().any(|it| concerns(*position, *it))),
    );
    steps
}
