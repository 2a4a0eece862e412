//! Lowers the annotations `indefinitely` and `under`.

use crate::program::Instruction;
use crate::resolve::annotation_sites::is_marked_by;
use crate::resolve::lower::Lower;
use crate::syntax::ast::{self, Span, SpannedExpr};

impl Lower<'_, '_> {
    /// The name and arguments of what looks like a call of a procedure, if the code defines none of that name.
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

    /// Records the mark of a line whose statement has been emitted from position `from` on.
    pub(super) fn indefinitely(&mut self, marked: &Span, locks: &[SpannedExpr], from: usize) {
        if !self.in_thread("indefinitely", marked) {
            return;
        }
        let can_stay = self
            .emit
            .since(from)
            .any(|(line, span)| is_marked_by(marked, line, span));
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
