//! Late calls: messages that their client has sent before it asked for the promise that runs.
//!
//! Who gives a lock back means the promise that it has, or one that it has asked for. An unlock that was
//! under way for too long can arrive when its client has the lock anew, and end what it does not mean.

use std::ops::Range;

use fencepost_language::program::{
    ClientId, Instruction, Link, LockId, Program, ServerId, ThreadId,
};

use super::layout::{At, Footprint, Layout, get, letter_name, of_lock, owner_of_letter, set};
use super::uses::Uses;

/// There is no such message, or it can give nothing back.
const NONE: u16 = 0;
/// It was sent without a promise, and means the next that its client gets.
const NEXT: u16 = 1;
/// It means the promise that runs, or the last that did.
const THIS: u16 = 2;
/// It means one that a newer has followed.
const EARLIER: u16 = 3;

/// For one lock, the messages that can give it back, and what they mean.
#[derive(Clone, Debug, Default)]
pub(super) struct LateCalls {
    calls: Vec<Call>,
    /// Whether what begins and ends at one server does so at all.
    joins: bool,
}

/// A message that can give the lock back.
#[derive(Clone, Debug)]
struct Call {
    letter: ThreadId,
    client: ClientId,
    /// The server that it can clear, as the ledger counts them; any if another service hands it on.
    server: Option<ServerId>,
    /// The messages of the same thread to the same server, in the order in which they were sent.
    link: Range<ThreadId>,
    /// The operations that can clear the field.
    clearing: Vec<u8>,
    at: At,
}

impl LateCalls {
    pub(super) fn new(
        layout: &mut Layout,
        program: &Program,
        uses: &Uses<'_>,
        lock: LockId,
    ) -> LateCalls {
        let of = &program.locks[usize::from(lock)];
        let mut calls = Vec::new();
        for link in can_be_late(program, uses, lock) {
            let server = match link.service == of.service {
                true => Some(if of.shared { 0 } else { link.server }),
                false => None,
            };
            let client = program.client_of(link.from.thread);
            for letter in link.letters() {
                let name = letter_name(program, link, letter);
                let name = format!(
                    "{name}: which promise it gives back{}",
                    of_lock(program, lock)
                );
                calls.push(Call {
                    letter,
                    client,
                    server,
                    link: link.letters(),
                    clearing: uses.clearing_by(link.service, lock),
                    at: layout.plain(name, EARLIER, owner_of_letter(program, link)),
                });
            }
        }
        LateCalls {
            calls,
            joins: uses.joins(lock),
        }
    }

    /// Whether this thread is a message that means another promise than the one that runs.
    pub(super) fn is_late(&self, memory: &[u16], thread: Option<ThreadId>) -> bool {
        self.at(thread).is_some_and(|at| get(memory, at) == EARLIER)
    }

    /// Where it stands whether a thread is late; nowhere if it cannot be.
    pub(super) fn at(&self, thread: Option<ThreadId>) -> Option<At> {
        let thread = thread?;
        let call = self.calls.iter().find(|call| call.letter == thread);
        call.map(|call| call.at)
    }

    /// Whose promise a message can give back that asks for this, and of which server, if only of one; none if it
    /// cannot.
    pub(super) fn means(
        &self,
        letter: ThreadId,
        operation: u8,
    ) -> Option<(Option<ServerId>, ClientId)> {
        let call = self.calls.iter().find(|call| call.letter == letter)?;
        let can_clear = call.clearing.contains(&operation);
        can_clear.then_some((call.server, call.client))
    }

    /// A message is sent that can give the lock back, while its client has a promise or not. What a server hands on
    /// means what its client meant.
    pub(super) fn sent(
        &self,
        memory: &mut [u16],
        letter: ThreadId,
        by: ThreadId,
        is_promised: bool,
    ) {
        let meant = self.at(Some(by)).map(|at| get(memory, at));
        let now = if is_promised { THIS } else { NEXT };
        let means = meant.filter(|meant| *meant != NONE).unwrap_or(now);
        self.put(memory, letter, means);
    }

