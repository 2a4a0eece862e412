//! Finds the calls by which a client can ask for a lock forever without executing `want` again.

use std::collections::BTreeSet;

use fencepost_document::collections::IntoTree;

use crate::program::control_flow::{reach, reach_from, successors};
use crate::program::{
    Base, Call, ClientId, CodeId, Domain, Expr, Instruction, Literal, LockId, LossKind, PathStep,
    Pc, Place, Program, ThreadId, Type,
};

/// A call or `send` in the code of one client.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct CallSite {
    /// The calling thread. A handler counts as the first thread of its client.
    pub thread: ThreadId,
    /// The code of that thread or handler.
    pub code: CodeId,
    /// The line.
    pub pc: Pc,
}

/// A call that asks for a lock.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Acquisition {
    /// The call.
    pub site: CallSite,
    /// The lock that it asks for.
    pub lock: LockId,
    /// Whether it is a `retry`.
    pub is_retry: bool,
    /// Whether it can repeat with no `want` in between, other than as the `retry` that follows a `want`.
    pub repeats: bool,
    /// Whether it can wait for its answer. It asks meanwhile, even if other code or a grant has closed the attempt.
    pub blocks: bool,
}

/// The acquisitions of a program.
#[derive(Clone, Debug, Default)]
pub struct Acquisitions {
    /// Those that are retried, repeat or block.
    pub known: Vec<Acquisition>,
    /// Whether there is a further one that cannot be followed: its entry in a table of locks is only known at run time,
    /// or it is a `send` that waits at the server and has no `want`.
    pub is_incomplete: bool,
}

impl Acquisitions {
    /// Those of one lock.
    pub fn of(&self, lock: LockId) -> impl Iterator<Item = &Acquisition> {
        self.known.iter().filter(move |it| it.lock == lock)
    }
}

impl Program {
    /// The acquisitions in all threads and handlers.
    pub fn acquisitions(&self) -> Acquisitions {
        let mut found = Acquisitions::default();
        for (thread, declared) in (0..).zip(&self.threads) {
            let handlers = self.kind_of_thread(thread).other_codes();
            for code in handlers
                .filter(|_| declared.number == 0)
                .chain([declared.code])
            {
                for (pc, line) in (0..).zip(&self.codes[usize::from(code)].lines) {
                    if let Instruction::Call(call) | Instruction::Send(call) = line {
                        self.add_acquisitions(CallSite { thread, code, pc }, call, &mut found);
                    }
                }
            }
        }
        found
    }

    /// The `retry`s that ask for a lock. They go on asking after a grant whose answer was lost has closed the attempt.
    pub fn retries_of(&self, lock: LockId) -> Vec<(ThreadId, Pc)> {
        let all = self.acquisitions();
        let retries = all.of(lock).filter(|it| it.is_retry);
        retries.map(|it| (it.site.thread, it.site.pc)).collect()
    }

    fn add_acquisitions(&self, site: CallSite, call: &Call, found: &mut Acquisitions) {
        let code = &self.codes[usize::from(site.code)];
        let (lines, at) = (&code.lines, usize::from(site.pc));
        let is_retry = code.is_retry(site.pc);
        let thread = &self.threads[usize::from(site.thread)];
        let restarts = site.code != thread.code || self.is_restarted(site.thread);
        for locks in self.locks_granted_by(site, call) {
            let wants =
                |line: &Instruction| matches!(line, Instruction::Want(it) if locks.contains(it));
            let closes = |line: &Instruction| match line {
                Instruction::Hold { lock, .. } | Instruction::Drop(lock) => locks.contains(lock),
                line => *line == Instruction::WaitAny,
            };
            let lacks_want = |from| reach_from(lines, from, &|it| wants(&lines[it]))[at];
            let from_entry = lacks_want(vec![0]);
            let has_want = !from_entry && !reach(lines, &closes, &wants)[at];
            let repeats = !(has_want && is_retry)
                && (restarts && from_entry || lacks_want(successors(lines, at)));
            let blocks = matches!(lines[at], Instruction::Call(_)) && self.can_block(call);
            let mut own = self.siblings(site.thread).flat_map(|it| self.lines_of(it));
            found.is_incomplete |= matches!(lines[at], Instruction::Send(_))
                && self.callee(call).waits
                && !own.any(wants);
            if !(is_retry || repeats || blocks) {
                continue;
            }
            let is_wanted = |lock: &&LockId| {
                !has_want || reach(lines, &|line| *line == Instruction::Want(**lock), &closes)[at]
            };
            match locks.iter().filter(is_wanted).collect::<Vec<_>>()[..] {
                [&lock] => found.known.push(Acquisition {
                    site,
                    lock,
                    is_retry,
                    repeats,
                    blocks,
                }),
                // The open attempt names the lock, until other code, or a grant that the client misses, closes it.
                _ => {
                    found.is_incomplete |= !has_want
                        || self.can_miss_answer(call)
                        || blocks && self.can_close_elsewhere(site, &locks);
                }
            }
        }
    }

