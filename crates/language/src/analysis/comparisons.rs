//! Finds where a program compares two stored values of an abstracted type.
//!
//! Old instants, outdated versions and outdated snapshots are merged by default. That is exact only while they are
//! compared with current values alone.

use crate::program::control_flow::reach;
use crate::program::{Call, CodeId, Expr, Instruction, Program, ReplyMode, Type};

impl Type {
    /// How many scalars of a kind a value of this type can contain.
    pub fn count(&self, is_kind: fn(&Type) -> bool, program: &Program) -> usize {
        match self {
            Type::Queue(of, max) | Type::Set(of, max) => {
                usize::from(*max).saturating_mul(of.count(is_kind, program))
            }
            Type::Table(domain, of) => of
                .count(is_kind, program)
                .saturating_mul(domain.size(program)),
            Type::Record(fields) => fields
                .iter()
                .map(|(_, of)| of.count(is_kind, program))
                .sum(),
            scalar => is_kind(scalar).into(),
        }
    }
}

impl Program {
    /// Visits every expression and its parts, with the code that it belongs to.
    pub fn each_expression(&self, visit: &mut dyn FnMut(CodeId, &Expr)) {
        for (code, it) in (0..).zip(&self.codes) {
            let expressions = it.lines.iter().flat_map(Instruction::expressions);
            expressions.for_each(|expr| visit(code, expr));
        }
        for service in &self.services {
            let actions = service.acts.iter().map(|it| (it.code, &it.condition));
            let faults = service
                .faults
                .iter()
                .filter_map(|it| Some((it.code, it.condition.as_ref()?)));
            for (code, condition) in actions.chain(faults) {
                condition
                    .subexpressions()
                    .for_each(|expr| visit(code, expr));
            }
        }
    }

    /// Whether the value of an expression can contain a stored scalar of a kind.
    pub(crate) fn loads(&self, expr: &Expr, is_kind: fn(&Type) -> bool) -> bool {
        match expr {
            Expr::Load(place) | Expr::First(place, _) | Expr::Pick(place, _) => {
                place.ty.count(is_kind, self) > 0
            }
            Expr::Plus(inner, _) | Expr::Minus(inner, _) => self.loads(inner, is_kind),
            Expr::Choose(_, a, b) => self.loads(a, is_kind) || self.loads(b, is_kind),
            Expr::Record(fields) => fields.iter().any(|it| self.loads(it, is_kind)),
            _ => false,
        }
    }

    /// Whether two stored values of a kind can be compared, by an operator or as members of a collection.
    /// `is_current` exempts operands that are known to be current.
    pub(crate) fn compares_stored(
        &self,
        is_kind: fn(&Type) -> bool,
        is_current: &dyn Fn(CodeId, &Expr) -> bool,
    ) -> bool {
        let has_kind = |ty: &Type| ty.count(is_kind, self) > 0;
        let mut compares = false;
        self.each_expression(&mut |code, expr| {
            let is_stored = |expr: &Expr| self.loads(expr, is_kind) && !is_current(code, expr);
            compares |= match expr {
                Expr::Is(a, b) | Expr::Less(a, b) => is_stored(a) && is_stored(b),
                Expr::In(member, _) => is_stored(member),
                _ => false,
            };
        });
        compares
            || self
                .codes
                .iter()
                .flat_map(|code| &code.lines)
                .any(|line| match line {
                    Instruction::Push(place, _) => {
                        matches!(place.ty, Type::Set(..)) && has_kind(&place.ty)
                    }
                    Instruction::Remove(place, member) => {
                        has_kind(&place.ty) && *member != Expr::First(place.clone(), None)
                    }
                    Instruction::Call(call) => {
                        call.answer == ReplyMode::Same
                            && call.into.iter().any(|it| has_kind(&it.ty))
                    }
                    _ => false,
                })
    }

    /// Whether one bit, current or outdated, is too little for the versions of this program.
    pub(crate) fn needs_version_counters(&self) -> bool {
        let mut has_several = false;
        self.each_expression(&mut |_, expr| {
            has_several |=
                matches!(expr, Expr::VersionOf(data) if data.values(&self.data).len() > 1);
        });
        has_several || self.compares_stored(|ty| matches!(ty, Type::Version(_)), &|_, _| false)
    }

