//! The liveness properties, evaluated on a prefix and a loop that repeats for ever.

mod starvation;

use fencepost_language::analysis::acquisitions::{Acquisitions, CallSite};
use fencepost_language::program::{ClientId, Instruction, LockId, ThreadId};
use fencepost_semantics::interpreter::concrete::Step;
use fencepost_semantics::interpreter::signal::{CallStage, Signal};
use fencepost_semantics::interpreter::{Event, Observation};

use super::grants::Grants;
use super::history::{History, Position, What};
use super::witness::{Claim, Contention, Witness};

/// The repeating part of an execution.
pub(super) struct Cycle<'a> {
    history: &'a History<'a>,
    grants: &'a Grants<'a>,
    acquisitions: Acquisitions,
    steps: &'a [Step],
    /// The position of its first record.
    begin: Position,
    /// The position after each of its steps.
    ends: &'a [Position],
}

impl<'a> Cycle<'a> {
    /// The loop, if it is fair: time passes, no fault happens, and no slow thread stays ready without acting.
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
            acquisitions: history.program.acquisitions(),
            steps,
            begin,
            ends,
        };
        let is_scheduled = |thread| {
            cycle.steps_of(thread).next().is_some()
                || steps
                    .iter()
                    .any(|step| step.after.has_nothing_to_do(history.program, thread))
        };
        let is_fair = steps.iter().any(|step| step.event.duration() > 0)
            && steps.iter().all(|step| step.faults == 0)
            && (0..).take(history.program.threads.len()).all(is_scheduled);
        is_fair.then_some(cycle)
    }

    /// A running client acts as holder for ever, and no promise to it runs.
    pub(super) fn belief_without_end(&self) -> Option<Witness> {
        self.locks().find_map(|lock| {
            let client = self.running().find(|client| {
                self.ends.iter().all(|at| {
                    self.history.believes(*client, lock, *at)
                        && self.grants.servers(lock, *client, *at) == 0
                })
            })?;
            let belief = |at| self.history.belief(client, lock, at);
            belief(self.begin)
                .or_else(|| belief(self.ends[0]))
                .map(Witness::BeliefWithoutEnd)
        })
    }

    /// A client asks for ever, nobody is granted the lock, and no live holder has it.
    pub(super) fn stuck_lock(&self) -> Option<Witness> {
        let lock = self.locks().find(|&lock| {
            self.is_asked(lock) && !self.is_granted(lock) && !self.has_live_holder(lock)
        })?;
        Some(Witness::StuckLock(self.contention(lock)))
    }

    /// A client asks for ever, no write is accepted, and it is not just waiting for a live holder that keeps the lock.
    pub(super) fn no_work_done(&self) -> Option<Witness> {
        let is_excused = |lock| {
            !self.is_granted(lock)
                && self.has_live_holder(lock)
                && !self
                    .wants(lock)
                    .any(|(at, client)| self.grants.holds(lock, client, at))
        };
        let writes = self
            .seen()
            .any(|seen| matches!(seen, Observation::Wrote { .. }));
        let lock = self.locks().find(|&lock| {
            !writes
                && !self.history.program.sharing.is_read_lock(lock)
                && self.is_asked(lock)
                && !is_excused(lock)
        })?;
        Some(Witness::NoWorkDone(self.contention(lock)))
    }

    fn contention(&self, lock: LockId) -> Contention {
        let clients = || self.history.clients();
        let keeps = |it: &Claim| {
            self.ends
                .iter()
                .all(|at| self.grants.holds(it.lock, it.client, *at))
        };
        Contention {
            lock,
            waiters: clients().filter(|it| self.asks(*it, lock)).collect(),
            holders: self
                .family(lock)
                .flat_map(|lock| {
                    clients().filter_map(move |it| self.grants.live(lock, it, self.begin))
                })
                .filter(keeps)
                .collect(),
        }
    }

    /// The lock or a conflicting one has a holder that is not itself a waiter, and every holder is live.
    fn has_live_holder(&self, lock: LockId) -> bool {
        let holders = || {
            self.family(lock)
                .flat_map(|held| self.holders(held).map(move |it| (it, held)))
        };
        let is_waiter = |(client, held)| {
            self.ends
                .iter()
                .all(|at| self.is_converting(client, held, *at))
        };
        let is_live = |(client, held)| {
            let mut working = self
                .threads(client)
                .filter(|it| self.history.program.is_working_thread(*it));
            let is_stuck = working.any(|it| self.is_hung(it))
                || self.has_finished_work(client)
                || self.locks().any(|it| self.stays_open(client, it));
            (!is_stuck || is_waiter((client, held)))
                && !self
                    .locks()
                    .any(|other| self.asks_without_success(client, held, other))
        };
        !holders().all(is_waiter) && holders().all(is_live)
    }

    /// Whether a client has an attempt open for a lock that conflicts with `held`.
    fn is_converting(&self, client: ClientId, held: LockId, at: Position) -> bool {
        self.history
            .program
            .sharing
            .conflicts(held)
            .any(|it| self.is_open(client, it, at))
    }

    fn family(&self, lock: LockId) -> impl Iterator<Item = LockId> {
        self.history.program.sharing.family(lock)
    }

    /// Whether the lock, or one that conflicts with it, is granted in the loop.
    fn is_granted(&self, lock: LockId) -> bool {
        self.family(lock)
            .any(|it| self.grantees(it).next().is_some())
    }

    /// The running clients that have not ended and act as holders under a live quorum.
    fn holders(&self, lock: LockId) -> impl Iterator<Item = ClientId> {
        self.running().filter(move |client| {
            self.steps.iter().zip(self.ends).any(|(step, at)| {
                self.threads(*client)
                    .any(|it| step.after.threads[usize::from(it)].running)
                    && self.history.believes(*client, lock, *at)
                    && self.grants.holds(lock, *client, *at)
            })
        })
    }

    /// Whether only threads such as heartbeats are left of a client.
    fn has_finished_work(&self, client: ClientId) -> bool {
        let stays_stopped = |thread: &ThreadId| {
            let mut steps = self.steps.iter();
            steps.all(|step| !step.after.threads[usize::from(*thread)].running)
        };
        let working = self.history.program.threads_that_end_work(client);
        working.is_some_and(|threads| threads.iter().all(stays_stopped))
    }

    fn is_hung(&self, thread: ThreadId) -> bool {
        let is_alive = self
            .steps
            .iter()
            .all(|step| step.after.threads[usize::from(thread)].running);
        is_alive && (self.is_paused(thread) || self.stays_at_call(thread)) || self.stalls(thread)
    }

    /// Whether a thread keeps issuing a call that it never completes, even if it is restarted in between.
    fn stalls(&self, thread: ThreadId) -> bool {
        let program = self.history.program;
        let own = program.threads[usize::from(thread)].code;
        self.calls(CallStage::Issued).any(|(_, site)| {
            (site.thread, site.code) == (thread, own)
                && matches!(
                    program.thread_code(thread).lines[usize::from(site.pc)],
                    Instruction::Call(_)
                )
                && self.calls(CallStage::Completed).all(|(_, it)| it != site)
        })
    }

    /// The calls that reach a stage in the loop.
    fn calls(&self, stage: CallStage) -> impl Iterator<Item = (Position, CallSite)> {
        let records = self.history.records.iter().enumerate().skip(self.begin);
        records.filter_map(move |(at, record)| match record.what {
            What::Signal(Signal::Call(site, it)) if *it == stage => Some((at, *site)),
            _ => None,
        })
    }

    /// Where in the loop a client that does not act as holder of a lock repeats an acquisition of it, or waits at one.
    fn acquires(&self, lock: LockId) -> Vec<(Position, ClientId)> {
        let mut found = Vec::new();
        for acquisition in self.acquisitions.of(lock) {
            let CallSite { thread, pc, .. } = acquisition.site;
            let client = self.history.program.client_of(thread);
            let issued = self
                .calls(CallStage::Issued)
                .filter(|it| acquisition.repeats && it.1 == acquisition.site);
            found.extend(issued.map(|(at, _)| (at, client)));
            for (step, at) in self.steps.iter().zip(self.ends) {
                let (program, state) = (
                    self.history.program,
                    &step.after.threads[usize::from(thread)],
                );
                let waits = || match acquisition.is_retry {
                    true => !step.after.has_positive_answer(program, thread),
                    false => step.after.has_nothing_to_do(program, thread),
                };
                if acquisition.blocks
                    && state.running
                    && state.pc == pc
                    && !self.is_paused(thread)
                    && waits()
                {
                    found.push((*at, client));
                }
            }
        }
        found.retain(|(at, client)| !self.history.believes(*client, lock, *at));
        found
    }

    /// Whether a thread stays at a call for ever: it gets no answer, or retries without a positive one.
    fn stays_at_call(&self, thread: ThreadId) -> bool {
        let program = self.history.program;
        let (code, own) = (
            program.thread_code(thread),
            program.threads[usize::from(thread)].code,
        );
        let at = self.steps[0].after.threads[usize::from(thread)].pc;
        let call = code.retry_before(at).unwrap_or(at);
        let lines = if code.is_retry(call) {
            call..call + 4
        } else {
            0..0
        };
        let mut executed = self.steps_of(thread).flat_map(|step| &step.lines);
        let stays = executed.all(|(code, pc)| *code != own || lines.contains(pc));
        let succeeds = code.is_retry(call)
            && self
                .steps
                .iter()
                .any(|step| step.after.has_positive_answer(program, thread));
        stays && !succeeds && matches!(code.lines[usize::from(call)], Instruction::Call(_))
    }

    fn is_asked(&self, lock: LockId) -> bool {
        self.history.clients().any(|it| self.asks(it, lock))
    }

    fn asks(&self, client: ClientId, lock: LockId) -> bool {
        let retries = |thread| {
            self.steps.iter().any(|step| {
                let (program, state) = (
                    self.history.program,
                    &step.after.threads[usize::from(thread)],
                );
                let call = program.thread_code(thread).retry_before(state.pc);
                !self.is_paused(thread)
                    && self.acquisitions.of(lock).any(|it| {
                        it.is_retry && it.site.thread == thread && call == Some(it.site.pc)
                    })
            })
        };
        self.wants(lock).any(|(_, it)| it == client)
            || self.running().any(|it| it == client)
                && (self.stays_open(client, lock) || self.threads(client).any(retries))
            || !self.is_granted(lock) && self.acquires(lock).iter().any(|it| it.1 == client)
    }

    /// A holder of `held` asks for a lock for ever, and neither is granted it nor holds it.
    fn asks_without_success(&self, client: ClientId, held: LockId, lock: LockId) -> bool {
        let holds = |seen: &Observation| matches!(*seen, Observation::Held { client: c, lock: l, .. } if (c, l) == (client, lock));
        let is_served = self.grantees(lock).any(|it| it == client) || self.seen().any(holds);
        let wants_again = self.wants(lock).chain(self.acquires(lock)).any(|(at, it)| {
            it == client
                && self.history.believes(client, held, at)
                && !self.is_converting(client, held, at)
        });
        wants_again && !is_served
    }

    /// Where in the loop, and by whom, `want` is executed for a lock.
    fn wants(&self, lock: LockId) -> impl Iterator<Item = (Position, ClientId)> {
        self.history
            .seen()
            .filter_map(move |(at, seen)| match *seen {
                Observation::Wanted(client, it) if at >= self.begin && it == lock => {
                    Some((at, client))
                }
                _ => None,
            })
    }

    /// Whether an attempt is open after every step of the loop.
    fn stays_open(&self, client: ClientId, lock: LockId) -> bool {
        self.ends.iter().all(|at| self.is_open(client, lock, *at))
    }

    /// Whether an attempt is open just before a position.
    fn is_open(&self, client: ClientId, lock: LockId, end: Position) -> bool {
        let mut changes = self.history.seen().filter_map(|(at, seen)| match *seen {
            Observation::Wanted(c, l) => ((c, l) == (client, lock)).then_some((at, true)),
            Observation::Held {
                client: c, lock: l, ..
            }
            | Observation::Dropped(c, l) => ((c, l) == (client, lock)).then_some((at, false)),
            Observation::Rests(c) => (c == client).then_some((at, false)),
            _ => None,
        });
        changes
            .rfind(|it| it.0 < end)
            .is_some_and(|(at, opens)| opens && self.grants.latest(lock, client, end) < Some(at))
    }

    fn grantees(&self, lock: LockId) -> impl Iterator<Item = ClientId> {
        self.grants
            .begun
            .iter()
            .filter(move |it| it.0 >= self.begin && it.1 == lock)
            .map(|it| it.2)
    }

    fn seen(&self) -> impl Iterator<Item = &Observation> {
        self.steps.iter().flat_map(|step| &step.seen)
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
