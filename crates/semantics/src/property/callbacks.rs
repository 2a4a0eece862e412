//! Ghost state: the releases of [callbacks](fencepost_language::analysis::callbacks) that may be meant for an earlier
//! grant. If one frees the lock, `foreign-release` is *unknown*.
//!
//! A release is suspect if a grant has begun since its notice was sent, or if its client goes on acting as holder.
//! Like the [bases](super::basis), this has no branches, so it also yields its read and write sets and its Promela.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use fencepost_language::analysis::callbacks::{Callback, announces_grant};
use fencepost_language::analysis::missing_annotations::Site;
use fencepost_language::program::{ClientId, LockId, Machine, Program, ThreadId};

use super::basis::{Allocate, Store, Term};
use super::layout::{SlotIndex, message_name, message_owner, of_lock};
use super::{CheckSet, Property, Sections, Uses};
use crate::interpreter::observation::{ClearedBy, Observation};
use crate::interpreter::signal::Signal;
use crate::next_state::Owner;

/// The grant that a notice is about.
const NO_NOTICE: u16 = 0;
const EARLIER: u16 = 1;
const NEWEST: u16 = 2;
const NEXT: u16 = 3;

/// The callbacks of each client, for each lock that they release.
#[derive(Clone, Debug, Default)]
pub struct Callbacks {
    all: BTreeMap<(ClientId, LockId), Releases>,
}

#[derive(Clone, Debug)]
struct Releases {
    node: u8,
    threads: Range<ThreadId>,
    sites: BTreeMap<Site, Callback>,
    queues: BTreeMap<u8, Queue>,
    /// Whether the request that the client is issuing is suspect.
    call: SlotIndex,
    /// The same for each of its messages that can release the lock.
    messages: BTreeMap<ThreadId, SlotIndex>,
}

/// The notices of one name.
#[derive(Clone, Debug)]
struct Queue {
    /// The notice that was taken last, and then those that wait, oldest first.
    slots: Vec<SlotIndex>,
    /// [`NEWEST`] or [`NEXT`].
    sent_as: u16,
    /// A handler acts on a notice at once, but a thread that has awaited it can miss further grants.
    has_handler: bool,
}

impl Callbacks {
    /// Whether the asked properties need this ghost state, and the beliefs that it reads.
    pub fn are_tracked(program: &Program, asked: CheckSet) -> bool {
        asked.contains(Property::ForeignRelease) && !program.annotations().callbacks.is_empty()
    }

    /// Allocates the slots. They are all 0 initially.
    pub fn new(
        program: &Program,
        uses: &Uses<'_>,
        asked: CheckSet,
        allocate: &mut Allocate<'_>,
    ) -> Callbacks {
        let clients = (0..)
            .take(program.clients.len())
            .filter(|_| Callbacks::are_tracked(program, asked));
        let pairs =
            clients.flat_map(|it| (0..).take(program.locks.len()).map(move |lock| (it, lock)));
        let all = pairs.filter_map(|it| Some((it, Releases::new(program, uses, it, allocate)?)));
        Callbacks { all: all.collect() }
    }

    /// Whether an observation is a suspect release that clears its own client's grant.
    pub fn is_suspect<S: Store + ?Sized>(&self, store: &S, seen: &Observation) -> S::Term {
        let slot = match *seen {
            Observation::Cleared {
                lock,
                client,
                by: ClearedBy::Client(_),
                thread: Some(id),
                ..
            } => self.all.get(&(client, lock)).and_then(|it| it.slot(id)),
            _ => None,
        };
        slot.map_or(Term::number(0), |it| store.get(it))
    }

    /// Records that a grant begins.
    pub fn begin_grant<S: Store + ?Sized>(&self, store: &mut S, client: ClientId, lock: LockId) {
        let own = self.all.get(&(client, lock)).into_iter();
        for queue in own.flat_map(|it| it.queues.values()) {
            for &slot in &queue.slots[queue.has_handler.into()..] {
                let aged = store
                    .get(slot)
                    .is(NEXT)
                    .choose(Term::number(NEWEST), Term::number(EARLIER));
                store.set(
                    slot,
                    store
                        .get(slot)
                        .is(NO_NOTICE)
                        .choose(Term::number(NO_NOTICE), aged),
                );
            }
        }
    }

    /// Records an observation, after it has been checked.
    pub fn record<S: Store + ?Sized>(&self, store: &mut S, seen: &Observation) {
        for (&(client, _), own) in &self.all {
            let queue = |to, notice| {
                own.queues
                    .get(&notice)
                    .into_iter()
                    .filter(move |_| to == client)
            };
            match *seen {
                Observation::Notified(to, notice) => {
                    queue(to, notice).for_each(|it| it.push(store));
                }
                Observation::TookNotice(to, notice) => {
                    queue(to, notice).for_each(|it| it.pop(store));
                }
                Observation::Sent {
                    thread: from,
                    letter: to,
                    ..
                }
                | Observation::Doubled {
                    letter: from,
                    copy: to,
                } => own.copy(store, Some(from), to),
                Observation::Renumbered { from, to } => {
                    own.copy(store, Some(from), to);
                    own.copy(store, None, from);
                }
                Observation::Gone(message) => own.copy(store, None, message),
                Observation::Crashed(Machine::Node(node))
                | Observation::Restarted(Machine::Node(node))
                    if node == own.node =>
                {
                    for slot in own
                        .queues
                        .values()
                        .flat_map(|it| &it.slots)
                        .chain([&own.call])
                    {
                        store.set(*slot, Term::number(0));
                    }
                }
                _ => {}
            }
        }
    }