    /// Whether two snapshots can be compared, as parts of records or members of collections.
    pub fn compares_snapshots(&self) -> bool {
        self.compares_stored(|ty| matches!(ty, Type::Copy(_)), &|_, _| false)
    }

    /// Whether a write can happen while a snapshot or version is in an operation's deferred `send` or pending
    /// reply, where the write does not outdate it.
    pub fn has_buffered_snapshots(&self) -> bool {
        let has_snapshot =
            |ty: &Type| ty.count(|it| matches!(it, Type::Copy(_) | Type::Version(_)), self) > 0;
        let code = |id: CodeId| &self.codes[usize::from(id)];
        let is_write = |line: &Instruction| matches!(line, Instruction::Write(..));
        let sends_write = |line: &Instruction| match line {
            Instruction::Send(call) if self.network.delay(call.service).is_none() => {
                let codes = self.with_callees([self.callee(call).code].into());
                codes.iter().flat_map(|it| &code(*it).lines).any(is_write)
            }
            _ => false,
        };
        let passes_snapshot = |call: &Call| {
            let parameters = &code(self.callee(call).code).locals[..call.args.len()];
            parameters.iter().any(|it| has_snapshot(&it.ty))
        };
        let sends_snapshot =
            |line: &Instruction| matches!(line, Instruction::Send(call) if passes_snapshot(call));
        // The arguments and earlier replies of a call wait while it runs at each server in turn.
        let writes_during_call = self.instant_broadcasts().any(|call| {
            let operation = self.callee(call);
            (passes_snapshot(call)
                || !call.results().is_empty() && operation.answers.iter().any(has_snapshot))
                && operation
                    .can_write
                    .iter()
                    .any(|it| self.data[usize::from(*it)].server.is_none())
        });
        let mut operations = self.services.iter().flat_map(|it| &it.operations);
        writes_during_call
            || operations.any(|operation| {
                let lines = &code(operation.code).lines;
                let can_follow =
                    |first: &dyn Fn(&Instruction) -> bool,
                     second: &dyn Fn(&Instruction) -> bool| {
                        let reached = reach(lines, first, &|_| false);
                        lines
                            .iter()
                            .zip(reached)
                            .any(|(line, is_reached)| is_reached && second(line))
                    };
                operation.answers.iter().any(has_snapshot) && lines.iter().any(sends_write)
                    || can_follow(&sends_snapshot, &is_write)
                    || can_follow(&sends_write, &sends_snapshot)
            })
    }

    /// Whether a kept snapshot that is served, written from or taken as a basis can be of one of several values: the
    /// entries of a table, or the replicas on several servers.
    pub fn has_ambiguous_snapshots(&self) -> bool {
        use crate::program::{Basis, Snapshot};
        let mut has_several = false;
        self.each_expression(&mut |_, expr| {
            has_several |=
                matches!(expr, Expr::SnapshotOf(data) if data.values(&self.data).len() > 1);
        });
        has_several
            && self.reachable_lines().any(|line| match line {
                Instruction::Serve(Snapshot::Copy(_)) | Instruction::Write(_, Basis::Copy(_)) => {
                    true
                }
                Instruction::Serve(Snapshot::LastRead(_))
                | Instruction::Write(_, Basis::LastRead) => self.passes_on_stored_snapshots(),
                _ => false,
            })
    }
}

impl Expr {
    /// The class of the counter that this evaluates to, if it is one.
    pub fn counter_class(&self) -> Option<crate::program::ClassId> {
        let ty = match self {
            Expr::Choose(_, a, b) => return a.counter_class().or(b.counter_class()),
            Expr::Load(place) | Expr::First(place, _) | Expr::Pick(place, _) => match &place.ty {
                Type::Queue(member, _) | Type::Set(member, _) => member,
                ty => ty,
            },
            _ => return None,
        };
        if let Type::Counter(class) = ty {
            Some(*class)
        } else {
            None
        }
    }
}
