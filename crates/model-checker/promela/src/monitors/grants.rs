//! Generates the Promela code, for the model checker SPIN, that numbers the grants of one lock in the order in which they begin.
//!
//! That code also checks `stale-overwrite`: a write under an older grant must not follow a write under a newer grant. In this file,
//! a `String` is the name of a Promela variable or a Promela expression, and a `Block` is a list of Promela statements.
//!
//! - A *grant* begins when a client has leases from a quorum of servers.
//! - An *agent* is one thread, or all handlers of a client together. It is *under* the grant that it relies on, which need not be
//!   its client's newest grant. Its *attempt* is open from its `want` until it gets the lock or gives up.
//! - A thread has *rivals* if other threads of its client compete with it for the lock.
//! - A grant is *dead* if an analysis of the code finds that it is not used again, so that its number can be forgotten.
//!
//! Invariant: a client carries the number of its latest grant, an agent carries the number of the grant that it is under, and a
//! message carries the number that its sender had. 0 stands for no grant. No number exceeds `newest`.
//!
//! `property/grant_order.rs` in the semantics crate has the same logic for Fencepost's own search, and lists its rules.

use std::collections::BTreeMap;

use fencepost_language::program::{ClientId, DataId, LockId, Machine, ThreadId};
use fencepost_semantics::interpreter::cutoff::Cutoff;
use fencepost_semantics::interpreter::observation::Observation;
use fencepost_semantics::interpreter::signal::{Agent, Signal};
use fencepost_semantics::next_state::SlotType;
use fencepost_semantics::property::{
    DeadGrant, GrantTracking, Property, TrackedAgent, TrackedClient,
};

use super::attempts::Attempts;
use super::reads::Reads;

use super::shared::{Context, follow_message};
use crate::normalise::{Member, renumber};
use crate::syntax::{Block, all, any, clear, not, print, set, set_if, set_max, ternary, when};
use crate::variables::Variables;

/// Grant numbers are `short`s.
const MAX_GRANT: u32 = 32_767;
/// More grants in one transition can fail SPIN's bounds check on `rank_`.
const MAX_NEW_GRANTS: usize = 16;

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Actor {
    Client(ClientId),
    Agent(Agent),
    Message(ThreadId),
}

#[derive(Default)]
pub(super) struct Grants {
    lock: LockId,
    /// What must be tracked. It is `None` if no checked property depends on the order of this lock's grants.
    tracking: Option<GrantTracking>,
    newest: Option<String>,
    /// The variable with the grant number of each tracked client, agent and message.
    numbers: BTreeMap<Actor, String>,
    /// For each guarded value, the highest grant that is older than the grant of one of its writes. A further write under that
    /// grant, or under an older grant, is stale.
    overtaken: BTreeMap<DataId, String>,
    /// Whether a client has executed `drop` since its last grant.
    dropped: BTreeMap<ClientId, String>,
    /// Whether a thread with rivals has obtained a grant by its own call.
    obtained: BTreeMap<Agent, String>,
    /// Whether a handler of the client is running.
    in_handler: BTreeMap<ClientId, String>,
    /// Whether a message in flight was sent by a handler.
    sent_by_handler: BTreeMap<ThreadId, String>,
}

/// The variable's name, or the constant 0 if that variable is not tracked.
fn or_zero(variable: Option<&String>) -> String {
    any(variable.cloned())
}

