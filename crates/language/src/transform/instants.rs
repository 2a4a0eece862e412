//! The finite abstraction of instants, chosen by a data-flow analysis.
//!
//! An instant is stored relative to now. If no value is moved by more than `d` ticks in total between `now` and a
//! comparison, no comparison can measure a distance above the *horizon*, `2d + 1` plus the spread of the clocks.
//!
//! - If every comparison has a current operand, instants older than the horizon are merged (`past == ahead`).
//! - Otherwise their order is kept, and only gaps wider than the horizon shrink to it (`past > ahead`).
//! - If a variable feeds itself (`t = t + 5`), no `d` exists. The addition is guarded, and cuts the search off when
//!   its operand may be inexact or its result is out of range.

use std::collections::BTreeMap;

use crate::program::operands::Operand;
use crate::program::{Base, CodeId, Expr, Instruction, Literal, Place, Program, Ticks, Type};
use crate::transform::rewrite::Part;

/// The oldest instant that can be stored. A program that reaches it gets no proof.
const MAX_AGE: Ticks = 30_000;

fn is_instant(ty: &Type) -> bool {
    matches!(ty, Type::Instant { .. })
}

/// A node of the data-flow graph.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Node {
    Local(CodeId, u16),
    /// A variable by its owner and number.
    Variable(Owner, u16),
    Answer(CodeId),
    Notice(u8),
}

/// The owner of a variable, by the number of its source text.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Owner {
    Server(u16),
    Shared(u16),
    Client(u16),
    Node,
}

/// What is known of the instants that reach a node.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
struct Reach {
    /// The greatest total by which one has been moved.
    moved: u64,
    /// Whether one can come from an earlier tick.
    is_old: bool,
}

impl Reach {
    fn join(self, other: Reach) -> Reach {
        Reach {
            moved: self.moved.max(other.moved),
            is_old: self.is_old || other.is_old,
        }
    }
}

struct Flow<'a> {
    program: &'a Program,
    /// The largest addend in the program, which bounds those that are not constant.
    max_addend: Ticks,
    /// The sum of all addends. Only a cycle moves an instant further.
    total: u64,
    known: BTreeMap<Node, Reach>,
}

impl Program {
    /// Sets the bounds of every instant type, and guards the additions that need it.
    pub(crate) fn bound_instants(&mut self, max_addend: Ticks, clock_spread: Ticks) {
        let mut reads_clock = false;
        self.each_expression(&mut |_, expr| reads_clock |= *expr == Expr::Now);
        if !reads_clock {
            return;
        }
        let source = self.clone();
        let flow = Flow::of(&source, max_addend);
        let mut moved = 0;
        source.each_expression(&mut |code, expr| {
            moved = moved.max(flow.value(code, expr).map_or(0, |it| it.moved));
        });
        if moved > flow.total {
            moved = 2 * flow.total;
        }
        let horizon = 2 * moved + 1 + u64::from(clock_spread);
        let is_current = |code, expr: &Expr| flow.value(code, expr).is_none_or(|it| !it.is_old);
        let gaps = match source.compares_stored(is_instant, &is_current) {
            true => source.max_instants() as u64 + 2,
            false => 1,
        };
        let fit = |ticks: u64| Ticks::try_from(ticks).unwrap_or(MAX_AGE).min(MAX_AGE);
        for (code, it) in (0..).zip(&mut self.codes) {
            it.lines
                .iter_mut()
                .for_each(|line| flow.guard(code, line, fit(moved)));
        }
        self.rewrite(&mut |part| {
            if let Part::Type(Type::Instant { past, ahead }) = part {
                (*past, *ahead) = (fit(horizon.saturating_mul(gaps)), fit(horizon));
            }
        });
    }

