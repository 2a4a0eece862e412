//! The liveness properties, which say that something good eventually happens. They are evaluated on a *lasso*: an execution that
//! consists of a prefix, and a loop that repeats forever.
//!
//! The oracle confirms a counterexample from its complete history, independently of the monitors of the search. A
//! `Cycle` exists only for a fair loop. Its method for a property returns a `Witness`, the evidence of a violation, or
//! `None` if the loop has none.
//!
//! - A *position* is an index into the records of the history, which are its observations and signals.
//! - A client *has a quorum* if enough servers have promised it the lock. It *acts as holder*, or *believes*, from its
//!   `hold` to its `drop`. Either can be true without the other.
//! - A *party* is a client, or one of its threads if that thread has *rivals*: other threads of the client that compete with it. It
//!   is stored as a pair of the client (`.0`) and that thread, if any (`.1`).
//! - An *attempt* is open from a `want` until the party *gets* the lock, gives up or crashes. A party *keeps asking* if its attempt
//!   stays open or its `want` repeats in the loop.
//! - A *mark* is the word `indefinitely` on a statement, which allows a holder to stay there forever. A holder is *healthy* if it
//!   has a quorum and acts as holder at a mark, and does not keep asking in vain for another lock.
//! - Waiting is *excused* if a healthy holder keeps the lock permanently.
//! - The *family* of a lock is that lock and the locks that conflict with it, such as a read lock and its write lock.
//!
//! `property/liveness/conditions.rs` in the semantics crate has the exact definitions.

mod minorities;
mod starvation;
mod work_done;

use fencepost_language::program::work::Change;
use fencepost_language::program::{ClientId, IdRange, Instruction, LockId, Pc, ThreadId};
use fencepost_semantics::fairness::idle_handlers_fact;
use fencepost_semantics::interpreter::concrete::Step;
use fencepost_semantics::interpreter::signal::{Agent, Signal};
use fencepost_semantics::interpreter::{Event, Observation, has_ready_handler};
use fencepost_semantics::property::belief_change;

use super::agents::has_hold;
use super::grants::Grants;
use super::history::{History, Position};
use super::rivals::Party;
use super::witness::{Claim, Contention, Witness};

/// The repeating part of an execution.
pub(super) struct Cycle<'a> {
    history: &'a History<'a>,
    grants: &'a Grants<'a>,

    steps: &'a [Step],
    /// The position of its first record.
    begin: Position,
    /// The position after each of its steps.
    ends: &'a [Position],
}

