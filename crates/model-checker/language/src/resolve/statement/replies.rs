//! Translates `return`, `refuse`, `no answer` and call statements into instructions, and infers the type of each operation's
//! response.
//!
//! An operation ends in one of three ways. `return` sends a positive response, `refuse` rejects the request, and `no answer` sends
//! nothing.

use crate::program::{Instruction, Type};
use crate::resolve::lower::{Context, Lower};
use crate::resolve::types::{Ty, is_assignable, only_none, optional, type_name};
use crate::syntax::ast::{Expr as Ast, Guard, Span, SpannedExpr, at};

impl Lower<'_, '_> {
    /// Emits `line` under the statement's optional condition, as in `refuse unless …`. `what` is the keyword, for error messages.
    pub(super) fn guarded(&mut self, guard: &Guard, line: Instruction, what: &str, span: &Span) {
        if !self.in_operation(what, span) {
            return;
        }
        // The instruction is skipped when the condition evaluates to `value`.
        let (condition, value) = match guard {
            Guard::Always => {
                self.emit.line(line, span);
                return;
            }
            Guard::If(condition) | Guard::While(condition) => (condition, false),
            Guard::Unless(condition) => (condition, true),
        };
        let past = self.emit.mark();
        self.jump_if(condition, value, past);
        self.emit.line(line, span);
        self.emit.place(past);
    }

    pub(super) fn returned(&mut self, values: &[SpannedExpr], span: &Span) {
        if !self.in_operation("return", span) {
            return;
        }
        self.returns = true;
        if let [value] = values {
            let typed = self.returned_value(0, value);
            // A single yes/no value is not sent as a value. Yes becomes a plain `return`, and no becomes `refuse`.
            if typed.ty == Ty::Is(Type::YesNo) {
                let no = self.emit.mark();
                match typed.constant() {
                    Some(true) => {}
                    Some(false) => self.emit.line(Instruction::Jump(no), span),
                    None => self.emit.line(Instruction::Branch(typed.expr, no), span),
                }
                self.answers(Vec::new(), span);
                self.emit.line(Instruction::Return(Vec::new()), span);
                self.emit.place(no);
                self.emit.line(Instruction::Refuse, span);
                return;
            }
            self.answers(vec![typed.ty], span);
            self.emit.line(Instruction::Return(vec![typed.expr]), span);
            return;
        }
        let (types, values) = (0..)
            .zip(values)
            .map(|(position, value)| self.returned_value(position, value))
            .map(|typed| (typed.ty, typed.expr))
            .unzip();
        self.answers(types, span);
        self.emit.line(Instruction::Return(values), span);
    }

    /// Merges these types into the operation's reply type.
    pub(super) fn answers(&mut self, types: Vec<Ty>, span: &Span) {
        let Context::Operation(service, operation) = self.context else {
            return;
        };
        // An unreachable `return` does not determine the response type. Its types are only kept as a fallback for positions at
        // which the reachable code returns `none`.
        if self.dead {
            let operation = &mut self.env.services[service].operations[operation];
            let types = types.iter().map(|it| match it.known()? {
                ty @ (Type::Number { .. } | Type::Client | Type::YesNo) => Some(optional(ty)),
                _ => None,
            });
            operation.unreachable_values = types.collect();
            return;
        }
        let known = &self.env.services[service].operations[operation].answers;
        match known.clone() {
            None => {
                let unreachable =
                    &self.env.services[service].operations[operation].unreachable_values;
                let type_of = |(index, ty): (usize, &Ty)| match ty {
                    Ty::None if self.env.untyped_is_none => Some(
                        unreachable
                            .get(index)
                            .cloned()
                            .flatten()
                            .unwrap_or_else(only_none),
                    ),
                    ty => ty.known().cloned(),
                };
                let types: Option<Vec<Type>> = types.iter().enumerate().map(type_of).collect();
                if let Some(types) = types {
                    self.env.services[service].operations[operation].answers = Some(types);
                    self.env.changed = true;
                }
            }
            Some(known) if known.len() != types.len() => {
                let title = format!(
                    "the operation returns {} here, but {} elsewhere",
                    answered(types.len()),
                    answered(known.len())
                );
                self.report
                    .error(span, title)
                    .note("every `return` of an operation must have the same number of values");
            }
            Some(known) => {
                let mut merged = Vec::new();
                for (known, given) in known.iter().zip(&types) {
                    merged.push(match given {
                        Ty::Is(given) if *known == only_none() => optional(given),
                        Ty::Is(given) if is_assignable(known, given) => {
                            self.env.counters.merged(known, given, false)
                        }
                        Ty::Is(given) => {
                            let title = format!(
                                "the operation returns {} here, but {} elsewhere",
                                type_name(given),
                                type_name(known)
                            );
                            let error = self.report.error(span, title);
                            if [known, given]
                                .iter()
                                .any(|it| matches!(it, Type::Choice { .. }))
                            {
                                error.help(
                                    "write `refuse` instead of returning a word, or return two \
                                     values everywhere, as in `return busy, none`",
                                );
                            }
                            known.clone()
                        }
                        Ty::None => optional(known),
                        Ty::Unknown => known.clone(),
                    });
                }
                self.env.changed |= merged != known;
                self.env.changed |= std::mem::take(&mut self.env.counters.changed);
                self.env.services[service].operations[operation].answers = Some(merged);
            }
        }
    }

    pub(super) fn call_statement(&mut self, expr: &SpannedExpr, span: &Span) {
        match &expr.node {
            Ast::Name(name) => {
                let name = at(name.clone(), expr.span.clone());
                self.procedure(&name, &[], span);
            }
            Ast::Call(call)
                if call.service.is_none()
                    && (self.context.service().is_none()
                        || self
                            .text()
                            .procedures
                            .contains_key(call.operation.node.as_str())) =>
            {
                self.procedure(&call.operation, &call.args, span);
            }
            _ => match self.as_call(expr) {
                Some(call) => {
                    self.call_into(&[], &call, span, false);
                }
                None if expr.node == Ast::Error => self.report.has_failed = true,
                None => {
                    if let Ast::Field(..) = expr.node {
                        self.expr(expr, None);
                    }
                    self.report
                        .error(&expr.span, "this does nothing")
                        .help("each line must be a call, an assignment or a statement");
                }
            },
        }
    }
}

fn answered(values: usize) -> String {
    match values {
        0 => "no value".to_string(),
        1 => "one value".to_string(),
        n => format!("{n} values"),
    }
}