    /// An upper bound on the number of instants in one state.
    fn max_instants(&self) -> usize {
        let count = |ty: &Type| ty.count(is_instant, self);
        let all = |variables: &[crate::program::Variable]| {
            variables.iter().map(|it| count(&it.ty)).sum::<usize>()
        };
        let notices: usize = self
            .notices
            .iter()
            .flat_map(|it| &it.value)
            .map(count)
            .sum();
        let clients = self
            .clients
            .iter()
            .map(|it| notices + all(&self.kinds[usize::from(it.kind)].state));
        let nodes = self.nodes.iter().map(|it| all(&it.state));
        let threads = self
            .threads
            .iter()
            .map(|it| all(&self.codes[usize::from(it.code)].locals));
        let services = self.services.iter().map(|service| {
            let waiting = service.operations.iter().filter(|it| it.waits);
            let call = waiting.map(|it| {
                all(&self.codes[usize::from(it.code)].locals)
                    + it.answers.iter().map(count).sum::<usize>()
            });
            let calls = self.threads_and_letters() * call.max().unwrap_or(0);
            all(&service.shared) + usize::from(service.servers) * (all(&service.state) + calls)
        });
        clients.chain(nodes).chain(threads).chain(services).sum()
    }

    /// Whether the instants of this program need a wider range than can be stored.
    pub fn instants_overflow(&self) -> bool {
        let is_full = |ty: &Type| matches!(ty, Type::Instant { past: MAX_AGE, .. });
        let mut overflows = false;
        self.each_expression(&mut |_, expr| {
            overflows |= expr.operands().into_iter().any(
                |it| matches!(it, Operand::Place(place, _) if place.ty.count(is_full, self) > 0),
            );
        });
        overflows
    }
}

/// For each past instant, its value once every gap towards now that is wider than the horizon has shrunk to it.
pub fn shrink_gaps(instants: impl Iterator<Item = i32>, horizon: i32) -> BTreeMap<i32, i32> {
    let mut shrunk: BTreeMap<i32, i32> = instants.map(|at| (at, at)).collect();
    let (mut old, mut new) = (0, 0);
    for (at, to) in shrunk.range_mut(..0).rev() {
        new -= horizon.min(old - at);
        (old, *to) = (*at, new);
    }
    shrunk
}

