//! Finds the instructions that the annotations in a model's source text refer to.
//!
//! The word `indefinitely` at the end of a line *marks* a wait or a loop in which the holder of a lock may stay forever, and can
//! be followed by the names of locks. While the resolver translates a *routine*, such as a thread, the positions of its
//! instructions are not final. The resolver therefore records the span of each marked line, and this module later matches these
//! spans with the spans of the instructions.

use crate::program::annotations::Annotations;
use crate::program::{Code, CodeId, Instruction, LockId, TiSlice};
use crate::syntax::ast::Span;

/// The annotations that the resolver has recorded so far.
#[derive(Debug, Default)]
pub(super) struct Sites {
    /// For each marked line: the index of its source text, its span, and for each lock name in the mark, the locks that the name
    /// can stand for.
    pub indefinitely: Vec<(u16, Span, Vec<Vec<LockId>>)>,
    /// The threads that are declared `background`.
    pub background: Vec<CodeId>,
}

impl Sites {
    /// Converts the recorded spans to positions in the finished routines. Also collects the position of each `under` instruction.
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
                    // A procedure is copied to each of its callers, and the copies can name different locks at the same span.
                    // Merge their locks, without duplicates.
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

/// Whether the `indefinitely` of the source line `marked` applies to the instruction `line`, whose own span is `span`. It applies
/// to the head of a marked loop, and to each instruction of the source line at which a thread can wait.
pub(super) fn is_marked_by(marked: &Span, line: &Instruction, span: &Span) -> bool {
    match line {
        Instruction::Jump(_) => *span == loop_head(marked),
        line => line.can_wait() && !span.is_empty() && marked.contains(&span.start),
    }
}

/// The span of the placeholder jump that begins a marked loop. It is the span of the word `indefinitely`, which no other jump has.
pub(super) fn loop_head(marked: &Span) -> Span {
    marked.end - "indefinitely".len()..marked.end
}
