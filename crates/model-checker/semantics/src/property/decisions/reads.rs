//! The latest read of one value by one thread, and its copies in the thread's requests.
//!
//! This is the state of the property `stale-decision`, which finds check-then-act races. A thread reads a value under the lock,
//! another holder, called a *rival*, replaces the value, and the thread then writes or performs an external effect that *relies on*
//! its read. A read *ends* when it stops counting, for example after the thread's own write was accepted. `rules` has the results of
//! the static analysis that says which operations rely on the read, and which operations end it.
//!
//! The state is kept in numbered *slots*, and the code never branches on a slot. It computes with `Term`s, in which 0 is false,
//! `x.is(0)` negates `x`, and `c.choose(a, b)` is a conditional.

use std::collections::BTreeMap;

use fencepost_language::analysis::decisions::{Decider, OperationId};
use fencepost_language::program::{DataId, ThreadId};

use super::holds::Holds;
use crate::interpreter::observation::Observation;
use crate::property::basis::{Store, Term};
use crate::property::layout::SlotIndex;

/// The state of a read whose value no rival has written since. At 0 there is no read. Of several answers to one call, the answer with
/// the highest state counts.
const CURRENT: u16 = 1;
/// The state of a read whose value a rival has written since.
pub(super) const REPLACED: u16 = 2;
/// Only in an answer: the request has made a write that ends the read.
pub(super) const ENDED: u16 = 3;

/// A message, or the call that a thread is making.
#[derive(Clone, Copy, Debug)]
pub(super) struct Request {
    /// The thread's read at the time of the call, if the operation relies on it.
    pub(super) relied_on: SlotIndex,
    /// What the request has read, or [`ENDED`].
    pub(super) answer: SlotIndex,
}

/// The read and the current call of a thread, or of a handler that runs in the thread's place.
#[derive(Clone, Copy, Debug)]
pub(super) struct Runner {
    pub(super) read: SlotIndex,
    pub(super) call: Request,
}

impl Runner {
    pub(super) fn slots(self) -> [SlotIndex; 3] {
        [self.read, self.call.relied_on, self.call.answer]
    }
}

#[derive(Clone, Debug)]
pub(super) struct Reads {
    pub(super) rules: Decider,
    pub(super) own: Runner,
    /// Where `own` is kept while a handler runs.
    pub(super) suspended: Option<Runner>,
    /// The answers that the thread is taking. It is 0 between steps.
    pub(super) taken: SlotIndex,
    pub(super) messages: BTreeMap<ThreadId, Request>,
}

pub(super) fn clear<S: Store + ?Sized>(store: &mut S, slots: impl IntoIterator<Item = SlotIndex>) {
    slots
        .into_iter()
        .for_each(|slot| store.set(slot, Term::number(0)));
}

/// The higher of two states, computed without a branch.
fn highest<T: Term>(one: T, other: T) -> T {
    [CURRENT, REPLACED, ENDED]
        .into_iter()
        .fold(T::number(0), |lower, state| {
            let is_in_either = one.clone().is(state).or(other.clone().is(state));
            is_in_either.choose(T::number(state), lower)
        })
}

impl Reads {
    fn request(&self, id: ThreadId) -> Option<Request> {
        let own = (id == self.rules.thread).then_some(self.own.call);
        own.or_else(|| self.messages.get(&id).copied())
    }

    /// Whether an observation is a write or an effect that relies on a replaced read.
    pub(super) fn is_stale<S: Store + ?Sized>(
        &self,
        store: &S,
        seen: &Observation,
    ) -> Option<S::Term> {
        let rules = &self.rules;
        let is_replaced = |slot| store.get(slot).is(REPLACED);
        match *seen {
            Observation::Wrote { thread, data, .. }
                if rules.modifies_in_place || !rules.replicas.contains(&data) =>
            {
                Some(is_replaced(self.request(thread)?.relied_on))
            }
            Observation::Effect { thread, effect, .. } if rules.effects.contains(&effect) => {
                let in_request = is_replaced(self.request(thread)?.relied_on);
                Some(
                    if thread == rules.thread && rules.own_effects.contains(&effect) {
                        in_request.or(is_replaced(self.own.read))
                    } else {
                        in_request
                    },
                )
            }
            _ => None,
        }
    }

