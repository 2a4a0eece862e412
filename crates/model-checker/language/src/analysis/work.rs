//! Finds the threads that can be *at work* under a lock, and the lines at which that changes.
//!
//! Being at work means being in the lock's critical section. The rules refer to annotations in a client's code: `want` asks for a
//! lock, `hold` and `drop` begin and end acting as its holder, and `under` relies on the client's grant. A *contender* is a
//! thread with its own `want`. A *section* is the code from a `want` to its `drop`, and an *inner* section is nested in another
//! hold. A *starter* is the code that starts a thread. A *handler* runs when a notification arrives or the client restarts.
//!
//! A thread is at work from its own `hold` or `under`, or from being started by code that holds. That lasts until its own
//! `drop` or next `want`, the end of its own `while` timer, or its end. After an inner section, the outer work goes on.
//! A `background` thread is never at work. A handler is at work from its `under` to its end.
//!
//! # The exact rules
//!
//! - Each lock counts separately, and a thread is started under all that its starter holds. It does not inherit a
//!   timer, and `under` does not lift its own while that runs.
//! - On a shared lock, a client's threads use one permit together, unless they are contenders.
//! - An `under` directly before `drop` begins no work. Directly after `want`, it does so only if the client already
//!   holds.
//! - A handler's `under` begins no work if the handler then only drops or manages the lock.
//! - A client without `hold` works for the client on its node that has one.
//! - Progress and `holds` in user properties follow the client's hold, which any `drop` can end.
//!
//! Work that a thread has inherited, or begun by an earlier `under`, goes on during and after a section from `want`
//! to `drop`. In two cases it ends at that `want` instead, and a proof says so:
//!
//! - After the `drop`, the thread only manages the lock and stops.
//! - The thread repeats a `want` without `under` in a loop. It is then a contender, whoever started it.
//!
//! A request manages the lock if its operation can grant or clear that lock, has no `effect` or `serve`, and writes
//! no guarded data. Code with several locks may also renew or release another that it names in an `under`, and
//! release one that it names in a `drop`. Any other request is work.
//!
//! The checker assumes that whatever else such an operation does is the lock's bookkeeping, like a count or a queue
//! of waiters, and a proof says so.
//!
//! A thread may be silent about one of several locks if only holders start it. The same goes for the entries of one
//! table, for the two sides of a read-write lock, and for a lock that is only taken within the thread's own. None of
//! this covers a lock that the thread does not inherit, and that the code it works for can take while it runs. It
//! works for its direct and indirect starters, and for the holders of a lock that it is `under`.
//!
//! The threads that a contender starts as holder work for that contender.
//!
//! | Code | Its `hold` and `drop` |
//! |---|---|
//! | A contender | Affect only that thread |
//! | A handler, or a thread without `want`, such as a watchdog | Act for the client: `drop` ends the holds of all threads but not their work, and `hold` renews them |
//! | A contender after `under`, until its next `want` or `drop` | Share the client's hold: `hold` conflicts with no other thread of the client, and `drop` ends all holds |
//!
//! If two contenders have no `hold` of their own, `belief-overlap` and progress are *unknown*. Promises are made to
//! clients, so `grant-overlap` and `double-grant` do not compare threads.
//!
//! If the inner attempt of a nested hold fails, the inner `drop` ends only that attempt. The latest `hold` sets the
//! timer for all levels. Nesting without limit makes the check *unknown*. A holder can also acquire again without
//! nesting.

use std::collections::{BTreeSet, HashMap};

use fencepost_document::collections::IntoTree;

use crate::program::control_flow::{reach, reach_from};
use crate::program::work::Change;
use crate::program::{ClientId, ClientKind, CodeId, Instruction, LockId, Program, ThreadId};

/// A thread that can be at work, or the handlers of a client.
#[derive(Clone, Copy, Debug)]
pub struct Worker {
    /// The client that the thread or the handlers belong to.
    pub client: ClientId,
    /// The thread; `None` for the handlers.
    pub thread: Option<ThreadId>,
    /// The lock.
    pub lock: LockId,
    /// The client that counts as the lock's holder during the work. This is `client` itself or, if `client` does not have a
    /// `hold`, the client on the same node that has a `hold`.
    pub holder: ClientId,
}

