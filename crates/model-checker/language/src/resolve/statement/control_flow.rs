//! Lowers branches, loops and nondeterministic choice (`either`) to jumps.
//!
//! A *mark* is a jump target, which `emit.place` binds to the next instruction. Code is *dead* if constants make it unreachable.
//! A *label* starts a step of a thread, and a step runs atomically. Each copy of an unrolled loop body has its own *label scope*, so
//! that the body's labels can repeat.

use super::has_label;
use crate::program::{Expr, Instruction, Literal, Type};
use crate::resolve::annotation_sites::loop_head;
use crate::resolve::diagnostics::head;
use crate::resolve::emit::Mark;
use crate::resolve::env::member_at;
use crate::resolve::lower::{Binding, Context, Labels, Loop, Lower};
use crate::resolve::type_exprs;
use crate::syntax::ast::{self, Block, Expr as Ast, Span, Spanned, SpannedExpr};

impl Lower<'_, '_> {
    /// Jumps if the condition equals `value`. Returns the condition's value if it is constant.
    pub(in crate::resolve) fn jump_if(
        &mut self,
        condition: &SpannedExpr,
        value: bool,
        to: Mark,
    ) -> Option<bool> {
        if !self.has_call(condition) {
            let typed = self.yes_no(condition);
            return self.branch(typed, value, to, &condition.span);
        }
        // The condition contains a call, which is an instruction of its own. So `and` and `or` short-circuit by jumps.
        match &condition.node {
            Ast::Not(inner) => self.jump_if(inner, !value, to).map(|known| !known),
            Ast::Binary(left, operator, right)
                if matches!(operator.node, ast::BinaryOp::And | ast::BinaryOp::Or) =>
            {
                let decided_by = operator.node == ast::BinaryOp::Or;
                if value == decided_by {
                    self.jump_if(left, value, to);
                    self.jump_if(right, value, to);
                } else {
                    let past = self.emit.mark();
                    self.jump_if(left, decided_by, past);
                    self.jump_if(right, value, to);
                    self.emit.place(past);
                }
                None
            }
            _ => {
                let typed = self.yes_no(condition);
                self.branch(typed, value, to, &condition.span)
            }
        }
    }

    /// Does what `jump_if` does, for a condition that is already lowered.
    pub(super) fn branch(
        &mut self,
        typed: crate::resolve::lower::Typed,
        value: bool,
        to: Mark,
        span: &Span,
    ) -> Option<bool> {
        if let Some(known) = typed.constant() {
            if known == value {
                self.emit.line(Instruction::Jump(to), span);
            }
            return Some(known);
        }
        // `Branch` jumps if its condition is false.
        let condition = if value {
            crate::resolve::expr::negated(typed).expr
        } else {
            typed.expr
        };
        self.emit.line(Instruction::Branch(condition, to), span);
        None
    }

    pub(super) fn if_(
        &mut self,
        arms: &[(SpannedExpr, Block)],
        otherwise: Option<&Block>,
        span: &Span,
    ) {
        let end = self.emit.mark();
        let was_dead = self.dead;
        let mut decided = false;
        for (condition, block) in arms {
            let next = self.emit.mark();
            self.dead = was_dead || decided;
            let known = self.jump_if(condition, false, next);
            self.part(block, was_dead || decided || known == Some(false));
            decided |= known == Some(true);
            self.emit.line(Instruction::Jump(end), span);
            self.emit.place(next);
        }
        if let Some(block) = otherwise {
            self.part(block, was_dead || decided);
        }
        self.dead = was_dead;
        self.emit.place(end);
    }

    /// Lowers a possibly dead block. A label makes it reachable by `go to`.
    pub(super) fn part(&mut self, block: &Block, dead: bool) {
        let saved = std::mem::replace(&mut self.dead, dead && !has_label(block));
        self.block(block);
        self.dead = saved;
    }

    /// Lowers `loop`. `marked` is the span of its first line if that line ends in `indefinitely`, which lets a holder stay in the
    /// loop forever.
    pub(super) fn loop_(&mut self, body: &Block, marked: Option<&Span>, span: &Span) {
        let start = self.emit.mark();
        let end = self.emit.mark();
        self.emit.place(start);
        if let Some(line) = marked {
            self.emit.placeholder(&loop_head(line));
        }
        self.loops.push(Loop { end, next: start });
        self.block(body);
        self.loops.pop();
        self.emit.line(Instruction::Jump(start), &head(span));
        self.emit.place(end);
    }

    /// Unrolls `repeat`: updating a loop counter before a label would add a step.
    pub(super) fn repeat(
        &mut self,
        times: &SpannedExpr,
        body: &Block,
        otherwise: Option<&Block>,
        span: &Span,
    ) {
        let Some(count) = self.constant(times) else {
            return;
        };
        if !(1..=64).contains(&count) {
            self.report
                .error(
                    &times.span,
                    format!("this block would be repeated {count} times"),
                )
                .note("the number after `repeat` must be from 1 to 64");
            return;
        }
        let end = self.emit.mark();
        for _ in 0..count {
            if !self.count_expansion(&head(span)) {
                return;
            }
            let next = self.emit.mark();
            self.loops.push(Loop { end, next });
            self.in_label_scope(|lower| lower.block(body));
            self.loops.pop();
            self.emit.place(next);
        }
        if let Some(block) = otherwise {
            self.block(block);
        }
        self.emit.place(end);
    }

