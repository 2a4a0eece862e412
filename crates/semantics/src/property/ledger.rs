//! Ghost state: the leases that servers have promised, and the order of grants.
//!
//! A *lease* is one server's promise to one client. It is live until it expires in true time, its
//! owner releases it or the service revokes it, even if the server has forgotten it. A *grant*
//! begins when a client's live leases reach the quorum. Grant ranks are dense, starting at 1.

use fencepost_language::program::{ClientId, LockId, Program, ServerId, ThreadId, Ticks};

use super::context::Moment;
use super::count::count;
use super::late_calls::LateCalls;
use super::layout::{
    At, Footprint, Layout, get, letter_name, of_lock, owner_of_letter, server_name, set,
};
use super::uses::Uses;
use super::{Property, PropertySet};
use crate::interpreter::observation::{ClearedBy, Observation};
use crate::next_state::{Owner, TickPart};

/// The leases and grant order of every lock.
#[derive(Clone, Debug, Default)]
pub(crate) struct Ledger {
    /// One per lock; empty if no checked property reads the ledger.
    locks: Vec<LockBook>,
    clients: u8,
    /// The client of each thread.
    clients_of: Vec<ClientId>,
}

#[derive(Clone, Debug)]
struct LockBook {
    quorum: u8,
    servers: u8,
    /// Whether leases are replicated, so that ending one ends it at all servers.
    joins: bool,
    /// Indexed by server, then client; `None` for clients that are never granted the lock.
    promises: Vec<Option<Promise>>,
    order: Option<Order>,
    /// The in-flight releases.
    late: LateCalls,
}

/// The slots of one lease.
#[derive(Clone, Debug)]
struct Promise {
    name: String,
    runs: At,
    /// The remaining ticks; 0 if unlimited or not live. No slot if leases never expire.
    left: Option<At>,
    /// Whether every lease expires, so that `runs` can be derived from `left`.
    has_an_end: bool,
}

/// Who acts under a grant.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Bearer {
    /// A client, under its latest.
    Client(ClientId),
    /// A message, under that of its client when it was sent.
    Letter(ThreadId),
}

/// The order in which clients were granted a lock.
#[derive(Clone, Debug)]
struct Order {
    /// The grant rank of each client that can be granted the lock and each message that can write
    /// guarded data: 1 for the oldest, 0 for none.
    ranks: Vec<(Bearer, At)>,
    /// Whether the highest rank is the latest grant. False once that grant has no bearer left.
    newest: At,
}

impl Ledger {
    /// Allocates the slots that the checked properties need.
    pub(crate) fn new(
        layout: &mut Layout,
        program: &Program,
        uses: &Uses,
        asked: PropertySet,
    ) -> Ledger {
        let clients_of = program.threads.iter().map(|thread| thread.client).collect();
        if !asked.iter().any(Property::reads_ledger) {
            return Ledger {
                clients_of,
                ..Ledger::default()
            };
        }
        let has_order = [
            Property::TokenOrder,
            Property::StaleOverwrite,
            Property::FalseRejection,
        ]
        .into_iter()
        .any(|property| asked.contains(property));
        let locks = (0..program.locks.len())
            .filter_map(|lock| LockId::try_from(lock).ok())
            .map(|lock| LockBook::new(layout, program, uses, lock, has_order))
            .collect();
        Ledger {
            locks,
            clients: count(program.clients.len()),
            clients_of,
        }
    }

    /// The grant that an observation begins: the client's live leases reach the quorum, or it
    /// reacquires the lock (`is_new`) while leases that the servers have forgotten are still live.
    pub(crate) fn begins(
        &self,
        memory: &[u16],
        seen: &Observation,
        is_new: bool,
    ) -> Option<(LockId, ClientId)> {
        let (lock, server, client) = self.may_begin(seen)?;
        let book = self.book(lock)?;
        let is_joined_to_nothing =
            matches!(seen, Observation::Joined { .. }) && self.running(memory, lock, client) == 0;
        let is_empty = matches!(seen, Observation::Granted { lease: Some(0), .. });
        if is_new && !is_empty && self.holds_quorum(memory, lock, client) {
            return Some((lock, client));
        }
        if is_joined_to_nothing || is_empty || self.runs(memory, lock, server, client) {
            return None;
        }
        (self.running(memory, lock, client) + 1 == book.quorum).then_some((lock, client))
    }

