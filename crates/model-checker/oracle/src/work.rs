//! Computes the intervals of a recorded execution in which each thread is *at work*, which means that it is in a lock's critical
//! section.
//!
//! A thread begins work with its own `hold`, joins its client's work with `under`, or inherits the work of the thread that starts
//! it. `drop` ends the work. An *agent* is a thread, or all handlers of a client. A *worker* is an agent together with a lock and
//! the client that holds the lock for it. An *inner section* runs from a `want` to its `drop` inside other, *outer* work, which
//! continues afterwards. *Rivals* are threads of one client that compete for the lock. A *position* is an index into the
//! execution's records.

use fencepost_language::analysis::work::{Worker, begins_by_asking, inherits_hold, workers};
use fencepost_language::program::work::Change;
use fencepost_language::program::{ClientId, LockId, Machine, ThreadId};
use fencepost_semantics::interpreter::Observation;
use fencepost_semantics::interpreter::signal::{Agent, Signal};

use super::history::{History, Interval, Position, What};
use super::witness::Claim;

impl Interval {
    fn is_of(&self, agent: Agent, lock: LockId) -> bool {
        (Agent::of_worker(&self.worker), self.worker.lock) == (agent, lock)
    }
}

impl History<'_> {
    pub(super) fn intervals_of_work(&self) -> Vec<Interval> {
        let workers: Vec<Worker> = workers(self.program).collect();
        let mut all = Vec::new();
        for at in 0..self.records.len() {
            for worker in &workers {
                self.follow_work(&mut all, *worker, at);
            }
        }
        all
    }

    /// Updates the intervals of one worker for the record at position `at`.
    fn follow_work(&self, all: &mut Vec<Interval>, worker: Worker, at: Position) {
        let (agent, lock, holder) = (Agent::of_worker(&worker), worker.lock, worker.holder);
        let open = |agent| {
            all.iter()
                .rposition(|it| it.is_of(agent, lock) && it.until.is_none())
        };
        let index = open(agent);
        let current = index.map(|it| all[it]);
        // A thread that is started during the separate `hold` of a rival works for that rival, and so do the threads that it
        // starts.
        let job_of = match self.records[at].what {
            What::Signal(&Signal::Starts(Agent::Thread(starter), _))
                if agent.rival(self.program, lock).is_none() =>
            {
                open(Agent::Thread(starter)).and_then(|it| {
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
        // `next` is the worker's interval after this record, or `None` if the worker is then not at work.
        let next = match self.records[at].what {
            What::Signal(&Signal::Work(a, l, change)) if (a, l) == (agent, lock) => match change {
                Change::Holds(runs) => new(Some(runs)),
                Change::Timer(runs) => current.and_then(|it| new(it.holds.and(Some(runs)))),
                Change::Joins { .. } => current.filter(|it| it.holds != Some(false)).or(new(None)),
                Change::JoinsIfHeld if is_held() => current.or(new(None)),
                Change::JoinsIfHeld | Change::Asks | Change::Resumes => {
                    new(None).filter(|_| self.has_outer_work(all, worker, at))
                }
                Change::Ends => None,
            },
            What::Signal(&Signal::Starts(starter, thread)) if Agent::Thread(thread) == agent => {
                new(None)
                    .filter(|_| !begins_by_asking(self.program, thread, lock))
                    .filter(|_| {
                        open(starter).is_some()
                            || starter.client(self.program) == holder
                                && is_held()
                                && inherits_hold(self.program, starter.thread(), thread, lock)
                    })
            }
            what => current.filter(|_| !self.ends(worker, what)),
        };
        if next.map(|it| it.holds) != current.map(|it| it.holds) {
            index.into_iter().for_each(|it| all[it].until = Some(at));
            all.extend(next);
        }
    }

    /// Whether a thread with an inner section has inherited work, or begun some by `under`, since its start or its last outer `drop`.
    fn has_outer_work(&self, all: &[Interval], worker: Worker, before: Position) -> bool {
        let (agent, lock) = (Agent::of_worker(&worker), worker.lock);
        let (codes, work) = (agent.codes(self.program), &self.program.annotations.work);
        if !codes.iter().any(|it| work.has_inner_section(*it, lock)) {
            return false;
        }
        let has_joined = |at: Position| {
            let mut own = all.iter().filter(|it| it.is_of(agent, lock));
            own.any(|it| it.holds.is_none() && it.from <= at && it.until.is_none_or(|end| at < end))
        };
        let mut earlier = self.signals().rev().filter(|it| it.0 < before);
        // Find the latest record that decides the question: its position, and whether the thread had outer work after it.
        let decided = earlier.find_map(|(at, signal)| match *signal {
            Signal::Work(a, l, Change::Ends) if (a, l) == (agent, lock) => Some((at, false)),
            Signal::Work(a, l, Change::Joins { is_outer: true })
                if (a, l) == (agent, lock) && has_joined(at) =>
            {
                Some((at, true))
            }
            Signal::Starts(_, it) if Agent::Thread(it) == agent => Some((at, has_joined(at))),
            _ => None,
        });
        decided.is_some_and(|(from, works)| {
            let mut since = self.records[from..before].iter();
            works && !since.any(|it| self.ends(worker, it.what))
        })
    }

    /// Whether a record is the end of a worker's thread or handler.
    fn ends(&self, worker: Worker, what: What<'_>) -> bool {
        let agent = Agent::of_worker(&worker);
        match what {
            What::Signal(&Signal::HandlerEnds(it)) => Agent::Handler(it) == agent,
            What::Seen(&Observation::Stopped(it)) => Agent::Thread(it) == agent,
            What::Seen(&(Observation::Crashed(it) | Observation::Restarted(it))) => {
                it == Machine::Node(self.program.clients[worker.client].node)
            }
            _ => false,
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
            at_work: Some(Agent::of_worker(&work.worker)),
            ..self.claim(work.worker.holder, work.worker.lock, work.from)
        }
    }

    /// The oldest work for a client just before a position, among the agents that count.
    pub(super) fn work_by(
        &self,
        counts: impl Fn(Agent) -> bool,
        client: ClientId,
        lock: LockId,
        at: Position,
    ) -> Option<Claim> {
        let mut all = self.at_work(client, lock, at);
        all.find(|it| counts(Agent::of_worker(&it.worker)))
            .map(|it| self.claim_of(it))
    }

    /// The work of a thread by its own `hold`, or that of its job, just before a position.
    pub(super) fn own_work(&self, thread: ThreadId, lock: LockId, at: Position) -> Option<Claim> {
        let mut all = self.at_work(self.program.client_of(thread), lock, at);
        all.find(|it| {
            it.worker.thread == Some(thread) && it.holds.is_some() || it.job_of == Some(thread)
        })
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
