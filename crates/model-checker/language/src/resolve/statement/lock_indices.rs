//! Variable indices in `want`, `hold` and `drop`. The instructions name a constant lock and timer, so such a
//! statement expands to one branch per value of each index.
//!
//! For example, `hold lock.owner[k]` selects a lock from a table. The locks of a table are numbered consecutively, and the *stride*
//! of an index is the amount by which the lock's number grows when the index grows by one.

use crate::program::{Domain, Expr, Instruction, Literal, LockId, PathStep, Place, Type};
use crate::resolve::env::{Variable, declared, innermost, member_at};
use crate::resolve::lower::Lower;
use crate::resolve::number::to_id;
use crate::resolve::type_exprs;
use crate::syntax::ast::{Expr as Ast, Span, SpannedExpr};

/// A lock as client code names it.
#[derive(Clone, Default)]
pub(super) struct NamedLock {
    /// The lock if all variable indices have their lowest value.
    first: usize,
    /// Each index that is not a constant, with its stride.
    indices: Vec<(PathStep, usize)>,
}

impl Lower<'_, '_> {
    /// Resolves an expression that the generated code evaluates more than once.
    pub(super) fn deterministic(&mut self, expr: &SpannedExpr, ty: &Type) -> Option<Expr> {
        let value = self.expected(expr, ty)?.expr;
        self.require_deterministic(&value, &expr.span)
            .then_some(value)
    }

    pub(super) fn require_deterministic(&mut self, value: &Expr, span: &Span) -> bool {
        let chooses = value.chooses();
        if chooses {
            self.report
                .error(span, "a choice with `any` is not allowed here")
                .help("assign the chosen value to a variable first");
        }
        !chooses
    }

    /// Resolves `service.field` with all its indices.
    pub(super) fn indexed_lock(&mut self, named: &SpannedExpr, what: &str) -> Option<NamedLock> {
        let (mut base, mut indices) = (named, Vec::new());
        while let Ast::Index(table, index) = &base.node {
            indices.push(index);
            base = table;
        }
        let (first, _) = type_exprs::named_lock(self.env, None, base, self.report)?;
        let (variable, mut ty) = self.variable_of(first)?;
        let mut lock = NamedLock {
            first: first.into(),
            indices: Vec::new(),
        };
        for index in indices.into_iter().rev() {
            let (None, Type::Table(domain, row)) = (self.env.sharing.holders_of(&ty), ty) else {
                self.report
                    .error(
                        &index.span,
                        "this lock has fewer indexes than are given here",
                    )
                    .help("give one index for each `per` in its declaration");
                return None;
            };
            let value = self.deterministic(index, &self.member_type(&domain, Some(&variable)))?;
            let stride = self.env.lock_count(&row);
            match self.position(&value, &domain) {
                Some(at) => lock.first += at * stride,
                None => lock.indices.push((PathStep::Index(value, domain), stride)),
            }
            ty = *row;
        }
        if self.env.lock_count(&ty) > 1 {
            self.report
                .error(
                    &named.span,
                    "this is a table of locks, so the statement must say which lock it means",
                )
                .help(format!(
                    "add an index, as in `{what} {}`",
                    self.env.locks[LockId::from(lock.first)].name
                ));
            return None;
        }
        Some(lock)
    }

    /// The locks that the variable indices can select.
    pub(super) fn possible_locks(&self, lock: &NamedLock) -> Vec<LockId> {
        let mut all = vec![lock.first];
        for (step, stride) in &lock.indices {
            if let PathStep::Index(_, domain) = step {
                let offsets = (0..self.members(domain)).map(|at| at * stride);
                all = offsets
                    .flat_map(|offset| all.iter().map(move |it| it + offset))
                    .collect();
            }
        }
        all.into_iter().map(to_id::<LockId>).collect()
    }

    fn variable_of(&self, first: LockId) -> Option<(Variable, Type)> {
        let mut variables = declared(self.env).into_iter();
        let (_, variable, known) =
            variables.find(|it| *innermost(&it.2.ty) == Type::Grant(first))?;
        Some((variable, known.ty.clone()))
    }

    /// The position of an index that is a constant in its domain.
    fn position(&self, index: &Expr, domain: &Domain) -> Option<usize> {
        (0..self.members(domain)).find(|at| *index == Expr::Value(member_at(domain, *at)))
    }

    /// Emits an instruction for every lock and timer that the indices can select.
    pub(super) fn for_each_lock(
        &mut self,
        lock: &NamedLock,
        timer: Option<&Place>,
        span: &Span,
        make: &mut dyn FnMut(&mut Self, LockId, Option<Place>) -> Instruction,
    ) {
        let of_timer = timer
            .into_iter()
            .flat_map(|it| &it.path)
            .filter(|step| match step {
                PathStep::Field(_) | PathStep::Index(Expr::MeClient, _) => false,
                PathStep::Index(index, domain) => self.position(index, domain).is_none(),
            });
        // Branch on the first index that is not a constant. The recursive call below handles the remaining indices.
        let variable = lock.indices.iter().map(|it| &it.0).chain(of_timer).next();
        let Some(step @ PathStep::Index(index, domain)) = variable else {
            let line = make(self, to_id(lock.first), timer.cloned());
            return self.emit.line(line, span);
        };
        if !self.require_deterministic(index, span) || !self.count_expansion(span) {
            return;
        }
        self.check_index(index, domain, span);
        let (end, count) = (self.emit.mark(), self.members(domain));
        for at in 0..count {
            let (value, next) = (Expr::Value(member_at(domain, at)), self.emit.mark());
            if at + 1 < count {
                let is_it = Expr::Is(Box::new(index.clone()), Box::new(value.clone()));
                self.emit.line(Instruction::Branch(is_it, next), &(0..0));
            }
            let (mut lock, mut timer) = (lock.clone(), timer.cloned());
            for (_, stride) in lock.indices.extract_if(.., |it| it.0 == *step) {
                lock.first += at * stride;
            }
            for same in timer
                .iter_mut()
                .flat_map(|it| &mut it.path)
                .filter(|it| *it == step)
            {
                *same = PathStep::Index(value.clone(), domain.clone());
            }
            self.for_each_lock(&lock, timer.as_ref(), span, make);
            self.emit.line(Instruction::Jump(end), span);
            self.emit.place(next);
        }
        self.emit.place(end);
    }

    /// Raises the usual run-time error for an invalid index, by storing into a table that is never read.
    fn check_index(&mut self, index: &Expr, domain: &Domain, span: &Span) {
        let table = Type::Table(domain.clone(), Box::new(Type::YesNo));
        let local = self.temporary("this table", Some(table));
        let mut entry = self.local_place(local, Type::YesNo);
        entry
            .path
            .push(PathStep::Index(index.clone(), domain.clone()));
        self.emit.line(
            Instruction::Set(entry, Expr::Value(Literal::YesNo(false))),
            span,
        );
    }
}
