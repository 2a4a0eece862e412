//! Ways through code: which lines can follow which, and which ways have no end.

use fencepost_language::program::{Base, Code, Expr, Instruction, Literal, Place, Program};
use petgraph::algo::tarjan_scc;
use petgraph::graph::{DiGraph, NodeIndex};

/// A place in code, as an index.
type Pc = usize;

/// The lines that can follow a line.
fn successors(code: &Code, pc: Pc) -> Vec<Pc> {
    match &code.lines[pc] {
        Instruction::Jump(to) => vec![usize::from(*to)],
        Instruction::Branch(_, otherwise) => vec![pc + 1, usize::from(*otherwise)],
        Instruction::Either(ways) => ways.iter().map(|way| usize::from(*way)).collect(),
        line if ends(line) => Vec::new(),
        _ => vec![pc + 1],
    }
}

/// Whether code ends with this line.
fn ends(line: &Instruction) -> bool {
    matches!(
        line,
        Instruction::Refuse
            | Instruction::NoAnswer
            | Instruction::Return(_)
            | Instruction::Stop
            | Instruction::End
    )
}

/// The lines that can be reached from some, these included, on ways that end where `is_cut` says so.
fn reached(code: &Code, from: Vec<Pc>, is_cut: impl Fn(&Instruction) -> bool) -> Vec<Pc> {
    let mut is_reached = vec![false; code.lines.len()];
    let mut todo = from;
    while let Some(pc) = todo.pop() {
        if pc >= code.lines.len() || std::mem::replace(&mut is_reached[pc], true) {
            continue;
        }
        if !is_cut(&code.lines[pc]) {
            todo.extend(successors(code, pc));
        }
    }
    (0..is_reached.len()).filter(|pc| is_reached[*pc]).collect()
}

/// Whether code can come to its end without a line of a kind.
pub(crate) fn can_end_without(code: &Code, is_kind: impl Fn(&Instruction) -> bool) -> bool {
    let lines = reached(code, vec![0], &is_kind);
    lines
        .iter()
        .any(|pc| ends(&code.lines[*pc]) && !is_kind(&code.lines[*pc]))
}

/// Whether a line of a kind can come after another one of it.
pub fn can_come_twice(code: &Code, is_kind: impl Fn(&Instruction) -> bool) -> bool {
    let lines = 0..code.lines.len();
    let after = lines.filter(|pc| is_kind(&code.lines[*pc]));
    let after = after.flat_map(|pc| successors(code, pc)).collect();
    let later = reached(code, after, |_| false);
    later.iter().any(|pc| is_kind(&code.lines[*pc]))
}

/// Whether a way from the line after one of a kind can go on for ever, before a line that cuts it.
pub(crate) fn can_stay_after(
    program: &Program,
    code: &Code,
    is_kind: impl Fn(&Instruction) -> bool,
    is_cut: impl Fn(&Instruction) -> bool,
) -> bool {
    let after = (0..code.lines.len())
        .filter(|pc| is_kind(&code.lines[*pc]))
        .map(|pc| pc + 1);
    let lines = reached(code, after.collect(), &is_cut);
    let open: Vec<Pc> = lines
        .into_iter()
        .filter(|pc| !is_cut(&code.lines[*pc]))
        .collect();
    open.iter()
        .any(|pc| can_rest_for_ever(program, &code.lines[*pc]))
        || !endless_rounds(code, open).is_empty()
}

/// Whether a line of a kind can be executed again and again for ever.
pub(crate) fn can_come_again(code: &Code, is_kind: impl Fn(&Instruction) -> bool) -> bool {
    let rounds = endless_rounds(code, reached(code, vec![0], |_| false));
    rounds.iter().flatten().any(|pc| is_kind(&code.lines[*pc]))
}

/// Whether what executes this line can stay there for ever, although nothing is paused.
fn can_rest_for_ever(program: &Program, line: &Instruction) -> bool {
    match line {
        Instruction::WaitUntil(_) | Instruction::WaitAny => true,
        Instruction::Wait { most, .. } => most.is_none(),
        Instruction::Await { within, .. } => within.is_none(),
        Instruction::Call(call) => {
            let service = &program.services[usize::from(call.service)];
            call.within.is_none() && service.operations[usize::from(call.operation)].waits
        }
        _ => false,
    }
}