impl Grants {
    pub(super) fn new(cx: &Context<'_>, id: LockId, variables: &mut Variables) -> Grants {
        let mut grants = Grants {
            lock: id,
            ..Grants::default()
        };
        let Some(tracking) = GrantTracking::of(cx.program, &cx.uses, id, cx.asked) else {
            return grants;
        };
        let lock = &cx.program.locks[id].name;
        grants.newest = Some(variables.declare(
            &format!("newest grant of {lock}"),
            MAX_GRANT,
            1,
            SlotType::Plain,
        ));
        // `max` is the largest value of the variable, so a variable with the maximum 1 is a flag.
        let mut declare = |what: String, max| variables.number(&format!("{what} in {lock}"), max);
        for ((client, name), tracked) in cx.clients().zip(&tracking.clients) {
            grants.numbers.insert(
                Actor::Client(client),
                declare(format!("rank of {name}"), MAX_GRANT),
            );
            for &TrackedAgent { agent, .. } in &tracked.agents {
                let name = agent.name(cx.program);
                if agent.rival(cx.program, id).is_some() {
                    grants
                        .obtained
                        .insert(agent, declare(format!("{name} obtained"), 1));
                }
                grants.numbers.insert(
                    Actor::Agent(agent),
                    declare(format!("grant of {name}"), MAX_GRANT),
                );
            }
            grants.dropped.extend(
                tracked
                    .can_miss_grants
                    .then(|| (client, declare(format!("{name} dropped"), 1))),
            );
            grants.in_handler.extend(
                tracked
                    .has_handlers
                    .then(|| (client, declare(format!("{name} handles"), 1))),
            );
        }
        for (message, name) in cx
            .program
            .network
            .links
            .iter()
            .flat_map(|it| cx.messages(it))
        {
            if tracking.messages.contains(&message) {
                grants.numbers.insert(
                    Actor::Message(message),
                    declare(format!("rank of {name}"), MAX_GRANT),
                );
            }
            if tracking.handler_messages.contains(&message) {
                grants
                    .sent_by_handler
                    .insert(message, declare(format!("{name} of a handler"), 1));
            }
        }
        for &data in &tracking.data {
            let name = &cx.program.data[data].name;
            grants
                .overtaken
                .insert(data, declare(format!("overtaken in {name}"), MAX_GRANT));
        }
        Grants {
            tracking: Some(tracking),
            ..grants
        }
    }

    /// Whether a thread of the client can take a grant because its attempt is open, or can miss a grant.
    pub(super) fn can_miss(&self, client: ClientId) -> bool {
        self.dropped.contains_key(&client)
    }

    fn agents(&self, client: ClientId) -> impl Iterator<Item = &TrackedAgent> {
        self.tracking
            .iter()
            .flat_map(move |it| &it.clients[usize::from(client)].agents)
    }

    pub(super) fn number(&self, client: ClientId) -> String {
        self.of(Actor::Client(client))
    }

    fn of(&self, actor: Actor) -> String {
        or_zero(self.numbers.get(&actor))
    }

    /// Whether a handler is behind what an observation attributes to a thread or message.
    fn is_handler(&self, cx: &Context<'_>, id: ThreadId) -> String {
        match cx.program.threads.get(id) {
            Some(thread) => or_zero(self.in_handler.get(&thread.client)),
            None => or_zero(self.sent_by_handler.get(&id)),
        }
    }

    /// The number of the grant that a thread or message is under. While a handler runs, a thread's id stands for that handler.
    fn under(&self, cx: &Context<'_>, id: ThreadId) -> String {
        let Some(thread) = cx.program.threads.get(id) else {
            return self.of(Actor::Message(id));
        };
        let [handler, own] =
            [Agent::Handler(thread.client), Agent::Thread(id)].map(|it| self.of(Actor::Agent(it)));
        ternary(&self.is_handler(cx, id), handler, own)
    }

    fn is_newest(&self, number: &str) -> String {
        any(self
            .newest
            .iter()
            .map(|newest| format!("({number} == {newest})")))
    }

    /// Whether a thread or message is under the newest grant, and `has_quorum` is true of the client that got it.
    pub(super) fn is_of_holder(
        &self,
        cx: &Context<'_>,
        id: ThreadId,
        has_quorum: impl Fn(ClientId) -> String,
    ) -> String {
        let holders = cx.clients().map(|(client, _)| {
            let own = self.number(client);
            let is_current = any([format!("({own} == 0)"), self.is_newest(&own)]);
            all([is_current, has_quorum(client)])
        });
        all([self.is_newest(&self.under(cx, id)), any(holders)])
    }

