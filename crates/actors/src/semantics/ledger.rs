//! The *ledger* is the part of a state that tracks leases, grants and values in order to decide the built-in properties.
//!
//! - A *lease* is one server's promise to one client. A *grant* starts when a client's leases reach the quorum.
//! - A client is *under* the newest grant that it has heard of, even after the leases have ended. Its fencing tokens and its writes are
//!   judged by that grant. A message from a server *announces* the grant to the client.
//! - A grant is *ambiguous* if the client may be acting on newer leases that never formed a quorum. Its tokens and writes then cannot
//!   be judged.
//! - A *resource* is an actor that stores data. The *basis* of a write is the value that the writer last read or wrote. If the basis is
//!   outdated when the write is accepted, an update is lost.
//! - A client is *at work* while it is in its critical section.
//! - The *context* of a message is what the ledger attaches to it, such as the sender's grant. The actors cannot see the context.
//! - A *link* holds the messages in flight from one actor to another, in the order in which they were sent.
//!
//! The ledger keeps no history: a grant is forgotten once nothing refers to it, and a value is only current or outdated. So actors with
//! finitely many states have a finite search, however long they run. `docs/internals/actor-search.md` states the rules from the user's
//! point of view.

use super::countdown::Countdown;
use super::network::{Context, GrantRef, Message, Network};
use super::property::{BuiltIn, Evidence};
use super::value::Value;
use crate::event::{Event, Kind, Versions};

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(crate) struct Ledger {
    /// Sorted by client, and then by server.
    pub(crate) leases: Vec<Lease>,
    /// Oldest first. Everything else refers to a grant by its index here.
    grants: Vec<Grant>,
    /// One entry for each actor, or no entries if the system has no events.
    clients: Vec<Client>,
    /// The highest token so far, as the lower limit for a further grant to the client that had the last grant.
    highest_token: Option<Floor>,
    at_work: ActorSet,
    /// The resources that have accepted at least one write.
    written: ActorSet,
    /// The resources that have not saved anything since their last write.
    unsaved: ActorSet,
    /// The version of each resource whose version is known, sorted by resource.
    versions: Vec<Version>,
    /// The evidence that the last step has produced about the built-in properties.
    pub(crate) evidence: Vec<(BuiltIn, Evidence)>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) struct Lease {
    pub(crate) client: usize,
    pub(crate) server: usize,
    pub(crate) ticks_left: Countdown,
    /// Whether the server has crashed since it gave this lease.
    pub(crate) predates_crash: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct Grant {
    client: usize,
    /// The tokens that would be in the right order for this grant, or `None` once the client has shown its token.
    token_range: Option<TokenRange>,
    /// The resources that have accepted a write under a later grant.
    overtaken_at: ActorSet,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Version {
    resource: usize,
    number: u64,
    /// The write that created this version. An equal message counts as a retry of that write, until the writer reads again and then
    /// sends the message anew.
    request: Option<Request>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Request {
    writer: usize,
    msg: Value,
    has_read_again: bool,
}

/// A grant's token must lie above the highest token of the earlier grants, and below the lowest token of the later grants.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct TokenRange {
    above: Option<Floor>,
    below: Option<u64>,
}

/// The token of an earlier grant. Of two floors, the greater allows fewer tokens.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Floor {
    token: u64,
    /// Whether the lock has changed hands since, so that an equal token is too low.
    is_strict: bool,
}

impl Floor {
    fn allows(self, token: u64) -> bool {
        token > self.token || (token == self.token && !self.is_strict)
    }
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
struct Client {
    has_had_lease: bool,
    newest_grant: Option<GrantRef>,
    /// The number of leases since `newest_grant` that have left the client without a quorum. Counting stops when the grant becomes
    /// ambiguous.
    leases_without_quorum: usize,
    /// The newest grant that the client has heard of.
    under: Option<GrantRef>,
    /// The resources whose current value the client has not seen, so that its next write there would have an outdated basis.
    outdated_at: ActorSet,
}

/// A set of actors, with one bit for each actor's index.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
struct ActorSet(u64);

impl ActorSet {
    fn contains(self, actor: usize) -> bool {
        self.0 & (1 << actor) != 0
    }

    fn set(&mut self, actor: usize, is_member: bool) {
        self.0 = (self.0 & !(1 << actor)) | (u64::from(is_member) << actor);
    }
}

/// The index of the grant by which an action can be judged.
fn unambiguous(grant: Option<GrantRef>) -> Option<usize> {
    grant
        .filter(|grant| !grant.is_ambiguous)
        .map(|grant| grant.index)
}

impl Ledger {
    pub(crate) fn new(actors: usize) -> Self {
        Ledger {
            clients: vec![Client::default(); actors],
            ..Ledger::default()
        }
    }

    pub(crate) fn leases_by_client(&self) -> impl Iterator<Item = &[Lease]> {
        self.leases.chunk_by(|a, b| a.client == b.client)
    }

    /// The clients that have a quorum.
    pub(crate) fn holders(&self, quorum: usize) -> impl Iterator<Item = usize> {
        let quorums = self.leases_by_client().filter(move |it| it.len() >= quorum);
        quorums.map(|it| it[0].client)
    }

    /// The clients that are at work.
    pub(crate) fn workers(&self) -> impl Iterator<Item = usize> {
        (0..self.clients.len()).filter(|client| self.at_work.contains(*client))
    }

    pub(crate) fn set_work(&mut self, event: &Event) {
        self.at_work
            .set(event.client, event.kind == Kind::StartWork);
    }

    /// Checks that at most one client is at work. This runs after a whole step, because work that starts and ends within one step
    /// overlaps nothing.
    pub(crate) fn judge_work(&mut self, before: &Ledger) {
        if self.at_work != before.at_work && self.workers().count() > 1 {
            self.judge(BuiltIn::BeliefOverlap, true);
        }
    }

    /// Records a new or renewed lease, checks it for overlaps, and starts a grant if the client's leases now reach the quorum.
    /// `received` is the index of the message that the server is acting on, if any.
    pub(crate) fn grant(
        &mut self,
        network: &mut Network,
        lease: Lease,
        received: Option<usize>,
        is_renewal: bool,
        quorum: usize,
    ) {
        let Lease { client, server, .. } = lease;
        let replaced = self.remove_lease(server, client);
        if self.leases.iter().any(|it| it.server == server) {
            self.judge(BuiltIn::GrantOverlap, true);
        }
        self.leases.push(lease);
        self.leases.sort_by_key(|it| (it.client, it.server));
        if self.holders(quorum).count() > 1 {
            self.judge(BuiltIn::DoubleGrant, true);
        }

        let own = self.leases.iter().filter(|it| it.client == client);
        let has_quorum = own.clone().count() >= quorum;
        // A lease that replaces another lease does not change their number. It reaches the quorum anew only if the old lease is from
        // before a crash of its server, and the leases without such a crash now make exactly a quorum.
        let reaches_quorum = match replaced {
            None => own.count() == quorum,
            Some(old) => {
                old.predates_crash && own.filter(|it| !it.predates_crash).count() == quorum
            }
        };
        let has_last_grant = self.grants.last().is_some_and(|last| last.client == client);
        let starts_grant = reaches_quorum && !(is_renewal && has_last_grant);
        if starts_grant {
            // Mark the client's messages that are still in flight to the other servers of this grant. If such a message later obtains
            // a lease without a quorum, the grant becomes ambiguous.
            for Message {
                src, dst, context, ..
            } in &mut network.messages
            {
                if *src == client {
                    context.predates_grant =
                        *dst != server && self.find_lease(*dst, client).is_some();
                }
            }
        }
        let record = &mut self.clients[client];
        record.has_had_lease = true;
        if starts_grant {
            record.newest_grant = Some(GrantRef {
                index: self.grants.len(),
                is_ambiguous: false,
            });
            record.leases_without_quorum = 0;
            if let Some(highest) = &mut self.highest_token {
                highest.is_strict |= !has_last_grant;
            }
            self.grants.push(Grant {
                client,
                token_range: Some(TokenRange {
                    above: self.highest_token,
                    below: None,
                }),
                overtaken_at: ActorSet::default(),
            });
        } else if let Some(newest) = &mut record.newest_grant
            && !(has_quorum || is_renewal || newest.is_ambiguous)
        {
            // The client may act on these new leases or on its old grant, if it has had enough new leases for a quorum, though never
            // at the same time, or if the request was already in flight when the grant started.
            record.leases_without_quorum += 1;
            let request = received.map(|index| &network.messages[index]);
            newest.is_ambiguous = record.leases_without_quorum == quorum
                || request.is_some_and(|sent| sent.src == client && sent.context.predates_grant);
        }
        if client == server {
            // An actor that grants a lease to itself knows of the grant without a message.
            record.under = record.newest_grant;
        }
    }

    /// Before a lease is recorded, marks the client's messages to the server that are older than the request for the lease. A release
    /// with this mark does not end the lease. If the server is not receiving the request in this step, the request is taken to be the
    /// newest message that the server has acted on.
    pub(crate) fn mark_older_messages(
        &self,
        network: &mut Network,
        lease: Lease,
        received: Option<usize>,
    ) {
        let link = network.link(lease.client, lease.server);
        let request = received.filter(|index| link.contains(index));
        let is_extension = self.find_lease(lease.server, lease.client).is_some();
        for index in link {
            let precedes_request = request.map(|request| network.follows(request, index));
            let context = &mut network.messages[index].context;
            context.predates_lease &= is_extension;
            context.predates_lease |= precedes_request.unwrap_or(context.is_overtaken);
        }
    }

    /// Ends a lease, unless the client sent the release before it requested the lease. `cause` is the message that the server is acting
    /// on. If the client did not send that message, the release may hide an overlap, so the overlap properties become unknown. But a
    /// server may end a lease without a duration by itself, as when a session times out.
    pub(crate) fn release(&mut self, server: usize, client: usize, cause: Option<&Message>) {
        if cause.is_some_and(|request| request.src == client && request.context.predates_lease) {
            return;
        }
        let sender = cause.map(|message| message.src);
        let Some(lease) = self.remove_lease(server, client) else {
            return;
        };
        let is_session_end = sender.is_none() && lease.ticks_left == Countdown::Never;
        if sender != Some(client) && server != client && !is_session_end {
            let reason =
                "a lease is released without its client's request; map only the sender's release";
            self.doubt(BuiltIn::GrantOverlap, reason);
            self.doubt(BuiltIn::DoubleGrant, reason);
        }
    }

    fn remove_lease(&mut self, server: usize, client: usize) -> Option<Lease> {
        self.find_lease(server, client)
            .map(|index| self.leases.remove(index))
    }

    fn find_lease(&self, server: usize, client: usize) -> Option<usize> {
        self.leases
            .iter()
            .position(|it| (it.server, it.client) == (server, client))
    }

    /// Records the fencing token that a client has taken, and checks that the tokens increase in the order of the grants. Clients can
    /// show their tokens in any order, so the token also narrows the ranges of the grants that have no token yet.
    pub(crate) fn token(&mut self, client: usize, token: u64) {
        let record = self.clients[client];
        let Some(own) = unambiguous(record.under) else {
            // Before a client's first grant, the highest token is another client's, and equal tokens are wrong in
            // either order.
            let is_highest = self
                .highest_token
                .is_some_and(|highest| highest.token == token);
            if record.has_had_lease && record.under.is_none() && is_highest {
                return self.judge(BuiltIn::TokenOrder, true);
            }
            let reason = if record.has_had_lease {
                "a client takes a token without a quorum, or before it has learned that it has a \
                 quorum"
            } else {
                "a client takes a token before it has learned of any grant"
            };
            return self.doubt(BuiltIn::TokenOrder, reason);
        };
        let mut floor = Floor {
            token,
            is_strict: false,
        };
        for later in &mut self.grants[own + 1..] {
            floor.is_strict |= later.client != client;
            if let Some(range) = &mut later.token_range {
                range.above = range.above.max(Some(floor));
            }
        }
        self.highest_token = self.highest_token.max(Some(floor));
        let Some(TokenRange { above, below }) = self.grants[own].token_range.take() else {
            return;
        };
        for earlier in self.grants[..own]
            .iter_mut()
            .flat_map(|it| &mut it.token_range)
        {
            earlier.below = Some(earlier.below.map_or(token, |it| it.min(token)));
        }
        if above.is_some() || below.is_some() {
            let is_outside = above.is_some_and(|floor| !floor.allows(token))
                || below.is_some_and(|later| token >= later);
            self.judge(BuiltIn::TokenOrder, is_outside);
        }
    }

    /// Records that the recipient of the message at `index` accepts it as a write, and checks for a stale overwrite and a lost update.
    pub(crate) fn write(&mut self, network: &mut Network, index: usize, kind: Kind) {
        let request = &network.messages[index];
        let (resource, context) = (request.dst, request.context);
        let is_overwrite = self.written.contains(resource);
        if let Some(own) = unambiguous(context.under) {
            let floor = self.grants[own].token_range.and_then(|range| range.above);
            if floor.is_some_and(|floor| floor.is_strict) {
                self.doubt(
                    BuiltIn::TokenOrder,
                    "a client writes under a grant without a token; map the token of each write",
                );
            }
            if is_overwrite {
                self.judge(
                    BuiltIn::StaleOverwrite,
                    self.grants[own].overtaken_at.contains(resource),
                );
            }
            for earlier in &mut self.grants[..own] {
                earlier.overtaken_at.set(resource, true);
            }
        } else {
            let reason = if self.clients[request.src].has_had_lease {
                "a client writes without a quorum, or before it has learned that it has a quorum"
            } else {
                "a client writes before it has learned of any grant"
            };
            self.doubt(BuiltIn::StaleOverwrite, reason);
        }
        let versions = if let Kind::Write(versions) = kind {
            versions
        } else {
            None
        };
        if let Some(is_outdated) = self.replace_version(request, versions) {
            self.judge(BuiltIn::LostUpdate, is_outdated);
        } else if is_overwrite && kind != Kind::BlindWrite {
            self.judge(BuiltIn::LostUpdate, context.basis_is_outdated);
            if !self.grants.is_empty() && !self.clients[request.src].has_had_lease {
                self.doubt(
                    BuiltIn::LostUpdate,
                    "a writer has never had a lease, and may be a proxy; use an invariant",
                );
            }
        }
        self.written.set(resource, true);
        self.unsaved.set(resource, true);
        self.replace_value(network, index);
    }

    /// Records the version number that a read returns, but only if the last write had no version. A resource that serves an old value
    /// therefore does not make that value current.
    pub(crate) fn read(&mut self, resource: usize, number: Option<u64>) {
        if let (Err(index), Some(number)) = (self.find_version(resource), number)
            && self.written.contains(resource)
        {
            let version = Version {
                resource,
                number,
                request: None,
            };
            self.versions.insert(index, version);
        }
    }

    fn find_version(&self, resource: usize) -> Result<usize, usize> {
        self.versions
            .binary_search_by_key(&resource, |version| version.resource)
    }

    /// Records the version that a write creates. Returns whether the write is based on an outdated version, or `None` if the versions
    /// do not decide that, because a version is unknown or the write is a retry.
    fn replace_version(&mut self, write: &Message, versions: Option<Versions>) -> Option<bool> {
        let resource = write.dst;
        let (index, old) = match self.find_version(resource) {
            Ok(index) => (index, Some(self.versions.remove(index))),
            Err(index) => (index, None),
        };
        let Versions { basis, new } = versions?;
        if new <= basis {
            self.doubt(
                BuiltIn::LostUpdate,
                "a write does not increment the version; count the writes",
            );
        }
        let (replaced, last) = old.map(|old| (old.number, old.request)).unzip();
        let repeated = last
            .flatten()
            .filter(|last| last.writer == write.src && last.msg == write.msg);
        let is_retry = repeated.is_some();
        let request = repeated.unwrap_or_else(|| Request {
            writer: write.src,
            msg: write.msg.clone(),
            has_read_again: false,
        });
        self.versions.insert(
            index,
            Version {
                resource,
                number: new,
                request: Some(request),
            },
        );
        replaced.filter(|_| !is_retry).map(|number| number != basis)
    }

    /// Notes that a message is sent. If it equals the last write but the writer has read again since, it is a new write and not a
    /// retry.
    pub(crate) fn send(&mut self, src: usize, dst: usize, msg: &Value) {
        if let Ok(index) = self.find_version(dst) {
            self.versions[index]
                .request
                .take_if(|last| last.has_read_again && last.writer == src && last.msg == *msg);
        }
    }

    /// Marks every copy of the resource's old value as outdated, after the write at `index`. Only the writer knows the new value. Its
    /// messages have a current basis from that write until its next read or crash, which `ends_basis` marks.
    fn replace_value(&mut self, network: &mut Network, index: usize) {
        let (writer, resource) = (network.messages[index].src, network.messages[index].dst);
        for client in &mut self.clients {
            client.outdated_at.set(resource, true);
        }
        for message in &mut network.messages {
            message.context.basis_is_outdated |= message.dst == resource;
            if let Some(is_outdated) = &mut message.context.answer_is_outdated {
                *is_outdated |= message.src == resource;
            }
        }
        let link = network.link(writer, resource);
        // A retry that overtakes the original is the same write.
        let accepted = network.messages[index].msg.clone();
        let overtaken = network.messages[link.start..index].iter_mut().rev();
        for message in overtaken.take_while(|it| !it.context.ends_basis) {
            message.context.basis_is_outdated = message.msg != accepted;
        }
        for message in &mut network.messages[index..link.end] {
            message.context.basis_is_outdated = false;
            if message.context.ends_basis {
                return;
            }
        }
        self.clients[writer].outdated_at.set(resource, false);
    }

    /// The context of a message that is sent now.
    pub(crate) fn context(&self, src: usize, dst: usize, answers_read: bool) -> Context {
        if self.clients.is_empty() {
            return Context::default();
        }
        Context {
            under: self.clients[src].under,
            announces: self
                .find_lease(src, dst)
                .and(self.clients[dst].newest_grant),
            answer_is_outdated: answers_read.then_some(false),
            basis_is_outdated: self.clients[src].outdated_at.contains(dst),
            ..Context::default()
        }
    }

    /// The recipient acts on the message at `index`.
    pub(crate) fn receive(&mut self, network: &mut Network, index: usize) {
        let Message {
            src, dst, context, ..
        } = network.messages[index];
        let Some(client) = self.clients.get_mut(dst) else {
            return;
        };
        client.under = client.under.max(context.announces);
        if let Some(is_outdated) = context.answer_is_outdated {
            client.outdated_at.set(src, is_outdated);
            network.end_basis(dst, src);
            if let Ok(version) = self.find_version(src)
                && let Some(last) = &mut self.versions[version].request
            {
                last.has_read_again |= last.writer == dst;
            }
        }
        for earlier in network.link(src, dst).start..index {
            network.messages[earlier].context.is_overtaken |= network.follows(index, earlier);
        }
    }

    pub(crate) fn save(&mut self, actor: usize) {
        self.unsaved.set(actor, false);
    }

    pub(crate) fn crash(&mut self, network: &mut Network, actor: usize) {
        self.at_work.set(actor, false);
        for lease in &mut self.leases {
            lease.predates_crash |= lease.server == actor;
        }
        if let Some(client) = self.clients.get_mut(actor) {
            client.outdated_at = self.written;
        }
        for dst in 0..self.clients.len() {
            network.end_basis(actor, dst);
        }
        if self.unsaved.contains(actor) {
            self.doubt(
                BuiltIn::LostUpdate,
                "a resource crashes with a write that it has not saved",
            );
        }
    }

    /// Removes the grants that no client and no message refers to, and renumbers the references to the remaining grants.
    pub(crate) fn forget_unused_grants(&mut self, network: &mut Network) {
        if self.grants.is_empty() {
            return;
        }
        for message in &mut network.messages {
            if message.context.announces <= self.clients[message.dst].under {
                message.context.announces = None;
            }
        }
        let of_clients = self
            .clients
            .iter_mut()
            .flat_map(|it| [&mut it.newest_grant, &mut it.under]);
        let contexts = network.messages.iter_mut().map(|it| &mut it.context);
        let of_messages = contexts.flat_map(|it| [&mut it.under, &mut it.announces]);
        let references = of_clients.chain(of_messages).flatten();
        let mut references = Vec::from_iter(references.map(|grant| &mut grant.index));
        for grant in (0..self.grants.len()).rev() {
            if references.iter().all(|it| **it != grant) {
                self.grants.remove(grant);
                for later in references.iter_mut().filter(|it| ***it > grant) {
                    **later -= 1;
                }
            }
        }
    }

    fn judge(&mut self, property: BuiltIn, is_violated: bool) {
        let evidence = if is_violated {
            Evidence::Violated
        } else {
            Evidence::Held
        };
        self.evidence.push((property, evidence));
    }

    /// Records that this execution cannot be judged for the property, which prevents a proof.
    fn doubt(&mut self, property: BuiltIn, reason: &'static str) {
        self.evidence.push((property, Evidence::Unclear(reason)));
    }
}
