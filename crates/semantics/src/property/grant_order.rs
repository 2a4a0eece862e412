//! Ghost state: the grant that each client, thread, handler and message is under, for one lock.
//!
//! A grant is stored as its rank among those still in use: 1 is the oldest, and 0 is none. docs/properties.md states
//! the rules by which a thread takes a grant.

mod ranks;

use std::collections::{BTreeMap, BTreeSet};

use fencepost_language::program::{
    ClientId, DataId, Instruction, LockId, Machine, Program, ServiceId, ThreadId,
};

use super::attempts::Attempts;
use super::context::Input;
use super::layout::{Footprint, Layout, SlotIndex, get, message_name, message_owner, of_lock, set};
use super::uses::Uses;
use super::{Property, PropertySet};
use crate::interpreter::observation::Observation;
use crate::interpreter::signal::{Agent, Signal};
use crate::next_state::Owner;
pub(crate) use ranks::Principal;
use ranks::Ranks;

#[derive(Clone, Debug)]
pub(crate) struct GrantOrder {
    lock: LockId,
    ranks: Ranks,
    clients: Vec<Client>,
    /// For each thread and message: its client, and the thread that it is or that has sent it.
    origins: Vec<(ClientId, ThreadId)>,
    /// Whether an agent has sent a release since it took its grant. It stays set when `want` then leaves it with none.
    released: BTreeMap<Agent, SlotIndex>,
    /// Whether a handler has sent a message that can obtain a grant, which no thread then takes.
    of_handler: BTreeMap<ThreadId, SlotIndex>,
    releases: BTreeSet<(ServiceId, u8)>,
    /// The operations that can write guarded data, if a checked property depends on their grant.
    writes: BTreeSet<(ServiceId, u8)>,
}

#[derive(Clone, Debug)]
struct Client {
    node: u8,
    first_thread: ThreadId,
    /// Those that use their grant, and whether each runs after a restart.
    agents: Vec<(Agent, bool)>,
    can_miss_grants: bool,
    /// Whether it has executed `drop` since its last grant.
    dropped: Option<SlotIndex>,
    /// Whether a handler is running. Always 0 between transitions.
    in_handler: Option<SlotIndex>,
}