    /// The lock, the server and the client of an observation at which a grant can begin.
    fn may_begin(&self, seen: &Observation) -> Option<(LockId, ServerId, ClientId)> {
        match *seen {
            Observation::Granted {
                lock,
                server,
                client,
                ..
            }
            | Observation::Joined {
                lock,
                server,
                client,
            } => self.book(lock).map(|_| (lock, server, client)),
            _ => None,
        }
    }

    /// The grant that [`Ledger::begins`] can return in some state.
    pub(crate) fn could_begin(&self, seen: &Observation) -> Option<(LockId, ClientId)> {
        self.may_begin(seen).map(|(lock, _, client)| (lock, client))
    }

    pub(crate) fn runs(
        &self,
        memory: &[u16],
        lock: LockId,
        server: ServerId,
        client: ClientId,
    ) -> bool {
        self.promise(lock, server, client)
            .is_some_and(|promise| get(memory, promise.runs) == 1)
    }

    pub(crate) fn running(&self, memory: &[u16], lock: LockId, client: ClientId) -> u8 {
        count(
            self.promises_to(lock, client)
                .filter(|promise| get(memory, promise.runs) == 1)
                .count(),
        )
    }

    pub(crate) fn is_promised_to_another(
        &self,
        memory: &[u16],
        lock: LockId,
        server: ServerId,
        client: ClientId,
    ) -> bool {
        self.others(client)
            .any(|other| self.runs(memory, lock, server, other))
    }

    pub(crate) fn holds_quorum(&self, memory: &[u16], lock: LockId, client: ClientId) -> bool {
        self.book(lock)
            .is_some_and(|book| self.running(memory, lock, client) >= book.quorum)
    }

    /// The rank of a grant, from 1 for the oldest; 0 if it is under none.
    pub(crate) fn rank(&self, memory: &[u16], lock: LockId, bearer: Bearer) -> u16 {
        self.order(lock)
            .map_or(0, |order| order.rank(memory, bearer))
    }

    pub(crate) fn is_newest(&self, memory: &[u16], lock: LockId, bearer: Bearer) -> bool {
        self.order(lock)
            .is_some_and(|order| order.is_newest(memory, bearer))
    }

    pub(crate) fn bearer(&self, thread: ThreadId) -> Bearer {
        let client = self.clients_of.get(usize::from(thread));
        client.map_or(Bearer::Letter(thread), |client| Bearer::Client(*client))
    }

    /// Whether a call targets a superseded lease.
    pub(crate) fn is_late(&self, memory: &[u16], lock: LockId, thread: Option<ThreadId>) -> bool {
        let book = self.book(lock);
        book.is_some_and(|book| book.late.is_late(memory, thread))
    }

    pub(crate) fn can_be_late(&self, lock: LockId, thread: Option<ThreadId>) -> bool {
        let at = self.book(lock).and_then(|book| book.late.at(thread));
        at.is_some()
    }

    pub(crate) fn looks_at_call(
        &self,
        lock: LockId,
        thread: Option<ThreadId>,
        touched: &mut Footprint,
    ) {
        let at = self.book(lock).and_then(|book| book.late.at(thread));
        at.into_iter().for_each(|at| touched.read(at));
    }

    pub(crate) fn looks_at(
        &self,
        lock: LockId,
        server: ServerId,
        client: ClientId,
        touched: &mut Footprint,
    ) {
        self.promise(lock, server, client)
            .into_iter()
            .for_each(|promise| touched.read(promise.runs));
    }

    pub(crate) fn looks_at_all_of(&self, lock: LockId, client: ClientId, touched: &mut Footprint) {
        self.promises_to(lock, client)
            .for_each(|promise| touched.read(promise.runs));
    }

    pub(crate) fn looks_at_order(&self, lock: LockId, touched: &mut Footprint) {
        if let Some(order) = self.order(lock) {
            order.all().for_each(|rank| touched.read(rank));
            touched.read(order.newest);
        }
    }

    pub(crate) fn others(&self, client: ClientId) -> impl Iterator<Item = ClientId> + use<> {
        (0..self.clients).filter(move |other| *other != client)
    }

