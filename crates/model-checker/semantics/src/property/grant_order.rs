//! Ghost state: the grant that each client, thread, handler and message is under, for one lock.
//!
//! A grant is stored as its rank among those still in use: 1 is the oldest, and 0 is none.
//!
//! | Event | The thread is then under |
//! |---|---|
//! | Its own call or attempt obtains a grant | That grant, even if the answer is lost |
//! | `hold`, `under`, a restart, or the start of a handler | Its client's newest grant, or else its node's |
//! | `hold` in a contender whose own call obtained a grant | Still that grant |
//! | Another thread starts it | That thread's grant |
//! | A release, `drop` or `want` | The same grant as before |
//!
//! Suppose that A's lease lapses, and its heartbeat thread acquires again. A's other threads move to the new grant,
//! unless a `drop` or another client's grant came between. A contender never moves in this way to another contender's
//! grant.
//!
//! A write without a grant is only an `unlocked-write`, unless the thread's node has had a grant. Then it needs
//! `under`.
//!
//! - *Ghost state* is what the checker remembers about an execution, in the numbered *slots* of `memory`.
//! - A *grant* begins when a client's leases reach a quorum. Code is *under* the grant that it relies on, much as a request carries a
//!   fencing token. The properties use this to recognise a write or a release from an earlier holder.
//! - An *agent* is a thread, or the notification handlers of a client. A *principal* is an agent, a client or a message.
//! - A *contender* is a thread that asks for the lock with its own `want`. It has *rivals* if other threads of its client do so too.
//!   An *attempt* is open from a `want` until the thread gets the lock or gives up.
//! - A grant is *dead* if no code can use it any more, and it is then forgotten. Where that is only assumed, a later use raises
//!   a *cutoff*, which prevents a proof.

mod footprint;
mod ranks;
mod tracking;

use std::collections::{BTreeMap, BTreeSet};

use fencepost_language::program::{
    ClientId, DataId, LockId, Machine, Program, ServiceId, ThreadId, TiVec,
};

use super::attempts::Attempts;
use super::context::Input;
use super::layout::{Layout, SlotIndex, get, message_name, message_owner, of_lock, set};
use super::rivals::Rivals;

use crate::interpreter::cutoff::Cutoff;
use crate::interpreter::observation::Observation;
use crate::interpreter::signal::{Agent, Signal};
use crate::slots::Owner;
pub use ranks::GrantOrderSlots;
pub(crate) use ranks::Principal;
use ranks::Ranks;
pub use tracking::{DeadGrant, GrantTracking, TrackedAgent, TrackedClient};

#[derive(Clone, Debug)]
pub(crate) struct GrantOrder {
    lock: LockId,
    ranks: Ranks,
    clients: TiVec<ClientId, Client>,
    /// For each thread and message: its client, and the thread that it is or that has sent it.
    origins: Vec<(ClientId, ThreadId)>,
    /// For each message that can obtain a grant, the slot that says whether a handler has sent it. No thread takes the grant that such
    /// a message obtains.
    of_handler: BTreeMap<ThreadId, SlotIndex>,
    /// For each thread with rivals, the slot that says whether it has obtained a grant by its own call. It then keeps that grant at
    /// `hold`.
    obtained: BTreeMap<Agent, SlotIndex>,
    /// The operations that can write guarded data, if a checked property depends on their grant.
    writes: BTreeSet<(ServiceId, u8)>,
}

/// The state of one client. The fields without a comment are copied from `TrackedClient`, which describes them.
#[derive(Clone, Debug)]
struct Client {
    node: u8,
    agents: Vec<TrackedAgent>,
    can_be_late: bool,
    shows_tokens: bool,
    is_dead: DeadGrant,
    forgets_at_want: bool,
    may_forget_too_early: bool,
    /// Whether it has executed `drop` since its last grant. Absent if its thread obtains every grant itself.
    dropped: Option<SlotIndex>,
    /// Whether a handler is running. Always 0 between transitions.
    in_handler: Option<SlotIndex>,
}

