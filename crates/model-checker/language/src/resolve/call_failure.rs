//! Translates the conditions `call was refused` and `call timed out`.
//!
//! Both conditions refer to the last call of the current routine, which is a thread or a handler. They become tests of a hidden
//! local variable, which every call of the routine assigns. The variable is created only when the first such condition is found.

use super::lower::{Lower, Typed};
use crate::program::call_failure::Failure;
use crate::program::{Expr, Literal};
use crate::syntax::ast::Span;

impl Lower<'_, '_> {
    /// Returns the condition that the last call has failed for this reason.
    pub(super) fn has_call_failed(&mut self, failure: Failure, span: &Span) -> Typed {
        // Only the code of a client has a `kind`.
        if self.context.kind().is_none() {
            self.report
                .error(span, "only the code of a client can test why a call failed")
                .note("only clients wait for the response to a call");
            return Typed::unknown();
        }
        Typed::yes_no(self.call_failure_is(Literal::Choice(failure as u8), span))
    }

    /// Returns the condition that the last call, which goes to one server, has a positive response.
    pub(super) fn has_call_succeeded(&mut self, span: &Span) -> Expr {
        self.call_failure_is(Literal::None, span)
    }

    /// Returns the condition that the hidden variable has this value. The first use creates the variable, and records `span` for
    /// the error in `record_call_failures`.
    fn call_failure_is(&mut self, value: Literal, span: &Span) -> Expr {
        let place = match &self.call_failure {
            Some((place, _)) => place.clone(),
            None => {
                let local = self.temporary("call.failure", Some(Failure::ty()));
                let place = self.local_place(local, Failure::ty());
                self.call_failure = Some((place.clone(), span.clone()));
                place
            }
        };
        Expr::Is(Box::new(Expr::Load(place)), Box::new(Expr::Value(value)))
    }

    /// Makes all calls of a finished routine assign the hidden variable, if the routine has that variable.
    pub(super) fn record_call_failures(&mut self) {
        let Some((place, first_test)) = &self.call_failure else {
            return;
        };
        let mut has_call = false;
        for call in self.emit.calls() {
            call.failure = Some(place.clone());
            has_call = true;
        }
        // A call may be missing only because its type is not inferred yet (`quiet`), or because of another error. Do not report
        // anything in those cases.
        if !(has_call || self.report.quiet || self.report.has_failed) {
            self.report
                .error(
                    first_test,
                    "this tests why a call failed, but there is no call",
                )
                .note("the condition refers to the last call of the same thread or handler")
                .note("`send` and `await` do not count as calls");
        }
    }
}