    /// Records a signal. `believes` says whether a client acts as holder.
    pub fn signal<S: Store + ?Sized>(
        &self,
        store: &mut S,
        signal: &Signal,
        sections: &Sections,
        believes: impl Fn(&mut S, ClientId, LockId) -> S::Term,
    ) {
        for (&(client, lock), own) in &self.all {
            match *signal {
                Signal::CallbackReleases(by, site) if (by, site.2) == (client, lock) => {
                    let callback = &own.sites[&site];
                    let is_in_use = match callback.ignores_hold {
                        true => believes(store, client, lock),
                        false if callback.interrupts_work => sections.is_open(store, client, lock),
                        false => Term::number(0),
                    };
                    let queues = callback.notices.iter().filter_map(|it| own.queues.get(it));
                    let is_late = queues.map(|it| store.get(it.slots[0]).is(EARLIER));
                    store.set(own.call, is_late.fold(is_in_use, Term::or));
                }
                Signal::CallEnds(call) if own.threads.contains(&call.thread) => {
                    store.set(own.call, Term::number(0));
                }
                _ => {}
            }
        }
    }
}

impl Releases {
    /// `None` if the client has no callback for the lock.
    fn new(
        program: &Program,
        uses: &Uses<'_>,
        (client, lock): (ClientId, LockId),
        allocate: &mut Allocate<'_>,
    ) -> Option<Releases> {
        let mut sites = program.annotations().callbacks.clone();
        sites.retain(|site, _| site.2 == lock && program.codes_of(client).any(|it| it == site.0));
        if sites.is_empty() {
            return None;
        }
        let (known, of) = (
            &program.clients[usize::from(client)],
            of_lock(program, lock),
        );
        let notices: BTreeSet<u8> = sites.values().flat_map(|it| &it.notices).copied().collect();
        let queues = notices
            .into_iter()
            .filter_map(|it| Some((it, Queue::new(program, (client, lock), it, allocate)?)))
            .collect();
        let mut messages = BTreeMap::new();
        for link in &program.network.links {
            if known.threads.contains(&link.from.thread)
                && !uses.clearing_by(link.service, lock).is_empty()
            {
                for id in link.letters() {
                    let name = format!("{}: suspect release{of}", message_name(program, link, id));
                    messages.insert(id, allocate(name, 1, message_owner(program, link)));
                }
            }
        }
        Some(Releases {
            node: known.node,
            threads: known.threads.clone(),
            sites,
            queues,
            call: allocate(
                format!("{}: suspect release{of}", known.name),
                1,
                Owner::Client(client),
            ),
            messages,
        })
    }

    /// The slot for the request of a thread or message.
    fn slot(&self, id: ThreadId) -> Option<SlotIndex> {
        let own = self.threads.contains(&id).then_some(self.call);
        own.or_else(|| self.messages.get(&id).copied())
    }

    fn copy<S: Store + ?Sized>(&self, store: &mut S, from: Option<ThreadId>, message: ThreadId) {
        if let Some(to) = self.messages.get(&message) {
            let from = from.and_then(|it| self.slot(it));
            store.set(*to, from.map_or(Term::number(0), |it| store.get(it)));
        }
    }
}

impl Queue {
    /// `None` if the handler itself ignores the notices of earlier sessions.
    fn new(
        program: &Program,
        (client, lock): (ClientId, LockId),
        notice: u8,
        allocate: &mut Allocate<'_>,
    ) -> Option<Queue> {
        let queue = Some(program.notice_queue(client, notice)).filter(|it| it.session.is_none())?;
        let (known, of) = (
            &program.clients[usize::from(client)],
            of_lock(program, lock),
        );
        let name = &program.notices[usize::from(notice)].name;
        let slots = (0..=queue.places.len()).map(|at| {
            allocate(
                format!("{}: grant{of} of notice {name} ({at})", known.name),
                NEXT,
                Owner::Client(client),
            )
        });
        let mut handlers = program.kinds[usize::from(known.kind)].handlers.iter();
        Some(Queue {
            slots: slots.collect(),
            sent_as: if announces_grant(program, notice, lock) {
                NEXT
            } else {
                NEWEST
            },
            has_handler: handlers.any(|it| it.notice == notice),
        })
    }

    fn push<S: Store + ?Sized>(&self, store: &mut S) {
        let waiting = &self.slots[1..];
        for (at, &slot) in waiting.iter().enumerate().rev() {
            let follows_last = waiting[..at]
                .last()
                .map_or(Term::number(1), |it| store.get(*it).is(NO_NOTICE).is(0));
            let is_first_free = store.get(slot).is(NO_NOTICE).and(follows_last);
            store.set(
                slot,
                is_first_free.choose(Term::number(self.sent_as), store.get(slot)),
            );
        }
    }

    fn pop<S: Store + ?Sized>(&self, store: &mut S) {
        for (at, &slot) in self.slots.iter().enumerate() {
            let next = self.slots.get(at + 1);
            store.set(
                slot,
                next.map_or(Term::number(NO_NOTICE), |it| store.get(*it)),
            );
        }
    }
}
