//! Exchanges the names of two clients, or of two servers, in a state and its monitors.
//!
//! Such an exchange is a *transposition*. The search of a timed model uses transpositions to rename a state into a standard order, so
//! that it visits only one of the states that differ just in those names.
//!
//! The *monitors* check the properties, and keep their state in numbered *slots*. An exchange does two things: it swaps the parts of
//! the state that belong to the two members, and it rewrites every value that names one of them. The methods of `Pair` map a client, a
//! thread, a node or a clock to its counterpart, and return anything unrelated to the pair unchanged.

use std::collections::HashMap;
use std::hash::Hash;

use fencepost_language::program::clocks::ClockOwner;
use fencepost_language::program::{
    ClientId, Domain, Machine, PauseTarget, Program, ServerId, ServiceId, ThreadId, Type,
};

use super::{Site, Timer};
use crate::interpreter::instance::actions;
use crate::interpreter::{Product, ProductState, State, Value};
use crate::next_state::{IDS_PER_POOL, Owner, Slot, SlotType};

/// Two members of [`Domain::Client`] or [`Domain::Server`], which trade names.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct Pair {
    pub(super) domain: Domain,
    pub(super) members: [u8; 2],
}

/// Positions in a list that trade places.
type Swaps = Vec<(usize, usize)>;

/// A [`Pair`] and what it moves.
#[derive(Clone, Debug)]
pub(super) struct Transposition {
    pub(super) pair: Pair,
    nodes: Swaps,
    threads: Swaps,
    links: Swaps,
    pub(super) clocks: Swaps,
    /// For each service, the deadlines of its actions.
    actions: Vec<Swaps>,
    monitors: SlotExchange,
}

/// What a transposition does to a vector of slots, such as the memory of the monitors or a compiled state.
#[derive(Clone, Debug)]
pub struct SlotExchange {
    pair: Pair,
    swaps: Swaps,
    /// The slots whose values can name a member of the pair.
    references: Vec<(usize, SlotType)>,
}

impl SlotExchange {
    /// `None` if a slot that belongs to one member of the pair has no counterpart.
    pub(super) fn new(pair: &Pair, slots: &[Slot]) -> Option<SlotExchange> {
        let names_member = |meaning: &SlotType| match *meaning {
            SlotType::Plain | SlotType::Rank(..) | SlotType::WeakRank(..) => false,
            SlotType::Server(service, _) => pair.domain == Domain::Server(ServiceId(service)),
            SlotType::Client(_) | SlotType::Clients | SlotType::Id(_) | SlotType::WeakId(_) => {
                pair.domain == Domain::Client
            }
        };
        let meanings = slots.iter().map(|it| it.meaning).enumerate();
        Some(SlotExchange {
            swaps: swaps(&places(slots), |it| (pair.owner(it.0), it.1))?,
            references: meanings.filter(|it| names_member(&it.1)).collect(),
            pair: pair.clone(),
        })
    }

    /// Exchanges the two members in a vector. Sorted lists must be sorted again afterwards.
    pub fn apply(&self, values: &mut [u16]) {
        exchange(values, &self.swaps);
        let [one, other] = self.pair.members.map(u16::from);
        // Each member has `width` consecutive values, and the first member's values begin at `offset`.
        let renamed = |value: u16, offset: u16, width: u16| match value
            .checked_sub(offset)
            .map(|it| it / width)
        {
            Some(member) if member == one => value - one * width + other * width,
            Some(member) if member == other => value - other * width + one * width,
            _ => value,
        };
        for (at, meaning) in &self.references {
            let value = values[*at];
            values[*at] = match *meaning {
                SlotType::Client(offset) | SlotType::Server(_, offset) => renamed(value, offset, 1),
                // The numbers in a pool start at 1.
                SlotType::Id(offset) | SlotType::WeakId(offset) => {
                    renamed(value, offset + 1, IDS_PER_POOL)
                }
                _ => {
                    // The value is a set of clients with one bit each. Flipping the two bits if they differ exchanges them.
                    let has_one_of_them = (value >> one ^ value >> other) & 1;
                    value ^ has_one_of_them << one ^ has_one_of_them << other
                }
            };
        }
    }
}

impl Pair {
    pub(super) fn member(&self, domain: &Domain, it: u8) -> u8 {
        match self.members {
            _ if self.domain != *domain => it,
            [one, other] | [other, one] if it == one => other,
            _ => it,
        }
    }

    fn client(&self, it: ClientId) -> ClientId {
        ClientId(self.member(&Domain::Client, it.into()))
    }