    /// Whether another thread or a handler can close an attempt for one of these locks.
    fn can_close_elsewhere(&self, site: CallSite, locks: &[LockId]) -> bool {
        let others = self.siblings(site.thread).filter(|it| *it != site.thread);
        let lines = others.flat_map(|it| &self.thread_code(it).lines);
        lines
            .chain(self.handler_lines(site.thread))
            .any(|line| match line {
                Instruction::Hold { lock, .. } | Instruction::Drop(lock) => locks.contains(lock),
                line => matches!(line, Instruction::Want(_)),
            })
    }

    fn can_miss_answer(&self, call: &Call) -> bool {
        let mut losses = self.adversary.losses.iter();
        call.within.is_some()
            || self.adversary.partition.is_some()
            || self.services[usize::from(call.service)].servers > 1
            || self.codes[usize::from(self.callee(call).code)]
                .lines
                .contains(&Instruction::NoAnswer)
            || losses.any(|it| it.service == call.service && it.what != LossKind::Request)
    }

    /// For each statement by which a call can acquire a lock, the locks that it may refer to.
    fn locks_granted_by(&self, site: CallSite, call: &Call) -> BTreeSet<Vec<LockId>> {
        let (caller, operation) = (&self.codes[usize::from(site.code)], self.callee(call).code);
        let client = self.client_of(site.thread);
        let mut found = BTreeSet::new();
        for code in self.with_callees([operation].into()) {
            let lines = &self.codes[usize::from(code)].lines;
            let args = if code == operation {
                &call.args[..]
            } else {
                &[]
            };
            let value = |expr: &Expr| constant(expr, client, args, lines);
            for line in lines {
                let Instruction::Grant {
                    place, to, joins, ..
                } = line
                else {
                    continue;
                };
                if requires_membership(lines, place) {
                    continue;
                }
                let locks = self.entries(place, &value);
                let is_retried = caller.is_retry(site.pc)
                    && code == operation
                    && (may_begin_grant(lines)
                        || locks
                            .iter()
                            .any(|it| caller.lines.contains(&Instruction::Want(*it))));
                let is_for_caller = !joins && value(to) == Some(Literal::Client(client));
                if !locks.is_empty() && (is_retried || is_for_caller && !only_extends(lines)) {
                    found.insert(locks);
                }
            }
        }
        // An operation that grants either mode of a read-write lock asks for the one that `want` names. For
        // `starvation` the same goes for unrelated locks, since a client may keep getting only one of them.
        let all: BTreeSet<LockId> = found.iter().flatten().copied().into_set();
        let has_modes = all
            .iter()
            .any(|lock| self.sharing.conflicts(*lock).any(|it| all.contains(&it)));
        match has_modes || found.len() > 1 && self.checks_starvation() {
            true => [all.into_iter().collect()].into(),
            false => found,
        }
    }

    /// The `retry`s by which a client polls for a lock: acquisitions, and any in a thread that has its `want`.
    pub fn polls_of(&self, client: ClientId, lock: LockId) -> Vec<(ThreadId, Pc)> {
        let mut polls = self.retries_of(lock);
        polls.retain(|it| self.client_of(it.0) == client);
        for thread in self.clients[usize::from(client)].threads.clone() {
            let code = self.thread_code(thread);
            if code.lines.contains(&Instruction::Want(lock)) {
                let retries = (0..).take(code.lines.len()).filter(|pc| code.is_retry(*pc));
                polls.extend(retries.map(|pc| (thread, pc)));
            }
        }
        polls
    }

