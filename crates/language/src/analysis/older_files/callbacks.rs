//! Finds the releases for which the model does not say which grant they are meant for.
//!
//! A *callback* is a handler, or a thread without `want`, that releases a lock before any `hold` or `under`.

use std::collections::{BTreeMap, BTreeSet};

use crate::program::control_flow::reach_from;
use crate::program::guesses::Callback;
use crate::program::site::Site;
use crate::program::{Base, ClientId, ClientKind, CodeId, Instruction, LockId, Pc, Program};

impl Program {
    /// See [`Guesses::callbacks`](super::Guesses::callbacks).
    pub(super) fn callbacks(&self) -> BTreeMap<Site, Callback> {
        let mut all = BTreeMap::new();
        for (client, known) in (0..).zip(&self.clients) {
            let kind = &self.kinds[usize::from(known.kind)];
            for id in self.codes_of(client) {
                for lock in self.cleared_by(id) {
                    if !self.can_release_missed_grant(client, lock)
                        || self.askers(kind, lock).any(|it| it.1 == id)
                        || self.stops_contenders(kind, id, lock)
                    {
                        continue;
                    }
                    let has_grant = self.is_started_by_holder(kind, id, lock);
                    let callback = Callback {
                        notices: self.causes(kind, id),
                        ignores_hold: !has_grant && !self.ends_hold(client, id, lock),
                        interrupts_work: !has_grant && self.interrupts_work(kind, id, lock),
                    };
                    if callback.ignores_hold
                        || callback.interrupts_work
                        || !callback.notices.is_empty()
                    {
                        let releases = self.releases_without_under(id, lock);
                        all.extend(releases.map(|pc| ((id, pc, lock), callback.clone())));
                    }
                }
            }
        }
        all
    }

    /// The number and the code of each thread with a `want`.
    pub(super) fn askers(
        &self,
        kind: &ClientKind,
        lock: LockId,
    ) -> impl Iterator<Item = (u8, CodeId)> {
        let threads = (0..).zip(kind.threads.iter().map(|it| it.code));
        threads.filter(move |it| self.code(it.1).has(Instruction::Want(lock)))
    }

    /// Such a routine may well mean the newest grant.
    fn stops_contenders(&self, kind: &ClientKind, id: CodeId, lock: LockId) -> bool {
        self.askers(kind, lock).next().is_some()
            && self
                .askers(kind, lock)
                .all(|it| self.code(id).has(Instruction::StopThread(it.0)))
    }

    fn releases_without_under(&self, id: CodeId, lock: LockId) -> impl Iterator<Item = Pc> {
        let lines = &self.code(id).lines;
        let takes_grant = |at: usize| lines[at].holds(lock) || self.is_under(id, at, lock);
        let reached = (0..)
            .zip(lines)
            .zip(reach_from(lines, vec![0], &takes_grant));
        reached.filter_map(move |((pc, line), is_reached)| {
            (is_reached && self.releases(line, lock)).then_some(pc)
        })
    }

    /// The notices that a routine handles or awaits, or whose handlers start it or set a variable that it waits for.
    fn causes(&self, kind: &ClientKind, id: CodeId) -> BTreeSet<u8> {
        let (mut notices, mut watched) = (BTreeSet::new(), Vec::new());
        for line in &self.code(id).lines {
            match line {
                Instruction::Await { notice, .. } => notices.extend([*notice]),
                Instruction::WaitUntil(it) => {
                    watched.extend(it.places().map(|it| it.base));
                }
                _ => {}
            }
        }
        let wakes = |line: &Instruction| starts(kind, line, id) || assigns_shared(line, &watched);
        let handlers = kind
            .handlers
            .iter()
            .filter(|it| it.code == id || self.code(it.code).lines.iter().any(wakes));
        notices.extend(handlers.map(|it| it.notice));
        notices
    }

    /// Such a thread copies its starter's grant, so the order of grants shows whether its release is late.
    pub(super) fn is_started_by_holder(&self, kind: &ClientKind, id: CodeId, lock: LockId) -> bool {
        self.is_started_after_hold(kind, id, lock, &|_| false)
    }

    /// Whether a thread is started after a `hold`, and before any closing line.
    pub(super) fn is_started_after_hold(
        &self,
        kind: &ClientKind,
        id: CodeId,
        lock: LockId,
        closes: &dyn Fn(&Instruction) -> bool,
    ) -> bool {
        kind.threads.iter().any(|starter| {
            let code = self.code(starter.code);
            let after_hold = code.between(&|at| code.lines[at].holds(lock), closes);
            after_hold
                .into_iter()
                .any(|at| starts(kind, &code.lines[at], id))
        })
    }

    /// Whether a routine has a `drop`, or sets the timer of a `hold while`.
    fn ends_hold(&self, client: ClientId, id: CodeId, lock: LockId) -> bool {
        let lines = self.codes_of(client).flat_map(|it| &self.code(it).lines);
        let timers: Vec<Base> = lines
            .filter_map(|line| match line {
                Instruction::Hold {
                    while_: Some(timer),
                    ..
                } if line.holds(lock) => Some(timer.base),
                _ => None,
            })
            .collect();
        let mut own = self.code(id).lines.iter();
        own.any(|it| *it == Instruction::Drop(lock) || assigns_shared(it, &timers))
    }
}

fn starts(kind: &ClientKind, line: &Instruction, id: CodeId) -> bool {
    matches!(line, Instruction::StartThread(it) if kind.threads[usize::from(*it)].code == id)
}

/// Whether a line assigns one of these variables of another routine.
fn assigns_shared(line: &Instruction, variables: &[Base]) -> bool {
    line.written_places()
        .any(|it| !matches!(it.base, Base::Local(_)) && variables.contains(&it.base))
}

/// Whether a server can send a notice and then grant the lock to the same client, in one routine.
pub fn announces_grant(program: &Program, notice: u8, lock: LockId) -> bool {
    program.codes.iter().any(|code| {
        code.lines.iter().enumerate().any(|(at, line)| match line {
            Instruction::Notify {
                notice: it, client, ..
            } if *it == notice => {
                let mut later = code
                    .lines
                    .iter()
                    .zip(reach_from(&code.lines, vec![at], &|_| false));
                later.any(|it| {
                    matches!(it, (Instruction::Grant { place, to, .. }, true)
                    if to == client && program.locks_of(place).contains(&lock))
                })
            }
            _ => false,
        })
    })
}