    /// Runs `make` in a new label scope.
    pub(super) fn in_label_scope(&mut self, make: impl FnOnce(&mut Self)) {
        let outer = self.label_scope;
        self.labels.push(Labels {
            outer: Some(outer),
            ..Labels::default()
        });
        self.label_scope = self.labels.len() - 1;
        make(self);
        self.label_scope = outer;
    }

    pub(super) fn either(&mut self, blocks: &[Block], span: &Span) {
        let end = self.emit.mark();
        let marks: Vec<Mark> = blocks.iter().map(|_| self.emit.mark()).collect();
        self.emit
            .line(Instruction::Either(marks.clone()), &head(span));
        for (block, mark) in blocks.iter().zip(marks) {
            self.emit.place(mark);
            self.block(block);
            self.emit.line(Instruction::Jump(end), span);
        }
        self.emit.place(end);
    }

    pub(super) fn for_each(&mut self, binder: &ast::Binder, body: &Block, span: &Span) {
        if !self.may_declare(&binder.name) {
            return;
        }
        match &binder.over {
            ast::Domain::Type(ty) => self.for_each_of(&binder.name, ty, body, span),
            ast::Domain::Members(of) => self.for_each_member(&binder.name, of, body, span),
        }
    }

    /// Unrolls a loop over all values of a type.
    pub(super) fn for_each_of(
        &mut self,
        name: &ast::Name,
        ty: &Spanned<ast::TypeExpr>,
        body: &Block,
        span: &Span,
    ) {
        let owner = self.context.owner();
        let Some((domain, member)) = type_exprs::domain(self.env, &owner, ty, self.report) else {
            return;
        };
        let count = self.members(&domain);
        if count > 64 {
            self.report
                .error(&ty.span, format!("this loop would run {count} times"))
                .note("`for each` can go over at most 64 values");
            return;
        }
        let end = self.emit.mark();
        self.empty_blocks += usize::from(count == 0);
        for index in 0..count {
            let value = member_at(&domain, index);
            if !self.count_expansion(&head(span)) {
                return;
            }
            let next = self.emit.mark();
            self.scope
                .push((name.node.clone(), Binding::Constant(value, member.clone())));
            self.loops.push(Loop { end, next });
            self.in_label_scope(|lower| lower.block(body));
            self.loops.pop();
            self.scope.pop();
            self.emit.place(next);
        }
        self.emit.place(end);
    }

    /// Iterates over a collection by draining a copy of it.
    pub(super) fn for_each_member(
        &mut self,
        name: &ast::Name,
        of: &SpannedExpr,
        body: &Block,
        span: &Span,
    ) {
        let Some((place, member, max)) = self.collection(of) else {
            return;
        };
        self.check_comparable(&member, &of.span);
        if self.env.sharing.holders_of(&place.ty).is_some() {
            self.report
                .error(&of.span, "`for each` cannot loop over a shared grant")
                .help("write `for each c in client`, and test `c in readers`");
            return;
        }
        let is_queue = matches!(place.ty, Type::Queue(..));
        let ty = place.ty.clone();
        let copy = self.temporary(&format!("members for {}", name.node), Some(ty.clone()));
        let local = self.temporary(&name.node, Some(member.clone()));
        let copy = self.local_place(copy, ty);
        let one = self.local_place(local, member);
        let (next, end) = (self.emit.mark(), self.emit.mark());
        assert!(max > 0);
        let head = head(span);
        self.emit
            .line(Instruction::Set(copy.clone(), Expr::Load(place)), &head);
        self.emit.place(next);
        let empty = Expr::Is(
            Box::new(Expr::LengthOf(copy.clone())),
            Box::new(Expr::Value(Literal::Number(0))),
        );
        self.emit
            .line(Instruction::Branch(Expr::Not(Box::new(empty)), end), &head);
        let chosen = if is_queue {
            Expr::First(copy.clone(), None)
        } else {
            Expr::Pick(copy.clone(), None)
        };
        self.emit.line(Instruction::Set(one.clone(), chosen), &head);
        self.emit
            .line(Instruction::Remove(copy, Expr::Load(one)), &head);
        self.scope.push((name.node.clone(), Binding::Local(local)));
        self.loops.push(Loop { end, next });
        self.block(body);
        self.loops.pop();
        self.scope.pop();
        self.emit.bounded_jump(next, &head);
        self.emit.place(end);
    }

    /// Lowers `break` if `ends` is set, and otherwise `continue`. In a thread, `continue` also ends the step.
    pub(super) fn leave(&mut self, span: &Span, ends: bool) {
        let what = if ends { "break" } else { "continue" };
        let Some(around) = self.loops.last().copied() else {
            let note = if self.inside.is_empty() {
                "it must be inside `loop`, `repeat` or `for each`"
            } else {
                "a procedure cannot exit its caller's loop"
            };
            self.report
                .error(span, format!("this `{what}` is not inside a loop"))
                .note(note);
            return;
        };
        if ends {
            self.emit.line(Instruction::Jump(around.end), span);
            return;
        }
        if let Context::Thread(..) = self.context {
            self.emit.line(Instruction::NextTick, span);
        }
        self.emit.line(Instruction::Jump(around.next), span);
    }
}
