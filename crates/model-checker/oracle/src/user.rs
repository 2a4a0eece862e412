//! User properties as formulas over the sequence of concrete states, in absolute time.
//!
//! Only the evaluation of an expression is shared with the monitor.

use fencepost_language::program::Machine;
use fencepost_language::program::properties::{Condition, Ghost, PropertyKind};
use fencepost_semantics::interpreter::Observation;
use fencepost_semantics::interpreter::concrete::Execution;
use fencepost_semantics::interpreter::signal::Signal;

use super::history::{History, Position, What};

/// Whether an execution violates the selected user property, or reaches the selected goal.
/// `fair_loop` is the first step of a fair loop at its end.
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
    let positions = [&[0], &history.ends[..]].concat();
    // By state and instance. Empty before the initial values are chosen, and where it is undefined.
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
        return condition.contains(&vec![property.kind == PropertyKind::Reachable]);
    };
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
