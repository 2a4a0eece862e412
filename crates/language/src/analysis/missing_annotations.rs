//! Finds the lines at which a model lacks `want` or `under`, for the advice that comes with an *unknown*.

use std::collections::BTreeSet;

use crate::program::control_flow::reach_from;
use crate::program::{ClientId, CodeId, Instruction, LockId, Pc, Program};

/// An instruction in front of which an annotation for a lock belongs.
pub type Site = (CodeId, Pc, LockId);

impl Program {
    /// The first call that can grant a lock, or else `hold`, of a client that has no `want` for that lock. One `want`
    /// is enough for a call that can grant several locks.
    pub fn missing_want(&self) -> Option<Site> {
        let of_client = |client: ClientId| {
            let lines = || {
                self.codes_of(client).flat_map(|code| {
                    let lines = (0..).zip(&self.codes[usize::from(code)].lines);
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
        let assumed = self.annotations().assumed_wants.first().copied();
        assumed.or_else(|| (0..).take(self.clients.len()).find_map(of_client))
    }

    /// The calls that can write guarded data before their thread has taken a grant by `hold` or `under`.
    pub fn writes_without_under(&self) -> BTreeSet<Site> {
        let mut sites = BTreeSet::new();
        for id in (0..)
            .take(self.clients.len())
            .flat_map(|it| self.codes_of(it))
        {
            let lines = &self.codes[usize::from(id)].lines;
            for lock in self.guards_of_writes(id) {
                let takes_grant = |at: usize| {
                    matches!(lines[at], Instruction::Hold { lock: it, .. } if it == lock)
                        || Pc::try_from(at)
                            .is_ok_and(|pc| self.annotations().under.contains(&(id, pc, lock)))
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
