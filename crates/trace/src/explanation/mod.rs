//! Explains a counterexample: the steps of its slice in order, then why they violate the property.
//!
//! The steps are worded by `narrate`, as in the timeline, and the conclusion restates the oracle's witness.

mod conclusion;
mod user;

use std::collections::BTreeMap;

use fencepost_language::program::{Pc, ThreadId};
use fencepost_oracle::Witness;
use fencepost_semantics::interpreter::journal::Scope;
use fencepost_semantics::property::Property;

use crate::episodes::MIN_REPEATS;
use crate::narrate::Narration;
use crate::slice::{Criteria, Slice, awaited};
use crate::timeline::cell::{NBSP, assignment};
use crate::witness::witness;
use crate::{Trace, changes, phrase, time, variables};

/// Explains in one paragraph how the trace violates the property.
#[must_use]
pub fn explain(trace: &Trace, property: Property) -> String {
    if let Some(evidence) = trace.evidence() {
        return user::explain(trace, &evidence);
    }
    let name = trace.property_name(property);
    match witness(trace, property) {
        Ok(witness) => {
            let slice = Slice::from(trace, Criteria::of_witness(trace, property, &witness));
            narrative(trace, &slice) + &blocked_threads(trace) + &conclusion::of(trace, &witness)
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
        Some(Witness::StuckLock(it) | Witness::LeakedLock(it) | Witness::NoWorkDone(it)) => {
            it.unmarked
        }
        _ => Vec::new(),
    }
}

/// Tells the causes in a slice. Each instant gets one sentence, followed by a space.
fn narrative(trace: &Trace, slice: &Slice) -> String {
    let (program, mut clauses) = (trace.program(), Vec::new());
    for (position, count) in without_repeats(trace, slice) {
        let narration = Narration::of(trace, position);
        let step = &trace.steps[position];
        let mut own = narration.clauses;
        if (narration.is_quiet || narration.row.is_empty()) && !slice.witness.contains(&position) {
            own.clear();
        }
        let actor = match step.thread() {
            Some(thread) => Some(phrase::thread(program, thread)),
            None => step.client(program).map(|it| phrase::name(program, it)),
        };
        let clause = |verb: &str, values: Vec<String>| {
            let actor = actor.as_ref().filter(|_| !values.is_empty())?;
            Some(format!("{actor} {verb} {}", values.join(", ")))
        };
        if narration.is_quiet && slice.is_test(position) {
            let inputs = changes::inputs(trace, position).into_iter();
            let inputs = inputs.map(|(name, value)| assignment(&name, &value));
            own.extend(clause("finds", inputs.collect()));
        }
        own.extend(slice.guarded_changes(trace, position));
        own.extend(clause("sets", slice.assignments(trace, &narration.row)));
        if let Some(last) = own.last_mut() {
            *last += &count;
        }
        clauses.extend(own.into_iter().map(|it| (step.seen_at(), it)));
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

/// A sentence for each thread that stands at a `wait until` throughout the loop.
fn blocked_threads(trace: &Trace) -> String {
    let program = trace.program();
    let sentence = |thread: ThreadId| {
        let from = trace.loop_from?;
        let (now, mut values) = (trace.before(from), Vec::new());
        for location in awaited(program, now, thread) {
            let variable = changes::declaration(program, &location);
            if let (Scope::State(owner), true) = (location.scope, variables::is_declared(variable))
            {
                let value = &now.node.state.of(owner)[usize::from(location.variable)];
                let entries = variables::entries(trace, now, variable, value).into_iter();
                values.extend(entries.map(|(name, value)| format!("{name} = {value}")));
            }
        }
        let moves = trace.steps[from..]
            .iter()
            .any(|it| it.thread() == Some(thread));
        let is_blocked = !moves && variables::pause_left(program, now, thread).is_none();
        let (name, values) = (phrase::thread(program, thread), values.join(", "));
        (is_blocked && !values.is_empty())
            .then(|| format!("{name} stays at a `wait until` for ever, with {values}. "))
    };
    (0..)
        .take(program.threads.len())
        .filter_map(sentence)
        .collect()
}

/// The steps to tell, each with a suffix that counts the similar steps for which it stands.
fn without_repeats(trace: &Trace, slice: &Slice) -> BTreeMap<usize, String> {
    let is_timed = trace.program().timing.is_some();
    let (mut single, others): (Vec<usize>, Vec<usize>) = slice.causes.iter().partition(|it| {
        let step = &trace.steps[**it];
        slice.witness.contains(it) || !is_timed && (step.faults > 0 || step.lines.is_empty())
    });
    let mut described = BTreeMap::new();
    for mut class in trace.similar(others.into_iter()) {
        if class.len() >= MIN_REPEATS {
            // Later steps usually depend on the last one, unless they are faults.
            let count = class.len() - usize::from(trace.steps[class[0]].faults == 0);
            let until = time::instant(trace.program(), trace.steps[class[count - 1]].seen_at());
            described.insert(
                class[0],
                format!(
                    " (the first of {} times, until {until})",
                    trace.occurrences(&class[..count])
                ),
            );
            class.drain(..count);
        }
        single.extend(class);
    }
    described.extend(single.into_iter().map(|it| (it, String::new())));
    described
}
