//! The only traversal of the operands of instructions and expressions. Every analysis of operands is built on it.
//!
//! An *operand* is a part of an instruction that refers to variables or code. A *place* is a variable or a part of a variable. A
//! *protected value* is data whose reads and writes the properties track. A *filter* is a `where` clause, and its *binder* is the
//! local variable that names the member being tested.
//!
//! The patterns in this file name every variant and every field, so a new variant or field does not compile until it is
//! classified here. Never use `..` or a wildcard arm in these patterns: an operand that is left out can make a proof false.

use crate::program::{
    Basis, Call, CallTarget, DataPlace, Expr, Instruction, PathStep, Pc, Place, Snapshot,
};

/// What an instruction or expression does with a place.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Access {
    /// Reads it.
    Read,
    /// Replaces its value, whatever that was.
    Overwrite,
    /// Reads and changes it.
    Update,
}

/// Defines the traversal once for shared references (`Operand`) and once for mutable references (`OperandMut`).
macro_rules! traversal {
    ($visibility:vis $Operand:ident $(, $mut:tt)?) => {
        /// A part of an instruction that refers to variables or code.
        #[derive(Debug)]
        $visibility enum $Operand<'a> {
            /// An expression.
            Expr(&'a $($mut)? Expr),
            /// A variable or a part of one.
            Place(&'a $($mut)? Place, Access),
            /// A protected value.
            Data(&'a $($mut)? DataPlace),
            /// The local that a filter binds.
            Binder(u16),
            /// The target of a jump.
            Target(&'a $($mut)? Pc),
        }

        impl<'a> $Operand<'a> {
            /// The direct operands of an instruction.
            pub(crate) fn of(line: &'a $($mut)? Instruction) -> Vec<Self> {
                match line {
                    Instruction::Step
                    | Instruction::Refuse
                    | Instruction::NoAnswer
                    | Instruction::WaitAny
                    | Instruction::NextTick
                    | Instruction::Stop
                    | Instruction::End => Vec::new(),
                    Instruction::Want(_)
                    | Instruction::Under(_)
                    | Instruction::Drop(_)
                    | Instruction::Serve(Snapshot::LastRead(_))
                    | Instruction::StartThread(_)
                    | Instruction::StopThread(_) => Vec::new(),
                    Instruction::Jump(target) => vec![Self::Target(target)],
                    Instruction::Branch(condition, target) => {
                        vec![Self::Expr(condition), Self::Target(target)]
                    }
                    Instruction::Either(targets) => Self::each(targets, Self::Target).collect(),
                    Instruction::Set(place, value) | Instruction::StartTimer(place, value) => {
                        vec![Self::Place(place, Access::Overwrite), Self::Expr(value)]
                    }
                    Instruction::Push(place, value) | Instruction::Remove(place, value) => {
                        vec![Self::Place(place, Access::Update), Self::Expr(value)]
                    }
                    Instruction::Grant { place, to, length, promised, joins: _ } => {
                        [Self::Place(place, Access::Update), Self::Expr(to)]
                            .into_iter()
                            .chain(Self::each(length, Self::Expr))
                            .chain(Self::each(promised, Self::Expr))
                            .collect()
                    }
                    Instruction::Clear(place)
                    | Instruction::Revoke(place)
                    | Instruction::Raise(place) => vec![Self::Place(place, Access::Update)],
                    Instruction::Read(data)
                    | Instruction::Write(data, Basis::LastRead | Basis::Blind) => {
                        vec![Self::Data(data)]
                    }
                    Instruction::Write(data, Basis::Copy(snapshot)) => {
                        vec![Self::Data(data), Self::Expr(snapshot)]
                    }
                    Instruction::Return(values) => Self::each(values, Self::Expr).collect(),
                    Instruction::Call(call) | Instruction::Send(call) => Self::of_call(call),
                    Instruction::Notify { client: first, notice: _, value: second, within: _ }
                    | Instruction::Wait { least: first, most: second } => [Self::Expr(first)]
                        .into_iter()
                        .chain(Self::each(second, Self::Expr))
                        .collect(),
                    Instruction::Await { notice: _, into, within } => {
                        Self::each(into, |it| Self::Place(it, Access::Overwrite))
                            .chain(Self::each(within, Self::Expr))
                            .collect()
                    }
                    Instruction::Hold { lock: _, while_, with } => {
                        Self::each(while_, |it| Self::Place(it, Access::Read))
                            .chain(Self::each(with, Self::Expr))
                            .collect()
                    }
                    Instruction::WaitUntil(expr) | Instruction::Serve(Snapshot::Copy(expr)) => {
                        vec![Self::Expr(expr)]
                    }
                    Instruction::Effect(_id, job) => Self::each(job, Self::Expr).collect(),
                }
            }

            fn of_call(call: &'a $($mut)? Call) -> Vec<Self> {
                let Call { service: _, operation: _, args, to, enough: _, answer: _, results, failure, within } = call;
                let servers = match to {
                    CallTarget::AnyOne | CallTarget::All | CallTarget::Others => Vec::new(),
                    CallTarget::One(server) => vec![Self::Expr(server)],
                    CallTarget::Those(local, filter) => vec![Self::Binder(*local), Self::Expr(filter)],
                };
                Self::each(args, Self::Expr)
                    .chain(servers)
                    .chain(Self::each(within, Self::Expr))
                    .chain(Self::each(results, |place| Self::Place(place, Access::Overwrite)))
                    .chain(Self::each(failure, |place| Self::Place(place, Access::Overwrite)))
                    .collect()
            }

            fn of_expr(expr: &'a $($mut)? Expr) -> Vec<Self> {
                let read = |place| Self::Place(place, Access::Read);
                match expr {
                    Expr::Value(_literal) => Vec::new(),
                    Expr::IsStopped(_thread) => Vec::new(),
                    Expr::AnyOf(_domain, None) => Vec::new(),
                    Expr::Caller | Expr::MeClient | Expr::MeServer | Expr::Now | Expr::FreshId => {
                        Vec::new()
                    }
                    Expr::Load(place)
                    | Expr::IsRunning(place)
                    | Expr::LeftOf(place)
                    | Expr::LengthOf(place)
                    | Expr::First(place, None)
                    | Expr::Pick(place, None) => vec![read(place)],
                    Expr::Not(a) | Expr::IsUp(a) => vec![Self::Expr(a)],
                    Expr::And(a, b)
                    | Expr::Or(a, b)
                    | Expr::Is(a, b)
                    | Expr::Less(a, b)
                    | Expr::Plus(a, b)
                    | Expr::Minus(a, b) => vec![Self::Expr(a), Self::Expr(b)],
                    Expr::Choose(a, b, c) => vec![Self::Expr(a), Self::Expr(b), Self::Expr(c)],
                    Expr::VersionOf(data) | Expr::SnapshotOf(data) => vec![Self::Data(data)],
                    Expr::In(member, place) => vec![Self::Expr(member), read(place)],
                    Expr::First(place, Some((local, filter)))
                    | Expr::Pick(place, Some((local, filter))) => {
                        vec![read(place), Self::Binder(*local), Self::Expr(filter)]
                    }
                    Expr::AnyOf(_domain, Some((local, filter))) => {
                        vec![Self::Binder(*local), Self::Expr(filter)]
                    }
                    Expr::Record(fields) => Self::each(fields, Self::Expr).collect(),
                }
            }

            /// The direct operands of this operand.
            pub(crate) fn children(self) -> Vec<Self> {
                match self {
                    Self::Expr(expr) => Self::of_expr(expr),
                    Self::Place(Place { base: _, path, ty: _ }, _access) => {
                        let index = |step: &'a $($mut)? PathStep| match step {
                            PathStep::Index(index, _domain) => Some(Self::Expr(index)),
                            PathStep::Field(_field) => None,
                        };
                        IntoIterator::into_iter(path).filter_map(index).collect()
                    }
                    Self::Data(DataPlace { first: _, count: _, index, of_each_server: _ }) => {
                        Self::each(index, |it| Self::Expr(it)).collect()
                    }
                    Self::Binder(_local) => Vec::new(),
                    Self::Target(_pc) => Vec::new(),
                }
            }

            fn each<I: IntoIterator>(
                items: I,
                operand: fn(I::Item) -> Self,
            ) -> impl Iterator<Item = Self> {
                items.into_iter().map(operand)
            }
        }
    };
}

traversal!(pub Operand);
traversal!(pub(crate) OperandMut, mut);

impl Clone for Operand<'_> {
    fn clone(&self) -> Self {
        *self
    }
}

impl Copy for Operand<'_> {}

impl<'a> Operand<'a> {
    /// This operand and all that are nested in it, in pre-order.
    pub fn subtree(self) -> impl Iterator<Item = Operand<'a>> {
        let (mut root, mut stack) = (Some(self), Vec::new());
        std::iter::from_fn(move || {
            let next = root.take().or_else(|| stack.pop())?;
            stack.extend(next.children().into_iter().rev());
            Some(next)
        })
    }

    /// The expression, if it is one.
    pub fn as_expr(self) -> Option<&'a Expr> {
        match self {
            Operand::Expr(expr) => Some(expr),
            _ => None,
        }
    }
}