/// Whether a thread's first statement is a `want` that ends its work. Such a thread does not inherit any work from its starter.
#[must_use]
pub fn begins_by_asking(program: &Program, thread: ThreadId, lock: LockId) -> bool {
    let (id, work) = (program.threads[thread].code, &program.annotations.work);
    let code = program.code(id);
    let entry = code.rests_first();
    let first = entry + u16::from(code.lines.get(usize::from(entry)) == Some(&Instruction::Step));
    work.changes.get(&(id, first, lock)) == Some(&Change::Asks) && !work.has_inner_section(id, lock)
}

impl Program {
    /// Fills in [`Work`](crate::program::work::Work). This runs after [`Program::add_contenders`], because the `hold while` timers of
    /// the workers are numbered after the timers of the locks and of the contenders.
    pub(crate) fn add_workers(&mut self) {
        let mut work = self.annotations.work.clone();
        let first_belief = self.locks.len() + self.annotations.contenders.len();
        for kind in &self.kinds {
            work.undeclared.extend(self.undeclared_threads(kind));
            for lock in self.locks.keys() {
                let handlers = kind.other_codes().filter(|it| self.joins(*it, lock));
                for id in self.working_threads(kind, lock).into_iter().chain(handlers) {
                    work.workers.insert((id, lock));
                    let changes = self.changes(id, lock);
                    work.changes
                        .extend(changes.map(|(pc, it)| ((id, pc, lock), it)));
                    let mut lines = self.code(id).lines.iter();
                    if !self.is_handler(id) && lines.any(|it| it.holds(lock) && has_timer(it)) {
                        work.beliefs
                            .insert((id, lock), first_belief + work.beliefs.len());
                    }
                }
            }
        }
        work.unclear = self.unclear_work();
        self.annotations.work = work;
    }

    pub(super) fn is_handler(&self, id: CodeId) -> bool {
        let mut handlers = self.kinds.iter().flat_map(ClientKind::other_codes);
        handlers.any(|it| it == id)
    }

    /// Whether a client has a `hold` of a lock.
    pub(super) fn has_hold(&self, client: ClientId, lock: LockId) -> bool {
        let mut lines = self.codes_of(client).flat_map(|it| &self.code(it).lines);
        lines.any(|it| it.holds(lock))
    }

    /// The clients that a client can work for: itself if it has a `hold`, and otherwise the clients on its node that have a `hold`.
    pub(super) fn holders_for(&self, client: ClientId, lock: LockId) -> Vec<ClientId> {
        if self.has_hold(client, lock) {
            return vec![client];
        }
        let on_node = self.inhabitants(self.clients[client].node);
        on_node.filter(|it| self.has_hold(*it, lock)).collect()
    }

