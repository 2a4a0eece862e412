//! How a program uses its `timer` variables, and which threads do nothing but keep them running.
//!
//! A timer counts down, and *runs* until it expires. The answers here tell the search whether it can leave timers out, and replace
//! each test of a timer by a nondeterministic choice. A *line* is one instruction, and an *operand* is an expression or a variable
//! that a line uses. The *monitors* are the code that checks the properties.

use crate::program::operands::{Access, Operand};
use crate::program::{
    Base, Call, CallTarget, ClientKind, Expr, Instruction, Literal, Place, Program, Type,
};

fn has_timer(ty: &Type) -> bool {
    match ty {
        Type::Queue(member, _) | Type::Set(member, _) | Type::Table(_, member) => has_timer(member),
        Type::Record(fields) => fields.iter().any(|(_, field)| has_timer(field)),
        _ => matches!(ty, Type::Timer(_)),
    }
}

fn is_timer_read(operand: Operand<'_>) -> bool {
    matches!(operand, Operand::Place(place, Access::Read | Access::Update) if has_timer(&place.ty))
}

/// Whether the value of an operand depends on a timer, other than through a yes-or-no test.
fn exposes_timer(operand: Operand<'_>) -> bool {
    match operand {
        Operand::Expr(Expr::IsRunning(_) | Expr::Less(..) | Expr::Is(..)) => false,
        _ => is_timer_read(operand) || operand.children().into_iter().any(exposes_timer),
    }
}

impl Expr {
    pub(crate) fn reads_timer(&self) -> bool {
        Operand::Expr(self).subtree().any(is_timer_read)
    }

    /// Whether the expression tests whether a timer runs, or compares a timer.
    pub(crate) fn is_timer_test(&self) -> bool {
        matches!(self, Expr::IsRunning(_) | Expr::Less(..) | Expr::Is(..))
            && self.operands().into_iter().any(exposes_timer)
    }

    /// Whether the expression uses more of a timer than whether the timer runs. Its subexpressions do not count.
    pub(crate) fn takes_timer(&self) -> bool {
        !matches!(self, Expr::IsRunning(_)) && self.operands().into_iter().any(is_timer_read)
    }

    /// Whether the expression is `left of` a timer, and not of a lease.
    pub(crate) fn is_rest_of_timer(&self) -> bool {
        matches!(self, Expr::LeftOf(place) if has_timer(&place.ty))
    }

    fn filters_by_timer(&self) -> bool {
        matches!(self, Expr::First(_, Some((_, filter)))
            | Expr::Pick(_, Some((_, filter)))
            | Expr::AnyOf(_, Some((_, filter))) if filter.reads_timer())
    }
}

impl Instruction {
    pub(crate) fn reads_timer(&self) -> bool {
        self.operands().any(is_timer_read)
    }

    /// Whether the instruction uses more of a timer than the result of a test, a timeout, or the end of a hold.
    fn measures_timer(&self) -> bool {
        match self {
            Instruction::Set(place, Expr::Load(_)) if matches!(place.ty, Type::Timer(_)) => false,
            Instruction::Hold { with, .. } => with.iter().map(Operand::Expr).any(exposes_timer),
            Instruction::Call(call) | Instruction::Send(call) => {
                let is_timeout = |operand: &Operand<'_>| {
                    (operand.as_expr().zip(call.within.as_ref())).is_some_and(|(expr, within)| {
                        std::ptr::eq(expr, within)
                            && within.is_rest_of_timer()
                            && within.is_infallible(&[])
                    })
                };
                let mut operands = Operand::of(self).into_iter();
                operands.any(|operand| !is_timeout(&operand) && exposes_timer(operand))
                    || matches!(&call.to, CallTarget::Those(_, filter) if filter.reads_timer())
            }
            _ => Operand::of(self).into_iter().any(exposes_timer),
        }
    }
}

impl Program {
    /// Whether the condition or the code of a `when` rule reads a timer.
    pub(crate) fn rules_read_timer(&self) -> bool {
        let codes = self.rule_codes().into_iter();
        let mut lines = codes.flat_map(|code| &self.codes[code].lines);
        self.rules().any(|rule| rule.condition.reads_timer()) || lines.any(Instruction::reads_timer)
    }

