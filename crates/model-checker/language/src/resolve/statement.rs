//! Type-checks statements and lowers them to instructions. Assignments, timers, threads and collections are handled here, and the
//! other statements in submodules.
//!
//! A *label* starts a step of a thread, and a step runs atomically. A *grant* is a variable that stores the holder of a lock, and
//! a *shared grant* can have several holders. A `data` variable is a value that the lock protects, and a *snapshot* is a copy of it.
//! The *basis* of a write is the earlier value from which the written value is computed. `emit.mark()` creates a jump target.

mod annotations;
mod control_flow;
mod grants;
mod holders;
mod lock_indices;
mod notifications;
mod procedures;
mod replies;
mod waits;

use fencepost_document::help::Help;
use fencepost_document::wording::quoted;

use super::env::{Part, Variable};
use super::lower::{Context, GoTo, Lower, ResolvedPlace, with_stack};
use super::number::to_id;
use super::types::{Ty, is_assignable, type_name};
use crate::program::{Basis, DataId, Expr, Instruction, Literal, Type};
use crate::syntax::ast::{self, Block, Expr as Ast, Span, Spanned, SpannedExpr, Stmt, at};
use crate::syntax::limits;
use grants::Lease;

impl Lower<'_, '_> {
    pub(super) fn block(&mut self, block: &Block) {
        self.depth += 1;
        self.empty_blocks += usize::from(block.is_empty());
        // `indefinitely` says that a holder may stay at a statement forever. The parser puts it before the statement that it applies
        // to.
        let mut marked = Vec::new();
        for statement in block {
            if let Stmt::Indefinitely(locks) = &statement.node {
                marked.push((&statement.span, locks));
                continue;
            }
            self.report
                .within(limits::INLINED_DEPTH, self.depth, &statement.span);
            if self.report.has_exceeded_limit() {
                break;
            }
            self.env.code_size += 1;
            let (emitted, empty_blocks) = (self.emit.len(), self.empty_blocks);
            with_stack(|| match &statement.node {
                Stmt::Loop(body) => {
                    self.loop_(body, marked.first().map(|it| it.0), &statement.span);
                }
                _ => self.statement(statement),
            });
            for (line, locks) in marked.drain(..) {
                self.indefinitely(line, locks, emitted);
            }
            // A statement without any instructions is recorded, so that code cannot silently be missing from the program.
            if self.emit.len() == emitted && self.empty_blocks == empty_blocks {
                self.omit(&statement.span);
            }
            self.check_limits(&statement.span);
        }
        self.depth -= 1;
    }

    /// Reports a limit that the statement just lowered has exceeded.
    fn check_limits(&mut self, span: &Span) {
        let names = self.env.effects.len().max(self.env.notices.len());
        self.report.within(limits::NAMES, names, span);
        self.report
            .within(limits::STATE_SIZE, self.locals.len(), span);
        self.report.within(limits::LABELS, self.label_count, span);
        self.report
            .within(limits::CODE_SIZE, self.env.code_size, span);
        if self.emit.too_long {
            self.report.exceed(limits::INSTRUCTIONS, span);
        }
    }

