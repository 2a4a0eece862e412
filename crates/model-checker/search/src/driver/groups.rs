//! Which properties share a search.

use std::cmp::Reverse;
use std::sync::Arc;

use fencepost_document::collections::OrderBy;
use fencepost_language::program::Program;
use fencepost_semantics::property::{CheckId, CheckSet, Monitors};

fn monitors(program: &Arc<Program>, asked: impl IntoIterator<Item = CheckId>) -> Monitors {
    Monitors::new(program, CheckSet::from_iter(asked))
}

/// The safety property with the largest monitor, and those that add nothing to it. Liveness
/// properties come last, and share their monitors.
pub(super) fn with_one_monitor(program: &Arc<Program>, asked: CheckSet) -> CheckSet {
    let slots = |one, other| monitors(program, [one, other]).slots().len();
    let mut safety = Vec::from_iter(asked.iter().filter(|id| !id.is_liveness()));
    safety.order_by(|id| Reverse(slots(*id, *id)));
    let Some(&first) = safety.first() else {
        return asked;
    };
    asked.filter(|id| !id.is_liveness() && slots(first, id) == slots(first, first))
}

/// The properties whose lassos can be built with that of `first`. The state of a further monitor
/// would have to repeat too, which would make a lasso longer and dependent on what else is checked.
pub(super) fn with_same_lassos(
    program: &Arc<Program>,
    first: CheckId,
    asked: CheckSet,
) -> CheckSet {
    let (own, mut group) = (monitors(program, [first]), CheckSet::from_iter([first]));
    for id in asked.iter() {
        let all = monitors(program, group.iter().chain([id]));
        if !all.lacks_loops()
            && all.slots() == own.slots()
            && all.slots() == monitors(program, [id]).slots()
        {
            group.insert(id);
        }
    }
    group
}

/// Whether a search with client symmetry can only rule out the loops of these properties.
pub(super) fn needs_names(program: &Arc<Program>, asked: CheckSet) -> bool {
    let monitors = monitors(program, asked.iter());
    !monitors.relaxed_acceptance().is_empty()
        || monitors
            .acceptance()
            .iter()
            .any(|condition| condition.with != 0)
}
