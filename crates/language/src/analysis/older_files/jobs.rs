//! Finds the critical sections that the `drop` of another thread can hide.
//!
//! A *job* is a thread without `want` that works until a `drop` of its own: from a `hold` or `under`, or from where it is
//! started or woken. That `drop` ends the hold of its whole client, although other threads may still be in their sections.

use std::collections::{BTreeMap, BTreeSet};

use fencepost_document::collections::IntoTree;

use crate::program::control_flow::{reach_from, successors};
use crate::program::operands::{Access, Operand};
use crate::program::site::Site;
use crate::program::{Base, ClientKind, CodeId, Instruction, LockId, Pc, Program, ThreadId};

impl Program {
    /// See [`Guesses::sections`](super::Guesses::sections).
    pub(super) fn job_sections(&self) -> BTreeMap<Site, bool> {
        let mut sites = BTreeMap::new();
        for kind in &self.kinds {
            for lock in (0..).take(self.locks.len()) {
                let threads = kind.threads.iter().map(|it| it.code);
                for id in threads.filter(|it| self.has_known_section(kind, *it, lock)) {
                    let section = self.own_section(id, lock);
                    for (pc, line) in (0..=Pc::MAX).zip(&self.code(id).lines) {
                        if can_yield(line) {
                            sites.insert((id, pc, lock), section.contains(&pc.into()));
                        }
                    }
                }
            }
        }
        sites
    }

    /// Whether a thread has a section that a job, or code that interrupts work, can hide.
    fn has_known_section(&self, kind: &ClientKind, id: CodeId, lock: LockId) -> bool {
        let threads = || kind.threads.iter().map(|it| it.code);
        let droppers = threads().filter(|it| self.code(*it).has(Instruction::Drop(lock)));
        let mut all = threads().chain(kind.handlers.iter().map(|it| it.code));
        (droppers.count() > 1 && threads().any(|it| self.is_job(it, lock))
            || all.any(|it| self.interrupts_work(kind, it, lock)))
            && !self.own_section(id, lock).is_empty()
            && !self.holds_only_after_work(id, lock)
    }

    /// Whether a thread says `hold` only when its work is over. Its section may begin earlier.
    fn holds_only_after_work(&self, id: CodeId, lock: LockId) -> bool {
        let (lines, marked) = (&self.code(id).lines, self.own_section(id, lock));
        !marked.iter().any(|at| lines[*at].can_wait())
            && !self.granted_by(id).contains(&lock)
            && lines
                .iter()
                .any(|it| is_work(it) && !self.releases(it, lock))
    }

    /// Whether a routine can drop and release the lock behind a working contender, which it neither stops nor tells.
    pub(super) fn interrupts_work(&self, kind: &ClientKind, id: CodeId, lock: LockId) -> bool {
        let own = self.code(id);
        own.has(Instruction::Drop(lock))
            && !own.has(Instruction::Want(lock))
            && self.cleared_by(id).contains(&lock)
            && (!self.is_started_by_holder(kind, id, lock)
                || self.is_started_in_section(id, lock) && self.is_unmarked_job(id, lock))
            && self.askers(kind, lock).any(|(number, it)| {
                !own.has(Instruction::StopThread(number))
                    && !self.own_section(it, lock).is_empty()
                    && !self.can_tell(id, it, lock)
            })
    }

    /// Whether a holder tests a variable that it shares with a thread, and can then `drop` without further work.
    fn can_tell(&self, thread: CodeId, holder: CodeId, lock: LockId) -> bool {
        let (lines, drop) = (&self.code(holder).lines, Instruction::Drop(lock));
        let is_shared = |base| {
            let mut operands = self
                .code(thread)
                .lines
                .iter()
                .flat_map(Instruction::operands);
            !matches!(base, Base::Local(_))
                && operands.any(|it| matches!(it, Operand::Place(place, _) if place.base == base))
        };
        let tests = |at: usize| {
            lines[at].operands().any(|it| match it {
                Operand::Place(_, Access::Overwrite | Access::Update) => false,
                Operand::Place(place, _) => is_shared(place.base),
                _ => false,
            })
        };
        let can_end = |at: usize| {
            let next = reach_from(lines, vec![at], &|it| is_work(&lines[it]));
            lines[at].holds(lock)
                || (0..lines.len()).any(|it| {
                    let leaves = lines[it] == drop || lines[it] == Instruction::Want(lock);
                    next[it] && (leaves || successors(lines, it).is_empty())
                })
        };
        let holds = (0..lines.len()).filter(|at| lines[*at].holds(lock));
        let is_inside = reach_from(lines, holds.collect(), &|at| lines[at] == drop);
        (0..lines.len()).any(|at| is_inside[at] && tests(at) && can_end(at))
    }

    /// Whether a thread has no annotation but `drop`, and works and releases the lock.
    /// Unlike a watchdog, it neither polls the lock's service nor uses an answer of it.
    fn is_unmarked_job(&self, id: CodeId, lock: LockId) -> bool {
        let lines = &self.code(id).lines;

        let is_marked = |at: usize| {
            lines[at] == Instruction::Want(lock)
                || lines[at].holds(lock)
                || self.is_under(id, at, lock)
        };
        let work = || {
            (0..lines.len()).filter(|at| is_work(&lines[*at]) && !self.releases(&lines[*at], lock))
        };
        let watches = |at: usize| {
            let later = reach_from(lines, successors(lines, at), &|it| {
                lines[it] == Instruction::Drop(lock)
            });
            self.is_about_lock(&lines[at], lock)
                && (later[at] || lines[at].written_places().next().is_some())
        };
        !(0..lines.len()).any(is_marked)
            && self.cleared_by(id).contains(&lock)
            && work().any(|at| !self.is_about_lock(&lines[at], lock))
            && !work().any(watches)
    }

