//! Finds the critical sections that the annotations may hide: those that take no time, and those that a mark excuses.
//!
//! In a model's code, `want` asks for a lock, `hold` and `drop` begin and end the critical section, and `under` relies on the client's
//! current grant (its tenure of the lock). A *mark* is the annotation `indefinitely`, which says that a holder may stay at a place
//! forever. A *step* is code that runs atomically, so no state shows a critical section that begins and ends in one step. A *routine*
//! is the code of one thread, handler or operation, and a *line* is one of its instructions. A `Site` is a tuple of a routine, a
//! position in it, and a lock.

use std::collections::BTreeSet;

use crate::program::control_flow::{reach, reach_from, successors};
use crate::program::site::Site;
use crate::program::{ClientId, Code, CodeId, Instruction, LockId, Pc, Program};

impl Code {
    pub(super) fn has(&self, line: Instruction) -> bool {
        self.lines.contains(&line)
    }
}

impl Program {
    pub(super) fn code(&self, id: CodeId) -> &Code {
        &self.codes[id]
    }

    pub(super) fn is_under(&self, code: CodeId, at: usize, lock: LockId) -> bool {
        Pc::try_from(at).is_ok_and(|pc| self.annotations.under.contains(&(code, pc, lock)))
    }

    /// For each line of a client's code, whether the client may act as holder there.
    pub(super) fn lines_of_holder(&self, client: ClientId, id: CodeId) -> Vec<bool> {
        let code = self.code(id);
        let mut all = vec![false; code.lines.len()];
        for lock in self.locks.keys() {
            let holds = |other| self.code(other).lines.iter().any(|line| line.holds(lock));
            let is_held_elsewhere = self
                .codes_of(client)
                .any(|other| other != id && holds(other));
            let want = Instruction::Want(lock);
            if is_held_elsewhere && !code.lines.contains(&want) {
                return vec![true; code.lines.len()];
            }
            let can_nest = !code.inner_wants(lock).is_empty();
            let opens = |at: &usize| {
                code.lines[*at].holds(lock)
                    || is_held_elsewhere
                        && (code.lines[*at] == want || self.is_under(id, *at, lock))
            };
            let closes = |at: usize| !can_nest && code.lines[at] == Instruction::Drop(lock);
            let held = reach_from(&code.lines, (0..all.len()).filter(opens).collect(), &closes);
            for (is_held, holds_this) in all.iter_mut().zip(held) {
                *is_held |= holds_this;
            }
        }
        all
    }

    /// Each routine that does not ask for a lock (a *helper*), with a routine of its client that asks for the lock and drops it (an
    /// *asker*). The tuples are `(helper, asker, lock)`.
    pub(super) fn helpers(&self) -> BTreeSet<(CodeId, CodeId, LockId)> {
        let mut all = BTreeSet::new();
        for client in self.clients.keys() {
            for lock in self.locks.keys() {
                let (mut askers, helpers): (Vec<_>, Vec<_>) = self
                    .codes_of(client)
                    .partition(|it| self.code(*it).has(Instruction::Want(lock)));
                askers.retain(|it| self.code(*it).has(Instruction::Drop(lock)));
                for asker in askers {
                    all.extend(helpers.iter().map(|it| (*it, asker, lock)));
                }
            }
        }
        all
    }

    /// Each thread that only renews a lock (a *watchdog*), with the thread that it renews for and the lock.
    pub fn watchdogs(&self) -> impl Iterator<Item = (CodeId, CodeId, LockId)> {
        self.helpers().into_iter().filter(|(helper, _, lock)| {
            self.granted_by(*helper).contains(lock) && self.guards_of_writes(*helper).is_empty()
        })
    }

    /// A mark in a watchdog, with the unmarked thread that it renews for.
    pub fn marked_watchdog(&self) -> Option<(Site, CodeId)> {
        let mark = |code| self.annotations.indefinitely.iter().find(|it| it.0 == code);
        self.watchdogs().find_map(|(helper, asker, lock)| {
            let (_, pc) = mark(helper).filter(|_| mark(asker).is_none())?;
            Some(((helper, *pc, lock), asker))
        })
    }

    /// A `hold` whose section always ends in the step in which it begins, so that no state shows it.
    pub fn instant_section(&self) -> Option<Site> {
        self.codes.iter_enumerated().find_map(|(id, code)| {
            (0..).zip(&code.lines).find_map(|(pc, line)| {
                let Instruction::Hold { lock, .. } = *line else {
                    return None;
                };
                let lines = &code.lines;
                let ends = self.ends_of_step(code, pc, lock);
                let is_outer_drop = |at: &Pc| {
                    matches!(lines[usize::from(*at)], Instruction::Drop(_))
                        && !code.is_inner_drop(*at, lock)
                };
                let begins_section = || {
                    let outside = (0..lines.len())
                        .filter(|it| *it == 0 || lines[*it] == Instruction::Drop(lock));
                    reach_from(lines, outside.collect(), &|it| lines[it].holds(lock))
                        [usize::from(pc)]
                };
                (ends.iter().all(is_outer_drop) && begins_section()).then_some((id, pc, lock))
            })
        })
    }

    /// Whether a client can execute a `hold` and a `drop` in one step.
    pub fn can_hold_for_no_time(&self, client: ClientId, lock: LockId) -> bool {
        self.codes_of(client).any(|code| {
            let lines = &self.codes[code].lines;
            let same_step = reach(lines, &|it| it.holds(lock), &Instruction::ends_step);
            lines
                .iter()
                .zip(same_step)
                .any(|it| it == (&Instruction::Drop(lock), true))
        })
    }

    /// The first `drop` or possible end of the step on each path from a `hold`.
    fn ends_of_step(&self, code: &Code, hold: Pc, lock: LockId) -> Vec<Pc> {
        let lines = &code.lines;
        let is_end = |at: usize| match &lines[at] {
            // A variable index expands to one instruction for each lock.
            Instruction::Drop(_) => lines
                .iter()
                .zip(&code.spans)
                .any(|it| it == (&Instruction::Drop(lock), &code.spans[at])),
            Instruction::Call(call) => {
                self.callee(call).waits || self.network.delay(call.service).is_some()
            }
            line => line.ends_step() || successors(lines, at).is_empty(),
        };
        let reached = (0..).zip(reach_from(lines, vec![hold.into()], &is_end));
        reached
            .filter(|it: &(Pc, bool)| it.1 && is_end(it.0.into()))
            .map(|it| it.0)
            .collect()
    }
}