    pub(super) fn is_background(&self, id: CodeId) -> bool {
        self.annotations.work.background.contains(&id)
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
                if !self.joins(only, lock)
                    && kind.codes().all(|it| it == only || !has(it, &interferes)) =>
            {
                Vec::new()
            }
            _ => workers,
        }
    }

    /// Whether a routine has a `hold`, or an `under` that begins work.
    pub(super) fn declares_work(&self, id: CodeId, lock: LockId) -> bool {
        self.code(id).lines.iter().any(|it| it.holds(lock)) || self.joins(id, lock)
    }

    /// Whether a routine has an `under` that can begin work under this lock.
    pub(super) fn joins(&self, id: CodeId, lock: LockId) -> bool {
        self.changes(id, lock).any(|(_, it)| it.is_under())
    }

    /// The threads of which it is unclear whether they work under a lock: their client has a `hold`, but they have no annotation and
    /// are not [jobs](Program::jobs).
    pub(super) fn undeclared_threads(&self, kind: &ClientKind) -> Vec<CodeId> {
        let locks: Vec<LockId> = self.locks.keys().collect();
        let mut lines = kind.codes().flat_map(|it| &self.code(it).lines);
        let holds = lines.any(|it| matches!(it, Instruction::Hold { .. }));
        let mut threads: Vec<CodeId> = kind.threads.iter().map(|it| it.code).collect();
        threads.retain(|id| {
            holds
                && !self.is_background(*id)
                && !locks.iter().any(|it| self.declares_work(*id, *it))
        });
        // Try each lock alone, and then all locks together. If the lock has a variable index, it is only certain that the starter
        // holds one of all the locks.
        for locks in locks.chunks(1).chain([&locks[..]]) {
            if !threads.is_empty() {
                let jobs = self.jobs(kind, locks);
                threads.retain(|it| !jobs.contains(it));
            }
        }
        threads
    }

    /// The *jobs*: the threads that only holders of one of these locks start, and that do not have a second section. They are not
    /// related to the jobs of `--job`.
    pub(super) fn jobs(&self, kind: &ClientKind, locks: &[LockId]) -> BTreeSet<CodeId> {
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
        let mut jobs: BTreeSet<CodeId> = stopped.filter(has_one_section).into_set();
        loop {
            // Remove each thread that can be started without a hold. That thread's own starts may then be without a hold too, so repeat.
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

    /// For each line of a routine, whether it can be reached while the routine holds none of these locks. If `is_job` is true, a thread
    /// counts as holding at its beginning.
    pub(super) fn may_not_hold(
        &self,
        kind: &ClientKind,
        id: CodeId,
        locks: &[LockId],
        is_job: bool,
    ) -> Vec<bool> {
        let lines = &self.code(id).lines;
        // Only a thread that is not `background` can be at work. Other code has only its client's hold, which a timer or another
        // thread can end.
        let can_work = kind.threads.iter().any(|it| it.code == id) && !self.is_background(id);
        let changes = locks.iter().flat_map(|it| self.changes(id, *it));
        let joins: Vec<usize> = changes
            .filter_map(|(pc, it)| matches!(it, Change::Joins { .. }).then_some(pc.into()))
            .collect();
        let begins = |at: usize| match &lines[at] {
            line @ Instruction::Hold { lock, .. } => {
                locks.contains(lock) && (can_work || !has_timer(line))
            }
            _ => !self.is_background(id) && joins.contains(&at),
        };
        let inner_lines = |lock| {
            self.code(id)
                .inner_lines(lock, &|it| self.is_under(id, it, lock))
        };
        let inner = HashMap::<_, _>::from_iter(locks.iter().map(|it| (it, inner_lines(*it))));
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

/// The threads and handlers whose work the monitors follow.
pub fn workers(program: &Program) -> impl Iterator<Item = Worker> {
    let locks = |code| {
        let all = &program.annotations.work.workers;
        all.range((code, LockId(0))..=(code, LockId::MAX))
            .map(|it| it.1)
    };
    let threads = program
        .threads
        .iter_enumerated()
        .flat_map(move |(thread, known)| {
            locks(known.code).map(move |lock| (known.client, Some(thread), lock))
        });
    let handlers = program
        .clients
        .iter_enumerated()
        .flat_map(move |(client, known)| {
            let codes = program.kinds[usize::from(known.kind)].other_codes();
            codes
                .flat_map(locks)
                .map(|lock| (client, None, lock))
                .into_set()
        });
    threads
        .chain(handlers)
        .filter_map(|(client, thread, lock)| {
            let [holder] = program.holders_for(client, lock)[..] else {
                return None;
            };
            Some(Worker {
                client,
                thread,
                lock,
                holder,
            })
        })
}

/// Whether a thread is at work from its start if its client holds the lock, even if its starter is not at work.
///
/// That is not so for a contender, which has its own `hold`. It is also not so if the starter is a contender that competes with
/// other threads of its client, because such a starter passes on only its own hold.
pub fn inherits_hold(
    program: &Program,
    starter: Option<ThreadId>,
    thread: ThreadId,
    lock: LockId,
) -> bool {
    let is_separate = |it: ThreadId| {
        program.is_rival(it, lock) && !program.is_background(program.threads[it].code)
    };
    !program.thread_code(thread).has(Instruction::Want(lock)) && !starter.is_some_and(is_separate)
}

/// Whether other code of its holder can release the lock while a worker is at work.
pub fn can_release_beside(program: &Program, worker: Worker) -> bool {
    worker.thread.is_some_and(|thread| {
        let own = program.threads[thread].code;
        program
            .codes_of(worker.holder)
            .any(|it| it != own && program.cleared_by(it).contains(&worker.lock))
    })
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