    /// The locks that a place may refer to, given the indexes that are known.
    fn entries(&self, place: &Place, value: &dyn Fn(&Expr) -> Option<Literal>) -> Vec<LockId> {
        let Type::Grant(first) = place.ty else {
            return Vec::new();
        };
        let mut offsets = vec![0];
        for step in &place.path {
            if let PathStep::Index(index, domain) = step {
                let (members, index) = (self.literals(domain), value(index));
                let size = members.len();
                let matching =
                    (0..size).filter(|at| index.as_ref().is_none_or(|it| *it == members[*at]));
                offsets = matching
                    .flat_map(|at| offsets.iter().map(move |it| it * size + at))
                    .collect();
            }
        }
        let locks = offsets
            .into_iter()
            .map(|it| self.lock_at(first, it))
            .into_set();
        locks.into_iter().collect()
    }

    fn literals(&self, domain: &Domain) -> Vec<Literal> {
        match *domain {
            Domain::Client => (0..)
                .take(self.clients.len())
                .map(Literal::Client)
                .collect(),
            Domain::Server(it) => (0..self.services[usize::from(it)].servers)
                .map(Literal::Server)
                .collect(),
            Domain::Number(low, high) => (low..=high).map(Literal::Number).collect(),
            Domain::Choice(words) => (0..words).map(Literal::Choice).collect(),
            Domain::YesNo => [false, true].map(Literal::YesNo).into(),
        }
    }
}

/// The value of an expression in an operation, if the caller and the arguments determine it.
fn constant(
    expr: &Expr,
    caller: ClientId,
    args: &[Expr],
    lines: &[Instruction],
) -> Option<Literal> {
    match expr {
        Expr::Value(value) => Some(value.clone()),
        Expr::Caller | Expr::MeClient => Some(Literal::Client(caller)),
        Expr::Load(
            place @ Place {
                base: Base::Local(local),
                ..
            },
        ) if place.path.is_empty() => {
            let mut written = lines.iter().flat_map(Instruction::written_places);
            let arg = args
                .get(usize::from(*local))
                .filter(|_| !written.any(|it| it.base == place.base))?;
            constant(arg, caller, &[], &[])
        }
        _ => None,
    }
}

/// Whether an operation begins by refusing callers that lack this shared grant, and so only renews it.
fn requires_membership(lines: &[Instruction], entry: &Place) -> bool {
    let [
        Instruction::Branch(Expr::Not(test), _),
        Instruction::Refuse,
        ..,
    ] = lines
    else {
        return false;
    };
    matches!(&**test, Expr::In(who, holders) if **who == Expr::Caller && holders.base == entry.base && entry.path.starts_with(&holders.path))
}

/// Whether an operation checks the caller or an id, and never whether the lock is free or has expired.
fn only_extends(lines: &[Instruction]) -> bool {
    let (mut checks_identity, mut checks_vacancy) = (false, false);
    for expr in lines.iter().flat_map(Instruction::expressions) {
        match expr {
            Expr::Is(a, b) => {
                for operand in [a, b] {
                    checks_identity |= matches!(
                        **operand,
                        Expr::Caller | Expr::Load(Place { ty: Type::Id, .. })
                    );
                    checks_vacancy |=
                        matches!(**operand, Expr::Value(Literal::None) | Expr::First(..));
                }
            }
            Expr::IsRunning(_)
            | Expr::Less(..)
            | Expr::LengthOf(Place {
                ty: Type::Table(..),
                ..
            }) => checks_vacancy = true,
            _ => {}
        }
    }
    checks_identity && !checks_vacancy
}

/// Whether an operation grants a lock and is not a plain renewal, which tests for the caller and not for nobody.
fn may_begin_grant(lines: &[Instruction]) -> bool {
    let tests_for = |who: Expr| {
        lines.iter().flat_map(Instruction::expressions).any(|expr| {
            matches!(expr, Expr::Is(a, b) if **b == who
                && matches!(&**a, Expr::Load(place) if matches!(place.ty, Type::Grant(_))))
        })
    };
    lines
        .iter()
        .any(|line| matches!(line, Instruction::Grant { .. }))
        && (!tests_for(Expr::Caller) || tests_for(Expr::Value(Literal::None)))
}
