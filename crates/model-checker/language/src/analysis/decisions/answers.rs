//! Finds out whether a thread uses the response (the *answer*) to one of its calls, or ignores it.
//!
//! This is part of the analysis for the property `stale-decision`, which detects check-then-act races. A *line* is one
//! instruction, and a *place* is a variable or a part of a variable. The *base* of a place is the variable itself.

use super::Test;
use crate::program::control_flow::{reach_from, successors};
use crate::program::{Base, Call, Expr, Instruction};

/// Whether the expression reads a variable in which the call stores a result or the reason for its failure.
fn reads_answer(call: &Call, expression: &Expr) -> bool {
    let answers = || call.results.iter().chain(&call.failure);
    (expression.places()).any(|place| answers().any(|answer| answer.base == place.base))
}

/// Whether the response to a call in these lines is ever read. A response that is stored outside the local variables counts as
/// read, because other code can read it.
pub(super) fn is_used(lines: &[Instruction], call: &Call) -> bool {
    let mut expressions = lines.iter().flat_map(Instruction::expressions);
    (call.results.iter()).any(|place| !matches!(place.base, Base::Local(_)))
        || expressions.any(|expression| reads_answer(call, expression))
}

/// Whether the call in line `at` can be followed by an action that happens whatever the response was.
///
/// `is_action` selects the lines that count as actions. A path through the code ends at a line that `is_barrier` selects, and
/// where it repeats the call.
pub(super) fn is_ignored_by(
    lines: &[Instruction],
    at: usize,
    is_action: Test<'_>,
    is_barrier: Test<'_>,
) -> bool {
    let Some(call) = lines[at].request() else {
        return false;
    };
    let ends_path = |line: usize| line == at || is_barrier(&lines[line]);
    // Whether `line` branches on the response, and at least one of its branches cannot lead to the action.
    let decides = |line: usize, action: usize| {
        let leads_to_action = |next| reach_from(lines, vec![next], &ends_path)[action];
        matches!(&lines[line], Instruction::Branch(condition, _) if reads_answer(call, condition))
            && !successors(lines, line).into_iter().all(leads_to_action)
    };
    let mut actions = (0..lines.len()).filter(|line| *line != at && is_action(&lines[*line]));
    // The response is ignored if some path leads from the call to an action without passing such a branch.
    actions.any(|action| {
        let stops = |line| ends_path(line) || decides(line, action);
        reach_from(lines, successors(lines, at), &stops)[action]
    })
}