impl GrantOrder {
    /// `None` if no checked property depends on the order of the lock's grants.
    pub(crate) fn new(
        layout: &mut Layout,
        program: &Program,
        uses: &Uses<'_>,
        lock: LockId,
        asked: PropertySet,
    ) -> Option<GrantOrder> {
        let checks_writes =
            asked.contains(Property::StaleOverwrite) || asked.contains(Property::FalseRejection);
        let checks_releases =
            asked.iter().any(Property::reads_ledger) && uses.can_release_newer_grant(lock);
        if !(checks_writes || checks_releases || asked.contains(Property::TokenOrder)) {
            return None;
        }
        let operations = |is_kind: &dyn Fn(u16) -> bool| -> BTreeSet<(ServiceId, u8)> {
            let services = (0..).zip(&program.services);
            let all = services.flat_map(|(id, it)| {
                (0..)
                    .zip(&it.operations)
                    .map(move |(number, it)| (id, number, it.code))
            });
            all.filter(|it| is_kind(it.2))
                .map(|it| (it.0, it.1))
                .collect()
        };
        let writes = |code| checks_writes && program.guards_of_writes(code).contains(&lock);
        let of = of_lock(program, lock);
        let mut principals = Vec::new();
        let mut released = BTreeMap::new();
        let mut clients = Vec::new();
        for (id, known) in (0..).zip(&program.clients) {
            let (owner, can_miss_grants) = (Owner::Client(id), program.can_miss_grants(id, lock));
            let needs_grant = |code| {
                writes(code)
                    || checks_releases
                        && can_miss_grants
                        && program.cleared_by(code).contains(&lock)
            };
            let is_needed = program.codes_of(id).any(needs_grant);
            let mut agents = Vec::new();
            for agent in Agent::all_of(program, id).filter(|_| is_needed) {
                let codes = agent.codes(program);
                let lines = || {
                    codes
                        .iter()
                        .flat_map(|it| &program.codes[usize::from(*it)].lines)
                };
                if codes.iter().any(|it| needs_grant(*it))
                    || lines().any(|it| matches!(it, Instruction::StartThread(_)))
                {
                    let name = agent.name(program);
                    if lines().any(|it| *it == Instruction::Want(lock)) {
                        released.insert(
                            agent,
                            layout.plain(format!("{name}: released its grant{of}"), 1, owner),
                        );
                    }
                    principals.push((
                        Principal::Agent(agent),
                        format!("{name}: order of its grant{of}"),
                        owner,
                    ));
                    agents.push((agent, runs_at_first(program, agent)));
                }
            }
            if uses.can_be_granted(id, lock) || program.sharing.is_implicit() {
                principals.push((
                    Principal::Client(id),
                    format!("{}: order of its newest grant{of}", known.name),
                    owner,
                ));
            }
            let mut flag = |what| layout.plain(format!("{}: {what}{of}", known.name), 1, owner);
            clients.push(Client {
                node: known.node,
                first_thread: known.threads.start,
                dropped: (can_miss_grants && !agents.is_empty()).then(|| flag("dropped its grant")),
                in_handler: (!agents.is_empty() && !Agent::Handler(id).codes(program).is_empty())
                    .then(|| flag("in a handler")),
                agents,
                can_miss_grants,
            });
        }
        let guarded = (0..)
            .zip(&program.data)
            .filter(|it| it.1.guard == Some(lock));
        let mut of_handler = BTreeMap::new();
        for link in &program.network.links {
            let can_write =
                checks_writes && guarded.clone().any(|it| uses.can_touch(link, it.0, true));
            let client = program.client_of(link.from.thread);
            let known = &clients[usize::from(client)];
            let mut handlers = Agent::Handler(client).codes(program).into_iter();
            let is_shared_with_handler = known.in_handler.is_some()
                && link.from.thread == known.first_thread
                && handlers.any(|it| program.granted_by(it).contains(&lock));
            for message in link.letters() {
                let (name, owner) = (
                    message_name(program, link, message),
                    message_owner(program, link),
                );
                if can_write {
                    principals.push((
                        Principal::Message(message),
                        format!("{name}: order of its grant{of}"),
                        owner,
                    ));
                }
                if is_shared_with_handler {
                    of_handler.insert(
                        message,
                        layout.plain(format!("{name}: sent by a handler{of}"), 1, owner),
                    );
                }
            }
        }
        let ordered = guarded.filter(|_| {
            asked.contains(Property::StaleOverwrite) && program.sharing.permits(lock) == 1
        });
        Some(GrantOrder {
            lock,
            ranks: Ranks::new(
                layout,
                &of,
                principals,
                ordered.map(|(id, it)| (id, it.name.as_str())),
            ),
            clients,
            origins: (0..)
                .take(program.threads_and_letters())
                .map(|it| (program.client_of(it), program.sender(it)))
                .collect(),
            released,
            of_handler,
            releases: operations(&|code| program.is_release(code, lock)),
            writes: operations(&|code| writes(code) && program.sharing.permits(lock) == 1),
        })
    }

    /// Whether a thread of the client can take a grant because its attempt is open.
    pub(crate) fn reads_attempts(&self, client: ClientId) -> bool {
        let client = self.client(client);
        client.can_miss_grants && !client.agents.is_empty()
    }

    fn client(&self, client: ClientId) -> &Client {
        &self.clients[usize::from(client)]
    }

    fn client_of(&self, agent: Agent) -> ClientId {
        match agent {
            Agent::Thread(thread) => self.origins[usize::from(thread)].0,
            Agent::Handler(client) => client,
        }
    }

    fn on_node(&self, node: u8) -> impl Iterator<Item = ClientId> {
        (0..)
            .zip(&self.clients)
            .filter(move |it| it.1.node == node)
            .map(|it| it.0)
    }

    /// The clients on the node of a client, including itself.
    pub(crate) fn neighbours(&self, client: ClientId) -> impl Iterator<Item = ClientId> {
        self.on_node(self.client(client).node)
    }

    /// The principal that an observation means by a thread or message.
    pub(crate) fn principal(&self, memory: &[u16], id: ThreadId) -> Principal {
        let (client, sender) = self.origins[usize::from(id)];
        match self.client(client).in_handler {
            _ if sender != id => Principal::Message(id),
            Some(flag) if get(memory, flag) == 1 => Principal::Agent(Agent::Handler(client)),
            _ => Principal::Agent(Agent::Thread(id)),
        }
    }

    pub(crate) fn rank(&self, memory: &[u16], principal: Principal) -> u16 {
        self.ranks.of(memory, principal)
    }

    pub(crate) fn is_newest(&self, memory: &[u16], principal: Principal) -> bool {
        self.ranks.is_newest(memory, principal)
    }

    /// Whether a write is under an older grant than an earlier write of the value.
    pub(crate) fn is_overtaken(&self, memory: &[u16], writer: ThreadId, data: DataId) -> bool {
        self.ranks
            .is_overtaken(memory, self.principal(memory, writer), data)
    }

