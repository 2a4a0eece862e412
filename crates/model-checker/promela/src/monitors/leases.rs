//! Generates the Promela code that tracks the leases that the servers of one lock have promised, and checks `foreign-release`. A
//! `String` here is a Promela expression or variable. A message in flight occupies a *slot*, which has a `ThreadId`, on the *link*
//! from its sender to a server.
//!
//! Invariant: a lease lasts until it expires in true time, its owner releases it or the service revokes it. A crash
//! or a fast clock at the server does not end it, and neither does a delayed release of an earlier lease.

use std::collections::BTreeMap;

use fencepost_language::program::{ClientId, IdRange, LockId, ServerId, ThreadId};
use fencepost_semantics::interpreter::observation::{ClearedBy, Observation};
use fencepost_semantics::property::{CheckId, Property, can_be_late};

use super::grants::Grants;
use super::shared::{Context, follow_message};
use crate::syntax::{
    Block, all, any, clear, if_else, not, set, set_if, set_max, sum, ternary, when,
};
use crate::variables::Variables;

// These values say which lease a release in flight is meant for: a lease that has been requested but has not begun, the current
// lease, or an earlier lease. The value is 0 if the message is not a release.
const NEXT: u32 = 1;
const CURRENT: u32 = 2;
const EARLIER: u32 = 3;

#[derive(Default)]
pub(super) struct Leases {
    lock: LockId,
    quorum: u8,
    /// Whether servers copy each other's leases. A release at one server then counts at all servers.
    is_replicated: bool,
    /// The remaining ticks of each lease.
    remaining: BTreeMap<(ClientId, ServerId), String>,
    /// The value of a lease without expiry. It exceeds all others.
    forever: u32,
    releases: BTreeMap<ThreadId, Release>,
}

/// A message slot whose release can arrive after its client has acquired the lock again.
struct Release {
    /// The variable that holds `NEXT`, `CURRENT`, `EARLIER` or 0.
    refers_to: String,
    client: ClientId,
    /// `None` if another service forwards the message.
    server: Option<ServerId>,
    /// The slots of the same link, in send order.
    link: IdRange<ThreadId>,
    /// The operations that can release the lock.
    operations: Vec<u8>,
    /// Whether its thread is the only one that asks for the lock.
    can_cancel: bool,
}

impl Leases {
    pub(super) fn new(cx: &Context<'_>, id: LockId, variables: &mut Variables) -> Leases {
        let lock = &cx.program.locks[id];
        let mut leases = Leases {
            lock: id,
            quorum: lock.quorum.max(1),
            is_replicated: cx.uses.joins(id),
            forever: u32::from(cx.uses.longest_promise(cx.program, id)) + 1,
            ..Leases::default()
        };
        if !cx.asked.iter().any(CheckId::reads_ledger) {
            return leases;
        }
        let service = &cx.program.services[lock.service];
        for server in 0..if lock.shared { 1 } else { service.servers } {
            for (client, name) in cx.clients() {
                let name = format!("promised {} {} to {name}", lock.name, server + 1);
                leases
                    .remaining
                    .insert((client, server), variables.number(&name, leases.forever));
            }
        }
        for link in can_be_late(cx.program, &cx.uses, id) {
            for (message, name) in cx.messages(link) {
                let server = if lock.shared { 0 } else { link.server };
                let release = Release {
                    refers_to: variables.number(&format!("{name} releases {}", lock.name), EARLIER),
                    client: cx.program.client_of(message),
                    server: (link.service == lock.service).then_some(server),
                    link: link.messages(),
                    operations: cx.uses.clearing_by(link.service, id),
                    can_cancel: cx.program.is_only_asker(link.from.thread, id),
                };
                leases.releases.insert(message, release);
            }
        }
        leases
    }

    /// The variable of a client's lease at one server, or with `None` the variables for all servers.
    fn at(&self, server: Option<ServerId>, client: ClientId) -> impl Iterator<Item = &String> {
        let (first, last) = server.map_or((0, ServerId::MAX), |it| (it, it));
        self.remaining
            .range((client, first)..=(client, last))
            .map(|it| it.1)
    }

    /// The server at which a release at `server` counts. `None` means all servers.
    pub(super) fn scope(&self, server: Option<ServerId>) -> Option<ServerId> {
        server.filter(|_| !self.is_replicated)
    }

    pub(super) fn is_live(&self, server: Option<ServerId>, client: ClientId) -> String {
        any(self.at(server, client).map(|it| format!("({it} > 0)")))
    }

    fn live_count(&self, client: ClientId) -> String {
        sum(self.at(None, client).map(|it| format!("({it} > 0)")))
    }