    fn is_started_in_section(&self, id: CodeId, lock: LockId) -> bool {
        let closes = |it: &Instruction| *it == Instruction::Drop(lock);
        self.kinds
            .iter()
            .any(|kind| self.is_started_after_hold(kind, id, lock, &closes))
    }

    /// Whether a thread's section begins where it is started or woken: it is an unmarked job, and no contender has a `drop`.
    fn has_unmarked_section(&self, id: CodeId, lock: LockId) -> bool {
        self.is_unmarked_job(id, lock) && !self.has_dropping_contender(id, lock)
    }

    /// Whether a line calls the lock's service, and accesses no data.
    fn is_about_lock(&self, line: &Instruction, lock: LockId) -> bool {
        line.request().is_some_and(|it| {
            it.service == self.locks[usize::from(lock)].service
                && self.callee(it).can_write.is_empty()
                && self.callee(it).can_read.is_empty()
        })
    }

    /// Whether a thread leaves the end of its section to a contender: that has a `drop`, and the thread never releases.
    fn serves_contender(&self, id: CodeId, lock: LockId) -> bool {
        !self.cleared_by(id).contains(&lock) && self.has_dropping_contender(id, lock)
    }

    /// Whether a contender of this thread's client has a `drop`.
    fn has_dropping_contender(&self, id: CodeId, lock: LockId) -> bool {
        let own = self.threads.iter().filter(|it| it.code == id);
        let mut codes = own
            .flat_map(|it| self.codes_of(it.client))
            .map(|it| self.code(it));
        codes.any(|it| it.has(Instruction::Want(lock)) && it.has(Instruction::Drop(lock)))
    }

    fn is_job(&self, id: CodeId, lock: LockId) -> bool {
        self.threads.iter().any(|it| it.code == id)
            && !self.code(id).has(Instruction::Want(lock))
            && !self.own_section(id, lock).is_empty()
    }

    /// The yield points between the beginning of a thread's section and its own `drop`. Empty if it does no work there.
    fn own_section(&self, id: CodeId, lock: LockId) -> BTreeSet<usize> {
        let (code, lines) = (self.code(id), &self.code(id).lines);
        let (want, drop) = (Instruction::Want(lock), Instruction::Drop(lock));
        if !lines.contains(&drop) {
            return BTreeSet::new();
        }
        let asks = lines.contains(&want);
        let is_unmarked = self.has_unmarked_section(id, lock);
        let begins_inside = is_unmarked && self.is_started_in_section(id, lock);
        let wakes = |at: usize| {
            matches!(
                lines[at],
                Instruction::WaitUntil(_) | Instruction::Await { .. }
            )
        };
        let opens = |at: usize| {
            at == 0 && begins_inside
                || is_unmarked && wakes(at)
                || lines[at].holds(lock)
                || !asks && self.is_under(id, at, lock)
        };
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
            let later = reach_from(lines, vec![at], &|it| {
                begins_another(it) && !(it == 0 && begins_inside)
            });
            lines.iter().zip(later).any(|it| it == (&drop, true))
        };
        let mut section: BTreeSet<usize> = (0..lines.len())
            .filter(|&at| is_entered[at] && can_yield(&lines[at]) && !closes(at) && can_drop(at))
            .into_set();
        // At the label of its `drop`, a thread has finished its work.
        if section.iter().any(|at| lines[*at].can_wait()) {
            section.retain(|&at| lines[at] != Instruction::Step || lines[at + 1] != drop);
        }

        // A contender may only wait for its jobs, and another thread may only renew or watch the lease.
        let polls_lock = |at: usize| {
            self.is_about_lock(&lines[at], lock)
                && is_entered[at]
                && !closes(at)
                && reach_from(lines, successors(lines, at), &closes)[at]
        };
        let works = match asks {
            true => section.iter().any(|at| is_work(&lines[*at])),
            false => !(self.serves_contender(id, lock) && (0..lines.len()).any(polls_lock)),
        };
        if works { section } else { BTreeSet::new() }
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
        && !program.interrupts_work(program.kind_of_thread(thread), id, lock)
        && (code.tells_threads() || !program.cleared_by(id).contains(&lock))
}

/// Whether a handler of this thread's client can drop and release the lock behind a working contender.
pub fn has_interrupting_handler(program: &Program, thread: ThreadId, lock: LockId) -> bool {
    let kind = program.kind_of_thread(thread);
    kind.handlers
        .iter()
        .any(|it| program.interrupts_work(kind, it.code, lock))
}

/// Whether a thread enters its section without a `hold` or `under`.
pub fn has_unmarked_section(program: &Program, thread: ThreadId, lock: LockId) -> bool {
    program.has_unmarked_section(program.threads[usize::from(thread)].code, lock)
}

fn is_work(line: &Instruction) -> bool {
    matches!(line, Instruction::Wait { .. } | Instruction::Call(_))
}

fn can_yield(line: &Instruction) -> bool {
    line.ends_step() || line.can_wait()
}