    /// Whether a thread is under an older grant than its client's newest.
    pub(super) fn has_missed(&self, cx: &Context<'_>, id: ThreadId) -> String {
        let thread = cx.program.threads.get(id).filter(|it| {
            self.can_miss(it.client) && self.tracked(it.client).is_some_and(|it| it.can_be_late)
        });
        let own = self.under(cx, id);
        any(thread.map(|it| format!("(0 < {own} && {own} < {})", self.number(it.client))))
    }

    /// The code that puts an agent under the grant with this number.
    fn take(&self, agent: Agent, number: &str) -> Block {
        let own = self
            .numbers
            .get(&Actor::Agent(agent))
            .map(|it| set(it, number));
        Vec::from_iter(own)
    }

    fn tracked(&self, client: ClientId) -> Option<&TrackedClient> {
        Some(&self.tracking.as_ref()?.clients[usize::from(client)])
    }

    /// Whether a grant that the analysis lists as dead can be forgotten.
    pub(super) fn is_dead(&self, client: ClientId, has_quorum: &str) -> String {
        match self.tracked(client).map(|it| it.is_dead) {
            None | Some(DeadGrant::Always) => "1".to_owned(),
            Some(DeadGrant::WithoutQuorum) => not(has_quorum),
            Some(DeadGrant::Never) => "0".to_owned(),
        }
    }

    pub(super) fn forgets_at_want(&self, client: ClientId) -> bool {
        self.tracked(client).is_some_and(|it| it.forgets_at_want)
    }

    /// The code that begins a grant for a client, at the request of `caller`, and moves some of the client's agents to that grant.
    pub(super) fn begin(
        &self,
        cx: &Context<'_>,
        attempts: &Attempts,
        reads: &Reads,
        client: ClientId,
        caller: Option<ThreadId>,
    ) -> Block {
        let Some(newest) = &self.newest else {
            return Vec::new();
        };
        let (last, next) = (self.number(client), format!("({newest} + 1)"));
        // The new grant continues the client's previous grant if no other grant and no `drop` came between them.
        let continues = any(self
            .dropped
            .get(&client)
            .map(|it| all([self.is_newest(&last), not(it)])));
        let caller = caller.filter(|it| cx.program.client_of(*it) == client);
        let mut block = Vec::new();
        for &TrackedAgent { agent, .. } in self.agents(client) {
            // An agent takes the new grant in three cases: it has made the request (`calls`), its attempt is open (`asks`), or it
            // was under the grant that is continued (`follows`).
            let calls = caller.map(|id| match agent {
                Agent::Thread(it) if it == cx.program.sender(id) => not(&self.is_handler(cx, id)),
                Agent::Handler(_) if id == cx.program.sender(id) => "1".to_owned(),
                _ => "0".to_owned(),
            });

            let is_active = match agent {
                Agent::Thread(_) => "1".to_owned(),
                Agent::Handler(_) => or_zero(self.in_handler.get(&client)),
            };
            // There are two exceptions if a thread with rivals has made the request. An agent that has obtained a grant itself does
            // not take the new grant for its attempt (`keeps`), and a rival that does not share its client's hold does not follow
            // (`stays`).
            let of_rival =
                caller.filter(|it| cx.program.is_rival(cx.program.sender(*it), self.lock));
            let obtained = self.obtained.get(&agent);
            let keeps = of_rival.map(|id| all([not(&self.is_handler(cx, id)), or_zero(obtained)]));
            let asks = self
                .can_miss(client)
                .then(|| all([attempts.is_open(agent), not(&any(keeps))]));
            let stays = of_rival.zip(agent.thread()).map(|(id, it)| {
                all([
                    not(&self.is_handler(cx, id)),
                    reads.is_separate(it, self.lock),
                ])
            });
            let follows = all([
                not(&any(stays)),
                continues.clone(),
                format!("({} == {last})", self.of(Actor::Agent(agent))),
            ]);
            let takes = any([
                all([is_active, any(calls.clone().into_iter().chain(asks))]),
                follows,
            ]);

            block.extend(when(&takes, self.take(agent, &next)));
            block.extend(when(
                &any(calls),
                Vec::from_iter(obtained.map(|it| set(it, 1))),
            ));
        }
        block.extend([set(newest, next), set(last, newest)]);
        block.extend(clear(self.dropped.get(&client)));
        block
    }

