//! A data-flow analysis that follows instants from `now` through additions, variables, arguments, results and notifications.
//!
//! An *instant* is a reading of a clock plus a constant. Each user of the analysis implements `Facts` to say what it tracks.
//!
//! An *addend* is an amount of time that the code adds to an instant or subtracts from it. A *tick* is the model's unit of time. In a
//! program with real durations (`timing`), a constant duration is an index into a table of durations.

use std::collections::BTreeMap;

use crate::program::{Base, CodeId, Domain, Expr, Instruction, Literal, Place, Program, Type};

pub(crate) fn is_instant(ty: &Type) -> bool {
    matches!(ty, Type::Instant { .. })
}

/// A node of the data-flow graph.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Node {
    Local(CodeId, u16),
    /// A variable by its owner and number.
    Variable(Owner, u16),
    /// The results of an operation.
    Answer(CodeId),
    /// The value that a notification carries.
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

/// What an analysis knows of the instants in a value. The default describes no instant.
pub(crate) trait Facts: Clone + Default + PartialEq {
    /// The facts about an instant that `now` returns in the routine `code`.
    fn read(code: CodeId) -> Self;
    /// The facts after one of the `addends` is added to the instant.
    fn moved(self, addends: &[i64]) -> Self;
    /// The facts after the instant is assigned to a variable. `lasts` says whether the variable outlives the step.
    ///
    /// Repeated assignments must reach a fixed point. Only a cycle moves an instant by more than `total`.
    fn stored(self, lasts: bool, total: u64) -> Self;
    fn join(self, other: Self) -> Self;
}

/// The facts of every variable of a program.
pub(crate) struct Flow<'a, T> {
    program: &'a Program,
    /// In a program that counts ticks, the largest addend in the program.
    max_addend: i64,
    /// The sum of the sizes of all addends.
    pub(crate) total: u64,
    known: BTreeMap<Node, T>,
}

impl<'a, T: Facts> Flow<'a, T> {
    pub(crate) fn of(program: &'a Program, max_addend: i64) -> Self {
        let mut flow = Flow {
            program,
            max_addend,
            total: 0,
            known: BTreeMap::new(),
        };
        let mut total = 0_u64;
        program.each_expression(&mut |code, expr| {
            if let Expr::Plus(at, by) | Expr::Minus(at, by) = expr
                && flow.value(code, at).is_some()
            {
                total = total.saturating_add(largest(&flow.addends(by)));
            }
        });
        flow.total = total;
        loop {
            let before = flow.known.clone();
            for (code, it) in program.codes.iter_enumerated() {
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

    /// The durations that an addend can have. In a program that counts ticks, the list may have only some of them, but it includes the
    /// bounds.
    fn addends(&self, by: &Expr) -> Vec<i64> {
        match (by, &self.program.timing) {
            (Expr::Choose(_, a, b), _) => [self.addends(a), self.addends(b)].concat(),
            (Expr::Value(Literal::Number(index)), Some(timing)) => {
                vec![timing.durations[index.unsigned_abs() as usize]]
            }
            (_, Some(timing)) => timing.durations.clone(),
            (Expr::Value(Literal::Number(ticks)), _) => vec![i64::from(*ticks)],
            (
                Expr::AnyOf(Domain::Number(low, high), _)
                | Expr::Load(Place {
                    ty: Type::Number { low, high, .. },
                    ..
                }),
                _,
            ) => vec![i64::from(*low), i64::from(*high)],
            _ => vec![-self.max_addend, self.max_addend],
        }
    }

    fn node(&self, code: CodeId, place: &Place) -> Node {
        let source = self.program.codes[code].source;
        match place.base {
            Base::Local(local) => Node::Local(code, local),
            Base::Server(at) => Node::Variable(Owner::Server(source), at),
            Base::Shared(at) => Node::Variable(Owner::Shared(source), at),
            Base::Client(at) => Node::Variable(Owner::Client(source), at),
            Base::Node(at) => Node::Variable(Owner::Node, at),
        }
    }

    /// What is known of the instants in a value; `None` if it has none.
    pub(crate) fn value(&self, code: CodeId, expr: &Expr) -> Option<T> {
        let of = |it: &Expr| self.value(code, it);
        match expr {
            Expr::Now => Some(T::read(code)),
            Expr::Load(place) | Expr::First(place, _) | Expr::Pick(place, _) => {
                let known = self.known.get(&self.node(code, place));
                (place.ty.count(is_instant, self.program) > 0)
                    .then(|| known.cloned().unwrap_or_default())
            }
            Expr::Plus(at, by) => Some(of(at)?.moved(&self.addends(by))),
            Expr::Minus(at, by) => {
                Some(of(at)?.moved(&Vec::from_iter(self.addends(by).iter().map(|it| -it))))
            }
            Expr::Choose(_, a, b) => of(a).into_iter().chain(of(b)).reduce(T::join),
            Expr::Record(fields) => fields.iter().filter_map(of).reduce(T::join),
            _ => None,
        }
    }

    fn add(&mut self, to: Node, value: Option<T>) {
        let Some(value) = value else { return };
        let mut operations = self.program.services.iter().flat_map(|it| &it.operations);
        let is_transient =
            matches!(to, Node::Local(code, _) if operations.any(|it| it.code == code && !it.waits));
        let known = self.known.entry(to).or_default();
        *known = std::mem::take(known).join(value.stored(!is_transient, self.total));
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
                for place in &call.results {
                    self.add(
                        self.node(code, place),
                        self.known.get(&Node::Answer(callee)).cloned(),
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
                self.known.get(&Node::Notice(*notice)).cloned(),
            ),
            _ => {}
        }
    }
}

/// The largest size of an addend.
pub(crate) fn largest(addends: &[i64]) -> u64 {
    addends.iter().map(|it| it.unsigned_abs()).fold(0, u64::max)
}
