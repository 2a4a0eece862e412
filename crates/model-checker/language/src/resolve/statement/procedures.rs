//! Translates a call of a procedure by copying the procedure's body into the caller. A procedure therefore cannot call itself.
//!
//! Each copy is called an *expansion*. `self.inside` lists the procedures that are being expanded at the moment, and `self.emit`
//! collects the instructions of the calling routine.

use fencepost_document::wording::{ask_if_meant, counted, quoted};

use crate::program::{Expr, Instruction};
use crate::resolve::declare::arguments;
use crate::resolve::lower::{Binding, Lower};
use crate::resolve::types::Ty;
use crate::syntax::ast::{self, Span, SpannedExpr};
use crate::syntax::limits;

impl Lower<'_, '_> {
    /// Translates a call of the procedure `name`, or reports why that is not possible.
    pub(super) fn procedure(&mut self, name: &ast::Name, args: &[SpannedExpr], span: &Span) {
        let Some(procedure) = self.text().procedures.get(name.node.as_str()).copied() else {
            let mut known: Vec<String> = self
                .text()
                .procedures
                .keys()
                .map(ToString::to_string)
                .collect();
            for service in &self.env.services {
                for operation in &service.operations {
                    known.push(format!("{}.{}", service.name, operation.name.node));
                }
            }
            let title = format!("there is no procedure {}", quoted(&name.node));
            // The user may have meant an operation with this name, and left out its service, as in `acquire` for `lock.acquire`.
            let same = known
                .iter()
                .find(|one| one.ends_with(&format!(".{}", name.node)));
            let same = same.cloned();
            let error = self.report.error(&name.span, title);
            match same {
                Some(same) => error.help(ask_if_meant(&[&same])),
                None => error.nearest(&name.node, &known),
            };
            return;
        };
        self.env
            .used_procedures
            .insert((self.text().source, name.node.clone()));
        if self.inside.contains(&name.node) {
            let title = format!("the procedure {} calls itself", quoted(&name.node));
            self.report
                .error(&name.span, title)
                .note(
                    "the code of a procedure is copied to each place that calls it, so a \
                     procedure cannot be recursive",
                )
                .help("use `loop` or `repeat`");
            return;
        }
        if !self.count_expansion(span) {
            return;
        }
        if procedure.params.len() != args.len() {
            let title = format!(
                "{} takes {}, not {}",
                quoted(&name.node),
                counted(procedure.params.len(), "argument"),
                args.len()
            );
            self.report
                .error(span, title)
                .beside(&procedure.name.span, "declared here");
            return;
        }
        let scope = self.scope.len();
        if !self.bind_arguments(&procedure, args, span) {
            return;
        }
        self.inside.push(name.node.clone());
        // Hide the caller's loops, so that `break` and `continue` in the procedure cannot refer to them.
        let loops = std::mem::take(&mut self.loops);
        // A label inside the procedure must not name the caller's code after the call, so the caller's label is restored below.
        let label = self.emit.label.clone();
        self.in_label_scope(|lower| lower.block(procedure.body));
        self.loops = loops;
        self.emit.label = label;
        self.inside.pop();
        self.scope.truncate(scope);
    }

    /// Counts one expansion, and returns `false` after reporting an error if a limit is exceeded. The limits are needed because
    /// nested expansions can make the code grow exponentially.
    pub(super) fn count_expansion(&mut self, span: &Span) -> bool {
        self.copies += 1;
        self.report.within(limits::EXPANSIONS, self.copies, span)
            && self
                .report
                .within(limits::INSTRUCTIONS_BEFORE_EXPANSION, self.emit.len(), span)
    }

    /// Evaluates the arguments and brings the procedure's parameters into scope. Returns `false` if an argument has an error.
    pub(super) fn bind_arguments(
        &mut self,
        procedure: &crate::resolve::env::Procedure<'_>,
        args: &[SpannedExpr],
        span: &Span,
    ) -> bool {
        if args.is_empty() {
            return true;
        }
        let owner = self.context.owner();
        let key = (
            self.text().source,
            procedure.name.node.clone(),
            format!("{owner:?}"),
        );
        // The resolver translates the code repeatedly to infer types, and groups the counters that are assigned to each other into
        // classes. The parameters are cached so that a counter parameter keeps its class from one pass to the next.
        let params = match self.env.procedure_params.get(&key) {
            Some(params) => params.clone(),
            None => {
                let params = arguments(self.env, &owner, procedure.params, self.report);
                self.env.procedure_params.insert(key, params.clone());
                params
            }
        };
        // All arguments are evaluated before any parameter is in scope.
        let mut bindings = Vec::new();
        for (param, arg) in params.iter().zip(args) {
            let Some(typed) = self.expected(arg, &param.ty) else {
                return false;
            };
            if let Ty::Is(given) = &typed.ty {
                self.unify_counters(&param.ty, &given.clone());
            }
            // A constant argument is substituted directly. Any other argument is evaluated once, into a new local variable.
            let bound = match &typed.expr {
                Expr::Value(value) => Binding::Constant(value.clone(), param.ty.clone()),
                _ => {
                    let ty = typed.ty.known().cloned().unwrap_or(param.ty.clone());
                    let local = self.temporary(&param.name, Some(ty.clone()));
                    let place = self.local_place(local, ty);
                    self.emit.line(Instruction::Set(place, typed.expr), span);
                    Binding::Local(local)
                }
            };
            bindings.push((param.name.clone(), bound));
        }
        self.scope.extend(bindings);
        true
    }
}