    fn statement(&mut self, statement: &Spanned<Stmt>) {
        let span = &statement.span;
        match &statement.node {
            Stmt::Effect { .. } | Stmt::Notify { .. } if self.env.has_only_actions() => {
                self.report
                    .error(span, "the model has no clients")
                    .label("`effect` and `notify` need a client")
                    .help("record the event in a variable, or add a `[client.NAME]` table");
            }
            Stmt::Label { name, body } => self.label(name, body),
            Stmt::Assign { targets, value } => self.assign(targets, value, span),
            Stmt::Grant {
                target,
                to,
                joins,
                length,
                promised,
            } => self.grant(target, to, &Lease::new(*joins, length, promised), span),
            Stmt::Revoke(target) => self.revoke(target, span),
            Stmt::Raise(target) => self.raise(target, span),
            Stmt::StartTimer { timer, length } => self.start_timer(timer, length, span),
            Stmt::StartThread(name) => self.start_thread(name, span),
            Stmt::Stop(what) => self.stop(what.as_ref(), span),
            Stmt::Push { value, to } => self.push(value, to, span),
            Stmt::Remove { value, from } => self.remove(value, from, span),
            Stmt::Read(data) => self.read(data, span),
            Stmt::Write { data, basis } => self.write(data, basis, span),
            Stmt::Refuse(guard) => self.guarded(guard, Instruction::Refuse, "refuse", span),
            Stmt::NoAnswer(guard) => self.guarded(guard, Instruction::NoAnswer, "no answer", span),
            Stmt::Return(values) => self.returned(values, span),
            Stmt::Do(expr) => match self.as_keyword(expr) {
                Some(("assert", args)) => self.assertion(args, span),
                Some(("under", args)) => self.under(args, span),
                _ => self.call_statement(expr, span),
            },
            Stmt::Send(call) => self.send(call, span),
            Stmt::Retry { targets, call } => self.retry(targets, call, None, span),
            Stmt::RetryEvery {
                targets,
                call,
                interval,
            } => self.retry(targets, call, Some(interval), span),
            Stmt::Notify {
                client,
                notice,
                value,
                within,
            } => self.notify(client, notice, value.as_ref(), within.as_ref(), span),
            Stmt::Await {
                targets,
                notice,
                within,
            } => self.await_notice(targets, notice, within.as_ref(), span),
            Stmt::If { arms, otherwise } => self.if_(arms, otherwise.as_ref(), span),
            Stmt::Loop(body) => self.loop_(body, None, span),
            Stmt::Repeat {
                times,
                body,
                otherwise,
            } => self.repeat(times, body, otherwise.as_ref(), span),
            Stmt::Either(blocks) => self.either(blocks, span),
            Stmt::ForEach { binder, body } => self.for_each(binder, body, span),
            Stmt::Break => self.leave(span, true),
            Stmt::Continue => self.leave(span, false),
            Stmt::GoTo(name) => self.go_to(name, span),
            Stmt::Wait { least, most } => self.wait(least, most.as_ref(), span),
            Stmt::WaitUntil(condition) => self.wait_until(condition, span),
            Stmt::WaitAny => self.wait_any(span),
            Stmt::Want(lock) => self.want_or_drop(lock.as_ref(), "want", Instruction::Want, span),
            Stmt::Hold { lock, while_, with } => {
                self.hold(lock.as_ref(), while_.as_ref(), with.as_ref(), span);
            }
            Stmt::Drop(lock) => self.want_or_drop(lock.as_ref(), "drop", Instruction::Drop, span),
            Stmt::Serve(what) => self.serve(what, span),
            Stmt::Effect { name, job } => self.effect(name, job.as_ref(), span),
            Stmt::Indefinitely(_) => unreachable!("`Lower::block` takes the marks"),
            Stmt::Error => self.report.invalid_statement(),
        }
    }

    /// Returns `is_here`. If it is false, reports that the statement `what` is allowed only in the code that `belongs` describes.
    fn only_in(&mut self, is_here: bool, what: &str, belongs: &str, span: &Span) -> bool {
        if !is_here {
            let title = match what {
                "label" => format!("a label can only be used in {belongs}"),
                _ => format!("`{what}` can only be used in {belongs}"),
            };
            let error = self.report.error(span, title);
            if what == "return" && self.context.kind().is_some() {
                error.help(
                    "in a thread, use `continue` or `go to` to jump, and `stop` to end the thread",
                );
            }
        }
        is_here
    }

    fn in_thread(&mut self, what: &str, span: &Span) -> bool {
        let here = matches!(self.context, Context::Thread(..));
        self.only_in(here, what, "a thread of a client", span)
    }

    fn in_client(&mut self, what: &str, span: &Span) -> bool {
        let here = self.context.kind().is_some();
        self.only_in(here, what, "a client", span)
    }

    fn in_service(&mut self, what: &str, span: &Span) -> bool {
        let here = self.context.service().is_some();
        self.only_in(here, what, "a service", span)
    }