impl<'a> Flow<'a> {
    fn of(program: &'a Program, max_addend: Ticks) -> Flow<'a> {
        let mut flow = Flow {
            program,
            max_addend,
            total: 0,
            known: BTreeMap::new(),
        };
        let mut total = 0;
        program.each_expression(&mut |code, expr| {
            if let Expr::Plus(at, by) | Expr::Minus(at, by) = expr
                && flow.value(code, at).is_some()
            {
                total += flow.addend(by);
            }
        });
        flow.total = total;
        loop {
            let before = flow.known.clone();
            for (code, it) in (0..).zip(&program.codes) {
                it.lines.iter().for_each(|line| flow.follow(code, line));
            }
            // The local of `first x in q where …` stands for each member.
            program.each_expression(&mut |code, expr| {
                if let Expr::First(_, Some((local, _))) | Expr::Pick(_, Some((local, _))) = expr {
                    flow.add(Node::Local(code, *local), flow.value(code, expr));
                }
            });
            if flow.known == before {
                return flow;
            }
        }
    }

    fn addend(&self, by: &Expr) -> u64 {
        match by {
            Expr::Value(Literal::Number(ticks)) => ticks.unsigned_abs().into(),
            _ => self.max_addend.into(),
        }
    }

    fn node(&self, code: CodeId, place: &Place) -> Node {
        let source = self.program.codes[usize::from(code)].source;
        match place.base {
            Base::Local(local) => Node::Local(code, local),
            Base::Server(at) => Node::Variable(Owner::Server(source), at),
            Base::Shared(at) => Node::Variable(Owner::Shared(source), at),
            Base::Client(at) => Node::Variable(Owner::Client(source), at),
            Base::Node(at) => Node::Variable(Owner::Node, at),
        }
    }

    /// What is known of the instants in a value; `None` if it has none.
    fn value(&self, code: CodeId, expr: &Expr) -> Option<Reach> {
        match expr {
            Expr::Now => Some(Reach::default()),
            Expr::Load(place) | Expr::First(place, _) | Expr::Pick(place, _) => {
                let known = self.known.get(&self.node(code, place)).copied();
                (place.ty.count(is_instant, self.program) > 0).then(|| known.unwrap_or_default())
            }
            Expr::Plus(at, by) | Expr::Minus(at, by) => self.value(code, at).map(|it| Reach {
                moved: it.moved + self.addend(by),
                ..it
            }),
            Expr::Choose(_, a, b) => self
                .value(code, a)
                .into_iter()
                .chain(self.value(code, b))
                .reduce(Reach::join),
            Expr::Record(fields) => fields
                .iter()
                .filter_map(|it| self.value(code, it))
                .reduce(Reach::join),
            _ => None,
        }
    }

    fn add(&mut self, to: Node, value: Option<Reach>) {
        let Some(value) = value else { return };
        let mut operations = self.program.services.iter().flat_map(|it| &it.operations);
        let is_transient =
            matches!(to, Node::Local(code, _) if operations.any(|it| it.code == code && !it.waits));
        let known = self.known.entry(to).or_default();
        *known = known.join(Reach {
            moved: value.moved.min(self.total + 1),
            is_old: value.is_old || !is_transient,
        });
    }

    fn follow(&mut self, code: CodeId, line: &Instruction) {
        let program = self.program;
        match line {
            Instruction::Set(place, value) | Instruction::Push(place, value) => {
                self.add(self.node(code, place), self.value(code, value));
            }
            Instruction::Return(values) => values
                .iter()
                .for_each(|it| self.add(Node::Answer(code), self.value(code, it))),
            Instruction::Call(call) | Instruction::Send(call) => {
                let callee = program.callee(call).code;
                for (local, argument) in (0..).zip(&call.args) {
                    self.add(Node::Local(callee, local), self.value(code, argument));
                }
                for place in &call.into {
                    self.add(
                        self.node(code, place),
                        self.known.get(&Node::Answer(callee)).copied(),
                    );
                }
            }
            Instruction::Notify {
                notice,
                value: Some(value),
                ..
            } => {
                self.add(Node::Notice(*notice), self.value(code, value));
                let handlers = program.kinds.iter().flat_map(|it| &it.handlers);
                for handler in handlers.filter(|it| it.notice == *notice && it.takes_value) {
                    self.add(Node::Local(handler.code, 0), self.value(code, value));
                }
            }
            Instruction::Await {
                notice,
                into: Some(place),
                ..
            } => self.add(
                self.node(code, place),
                self.known.get(&Node::Notice(*notice)).copied(),
            ),
            _ => {}
        }
    }

    /// Makes each stored addition on a cycle overflow, which cuts the search off, if its operand is older than `exact`.
    fn guard(&self, code: CodeId, line: &mut Instruction, exact: Ticks) {
        let stored = match line {
            Instruction::Set(_, value)
            | Instruction::Push(_, value)
            | Instruction::Notify {
                value: Some(value), ..
            } => std::slice::from_mut(value),
            Instruction::Return(values) => values,
            Instruction::Call(call) | Instruction::Send(call) => &mut call.args,
            _ => return,
        };
        stored
            .iter_mut()
            .for_each(|value| self.guard_value(code, value, exact));
    }

    fn guard_value(&self, code: CodeId, value: &mut Expr, exact: Ticks) {
        let from_now = |ticks| {
            Box::new(Expr::Plus(
                Box::new(Expr::Now),
                Box::new(Expr::Value(Literal::Number(ticks))),
            ))
        };
        match value {
            Expr::Choose(_, a, b) => {
                self.guard_value(code, a, exact);
                self.guard_value(code, b, exact);
            }
            Expr::Record(fields) => fields
                .iter_mut()
                .for_each(|it| self.guard_value(code, it, exact)),
            Expr::Plus(at, _) | Expr::Minus(at, _)
                if self.value(code, at).is_some_and(|it| it.moved > self.total) =>
            {
                let is_inexact = Expr::Less(at.clone(), from_now(-i32::from(exact)));
                *value = Expr::Choose(
                    Box::new(is_inexact),
                    from_now(4 * i32::from(MAX_AGE)),
                    Box::new(value.clone()),
                );
            }
            _ => {}
        }
    }
}
