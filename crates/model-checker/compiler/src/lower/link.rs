//! Generates the sender's side of a network with message delays: the code that queues requests and collects replies.
//!
//! A *link* connects one sender with one server. It is a bounded array of messages in the model's state, oldest first and without
//! gaps. A request turns into its reply in the same entry, and unused entries hold their initial values.
//!
//! The *stage* of a message says how far the message has got: for example, it is a request, a reply in flight, or a reply that has
//! arrived. Its *role* says what the message is to its sender. A message is *awaited* if a thread waits for its reply, and
//! *detached* if no thread does. At most one message on a link is awaited.
//!
//! A call is *decided* when the caller need not wait for more replies, for example because enough positive replies have arrived. A
//! *tick* is the unit of time, except in a *timed* model, which has real durations and continuous time.

use fencepost_language::program::{Call, Delay, Link, Sender, ServerId, ThreadId};
use fencepost_semantics::interpreter::cutoff::Cutoff;
use fencepost_semantics::interpreter::observation::{Observation, Values};

use fencepost_semantics::interpreter::signal::Signal;

use super::builder::{Builder, Key};
use super::rpc::{Reply, Request};
use super::scope::{Actor, Address};
use super::value::Value;
use crate::ir::{Expr, Stmt, ZERO, any, sum};
use crate::layout::{MessageSlots, role, stage, status};

impl<'a> Builder<'a> {
    pub(super) fn link_of(&self, message: &MessageSlots) -> Link {
        self.program.network.links[message.link]
    }

    pub(super) fn delay_of(&self, link: usize) -> Delay {
        let network = &self.program.network;
        network
            .delay(network.links[link].service)
            .expect("only delayed services have links")
    }

    /// The countdown of a message that has just been sent. In continuous time, an unbounded delay has no timer.
    pub(super) fn first_delay(&self, link: usize) -> u16 {
        let delay = self.delay_of(link);
        if delay.endless && self.is_timed() {
            0
        } else {
            delay.most
        }
    }