    /// Whether [`GrantOrder::has_missed_grant`] can be true.
    pub(crate) fn can_miss_grant(&self, id: ThreadId) -> bool {
        let (client, sender) = self.origins[usize::from(id)];
        sender == id && self.reads_attempts(client)
    }

    /// Whether a thread is under an older grant than its client's newest.
    pub(crate) fn has_missed_grant(&self, memory: &[u16], id: ThreadId) -> bool {
        let newest = self.rank(memory, Principal::Client(self.origins[usize::from(id)].0));
        self.can_miss_grant(id)
            && (1..newest).contains(&self.rank(memory, self.principal(memory, id)))
    }

    fn newest_on_node(&self, memory: &[u16], client: ClientId) -> Option<Principal> {
        let all = self.neighbours(client).map(Principal::Client);
        all.filter(|it| self.rank(memory, *it) > 0)
            .max_by_key(|it| self.rank(memory, *it))
    }

    /// Whether a signal is a write by an agent that has not taken any grant, although its node has had one.
    pub(crate) fn lacks_under(&self, memory: &[u16], signal: &Signal) -> bool {
        matches!(*signal, Signal::Calls(agent, service, operation)
            if self.writes.contains(&(service, operation))
                && self.rank(memory, Principal::Agent(agent)) == 0
                && !self.has_released(memory, agent)
                && self.newest_on_node(memory, self.client_of(agent)).is_some())
    }

    fn has_released(&self, memory: &[u16], agent: Agent) -> bool {
        self.released
            .get(&agent)
            .is_some_and(|it| get(memory, *it) == 1)
    }

    /// Puts an agent under the grant of a principal, or under none.
    fn take(&self, memory: &mut [u16], agent: Agent, from: Option<Principal>) {
        self.ranks.copy(memory, from, Principal::Agent(agent));
        put(memory, self.released.get(&agent), 0);
    }

    fn begin_grant(
        &self,
        attempts: &Attempts,
        memory: &mut [u16],
        id: ClientId,
        caller: Option<ThreadId>,
    ) {
        let (client, newest) = (self.client(id), Principal::Client(id));
        let continues =
            self.is_newest(memory, newest) && client.dropped.is_some_and(|it| get(memory, it) == 0);
        let caller = caller.and_then(|it| match self.principal(memory, it) {
            Principal::Agent(agent) => Some(agent),
            _ if self
                .of_handler
                .get(&it)
                .is_some_and(|it| get(memory, *it) == 1) =>
            {
                None
            }
            _ => Some(Agent::Thread(self.origins[usize::from(it)].1)),
        });
        let takes = |agent: &Agent| {
            // A handler takes the newest grant when it begins, and has none in between.
            let is_active = matches!(agent, Agent::Thread(_))
                || client.in_handler.is_some_and(|it| get(memory, it) == 1);
            let mut own = attempts
                .of(id, self.lock)
                .filter(|it| client.can_miss_grants && it.agent == *agent);
            is_active && (Some(*agent) == caller || own.any(|it| it.is_open(memory)))
        };
        let follows = |agent: &Agent| {
            continues && self.rank(memory, Principal::Agent(*agent)) == self.rank(memory, newest)
        };
        let agents = client.agents.iter().map(|it| it.0);
        let takers: Vec<Agent> = agents.filter(|it| takes(it) || follows(it)).collect();
        self.ranks.append(memory, newest);
        takers
            .into_iter()
            .for_each(|it| self.take(memory, it, Some(newest)));
        put(memory, client.dropped.as_ref(), 0);
    }