/// The sets of lines among these that can follow one another for ever.
///
/// A round that counts in one direction has an end, as numbers are bounded: where no other line of the
/// round sets the number, the lines that count it can be taken out.
fn endless_rounds(code: &Code, lines: Vec<Pc>) -> Vec<Vec<Pc>> {
    let mut endless = Vec::new();
    for round in rounds(code, &lines) {
        let counting = counting(code, &round);
        if counting.is_empty() {
            endless.push(round);
        } else {
            let rest = round
                .into_iter()
                .filter(|pc| !counting.contains(pc))
                .collect();
            endless.extend(endless_rounds(code, rest));
        }
    }
    endless
}

/// The strongly connected sets of these lines that have a way round.
fn rounds(code: &Code, lines: &[Pc]) -> Vec<Vec<Pc>> {
    let mut graph = DiGraph::<Pc, ()>::new();
    let nodes: Vec<NodeIndex> = lines.iter().map(|pc| graph.add_node(*pc)).collect();
    for (from, pc) in nodes.iter().zip(lines) {
        for next in successors(code, *pc) {
            if let Ok(at) = lines.binary_search(&next) {
                graph.add_edge(*from, nodes[at], ());
            }
        }
    }
    let has_way_round =
        |nodes: &Vec<NodeIndex>| nodes.len() > 1 || graph.contains_edge(nodes[0], nodes[0]);
    let sorted = |nodes: Vec<NodeIndex>| {
        let mut lines: Vec<Pc> = nodes.into_iter().map(|node| graph[node]).collect();
        lines.sort_unstable();
        lines
    };
    tarjan_scc(&graph)
        .into_iter()
        .filter(has_way_round)
        .map(sorted)
        .collect()
}

/// The lines of a round that count a local in one direction, if nothing else in the round sets it.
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

/// Whether a line can set a local.
fn sets(line: &Instruction, number: u16) -> bool {
    let is_it = |place: &Place| local(place) == Some(number);
    match line {
        Instruction::Set(place, _)
        | Instruction::Raise(place)
        | Instruction::StartTimer(place, _) => is_it(place),
        Instruction::Push(place, _) | Instruction::Remove(place, _) => is_it(place),
        Instruction::Call(call) | Instruction::Send(call) => call.into.iter().any(is_it),
        Instruction::Await { into, .. } => into.iter().any(is_it),
        _ => false,
    }
}

/// The local that a place is part of.
fn local(place: &Place) -> Option<u16> {
    match place.base {
        Base::Local(number) => Some(number),
        _ => None,
    }
}

/// Whether an operation can clear a field of a lock although it has not seen in the same step that its
/// caller stands there.
pub(crate) fn can_clear_others(
    code: &Code,
    is_clear: impl Fn(&Instruction) -> Option<Place>,
) -> bool {
    (0..code.lines.len()).any(|pc| {
        is_clear(&code.lines[pc]).is_some_and(|place| is_reached_unseen(code, pc, &place))
    })
}

/// Whether a line can be reached without a branch that has seen that the caller stands in the field.
fn is_reached_unseen(code: &Code, target: Pc, place: &Place) -> bool {
    let is_plain = place.path.is_empty(); // An index could have been changed in between.
    let blocks = |pc: Pc, next: Pc| match &code.lines[pc] {
        Instruction::Branch(condition, otherwise)
            if is_plain && usize::from(*otherwise) != pc + 1 =>
        {
            says_caller(condition, place, next == pc + 1)
        }
        _ => false,
    };
    // What was seen is forgotten where others can act, or the field is set.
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
            successors(code, pc)
                .into_iter()
                .filter(|next| !blocks(pc, *next)),
        );
    }
    is_reached[target]
}

/// Whether a condition that turned out so means that the caller stands in the field.
fn says_caller(condition: &Expr, place: &Place, outcome: bool) -> bool {
    let is_field = |expr: &Expr| matches!(expr, Expr::Load(other) if other == place);
    match condition {
        Expr::Not(inner) => says_caller(inner, place, !outcome),
        Expr::And(one, other) if outcome => {
            says_caller(one, place, true) || says_caller(other, place, true)
        }
        Expr::Or(one, other) if !outcome => {
            says_caller(one, place, false) || says_caller(other, place, false)
        }
        Expr::Is(one, other) if outcome => {
            is_field(one) && **other == Expr::Caller || is_field(other) && **one == Expr::Caller
        }
        _ => false,
    }
}