    pub(crate) fn record(&self, memory: &mut [u16], moment: &Moment<'_>) {
        match *moment.seen {
            Observation::Granted {
                lock,
                server,
                client,
                lease,
                thread,
            } => {
                if let Some(promise) = self.promise(lock, server, client) {
                    if lease != Some(0) && !self.is_promised(memory, lock, Some(server), client) {
                        self.locks[usize::from(lock)]
                            .late
                            .begins(memory, server, client, thread);
                    }
                    promise.begin(memory, lease);
                }
            }
            Observation::Joined {
                lock,
                server,
                client,
            } => self.join(memory, lock, server, client),
            Observation::Idle(client, lock) => {
                if let Some(order) = self.order(lock) {
                    order.remove(memory, Bearer::Client(client));
                }
            }
            Observation::Sent {
                letter,
                thread,
                operation,
                ..
            } => {
                for order in self.orders() {
                    let rank = order.rank(memory, self.bearer(thread));
                    order.put(memory, Bearer::Letter(letter), rank);
                }
                for (lock, server, client) in self.given_back_by(letter, operation) {
                    let is_promised = self.is_promised(memory, lock, server, client);
                    let late = &self.locks[usize::from(lock)].late;
                    late.sent(memory, letter, thread, is_promised);
                }
            }
            Observation::Gone(letter) => {
                for order in self.orders() {
                    order.remove(memory, Bearer::Letter(letter));
                }
                self.locks
                    .iter()
                    .for_each(|book| book.late.gone(memory, letter));
            }
            Observation::Doubled { letter, copy } => {
                self.locks
                    .iter()
                    .for_each(|book| book.late.doubled(memory, letter, copy));
                for order in self.orders() {
                    let rank = order.rank(memory, Bearer::Letter(letter));
                    order.put(memory, Bearer::Letter(copy), rank);
                }
            }
            Observation::Renumbered { from, to } => {
                self.locks
                    .iter()
                    .for_each(|book| book.late.renumbered(memory, from, to));
                for order in self.orders() {
                    let rank = order.rank(memory, Bearer::Letter(from));
                    order.put(memory, Bearer::Letter(to), rank);
                    order.put(memory, Bearer::Letter(from), 0);
                }
            }
            Observation::Ticked => self.all_promises().for_each(|promise| promise.tick(memory)),
            _ => {
                if let Some((lock, server, client, thread)) = ended(moment.seen)
                    && !self.is_late(memory, lock, thread)
                {
                    self.ended_by(lock, Some(server), client)
                        .for_each(|promise| promise.end(memory));
                }
            }
        }
        if let Some((lock, client)) = moment.grant
            && let Some(order) = self.order(lock)
        {
            order.append(memory, client);
        }
    }

    pub(crate) fn touches(&self, moment: &Moment<'_>, touched: &mut Footprint) {
        match *moment.seen {
            Observation::Granted {
                lock,
                server,
                client,
                ..
            } => {
                if let Some(promise) = self.promise(lock, server, client) {
                    promise.changes(touched);
                    self.touches_calls(lock, server, client, touched);
                }
            }
            Observation::Joined {
                lock,
                server,
                client,
            } => {
                self.promises_to(lock, client)
                    .for_each(|promise| promise.is_copied(touched));
                self.promise(lock, server, client)
                    .into_iter()
                    .for_each(|promise| promise.changes(touched));
            }
            Observation::Idle(_, lock) => {
                self.order(lock)
                    .into_iter()
                    .for_each(|order| order.changes(touched));
            }
            Observation::Sent {
                letter,
                thread,
                operation,
                ..
            } => {
                for (lock, server, client) in self.given_back_by(letter, operation) {
                    self.ended_by(lock, server, client)
                        .for_each(|promise| touched.read(promise.runs));
                    let late = &self.locks[usize::from(lock)].late;
                    let at = late.at(Some(letter));
                    at.into_iter().for_each(|at| touched.write(at));
                    let of_sender = late.at(Some(thread));
                    of_sender.into_iter().for_each(|at| touched.read(at));
                }
                for order in self.orders() {
                    if let Some(at) = order.at(Bearer::Letter(letter)) {
                        order
                            .at(self.bearer(thread))
                            .into_iter()
                            .for_each(|rank| touched.read(rank));
                        touched.write(at);
                    }
                }
            }
            Observation::Gone(letter) => {
                for order in self.orders() {
                    if order.at(Bearer::Letter(letter)).is_some() {
                        order.changes(touched);
                    }
                }
                let all = self.locks.iter();
                all.filter_map(|book| book.late.at(Some(letter)))
                    .for_each(|at| touched.write(at));
            }
            Observation::Doubled {
                letter: from,
                copy: to,
            }
            | Observation::Renumbered { from, to } => {
                for order in self.orders() {
                    for letter in [from, to] {
                        let at = order.at(Bearer::Letter(letter));
                        at.into_iter().for_each(|at| touched.change(at));
                    }
                }
                for book in &self.locks {
                    let all = [from, to].into_iter();
                    all.filter_map(|letter| book.late.at(Some(letter)))
                        .for_each(|at| touched.change(at));
                }
            }
            Observation::Ticked => self
                .all_promises()
                .for_each(|promise| promise.ticks(touched)),
            _ => {
                if let Some((lock, server, client, thread)) = ended(moment.seen) {
                    self.looks_at_call(lock, thread, touched);
                    let can_be_late = self.can_be_late(lock, thread);
                    for promise in self.ended_by(lock, Some(server), client) {
                        match can_be_late {
                            true => promise.changes(touched),
                            false => promise.is_set(touched),
                        }
                    }
                }
            }
        }
        if let Some((lock, client)) = moment.grant {
            self.looks_at_all_of(lock, client, touched);
            self.order(lock)
                .into_iter()
                .for_each(|order| order.changes(touched));
        }
    }

