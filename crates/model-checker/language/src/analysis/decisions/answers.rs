//! What a thread does with the answer to one of its calls.

use super::Test;
use crate::program::control_flow::{reach_from, successors};
use crate::program::{Base, Call, Expr, Instruction};

fn reads_answer(call: &Call, expression: &Expr) -> bool {
    let answers = || call.results.iter().chain(&call.failure);
    (expression.places()).any(|place| answers().any(|answer| answer.base == place.base))
}

/// Whether the answer to a call in these lines is ever read. Other code can read an answer that is stored in the state.
pub(super) fn is_used(lines: &[Instruction], call: &Call) -> bool {
    let mut expressions = lines.iter().flat_map(Instruction::expressions);
    (call.results.iter()).any(|place| !matches!(place.base, Base::Local(_)))
        || expressions.any(|expression| reads_answer(call, expression))
}

/// Whether the call in line `at` can be followed by an action that happens whatever the call has answered.
/// A path ends at a barrier, and where it repeats the call.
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
    let decides = |line: usize, action: usize| {
        let leads_to_action = |next| reach_from(lines, vec![next], &ends_path)[action];
        matches!(&lines[line], Instruction::Branch(condition, _) if reads_answer(call, condition))
            && !successors(lines, line).into_iter().all(leads_to_action)
    };
    let mut actions = (0..lines.len()).filter(|line| *line != at && is_action(&lines[*line]));
    actions.any(|action| {
        let stops = |line| ends_path(line) || decides(line, action);
        reach_from(lines, successors(lines, at), &stops)[action]
    })
}
