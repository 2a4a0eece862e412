//! Finds the threads that can be *at work* under a lock, and the lines at which that changes.
//!
//! A thread is at work from its own `hold` or `under`, or from being started by code that holds. That lasts until its own
//! `drop` or next `want`, the end of its own `while` timer, or its end. A `background` thread is never at work.

use std::collections::{BTreeMap, BTreeSet};

use crate::program::control_flow::{reach, reach_from, successors};
use crate::program::work::Change;
use crate::program::{
    ClientId, ClientKind, Code, CodeId, Instruction, LockId, Pc, Program, ThreadId,
};
use crate::syntax::ast::Span;

/// A thread that can be at work.
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub struct Worker {
    /// The thread.
    pub thread: ThreadId,
    /// The lock.
    pub lock: LockId,
    /// The client that acts as holder meanwhile: its own or, if that has no `hold`, the one on its node that has.
    pub holder: ClientId,
}

impl Program {
    /// Fills in [`Work`](crate::program::work::Work). It follows [`Program::add_contenders`], whose beliefs come first.
    pub(crate) fn add_workers(&mut self) {
        let mut work = self.annotations().work.clone();
        let first_belief = self.locks.len() + self.annotations().contenders.len();
        for kind in &self.kinds {
            work.undeclared.extend(self.undeclared_threads(kind));
            for lock in (0..).take(self.locks.len()) {
                for id in self.working_threads(kind, lock) {
                    work.workers.insert((id, lock));
                    let changes = self.changes(id, lock);
                    work.changes
                        .extend(changes.map(|(pc, it)| ((id, pc, lock), it)));
                    if self
                        .code(id)
                        .lines
                        .iter()
                        .any(|it| it.holds(lock) && has_timer(it))
                    {
                        work.beliefs
                            .insert((id, lock), first_belief + work.beliefs.len());
                    }
                }
            }
        }
        self.properties.annotations.work = work;
    }

    fn is_background(&self, id: CodeId) -> bool {
        self.annotations().work.background.contains(&id)
    }

    /// The threads that can be at work. There are none if a single thread has the lock to itself and no `under`, since
    /// the hold of its client then covers its work.
    fn working_threads(&self, kind: &ClientKind, lock: LockId) -> Vec<CodeId> {
        let has = |id, test: &dyn Fn(&Instruction) -> bool| self.code(id).lines.iter().any(test);
        let is_started = |number| {
            kind.codes()
                .any(|it| self.code(it).has(Instruction::StartThread(number)))
        };
        let uses_lock = kind.codes().any(|it| self.declares_work(it, lock));
        let workers: Vec<CodeId> = (0..)
            .zip(kind.threads.iter().map(|it| it.code))
            .filter(|&(number, id)| self.declares_work(id, lock) || uses_lock && is_started(number))
            .map(|(_, id)| id)
            .filter(|id| !self.is_background(*id))
            .collect();
        let interferes = |line: &Instruction| {
            line.holds(lock) || *line == Instruction::Drop(lock) || self.releases(line, lock)
        };
        match workers[..] {
            [only]
                if self.changes(only, lock).all(|(_, it)| it == Change::Ends)
                    && kind.codes().all(|it| it == only || !has(it, &interferes)) =>
            {
                Vec::new()
            }
            _ => workers,
        }
    }

    /// Whether a routine has a `hold`, or an `under` that begins work.
    fn declares_work(&self, id: CodeId, lock: LockId) -> bool {
        self.code(id).lines.iter().any(|it| it.holds(lock))
            || self.changes(id, lock).any(|(_, it)| it != Change::Ends)
    }