    fn in_operation(&mut self, what: &str, span: &Span) -> bool {
        let here = matches!(self.context, Context::Operation(..));
        self.only_in(here, what, "an operation", span)
    }

    fn label(&mut self, name: &ast::Name, body: &Block) {
        if !self.in_thread("label", &name.span) {
            self.block(body);
            return;
        }
        let labels = &self.labels[self.label_scope].known;
        if let Some((_, other)) = labels.get(&name.node).cloned() {
            let title = format!("there are two labels named {}", quoted(&name.node));
            self.report
                .error(&name.span, title)
                .beside(&other, "first defined here");
        }
        let mark = self.emit.mark();
        self.emit.place(mark);
        self.labels[self.label_scope]
            .known
            .insert(name.node.clone(), (mark, name.span.clone()));
        self.label_count += 1;
        self.emit.label = Some(name.node.as_str().into());
        self.emit.line(Instruction::Step, &name.span);
        self.block(body);
    }

    fn go_to(&mut self, name: &ast::Name, span: &Span) {
        if !self.in_thread("go to", span) {
            return;
        }
        let mark = self.emit.mark();
        self.emit.line(Instruction::Jump(mark), span);
        self.gotos.push(GoTo {
            name: name.clone(),
            from: self.label_scope,
            mark,
        });
    }

    pub(super) fn assign(&mut self, targets: &[SpannedExpr], value: &SpannedExpr, span: &Span) {
        if let Some(call) = self.as_call(value) {
            // `false` says that no condition tests the result of the call.
            self.call_into(targets, &call, span, false);
            return;
        }
        let [target] = targets else {
            self.report.error(
                &value.span,
                "only the results of a call can be assigned to several variables",
            );
            return;
        };
        let Some(found) = self.target(target) else {
            self.expr(value, None);
            return;
        };
        if self.rejects_increment(target, value) {
            return;
        }
        match found.ty.known() {
            Some(Type::Grant(lock)) => {
                let lock = *lock;
                self.set_grant(found, lock, value, span);
                return;
            }
            Some(Type::Data(_)) => {
                self.report
                    .error(&target.span, "a `data` variable cannot be assigned")
                    .help("to change a `data` variable `d`, use the statement `write d`");
                return;
            }
            Some(Type::Timer(_))
                if !matches!(value.node, Ast::Name(_) | Ast::Index(..) | Ast::Field(..)) =>
            {
                self.report
                    .error(&value.span, "only another timer can be assigned to a timer")
                    .help("to start a timer `t`, write for example `start t for 3`");
                return;
            }
            _ => {}
        }
        let typed = self.expr(value, found.ty.known());
        if let Ty::Is(known) = &found.ty {
            let is_local =
                matches!(found.variable, Some(Variable::Local(..))) && found.parts.is_empty();
            // A local's range widens to fit the value.
            let fine = match (&typed.ty, is_local) {
                (Ty::Is(ty), true) if is_assignable(known, ty) => true,
                (Ty::None, true) => {
                    matches!(
                        known,
                        Type::Number { .. } | Type::Duration { .. } | Type::Choice { .. }
                    ) || self.check(value, &typed, known)
                }
                _ => self.check(value, &typed, known),
            };
            if !fine {
                return;
            }
        }
        // Find out whether this assignment itself widens a range, so that it can be blamed if inference does not converge.
        let had_changed = std::mem::take(&mut self.env.changed);
        self.infer(&found, &typed.ty);
        if self.env.changed && matches!(typed.ty, Ty::Is(Type::Number { .. })) {
            self.number_grows(&found, &target.span, &typed.expr, &value.span);
        }
        self.env.changed |= had_changed;
        self.emit
            .line(Instruction::Set(found.place, typed.expr), span);
    }

    fn raise(&mut self, target: &SpannedExpr, span: &Span) {
        let Some(found) = self.place(target) else {
            return;
        };
        match &found.ty {
            Ty::Is(Type::Counter(_)) => self.emit.line(Instruction::Raise(found.place), span),
            Ty::Is(ty) => {
                let (words, name) = (type_name(ty), self.written(&target.span));
                let error = self.report.error(
                    &target.span,
                    format!("this is {words}, but `raise` needs a counter"),
                );
                if let Type::Number { .. } = ty {
                    error.help(Help::write(&format!("{name} = {name} + 1")));
                }
            }
            Ty::Unknown | Ty::None => {}
        }
    }