    /// A message and all later entries of its link.
    pub(super) fn tail(&self, message: &MessageSlots) -> &'a [MessageSlots] {
        &self.layout.messages_on(message.link)[self.link_of(message).position_of(message.id)..]
    }

    /// The links on which a thread itself sends.
    fn links_from(&self, thread: ThreadId) -> impl Iterator<Item = usize> + use<'a> {
        let links = &self.program.network.links;
        (0..links.len()).filter(move |it| links[*it].from == Sender::of(thread))
    }

    fn link_to(&self, actor: Actor, call: &Call, server: ServerId) -> Option<usize> {
        let from = Sender {
            thread: self.program.sender(actor.thread(self.program)),
            server: actor.server,
        };
        self.program.network.link(from, call.service, server)
    }

    /// For each server, the messages that can belong to a thread's call.
    fn call_messages(&self, thread: ThreadId, call: &Call) -> Vec<&'a [MessageSlots]> {
        let servers = 0..self.program.services[call.service].servers;
        let links = servers.map(|server| self.link_to(self.thread_actor(thread), call, server));
        links
            .map(|link| link.map_or(&[][..], |it| self.layout.messages_on(it)))
            .collect()
    }

    pub(super) fn is_request(&self, message: &MessageSlots) -> Expr {
        any(message
            .operations
            .values()
            .map(|it| self.get(message.stage).is(it.request_stage())))
    }

    pub(super) fn is_reply(&self, message: &MessageSlots) -> Expr {
        any([stage::NO_IN_FLIGHT, stage::YES_IN_FLIGHT].map(|it| self.get(message.stage).is(it)))
    }

    pub(super) fn has_role(&self, message: &MessageSlots, role: u16) -> Expr {
        self.get(message.role).is(role)
    }

    /// Recomputes whether a message on a link must arrive in this tick.
    pub(super) fn update_urgency(&mut self, link: usize) {
        if self.is_timed() {
            return;
        }
        let messages = self.layout.messages_on(link).iter();
        let overdue = any(messages.map(|it| {
            self.get(it.delay)
                .is(0)
                .and(self.is_request(it).or(self.is_reply(it)))
        }));
        self.set(
            self.layout.links[link].urgent,
            overdue.and(!self.delay_of(link).endless),
        );
    }

    /// Discards the transition because a link is full, and records that the search has reached this bound.
    pub(super) fn overflow(&mut self, link: usize) {
        let cutoff = Cutoff::of_full(&self.program.network, link);
        self.emit(Stmt::Discard(Some(cutoff)));
    }

    /// Appends a request to the link of each addressed server. `awaited` is true for a call, and false for a `send`.
    pub(super) fn enqueue(&mut self, sender: Actor, request: &Request<'_>, awaited: bool) {
        let invocation = self.invocation(sender, request.call);
        self.signal_all(invocation.map(Signal::CallBegins));
        for (server, is_target) in (0..).zip(&request.targets) {
            self.when(is_target.clone(), |b| {
                let Some(link) = b.link_to(sender, request.call, server) else {
                    return b.fail("there is no link to this server");
                };
                let messages = b.layout.messages_on(link);
                let free: Vec<_> = messages
                    .iter()
                    .map(|it| b.get(it.stage).is(stage::FREE))
                    .collect();
                b.first_match(&free, &mut |b, index| match index {
                    Some(index) => b.fill(&messages[index], sender, request, awaited),
                    None => b.overflow(link),
                });
            });
        }
        self.signal_all(invocation.map(Signal::CallEnds));
    }

    /// Writes a request into a free entry of a link.
    fn fill(
        &mut self,
        message: &MessageSlots,
        sender: Actor,
        request: &Request<'_>,
        awaited: bool,
    ) {
        let Call {
            service, operation, ..
        } = *request.call;
        let Some(state) = message.operations.get(&operation) else {
            return self.fail("the link cannot carry this request");
        };
        self.set(message.stage, state.request_stage());
        self.set(message.delay, self.first_delay(message.link));
        self.set(
            message.role,
            if awaited {
                role::AWAITED
            } else {
                role::DETACHED
            },
        );
        // Requests between the same two servers are numbered in order, across all links that connect these servers.
        let last = self
            .layout
            .sequence_slots(message.link)
            .fold(ZERO, |last, it| last.max(self.get(it)));
        self.set(message.sequence, last.plus(1));
        for (storage, arg) in state.locals.iter().zip(&request.args) {
            self.store(&Address::of(storage), arg);
        }
        let (thread, server) = (sender.thread(self.program), self.link_of(message).server);
        self.observe(Observation::Sent {
            message: message.id,
            thread,
            service,
            operation,
            server,
            args: Values::new(),
            awaited,
        });
    }

    /// Removes a message and closes the gap.
    pub(super) fn remove_message(&mut self, message: &MessageSlots) {
        self.shared(&Key::RemoveMessage(message.id), |b| {
            b.observe(Observation::Gone(message.id));
            b.close_gap(message);
        });
    }

    fn close_gap(&mut self, gap: &MessageSlots) {
        let clear = |b: &mut Self| b.reset(gap.slots.clone());
        let Some(next) = self.tail(gap).get(1) else {
            return clear(self);
        };
        self.branch(self.get(next.stage).is(stage::FREE), clear, |b| {
            b.move_message(next, gap);
            b.close_gap(next);
        });
    }

    pub(super) fn move_message(&mut self, from: &MessageSlots, to: &MessageSlots) {
        self.copy(from.slots.clone(), to.slots.clone());
        self.observe(Observation::Renumbered {
            from: from.id,
            to: to.id,
        });
    }

    /// The number of a call's messages in a stage. Only awaited messages reach the stages of a reply.
    pub(super) fn count_replies(&self, thread: ThreadId, call: &Call, stage: u16) -> Expr {
        sum(self
            .call_messages(thread, call)
            .into_iter()
            .flatten()
            .map(|it| self.get(it.stage).is(stage)))
    }

    pub(super) fn count_awaited(&self, thread: ThreadId, call: &Call) -> Expr {
        sum(self
            .call_messages(thread, call)
            .into_iter()
            .flatten()
            .map(|it| self.has_role(it, role::AWAITED)))
    }

    /// Whether the replies that have arrived decide a call. This is the compiled form of [`Call::is_decided_by`].
    pub(super) fn is_decided(&self, thread: ThreadId, call: &Call) -> Expr {
        self.is_decided_with(thread, call, &[stage::NO])
    }

    /// Whether the replies that have arrived decide a call, if lost messages count as rejections.
    pub(super) fn is_decided_or_lost(&self, thread: ThreadId, call: &Call) -> Expr {
        self.is_decided_with(thread, call, &[stage::NO, stage::LOST])
    }

    /// `negative` lists the stages in which a message counts as a rejection. `call.enough` is the call's quorum.
    fn is_decided_with(&self, thread: ThreadId, call: &Call, negative: &[u16]) -> Expr {
        let positive = self.count_replies(thread, call, stage::YES);
        let negative = negative
            .iter()
            .map(|stage| self.count_replies(thread, call, *stage));
        let possible = self.count_awaited(thread, call).minus(sum(negative));
        if call.waits_for_all() {
            positive.lt(call.enough).not().or(possible.is(positive))
        } else {
            positive.lt(call.enough).not().or(possible.lt(call.enough))
        }
    }

    /// Takes the replies that have arrived, and stops waiting for the other replies. The result has one entry for each server.
    ///
    /// A reply that is not positive gets a status only if the caller tests why its call failed.
    pub(super) fn collect_replies(&mut self, thread: ThreadId, call: &Call) -> Vec<Reply> {
        let timed_out = self.save(&self.is_decided(thread, call).not());
        let links = self.call_messages(thread, call);
        let collect = |messages: &[MessageSlots]| {
            let positive = |it: &MessageSlots| self.get(it.stage).is(stage::YES);
            let values = messages.iter().fold(Value::None, |others, it| {
                match it.operations.get(&call.operation) {
                    Some(state) => {
                        Value::select(&positive(it), &[&others, &self.load_results(state)])
                    }
                    None => others,
                }
            });
            let (values, outcome) = (self.save_value(&values), self.variable(status::NONE));
            self.with_awaited(messages, |b, message| {
                if call.failure.is_some() {
                    let is_refused = b.get(message.stage).is(stage::NO);
                    b.assign(outcome, is_refused.if_else(status::NO, status::SILENCE));
                }
                b.when(b.get(message.stage).is(stage::YES), |b| {
                    b.assign(outcome, status::YES);
                    b.observe(Observation::Heard {
                        message: message.id,
                        thread,
                    });
                });
                b.detach(message, &timed_out);
            });
            Reply {
                status: outcome.get(),
                values,
            }
        };
        links.into_iter().map(collect).collect()
    }

    /// Emits `body` for the awaited message of a link, if the link has an awaited message.
    fn with_awaited(&mut self, messages: &[MessageSlots], body: impl Fn(&mut Self, &MessageSlots)) {
        let awaited: Vec<_> = messages
            .iter()
            .map(|it| self.has_role(it, role::AWAITED))
            .collect();
        self.first_match(&awaited, &mut |b, index| {
            index.into_iter().for_each(|it| body(b, &messages[it]));
        });
    }

    /// Stops waiting for a message. A request stays in flight, whereas a reply is dropped.
    ///
    /// If `closes_connection` holds, the request becomes the last request of a closed connection, so later requests can overtake it.
    fn detach(&mut self, message: &MessageSlots, closes_connection: &Expr) {
        let role = closes_connection
            .and(self.is_request(message))
            .if_else(role::LAST, role::DETACHED);
        self.branch(
            self.get(message.stage).lt(stage::FIRST_REQUEST),
            |b| b.remove_message(message),
            |b| b.set(message.role, role),
        );
    }

    /// Gives up the pending call of a thread.
    pub(super) fn abandon_messages(&mut self, thread: ThreadId) {
        for link in self.links_from(thread) {
            self.with_awaited(self.layout.messages_on(link), |b, message| {
                b.detach(message, &true.into());
            });
        }
    }

    /// Closes the connections of a crashed thread, so that later requests can overtake those in flight.
    pub(super) fn close_connections(&mut self, thread: ThreadId) {
        self.abandon_messages(thread);
        for link in self.links_from(thread) {
            let newest_first: Vec<_> = self.layout.messages_on(link).iter().rev().collect();
            let original = |it: &&MessageSlots| {
                self.get(it.stage)
                    .gt(stage::FREE)
                    .and(self.has_role(it, role::DUPLICATE).not())
            };
            let originals: Vec<_> = newest_first.iter().map(original).collect();
            self.first_match(&originals, &mut |b, index| {
                if let Some(last) = index.map(|it| newest_first[it]) {
                    b.when(b.is_request(last), |b| b.set(last.role, role::LAST));
                }
            });
            self.update_urgency(link);
        }
    }
}