    /// Copies the client's longest live lease, if any, to a server.
    fn join(&self, memory: &mut [u16], lock: LockId, server: ServerId, client: ClientId) {
        let lefts = self
            .promises_to(lock, client)
            .filter_map(|promise| promise.lease(memory));
        let last = lefts.reduce(later);
        if let (Some(lease), Some(promise)) = (last, self.promise(lock, server, client)) {
            promise.begin(memory, lease);
        }
    }

    /// Whether a client has a lease that this server could end.
    fn is_promised(
        &self,
        memory: &[u16],
        lock: LockId,
        server: Option<ServerId>,
        client: ClientId,
    ) -> bool {
        self.ended_by(lock, server, client)
            .any(|promise| get(memory, promise.runs) == 1)
    }

    /// The leases that a message for this operation can release.
    fn given_back_by(
        &self,
        letter: ThreadId,
        operation: u8,
    ) -> impl Iterator<Item = (LockId, Option<ServerId>, ClientId)> {
        let locks = (0..).zip(&self.locks);
        locks.filter_map(move |(lock, book)| {
            let (server, client) = book.late.means(letter, operation)?;
            Some((lock, server, client))
        })
    }

    fn touches_calls(
        &self,
        lock: LockId,
        server: ServerId,
        client: ClientId,
        touched: &mut Footprint,
    ) {
        let late = &self.locks[usize::from(lock)].late;
        if late.touches(server, client, touched) {
            self.ended_by(lock, Some(server), client)
                .for_each(|promise| touched.read(promise.runs));
        }
    }

    /// The leases that a release at this server (`None`: any) ends.
    fn ended_by(
        &self,
        lock: LockId,
        server: Option<ServerId>,
        client: ClientId,
    ) -> impl Iterator<Item = &Promise> {
        let all = self.book(lock).is_some_and(|book| book.joins);
        let servers = self.book(lock).map_or(0, |book| book.servers);
        (0..servers)
            .filter(move |other| all || server.is_none_or(|server| *other == server))
            .filter_map(move |server| self.promise(lock, server, client))
    }

    /// One tick part per lease that can expire.
    pub(crate) fn parts(&self) -> Vec<TickPart> {
        let part = |promise: &Promise| {
            let slots = vec![promise.runs, promise.left?];
            Some(TickPart {
                label: promise.name.clone(),
                slots,
            })
        };
        self.all_promises().filter_map(part).collect()
    }

    /// Pairs `(runs, left)` where `runs` is 1 exactly if `left` is non-zero.
    pub(crate) fn derived(&self) -> Vec<(At, At)> {
        let pair =
            |promise: &Promise| Some((promise.runs, promise.left.filter(|_| promise.has_an_end)?));
        self.all_promises().filter_map(pair).collect()
    }

    /// The `runs` and `left` slots of a lease.
    pub(crate) fn place(
        &self,
        lock: LockId,
        server: ServerId,
        client: ClientId,
    ) -> Option<(At, Option<At>)> {
        self.promise(lock, server, client)
            .map(|promise| (promise.runs, promise.left))
    }

    fn book(&self, lock: LockId) -> Option<&LockBook> {
        self.locks.get(usize::from(lock))
    }

    fn orders(&self) -> impl Iterator<Item = &Order> {
        self.locks.iter().filter_map(|book| book.order.as_ref())
    }

    fn order(&self, lock: LockId) -> Option<&Order> {
        self.book(lock)?.order.as_ref()
    }