    pub(super) fn has_quorum(&self, client: ClientId) -> String {
        format!("({} >= {})", self.live_count(client), self.quorum)
    }

    /// Whether this server's lease is the only lease that the client still needs for a quorum.
    pub(super) fn completes_quorum(&self, server: ServerId, client: ClientId) -> String {
        all([
            not(&self.is_live(Some(server), client)),
            format!("({} == {})", self.live_count(client), self.quorum - 1),
        ])
    }

    /// Starts or extends a lease, at the request of `caller`.
    pub(super) fn grant(
        &self,
        server: ServerId,
        client: ClientId,
        caller: Option<ThreadId>,
        length: Option<&str>,
    ) -> Block {
        let affected = self.releases.iter().filter(|(_, it)| {
            it.client == client && self.scope(it.server).is_none_or(|it| it == server)
        });
        // When a new lease begins, a release that was sent before its request on the same link is meant for an earlier lease, and a
        // release that was sent after the request is meant for the new lease. On another link, the lease that was current becomes
        // an earlier lease.
        let updates = affected.map(
            |(
                message,
                Release {
                    refers_to, link, ..
                },
            )| match caller.filter(|it| link.contains(it)) {
                Some(request) if *message < request => set_if(refers_to, refers_to, EARLIER),
                Some(_) => set_if(refers_to, refers_to, CURRENT),
                None => set_if(&format!("({refers_to} == {CURRENT})"), refers_to, EARLIER),
            },
        );
        let mut block = when(
            &not(&self.is_live(self.scope(Some(server)), client)),
            updates.collect(),
        );
        block.extend(self.at(Some(server), client).map(|lease| match length {
            Some(length) => set_max(lease, length),
            None => set(lease, self.forever),
        }));
        block
    }

    /// Gives a server the longest of the client's leases.
    pub(super) fn join(&self, server: ServerId, client: ClientId) -> Block {
        let own = self.at(Some(server), client);
        own.flat_map(|own| self.at(None, client).map(|other| set_max(own, other)))
            .collect()
    }

    pub(super) fn tick(&self) -> Block {
        let countdown = |it| set(it, format!("{it} - (0 < {it} && {it} < {})", self.forever));
        self.remaining.values().map(countdown).collect()
    }

    pub(super) fn observe(&self, cx: &Context<'_>, grants: &Grants, seen: &Observation) -> Block {
        let refers_to = |message| self.releases.get(&message).map(|it| &it.refers_to);
        let is_late = |caller: Option<ThreadId>| {
            let is_delayed = caller
                .and_then(refers_to)
                .map(|it| format!("({it} == {EARLIER})"));
            any(is_delayed
                .into_iter()
                .chain(caller.map(|it| grants.has_missed(cx, it))))
        };
        let end = |server, client| clear(self.at(self.scope(Some(server)), client));
        match *seen {
            Observation::Cleared {
                lock,
                server,
                client,
                by,
                thread,
            } if lock == self.lock => {
                let foreign = cx.violate(
                    Property::ForeignRelease,
                    &self.is_live(Some(server), client),
                );
                match by {
                    ClearedBy::Nobody => Vec::new(),
                    ClearedBy::Contract => end(server, client),
                    ClearedBy::Client(other) if other != client => foreign,
                    ClearedBy::Client(_) => if_else(&is_late(thread), foreign, end(server, client)),
                }
            }
            Observation::GivenBack {
                lock,
                server,
                client,
                thread,
            } if lock == self.lock => when(&not(&is_late(Some(thread))), end(server, client)),
            Observation::Sent {
                message,
                thread,
                operation,
                ..
            } => match self.releases.get(&message) {
                Some(release) if release.operations.contains(&operation) => {
                    let own = ternary(
                        &self.is_live(self.scope(release.server), release.client),
                        CURRENT,
                        if release.can_cancel { NEXT } else { CURRENT },
                    );
                    let own = ternary(&grants.has_missed(cx, thread), EARLIER, own);
                    // A forwarded release refers to the same lease as the original.
                    let original = refers_to(thread).map_or("0", String::as_str);
                    vec![set(&release.refers_to, ternary(original, original, own))]
                }
                _ => Vec::new(),
            },
            Observation::Wanted(client, lock) if lock == self.lock => {
                let own = self.releases.values().filter(|it| it.client == client);
                own.map(|Release { refers_to, .. }| {
                    set_if(&format!("({refers_to} == {NEXT})"), refers_to, CURRENT)
                })
                .collect()
            }
            _ => follow_message(seen, refers_to),
        }
    }
}