    fn start_timer(&mut self, timer: &SpannedExpr, length: &SpannedExpr, span: &Span) {
        let ticks = self.length_or_remainder(length);
        let Some(found) = self.place(timer) else {
            return;
        };
        match (&found.ty, ticks) {
            (Ty::Is(Type::Timer(known)), Some((value, max))) => {
                if max > *known && !self.dead {
                    self.duration_grows(&length.span);
                }
                self.infer(&found, &Ty::Is(Type::Timer(max)));
                self.emit
                    .line(Instruction::StartTimer(found.place, value), span);
            }
            (Ty::Is(Type::Timer(_)) | Ty::Unknown | Ty::None, _) => {}
            (Ty::Is(ty), _) => {
                let words = type_name(ty);
                self.report
                    .error(&timer.span, format!("this is {words}, not a timer"));
            }
        }
    }

    fn own_thread(&mut self, name: &ast::Name) -> Option<usize> {
        let found = self.thread(&name.node);
        if found.is_none() {
            let names = self.own_threads();
            let names: Vec<_> = names.iter().map(String::as_str).collect();
            let title = format!("the client does not have a thread {}", quoted(&name.node));
            self.report
                .unknown(name, title, "available threads:", &names);
        }
        found
    }

    fn start_thread(&mut self, name: &ast::Name, span: &Span) {
        if !self.in_client("start", span) {
            return;
        }
        let Some(thread) = self.own_thread(name) else {
            return;
        };
        if let Context::Thread(_, own) = self.context
            && own == thread
        {
            self.report.error(
                span,
                "a thread cannot start itself, because it is already running",
            );
            return;
        }
        self.emit
            .line(Instruction::StartThread(to_id(thread)), span);
    }

    /// Lowers `stop`, which ends the current thread, or `stop NAME`, which stops a thread or a timer.
    fn stop(&mut self, what: Option<&SpannedExpr>, span: &Span) {
        let Some(what) = what else {
            if self.in_thread("stop", span) {
                self.emit.line(Instruction::Stop, span);
            }
            return;
        };
        match &what.node {
            Ast::Name(name) if self.thread(name).is_some() || self.lookup(name).is_none() => {
                let name = at(name.clone(), what.span.clone());
                self.stop_thread(&name, span);
            }
            _ => {
                if let Some(timer) = self.timer_to_set(what) {
                    let over = Expr::Value(Literal::Empty);
                    self.emit.line(Instruction::Set(timer.place, over), span);
                }
            }
        }
    }

    fn stop_thread(&mut self, name: &ast::Name, span: &Span) {
        if !self.in_client("stop", span) {
            return;
        }
        let Some(thread) = self.own_thread(name) else {
            return;
        };
        match self.context {
            Context::Thread(_, own) if own == thread => self.emit.line(Instruction::Stop, span),
            _ => self.emit.line(Instruction::StopThread(to_id(thread)), span),
        }
    }

    fn push(&mut self, value: &SpannedExpr, to: &SpannedExpr, span: &Span) {
        let found = self.place(to);
        if let Some(found) = &found
            && self.env.sharing.holders_of(&found.place.ty).is_some()
        {
            return self.push_grant(found, to, value, &Lease::default(), span);
        }
        let collection = self.collection_of(found, to);
        let Some((found, member)) = collection else {
            self.expr(value, None);
            return;
        };
        if let Some(typed) = self.expected(value, &member) {
            if let Type::Set(..) = found.place.ty {
                self.check_comparable(&member, span);
            }
            let inside = ResolvedPlace {
                parts: [found.parts.as_slice(), &[Part::Member]].concat(),
                ty: Ty::Is(member),
                ..found
            };
            self.infer(&inside, &typed.ty);
            self.emit
                .line(Instruction::Push(inside.place, typed.expr), span);
        }
    }

