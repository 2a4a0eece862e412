//! Ghost state: the threads that are in their own [section](fencepost_language::analysis::jobs), whether or not
//! another thread has ended their client's hold. An overlap with such a section makes `belief-overlap` *unknown*.
//!
//! Like the [bases](super::basis), it has no branches, so it also yields its read and write sets and its Promela.

use fencepost_language::analysis::jobs::{begins_in_section, is_watchdog};
use fencepost_language::program::{ClientId, Instruction, LockId, Machine, Program, ThreadId};

use super::basis::{Allocate, Store, Term};
use super::layout::{SlotIndex, of_lock};
use super::{Callbacks, CheckSet, Property, Uses};
use crate::interpreter::observation::{ClearedBy, Observation};
use crate::interpreter::signal::{Agent, Signal};
use crate::next_state::Owner;

const OUTSIDE: u16 = 0;
const OPEN: u16 = 1;
/// The timer of a `hold while` may end the section, so it counts only once its client has released the lock.
const TIMED: u16 = 2;

/// The sections of the threads in clients with jobs.
#[derive(Clone, Debug, Default)]
pub struct Sections {
    all: Vec<Section>,
}

#[derive(Clone, Debug)]
struct Section {
    thread: ThreadId,
    client: ClientId,
    node: u8,
    lock: LockId,
    /// [`OPEN`] or [`TIMED`].
    begins_as: u16,
    begins_at_start: bool,
    /// Whose `drop` ends it: its own thread, watchdogs and handlers.
    ended_by: Vec<Agent>,
    slot: SlotIndex,
}

impl Sections {
    /// Allocates the slots, if `belief-overlap` or the callbacks need them. They are all 0 initially.
    pub fn new(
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
                let mut sites = program.annotations().sections.keys();
                sites.any(|it| (it.0, it.2) == (known.code, *lock)) && uses.can_hold(client, *lock)
            };
            for lock in (0..).take(program.locks.len()).filter(has_section) {
                let has_timer = uses.client_lines(client).any(|line| matches!(line, Instruction::Hold { lock: it, while_: Some(_), .. } if *it == lock));
                let begins_as = if has_timer { TIMED } else { OPEN };
                let ends = |agent: &Agent| {
                    agent
                        .thread()
                        .is_none_or(|it| it == thread || is_watchdog(program, it, lock))
                };
                let name = format!(
                    "{} is in its section{}",
                    program.thread_name(thread),
                    of_lock(program, lock)
                );
                all.push(Section {
                    thread,
                    client,
                    node: program.node_of(thread),
                    lock,
                    begins_as,
                    begins_at_start: begins_in_section(program, thread, lock),
                    ended_by: Agent::all_of(program, client).filter(ends).collect(),
                    slot: allocate(name, begins_as, Owner::Client(client)),
                });
            }
        }
        Sections { all }
    }

    /// The agent and lock for which a signal can begin an overlap with a section.
    pub fn entrant(&self, signal: &Signal) -> Option<(Agent, LockId)> {
        match *signal {
            _ if self.all.is_empty() => None,
            Signal::TakesGrant(agent, lock) => Some((agent, lock)),
            Signal::InSection(thread, lock, true) => Some((Agent::Thread(thread), lock)),
            _ => None,
        }
    }

    /// Whether any thread of a client is in its section.
    pub fn is_open<S: Store + ?Sized>(&self, store: &S, client: ClientId, lock: LockId) -> S::Term {
        let own = self
            .all
            .iter()
            .filter(|it| (it.client, it.lock) == (client, lock));
        own.map(|it| store.get(it.slot).is(OPEN))
            .fold(Term::number(0), Term::or)
    }

    /// Records an observation.
    pub fn record<S: Store + ?Sized>(&self, store: &mut S, seen: &Observation) {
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
                } if (client, lock, by) == (it.client, it.lock, ClearedBy::Client(client))
                    && it.begins_as == TIMED =>
                {
                    store
                        .get(it.slot)
                        .is(OUTSIDE)
                        .choose(Term::number(OUTSIDE), Term::number(OPEN))
                }
                _ => continue,
            };
            store.set(it.slot, value);
        }
    }

    /// Records a signal.
    pub fn signal<S: Store + ?Sized>(&self, store: &mut S, signal: &Signal) {
        for it in &self.all {
            let own = (it.thread, it.lock);
            let value = match *signal {
                Signal::TakesGrant(Agent::Thread(thread), lock) if (thread, lock) == own => {
                    it.begins_as
                }
                Signal::Starts(_, thread) if thread == it.thread && it.begins_at_start => {
                    it.begins_as
                }
                Signal::InSection(thread, lock, false) if (thread, lock) == own => OUTSIDE,
                Signal::Drops(agent, lock) if lock == it.lock && it.ended_by.contains(&agent) => {
                    OUTSIDE
                }
                _ => continue,
            };
            store.set(it.slot, Term::number(value));
        }
    }
}
