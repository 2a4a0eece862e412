//! Decides which properties are checked together in one search.
//!
//! A *monitor* is the state that is added to the model to detect the violations of a property, and
//! its *slots* are its variables. Each further slot can multiply the number of states, so
//! properties are grouped by the slots that they need. A *lasso* is the counterexample to a
//! liveness property: a path that ends in a cycle, or *loop*. An *acceptance condition* describes
//! the cycles that violate a property. With *client symmetry*, states that differ only in the names
//! of clients are stored once.

use std::cmp::Reverse;
use std::sync::Arc;

use fencepost_document::collections::OrderBy;
use fencepost_language::program::Program;
use fencepost_semantics::property::{CheckId, CheckSet, Monitors};

fn monitors(program: &Arc<Program>, asked: impl IntoIterator<Item = CheckId>) -> Monitors {
    Monitors::new(program, CheckSet::from_iter(asked))
}

/// Returns the safety property with the largest monitor, and the safety properties that do not add
/// a slot to it. Liveness properties come last: they are returned, all together, when no safety
/// property is left.
pub(super) fn with_one_monitor(program: &Arc<Program>, asked: CheckSet) -> CheckSet {
    let slots = |one, other| monitors(program, [one, other]).slots().len();
    let mut safety = Vec::from_iter(asked.iter().filter(|id| !id.is_liveness()));
    safety.order_by(|id| Reverse(slots(*id, *id)));
    let Some(&first) = safety.first() else {
        return asked;
    };
    asked.filter(|id| !id.is_liveness() && slots(first, id) == slots(first, first))
}

/// Returns the properties whose lassos can be built in the same search as the lasso of `first`. The
/// state of a further monitor would have to repeat too, which would make a lasso longer and
/// dependent on what else is checked.
pub(super) fn with_same_lassos(
    program: &Arc<Program>,
    first: CheckId,
    asked: CheckSet,
) -> CheckSet {
    let (own, mut group) = (monitors(program, [first]), CheckSet::from_iter([first]));
    for id in asked.iter() {
        let all = monitors(program, group.iter().chain([id]));
        // `lacks_loops` means that the properties together need more bits than an acceptance
        // condition has.
        if !all.lacks_loops()
            && all.slots() == own.slots()
            && all.slots() == monitors(program, [id]).slots()
        {
            group.insert(id);
        }
    }
    group
}

/// Whether the loops of these properties depend on the names of clients. A search with client
/// symmetry can then rule such loops out, but cannot confirm them.
pub(super) fn needs_names(program: &Arc<Program>, asked: CheckSet) -> bool {
    let monitors = monitors(program, asked.iter());
    !monitors.relaxed_acceptance().is_empty()
        || monitors
            .acceptance()
            .iter()
            .any(|condition| condition.with != 0)
}
