//! Finds a `drop` that tells no other thread.

use crate::program::site::Site;
use crate::program::{CodeId, Instruction, Program};

impl Program {
    /// A helper's `drop`, with a thread that works on because the helper neither stops it nor sets a variable.
    pub fn unheeded_drop(&self) -> Option<(Site, CodeId)> {
        self.helpers()
            .into_iter()
            .find_map(|(helper, asker, lock)| {
                let (own, worker) = (&self.code(helper).lines, self.code(asker));
                let drop = Instruction::Drop(lock);
                let (pc, _) = (0..).zip(own).find(|it| *it.1 == drop)?;
                let section = worker.between(&|at| worker.lines[at].holds(lock), &|it| *it == drop);
                let works = section
                    .iter()
                    .any(|at| matches!(worker.lines[*at], Instruction::Wait { .. }));
                (works && !self.code(helper).tells_threads()).then_some(((helper, pc, lock), asker))
            })
    }
}
