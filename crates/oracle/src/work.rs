//! The intervals in which threads are at work, and what they overlap.

use fencepost_language::analysis::work::{Worker, inherits_hold, workers};
use fencepost_language::program::work::Change;
use fencepost_language::program::{ClientId, LockId, Machine, ThreadId};
use fencepost_semantics::interpreter::Observation;
use fencepost_semantics::interpreter::signal::{Agent, Signal};

use super::history::{History, Interval, Position, What};
use super::witness::Claim;

impl History<'_> {
    /// Before format 6, work violates nothing.
    pub(super) fn intervals_of_work(&self) -> Vec<Interval> {
        let is_enforced = self.program.annotations().work.is_enforced;
        let workers: Vec<Worker> = workers(self.program).filter(|_| is_enforced).collect();
        let mut all = Vec::new();
        for at in 0..self.records.len() {
            for worker in &workers {
                self.follow_work(&mut all, *worker, at);
            }
        }
        all
    }

    fn follow_work(&self, all: &mut Vec<Interval>, worker: Worker, at: Position) {
        let Worker {
            thread,
            lock,
            holder,
            ..
        } = worker;
        let open = |thread| {
            all.iter().rposition(|it| {
                (it.worker.thread, it.worker.lock, it.until) == (thread, lock, None)
            })
        };
        let index = open(thread);
        let current = index.map(|it| all[it]);
        let job_of = match self.records[at].what {
            What::Signal(&Signal::Starts(Agent::Thread(starter), _))
                if !self.program.is_rival(thread, lock) =>
            {
                open(starter).and_then(|it| {
                    let is_separate = self.program.is_rival(starter, lock)
                        && !self.role(starter, lock, at).shares;
                    (is_separate && all[it].holds.is_some())
                        .then_some(starter)
                        .or(all[it].job_of)
                })
            }
            _ => current.and_then(|it| it.job_of),
        };
        let new = |holds| {
            Some(Interval {
                worker,
                from: at,
                until: None,
                holds,
                job_of,
            })
        };
        let is_held = || self.believes(holder, lock, at);
        let next = match self.records[at].what {
            What::Signal(&Signal::Work(t, l, change)) if (t, l) == (thread, lock) => match change {
                Change::Holds(runs) => new(Some(runs)),
                Change::Timer(runs) => current.and_then(|it| new(it.holds.and(Some(runs)))),
                Change::Joins => current.filter(|it| it.holds != Some(false)).or(new(None)),
                Change::JoinsIfHeld => current.or(new(None)).filter(|_| is_held()),
                Change::Ends => None,
            },
            What::Signal(&Signal::Starts(starter, started)) if started == thread => new(None)
                .filter(|_| {
                    starter.thread().and_then(open).is_some()
                        || starter.client(self.program) == holder
                            && is_held()
                            && inherits_hold(self.program, starter.thread(), thread, lock)
                }),
            What::Seen(&Observation::Stopped(stopped)) if stopped == thread => None,
            What::Seen(&(Observation::Crashed(it) | Observation::Restarted(it)))
                if it == Machine::Node(self.program.node_of(thread)) =>
            {
                None
            }
            _ => current,
        };
        if next.map(|it| it.holds) != current.map(|it| it.holds) {
            index.into_iter().for_each(|it| all[it].until = Some(at));
            all.extend(next);
        }
    }

    /// The work for a client just before a position.
    fn at_work(
        &self,
        client: ClientId,
        lock: LockId,
        at: Position,
    ) -> impl Iterator<Item = &Interval> {
        self.work.iter().filter(move |it| {
            (it.worker.holder, it.worker.lock) == (client, lock)
                && it.holds != Some(false)
                && it.from < at
                && it.until.is_none_or(|end| at <= end)
        })
    }

    fn claim_of(&self, work: &Interval) -> Claim {
        Claim {
            at_work: Some(work.worker.thread),
            ..self.claim(work.worker.holder, work.worker.lock, work.from)
        }
    }

    /// The oldest work for a client just before a position, other than that of one agent.
    pub(super) fn work_beside(
        &self,
        agent: Option<Agent>,
        client: ClientId,
        lock: LockId,
        at: Position,
    ) -> Option<Claim> {
        let mut all = self.at_work(client, lock, at);
        all.find(|it| Some(Agent::Thread(it.worker.thread)) != agent)
            .map(|it| self.claim_of(it))
    }

    /// The work of a thread by its own `hold`, or that of its job, just before a position.
    pub(super) fn own_work(&self, thread: ThreadId, lock: LockId, at: Position) -> Option<Claim> {
        let mut all = self.at_work(self.program.client_of(thread), lock, at);
        all.find(|it| it.worker.thread == thread && it.holds.is_some() || it.job_of == Some(thread))
            .map(|it| self.claim_of(it))
    }

    /// The holder and lock of the work that begins at a position, other than by a `hold`.
    pub(super) fn work_begun(&self, at: Position) -> impl Iterator<Item = (ClientId, LockId)> {
        let is_hold = matches!(
            self.records[at].what,
            What::Signal(Signal::Work(_, _, Change::Holds(_)))
        );
        let begun = self
            .work
            .iter()
            .filter(move |it| it.from == at && it.holds != Some(false) && !is_hold);
        begun.map(|it| (it.worker.holder, it.worker.lock))
    }
}