    /// What the `want`s, `under`s and `drop`s of a routine do. An `under` directly before a `drop` only names a grant.
    fn changes(&self, id: CodeId, lock: LockId) -> impl Iterator<Item = (Pc, Change)> {
        let code = self.code(id);
        let is_under = move |at| self.is_under(id, at, lock);
        let is_want = move |at: usize| code.lines[at] == Instruction::Want(lock);
        let is_drop = move |at: usize| code.lines[at] == Instruction::Drop(lock);
        let inner = code.inner_lines(lock, &is_under);
        (0..=Pc::MAX).take(code.lines.len()).filter_map(move |pc| {
            let at = usize::from(pc);
            if is_drop(at) || is_want(at) && !code.all_have(&code.statements_after(at), is_under) {
                (!inner.contains(&at)).then_some((pc, Change::Ends))
            } else if !is_under(at) || code.all_have(&code.statements_after(at), is_drop) {
                None
            } else if code.all_have(&code.statements_before(at), is_want) {
                Some((pc, Change::JoinsIfHeld))
            } else {
                Some((pc, Change::Joins))
            }
        })
    }

    /// In a client that holds, the threads that have no annotation and are no [jobs](Program::jobs).
    fn undeclared_threads(&self, kind: &ClientKind) -> Vec<CodeId> {
        let locks: Vec<LockId> = (0..).take(self.locks.len()).collect();
        let mut lines = kind.codes().flat_map(|it| &self.code(it).lines);
        let holds = lines.any(|it| matches!(it, Instruction::Hold { .. }));
        let mut threads: Vec<CodeId> = kind.threads.iter().map(|it| it.code).collect();
        threads.retain(|id| {
            holds
                && !self.is_background(*id)
                && !locks.iter().any(|it| self.declares_work(*id, *it))
        });
        // With a variable index, it is only certain that the starter holds one of all locks.
        for locks in locks.chunks(1).chain([&locks[..]]) {
            if !threads.is_empty() {
                let jobs = self.jobs(kind, locks);
                threads.retain(|it| !jobs.contains(it));
            }
        }
        threads
    }

    /// The threads that only holders of one of these locks start, and that have no second section.
    fn jobs(&self, kind: &ClientKind, locks: &[LockId]) -> BTreeSet<CodeId> {
        let drops =
            |line: &Instruction| matches!(line, Instruction::Drop(it) if locks.contains(it));
        let wants =
            |line: &Instruction| matches!(line, Instruction::Want(it) if locks.contains(it));
        let has_one_section = |id: &CodeId| {
            let lines = &self.code(*id).lines;
            let mut after_drop = lines.iter().zip(reach(lines, &drops, &|_| false));
            !after_drop.any(|(line, is_after)| wants(line) || is_after && drops(line))
        };
        let stopped = kind
            .threads
            .iter()
            .filter(|it| it.stopped)
            .map(|it| it.code);
        let mut jobs: BTreeSet<CodeId> = stopped.filter(has_one_section).collect();
        loop {
            let before = jobs.len();
            for id in kind.codes() {
                let is_outside = self.may_not_hold(kind, id, locks, jobs.contains(&id));
                for (line, is_outside) in self.code(id).lines.iter().zip(is_outside) {
                    if let (Instruction::StartThread(number), true) = (line, is_outside) {
                        jobs.remove(&kind.threads[usize::from(*number)].code);
                    }
                }
            }
            if jobs.len() == before {
                return jobs;
            }
        }
    }

    /// For each line of a routine, whether it can be reached while the routine holds none of these locks.
    fn may_not_hold(
        &self,
        kind: &ClientKind,
        id: CodeId,
        locks: &[LockId],
        is_job: bool,
    ) -> Vec<bool> {
        let lines = &self.code(id).lines;
        // Other code has only its client's hold, which a timer or another thread can end.
        let can_work = kind.threads.iter().any(|it| it.code == id) && !self.is_background(id);
        let changes = locks.iter().flat_map(|it| self.changes(id, *it));
        let joins: Vec<usize> = changes
            .filter_map(|(pc, it)| (it == Change::Joins).then_some(pc.into()))
            .collect();
        let begins = |at: usize| match &lines[at] {
            line @ Instruction::Hold { lock, .. } => {
                locks.contains(lock) && (can_work || !has_timer(line))
            }
            _ => can_work && joins.contains(&at),
        };
        let inner_lines = |lock| {
            self.code(id)
                .inner_lines(lock, &|it| self.is_under(id, it, lock))
        };
        let inner = BTreeMap::from_iter(locks.iter().map(|it| (it, inner_lines(*it))));
        let ends = |at: &usize| match &lines[*at] {
            Instruction::Drop(lock) | Instruction::Want(lock) => inner
                .get(lock)
                .is_some_and(|it| !(can_work && it.contains(at))),
            line => !can_work && (line.ends_step() || line.can_wait()),
        };
        let entry = (!(can_work && is_job)).then_some(0);
        reach_from(
            lines,
            (0..lines.len()).filter(ends).chain(entry).collect(),
            &begins,
        )
    }
}