    fn promise(&self, lock: LockId, server: ServerId, client: ClientId) -> Option<&Promise> {
        let at = usize::from(server) * usize::from(self.clients) + usize::from(client);
        self.book(lock)?.promises.get(at)?.as_ref()
    }

    fn promises_to(&self, lock: LockId, client: ClientId) -> impl Iterator<Item = &Promise> {
        let promises = self.book(lock).map_or(&[][..], |book| &book.promises);
        promises
            .iter()
            .skip(usize::from(client))
            .step_by(usize::from(self.clients).max(1))
            .flatten()
    }

    fn all_promises(&self) -> impl Iterator<Item = &Promise> {
        self.locks.iter().flat_map(|book| &book.promises).flatten()
    }
}

/// The lease that an observation releases or revokes, with the call, which may still be late.
fn ended(seen: &Observation) -> Option<(LockId, ServerId, ClientId, Option<ThreadId>)> {
    match *seen {
        Observation::GivenBack {
            lock,
            server,
            client,
            thread,
        } => Some((lock, server, client, Some(thread))),
        Observation::Cleared {
            lock,
            server,
            client,
            by: ClearedBy::Contract,
            ..
        } => Some((lock, server, client, None)),
        Observation::Cleared {
            lock,
            server,
            client,
            by: ClearedBy::Client(by),
            thread,
        } if by == client => Some((lock, server, client, thread)),
        _ => None,
    }
}

impl LockBook {
    fn new(
        layout: &mut Layout,
        program: &Program,
        uses: &Uses,
        id: LockId,
        has_order: bool,
    ) -> LockBook {
        let lock = &program.locks[usize::from(id)];
        let servers = if lock.shared {
            1
        } else {
            program.services[usize::from(lock.service)].servers
        };
        let clients = 0..count(program.clients.len());
        let clients: Vec<_> = clients
            .map(|client| uses.can_be_granted(client, id).then_some(client))
            .collect();
        let promises = (0..servers)
            .flat_map(|server| {
                clients
                    .iter()
                    .map(move |client| Some((id, server, (*client)?)))
            })
            .map(|promise| Some(Promise::new(layout, program, uses, promise?)))
            .collect();
        let order = has_order.then(|| Order::new(layout, program, uses, id, &clients));
        LockBook {
            quorum: lock.quorum.max(1),
            servers,
            joins: uses.joins(id),
            promises,
            order,
            late: LateCalls::new(layout, program, uses, id),
        }
    }
}

impl Promise {
    fn new(
        layout: &mut Layout,
        program: &Program,
        uses: &Uses,
        (lock, server, client): (LockId, ServerId, ClientId),
    ) -> Promise {
        let of = &program.locks[usize::from(lock)];
        let owner = if of.shared {
            Owner::Client(client)
        } else {
            Owner::ServerOfClient(of.service, server, client)
        };
        let name = format!(
            "promise{} {} to {}",
            of_lock(program, lock),
            server_name(program, lock, server),
            program.clients[usize::from(client)].name
        );
        let longest = uses.longest_promise(program, lock);
        Promise {
            runs: layout.plain(name.clone(), 1, owner),
            left: (longest > 0).then(|| layout.plain(format!("{name}: left"), longest, owner)),
            has_an_end: of.longest.is_some(),
            name,
        }
    }

    /// Starts or extends the lease, never shortening it. A length of 0 has no effect.
    fn begin(&self, memory: &mut [u16], lease: Option<Ticks>) {
        if lease == Some(0) {
            return;
        }
        let lease = self.lease(memory).map_or(lease, |old| later(old, lease));
        set(memory, self.runs, 1);
        if let Some(left) = self.left {
            set(memory, left, lease.unwrap_or(0));
        }
    }

    fn end(&self, memory: &mut [u16]) {
        set(memory, self.runs, 0);
        self.left.into_iter().for_each(|left| set(memory, left, 0));
    }

    fn tick(&self, memory: &mut [u16]) {
        if let Some(left) = self.left {
            tick(memory, self.runs, left);
        }
    }

    /// The remaining ticks: `Some(None)` if unlimited, `None` if not live.
    fn lease(&self, memory: &[u16]) -> Option<Option<Ticks>> {
        let left = self.left.map_or(0, |left| get(memory, left));
        (get(memory, self.runs) == 1).then_some((left > 0).then_some(left))
    }

    fn changes(&self, touched: &mut Footprint) {
        touched.change(self.runs);
        self.left.into_iter().for_each(|left| touched.change(left));
    }