impl<'a> Cycle<'a> {
    /// The loop that begins at the step `from`, if it is fair: time passes, no fault happens, and no thread stays ready without
    /// acting. A thread whose steps have deadlines need not act if it is started again before each deadline.
    pub(super) fn fair(
        history: &'a History<'a>,
        grants: &'a Grants<'a>,
        steps: &'a [Step],
        from: usize,
    ) -> Option<Cycle<'a>> {
        let begin = from.checked_sub(1).map_or(0, |last| history.ends[last]);
        let (steps, ends) = (&steps[from..], &history.ends[from..]);
        let cycle = Cycle {
            history,
            grants,

            steps,
            begin,
            ends,
        };
        let is_restarted = |thread| {
            let starts =
                |it: (_, &Signal)| matches!(*it.1, Signal::Starts(_, started) if started == thread);
            !history.program.kind_of_thread(thread).any_pace && cycle.signals().any(starts)
        };
        let is_scheduled = |thread| {
            cycle.steps_of(thread).next().is_some()
                || is_restarted(thread)
                || steps
                    .iter()
                    .any(|step| step.after.has_nothing_to_do(history.program, thread))
        };
        let is_fair = steps.iter().any(|step| step.event.duration() > 0)
            && steps.iter().all(|step| step.faults == 0)
            // If time can pass while a handler is ready, the loop must have a state in which no handler is ready.
            && (idle_handlers_fact(history.program).is_none()
                || steps
                    .iter()
                    .any(|step| !has_ready_handler(history.program, &step.after)))
            && history.program.threads.keys().all(is_scheduled);
        is_fair.then_some(cycle)
    }

    /// Finds a running client that acts as holder again and again, and never has a quorum.
    pub(super) fn belief_without_end(&self) -> Option<Witness> {
        self.endless_hold().or_else(|| self.endless_work())
    }

    /// Finds a thread that is not paused, or a handler, that works under a lock in the loop although its client never has a
    /// quorum.
    fn endless_work(&self) -> Option<Witness> {
        let is_awake = |it: Agent| it.thread().is_none_or(|it| !self.is_paused(it));
        let joins = self.history.signals().filter(|(at, signal)| {
            *at >= self.begin && matches!(signal, Signal::Work(_, _, Change::Joins { .. }))
        });
        // The positions to test are the end of each step, and the position just after a thread begins to work.
        let instants = Vec::from_iter(self.ends.iter().copied().chain(joins.map(|it| it.0 + 1)));
        let work = |client, lock| {
            let lacks_quorum = |at: &Position| !self.grants.leases.holds(lock, client, *at);
            self.ends.iter().all(lacks_quorum).then_some(())?;
            let mut instants = instants.iter().copied().filter(lacks_quorum);
            instants.find_map(|at| self.history.work_by(is_awake, client, lock, at))
        };
        self.locks()
            .find_map(|lock| self.history.clients().find_map(|client| work(client, lock)))
            .map(Witness::BeliefWithoutEnd)
    }

    /// Finds a running client that believes that it holds a lock at some point of the loop, although it never has a quorum.
    fn endless_hold(&self) -> Option<Witness> {
        self.locks().find_map(|lock| {
            let client = self.running().find(|client| {
                let lacks_quorum = |at: &Position| !self.grants.leases.holds(lock, *client, *at);
                let holds = self.history.seen().filter(|(at, seen)| {
                    *at >= self.begin
                        && matches!(seen, Observation::Held { .. })
                        && belief_change(seen) == Some((*client, lock, true))
                });
                let mut instants = holds.map(|it| it.0 + 1).chain(self.ends.iter().copied());
                self.ends.iter().all(lacks_quorum)
                    && instants
                        .any(|at| lacks_quorum(&at) && self.history.believes(*client, lock, at))
            })?;
            let belief = |at| self.history.last_belief(client, lock, at);
            belief(self.begin)
                .or_else(|| belief(self.history.records.len()))
                .map(Witness::BeliefWithoutEnd)
        })
    }

    /// Finds a lock that nobody gets, although a client keeps asking for it and that waiting is not excused.
    pub(super) fn stuck_lock(&self) -> Option<Witness> {
        let mut stuck = self.locks().filter(|it| self.winners(*it).next().is_none());
        stuck
            .find_map(|lock| self.contention(lock, |_| true))
            .map(Witness::StuckLock)
    }

    /// Whether delayed releases end a client's promises at so many servers that the other servers are not a quorum.
    fn releases_quorum(&self, client: ClientId, lock: LockId) -> bool {
        let (program, leases) = (self.history.program, &self.grants.leases);
        let service = program.locks[lock].service;
        let is_kept = |server: &u8| {
            !leases.all.iter().any(|lease| {
                let ends_it = |at| at >= self.begin && self.history.tick(at) < lease.expires;
                (lease.lock, lease.client, lease.server) == (lock, client, *server)
                    && lease.released.is_some_and(ends_it)
            })
        };
        let servers = || 0..program.services[service].servers;
        leases.quorum(lock) > 1
            && program.network.delay(service).is_some()
            && servers().filter(is_kept).count() < leases.quorum(lock)
    }

    /// Finds a lock that is never given back, either by a client with a quorum or by clients with a minority of the servers.
    pub(super) fn leaked_lock(&self) -> Option<Witness> {
        self.leaked_quorum()
            .or_else(|| self.locks().find_map(|it| self.leaked_minorities(it)))
    }

    /// Finds a client that keeps its grant and is not a healthy holder, while nobody else is granted an exclusive lock.
    fn leaked_quorum(&self) -> Option<Witness> {
        let sharing = &self.history.program.sharing;
        let holder = self.locks().flat_map(|it| self.keepers(it)).find(|it| {
            // `begun` has the position (`.0`), the lock (`.1`) and the client (`.2`) of each grant.
            let mut grants = self
                .grants
                .leases
                .begun
                .iter()
                .filter(|new| new.0 >= self.begin && new.1 == it.lock);
            grants.all(|new| sharing.is_shared(it.lock) && new.2 != it.client)
                && !self.is_healthy_holder(it.client, it.lock)
                && !self.releases_quorum(it.client, it.lock)
        })?;
        let Claim { client, lock, .. } = holder;
        // If the client acts as holder throughout but never at a mark, the report shows where its threads stay.
        let lacks_mark = self
            .ends
            .iter()
            .all(|at| self.history.believes(client, lock, *at))
            && self.at_mark(client, lock).next().is_none();
        let threads = self
            .threads(client)
            .filter(|it| lacks_mark && self.history.takes_part(*it, lock, self.begin));
        Some(Witness::LeakedLock(Contention {
            lock,
            waiters: Vec::new(),
            holders: vec![holder],
            unmarked: threads.filter_map(|it| self.stays_at(it)).collect(),
        }))
    }

    /// The grants of the clients that have a quorum throughout the loop.
    fn keepers(&self, lock: LockId) -> impl Iterator<Item = Claim> {
        let live = self
            .history
            .clients()
            .filter_map(move |it| self.grants.leases.live(lock, it, self.begin));
        live.filter(|it| {
            self.ends
                .iter()
                .all(|at| self.grants.leases.holds(it.lock, it.client, *at))
        })
    }

    /// The clients that wait for a lock and the clients that keep it. Only the parties that satisfy `counts` count as waiting. The
    /// result is `None` if nobody waits, or if the waiting is excused.
    fn contention(&self, lock: LockId, counts: impl Fn(Party) -> bool) -> Option<Contention> {
        let clients = || self.history.clients();
        let waiters: Vec<ClientId> = clients()
            .filter(|it| {
                self.history
                    .parties(*it, lock)
                    .any(|party| counts(party) && self.keeps_asking(party, lock))
            })
            .collect();
        let holders: Vec<Claim> = self.family(lock).flat_map(|it| self.keepers(it)).collect();
        let is_waiter = |client| {
            self.family(lock).any(|it| {
                self.history
                    .parties(client, it)
                    .any(|party| self.keeps_asking(party, it))
                    || self.attempts(client, it).next().is_some()
            })
        };
        // Waiting is excused if some holder is healthy, nobody gets this lock itself, and every client that keeps a quorum is
        // healthy or is waiting too.
        let is_in_order = holders
            .iter()
            .all(|it| self.is_healthy(it.client, lock) || is_waiter(it.client));
        let is_excused = is_in_order
            && self.winners(lock).all(|it| it.1 != lock)
            && clients().any(|it| self.is_healthy(it, lock));
        let believes = |client: &ClientId| {
            let holds = |lock, at| {
                self.history.believes(*client, lock, at)
                    && self.grants.leases.holds(lock, *client, at)
            };
            self.family(lock)
                .any(|lock| self.ends.iter().any(|at| holds(lock, *at)))
        };
        // These are the holders that would be healthy with a mark. The report shows where their threads stay.
        let unmarked = clients().filter(|it| {
            believes(it)
                && self.winners(lock).next().is_none()
                && self
                    .history
                    .parties(*it, lock)
                    .any(|it| !self.asks_in_vain(it))
                && self
                    .family(lock)
                    .all(|lock| self.at_mark(*it, lock).next().is_none())
        });
        (!waiters.is_empty() && !is_excused).then(|| Contention {
            lock,
            unmarked: unmarked
                .flat_map(|it| self.threads(it))
                .filter(|it| !self.asks_in_vain(self.history.party(Agent::Thread(*it), lock)))
                .filter_map(|it| self.stays_at(it))
                .collect(),
            waiters,
            holders,
        })
    }

    /// The statement at which a thread that is not paused stays, or the outermost statement to which it keeps returning. The result
    /// is `None` if the thread passes a mark.
    fn stays_at(&self, thread: ThreadId) -> Option<(ThreadId, Pc)> {
        let (program, state) = (self.history.program, &self.steps[0].after.threads[thread]);
        let own = program.threads[thread].code;
        let lines = self
            .steps_of(thread)
            .flat_map(|step| &step.lines)
            .filter(|it| it.0 == own);
        let lines: Vec<Pc> = lines.map(|it| it.1).chain([state.pc]).collect();
        let is_marked = lines
            .iter()
            .any(|it| program.annotations.is_marked(own, *it));
        let last = lines.into_iter().max()?;
        (state.running && !self.is_paused(thread) && !is_marked).then_some((thread, last))
    }

    fn family(&self, lock: LockId) -> impl Iterator<Item = LockId> {
        self.history.program.sharing.family(lock)
    }

    /// The parties that get this lock or a conflicting lock in the loop, each with the lock that it gets.
    fn winners(&self, lock: LockId) -> impl Iterator<Item = (Party, LockId)> {
        // `gets` has the position (`.0`), the party (`.1`) and the lock (`.2`).
        let gets = self.grants.agents.gets.iter();
        gets.filter(move |it| it.0 >= self.begin && self.family(lock).any(|lock| lock == it.2))
            .map(|it| (it.1, it.2))
    }

    /// Whether a client is a healthy holder of this lock or of a conflicting lock.
    fn is_healthy(&self, client: ClientId, lock: LockId) -> bool {
        self.family(lock)
            .any(|it| self.is_healthy_holder(client, it))
    }

    fn is_healthy_holder(&self, client: ClientId, lock: LockId) -> bool {
        self.at_mark(client, lock).any(|it| !self.asks_in_vain(it))
    }

    /// Whether a client keeps asking for a lock that it never gets. For a thread, its rivals do not count.
    fn asks_in_vain(&self, (client, rival): Party) -> bool {
        self.locks().any(|lock| {
            let mut own = self
                .history
                .parties(client, lock)
                .filter(|it| rival.is_none() || it.1.is_none() || it.1 == rival);
            own.any(|party| {
                self.keeps_asking(party, lock) && self.winners(lock).all(|it| it != (party, lock))
            })
        })
    }

    /// The parties of a client that act as holder with a quorum while a thread other than a rival is at, or passes, a
    /// statement that is marked for this lock.
    fn at_mark(&self, client: ClientId, lock: LockId) -> impl Iterator<Item = Party> {
        let (history, program) = (self.history, self.history.program);
        history.parties(client, lock).filter(move |(_, rival)| {
            let passes = self.signals().filter_map(|(at, signal)| match *signal {
                Signal::PassesMark(thread, pc) if program.client_of(thread) == client => {
                    Some((at, thread, pc))
                }
                _ => None,
            });
            passes
                .chain(self.suspensions(client))
                .any(|(at, thread, pc)| {
                    // Each name in the mark can stand for several locks. It means this lock if the thread takes part in the hold of
                    // this lock, and of no other lock that the name can stand for.
                    let names = program.marked_locks(program.threads[thread].code, pc);
                    let means_lock = |name: Vec<LockId>| {
                        name.contains(&lock)
                            && name
                                .into_iter()
                                .all(|it| history.takes_part(thread, it, at) == (it == lock))
                    };
                    names.into_iter().any(means_lock)
                        && self.grants.leases.holds(lock, client, at)
                        && match *rival {
                            Some(rival) => {
                                history.takes_part(rival, lock, at)
                                    && (rival == thread || !program.is_rival(thread, lock))
                            }
                            None => program.rivals(client, lock).next().is_none(),
                        }
                })
        })
    }

    /// After each step, the instruction at which each running thread of a client is suspended. Paused threads are left out.
    fn suspensions(&self, client: ClientId) -> impl Iterator<Item = (Position, ThreadId, Pc)> {
        self.steps
            .iter()
            .zip(self.ends)
            .flat_map(move |(step, at)| {
                self.threads(client)
                    .filter(|it| !self.is_paused(*it))
                    .filter_map(|thread| {
                        let state = &step.after.threads[thread];
                        state.running.then_some((*at, thread, state.pc))
                    })
            })
    }

    fn keeps_asking(&self, party @ (client, _): Party, lock: LockId) -> bool {
        let is_awake = |agent| match agent {
            Agent::Thread(thread) => !self.is_paused(thread),
            Agent::Handler(_) => self.running().any(|it| it == client),
        };
        self.says_want(party, lock)
            || self
                .attempts(client, lock)
                .any(|it| self.history.party(it, lock) == party && is_awake(it))
    }

    fn says_want(&self, party: Party, lock: LockId) -> bool {
        self.signals().any(|(_, signal)| match *signal {
            Signal::Wants(agent, it) => (self.history.party(agent, it), it) == (party, lock),
            _ => false,
        })
    }

    /// The agents (threads, or handlers) of a client that have an attempt open after some step of the loop. The attempt of an agent
    /// that does not run counts only if the client has handlers, or a running thread that could get the lock for that agent.
    fn attempts(&self, client: ClientId, lock: LockId) -> impl Iterator<Item = Agent> {
        let program = self.history.program;
        let can_get = move |thread| {
            program
                .thread_code(thread)
                .lines
                .iter()
                .any(|line| match line {
                    Instruction::Hold { lock: held, .. } => *held == lock,
                    Instruction::Call(_) | Instruction::Await { .. } => {
                        !has_hold(self.history, client, lock)
                    }
                    line => matches!(line, Instruction::StartThread(_)),
                })
        };
        Agent::all_of(program, client).filter(move |agent| {
            self.steps.iter().zip(self.ends).any(|(step, at)| {
                let mut running = self
                    .threads(client)
                    .filter(|it| step.after.threads[*it].running);
                let has_handlers = !program
                    .kind_of_thread(self.threads(client).start)
                    .handlers
                    .is_empty();
                self.grants.agents.has_attempt(*agent, lock, *at)
                    && (has_handlers
                        || running.any(|it| {
                            Agent::Thread(it) == *agent
                                || can_get(it)
                                    && !(agent.rival(program, lock).is_some()
                                        && program.is_rival(it, lock))
                        }))
            })
        })
    }

    fn signals(&self) -> impl Iterator<Item = (Position, &Signal)> {
        self.history.signals().filter(|it| it.0 >= self.begin)
    }

    fn steps_of(&self, thread: ThreadId) -> impl Iterator<Item = &Step> {
        self.steps
            .iter()
            .filter(move |step| matches!(step.event, Event::Act { thread: it, .. } if it == thread))
    }

    /// Whether a thread is paused throughout the loop. A fair loop starts no pause, so any one of its states shows that.
    fn is_paused(&self, thread: ThreadId) -> bool {
        self.steps[0]
            .after
            .pause_of(self.history.program, thread)
            .is_some()
    }

    /// The clients that have at least one thread which is not paused.
    fn running(&self) -> impl Iterator<Item = ClientId> {
        self.history
            .clients()
            .filter(|client| !self.threads(*client).all(|it| self.is_paused(it)))
    }

    fn threads(&self, client: ClientId) -> IdRange<ThreadId> {
        self.history.program.clients[client].threads.clone()
    }

    fn locks(&self) -> impl Iterator<Item = LockId> + use<> {
        self.history.program.locks.keys()
    }
}
