//! `stale-overwrite`: a write is accepted under an older grant than one already applied.
//!
//! The study guide (5.6) compares tokens. Where tokens follow the order of grants that is the same;
//! where they do not, the order of grants is what matters to the data, and what is checked here.

use fencepost_language::program::{ClientId, DataId, LockId, Program, ThreadId};

use super::context::Input;
use super::count::count;
use super::ghost_state::GhostState;
use super::layout::{Footprint, Layout, SlotIndex, get, message_name, message_owner, set};
use super::ledger::Principal;
use super::uses::Uses;
use super::{Monitor, MonitorResult};
use crate::interpreter::observation::Observation;
use crate::next_state::Owner;

/// Remembers, for each protected value that a lock guards, the clients whose grant is older than that
/// of an applied write.
#[derive(Debug)]
pub(super) struct StaleOverwrite {
    overtaken: Vec<Overtaken>,
}

/// The clients that were overtaken in writing one value.
#[derive(Debug)]
struct Overtaken {
    data: DataId,
    guard: LockId,
    /// One bit for each client that can ever write it and be granted the lock, and for each message that
    /// can write it.
    principals: Vec<(Principal, SlotIndex)>,
}

impl StaleOverwrite {
    pub(super) fn new(layout: &mut Layout, program: &Program, uses: &Uses<'_>) -> StaleOverwrite {
        let mut overtaken = Vec::new();
        for (data, field) in (0..count(program.data.len())).zip(&program.data) {
            let Some(guard) = field.guard.filter(|it| program.sharing.permits(*it) == 1) else {
                continue;
            };
            let can_be =
                |client| uses.can_write(client, data) && uses.can_be_granted(client, guard);
            let mut principals = Vec::new();
            for (client, known) in (0..).zip(&program.clients) {
                if can_be(client) {
                    let name = format!("{}: overtaken in {}", known.name, field.name);
                    let at = layout.plain(name, 1, Owner::Client(client));
                    principals.push((Principal::Client(client), at));
                }
            }
            for link in &program.network.links {
                if uses.can_touch(link, data, true) && can_be(program.client_of(link.from.thread)) {
                    for message in link.letters() {
                        let name = message_name(program, link, message);
                        let name = format!("{name}: overtaken in {}", field.name);
                        let at = layout.plain(name, 1, message_owner(program, link));
                        principals.push((Principal::Message(message), at));
                    }
                }
            }
            overtaken.push(Overtaken {
                data,
                guard,
                principals,
            });
        }
        StaleOverwrite { overtaken }
    }

    fn guarded_by(&self, lock: LockId) -> impl Iterator<Item = &Overtaken> {
        self.overtaken
            .iter()
            .filter(move |overtaken| overtaken.guard == lock)
    }

    fn of(&self, data: DataId) -> Option<&Overtaken> {
        self.overtaken
            .iter()
            .find(|overtaken| overtaken.data == data)
    }

    fn bits(&self, lock: LockId, client: ClientId) -> impl Iterator<Item = SlotIndex> {
        self.guarded_by(lock)
            .filter_map(move |value| value.at(Principal::Client(client)))
    }

    /// The bits that an observation copies: source, destination, and whether the source is cleared.
    fn copied_bits(
        &self,
        ghost: &GhostState,
        seen: &Observation,
    ) -> Vec<(SlotIndex, SlotIndex, bool)> {
        let (from, to, moves) = match *seen {
            Observation::Sent {
                letter: message,
                thread,
                ..
            } => (ghost.principal(thread), Principal::Message(message), false),
            Observation::Doubled {
                letter: message,
                copy,
            } => (Principal::Message(message), Principal::Message(copy), false),
            Observation::Renumbered { from, to } => {
                (Principal::Message(from), Principal::Message(to), true)
            }
            _ => return Vec::new(),
        };
        let both = self
            .overtaken
            .iter()
            .filter_map(|value| Some((value.at(from)?, value.at(to)?, moves)));
        both.collect()
    }

    fn of_message(&self, message: ThreadId) -> impl Iterator<Item = SlotIndex> {
        self.overtaken
            .iter()
            .filter_map(move |value| value.at(Principal::Message(message)))
    }
}

impl Overtaken {
    /// Marks the principals of older grants as overtaken, and returns whether the writer is.
    fn write(&self, ghost: &GhostState, memory: &mut [u16], principal: Principal) -> bool {
        let own = ghost.ledger.rank(memory, self.guard, principal);
        for (other, at) in &self.principals {
            let rank = ghost.ledger.rank(memory, self.guard, *other);
            if 0 < rank && rank < own {
                set(memory, *at, 1);
            }
        }
        self.at(principal).is_some_and(|at| get(memory, at) == 1)
    }

    fn at(&self, principal: Principal) -> Option<SlotIndex> {
        let known = self
            .principals
            .iter()
            .find(|(other, _)| *other == principal);
        known.map(|(_, at)| *at)
    }
}

/// The grant that an input ends or replaces.
fn over(input: &Input<'_>) -> Option<(LockId, ClientId)> {
    match *input.seen {
        Observation::Idle(client, lock) => Some((lock, client)),
        _ => input.grant,
    }
}

impl Monitor for StaleOverwrite {
    fn check(&self, ghost: &GhostState, memory: &mut [u16], input: &Input<'_>) -> MonitorResult {
        if let Some((lock, client)) = over(input) {
            self.bits(lock, client).for_each(|at| set(memory, at, 0));
        }
        match *input.seen {
            Observation::Wrote { thread, data, .. } => {
                let principal = ghost.principal(thread);
                self.of(data)
                    .is_some_and(|value| value.write(ghost, memory, principal))
                    .into()
            }
            Observation::Gone(message) => {
                self.of_message(message).for_each(|at| set(memory, at, 0));
                MonitorResult::Holds
            }
            _ => {
                for (from, to, moves) in self.copied_bits(ghost, input.seen) {
                    let known = get(memory, from);
                    set(memory, to, known);
                    if moves {
                        set(memory, from, 0);
                    }
                }
                MonitorResult::Holds
            }
        }
    }

    fn add_footprint(&self, ghost: &GhostState, input: &Input<'_>, footprint: &mut Footprint) {
        if let Some((lock, client)) = over(input) {
            self.bits(lock, client).for_each(|at| footprint.change(at));
        }
        if let Observation::Wrote { data, .. } = *input.seen
            && let Some(value) = self.of(data)
        {
            ghost.ledger.add_order_reads(value.guard, footprint);
            value
                .principals
                .iter()
                .for_each(|(_, at)| footprint.change(*at));
        }
        if let Observation::Gone(message) = *input.seen {
            self.of_message(message).for_each(|at| footprint.write(at));
        }
        for (from, to, moves) in self.copied_bits(ghost, input.seen) {
            footprint.read(from);
            footprint.write(to);
            if moves {
                footprint.write(from);
            }
        }
    }
}