    fn is_set(&self, touched: &mut Footprint) {
        touched.write(self.runs);
        self.left.into_iter().for_each(|left| touched.write(left));
    }

    fn is_copied(&self, touched: &mut Footprint) {
        touched.read(self.runs);
        self.left.into_iter().for_each(|left| touched.read(left));
    }

    fn ticks(&self, touched: &mut Footprint) {
        if self.left.is_some() {
            self.changes(touched);
        }
    }
}

pub(crate) fn tick(memory: &mut [u16], runs: At, left: At) {
    match get(memory, left) {
        0 => {}
        1 => {
            set(memory, runs, 0);
            set(memory, left, 0);
        }
        ticks => set(memory, left, ticks - 1),
    }
}

/// The later of two expiries; `None` is unlimited.
fn later(one: Option<Ticks>, other: Option<Ticks>) -> Option<Ticks> {
    Some(one?.max(other?))
}

impl Order {
    fn new(
        layout: &mut Layout,
        program: &Program,
        uses: &Uses,
        lock: LockId,
        clients: &[Option<ClientId>],
    ) -> Order {
        let of = of_lock(program, lock);
        let guarded = (0..count(program.data.len()))
            .filter(|data| program.data[usize::from(*data)].guard == Some(lock));
        let guarded: Vec<_> = guarded.collect();
        let links = program.network.links.iter();
        let writing: Vec<_> = links
            .filter(|link| guarded.iter().any(|data| uses.can_touch(link, *data, true)))
            .collect();
        let letters = writing.iter().map(|link| usize::from(link.room));
        let most = count(clients.iter().flatten().count() + letters.sum::<usize>());
        let mut ranks = Vec::new();
        for client in clients.iter().flatten() {
            let name = &program.clients[usize::from(*client)].name;
            let name = format!("{name}: order of its grant{of}");
            let at = layout.plain(name, most.into(), Owner::Client(*client));
            ranks.push((Bearer::Client(*client), at));
        }
        for link in writing {
            for letter in link.letters() {
                let name = letter_name(program, link, letter);
                let name = format!("{name}: order of its grant{of}");
                let at = layout.plain(name, most.into(), owner_of_letter(program, link));
                ranks.push((Bearer::Letter(letter), at));
            }
        }
        let newest = layout.plain(format!("newest grant{of} stands"), 1, Owner::World);
        Order { ranks, newest }
    }

    fn all(&self) -> impl Iterator<Item = At> {
        self.ranks.iter().map(|(_, at)| *at)
    }

    fn at(&self, bearer: Bearer) -> Option<At> {
        let known = self.ranks.iter().find(|(other, _)| *other == bearer);
        known.map(|(_, at)| *at)
    }

    fn rank(&self, memory: &[u16], bearer: Bearer) -> u16 {
        self.at(bearer).map_or(0, |rank| get(memory, rank))
    }

    fn put(&self, memory: &mut [u16], bearer: Bearer, rank: u16) {
        let at = self.at(bearer);
        at.into_iter().for_each(|at| set(memory, at, rank));
    }

    fn is_newest(&self, memory: &[u16], bearer: Bearer) -> bool {
        let rank = self.rank(memory, bearer);
        let is_highest = self.all().all(|other| get(memory, other) <= rank);
        rank > 0 && is_highest && get(memory, self.newest) == 1
    }

    /// The client's grant is the newest from now on.
    fn append(&self, memory: &mut [u16], client: ClientId) {
        self.remove(memory, Bearer::Client(client));
        let ranks = self.all().map(|rank| get(memory, rank));
        let highest = ranks.max().unwrap_or(0);
        self.put(memory, Bearer::Client(client), highest + 1);
        set(memory, self.newest, 1);
    }

    /// Removes a bearer, and closes the gap if it was the last of its rank.
    fn remove(&self, memory: &mut [u16], bearer: Bearer) {
        let own = self.rank(memory, bearer);
        if own == 0 {
            return;
        }
        let was_newest = self.is_newest(memory, bearer);
        self.put(memory, bearer, 0);
        if self.all().any(|rank| get(memory, rank) == own) {
            return;
        }
        if was_newest {
            set(memory, self.newest, 0);
        }
        for rank in self.all() {
            let other = get(memory, rank);
            set(memory, rank, other - u16::from(other > own));
        }
    }

    fn changes(&self, touched: &mut Footprint) {
        self.all().for_each(|rank| touched.change(rank));
        touched.change(self.newest);
    }
}
