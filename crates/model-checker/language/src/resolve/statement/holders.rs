//! Translates the statements that tell the property checks what a client intends or does.
//!
//! `want` says that the client asks for a lock. `hold` says that the client now believes that it holds the lock, and `drop` ends
//! that belief. `serve` says that the client shows a value that it has read. `effect` stands for an action that cannot be undone.

use fencepost_document::help::Help;
use fencepost_document::wording::{listed, quoted};

use super::lock_indices::NamedLock;
use crate::program::{Instruction, Lock, LockId, ServiceId, Snapshot, Type};
use crate::resolve::lower::Lower;
use crate::resolve::number::to_id;
use crate::resolve::type_exprs;
use crate::resolve::types::{Ty, type_name};
use crate::syntax::ast::{self, Expr as Ast, Span, SpannedExpr};

impl Lower<'_, '_> {
    pub(super) fn want_or_drop(
        &mut self,
        named: Option<&SpannedExpr>,
        what: &str,
        make: fn(LockId) -> Instruction,
        span: &Span,
    ) {
        if let Some(lock) = self.own_lock(named, what, span) {
            self.for_each_lock(&lock, None, span, &mut |_, lock, _| make(lock));
        }
    }

    /// Gives a model without any `grant` the lock that its clients decide on among themselves.
    fn declare_implicit_lock(&mut self) {
        self.env.locks.push(Lock {
            name: "lock".to_owned(),
            service: ServiceId(0),
            shared: true,
            quorum: 1,
            longest: Some(0),
        });
        self.env.sharing.is_implicit = true;
        self.env.changed = true;
    }

    /// Resolves the lock that a statement names, or the model's only lock if the statement names none. `what` is the statement's
    /// keyword, for error messages. Returns `None` after an error.
    fn own_lock(
        &mut self,
        named: Option<&SpannedExpr>,
        what: &str,
        span: &Span,
    ) -> Option<NamedLock> {
        if !self.in_client(what, span) {
            return None;
        }
        let names: Vec<&str> = self
            .env
            .locks
            .iter()
            .map(|lock| lock.name.as_str())
            .collect();
        if names.is_empty() {
            self.report
                .error(
                    span,
                    format!("`{what}` needs a lock, but the model does not have one"),
                )
                .help("declare a lock as a variable of a service, as in `owner: grant`");
            return None;
        }
        let Some(named) = named else {
            if names.len() == 1 {
                return Some(NamedLock::default());
            }
            self.report
                .error(span, format!("this `{what}` must say which lock it means"))
                .note(format!(
                    "the model has several locks: {}",
                    listed(&names, "and")
                ))
                .help(Help::write(&format!("{what} {}", names[0])));
            return None;
        };
        if let Ast::Name(name) = &named.node
            && self.lookup(name).is_some()
        {
            let title = format!("{} is not a lock", quoted(name));
            let error = self.report.error(&named.span, title);
            if what == "hold" {
                error.help(Help::replace(
                    "to use it as the token, write `{}`",
                    &[&format!("hold with {name}")],
                ));
            }
            return None;
        }
        self.indexed_lock(named, what)
    }

    /// Translates `hold LOCK while TIMER with TOKEN`, in which all three parts are optional. The belief ends when the timer
    /// expires, and the token is the client's fencing token.
    pub(super) fn hold(
        &mut self,
        lock: Option<&SpannedExpr>,
        while_: Option<&SpannedExpr>,
        with: Option<&SpannedExpr>,
        span: &Span,
    ) {
        if lock.is_none() && self.env.locks.is_empty() && !self.env.services.is_empty() {
            self.declare_implicit_lock();
        }
        let lock = self.own_lock(lock, "hold", span);
        let timer = match while_.map(|timer| self.timer(timer)) {
            Some(None) => return,
            other => other.flatten(),
        };
        let token = match with.map(|token| (token, self.expr(token, None))) {
            None => None,
            Some((token, typed)) => match &typed.ty {
                Ty::Is(ty @ Type::Counter(_)) => Some((typed.expr, ty.clone())),
                Ty::Unknown => return,
                other => {
                    let words = other.known().map_or("none".to_string(), type_name);
                    self.report.error(
                        &token.span,
                        format!("this is {words}, but a fencing token must be a counter"),
                    );
                    return;
                }
            },
        };
        if let Some(lock) = lock {
            self.for_each_lock(&lock, timer.as_ref(), span, &mut |lower, lock, while_| {
                if let Some((_, ty)) = &token {
                    lower.unify_tokens(lock, ty);
                }
                Instruction::Hold {
                    lock,
                    while_,
                    with: token.as_ref().map(|it| it.0.clone()),
                }
            });
        }
    }

    /// Puts all fencing tokens of a lock into one class of counters, so that they can be compared. Unreachable code is ignored.
    pub(super) fn unify_tokens(&mut self, lock: LockId, ty: &Type) {
        if self.dead {
            return;
        }
        match self.env.tokens.get(&lock).cloned() {
            Some(known) => self.unify_counters(&known, ty),
            None => {
                self.env.tokens.insert(lock, ty.clone());
                self.env.changed = true;
            }
        }
    }

    pub(super) fn serve(&mut self, what: &SpannedExpr, span: &Span) {
        if !self.in_client("serve", span) {
            return;
        }
        if let Ast::Field(base, _) = &what.node
            && let Ast::Name(service) = &base.node
            && self.lookup(service).is_none()
        {
            let owner = self.context.owner();
            let Some(data) = type_exprs::named_data(self.env, &owner, what, self.report) else {
                return;
            };
            let shape = self.env.shapes.get(&data).copied();
            let service = self.env.data[data].service;
            let servers = self.env.services[usize::from(service)].servers;
            if let Some(shape) = shape
                && (shape.count > 1 || (shape.of_each_server && servers > 1))
            {
                self.report
                    .error(
                        &what.span,
                        "this data has several entries or servers, so `serve` must say which \
                         value it means",
                    )
                    .help(
                        "assign the result of the call to a variable, as in `x = …`, and then \
                         write `serve x`",
                    );
                return;
            }
            let line = Instruction::Serve(Snapshot::LastRead(data));
            self.emit.line(line, span);
            return;
        }
        let typed = self.expr(what, None);
        match &typed.ty {
            Ty::Is(Type::Copy(_)) => {
                let line = Instruction::Serve(Snapshot::Copy(typed.expr));
                self.emit.line(line, span);
            }
            Ty::Unknown => {}
            other => {
                let words = other.known().map_or("none".to_string(), type_name);
                let title = format!("this is {words}, not a snapshot");
                let error = self.report.error(&what.span, title);
                if let Some(data) = self.env.data.first() {
                    error.help(format!(
                        "to serve the value that was read last, write `serve {}`",
                        data.name
                    ));
                }
            }
        }
    }

    pub(super) fn effect(&mut self, name: &ast::Name, job: Option<&SpannedExpr>, span: &Span) {
        let job = match job.map(|job| self.expr(job, None)) {
            Some(typed) if typed.ty == Ty::Unknown => return,
            other => other.map(|typed| typed.expr),
        };
        let known = self.env.effects.iter().position(|one| *one == name.node);
        let number = known.unwrap_or_else(|| {
            self.env.effects.push(name.node.clone());
            self.env.effects.len() - 1
        });
        self.emit
            .line(Instruction::Effect(to_id(number), job), span);
    }
}
