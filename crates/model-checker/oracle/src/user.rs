//! Decides whether one concrete execution violates a property that the user has written. The property is evaluated as a formula
//! over the sequence of states, in absolute time. This confirms the result of the search independently: only the evaluation of an
//! expression is shared with the search's monitor.
//!
//! An *invariant* must hold in every state, and a *goal* must be reachable. A *response* property says that whenever its
//! *trigger* holds, its condition must hold then or later, optionally `within` some time. A property has one *instance* for each
//! value of its `for-each`. A *position* is an index into the records of the execution's history. A *history variable* (`Ghost`)
//! is computed from those records.

use fencepost_language::program::Machine;
use fencepost_language::program::properties::{Condition, Ghost, PropertyKind};
use fencepost_semantics::interpreter::Observation;
use fencepost_semantics::interpreter::concrete::Execution;
use fencepost_semantics::interpreter::signal::Signal;

use super::history::{History, Position, What};

/// Whether an execution violates the selected user property, or reaches the selected goal. If no property is selected, the result
/// is whether an `assert` fails. `fair_loop` is the first step of a fair loop at the end of the execution, which repeats forever.
pub(super) fn is_violated(
    execution: &Execution,
    history: &History<'_>,
    fair_loop: Option<usize>,
) -> bool {
    let Some(property) = history.program.selected_property() else {
        return history
            .records
            .iter()
            .any(|it| matches!(it.what, What::Signal(Signal::AssertionFailed(..))));
    };
    // The position of each state: the start, and then the end of each step.
    let positions = [&[0], &history.ends[..]].concat();
    // The values of a condition, indexed by state and then by instance. A state's row is empty before the initial values are
    // chosen, and if the condition is undefined in that state.
    let table = |condition: &Condition| -> Vec<Vec<bool>> {
        execution
            .states()
            .zip(&positions)
            .map(|(state, at)| {
                let values =
                    state.satisfies(history.program, condition, &|it| is_set(history, it, *at));
                values.ok().filter(|_| state.has_begun).unwrap_or_default()
            })
            .collect()
    };
    let condition = table(&property.condition);
    let (PropertyKind::Response(within), Some(trigger)) = (property.kind, &property.trigger) else {
        // Look for a state in which a goal is true, or in which an invariant is false.
        return condition.contains(&vec![property.kind == PropertyKind::Reachable]);
    };
    // Whether the condition stays false after a trigger in this state. With a deadline, the execution must last beyond the
    // deadline. Without a deadline, the condition must also be false in the whole loop.
    let is_unanswered = |state: usize, instance: usize| {
        let is_false = |state: usize| condition[state].get(instance) == Some(&false);
        match within {
            Some(ticks) => {
                let deadline = history.tick(positions[state]) + history.duration(ticks);
                let mut in_time = (state..positions.len())
                    .take_while(|it| history.tick(positions[*it]) <= deadline);
                history.now > deadline && in_time.all(is_false)
            }
            None => fair_loop.is_some_and(|from| (state.min(from)..positions.len()).all(is_false)),
        }
    };
    table(trigger)
        .iter()
        .enumerate()
        .any(|(state, values)| (0..values.len()).any(|it| values[it] && is_unanswered(state, it)))
}

/// The value of a history variable just before a position.
fn is_set(history: &History<'_>, ghost: &Ghost, at: Position) -> bool {
    match ghost {
        Ghost::Holds(client, lock) => history.believes(*client, *lock, at),
        // A thread is at the label that it has last entered, unless it has left the label or its node has crashed or restarted
        // since.
        Ghost::At(thread, label) => {
            let node = Machine::Node(history.program.node_of(*thread));
            let latest = history.records[..at]
                .iter()
                .rev()
                .find_map(|record| match record.what {
                    What::Signal(Signal::Label(it, entered)) if it == thread => {
                        Some(entered.as_ref())
                    }
                    What::Seen(Observation::Crashed(it) | Observation::Restarted(it))
                        if *it == node =>
                    {
                        Some(None)
                    }
                    _ => None,
                });
            latest.flatten() == Some(label)
        }
    }
}