    /// A client gets a promise that it did not have, by a call of this thread or message. What the same
    /// thread has sent before means another; so does what others have sent under another.
    pub(super) fn begins(
        &self,
        memory: &mut [u16],
        server: ServerId,
        client: ClientId,
        by: Option<ThreadId>,
    ) {
        for call in self.of(server, client) {
            let meant = get(memory, call.at);
            let means = match by.filter(|by| call.link.contains(by)) {
                _ if meant == NONE => NONE,
                Some(by) if call.letter < by => EARLIER,
                Some(_) => THIS,
                None if meant == NEXT => NEXT,
                None => EARLIER,
            };
            set(memory, call.at, means);
        }
    }

    /// Says what the beginning of a promise touches, and whether that is anything.
    pub(super) fn touches(
        &self,
        server: ServerId,
        client: ClientId,
        touched: &mut Footprint,
    ) -> bool {
        let calls = self.of(server, client);
        calls.map(|call| touched.change(call.at)).count() > 0
    }

    /// The messages that can end this promise.
    fn of(&self, server: ServerId, client: ClientId) -> impl Iterator<Item = &Call> {
        let all = self.calls.iter();
        all.filter(move |call| {
            let is_there = call.server.is_none_or(|of| of == server);
            call.client == client && (self.joins || is_there)
        })
    }

    /// A message is no more.
    pub(super) fn gone(&self, memory: &mut [u16], letter: ThreadId) {
        self.put(memory, letter, NONE);
    }

    /// A message has another number.
    pub(super) fn renumbered(&self, memory: &mut [u16], from: ThreadId, to: ThreadId) {
        self.doubled(memory, from, to);
        self.put(memory, from, NONE);
    }

    /// A copy of a message means the same promise.
    pub(super) fn doubled(&self, memory: &mut [u16], letter: ThreadId, copy: ThreadId) {
        let means = self.at(Some(letter)).map_or(NONE, |at| get(memory, at));
        self.put(memory, copy, means);
    }

    fn put(&self, memory: &mut [u16], letter: ThreadId, means: u16) {
        let at = self.at(Some(letter));
        at.into_iter().for_each(|at| set(memory, at, means));
    }
}

/// The connections on which a call that gives this lock back can arrive when its client has it anew.
pub fn can_be_late<'a>(program: &'a Program, uses: &Uses<'_>, lock: LockId) -> Vec<&'a Link> {
    let clearing = uses.clearing(lock);
    let service = program.locks[usize::from(lock)].service;
    let known = &program.services[usize::from(service)];
    let waits = clearing.iter().any(|operation| {
        let code = known.operations[usize::from(*operation)].code;
        let mut lines = program.codes[usize::from(code)].lines.iter();
        lines.any(|line| matches!(line, Instruction::Wait { .. } | Instruction::WaitUntil(_)))
    });
    let comes_late =
        program.network.reorders(service) || program.adversary.doubles(service) != Some(0);
    let comes_by_itself = waits || comes_late || uses.is_granted_to_others(lock);
    let to_it = || {
        let links = program.network.links.iter();
        links.filter(|link| link.service == service)
    };
    let is_overtaken = |link: &Link| {
        let client = program.client_of(link.from.thread);
        // What a server sends comes by a longer way, and others can be faster.
        let is_other = |other: &Link| {
            other.from != link.from && program.client_of(other.from.thread) == client
        };

        link.from.server.is_some()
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
        .filter(|link| comes_by_itself || is_overtaken(link))
        .collect()
}

/// Whether any call can be late that gives a lock back.
pub(super) fn are_there(program: &Program, uses: &Uses<'_>, lock: LockId) -> bool {
    !can_be_late(program, uses, lock).is_empty()
}
