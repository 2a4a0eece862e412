//! Control-flow analyses that decide whether a property applies: reachability, and owner checks before a release.
//!
//! An *owner check* is a test that the caller is the client that holds the lock, made before an operation clears the lock.
//!
//! Every `can_*` function over-approximates: it may return true for something that no execution does, but never the reverse.

use fencepost_language::program::control_flow::{ends, reach_from, successors};
use fencepost_language::program::{Code, Expr, Instruction, Place};

type Pc = usize;

/// The instructions reachable from `from`, inclusive, without continuing past `is_cut`.
fn reached(code: &Code, from: Vec<Pc>, is_cut: impl Fn(&Instruction) -> bool) -> Vec<Pc> {
    let is_reached = reach_from(&code.lines, from, &|pc| is_cut(&code.lines[pc]));
    (0..is_reached.len()).filter(|pc| is_reached[*pc]).collect()
}

/// Whether code can end without executing a matching instruction.
pub(crate) fn can_end_without(code: &Code, is_kind: impl Fn(&Instruction) -> bool) -> bool {
    let lines = reached(code, vec![0], &is_kind);
    lines
        .iter()
        .any(|pc| ends(&code.lines[*pc]) && !is_kind(&code.lines[*pc]))
}

/// Whether one path can execute two matching instructions.
pub fn can_execute_twice(code: &Code, is_kind: impl Fn(&Instruction) -> bool) -> bool {
    let lines = 0..code.lines.len();
    let after = lines.filter(|pc| is_kind(&code.lines[*pc]));
    let after = after.flat_map(|pc| successors(&code.lines, pc)).collect();
    let later = reached(code, after, |_| false);
    later.iter().any(|pc| is_kind(&code.lines[*pc]))
}

/// Whether an operation can clear a lock without checking in the same step that its caller holds
/// it.
pub(crate) fn can_clear_others(
    code: &Code,
    is_clear: impl Fn(&Instruction) -> Option<Place>,
) -> bool {
    (0..code.lines.len()).any(|pc| {
        is_clear(&code.lines[pc]).is_some_and(|place| is_reached_unchecked(code, pc, &place))
    })
}

/// Whether `target` is reachable without an owner check.
fn is_reached_unchecked(code: &Code, target: Pc, place: &Place) -> bool {
    let is_plain = place.path.is_empty(); // An index could have been changed in between.
    let blocks = |pc: Pc, next: Pc| match &code.lines[pc] {
        Instruction::Branch(condition, otherwise)
            if is_plain && usize::from(*otherwise) != pc + 1 =>
        {
            implies_caller(condition, place, next == pc + 1)
        }
        _ => false,
    };
    // A wait or an assignment to the field invalidates the check.
    let forgets = |line: &Instruction| match line {
        Instruction::Wait { .. } | Instruction::WaitUntil(_) | Instruction::NextTick => true,
        Instruction::Set(other, _) | Instruction::Grant { place: other, .. } => {
            other.base == place.base
        }
        _ => false,
    };
    let mut from: Vec<Pc> = (0..code.lines.len())
        .filter(|pc| forgets(&code.lines[*pc]))
        .map(|pc| pc + 1)
        .collect();
    from.push(0);
    let mut is_reached = vec![false; code.lines.len()];
    while let Some(pc) = from.pop() {
        if pc >= code.lines.len() || std::mem::replace(&mut is_reached[pc], true) {
            continue;
        }
        from.extend(
            successors(&code.lines, pc)
                .into_iter()
                .filter(|next| !blocks(pc, *next)),
        );
    }
    is_reached[target]
}

/// Whether this result of a condition implies that the caller holds the lock.
fn implies_caller(condition: &Expr, place: &Place, outcome: bool) -> bool {
    let is_field = |expr: &Expr| matches!(expr, Expr::Load(other) if other == place);
    match condition {
        Expr::Not(inner) => implies_caller(inner, place, !outcome),
        Expr::And(one, other) if outcome => {
            implies_caller(one, place, true) || implies_caller(other, place, true)
        }
        Expr::Or(one, other) if !outcome => {
            implies_caller(one, place, false) || implies_caller(other, place, false)
        }
        Expr::Is(one, other) if outcome => {
            is_field(one) && **other == Expr::Caller || is_field(other) && **one == Expr::Caller
        }
        _ => false,
    }
}
