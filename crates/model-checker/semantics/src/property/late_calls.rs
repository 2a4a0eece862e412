//! Ghost state: which lease each in-flight release is meant for.
//!
//! A release targets the lease that its client has, or has requested. It is *late* if it arrives
//! after the client has acquired a newer lease. The checker then does not count it as the client's release of that newer lease.
//!
//! *Ghost state* is what the checker remembers about an execution, in the numbered *slots* of `memory`. A *link* is the connection
//! from one sender to one server, and each position on it has a `ThreadId` for the message there. Only the messages of links on which
//! a release can be late have slots. A slot holds one of the four constants below.

use fencepost_language::program::{
    ClientId, IdRange, Instruction, Link, LockId, Program, ServerId, ThreadId,
};

use super::layout::{Footprint, Layout, SlotIndex, get, message_name, message_owner, of_lock, set};
use super::uses::Uses;

/// No message, or not a release.
const NONE: u16 = 0;
/// The release was sent without a lease, to cancel a request. It targets the client's next lease, until the client executes `want` again.
const NEXT: u16 = 1;
/// Targets the current or most recent lease.
const THIS: u16 = 2;
/// Targets a superseded lease.
const EARLIER: u16 = 3;

/// The in-flight releases of one lock.
#[derive(Clone, Debug, Default)]
pub(super) struct LateCalls {
    calls: Vec<Call>,
    /// Whether leases are replicated, and so begin and end at all servers together.
    joins: bool,
}

/// A message that can release the lock.
#[derive(Clone, Debug)]
struct Call {
    message: ThreadId,
    client: ClientId,
    /// The server that it can clear; `None` (any) if another service forwards it.
    server: Option<ServerId>,
    /// The messages of its link, in sending order.
    link: IdRange<ThreadId>,
    /// The operations that can clear the field.
    clearing: Vec<u8>,
    /// See [`Program::is_only_asker`].
    can_cancel: bool,
    at: SlotIndex,
}

impl LateCalls {
    pub(super) fn new(
        layout: &mut Layout,
        program: &Program,
        uses: &Uses<'_>,
        lock: LockId,
    ) -> LateCalls {
        let of = &program.locks[lock];
        let mut calls = Vec::new();
        for link in can_be_late(program, uses, lock) {
            let server = if link.service == of.service {
                Some(if of.shared { 0 } else { link.server })
            } else {
                None
            };
            let client = program.client_of(link.from.thread);
            for message in link.messages() {
                let name = message_name(program, link, message);
                let name = format!(
                    "{name}: which promise it gives back{}",
                    of_lock(program, lock)
                );
                calls.push(Call {
                    message,
                    client,
                    server,
                    link: link.messages(),
                    clearing: uses.clearing_by(link.service, lock),
                    can_cancel: program.is_only_asker(link.from.thread, lock),
                    at: layout.plain(name, EARLIER, message_owner(program, link)),
                });
            }
        }
        LateCalls {
            calls,
            joins: uses.joins(lock),
        }
    }

    /// Whether `thread` is a message that targets a superseded lease.
    pub(super) fn is_late(&self, memory: &[u16], thread: Option<ThreadId>) -> bool {
        self.at(thread).is_some_and(|at| get(memory, at) == EARLIER)
    }

    /// The slot of a message that can be late.
    pub(super) fn at(&self, thread: Option<ThreadId>) -> Option<SlotIndex> {
        let thread = thread?;
        let call = self.calls.iter().find(|call| call.message == thread);
        call.map(|call| call.at)
    }

    /// The server and client whose lease a message for this operation can release.
    pub(super) fn target(
        &self,
        message: ThreadId,
        operation: u8,
    ) -> Option<(Option<ServerId>, ClientId)> {
        let call = self.calls.iter().find(|call| call.message == message)?;
        let can_clear = call.clearing.contains(&operation);
        can_clear.then_some((call.server, call.client))
    }

    /// Records that the thread or message `by` sends a release. A forwarded release inherits the target of the original. `has_lease`
    /// says whether the client has a lease that the release could end, and `is_late` whether `by` itself is already late.
    pub(super) fn sent(
        &self,
        memory: &mut [u16],
        message: ThreadId,
        by: ThreadId,
        has_lease: bool,
        is_late: bool,
    ) {
        let stored = self.at(Some(by)).map(|at| get(memory, at));
        let can_cancel = self
            .calls
            .iter()
            .any(|it| it.message == message && it.can_cancel);
        let now = match is_late {
            true => EARLIER,
            false if can_cancel && !has_lease => NEXT,
            false => THIS,
        };
        let target = stored.filter(|stored| *stored != NONE).unwrap_or(now);
        self.put(memory, message, target);
    }

