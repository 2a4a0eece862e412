//! Finds the critical sections that the `drop` of another thread can hide.
//!
//! A *job* is a thread without `want` that works between a `hold` or `under` and a `drop` of its own. That `drop` ends
//! the hold of its whole client, although other threads may still be in their sections.

use std::collections::{BTreeMap, BTreeSet};

use super::missing_annotations::Site;
use crate::program::control_flow::{reach_from, successors};
use crate::program::{CodeId, Instruction, LockId, Pc, Program, ThreadId};

impl Program {
    /// See [`Annotations::sections`](crate::program::annotations::Annotations::sections).
    pub(crate) fn job_sections(&self) -> BTreeMap<Site, bool> {
        let mut sites = BTreeMap::new();
        for kind in &self.kinds {
            let codes = || kind.threads.iter().map(|it| it.code);
            let droppers =
                |lock| codes().filter(move |it| self.code(*it).has(Instruction::Drop(lock)));
            let locks = (0..)
                .take(self.locks.len())
                .filter(|it| droppers(*it).count() > 1);
            for lock in locks.filter(|lock| codes().any(|it| self.is_job(it, *lock))) {
                for id in codes() {
                    let section = self.own_section(id, lock);
                    for (pc, line) in (0..=Pc::MAX).zip(&self.code(id).lines) {
                        if can_yield(line) && !section.is_empty() {
                            sites.insert((id, pc, lock), section.contains(&pc.into()));
                        }
                    }
                }
            }
        }
        sites
    }

    fn is_job(&self, id: CodeId, lock: LockId) -> bool {
        self.threads.iter().any(|it| it.code == id)
            && !self.code(id).has(Instruction::Want(lock))
            && !self.own_section(id, lock).is_empty()
    }

    /// The yield points between a thread's `hold` or `under` and its own `drop`. Empty if it does no work there.
    fn own_section(&self, id: CodeId, lock: LockId) -> BTreeSet<usize> {
        let (code, lines) = (self.code(id), &self.code(id).lines);
        let (want, drop) = (Instruction::Want(lock), Instruction::Drop(lock));
        if !lines.contains(&drop) {
            return BTreeSet::new();
        }
        let asks = lines.contains(&want);
        let opens = |at: usize| lines[at].holds(lock) || !asks && self.is_under(id, at, lock);
        let closes =
            |at: usize| lines[at] == drop || lines[at] == want || self.releases(&lines[at], lock);
        let openings = (0..lines.len()).filter(|at| opens(*at));
        let is_entered = reach_from(lines, openings.collect(), &closes);
        // A thread that has skipped a conditional `drop` is outside: its next `drop` belongs to a new section.
        let inside = code.between(&opens, &|it| *it == drop);
        let begins_another = |at: usize| {
            !inside.contains(&at)
                && (opens(at) || lines[at] == want || lines[at] == Instruction::WaitAny)
        };
        let can_drop = |at: usize| {
            let later = reach_from(lines, vec![at], &begins_another);
            lines.iter().zip(later).any(|it| it == (&drop, true))
        };
        let section: BTreeSet<usize> = (0..lines.len())
            .filter(|&at| is_entered[at] && can_yield(&lines[at]) && !closes(at) && can_drop(at))
            .collect();

        // A contender may only wait for its jobs, and another thread may only renew or watch the lease.
        let works =
            |at: &usize| matches!(lines[*at], Instruction::Wait { .. } | Instruction::Call(_));
        let polls_lock = |at: usize| {
            let is_about_lock = lines[at].request().is_some_and(|it| {
                it.service == self.locks[usize::from(lock)].service
                    && self.callee(it).can_write.is_empty()
                    && self.callee(it).can_read.is_empty()
            });
            is_about_lock
                && is_entered[at]
                && !closes(at)
                && reach_from(lines, successors(lines, at), &closes)[at]
        };
        let is_work = match asks {
            true => section.iter().any(works),
            false => !(0..lines.len()).any(polls_lock),
        };
        if is_work { section } else { BTreeSet::new() }
    }
}

/// Whether the `drop` of a thread is trusted to end the work of all threads. It is not if the thread finishes a section
/// of its own, or releases the lock without telling the others.
pub fn is_watchdog(program: &Program, thread: ThreadId, lock: LockId) -> bool {
    let (id, code) = (
        program.threads[usize::from(thread)].code,
        program.thread_code(thread),
    );
    !code.has(Instruction::Want(lock))
        && !program.is_job(id, lock)
        && (code.tells_threads() || !program.cleared_by(id).contains(&lock))
}

fn can_yield(line: &Instruction) -> bool {
    line.ends_step() || line.can_wait()
}