    /// The code that forgets the grants of a client and its agents.
    pub(super) fn end(&self, client: ClientId) -> Block {
        let own = self
            .numbers
            .get(&Actor::Client(client))
            .into_iter()
            .chain(self.dropped.get(&client));
        self.agents(client)
            .flat_map(|it| self.take(it.agent, "0"))
            .chain(clear(own))
            .collect()
    }

    /// The code that follows an observation, and reports a write that violates `stale-overwrite`.
    pub(super) fn observe(&self, cx: &Context<'_>, seen: &Observation) -> Block {
        match *seen {
            Observation::Wrote { thread, data, .. } => {
                self.overtaken.get(&data).map_or(Vec::new(), |overtaken| {
                    let own = self.under(cx, thread);
                    let mut block = cx.violate(
                        Property::StaleOverwrite,
                        &format!("(0 < {own} && {own} <= {overtaken})"),
                    );
                    block.push(set_max(overtaken, &format!("({own} - 1)")));
                    block
                })
            }
            Observation::Dropped(client, lock) if lock == self.lock => Vec::from_iter(
                self.dropped
                    .get(&client)
                    .map(|it| set(it, format!("({} > 0)", self.number(client)))),
            ),
            Observation::Stopped(thread) => self.take(Agent::Thread(thread), "0"),
            Observation::Crashed(Machine::Node(node))
            | Observation::Restarted(Machine::Node(node)) => {
                let is_up = matches!(seen, Observation::Restarted(_));
                let agents = cx
                    .program
                    .inhabitants(node)
                    .flat_map(|client| self.agents(client).map(move |it| (client, it)));
                let number = |client, runs| {
                    if is_up && runs {
                        self.number(client)
                    } else {
                        "0".to_owned()
                    }
                };
                agents
                    .flat_map(|(client, it)| {
                        [
                            self.take(it.agent, &number(client, it.runs_at_first)),
                            clear(self.obtained.get(&it.agent)),
                        ]
                        .concat()
                    })
                    .collect()
            }
            Observation::Sent {
                message, thread, ..
            } => {
                let number = self
                    .numbers
                    .get(&Actor::Message(message))
                    .map(|it| set(it, self.under(cx, thread)));
                let flag = self
                    .sent_by_handler
                    .get(&message)
                    .map(|it| set(it, self.is_handler(cx, thread)));
                number.into_iter().chain(flag).collect()
            }
            _ => [
                follow_message(seen, |it| self.numbers.get(&Actor::Message(it))),
                follow_message(seen, |it| self.sent_by_handler.get(&it)),
            ]
            .concat(),
        }
    }