    /// Records a `want`. No release in flight is meant for the lease that this attempt obtains.
    pub(super) fn wanted(&self, memory: &mut [u16], client: ClientId) {
        for at in self.cancellations(client) {
            if get(memory, at) == NEXT {
                set(memory, at, THIS);
            }
        }
    }

    /// The slots that [`LateCalls::wanted`] changes.
    pub(super) fn cancellations(&self, client: ClientId) -> impl Iterator<Item = SlotIndex> {
        let own = self
            .calls
            .iter()
            .filter(move |it| it.client == client && it.can_cancel);
        own.map(|it| it.at)
    }

    /// Records a new lease requested by `by`. Releases become late if they precede it on the same
    /// link, or were sent on another link under an older lease.
    pub(super) fn begins(
        &self,
        memory: &mut [u16],
        server: ServerId,
        client: ClientId,
        by: Option<ThreadId>,
    ) {
        for call in self.of(server, client) {
            let stored = get(memory, call.at);
            let target = match by.filter(|by| call.link.contains(by)) {
                _ if stored == NONE => NONE,
                Some(by) if call.message < by => EARLIER,
                Some(_) => THIS,
                None if stored == NEXT => NEXT,
                None => EARLIER,
            };
            set(memory, call.at, target);
        }
    }

    /// Adds the footprint of [`LateCalls::begins`].
    pub(super) fn add_footprint(
        &self,
        server: ServerId,
        client: ClientId,
        footprint: &mut Footprint,
    ) {
        self.of(server, client)
            .for_each(|call| footprint.change(call.at));
    }

    /// The messages that can end this lease.
    fn of(&self, server: ServerId, client: ClientId) -> impl Iterator<Item = &Call> {
        let all = self.calls.iter();
        all.filter(move |call| {
            let is_there = call.server.is_none_or(|of| of == server);
            call.client == client && (self.joins || is_there)
        })
    }

    pub(super) fn remove_message(&self, memory: &mut [u16], message: ThreadId) {
        self.put(memory, message, NONE);
    }

    pub(super) fn renumbered(&self, memory: &mut [u16], from: ThreadId, to: ThreadId) {
        self.duplicated(memory, from, to);
        self.put(memory, from, NONE);
    }

    pub(super) fn duplicated(&self, memory: &mut [u16], message: ThreadId, copy: ThreadId) {
        let target = self.at(Some(message)).map_or(NONE, |at| get(memory, at));
        self.put(memory, copy, target);
    }

    fn put(&self, memory: &mut [u16], message: ThreadId, target: u16) {
        let at = self.at(Some(message));
        at.into_iter().for_each(|at| set(memory, at, target));
    }
}

/// The links on which a release can arrive after its client has reacquired the lock.
pub fn can_be_late<'a>(program: &'a Program, uses: &Uses<'_>, lock: LockId) -> Vec<&'a Link> {
    let clearing = uses.clearing(lock);
    let service = program.locks[lock].service;
    let known = &program.services[service];
    let waits = clearing.iter().any(|operation| {
        let code = known.operations[usize::from(*operation)].code;
        let mut lines = program.codes[code].lines.iter();
        lines.any(|line| matches!(line, Instruction::Wait { .. } | Instruction::WaitUntil(_)))
    });
    let can_arrive_late =
        program.network.reorders(service) || program.adversary.doubles(service) != Some(0);
    // In these cases, a release on any link can be overtaken by a new grant. `is_overtaken` has the cases that depend on the link.
    let can_be_granted_later = waits || can_arrive_late || program.is_granted_to_others(lock);
    let to_it = || {
        let links = program.network.links.iter();
        links.filter(|link| link.service == service)
    };
    let is_overtaken = |link: &Link| {
        let client = program.client_of(link.from.thread);
        // A forwarded message can be overtaken by a direct one.
        let is_other = |other: &Link| {
            other.from != link.from && program.client_of(other.from.thread) == client
        };

        program.can_miss_grants(client, lock)
            || link.from.server.is_some()
            || link.service != service
            || program.can_disconnect(link.from.thread, service)
            || to_it().any(is_other)
    };
    let can_give_back = |link: &&Link| {
        uses.can_be_granted(program.client_of(link.from.thread), lock)
            && !uses.clearing_by(link.service, lock).is_empty()
    };
    let links = program.network.links.iter().filter(can_give_back);
    links
        .filter(|link| can_be_granted_later || is_overtaken(link))
        .collect()
}

/// Whether any release of a lock can be late.
pub(super) fn any_can_be_late(program: &Program, uses: &Uses<'_>, lock: LockId) -> bool {
    !can_be_late(program, uses, lock).is_empty() || uses.can_release_newer_grant(lock)
}
