//! Control-flow analyses that decide whether a property applies: reachability, loop termination (by
//! strongly connected components and monotonic counters), and owner checks before a release.
//!
//! Every `can_*` function over-approximates.

use fencepost_language::program::control_flow::{ends, reach_from, successors};
use fencepost_language::program::{Base, Code, Expr, Instruction, Literal, Place, Program};
use petgraph::algo::tarjan_scc;
use petgraph::graph::{DiGraph, NodeIndex};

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

/// Whether a path after a matching instruction can loop or block for ever before `is_cut`.
pub(crate) fn can_stay_after(
    program: &Program,
    code: &Code,
    is_kind: impl Fn(&Instruction) -> bool,
    is_cut: impl Fn(&Instruction) -> bool,
) -> bool {
    let after = (0..code.lines.len())
        .filter(|pc| is_kind(&code.lines[*pc]))
        .map(|pc| pc + 1)
        .filter(|pc| *pc < code.lines.len());
    let lines = reached(code, after.collect(), &is_cut);
    let open: Vec<Pc> = lines
        .into_iter()
        .filter(|pc| !is_cut(&code.lines[*pc]))
        .collect();
    open.iter()
        .any(|pc| can_block_for_ever(program, &code.lines[*pc]))
        || !unbounded_loops(code, open).is_empty()
}

/// Whether a matching instruction can be executed infinitely often.
pub(crate) fn can_repeat_for_ever(code: &Code, is_kind: impl Fn(&Instruction) -> bool) -> bool {
    let rounds = unbounded_loops(code, reached(code, vec![0], |_| false));
    rounds.iter().flatten().any(|pc| is_kind(&code.lines[*pc]))
}

/// Whether an instruction can block for ever without a pause.
fn can_block_for_ever(program: &Program, line: &Instruction) -> bool {
    match line {
        Instruction::WaitUntil(_) | Instruction::WaitAny => true,
        Instruction::Wait { most, .. } => most.is_none(),
        Instruction::Await { within, .. } => within.is_none(),
        Instruction::Call(call) => call.within.is_none() && program.callee(call).waits,
        _ => false,
    }
}

/// The loops among these instructions that may not terminate.
///
/// Numbers are bounded, so the updates of a monotonic counter run finitely often and can be
/// removed.
fn unbounded_loops(code: &Code, lines: Vec<Pc>) -> Vec<Vec<Pc>> {
    let mut endless = Vec::new();
    for round in loops(code, &lines) {
        let counting = counting(code, &round);
        if counting.is_empty() {
            endless.push(round);
        } else {
            let rest = round
                .into_iter()
                .filter(|pc| !counting.contains(pc))
                .collect();
            endless.extend(unbounded_loops(code, rest));
        }
    }
    endless
}

/// The strongly connected components that contain a cycle.
fn loops(code: &Code, lines: &[Pc]) -> Vec<Vec<Pc>> {
    let mut graph = DiGraph::<Pc, ()>::new();
    let nodes: Vec<NodeIndex> = lines.iter().map(|pc| graph.add_node(*pc)).collect();
    for (from, pc) in nodes.iter().zip(lines) {
        for next in successors(&code.lines, *pc) {
            if let Ok(at) = lines.binary_search(&next) {
                graph.add_edge(*from, nodes[at], ());
            }
        }
    }
    let has_cycle =
        |nodes: &Vec<NodeIndex>| nodes.len() > 1 || graph.contains_edge(nodes[0], nodes[0]);
    let sorted = |nodes: Vec<NodeIndex>| {
        let mut lines: Vec<Pc> = nodes.into_iter().map(|node| graph[node]).collect();
        lines.sort_unstable();
        lines
    };
    tarjan_scc(&graph)
        .into_iter()
        .filter(has_cycle)
        .map(sorted)
        .collect()
}

/// The updates of some local that is monotonic within a loop.
fn counting(code: &Code, round: &[Pc]) -> Vec<Pc> {
    let set = |local: u16| {
        round
            .iter()
            .filter(move |pc| sets(&code.lines[**pc], local))
    };
    let up = |pc: &Pc| counts(&code.lines[*pc]);
    for pc in round {
        if let Some((local, direction)) = up(pc)
            && set(local).all(|other| up(other) == Some((local, direction)))
        {
            return set(local).copied().collect();
        }
    }
    Vec::new()
}

/// The local that a line counts up (`true`) or down.
fn counts(line: &Instruction) -> Option<(u16, bool)> {
    let Instruction::Set(place, value) = line else {
        return None;
    };
    let (one, by, is_up) = match value {
        Expr::Plus(one, by) => (one, by, true),
        Expr::Minus(one, by) => (one, by, false),
        _ => return None,
    };
    let is_step = matches!(**by, Expr::Value(Literal::Number(n)) if n > 0);
    let is_same = matches!(&**one, Expr::Load(from) if from == place);
    let local = local(place).filter(|_| place.path.is_empty())?;
    (is_step && is_same).then_some((local, is_up))
}

/// Whether an instruction can assign a numeric local.
fn sets(line: &Instruction, number: u16) -> bool {
    let is_it = |place: &Place| local(place) == Some(number);
    match line {
        Instruction::Set(place, _) => is_it(place),
        Instruction::Call(call) | Instruction::Send(call) => call.into.iter().any(is_it),
        Instruction::Await { into, .. } => into.iter().any(is_it),
        _ => false,
    }
}

fn local(place: &Place) -> Option<u16> {
    match place.base {
        Base::Local(number) => Some(number),
        _ => None,
    }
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
