//! Translates `notify` and `await` into instructions, and infers the type of the value that each notification carries.
//!
//! A notification, which the modelling language calls a *notice*, is a one-way message from a service to a client. The resolver
//! repeats its passes over the code until the inferred types stop changing, and `env.changed` asks for another pass.

use fencepost_document::wording::{listed, quoted};

use crate::program::{Instruction, Type};
use crate::resolve::env::NotificationEnv;
use crate::resolve::lower::Lower;
use crate::resolve::number::to_id;
use crate::resolve::types::{Ty, is_assignable, type_name};
use crate::syntax::ast::{self, Span, SpannedExpr};

impl Lower<'_, '_> {
    pub(super) fn notify(
        &mut self,
        client: &SpannedExpr,
        notice: &ast::Name,
        value: Option<&SpannedExpr>,
        within: Option<&SpannedExpr>,
        span: &Span,
    ) {
        if !self.in_service("notify", span) {
            return;
        }
        let client = self.expected(client, &Type::Client);
        let value = value.map(|value| (value, self.expr(value, None)));
        let within = self.max_delay(within);
        let within = self.with_message_delay(within, span).unwrap_or(within);
        let ty = value.as_ref().map(|(_, typed)| typed.ty.clone());
        let number = self.declare_notification(notice, ty, span);
        if let Some(client) = client {
            let line = Instruction::Notify {
                client: client.expr,
                notice: number,
                value: value.map(|(_, typed)| typed.expr),
                within,
            };
            self.emit.line(line, span);
        }
    }

    /// Registers a notification, or merges the type of `value` into the type that is known so far. Returns the notification's
    /// number.
    pub(super) fn declare_notification(
        &mut self,
        notice: &ast::Name,
        value: Option<Ty>,
        span: &Span,
    ) -> u8 {
        let known = self
            .env
            .notices
            .iter()
            .position(|one| one.name == notice.node);
        let Some(known) = known else {
            self.env.notices.push(NotificationEnv {
                name: notice.node.clone(),
                value: value.and_then(|ty| ty.known().cloned()),
            });
            self.env.changed = true;
            return to_id(self.env.notices.len() - 1);
        };
        let before = self.env.notices[known].value.clone();
        let after = match (&before, value) {
            (None, Some(Ty::Is(ty))) => Some(ty),
            (Some(known), Some(Ty::Is(given))) if is_assignable(known, &given) => {
                Some(self.env.counters.merged(known, &given, false))
            }
            (Some(known), Some(Ty::Is(given))) => {
                let title = format!(
                    "the notice {} carries {} here, but {} elsewhere",
                    quoted(&notice.node),
                    type_name(&given),
                    type_name(known)
                );
                self.report.error(span, title);
                before.clone()
            }
            _ => before.clone(),
        };
        if after != before {
            self.env.notices[known].value = after;
            self.env.changed = true;
        }
        self.env.changed |= std::mem::take(&mut self.env.counters.changed);
        to_id(known)
    }

    pub(in crate::resolve) fn lookup_notification(&mut self, notice: &ast::Name) -> Option<u8> {
        let names: Vec<String> = self
            .env
            .notices
            .iter()
            .map(|one| one.name.clone())
            .collect();
        let found = names.iter().position(|one| *one == notice.node);
        if found.is_none() {
            let title = format!("no service sends the notice {}", quoted(&notice.node));
            let error = self
                .report
                .error(&notice.span, title)
                .nearest(&notice.node, &names);
            if names.is_empty() {
                error.help(format!(
                    "send it from a service: `notify c of {}`",
                    notice.node
                ));
            } else {
                error.note(format!("available: {}", listed(&names, "and")));
            }
        }
        found.map(to_id)
    }

    pub(super) fn await_notice(
        &mut self,
        targets: &[SpannedExpr],
        notice: &ast::Name,
        within: Option<&SpannedExpr>,
        span: &Span,
    ) {
        if !self.in_thread("await", span) {
            return;
        }
        let number = self.lookup_notification(notice);
        let within = match within.map(|within| self.length_or_remainder(within)) {
            Some(None) => return,
            other => other.flatten().map(|(ticks, _)| ticks),
        };
        let into = match targets {
            [] => None,
            [target] => {
                let Some(found) = self.target(target) else {
                    return;
                };
                let value =
                    number.and_then(|number| self.env.notices[usize::from(number)].value.clone());
                let ty = value.map_or(Type::YesNo, |ty| crate::resolve::types::optional(&ty));
                if let Ty::Is(known) = &found.ty
                    && !is_assignable(known, &ty)
                {
                    let title = format!(
                        "the notice carries {}, but this variable holds {}",
                        type_name(&ty),
                        type_name(known)
                    );
                    self.report.error(&target.span, title);
                    return;
                }
                self.infer(&found, &Ty::Is(ty));
                self.takes_answer(&found.variable);
                Some(found.place)
            }
            _ => {
                self.report.error(
                    span,
                    "a notice carries at most one value, so it cannot be assigned to \
                         several variables",
                );
                return;
            }
        };
        if let Some(notice) = number {
            let line = Instruction::Await {
                notice,
                into,
                within,
            };
            self.emit.line(line, span);
        }
    }
}