    pub(crate) fn record(&self, attempts: &Attempts, memory: &mut [u16], input: &Input<'_>) {
        let message = Principal::Message;
        match *input.seen {
            Observation::Idle(id, lock) if lock == self.lock => {
                self.client(id)
                    .agents
                    .iter()
                    .for_each(|it| self.take(memory, it.0, None));
                self.ranks.copy(memory, None, Principal::Client(id));
                put(memory, self.client(id).dropped.as_ref(), 0);
            }
            Observation::Dropped(id, lock) if lock == self.lock => {
                let has_grant = self.rank(memory, Principal::Client(id)) > 0;
                put(memory, self.client(id).dropped.as_ref(), has_grant.into());
            }
            Observation::Stopped(thread) => self.take(memory, Agent::Thread(thread), None),
            Observation::Crashed(Machine::Node(node))
            | Observation::Restarted(Machine::Node(node)) => {
                let is_up = matches!(input.seen, Observation::Restarted(_));
                for id in self.on_node(node) {
                    for &(agent, runs) in &self.client(id).agents {
                        self.take(
                            memory,
                            agent,
                            (is_up && runs).then_some(Principal::Client(id)),
                        );
                    }
                }
            }
            Observation::Wrote { thread, data, .. } => {
                self.ranks
                    .overtake(memory, self.principal(memory, thread), data)
            }
            Observation::Sent {
                letter: to,
                thread: from,
                ..
            }
            | Observation::Doubled {
                letter: from,
                copy: to,
            } => {
                let sender = self.principal(memory, from);
                self.ranks.initialise(memory, sender, message(to));
                let forwarded = self.of_handler.get(&from).map_or(0, |it| get(memory, *it));
                let is_handler = matches!(sender, Principal::Agent(Agent::Handler(_)));
                put(
                    memory,
                    self.of_handler.get(&to),
                    forwarded.max(is_handler.into()),
                );
            }
            Observation::Renumbered { from, to } => {
                self.ranks.rename(memory, message(from), message(to));
                let flag = self.of_handler.get(&from).map_or(0, |it| get(memory, *it));
                put(memory, self.of_handler.get(&to), flag);
                put(memory, self.of_handler.get(&from), 0);
            }
            Observation::Gone(id) => {
                self.ranks.copy(memory, None, message(id));
                put(memory, self.of_handler.get(&id), 0);
            }
            _ => {}
        }
        if let Some((_, client)) = input.grant.filter(|it| it.0 == self.lock) {
            let caller = match *input.seen {
                Observation::Granted { thread, .. } => thread,
                _ => None,
            };
            self.begin_grant(attempts, memory, client, caller);
        }
    }

    pub(crate) fn signal(&self, memory: &mut [u16], signal: &Signal) {
        match *signal {
            Signal::TakesGrant(agent, lock) if lock == self.lock => {
                let client = self.client_of(agent);
                let own = Some(Principal::Client(client)).filter(|it| self.rank(memory, *it) > 0);
                let from = own.or_else(|| self.newest_on_node(memory, client));
                self.take(memory, agent, from);
            }
            Signal::Starts(starter, thread) => self.take(
                memory,
                Agent::Thread(thread),
                Some(Principal::Agent(starter)),
            ),
            Signal::HandlerBegins(id) | Signal::HandlerEnds(id) => {
                let begins = matches!(signal, Signal::HandlerBegins(_));
                self.take(
                    memory,
                    Agent::Handler(id),
                    begins.then_some(Principal::Client(id)),
                );
                put(memory, self.client(id).in_handler.as_ref(), begins.into());
            }
            Signal::Calls(agent, service, operation)
                if self.releases.contains(&(service, operation))
                    && self.rank(memory, Principal::Agent(agent)) > 0 =>
            {
                put(memory, self.released.get(&agent), 1);
            }
            Signal::Wants(agent, lock) if lock == self.lock && self.has_released(memory, agent) => {
                self.ranks.copy(memory, None, Principal::Agent(agent));
            }
            _ => {}
        }
    }

    /// Adds what the queries about a thread or message read.
    pub(crate) fn add_reads(&self, id: ThreadId, footprint: &mut Footprint) {
        self.ranks.slots().for_each(|it| footprint.read(it));
        self.add_principal_reads(id, footprint);
    }

    fn add_principal_reads(&self, id: ThreadId, footprint: &mut Footprint) {
        let in_handler = self.client(self.origins[usize::from(id)].0).in_handler;
        in_handler
            .iter()
            .chain(self.of_handler.get(&id))
            .for_each(|it| footprint.read(*it));
    }

    /// Adds the slots that a change of a client's grants can affect.
    fn add_changes(&self, id: ClientId, footprint: &mut Footprint) {
        let client = self.client(id);
        let released = client
            .agents
            .iter()
            .filter_map(|it| self.released.get(&it.0).copied());
        let flags = released.chain(client.dropped).chain(client.in_handler);
        self.ranks
            .slots()
            .chain(flags)
            .for_each(|it| footprint.change(it));
    }