/// The threads whose work the monitors follow.
pub fn workers(program: &Program) -> impl Iterator<Item = Worker> {
    let pairs = (0..).zip(&program.threads).flat_map(|(thread, known)| {
        let own = program
            .annotations()
            .work
            .workers
            .range((known.code, 0)..=(known.code, LockId::MAX));
        own.map(move |&(_, lock)| (thread, lock))
    });
    pairs.filter_map(|(thread, lock)| {
        let holds = |client: &ClientId| {
            program
                .codes_of(*client)
                .any(|it| program.code(it).lines.iter().any(|it| it.holds(lock)))
        };
        let mut on_node = program.inhabitants(program.node_of(thread)).filter(holds);
        let only = on_node.next().filter(|_| on_node.next().is_none());
        let holder = Some(program.client_of(thread)).filter(holds).or(only)?;
        Some(Worker {
            thread,
            lock,
            holder,
        })
    })
}

/// Whether a thread is at work from its start if its client holds, even if its starter is not at work. A contender
/// says `hold` for itself, and one with rivals passes on only its own.
pub fn inherits_hold(
    program: &Program,
    starter: Option<ThreadId>,
    thread: ThreadId,
    lock: LockId,
) -> bool {
    let is_separate = |it: ThreadId| {
        program.is_rival(it, lock) && !program.is_background(program.threads[usize::from(it)].code)
    };
    !program.thread_code(thread).has(Instruction::Want(lock)) && !starter.is_some_and(is_separate)
}

/// Whether other code of its holder can release the lock of a worker.
pub fn can_release_beside(program: &Program, worker: Worker) -> bool {
    let own = program.threads[usize::from(worker.thread)].code;
    program
        .codes_of(worker.holder)
        .any(|it| it != own && program.cleared_by(it).contains(&worker.lock))
}

/// A statement with a variable index has one line for each lock, and generated branches between them.
impl Code {
    fn is_generated(&self, at: usize) -> bool {
        self.spans[at].is_empty()
            && matches!(
                self.lines[at],
                Instruction::Jump(_) | Instruction::Branch(..)
            )
    }

    /// The statements that can directly follow a line.
    fn statements_after(&self, at: usize) -> Vec<&Span> {
        let reached = reach_from(&self.lines, successors(&self.lines, at), &|it| {
            !self.is_generated(it)
        });
        let next = (0..self.lines.len()).filter(|it| reached[*it] && !self.is_generated(*it));
        next.map(|it| &self.spans[it]).collect()
    }

    /// Those that can directly precede the statement of a line.
    fn statements_before(&self, at: usize) -> Vec<&Span> {
        let own = &self.spans[at];
        let others =
            (0..self.lines.len()).filter(|it| !self.is_generated(*it) && self.spans[*it] != *own);
        others
            .filter(|it| self.statements_after(*it).contains(&own))
            .map(|it| &self.spans[it])
            .collect()
    }

    /// Whether there are statements, and each has such a line.
    fn all_have(&self, statements: &[&Span], test: impl Fn(usize) -> bool) -> bool {
        let has =
            |span: &&Span| (0..self.lines.len()).any(|it| self.spans[it] == **span && test(it));
        !statements.is_empty() && statements.iter().all(has)
    }
}

pub(super) fn has_timer(line: &Instruction) -> bool {
    matches!(
        line,
        Instruction::Hold {
            while_: Some(_),
            ..
        }
    )
}
