//! The threads that are in their own [section](fencepost_language::analysis::older_files::jobs), whether or not
//! another thread has ended their client's hold.

use fencepost_language::analysis::older_files::jobs::{
    has_interrupting_handler, has_unmarked_section, is_watchdog,
};
use fencepost_language::program::{ClientId, Instruction, LockId, Machine, Program, ThreadId};

use super::Callbacks;
use crate::interpreter::observation::{ClearedBy, Observation};
use crate::interpreter::signal::{Agent, Signal};
use crate::property::basis::{Allocate, Store, Term};
use crate::property::layout::{SlotIndex, of_lock};
use crate::property::{CheckSet, Property, Uses, Workers};
use crate::slots::Owner;

const OUTSIDE: u16 = 0;
const OPEN: u16 = 1;
/// A timer or another's `drop` may have ended the section, so it counts only once its client has released the lock.
const UNCERTAIN: u16 = 2;

/// The sections of the threads in clients with jobs.
#[derive(Clone, Debug, Default)]
pub(super) struct Sections {
    all: Vec<Section>,
}

#[derive(Clone, Debug)]
struct Section {
    thread: ThreadId,
    client: ClientId,
    node: u8,
    lock: LockId,
    /// [`OPEN`] or [`UNCERTAIN`].
    begins_as: u16,
    /// Whether the model leaves open when the thread is at work.
    is_undeclared: bool,
    /// Whether it begins at its first yield point, since it has no `hold` or `under`.
    is_unmarked: bool,
    /// Whether that is its first line, at which a started thread waits without a signal.
    begins_at_start: bool,
    /// What the `drop` of another agent makes of it, unless it is [`OUTSIDE`].
    after_drop: Vec<(Agent, u16)>,
    slot: SlotIndex,
}

impl Sections {
    /// Allocates the slots, if `belief-overlap` or the callbacks need them. They are all 0 initially.
    pub(super) fn new(
        program: &Program,
        uses: &Uses<'_>,
        asked: CheckSet,
        allocate: &mut Allocate<'_>,
    ) -> Sections {
        let mut all = Vec::new();
        let threads = (0..).zip(&program.threads).filter(|_| {
            asked.contains(Property::BeliefOverlap) || Callbacks::are_tracked(program, asked)
        });
        for (thread, known) in threads {
            let client = known.client;
            let has_section = |lock: &LockId| {
                let mut sites = program.annotations().guesses.sections.keys();
                sites.any(|it| (it.0, it.2) == (known.code, *lock)) && uses.can_hold(client, *lock)
            };
            for lock in (0..).take(program.locks.len()).filter(has_section) {
                let has_timer = uses.client_lines(client).any(|line| matches!(line, Instruction::Hold { lock: it, while_: Some(_), .. } if *it == lock));
                let is_unmarked = has_unmarked_section(program, thread, lock);
                let outlasts_drop = is_unmarked || has_interrupting_handler(program, thread, lock);
                let after_drop = |agent: Agent| {
                    let is_trusted = agent
                        .thread()
                        .is_none_or(|it| is_watchdog(program, it, lock));
                    is_trusted.then_some((agent, if outlasts_drop { UNCERTAIN } else { OUTSIDE }))
                };
                let name = format!(
                    "{} is in its section{}",
                    program.thread_name(thread),
                    of_lock(program, lock)
                );

                let first_line = program
                    .annotations()
                    .guesses
                    .sections
                    .get(&(known.code, 0, lock));
                all.push(Section {
                    thread,
                    client,
                    node: program.node_of(thread),
                    lock,
                    begins_as: if has_timer { UNCERTAIN } else { OPEN },
                    is_undeclared: program.annotations().work.undeclared.contains(&known.code),
                    is_unmarked,
                    begins_at_start: is_unmarked && first_line == Some(&true),
                    after_drop: Agent::all_of(program, client)
                        .filter_map(after_drop)
                        .collect(),
                    slot: allocate(name, UNCERTAIN, Owner::Client(client)),
                });
            }
        }
        Sections { all }
    }

    /// The agent and lock for which a signal can begin an overlap with a section.
    pub(super) fn entrant(&self, signal: &Signal) -> Option<(Agent, LockId)> {
        match *signal {
            _ if self.all.is_empty() => None,
            Signal::TakesGrant(agent, lock) => Some((agent, lock)),
            Signal::InSection(thread, lock, true) => Some((Agent::Thread(thread), lock)),
            _ => None,
        }
    }

    /// Whether any thread of a client is in its section, and may be at work.
    pub(super) fn is_open<S: Store + ?Sized>(
        &self,
        store: &S,
        workers: &Workers,
        client: ClientId,
        lock: LockId,
    ) -> S::Term {
        let own = self
            .all
            .iter()
            .filter(|it| (it.client, it.lock) == (client, lock));
        own.map(|it| {
            let may_work = workers
                .is_at_work(store, Agent::Thread(it.thread), lock)
                .or(Term::number(it.is_undeclared.into()));
            store.get(it.slot).is(OPEN).and(may_work)
        })
        .fold(Term::number(0), Term::or)
    }

    /// Records an observation.
    pub(super) fn record<S: Store + ?Sized>(&self, store: &mut S, seen: &Observation) {
        for it in &self.all {
            let value = match *seen {
                Observation::Stopped(thread) if thread == it.thread => Term::number(OUTSIDE),
                Observation::Crashed(Machine::Node(node))
                | Observation::Restarted(Machine::Node(node))
                    if node == it.node =>
                {
                    Term::number(OUTSIDE)
                }
                Observation::Cleared {
                    lock, client, by, ..
                } if (client, lock, by) == (it.client, it.lock, ClearedBy::Client(client)) => {
                    let state = || store.get(it.slot);
                    state().is(UNCERTAIN).choose(Term::number(OPEN), state())
                }
                _ => continue,
            };
            store.set(it.slot, value);
        }
    }

    /// Records a signal.
    pub(super) fn signal<S: Store + ?Sized>(&self, store: &mut S, signal: &Signal) {
        for it in &self.all {
            let own = (it.thread, it.lock);
            let outside = Term::number(OUTSIDE);
            let value = match *signal {
                Signal::TakesGrant(Agent::Thread(thread), lock) if (thread, lock) == own => {
                    Term::number(it.begins_as)
                }
                Signal::InSection(thread, lock, true)
                    if (thread, lock) == own && it.is_unmarked =>
                {
                    store
                        .get(it.slot)
                        .is(OUTSIDE)
                        .choose(Term::number(it.begins_as), store.get(it.slot))
                }
                Signal::Starts(_, thread) if thread == it.thread && it.begins_at_start => {
                    Term::number(it.begins_as)
                }
                Signal::InSection(thread, lock, false) if (thread, lock) == own => outside,
                Signal::Drops(Agent::Thread(thread), lock) if (thread, lock) == own => outside,
                Signal::Drops(agent, lock) if lock == it.lock => {
                    let Some(&(_, next)) = it.after_drop.iter().find(|it| it.0 == agent) else {
                        continue;
                    };
                    let state = || store.get(it.slot);
                    state().is(OUTSIDE).choose(state(), Term::number(next))
                }
                _ => continue,
            };
            store.set(it.slot, value);
        }
    }
}