    fn remove(&mut self, value: &SpannedExpr, from: &SpannedExpr, span: &Span) {
        let found = self.place(from);
        if let Some(found) = &found
            && let Some(lock) = self.env.sharing.holders_of(&found.place.ty)
        {
            return self.remove_grant(&found.place, lock, value, span);
        }
        let collection = self.collection_of(found, from);
        let Some((found, member)) = collection else {
            self.expr(value, None);
            return;
        };
        if let Some(typed) = self.expected(value, &member) {
            if let Ty::Is(given) = &typed.ty {
                self.unify_counters(&member, &given.clone());
            }
            self.check_comparable(&member, span);
            self.emit
                .line(Instruction::Remove(found.place, typed.expr), span);
        }
    }

    /// Checks that a place is a queue or a set. Returns the place and the type of its members.
    fn collection_of(
        &mut self,
        found: Option<ResolvedPlace>,
        expr: &SpannedExpr,
    ) -> Option<(ResolvedPlace, Type)> {
        let found = found?;
        match &found.ty {
            Ty::Is(Type::Queue(member, _) | Type::Set(member, _)) => {
                let member = (**member).clone();
                Some((found, member))
            }
            Ty::Is(ty) => {
                let words = type_name(ty);
                self.report
                    .error(&expr.span, format!("this is {words}, not a queue or a set"));
                None
            }
            Ty::Unknown | Ty::None => None,
        }
    }

    fn read(&mut self, data: &SpannedExpr, span: &Span) {
        if self.in_operation("read", span)
            && let Some(data) = self.data_place(data)
        {
            self.emit.line(Instruction::Read(data), span);
        }
    }

    fn write(&mut self, data: &SpannedExpr, basis: &ast::Basis, span: &Span) {
        if !self.in_operation("write", span) {
            return;
        }
        let place = self.data_place(data);
        let basis = match basis {
            ast::Basis::LastRead => Some(Basis::LastRead),
            ast::Basis::Blind => Some(Basis::Blind),
            ast::Basis::Copy(from) => place
                .as_ref()
                .and_then(|place| self.snapshot_basis(data, place.first, from)),
        };
        if let (Some(place), Some(basis)) = (place, basis) {
            self.emit.line(Instruction::Write(place, basis), span);
        }
    }

    /// The basis of `write target from snapshot`, where `target` is the protected value `data`.
    fn snapshot_basis(
        &mut self,
        target: &SpannedExpr,
        data: DataId,
        snapshot: &SpannedExpr,
    ) -> Option<Basis> {
        let ty = Type::Copy(data);
        let typed = self.expr(snapshot, Some(&ty));
        if let Ty::Is(Type::Copy(other)) = typed.ty
            && other != data
        {
            let (service, name) = self.env.data_name(data);
            let (other_service, other_name) = self.env.data_name(other);
            let source = format!("{other_service}.{other_name}");
            let title = format!("this is a snapshot of `{source}`, not of `{service}.{name}`");
            let (target, value) = (self.written(&target.span), self.written(&snapshot.span));
            self.report.error(&snapshot.span, title).help(format!(
                "to keep a copy of another value, as a cache does, declare `{name}: copy of {source}` and write `{target} = {value}`"
            ));
            return None;
        }
        self.check(snapshot, &typed, &ty)
            .then_some(Basis::Copy(typed.expr))
    }
}

/// Whether a block contains a label that a `go to` could reach. The body of a `repeat` is not searched.
fn has_label(block: &Block) -> bool {
    block.iter().any(|statement| match &statement.node {
        Stmt::Label { .. } => true,
        Stmt::If { arms, otherwise } => {
            arms.iter().any(|(_, block)| has_label(block))
                || otherwise.as_ref().is_some_and(has_label)
        }
        Stmt::Loop(block)
        | Stmt::ForEach { body: block, .. }
        | Stmt::Repeat {
            otherwise: Some(block),
            ..
        } => has_label(block),
        Stmt::Either(blocks) => blocks.iter().any(has_label),
        _ => false,
    })
}
