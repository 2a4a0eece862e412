//! Lowers the annotations `indefinitely` and `under`, which end up in [`Annotations`].

use crate::program::annotations::Annotations;
use crate::program::{Code, Instruction, LockId};
use crate::resolve::lower::Lower;
use crate::syntax::ast::{self, Formula, Span, SpannedExpr, Stmt};

/// The source index and span of each annotated line. Instructions get their positions only when a routine is finished.
#[derive(Debug, Default)]
pub(in crate::resolve) struct Sites {
    /// With the locks that each of its names can stand for.
    indefinitely: Vec<(u16, Span, Vec<Vec<LockId>>)>,
    /// Until [`Sites::locate`], each is lowered as a `want`, which names its lock in the same way.
    under: Vec<(u16, Span)>,
}

impl Sites {
    pub(in crate::resolve) fn locate(self, codes: &mut [Code]) -> Annotations {
        let mut annotations = Annotations::default();
        for (id, code) in (0..).zip(codes) {
            let source = code.source;
            for ((pc, line), span) in (0..).zip(&mut code.lines).zip(&code.spans) {
                let marks = self.indefinitely.iter();
                for (_, _, names) in
                    marks.filter(|it| it.0 == source && is_marked_by(&it.1, line, span))
                {
                    annotations.indefinitely.insert((id, pc));
                    // The copies of a procedure can name different locks in the same place.
                    for (index, locks) in names.iter().enumerate() {
                        let all = annotations.marked_locks.entry((id, pc)).or_default();
                        all.resize(all.len().max(index + 1), Vec::new());
                        all[index].retain(|it| !locks.contains(it));
                        all[index].extend(locks);
                    }
                }
                if let Instruction::Want(lock) = *line
                    && self.under.contains(&(source, span.clone()))
                {
                    annotations.under.insert((id, pc, lock));
                    *line = Instruction::Either(vec![pc + 1]);
                }
            }
        }
        annotations
    }
}

/// The locks that a statement names, if it is a mark.
pub(super) fn as_mark(statement: &Stmt) -> Option<&[SpannedExpr]> {
    let Stmt::Do(SpannedExpr {
        node: ast::Expr::Formula(formula),
        ..
    }) = statement
    else {
        return None;
    };
    match &**formula {
        Formula::Indefinitely => Some(&[]),
        Formula::IndefinitelyFor(locks) => Some(locks),
        _ => None,
    }
}

/// Whether an instruction is one of those that `indefinitely` at the end of a line refers to.
fn is_marked_by(marked: &Span, line: &Instruction, span: &Span) -> bool {
    match line {
        Instruction::Jump(_) => *span == loop_head(marked),
        line => line.can_wait() && !span.is_empty() && marked.contains(&span.start),
    }
}

/// The span of the placeholder that begins a marked loop: the word `indefinitely`, which no other jump has.
pub(super) fn loop_head(marked: &Span) -> Span {
    marked.end - "indefinitely".len()..marked.end
}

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
                .error(marked, "a thread cannot stay at this statement")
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
        self.want_or_drop(locks.first(), "under", Instruction::Want, span);
        let site = (self.text().source, span.clone());
        self.env.annotations.under.push(site);
    }
}
