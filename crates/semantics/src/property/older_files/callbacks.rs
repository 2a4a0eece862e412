//! The releases of [callbacks](fencepost_language::analysis::older_files::callbacks) that may be meant for an earlier grant.
//!
//! A release is suspect if a grant has begun since its notice was sent, or if its client goes on acting as holder.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use fencepost_document::collections::IntoTree;
use fencepost_language::analysis::older_files::callbacks::announces_grant;
use fencepost_language::program::guesses::Callback;
use fencepost_language::program::site::Site;
use fencepost_language::program::{ClientId, LockId, Machine, Program, ThreadId};

use crate::interpreter::observation::{ClearedBy, Observation};
use crate::interpreter::signal::Signal;
use crate::property::basis::{Allocate, Store, Term};
use crate::property::layout::{SlotIndex, of_lock};
use crate::property::release_tags::ReleaseTags;
use crate::property::{CheckSet, Property, Uses};
use crate::slots::Owner;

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
    /// Which requests are suspect.
    suspect: ReleaseTags,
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
        asked.contains(Property::ForeignRelease)
            && !program.annotations().guesses.callbacks.is_empty()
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
        Callbacks {
            all: all.into_map(),
        }
    }

    /// Whether an observation is a suspect release that clears its own client's grant.
    pub fn is_late<S: Store + ?Sized>(&self, store: &S, seen: &Observation) -> S::Term {
        let Observation::Cleared {
            lock,
            client,
            by: ClearedBy::Client(_),
            thread: Some(id),
            ..
        } = *seen
        else {
            return Term::number(0);
        };
        self.all
            .get(&(client, lock))
            .map_or(Term::number(0), |it| it.suspect.of(store, id))
    }

    /// Records that a grant begins.
    pub fn begin_grant<S: Store + ?Sized>(&self, store: &mut S, client: ClientId, lock: LockId) {
        let Some(own) = self.all.get(&(client, lock)) else {
            return;
        };
        for queue in own.queues.values() {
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
                Observation::Crashed(Machine::Node(node))
                | Observation::Restarted(Machine::Node(node))
                    if node == own.node =>
                {
                    for slot in own
                        .queues
                        .values()
                        .flat_map(|it| &it.slots)
                        .chain([&own.suspect.current])
                    {
                        store.set(*slot, Term::number(0));
                    }
                }
                _ => own.suspect.record(store, seen),
            }
        }
    }

    /// Records a signal. `believes` says whether a client acts as holder.
    pub fn signal<S: Store + ?Sized>(
        &self,
        store: &mut S,
        signal: &Signal,
        believes: impl Fn(&S, ClientId, LockId) -> S::Term,
        is_in_section: impl Fn(&S, ClientId, LockId) -> S::Term,
    ) {
        for (&(client, lock), own) in &self.all {
            match *signal {
                Signal::CallbackReleases(by, site) if (by, site.2) == (client, lock) => {
                    let callback = &own.sites[&site];
                    let is_in_use = match callback.ignores_hold {
                        true => believes(store, client, lock),
                        false if callback.interrupts_work => is_in_section(store, client, lock),
                        false => Term::number(0),
                    };
                    let queues = callback.notices.iter().filter_map(|it| own.queues.get(it));
                    let is_late = queues.map(|it| store.get(it.slots[0]).is(EARLIER));
                    let is_late = is_late.fold(is_in_use, Term::or);
                    store.set(own.suspect.current, is_late);
                }
                Signal::CallEnds(call) if own.threads.contains(&call.thread) => {
                    store.set(own.suspect.current, Term::number(0));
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
        let mut sites = program.annotations().guesses.callbacks.clone();
        sites.retain(|site, _| site.2 == lock && program.codes_of(client).any(|it| it == site.0));
        if sites.is_empty() {
            return None;
        }
        let known = &program.clients[usize::from(client)];
        let notices: BTreeSet<u8> = sites
            .values()
            .flat_map(|it| &it.notices)
            .copied()
            .into_set();
        let queues = notices
            .into_iter()
            .filter_map(|it| Some((it, Queue::new(program, (client, lock), it, allocate)?)))
            .into_map();
        Some(Releases {
            node: known.node,
            threads: known.threads.clone(),
            sites,
            queues,
            suspect: ReleaseTags::new(
                program,
                uses,
                (client, lock),
                ("suspect release", 1),
                allocate,
            ),
        })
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