impl GrantOrder {
    pub(crate) fn new(
        layout: &mut Layout,
        program: &Program,
        lock: LockId,
        tracking: GrantTracking,
    ) -> GrantOrder {
        let of = of_lock(program, lock);
        let (mut principals, mut clients) = (Vec::new(), Vec::new());
        let mut obtained = BTreeMap::new();
        for ((id, known), tracked) in program.clients.iter_enumerated().zip(tracking.clients) {
            let owner = Owner::Client(id);
            let mut flag =
                |name: &str, what: &str| layout.plain(format!("{name}: {what}{of}"), 1, owner);
            for &TrackedAgent { agent, .. } in &tracked.agents {
                let name = agent.name(program);
                if agent.rival(program, lock).is_some() {
                    obtained.insert(agent, flag(&name, "obtained its grant"));
                }
                principals.push((
                    Principal::Agent(agent),
                    format!("{name}: order of its grant{of}"),
                    owner,
                ));
            }
            if tracked.is_granted {
                principals.push((
                    Principal::Client(id),
                    format!("{}: order of its newest grant{of}", known.name),
                    owner,
                ));
            }
            clients.push(Client {
                node: known.node,
                agents: tracked.agents,
                can_be_late: tracked.can_be_late,
                shows_tokens: tracked.shows_tokens,
                is_dead: tracked.is_dead,
                forgets_at_want: tracked.forgets_at_want,
                may_forget_too_early: tracked.may_forget_too_early,
                dropped: tracked
                    .can_miss_grants
                    .then(|| flag(&known.name, "dropped its grant")),
                in_handler: tracked
                    .has_handlers
                    .then(|| flag(&known.name, "in a handler")),
            });
        }
        let mut of_handler = BTreeMap::new();
        for link in &program.network.links {
            for message in link.messages() {
                let (name, owner) = (
                    message_name(program, link, message),
                    message_owner(program, link),
                );
                if tracking.messages.contains(&message) {
                    principals.push((
                        Principal::Message(message),
                        format!("{name}: order of its grant{of}"),
                        owner,
                    ));
                }
                if tracking.handler_messages.contains(&message) {
                    of_handler.insert(
                        message,
                        layout.plain(format!("{name}: sent by a handler{of}"), 1, owner),
                    );
                }
            }
        }
        let data = tracking
            .data
            .iter()
            .map(|it| (*it, program.data[*it].name.as_str()));
        GrantOrder {
            lock,
            ranks: Ranks::new(layout, &of, principals, data),
            clients: clients.into(),
            origins: ThreadId(0)
                .onwards()
                .take(program.threads_and_messages())
                .map(|it| (program.client_of(it), program.sender(it)))
                .collect(),
            of_handler,
            obtained,
            writes: tracking.writes,
        }
    }

    pub(crate) fn layout(&self) -> GrantOrderSlots {
        self.ranks.layout()
    }

    /// Whether a thread of the client can take a grant because its attempt is open.
    pub(crate) fn reads_attempts(&self, client: ClientId) -> bool {
        self.client(client).dropped.is_some()
    }

    fn client(&self, client: ClientId) -> &Client {
        &self.clients[client]
    }

    fn client_of(&self, agent: Agent) -> ClientId {
        match agent {
            Agent::Thread(thread) => self.origins[usize::from(thread)].0,
            Agent::Handler(client) => client,
        }
    }

    fn on_node(&self, node: u8) -> impl Iterator<Item = ClientId> {
        self.clients
            .iter_enumerated()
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
        sender == id && self.client(client).can_be_late && self.reads_attempts(client)
    }

    /// Whether a thread is under an older grant than its client's newest.
    pub(crate) fn has_missed_grant(&self, memory: &[u16], id: ThreadId) -> bool {
        let newest = self.rank(memory, Principal::Client(self.origins[usize::from(id)].0));
        self.can_miss_grant(id)
            && (1..newest).contains(&self.rank(memory, self.principal(memory, id)))
    }

    pub(crate) fn newest_on_node(&self, memory: &[u16], client: ClientId) -> Option<Principal> {
        let all = self.neighbours(client).map(Principal::Client);
        all.filter(|it| self.rank(memory, *it) > 0)
            .max_by_key(|it| self.rank(memory, *it))
    }

    /// The cutoff that a signal raises by writing, or showing a token, under no grant.
    pub(crate) fn cutoff(&self, memory: &[u16], signal: &Signal) -> Option<Cutoff> {
        let (agent, under) = match *signal {
            Signal::Calls(agent, service, operation)
                if self.writes.contains(&(service, operation)) =>
            {
                (agent, Principal::Agent(agent))
            }
            Signal::TakesGrant(agent, lock) if lock == self.lock && self.checks_token(agent) => {
                (agent, Principal::Client(self.client_of(agent)))
            }
            _ => return None,
        };
        let client = self.client_of(agent);
        match self.client(client).may_forget_too_early {
            _ if self.rank(memory, under) > 0 => None,
            true => Some(Cutoff::ForgottenGrant),
            false
                if self
                    .client(client)
                    .agents
                    .iter()
                    .any(|it| it.agent == agent && it.has_under)
                    && self.newest_on_node(memory, client).is_none() =>
            {
                Some(Cutoff::UnderWithoutGrant)
            }
            false => self
                .newest_on_node(memory, client)
                .map(|_| Cutoff::MissingUnder),
        }
    }

    /// Whether an agent can show a token under a grant that was only assumed to be dead.
    fn checks_token(&self, agent: Agent) -> bool {
        let client = self.client(self.client_of(agent));
        client.shows_tokens && client.may_forget_too_early
    }

    /// The client whose grant an observation can let the monitors forget, and on which condition.
    pub(crate) fn ending(&self, seen: &Observation) -> Option<(ClientId, DeadGrant)> {
        match *seen {
            Observation::Idle(id, _) => Some((id, self.client(id).is_dead)),
            Observation::Wanted(id, _) if self.client(id).forgets_at_want => {
                Some((id, DeadGrant::WithoutQuorum))
            }
            _ => None,
        }
    }