    /// Whether a nondeterministic choice can stand for each use of a timer. A filter cannot choose, and an operation
    /// must resume as soon as its condition holds.
    pub(crate) fn only_tests_timers(&self) -> bool {
        let mut filters = false;
        self.each_expression(&mut |_, expr| filters |= expr.filters_by_timer());
        let operations = self.services.iter().flat_map(|service| &service.operations);
        let mut of_operations = operations.flat_map(|operation| &self.code(operation.code).lines);
        let awaits_timer =
            |line: &Instruction| matches!(line, Instruction::WaitUntil(_)) && line.reads_timer();
        let mut lines = self.codes.iter().flat_map(|code| &code.lines);
        !filters && !of_operations.any(awaits_timer) && !lines.any(Instruction::measures_timer)
    }

    /// Whether the thread with this number affects only timers, and cannot cause a model error. No other code tests whether the thread
    /// runs, and no monitor follows its work.
    pub(crate) fn only_serves_timers(&self, kind: &ClientKind, number: u8) -> bool {
        let thread = &kind.threads[usize::from(number)];
        let lines = kind.codes().flat_map(|code| &self.code(code).lines);
        let mut expressions = lines.flat_map(Instruction::expressions);
        let mut workers = self.annotations.work.workers.iter();
        (self.code(thread.code).lines.iter()).all(|line| match line {
            Instruction::Call(call) | Instruction::Send(call) => self.is_unobservable_call(call),
            _ => self.is_unobservable(line),
        }) && (thread.stopped || !self.is_started(kind, number))
            && !workers.any(|(code, _)| *code == thread.code)
            && !expressions.any(|expr| *expr == Expr::IsStopped(number))
    }

    fn is_unobservable_call(&self, call: &Call) -> bool {
        let code = self.callee(call).code;
        let mut arguments = call.args.iter().zip(&self.code(code).locals);
        let is_constant = |expr: &Expr| matches!(expr, Expr::Value(_));
        let has_target = match &call.to {
            CallTarget::One(server) => is_constant(server),
            CallTarget::AnyOne | CallTarget::All => true,
            CallTarget::Others | CallTarget::Those(..) => false,
        };
        // In a program that counts ticks, the thread's messages could fill a link (the buffer of a connection). That must prevent a
        // proof at any size of the search.
        let can_fill_link = self.timing.is_none() && self.network.delay(call.service).is_some();
        has_target
            && !can_fill_link
            && arguments.all(|(argument, parameter)| argument.fits(&parameter.ty))
            && call.destinations().all(is_private)
            && (call.within.iter()).all(|within| within.is_infallible(&[]))
            && (self.code(code).lines.iter()).all(|line| self.is_unobservable(line))
    }

    /// Whether a line changes only timers and locals, and cannot fail.
    fn is_unobservable(&self, line: &Instruction) -> bool {
        match line {
            Instruction::Branch(test, _) | Instruction::WaitUntil(test) => test.is_infallible(&[]),
            Instruction::Set(place, value) => is_private(place) && value.fits(&place.ty),
            Instruction::StartTimer(place, Expr::Value(_)) => is_private(place),
            Instruction::Return(values) => values.iter().all(|value| value.is_infallible(&[])),
            Instruction::Wait { .. } => self.is_constant_wait(line),
            _ => matches!(
                line,
                Instruction::Step
                    | Instruction::Jump(_)
                    | Instruction::Either(_)
                    | Instruction::Refuse
                    | Instruction::NoAnswer
                    | Instruction::WaitAny
                    | Instruction::NextTick
                    | Instruction::Stop
                    | Instruction::End
            ),
        }
    }

    /// Whether a line is a `wait` with constant bounds. In ticks, a thread's wait of 0 is an error.
    pub(crate) fn is_constant_wait(&self, line: &Instruction) -> bool {
        matches!(line, Instruction::Wait {
            least: Expr::Value(Literal::Number(least)),
            most: None | Some(Expr::Value(_)),
        } if *least > 0 || self.timing.is_some())
    }
}

/// Whether a place is a local variable or a timer, and its indexes are always in range.
fn is_private(place: &Place) -> bool {
    (matches!(place.base, Base::Local(_)) || matches!(place.ty, Type::Timer(_)))
        && place.has_valid_indexes(&[])
}