    /// The code that follows a signal, such as an annotation or the start of a thread. It prints `unknown` where the numbers are not
    /// enough for a proof, for example if a grant is used after it was assumed to be dead.
    pub(super) fn signal(&self, cx: &Context<'_>, signal: &Signal) -> Block {
        let Some(tracking) = &self.tracking else {
            return Vec::new();
        };
        let on_node = |agent: Agent| {
            let node = cx.program.clients[agent.client(cx.program)].node;
            cx.program.inhabitants(node).map(|it| self.number(it))
        };
        let assuming = |agent: Agent| {
            self.tracked(agent.client(cx.program))
                .filter(|it| it.may_forget_too_early)
        };
        let unknown = |condition: &str, cutoff: Cutoff| {
            when(condition, vec![print("unknown", cutoff.reason())])
        };
        // The agent takes its client's newest grant, or else the newest grant of any client on the same node.
        let take_newest = |agent: Agent| {
            let own = self.number(agent.client(cx.program));
            let mut block = self.take(agent, &own);
            if let Some(number) = self.numbers.get(&Actor::Agent(agent)) {
                block.extend(when(
                    &not(&own),
                    on_node(agent)
                        .filter(|it| *it != own)
                        .map(|it| set_max(number, &it))
                        .collect(),
                ));
            }
            block
        };
        let block = match *signal {
            Signal::TakesGrant(agent, lock) if lock == self.lock => {
                let mut block = when(
                    &not(&or_zero(self.obtained.get(&agent))),
                    take_newest(agent),
                );
                if assuming(agent).is_some_and(|it| it.shows_tokens) {
                    let own = self.number(agent.client(cx.program));
                    block.extend(unknown(&not(&own), Cutoff::ForgottenGrant));
                }
                block
            }
            Signal::Shares(thread, lock) if lock == self.lock => take_newest(Agent::Thread(thread)),
            Signal::Starts(starter, thread) => {
                self.take(Agent::Thread(thread), &self.of(Actor::Agent(starter)))
            }
            Signal::HandlerBegins(client) => {
                let flag = self.in_handler.get(&client).map(|it| set(it, 1));
                self.take(Agent::Handler(client), &self.number(client))
                    .into_iter()
                    .chain(flag)
                    .collect()
            }
            Signal::HandlerEnds(client) => [
                self.take(Agent::Handler(client), "0"),
                clear(self.in_handler.get(&client)),
            ]
            .concat(),
            Signal::Calls(agent, service, operation)
                if tracking.writes.contains(&(service, operation)) =>
            {
                let has_none = not(&self.of(Actor::Agent(agent)));
                match assuming(agent) {
                    Some(_) => unknown(&has_none, Cutoff::ForgottenGrant),
                    None => {
                        let has_under = self
                            .agents(agent.client(cx.program))
                            .any(|it| it.agent == agent && it.has_under);
                        let has_grant = any(on_node(agent));
                        let finds_none = all([
                            u8::from(has_under).to_string(),
                            has_none.clone(),
                            not(&has_grant),
                        ]);
                        [
                            unknown(&all([has_none, has_grant]), Cutoff::MissingUnder),
                            unknown(&finds_none, Cutoff::UnderWithoutGrant),
                        ]
                        .concat()
                    }
                }
            }
            _ => Vec::new(),
        };
        let agent = signal.ends_own_grant(self.lock);
        [block, clear(agent.and_then(|it| self.obtained.get(&it)))].concat()
    }

    /// The length that the array `rank_` needs for `normalise`.
    pub(super) fn rank_length(&self) -> usize {
        self.numbers.len() + MAX_NEW_GRANTS + 2
    }

    /// The code that replaces the grant numbers by their ranks after a transition, so that the numbers stay bounded.
    pub(super) fn normalise(&self) -> Block {
        let Some(newest) = &self.newest else {
            return Vec::new();
        };
        // Only the grants that are still in use can be overtaken.
        let mut block = Vec::new();
        for overtaken in self.overtaken.values() {
            block.push(set("n_", 0));
            block.extend(
                self.numbers
                    .values()
                    .map(|it| set_if(&format!("(n_ < {it} && {it} <= {overtaken})"), "n_", it)),
            );
            block.push(set(overtaken, "n_"));
        }
        let names = self
            .numbers
            .values()
            .chain(self.overtaken.values())
            .chain([newest]);
        let members: Vec<_> = names
            .map(|name| Member {
                name,
                offset: 0,
                is_weak: false,
            })
            .collect();
        block.extend(renumber(&members, &format!("({newest} + 1)")));
        block
    }
}