    /// Puts an agent under the grant of a principal, or under no grant if `from` is `None`.
    fn take(&self, memory: &mut [u16], agent: Agent, from: Option<Principal>) {
        self.ranks.copy(memory, from, Principal::Agent(agent));
    }

    fn has_obtained(&self, memory: &[u16], agent: Agent) -> bool {
        self.obtained
            .get(&agent)
            .is_some_and(|it| get(memory, *it) == 1)
    }

    fn take_newest(&self, memory: &mut [u16], agent: Agent) {
        let client = self.client_of(agent);
        let own = Some(Principal::Client(client)).filter(|it| self.rank(memory, *it) > 0);
        let from = own.or_else(|| self.newest_on_node(memory, client));
        self.take(memory, agent, from);
    }

    /// Records a new grant to the client `id`, and moves the agents that get it to that grant. `caller` is the thread or message whose
    /// request has obtained the grant.
    fn begin_grant(
        &self,
        attempts: &Attempts,
        rivals: &Rivals,
        memory: &mut [u16],
        id: ClientId,
        caller: Option<ThreadId>,
    ) {
        let (client, newest) = (self.client(id), Principal::Client(id));
        // The new grant continues the client's previous grant if neither a `drop` nor another client's grant came between them.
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
        let is_of_rival = caller.and_then(Agent::thread).is_some_and(|it| {
            rivals.contains(it, self.lock) && self.origins[usize::from(it)].0 == id
        });
        // An agent takes the grant if it made the call, or if its attempt is open and it does not keep a grant of its own.
        let takes = |agent: &Agent| {
            // A handler takes the newest grant when it begins, and has none in between.
            let is_active = matches!(agent, Agent::Thread(_))
                || client.in_handler.is_some_and(|it| get(memory, it) == 1);
            let mut own = attempts
                .of(id, self.lock)
                .filter(|it| self.reads_attempts(id) && it.agent == *agent);
            let keeps = is_of_rival && self.has_obtained(memory, *agent);
            is_active && (Some(*agent) == caller || !keeps && own.any(|it| it.is_open(memory)))
        };
        let is_separate = |it| rivals.is_separate(memory, it, self.lock) == 1;
        // An agent that was under the previous grant follows to a grant that continues it, unless the grant is a rival's and the
        // agent is a rival with a hold of its own.
        let follows = |agent: &Agent| {
            continues
                && !(is_of_rival && agent.thread().is_some_and(is_separate))
                && self.rank(memory, Principal::Agent(*agent)) == self.rank(memory, newest)
        };
        let agents = client.agents.iter().map(|it| it.agent);
        let takers: Vec<Agent> = agents.filter(|it| takes(it) || follows(it)).collect();
        self.ranks.append(memory, newest);
        takers
            .into_iter()
            .for_each(|it| self.take(memory, it, Some(newest)));
        put(memory, client.dropped.as_ref(), 0);
        let caller = caller.filter(|_| is_of_rival);
        put(memory, caller.and_then(|it| self.obtained.get(&it)), 1);
    }

    pub(crate) fn record(
        &self,
        attempts: &Attempts,
        rivals: &Rivals,
        memory: &mut [u16],
        input: &Input<'_>,
    ) {
        let message = Principal::Message;
        match *input.seen {
            Observation::Idle(id, lock) if lock == self.lock => {
                self.client(id)
                    .agents
                    .iter()
                    .for_each(|it| self.take(memory, it.agent, None));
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
                    for it in &self.client(id).agents {
                        put(memory, self.obtained.get(&it.agent), 0);
                        self.take(
                            memory,
                            it.agent,
                            (is_up && it.runs_at_first).then_some(Principal::Client(id)),
                        );
                    }
                }
            }
            Observation::Wrote { thread, data, .. } => {
                self.ranks
                    .overtake(memory, self.principal(memory, thread), data);
            }
            Observation::Sent {
                message: to,
                thread: from,
                ..
            }
            | Observation::Doubled {
                message: from,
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
            self.begin_grant(attempts, rivals, memory, client, caller);
        }
    }

    pub(crate) fn signal(&self, memory: &mut [u16], signal: &Signal) {
        let agent = signal.ends_own_grant(self.lock);
        put(memory, agent.and_then(|it| self.obtained.get(&it)), 0);
        match *signal {
            Signal::TakesGrant(agent, lock)
                if lock == self.lock && !self.has_obtained(memory, agent) =>
            {
                self.take_newest(memory, agent);
            }
            Signal::Shares(thread, lock) if lock == self.lock => {
                self.take_newest(memory, Agent::Thread(thread));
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
            _ => {}
        }
    }
}

/// Assigns a slot, if it exists.
fn put(memory: &mut [u16], slot: Option<&SlotIndex>, value: u16) {
    slot.into_iter().for_each(|it| set(memory, *it, value));
}
