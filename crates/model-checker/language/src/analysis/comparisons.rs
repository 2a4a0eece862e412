//! Finds where a program compares two stored values of an abstracted type.
//!
//! Old instants, outdated versions and outdated snapshots are merged by default. That is exact only while they are
//! compared with current values alone.
//!
//! To keep the number of states small, the search *abstracts* these values: it stores only what the comparisons need. An *instant* is
//! a reading of a clock. A *protected value* is a `data` field of a service, and a *snapshot* is what a read of that value returns. A
//! snapshot or a version is *outdated* once its value has been written again. A *scalar* is a value that is not a record or a
//! collection.

use super::protected_values::{is_snapshot, is_write};
use crate::program::control_flow::reach;
use crate::program::{
    Basis, Call, ClassId, CodeId, Expr, Instruction, Operation, Program, ReplyMode, Snapshot, Type,
};

impl Type {
    /// The largest number of scalars that pass `is_kind` which a value of this type can contain.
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
        for (code, it) in self.codes.iter_enumerated() {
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

    fn any_expression(&self, test: impl Fn(CodeId, &Expr) -> bool) -> bool {
        let mut is_found = false;
        self.each_expression(&mut |code, expr| is_found |= test(code, expr));
        is_found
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
        let is_stored = |code, expr: &Expr| self.loads(expr, is_kind) && !is_current(code, expr);
        let by_operator = self.any_expression(|code, expr| match expr {
            Expr::Is(a, b) | Expr::Less(a, b) => is_stored(code, a) && is_stored(code, b),
            Expr::In(member, _) => is_stored(code, member),
            _ => false,
        });
        let compares_implicitly = |line: &Instruction| match line {
            Instruction::Push(place, _) => matches!(place.ty, Type::Set(..)) && has_kind(&place.ty),
            Instruction::Remove(place, member) => {
                has_kind(&place.ty) && *member != Expr::First(place.clone(), None)
            }
            Instruction::Call(call) => {
                call.answer == ReplyMode::Same && call.results.iter().any(|it| has_kind(&it.ty))
            }
            _ => false,
        };
        let mut lines = self.codes.iter().flat_map(|code| &code.lines);
        by_operator || lines.any(compares_implicitly)
    }

    /// Whether one bit, current or outdated, is too little for the versions of this program.
    pub(crate) fn needs_version_counters(&self) -> bool {
        let has_several = self.any_expression(
            |_, expr| matches!(expr, Expr::VersionOf(data) if data.values(&self.data).len() > 1),
        );
        has_several || self.compares_stored(|ty| matches!(ty, Type::Version(_)), &|_, _| false)
    }

    /// Whether two snapshots can be compared, as parts of records or members of collections.
    pub fn compares_snapshots(&self) -> bool {
        self.compares_stored(is_snapshot, &|_, _| false)
    }

    /// Whether a write can happen while a snapshot or version is in an operation's deferred `send` or pending
    /// reply, where the write does not outdate it.
    pub fn has_buffered_snapshots(&self) -> bool {
        let mut operations = self.services.iter().flat_map(|it| &it.operations);
        let mut broadcasts = self.instant_broadcasts();
        broadcasts.any(|call| self.buffers_during_call(call))
            || operations.any(|operation| self.buffers_during_sends(operation))
    }

    /// Whether a write can happen while the arguments or the earlier replies of a call wait, because the call runs at each server in
    /// turn.
    fn buffers_during_call(&self, call: &Call) -> bool {
        let operation = self.callee(call);
        let gets_snapshot =
            !call.results.is_empty() && self.has_snapshot_or_version(&operation.answers);
        let mut written = operation.can_write.iter();
        let writes_shared = written.any(|data| self.data[*data].server.is_none());
        writes_shared && (gets_snapshot || self.passes_snapshot_or_version(call))
    }

    /// The sends of an operation run in order after its own writes, and its reply waits for them.
    fn buffers_during_sends(&self, operation: &Operation) -> bool {
        let lines_of = |code: CodeId| &self.codes[code].lines;
        let sends_write = |line: &Instruction| match line {
            Instruction::Send(call) if self.network.delay(call.service).is_none() => {
                let codes = self.with_callees([self.callee(call).code].into());
                codes.into_iter().flat_map(lines_of).any(is_write)
            }
            _ => false,
        };
        let sends_snapshot = |line: &Instruction| match line {
            Instruction::Send(call) => self.passes_snapshot_or_version(call),
            _ => false,
        };
        let lines = lines_of(operation.code);
        self.has_snapshot_or_version(&operation.answers) && lines.iter().any(sends_write)
            || can_precede(lines, sends_snapshot, is_write)
            || can_precede(lines, sends_write, sends_snapshot)
    }

    fn passes_snapshot_or_version(&self, call: &Call) -> bool {
        let locals = &self.codes[self.callee(call).code].locals;
        self.has_snapshot_or_version(locals[..call.args.len()].iter().map(|it| &it.ty))
    }

    fn has_snapshot_or_version<'a>(&self, types: impl IntoIterator<Item = &'a Type>) -> bool {
        let is_either = |ty: &Type| matches!(ty, Type::Copy(_) | Type::Version(_));
        types.into_iter().any(|ty| ty.count(is_either, self) > 0)
    }

    /// Whether a stored snapshot that is served, or from which a write is computed, can belong to one of several values: the entries
    /// of a table, or the replicas on several servers.
    pub fn has_ambiguous_snapshots(&self) -> bool {
        let has_several = self.any_expression(
            |_, expr| matches!(expr, Expr::SnapshotOf(data) if data.values(&self.data).len() > 1),
        );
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

/// Whether a path leads from a line that passes `first` to a line that passes `second`.
fn can_precede(
    lines: &[Instruction],
    first: impl Fn(&Instruction) -> bool,
    second: impl Fn(&Instruction) -> bool,
) -> bool {
    let after_first = reach(lines, &first, &|_| false);
    (0..lines.len()).any(|at| after_first[at] && second(&lines[at]))
}

impl Expr {
    /// The class of the counter that this expression evaluates to, or `None` if it is not a counter. A *class* is a set of counters
    /// that are compared with one another.
    pub fn counter_class(&self) -> Option<ClassId> {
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