    fn server(&self, service: ServiceId, it: ServerId) -> ServerId {
        self.member(&Domain::Server(service), it)
    }

    pub(super) fn thread(&self, program: &Program, id: ThreadId) -> ThreadId {
        let thread = &program.threads[id];
        let client = &program.clients[self.client(thread.client)];
        client.threads.start + thread.number
    }

    fn node(&self, program: &Program, node: u8) -> u8 {
        let client = program.inhabitants(node).next();
        client.map_or(node, |it| program.clients[self.client(it)].node)
    }

    fn machine(&self, program: &Program, it: Machine) -> Machine {
        match it {
            Machine::Node(node) => Machine::Node(self.node(program, node)),
            Machine::Server(service, it) => Machine::Server(service, self.server(service, it)),
        }
    }

    fn clock(&self, program: &Program, it: ClockOwner) -> ClockOwner {
        match it {
            ClockOwner::Node(node) => ClockOwner::Node(self.node(program, node)),
            ClockOwner::Server(service, it) => {
                ClockOwner::Server(service, self.server(service, it))
            }
            ClockOwner::Shared(_) => it,
        }
    }

    fn owner(&self, it: Owner) -> Owner {
        match it {
            Owner::World => it,
            Owner::Server(service, it) => Owner::Server(service, self.server(service, it)),
            Owner::Client(it) => Owner::Client(self.client(it)),
            Owner::ServerOfClient(service, server, client) => {
                Owner::ServerOfClient(service, self.server(service, server), self.client(client))
            }
            Owner::Clients(one, other) => Owner::Clients(self.client(one), self.client(other)),
        }
    }

    fn links(&self, program: &Program) -> Option<Swaps> {
        let links = program.network.links.iter();
        let links: Vec<_> = links
            .map(|it| {
                (
                    it.from.thread,
                    it.from.server,
                    it.service,
                    it.server,
                    it.room,
                )
            })
            .collect();
        swaps(&links, |&(thread, server, service, to, capacity)| {
            (
                self.thread(program, thread),
                server,
                service,
                self.server(service, to),
                capacity,
            )
        })
    }

    fn actions(&self, program: &Program, service: ServiceId) -> Option<Swaps> {
        let all: Vec<_> = actions(program, service)
            .map(|it| (it.number, it.server, it.bound))
            .collect();
        swaps(&all, |(number, server, bound)| {
            let act = &program.services[service].acts[usize::from(*number)];
            let server = if act.of_each_server {
                self.server(service, *server)
            } else {
                *server
            };
            let bound = act.binders.iter().zip(bound);
            (
                *number,
                server,
                bound.map(|(domain, it)| self.member(domain, *it)).collect(),
            )
        })
    }

    fn value(&self, ty: &Type, value: &mut Value) {
        match (ty, value) {
            (_, Value::Client(it) | Value::Grant { to: Some(it), .. }) => *it = self.client(*it),
            (_, Value::Id { pool, .. }) => *pool = self.member(&Domain::Client, *pool),
            (Type::Server(service), Value::Server(it)) => *it = self.server(*service, *it),
            (Type::Table(domain, _), Value::Table(entries)) if *domain == self.domain => {
                entries.swap(self.members[0].into(), self.members[1].into());
            }
            _ => {}
        }
    }
}

impl Transposition {
    /// `None` if a part of the state that belongs to one of the pair has no counterpart.
    pub(super) fn new(product: &Product, pair: Pair) -> Option<Transposition> {
        let (program, slots) = (&*product.world.program, product.monitors().slots());
        let is_name = |it: &Slot| {
            matches!(
                it.meaning,
                SlotType::Client(_) | SlotType::Server(..) | SlotType::Clients
            )
        };
        if slots.iter().any(is_name) {
            return None;
        }
        let numbers = |count: usize| Vec::from_iter((0..=u8::MAX).take(count));
        let nodes = swaps(&numbers(program.nodes.len()), |it| pair.node(program, *it))?;
        if nodes
            .iter()
            .any(|it| program.nodes[it.0].state != program.nodes[it.1].state)
        {
            return None;
        }
        let clocks = &program.adversary.clocks;
        // A stored clock reading names its clock, and the timer for a comparison of `left of` names another timer. Neither is
        // renamed here, so there is no transposition if it would affect them.
        let mut compared = clocks.all.iter().filter(|it| it.is_read);
        if compared.any(|it| pair.clock(program, it.of) != it.of)
            || !program.stamps()?.remainders.is_empty()
        {
            return None;
        }
        Some(Transposition {
            nodes,
            threads: swaps(&numbers(program.threads.len()), |it| {
                pair.thread(program, ThreadId(*it)).into()
            })?,
            links: pair.links(program)?,
            clocks: swaps(&Vec::from_iter((0..clocks.all.len()).map(Some)), |it| {
                clocks.of(pair.clock(program, clocks.all[(*it)?].of))
            })?,
            actions: program
                .services
                .keys()
                .map(|it| pair.actions(program, it))
                .collect::<Option<_>>()?,
            monitors: SlotExchange::new(&pair, slots)?,
            pair,
        })
    }

