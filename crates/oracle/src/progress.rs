//! The liveness properties, evaluated on a prefix and a loop that repeats for ever.

mod starvation;

use fencepost_language::program::{ClientId, CodeId, DataField, Instruction, LockId, Pc, ThreadId};
use fencepost_semantics::interpreter::concrete::Step;
use fencepost_semantics::interpreter::signal::{Agent, Signal};
use fencepost_semantics::interpreter::{Event, Observation};

use super::agents::has_hold;
use super::grants::Grants;
use super::history::{History, Position};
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
    /// The loop, if it is fair: time passes, no fault happens, and no thread stays ready without acting. A thread
    /// with deadlines need not act if it is started again before each one.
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
            && (0..).take(history.program.threads.len()).all(is_scheduled);
        is_fair.then_some(cycle)
    }

    /// A running client acts as holder for ever without a quorum.
    pub(super) fn belief_without_end(&self) -> Option<Witness> {
        self.locks().find_map(|lock| {
            let client = self.running().find(|client| {
                let mut ends = self.ends.iter();
                ends.all(|at| {
                    self.history.believes(*client, lock, *at)
                        && !self.grants.holds(lock, *client, *at)
                })
            })?;
            let belief = |at| self.history.belief(client, lock, at);
            belief(self.begin)
                .or_else(|| belief(self.ends[0]))
                .map(Witness::BeliefWithoutEnd)
        })
    }

    /// A client keeps asking and is not excused, and nobody gets the lock.
    pub(super) fn stuck_lock(&self) -> Option<Witness> {
        let mut stuck = self.locks().filter(|it| self.winners(*it).next().is_none());
        stuck
            .find_map(|it| self.contention(it))
            .map(Witness::StuckLock)
    }

    /// A client keeps asking and is not excused, and no write is accepted to the data that the lock guards.
    pub(super) fn no_work_done(&self) -> Option<Witness> {
        let program = self.history.program;
        let is_idle = |lock: &LockId| {
            let guards = |data: &DataField| self.family(*lock).any(|it| data.guard == Some(it));
            let counts =
                |data| guards(&program.data[usize::from(data)]) || !program.data.iter().any(guards);
            let mut seen = self.steps.iter().flat_map(|step| &step.seen);
            !program.sharing.is_read_lock(*lock)
                && !seen.any(|it| matches!(it, Observation::Wrote { data, .. } if counts(*data)))
        };
        self.locks()
            .filter(is_idle)
            .find_map(|it| self.contention(it))
            .map(Witness::NoWorkDone)
    }

    /// Who waits for a lock and who has it, unless the waiting is excused.
    fn contention(&self, lock: LockId) -> Option<Contention> {
        let clients = || self.history.clients();
        let waiters: Vec<ClientId> = clients()
            .filter(|it| self.keeps_asking(*it, lock))
            .collect();
        let holders: Vec<Claim> = self
            .family(lock)
            .flat_map(|lock| clients().filter_map(move |it| self.grants.live(lock, it, self.begin)))
            .filter(|it| {
                self.ends
                    .iter()
                    .all(|at| self.grants.holds(it.lock, it.client, *at))
            })
            .collect();
        let is_waiter = |client| {
            self.family(lock).any(|it| {
                self.keeps_asking(client, it) || self.attempts(client, it).next().is_some()
            })
        };
        let is_in_order = holders
            .iter()
            .all(|it| self.is_healthy(it.client, lock) || is_waiter(it.client));
        let is_excused = is_in_order
            && self.winners(lock).all(|it| it.1 != lock)
            && clients().any(|it| self.is_healthy(it, lock));
        let believes = |client: &ClientId| {
            let holds = |lock, at| {
                self.history.believes(*client, lock, at) && self.grants.holds(lock, *client, at)
            };
            self.family(lock)
                .any(|lock| self.ends.iter().any(|at| holds(lock, *at)))
        };
        let unmarked = clients().filter(|it| {
            believes(it)
                && self.winners(lock).next().is_none()
                && !self.asks_in_vain(*it)
                && !self.is_at_mark(*it, lock)
        });
        (!waiters.is_empty() && !is_excused).then(|| Contention {
            lock,
            unmarked: unmarked
                .flat_map(|it| self.threads(it))
                .filter_map(|it| self.stays_at(it))
                .collect(),
            waiters,
            holders,
        })
    }

    /// The statement at which a thread that is not paused stays, or the outermost one to which it keeps returning.
    fn stays_at(&self, thread: ThreadId) -> Option<(ThreadId, Pc)> {
        let (program, state) = (
            self.history.program,
            &self.steps[0].after.threads[usize::from(thread)],
        );
        let own = program.threads[usize::from(thread)].code;
        let lines = self
            .steps_of(thread)
            .flat_map(|step| &step.lines)
            .filter(|it| it.0 == own);
        let lines: Vec<Pc> = lines.map(|it| it.1).chain([state.pc]).collect();
        let is_marked = lines
            .iter()
            .any(|it| program.annotations().is_marked(own, *it));
        let last = lines.into_iter().max()?;
        (state.running && !self.is_paused(thread) && !is_marked).then_some((thread, last))
    }

    fn family(&self, lock: LockId) -> impl Iterator<Item = LockId> {
        self.history.program.sharing.family(lock)
    }

    /// Who gets the lock, or one that conflicts with it, in the loop.
    fn winners(&self, lock: LockId) -> impl Iterator<Item = (ClientId, LockId)> {
        let gets = self.grants.agents.gets.iter();
        gets.filter(move |it| it.0 >= self.begin && self.family(lock).any(|lock| lock == it.2))
            .map(|it| (it.1, it.2))
    }

    fn is_healthy(&self, client: ClientId, lock: LockId) -> bool {
        self.is_at_mark(client, lock) && !self.asks_in_vain(client)
    }

    fn asks_in_vain(&self, client: ClientId) -> bool {
        self.locks().any(|lock| {
            self.keeps_asking(client, lock) && self.winners(lock).all(|it| it != (client, lock))
        })
    }

    /// Whether a client acts as holder with a quorum while one of its threads is at, or passes, a marked statement.
    fn is_at_mark(&self, client: ClientId, lock: LockId) -> bool {
        let annotations = self.history.program.annotations();
        let passes = self
            .signals()
            .filter(|it| *it.1 == Signal::PassesMark(client))
            .map(|it| it.0);
        let stays = self
            .suspensions(client)
            .filter(|it| annotations.is_marked(it.1, it.2))
            .map(|it| it.0);
        passes.chain(stays).any(|at| {
            self.family(lock).any(|it| {
                self.history.believes(client, it, at) && self.grants.holds(it, client, at)
            })
        })
    }

    /// After each step, where the running threads of a client are that are not paused.
    fn suspensions(&self, client: ClientId) -> impl Iterator<Item = (Position, CodeId, Pc)> {
        self.steps
            .iter()
            .zip(self.ends)
            .flat_map(move |(step, at)| {
                self.threads(client)
                    .filter(|it| !self.is_paused(*it))
                    .filter_map(|thread| {
                        let (state, known) = (
                            &step.after.threads[usize::from(thread)],
                            &self.history.program.threads[usize::from(thread)],
                        );
                        state.running.then_some((*at, known.code, state.pc))
                    })
            })
    }

    fn keeps_asking(&self, client: ClientId, lock: LockId) -> bool {
        let is_awake = |agent| match agent {
            Agent::Thread(thread) => !self.is_paused(thread),
            Agent::Handler(_) => self.running().any(|it| it == client),
        };
        let assumed = &self.history.program.annotations().assumed_wants;
        self.says_want(client, lock)
            || self.attempts(client, lock).any(is_awake)
            || self.suspensions(client).any(|(at, code, pc)| {
                assumed.contains(&(code, pc, lock)) && !self.history.believes(client, lock, at)
            })
    }

    fn says_want(&self, client: ClientId, lock: LockId) -> bool {
        self.signals().any(|(at, signal)| match *signal {
            Signal::Wants(agent, it) => (agent.client(self.history.program), it) == (client, lock),
            Signal::AssumedWant(c, l) => {
                (c, l) == (client, lock) && !self.history.believes(client, lock, at)
            }
            _ => false,
        })
    }

    /// The agents of a client that have an attempt open after some step of the loop.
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
                    .filter(|it| step.after.threads[usize::from(*it)].running);
                let has_handlers = !program
                    .kind_of_thread(self.threads(client).start)
                    .handlers
                    .is_empty();
                self.grants.agents.has_attempt(*agent, lock, *at)
                    && (has_handlers
                        || running.any(|it| Agent::Thread(it) == *agent || can_get(it)))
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

    fn is_paused(&self, thread: ThreadId) -> bool {
        self.steps[0]
            .after
            .pause_of(self.history.program, thread)
            .is_some()
    }

    fn running(&self) -> impl Iterator<Item = ClientId> {
        self.history
            .clients()
            .filter(|client| !self.threads(*client).all(|it| self.is_paused(it)))
    }

    fn threads(&self, client: ClientId) -> std::ops::Range<ThreadId> {
        self.history.program.clients[usize::from(client)]
            .threads
            .clone()
    }

    fn locks(&self) -> impl Iterator<Item = LockId> + use<> {
        (0..).take(self.history.program.locks.len())
    }
}
