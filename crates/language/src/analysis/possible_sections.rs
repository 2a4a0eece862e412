//! Finds where a thread may be in a critical section, although the annotations do not say so.
//!
//! `wait 5; drop; release` can be a [job](super::jobs) or a timeout. If the verdict depends on which, there is no proof.

use std::collections::BTreeSet;

use super::jobs::is_work;
use crate::program::control_flow::{reach_from, successors};
use crate::program::{ClientKind, CodeId, Instruction, LockId, Program};

impl Program {
    /// The lines at which a thread may work while other code of its client gives up the lock.
    pub(super) fn possible_section(
        &self,
        kind: &ClientKind,
        id: CodeId,
        lock: LockId,
    ) -> BTreeSet<usize> {
        let (want, drop) = (Instruction::Want(lock), Instruction::Drop(lock));
        let own = (0..).zip(&kind.threads).find(|it| it.1.code == id);
        let stop = own.map(|it| Instruction::StopThread(it.0));
        let handlers = kind.handlers.iter().map(|it| it.code);
        let others = kind
            .threads
            .iter()
            .map(|it| it.code)
            .chain(handlers)
            .filter(|it| *it != id);
        let mut droppers = others
            .clone()
            .map(|it| &self.code(it).lines)
            .filter(|it| it.contains(&drop));
        if !self.code(id).lines.contains(&want) {
            return droppers
                .next()
                .map_or_else(BTreeSet::new, |_| self.possible_job(id, lock));
        }
        let is_interrupted =
            droppers.any(|it| !it.contains(&want) && !stop.iter().any(|stop| it.contains(stop)));
        match is_interrupted
            && others
                .into_iter()
                .any(|it| self.cleared_by(it).contains(&lock))
        {
            true => self.own_section(id, lock),
            false => BTreeSet::new(),
        }
    }

    /// The possible section of a thread without `want`.
    fn possible_job(&self, id: CodeId, lock: LockId) -> BTreeSet<usize> {
        let code = self.code(id);
        let closes =
            |line: &Instruction| *line == Instruction::Drop(lock) || self.releases(line, lock);
        let joins = |at: usize| code.lines[at].holds(lock) || self.is_under(id, at, lock);
        let mut section = if code.has(Instruction::Drop(lock)) {
            let openings = (0..code.lines.len())
                .filter(|at| joins(*at))
                .chain(self.unmarked_work(id, lock));
            let is_entered = reach_from(&code.lines, openings.collect(), &|at| {
                closes(&code.lines[at])
            });
            let can_drop = |at: usize| {
                let later = reach_from(&code.lines, vec![at], &|_| false);
                code.lines
                    .iter()
                    .zip(later)
                    .any(|it| it == (&Instruction::Drop(lock), true))
            };
            (0..code.lines.len())
                .filter(|at| is_entered[*at] && can_drop(*at))
                .collect()
        } else if self.only_writes(id, lock) {
            // Here `under` only names the grant of the writes, which the properties of data judge.
            code.between(&|at| code.lines[at].holds(lock), &closes)
        } else {
            code.between(&joins, &closes)
        };
        section.retain(|at| !closes(&code.lines[*at]));
        if self.only_polls(id, lock) || !section.iter().any(|at| code.lines[*at].can_wait()) {
            section.clear();
        }
        section
    }

    /// The lines at which a thread with a `drop` may begin its work without `hold` or `under`.
    fn unmarked_work(&self, id: CodeId, lock: LockId) -> Vec<usize> {
        let (lines, releases) = (&self.code(id).lines, self.cleared_by(id).contains(&lock));
        let asks = self.granted_by(id).contains(&lock) && lines.iter().any(|it| it.holds(lock));
        let works =
            |line: &Instruction| is_work(line) && (releases || !self.is_about_lock(line, lock));
        let begins_inside =
            self.is_started_in_section(id, lock) && (releases || lines.iter().any(works));
        (0..lines.len())
            .filter(|&at| !asks && works(&lines[at]) || at == 0 && begins_inside)
            .collect()
    }

    /// Whether a thread writes the data of a lock, and does not `wait` after its last write.
    fn only_writes(&self, id: CodeId, lock: LockId) -> bool {
        let lines = &self.code(id).lines;
        let writes = |line: &Instruction| {
            line.request()
                .is_some_and(|it| !self.callee(it).can_write.is_empty())
        };
        let precedes_write = |at: usize| {
            let later = reach_from(lines, vec![at], &|_| false);
            lines
                .iter()
                .zip(later)
                .any(|(line, is_later)| is_later && writes(line))
        };
        let mut waits =
            (0..lines.len()).filter(|at| matches!(lines[*at], Instruction::Wait { .. }));
        self.guards_of_writes(id).contains(&lock) && waits.all(precedes_write)
    }

    /// Whether a thread repeats a call of the lock's service until the answer changes. It neither joins the hold before
    /// that, nor works or releases after it.
    fn only_polls(&self, id: CodeId, lock: LockId) -> bool {
        let lines = &self.code(id).lines;
        let all = || 0..lines.len();
        let finishes =
            |at: usize| lines[at] == Instruction::Drop(lock) || successors(lines, at).is_empty();
        let is_tested = |call: usize| {
            self.is_about_lock(&lines[call], lock)
                && lines[call].written_places().next().is_some()
                && matches!(lines.get(call + 1), Some(Instruction::Branch(..)))
        };
        let is_repeated = |call: usize| {
            successors(lines, call + 1).into_iter().any(|next| {
                let reached = reach_from(lines, vec![next], &|it| it == call);
                reached[call] && !all().any(|it| reached[it] && finishes(it))
            })
        };
        let is_last = |call: usize| {
            all()
                .filter(|at| is_work(&lines[*at]))
                .all(|at| reach_from(lines, vec![at], &|_| false)[call])
        };
        let is_first = |call: usize| {
            let before = reach_from(lines, vec![0], &|it| it == call);
            !all().any(|it| before[it] && (lines[it].holds(lock) || self.is_under(id, it, lock)))
        };
        !self.cleared_by(id).contains(&lock)
            && all().any(|at| is_tested(at) && is_first(at) && is_repeated(at) && is_last(at))
    }
}
