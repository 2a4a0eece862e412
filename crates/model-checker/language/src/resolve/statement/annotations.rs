//! Translates the annotations `indefinitely` and `under`, which tell the checker what a client intends.
//!
//! `indefinitely` at the end of a line *marks* a wait or a loop in which the holder of a lock may stay forever, as a leader does.
//! `under` says that the following code relies on a lock that the client already has.

use crate::program::Instruction;
use crate::resolve::annotation_sites::is_marked_by;
use crate::resolve::lower::Lower;
use crate::syntax::ast::{self, Span, SpannedExpr};

impl Lower<'_, '_> {
    /// Returns the name and the arguments of an expression that looks like a call of a procedure, unless the code defines a
    /// procedure with that name. The caller can then treat the name as a keyword that is not reserved.
    pub(super) fn as_keyword<'e>(
        &self,
        expr: &'e SpannedExpr,
    ) -> Option<(&'e str, &'e [SpannedExpr])> {
        let (name, args) = match &expr.node {
            ast::Expr::Name(name) => (name, &[][..]),
            ast::Expr::Call(call) if call.service.is_none() => {
                (&call.operation.node, &call.args[..])
            }
            _ => return None,
        };
        (!self.text().procedures.contains_key(name.as_str())).then_some((name, args))
    }

    /// Records that the line with the span `marked` ends in `indefinitely`, followed by the names in `locks`. The line's statement
    /// has already been translated, and its instructions start at position `from`.
    pub(super) fn indefinitely(&mut self, marked: &Span, locks: &[SpannedExpr], from: usize) {
        if !self.in_thread("indefinitely", marked) {
            return;
        }
        let can_stay = self
            .emit
            .since(from)
            .any(|(line, span)| is_marked_by(marked, line, span));
        // The error is not reported if the statement has produced no instructions, or if constants make it unreachable (`dead`).
        let is_omitted = self.emit.len() == from;
        if !(can_stay || is_omitted || self.dead) {
            self.report
                .error(marked, "`indefinitely` cannot be used here, because a thread cannot stay at this \
                     statement")
                .help("put `indefinitely` after a `loop`, a wait, an `await`, a `retry` or a call of a service");
        }
        let names = locks.iter().filter_map(|it| {
            let named = self.indexed_lock(it, "indefinitely")?;
            Some(self.possible_locks(&named))
        });
        let names = names.collect();
        let site = (self.text().source, marked.clone(), names);
        self.env.annotations.indefinitely.push(site);
    }

    pub(super) fn under(&mut self, locks: &[SpannedExpr], span: &Span) {
        if locks.len() > 1 {
            self.report.error(span, "`under` takes one lock");
        }
        self.want_or_drop(locks.first(), "under", Instruction::Under, span);
    }
}