    /// Updates the slots after an observation. `sender` gives the thread that each message comes from.
    pub(super) fn record<S: Store + ?Sized>(
        &self,
        store: &mut S,
        seen: &Observation,
        sender: &[ThreadId],
        holds: &Holds,
    ) {
        match *seen {
            Observation::Read(id, data) if self.rules.replicas.contains(&data) => {
                self.set_answer(store, id, CURRENT);
            }
            Observation::Wrote { thread, data, .. } => {
                self.write(store, thread, sender[usize::from(thread)], data);
            }
            Observation::Sent {
                thread: from,
                message: to,
                ..
            }
            | Observation::Doubled {
                message: from,
                copy: to,
            } => {
                if let Some((from, to)) = self.request(from).zip(self.request(to)) {
                    store.set(to.relied_on, store.get(from.relied_on));
                    clear(store, [to.answer]);
                }
            }
            Observation::Renumbered { from, to } => {
                if let Some((from, to)) = self.request(from).zip(self.request(to)) {
                    store.set(to.relied_on, store.get(from.relied_on));
                    store.set(to.answer, store.get(from.answer));
                    clear(store, [from.relied_on, from.answer]);
                }
            }
            Observation::Heard { message, .. } => self.take_answer(store, message),
            Observation::Gone(id) => {
                if let Some(message) = self.request(id) {
                    self.take_refusal(store, message, holds);
                    clear(store, [message.relied_on, message.answer]);
                }
            }
            Observation::Stopped(thread) if thread == self.rules.thread => {
                for runner in self.suspended.into_iter().chain([self.own]) {
                    clear(store, [runner.call.relied_on, runner.call.answer]);
                }
            }
            _ => {}
        }
    }

    /// Sets the state of a request's answer, unless the request has already ended the read.
    fn set_answer<S: Store + ?Sized>(&self, store: &mut S, id: ThreadId, state: u16) {
        if let Some(Request { answer, .. }) = self.request(id) {
            let has_ended = store.get(answer).is(ENDED);
            store.set(
                answer,
                has_ended.choose(Term::number(ENDED), Term::number(state)),
            );
        }
    }

    fn write<S: Store + ?Sized>(
        &self,
        store: &mut S,
        id: ThreadId,
        sender: ThreadId,
        data: DataId,
    ) {
        let is_of_value = self.rules.replicas.contains(&data);
        if is_of_value && self.rules.rivals.contains(&sender) {
            let runners = self
                .suspended
                .into_iter()
                .chain([self.own])
                .flat_map(Runner::slots);
            let messages = self
                .messages
                .values()
                .flat_map(|message| [message.relied_on, message.answer]);
            for slot in runners.chain(messages) {
                let is_current = store.get(slot).is(CURRENT);
                store.set(
                    slot,
                    is_current.choose(Term::number(REPLACED), store.get(slot)),
                );
            }
        } else if self.rules.ending_writes.contains(&data) {
            self.set_answer(store, id, ENDED);
        } else if is_of_value {
            // The read within an update, such as an increment, is not a new decision.
            self.set_answer(store, id, 0);
        }
    }

    pub(super) fn begin_call<S: Store + ?Sized>(&self, store: &mut S, operation: OperationId) {
        if self.rules.relying.contains(&operation) {
            store.set(self.own.call.relied_on, store.get(self.own.read));
        }
        if self.rules.ending_calls.contains(&operation) {
            clear(store, [self.own.read]);
        }
    }

    pub(super) fn take_answer<S: Store + ?Sized>(&self, store: &mut S, id: ThreadId) {
        if let Some(request) = self.request(id) {
            store.set(
                self.taken,
                highest(store.get(self.taken), store.get(request.answer)),
            );
        }
    }

    /// No observation says that a delayed refusal has reached its thread. So the read of any message counts once the
    /// message is gone, but it cannot make a replaced read current again.
    fn take_refusal<S: Store + ?Sized>(&self, store: &mut S, message: Request, holds: &Holds) {
        if self.rules.learns_from_refusals {
            let (read, answer) = (store.get(self.own.read), store.get(message.answer));
            let counts = holds.has_any(store).and(answer.clone().is(ENDED).is(0));
            store.set(
                self.own.read,
                counts.choose(highest(read.clone(), answer), read),
            );
        }
    }

    /// Ends a call. The answers that the thread has taken become its read, provided that the thread is under a hold or already has a
    /// read.
    pub(super) fn end_call<S: Store + ?Sized>(
        &self,
        store: &mut S,
        operation: OperationId,
        holds: &Holds,
    ) {
        let (read, mut taken) = (store.get(self.own.read), store.get(self.taken));
        let is_followed = holds.has_any(store).or(read.clone().is(0).is(0));
        let counts = is_followed.and(taken.clone().is(0).is(0));
        // A read within such a call cannot make a replaced read current again.
        if self.rules.ignored_calls.contains(&operation) {
            taken = highest(taken, read.clone());
        }
        let new = taken.clone().is(ENDED).choose(Term::number(0), taken);
        store.set(self.own.read, counts.choose(new, read));
        clear(
            store,
            [self.taken, self.own.call.relied_on, self.own.call.answer],
        );
    }
}
