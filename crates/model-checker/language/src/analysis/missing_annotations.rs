//! Finds the lines at which a `want` or `under` annotation may be missing from a model.
//!
//! The safeguards that turn a proof into *unknown* use these lines, and so does their advice.
//!
//! In a model's code, `want` asks for a lock, `hold` and `drop` begin and end the critical section, and `under` relies on the client's
//! current grant (its tenure of the lock). A *routine* is the code of one thread, handler or operation, and a *line* is one of its
//! instructions. A `Site` is a tuple of a routine, the position of a line in it, and a lock.

use std::collections::BTreeSet;

use crate::program::control_flow::{reach_from, successors};
use crate::program::site::Site;
use crate::program::{Call, ClientId, CodeId, Instruction, LockId, Pc, Program};

impl Program {
    /// For a client that has no `want` for a lock, returns its first call that can grant that lock, or else its first `hold`. One
    /// `want` is enough for a call that can grant several locks.
    pub fn missing_want(&self) -> Option<Site> {
        let of_client = |client: ClientId| {
            let lines = || {
                self.codes_of(client).flat_map(|code| {
                    let lines = (0..).zip(&self.codes[code].lines);
                    lines.map(move |(pc, line)| (code, pc, line))
                })
            };
            let is_wanted = |lock: &LockId| lines().any(|it| *it.2 == Instruction::Want(*lock));
            let call = lines().find_map(|(code, pc, line)| {
                let locks = self.granted_by(self.callee(line.request()?).code);
                let lock = locks.first().filter(|_| !locks.iter().any(is_wanted))?;
                Some((code, pc, *lock))
            });
            call.or_else(|| {
                lines().find_map(|(code, pc, line)| match line {
                    Instruction::Hold { lock, .. } if !is_wanted(lock) => Some((code, pc, *lock)),
                    _ => None,
                })
            })
        };
        self.clients.keys().find_map(of_client)
    }

    /// The requests for a lock that their thread may reach without a `want`. A call counts as a request if it takes the lock when the
    /// lock is free. In a thread that has a `want`, a call also counts if it can grant the lock, and can block or repeat on the way to
    /// `hold`.
    pub fn requests_without_want(&self) -> BTreeSet<Site> {
        let mut sites = BTreeSet::new();
        for client in self.clients.keys() {
            for id in self.codes_of(client) {
                for lock in self.granted_by(id) {
                    sites.extend(self.unwanted_requests(id, lock).map(|pc| (id, pc, lock)));
                }
            }
        }
        sites
    }

    fn unwanted_requests(&self, code: CodeId, lock: LockId) -> impl Iterator<Item = Pc> {
        let lines = &self.codes[code].lines;
        let wants = move |at: usize| lines[at] == Instruction::Want(lock);
        let holds = move |at: usize| lines[at].holds(lock);
        let gives_up =
            move |at: usize| [Instruction::Drop(lock), Instruction::WaitAny].contains(&lines[at]);
        let select = |is_kind: &dyn Fn(usize) -> bool| -> Vec<usize> {
            (0..lines.len()).filter(|it| is_kind(*it)).collect()
        };
        let (has_want, has_hold) = (!select(&wants).is_empty(), !select(&holds).is_empty());
        let is_idle = reach_from(lines, select(&|at| at == 0 || gives_up(at)), &|at| {
            wants(at) || holds(at)
        });
        let may_have_no_attempt = reach_from(
            lines,
            select(&|at| is_idle[at] || holds(at) || !has_hold),
            &wants,
        );
        let is_request = move |at: usize, call: &Call| {
            let leads_to_hold = || {
                let later = reach_from(lines, vec![at], &|at| wants(at) || gives_up(at));
                (0..lines.len()).any(|it| later[it] && holds(it))
            };
            let can_stall = || {
                let after = successors(lines, at);
                self.callee(call).waits
                    || reach_from(lines, after, &|at| wants(at) || holds(at))[at]
            };
            self.granted_by(self.callee(call).code).contains(&lock)
                && if self.takes_free_lock(call, lock) {
                    may_have_no_attempt[at]
                } else {
                    has_want && is_idle[at] && leads_to_hold() && can_stall()
                }
        };
        (0..).zip(lines).filter_map(move |(pc, line): (Pc, _)| {
            is_request(pc.into(), line.request()?).then_some(pc)
        })
    }

    /// The first `under` for a lock in a routine that has no `want` for it.
    pub fn delegation(&self, code: CodeId, lock: LockId) -> Option<Site> {
        let asks = self.codes[code].lines.contains(&Instruction::Want(lock));
        let mut sites = self.annotations.under.iter().copied();
        sites.find(|it| !asks && (it.0, it.2) == (code, lock))
    }

    /// The calls that can write guarded data before their thread has taken a grant by `hold` or `under`.
    pub fn writes_without_under(&self) -> BTreeSet<Site> {
        let mut sites = BTreeSet::new();
        for id in self.clients.keys().flat_map(|it| self.codes_of(it)) {
            let lines = &self.codes[id].lines;
            for lock in self.guards_of_writes(id) {
                let takes_grant = |at: usize| {
                    lines[at].holds(lock)
                        || Pc::try_from(at)
                            .is_ok_and(|pc| self.annotations.under.contains(&(id, pc, lock)))
                };
                let reached = reach_from(lines, vec![0], &takes_grant);
                for ((pc, line), _) in (0..).zip(lines).zip(reached).filter(|it| it.1) {
                    if line.request().is_some_and(|it| {
                        self.guards_of_writes(self.callee(it).code).contains(&lock)
                    }) {
                        sites.insert((id, pc, lock));
                    }
                }
            }
        }
        sites
    }
}