    pub(crate) fn add_footprint(
        &self,
        attempts: &Attempts,
        input: &Input<'_>,
        footprint: &mut Footprint,
    ) {
        let message = Principal::Message;
        match *input.seen {
            Observation::Idle(id, lock) if lock == self.lock => self.add_changes(id, footprint),
            Observation::Dropped(id, lock) if lock == self.lock => {
                if let Some(dropped) = self.client(id).dropped {
                    footprint.write(dropped);
                    self.ranks
                        .slot(Principal::Client(id))
                        .into_iter()
                        .for_each(|it| footprint.read(it));
                }
            }
            Observation::Stopped(thread) if self.is_tracked(Agent::Thread(thread)) => {
                self.add_changes(self.client_of(Agent::Thread(thread)), footprint);
            }
            Observation::Crashed(Machine::Node(node))
            | Observation::Restarted(Machine::Node(node)) => {
                self.on_node(node)
                    .for_each(|it| self.add_changes(it, footprint));
            }
            Observation::Wrote { thread, data, .. } => {
                if let Some(overtaken) = self.ranks.overtaken_slot(data) {
                    self.add_reads(thread, footprint);
                    footprint.change(overtaken);
                }
            }
            Observation::Sent {
                letter: to,
                thread: from,
                ..
            }
            | Observation::Doubled {
                letter: from,
                copy: to,
            } => {
                for slot in self
                    .ranks
                    .slot(message(to))
                    .iter()
                    .chain(self.of_handler.get(&to))
                {
                    footprint.write(*slot);
                    self.add_principal_reads(from, footprint);
                    let agents = [
                        Agent::Thread(from),
                        Agent::Handler(self.origins[usize::from(from)].0),
                    ];
                    let senders = agents
                        .map(Principal::Agent)
                        .into_iter()
                        .chain([message(from)]);
                    senders
                        .filter_map(|it| self.ranks.slot(it))
                        .for_each(|it| footprint.read(it));
                }
            }
            Observation::Renumbered { from, to } => {
                let flags = [from, to].map(|it| self.of_handler.get(&it).copied());
                let ranks = [from, to].map(|it| self.ranks.slot(message(it)));
                ranks
                    .into_iter()
                    .chain(flags)
                    .flatten()
                    .for_each(|it| footprint.change(it));
            }
            Observation::Gone(id) => {
                if self.ranks.slot(message(id)).is_some() {
                    self.ranks.slots().for_each(|it| footprint.change(it));
                }
                self.of_handler
                    .get(&id)
                    .into_iter()
                    .for_each(|it| footprint.write(*it));
            }
            _ => {}
        }
        if let Some((lock, client)) = input.grant.filter(|it| it.0 == self.lock) {
            self.add_changes(client, footprint);
            if self.reads_attempts(client) {
                attempts.add_reads(client, lock, footprint);
            }
            if let Observation::Granted {
                thread: Some(id), ..
            } = *input.seen
            {
                self.add_principal_reads(id, footprint);
            }
        }
    }

    fn is_tracked(&self, agent: Agent) -> bool {
        self.ranks.slot(Principal::Agent(agent)).is_some()
    }

    pub(crate) fn add_signal_footprint(&self, signal: &Signal, footprint: &mut Footprint) {
        let changed = match *signal {
            Signal::TakesGrant(agent, lock) if lock == self.lock && self.is_tracked(agent) => agent,
            Signal::Wants(agent, lock)
                if lock == self.lock && self.released.contains_key(&agent) =>
            {
                agent
            }
            Signal::Starts(_, thread) if self.is_tracked(Agent::Thread(thread)) => {
                Agent::Thread(thread)
            }
            Signal::HandlerBegins(id) | Signal::HandlerEnds(id)
                if self.client(id).in_handler.is_some() =>
            {
                Agent::Handler(id)
            }
            Signal::Calls(agent, service, operation) => {
                let (released, own) = (
                    self.released.get(&agent),
                    self.ranks.slot(Principal::Agent(agent)),
                );
                if let Some(released) =
                    released.filter(|_| self.releases.contains(&(service, operation)))
                {
                    footprint.change(*released);
                    own.into_iter().for_each(|it| footprint.read(it));
                }
                if self.writes.contains(&(service, operation)) {
                    let neighbours = self.neighbours(self.client_of(agent));
                    let newest = neighbours.filter_map(|it| self.ranks.slot(Principal::Client(it)));
                    newest
                        .chain(own)
                        .chain(released.copied())
                        .for_each(|it| footprint.read(it));
                }
                return;
            }
            _ => return,
        };
        self.add_changes(self.client_of(changed), footprint);
    }
}

fn runs_at_first(program: &Program, agent: Agent) -> bool {
    matches!(agent, Agent::Thread(thread)
        if !program.kind_of_thread(thread).threads[usize::from(program.threads[usize::from(thread)].number)].stopped)
}

fn put(memory: &mut [u16], slot: Option<&SlotIndex>, value: u16) {
    slot.into_iter().for_each(|it| set(memory, *it, value));
}
