//! Maps the annotated lines of the source to instructions.

use crate::program::annotations::Annotations;
use crate::program::{Code, CodeId, Instruction, LockId, TiSlice};
use crate::syntax::ast::Span;

/// The source index and span of each annotated line. Instructions get their positions only when a routine is finished.
#[derive(Debug, Default)]
pub(super) struct Sites {
    /// With the locks that each of its names can stand for.
    pub indefinitely: Vec<(u16, Span, Vec<Vec<LockId>>)>,
    /// The threads that are declared `background`.
    pub background: Vec<CodeId>,
}

impl Sites {
    pub(super) fn locate(self, codes: &TiSlice<CodeId, Code>) -> Annotations {
        let mut annotations = Annotations::default();
        annotations.work.background.extend(self.background);
        for (id, code) in codes.iter_enumerated() {
            let source = code.source;
            for ((pc, line), span) in (0..).zip(&code.lines).zip(&code.spans) {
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
                if let Instruction::Under(lock) = *line {
                    annotations.under.insert((id, pc, lock));
                }
            }
        }
        annotations
    }
}

/// Whether an instruction is one of those that `indefinitely` at the end of a line refers to.
pub(super) fn is_marked_by(marked: &Span, line: &Instruction, span: &Span) -> bool {
    match line {
        Instruction::Jump(_) => *span == loop_head(marked),
        line => line.can_wait() && !span.is_empty() && marked.contains(&span.start),
    }
}

/// The span of the placeholder that begins a marked loop: the word `indefinitely`, which no other jump has.
pub(super) fn loop_head(marked: &Span) -> Span {
    marked.end - "indefinitely".len()..marked.end
}
