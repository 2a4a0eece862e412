//! Ghost state: the releases of [callbacks](fencepost_language::analysis::callbacks) that may be meant for an earlier
//! grant. If one frees the lock, `foreign-release` is *unknown*.
//!
//! A release is suspect if a grant has begun since its notice was sent, or if its client goes on acting as holder.
//! A thread under no grant is trusted only with its client's first grant, or with one that the contender has dropped.
//! Like the [bases](super::basis), this has no branches, so it also yields its read and write sets and its Promela.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use fencepost_language::analysis::callbacks::{Callback, announces_grant};
use fencepost_language::analysis::missing_annotations::Site;
use fencepost_language::program::{ClientId, Instruction, LockId, Machine, Program, ThreadId};

use super::basis::{Allocate, Store, Term};
use super::layout::{SlotIndex, message_name, message_owner, of_lock};
use super::{CheckSet, Property, Sections, Uses};
use crate::interpreter::cutoff::Cutoff;
use crate::interpreter::observation::{ClearedBy, Observation};
use crate::interpreter::signal::{Agent, Signal};
use crate::next_state::Owner;

/// The grant that a notice is about.
const NO_NOTICE: u16 = 0;
const EARLIER: u16 = 1;
const NEWEST: u16 = 2;
const NEXT: u16 = 3;

/// The state of a client's newest grant.
const NO_GRANT: u16 = 0;
const FIRST: u16 = 1;
const IN_USE: u16 = 2;
const DROPPED: u16 = 3;

/// Why a release is suspect; 0 if it is not.
const UNCLEAR: u16 = 1;
const LATE: u16 = 2;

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
    /// The state of the newest grant, if a callback lacks a grant of its own.
    newest: Option<SlotIndex>,
    /// The only thread that asks for the lock, unless it nests its holds. Its `drop` ends the use of a grant.
    contender: Option<Agent>,
    /// Why the request that the client is issuing is suspect.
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

    /// Whether an observation raises each cutoff: it is a suspect release that clears its own client's grant.
    pub fn cutoffs<S: Store + ?Sized>(
        &self,
        store: &S,
        seen: &Observation,
    ) -> [(Cutoff, S::Term); 2] {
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
        let is = |why| slot.map_or(Term::number(0), |it| store.get(it).is(why));
        [
            (Cutoff::LateCallback, is(LATE)),
            (Cutoff::ReleaseWithoutGrant, is(UNCLEAR)),
        ]
    }

    /// Records that a grant begins.
    pub fn begin_grant<S: Store + ?Sized>(&self, store: &mut S, client: ClientId, lock: LockId) {
        let Some(own) = self.all.get(&(client, lock)) else {
            return;
        };
        if let Some(slot) = own.newest {
            let is_first = store.get(slot).is(NO_GRANT);
            store.set(
                slot,
                is_first.choose(Term::number(FIRST), Term::number(IN_USE)),
            );
        }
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
                        false if callback.interrupts_work => {
                            sections.is_open(store, (client, lock), Cutoff::EndedHold)
                        }
                        false => Term::number(0),
                    };
                    let queues = callback.notices.iter().filter_map(|it| own.queues.get(it));
                    let is_late = queues.map(|it| store.get(it.slots[0]).is(EARLIER));
                    let is_late = is_late.fold(is_in_use, Term::or);
                    let newest = own.newest.filter(|_| callback.lacks_grant);
                    let is_unclear = newest.map_or(Term::number(0), |it| store.get(it).is(IN_USE));
                    let otherwise = is_unclear.choose(Term::number(UNCLEAR), Term::number(0));
                    let late = if callback.stops_contenders {
                        UNCLEAR
                    } else {
                        LATE
                    };
                    store.set(own.call, is_late.choose(Term::number(late), otherwise));
                }
                Signal::Drops(agent, it) if (Some(agent), it) == (own.contender, lock) => {
                    own.change_newest(store, FIRST, DROPPED);
                    own.change_newest(store, IN_USE, DROPPED);
                }
                Signal::TakesGrant(agent, it) if (Some(agent), it) == (own.contender, lock) => {
                    own.change_newest(store, DROPPED, IN_USE);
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
                    messages.insert(id, allocate(name, LATE, message_owner(program, link)));
                }
            }
        }
        let newest = sites.values().any(|it| it.lacks_grant).then(|| {
            let name = format!("{}: use of its newest grant{of}", known.name);
            allocate(name, DROPPED, Owner::Client(client))
        });
        let contender = known.threads.clone().find(|it| {
            program
                .thread_code(*it)
                .lines
                .contains(&Instruction::Want(lock))
                && program.contender(*it, lock).is_none()
        });
        Some(Releases {
            newest,
            contender: contender.map(Agent::Thread),
            node: known.node,
            threads: known.threads.clone(),
            sites,
            queues,
            call: allocate(
                format!("{}: suspect release{of}", known.name),
                LATE,
                Owner::Client(client),
            ),
            messages,
        })
    }

    fn change_newest<S: Store + ?Sized>(&self, store: &mut S, from: u16, to: u16) {
        if let Some(slot) = self.newest {
            store.set(
                slot,
                store
                    .get(slot)
                    .is(from)
                    .choose(Term::number(to), store.get(slot)),
            );
        }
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