impl Expr {
    /// The direct operands of this expression.
    pub fn operands(&self) -> Vec<Operand<'_>> {
        Operand::of_expr(self)
    }

    /// This expression and all its subexpressions, including indexes, in pre-order.
    pub fn subexpressions(&self) -> impl Iterator<Item = &Expr> {
        Operand::Expr(self).subtree().filter_map(Operand::as_expr)
    }

    /// The places that this expression reads, at any depth.
    pub fn places(&self) -> impl Iterator<Item = &Place> {
        Operand::Expr(self).subtree().filter_map(|it| match it {
            Operand::Place(place, _) => Some(place),
            _ => None,
        })
    }

    /// Whether it makes a nondeterministic choice.
    pub(crate) fn chooses(&self) -> bool {
        self.subexpressions()
            .any(|it| matches!(it, Expr::AnyOf(..) | Expr::Pick(..)))
    }

    /// Whether two evaluations in the same state give the same value.
    pub(crate) fn is_deterministic(&self) -> bool {
        !self.chooses() && self.subexpressions().all(|it| *it != Expr::FreshId)
    }
}

impl Instruction {
    /// All its operands at any depth, in pre-order.
    pub fn operands(&self) -> impl Iterator<Item = Operand<'_>> {
        Operand::of(self).into_iter().flat_map(Operand::subtree)
    }

    /// All its expressions at any depth, including the indexes of its places.
    pub fn expressions(&self) -> impl Iterator<Item = &Expr> {
        self.operands().filter_map(Operand::as_expr)
    }

    /// The places that it changes.
    pub fn written_places(&self) -> impl Iterator<Item = &Place> {
        Operand::of(self).into_iter().filter_map(|it| match it {
            Operand::Place(place, Access::Overwrite | Access::Update) => Some(place),
            _ => None,
        })
    }

    /// The lines that it can jump to.
    pub fn targets(&self) -> impl Iterator<Item = Pc> {
        Operand::of(self).into_iter().filter_map(|it| match it {
            Operand::Target(target) => Some(*target),
            _ => None,
        })
    }

    pub(crate) fn targets_mut(&mut self) -> impl Iterator<Item = &mut Pc> {
        OperandMut::of(self).into_iter().filter_map(|it| match it {
            OperandMut::Target(target) => Some(target),
            _ => None,
        })
    }
}