    /// Renames everything but the timers. The monitors' lists keep their old order.
    pub(super) fn apply(&self, program: &Program, node: &mut ProductState) {
        let (pair, state) = (&self.pair, &mut node.state);
        state.for_each(program, &mut |ty, value| pair.value(ty, value));
        self.move_parts(state);
        let beliefs = state.clients.iter_mut().flat_map(|it| &mut it.holds);
        beliefs
            .flatten()
            .for_each(|it| it.thread = pair.thread(program, it.thread));
        for pause in &mut state.paused {
            pause.of = self.pause(program, pause.of);
        }
        state.paused.sort_unstable();
        state
            .down
            .iter_mut()
            .for_each(|it| *it = pair.machine(program, *it));
        state.down.sort_unstable();
        self.monitors.apply(&mut node.memory);
    }

    fn pause(&self, program: &Program, target: PauseTarget) -> PauseTarget {
        match target {
            PauseTarget::Thread(it) => PauseTarget::Thread(self.pair.thread(program, it)),
            PauseTarget::Client(it) => program.client_pause(self.pair.client(it)),
            PauseTarget::Node(it) => PauseTarget::Node(self.pair.node(program, it)),
        }
    }

    fn move_parts(&self, state: &mut State) {
        let [one, other] = self.pair.members.map(usize::from);
        match self.pair.domain {
            Domain::Server(service) => state.services[service].servers.swap(one, other),
            _ => state.clients.raw.swap(one, other),
        }
        exchange(&mut state.nodes, &self.nodes);
        exchange(&mut state.threads.raw, &self.threads);
        exchange(&mut state.messages, &self.links);
        exchange(&mut state.clocks.all, &self.clocks);
        for (service, actions) in state.services.iter_mut().zip(&self.actions) {
            exchange(&mut service.countdowns, actions);
        }
    }

    /// Renames the members in one timer. The sites of countdowns are left to [`reorder_timers`](super::settle::reorder_timers).
    pub(super) fn timer(&self, program: &Program, timer: &mut Timer) {
        match &mut timer.site {
            Site::Step(thread) => *thread = self.pair.thread(program, *thread),
            Site::PauseGap(target) => *target = self.pause(program, *target),
            Site::Handler(client, _) => *client = self.pair.client(*client),
            _ => {}
        }
        let clocks = &program.adversary.clocks;
        timer.clock = timer.clock.and_then(|it| {
            let owner = self.pair.clock(program, clocks.all[usize::from(it)].of);
            clocks.of(owner)?.try_into().ok()
        });
        for (lock, server, client) in &mut timer.promises {
            let lock = &program.locks[*lock];
            if !lock.shared {
                *server = self.pair.server(lock.service, *server);
            }
            *client = self.pair.client(*client);
        }
        timer.promises.sort_unstable();
    }
}

/// The owner of each slot, and the slot's position among the slots of that owner.
pub(super) fn places(slots: &[Slot]) -> Vec<(Owner, usize)> {
    let mut counts = HashMap::new();
    let place = |slot: &Slot| {
        let count = counts.entry(slot.owner).or_insert(0);
        *count += 1;
        (slot.owner, *count)
    };
    slots.iter().map(place).collect()
}

/// The items that trade places with their images; `None` if an image is missing.
fn swaps<T: Eq + Hash>(items: &[T], image: impl Fn(&T) -> T) -> Option<Swaps> {
    let positions: HashMap<&T, usize> = items.iter().zip(0..).collect();
    let mut swaps = Vec::new();
    for (at, item) in items.iter().enumerate() {
        let other = *positions.get(&image(item))?;
        swaps.extend((at < other).then_some((at, other)));
    }
    Some(swaps)
}

fn exchange<T>(items: &mut [T], swaps: &Swaps) {
    swaps.iter().for_each(|it| items.swap(it.0, it.1));
}
