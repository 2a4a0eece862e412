//! Translates (*lowers*) the delivery of messages into guarded commands, for the services whose network has a delay.
//!
//! A *link* is the queue of messages from one sender to one server. It has a fixed number of entries, and each entry gets one command.
//! One entry holds a request and then its reply. Its *stage* says how far it is: the request is in flight, the operation waits at the
//! server, the reply is in flight, or the reply is received. Its *role* says whether a thread awaits the reply, and whether it is a
//! duplicate. An operation's *status* is its outcome, and its *continuation* is its state while it waits.
//!
//! A delivery is *due*, or *urgent*, if it must happen before the next tick of time. Messages arrive before any thread steps in a tick.
//! Requests on one connection arrive in the order sent, unless the network reorders them. A *timed* program has real durations instead
//! of ticks.

use fencepost_language::program::{Instruction, LossKind, Machine};
use fencepost_semantics::interpreter::observation::Observation;
use fencepost_semantics::interpreter::{Choices, Event};

use super::builder::Builder;
use super::command::Priority;
use super::rpc::Reply;
use super::scope::Actor;
use crate::ir::{Expr, FALSE, TRUE, any};
use crate::layout::{Continuation, MessageSlots, role, stage, status};

impl Builder<'_> {
    pub(super) fn delivery_command(&mut self, message: &MessageSlots) {
        let label = format!(
            "deliver {}",
            self.layout.slots[usize::from(message.stage)].name
        );
        let command = self.command(
            label,
            Event::Deliver {
                message: message.id,
                choices: Choices::new(),
            },
            Priority::Environment,
            Vec::new(),
            |b| b.can_deliver(message, false).or(b.can_ignore(message)),
            |b| b.deliver_or_ignore(message),
        );
        const { assert!(stage::FREE == 0) };
        // These two fields let the search skip the command without evaluating its guard, in the stages that have nothing to deliver.
        command.nonzero = Some(message.stage);
        command.disabling = &[stage::FREE, stage::LOST, stage::NO, stage::YES];
        let can_wait = message.operations.values().any(|it| !it.waiting.is_empty());
        // In ticks, the link itself records whether a message is due.
        let delay = self.delay_of(message.link);
        if can_wait || self.is_timed() && delay.is_due(delay.most) {
            self.urgent(true, |b| b.can_deliver(message, true));
        }
    }

    fn receiver(&self, message: &MessageSlots, operation: u8) -> Actor {
        let link = self.link_of(message);
        Actor {
            server: Some((link.service, link.server)),
            operation: Some(operation),
            ..Actor::of_client(self.program.client_of(link.from.thread), Some(message.id))
        }
    }

    /// Whether a message can advance or, if `urgently`, must do so in this tick.
    fn can_deliver(&mut self, message: &MessageSlots, urgently: bool) -> Expr {
        let (delay, remaining) = (self.delay_of(message.link), self.get(message.delay));
        let is_due = remaining.is(0).and(!delay.endless);
        // In continuous time, the zones decide whether the shortest delay has passed.
        let is_early = if self.is_timed() {
            TRUE
        } else {
            (remaining.gt(delay.most - delay.least).not()).and(self.all_hold(&self.start_of_tick()))
        };
        let in_order = self.is_queued(message).not().or(delay.reorders);
        let in_flight = self
            .is_reply(message)
            .or(self.is_request(message).and(in_order));
        let arrives = in_flight.and(if urgently {
            is_due
        } else {
            is_due.or(is_early)
        });
        let operations = message.operations.iter();
        arrives.or(any(operations.map(|(it, state)| {
            self.can_resume(self.receiver(message, *it), state, urgently)
        })))
    }

    /// Whether this is a reply that can arrive after its call has ended, so that the caller ignores it.
    fn can_ignore(&mut self, message: &MessageSlots) -> Expr {
        let link = self.link_of(message);
        let can_come_later = self
            .get(message.delay)
            .gt(0)
            .or(self.delay_of(message.link).endless || self.is_timed());
        let is_reply = self.is_reply(message).and(link.from.server.is_none());
        self.and_then(is_reply.and(can_come_later), |b| {
            b.is_late_for(link.from.thread, link.service)
        })
    }

    fn deliver_or_ignore(&mut self, message: &MessageSlots) {
        let (ignores, can_ignore) = (self.variable(FALSE), self.can_ignore(message));
        self.when(can_ignore, |b| {
            let can_deliver = b.can_deliver(message, false);
            let must_ignore = b.save(&can_deliver.not());
            // If the reply can also be delivered now, there are two choices: 0 delivers it, and 1 ignores it.
            let choice = b.choose(must_ignore.if_else(1, 2));
            b.assign(ignores, must_ignore.or(choice.is(1)));
        });
        let ignore = |b: &mut Self| {
            b.mark_lost(message);
            b.set(message.delay, 0);
        };
        self.branch(ignores.get(), ignore, |b| b.deliver(message));
    }

    /// Whether an earlier request is in flight on the same connection. Duplicates are unordered.
    fn is_queued(&self, message: &MessageSlots) -> Expr {
        if let Some(sequence) = message.sequence {
            return self.get(sequence).gt(1);
        }
        let is_original = |it| self.has_role(it, role::DUPLICATE).not();
        let earlier = self
            .layout
            .messages_on(message.link)
            .iter()
            .take_while(|it| it.id < message.id);
        // The `LAST` request of a closed connection can be overtaken, so only the requests after it count.
        is_original(message).and(earlier.fold(FALSE, |queued, it| {
            self.has_role(it, role::LAST)
                .not()
                .and(queued.or(is_original(it).and(self.is_request(it))))
        }))
    }

    fn deliver(&mut self, message: &MessageSlots) {
        // This request leaves the queue between two servers, so every sequence number of that queue moves up by one.
        self.when(self.is_zero(message.sequence).not(), |b| {
            for slot in b.layout.sequence_slots(message.link) {
                b.set(slot, b.get(slot).minus(1).max(0));
            }
        });
        let link = self.link_of(message);
        let server = Machine::Server(link.service, link.server);
        let connected = self.are_connected(self.program.origin(link.from), server);
        let (current, outcome) = (self.get(message.stage), self.variable(status::SILENCE));
        let operations: Vec<_> = message.operations.iter().collect();
        // The operations have consecutive ranges of stages, so the first range that ends after the current stage is the message's.
        let belongs: Vec<_> = operations
            .iter()
            .map(|(_, state)| current.lt(state.waiting.end))
            .collect();
        let serve = |b: &mut Self, (operation, state): (&u8, &Continuation)| {
            let actor = b.receiver(message, *operation);
            let finish = |b: &mut Self, reply: Reply| {
                b.assign(outcome, &reply.status);
                b.when(b.has_role(message, role::AWAITED), |b| {
                    b.store_results(state, &reply);
                });
            };
            let start = |b: &mut Self| {
                let reachable = b.is_up(server).and(&connected);
                let lost = b.lose_message(
                    message,
                    &(*operation).into(),
                    LossKind::Request,
                    reachable.clone(),
                );
                b.when(reachable.and(lost.not()), |b| {
                    b.with_duplicate(message, *operation, |b| {
                        let reply = b.start(state.code, actor, &[], |_| false);
                        finish(b, reply);
                    });
                });
            };
            b.branch(current.is(state.request_stage()), start, |b| {
                b.resume(actor, state, finish);
            });
            b.when(outcome.get().lt(status::WAITING), |b| {
                state.locals.iter().for_each(|it| b.reset(it.slots()));
            });
        };
        self.branch(
            current.lt(stage::FIRST_REQUEST),
            |b| b.deliver_reply(message, &connected),
            |b| {
                b.first_match(&belongs, &mut |b, index| {
                    index.into_iter().for_each(|it| serve(b, operations[it]));
                });
                b.send_reply(message, &outcome.get());
            },
        );
        self.update_urgency(message.link);
    }

    /// Emits the choice to apply the fault `what` to the message, if `at_risk` holds, and returns whether the fault happens. The fault
    /// `LossKind::Nothing` duplicates the request instead of losing it.
    fn lose_message(
        &mut self,
        message: &MessageSlots,
        operation: &Expr,
        what: LossKind,
        at_risk: Expr,
    ) -> Expr {
        let link = self.link_of(message);
        self.lose(
            message.id,
            link.service,
            operation,
            what,
            &[(link.server, at_risk)],
        )
        .swap_remove(0)
    }

    /// Emits `serve`, which may leave a duplicate of the request in flight directly behind it.
    fn with_duplicate(
        &mut self,
        message: &MessageSlots,
        operation: u8,
        serve: impl FnOnce(&mut Self),
    ) {
        let is_original = self.has_role(message, role::DUPLICATE).not();
        let duplicated =
            self.lose_message(message, &operation.into(), LossKind::Nothing, is_original);
        let tail = self.tail(message);
        let is_full = self.get(tail[tail.len() - 1].stage).gt(stage::FREE);
        self.when(duplicated.and(is_full), |b| b.overflow(message.link));
        let Some(copy) = tail.get(1) else {
            return serve(self);
        };
        let saved = self.when(duplicated.clone(), |b| {
            for [from, to] in tail[1..].array_windows().rev() {
                b.when(b.get(from.stage).gt(stage::FREE), |b| {
                    b.move_message(from, to);
                });
            }
            b.copy(message.slots.clone(), copy.slots.clone());
            b.set(copy.role, role::DUPLICATE);
            b.set(copy.delay, b.first_delay(copy.link));
            // The original's own write does not make the duplicate's snapshots stale.
            let snapshots = b
                .layout
                .snapshots
                .values()
                .flatten()
                .filter(|it| copy.slots.contains(*it));
            snapshots
                .map(|slot| (*slot, b.save(&b.get(*slot))))
                .collect::<Vec<_>>()
        });
        serve(self);
        self.when(duplicated, |b| {
            saved
                .into_iter()
                .flatten()
                .for_each(|(slot, value)| b.set(slot, value));
            b.observe(Observation::Doubled {
                message: message.id,
                copy: copy.id,
            });
        });
    }

    /// Advances a request whose operation has ended or suspended with this status.
    fn send_reply(&mut self, message: &MessageSlots, outcome: &Expr) {
        self.set(message.delay, 0);
        let awaited = |b: &mut Self| {
            b.when(outcome.is(status::SILENCE), |b| {
                b.set(message.stage, stage::LOST);
            });
            for (status, stage) in [
                (status::NO, stage::NO_IN_FLIGHT),
                (status::YES, stage::YES_IN_FLIGHT),
            ] {
                b.when(outcome.is(status), |b| {
                    b.set(message.stage, stage);
                    b.set(message.delay, b.first_delay(message.link));
                });
            }
        };
        self.branch(self.has_role(message, role::AWAITED), awaited, |b| {
            b.branch(
                outcome.is(status::WAITING),
                |b| b.set(message.role, role::DETACHED),
                |b| b.remove_message(message),
            );
        });
    }

    fn deliver_reply(&mut self, message: &MessageSlots, connected: &Expr) {
        // A reply does not name its operation, but the caller still waits at the call.
        let thread = self.link_of(message).from.thread;
        let code = self.program.thread_code(thread);
        let operation = self.location(thread).select(code.rests.iter().map(|it| {
            match code.lines.get(usize::from(it.pc)) {
                Some(Instruction::Call(call)) => call.operation,
                _ => 0,
            }
        }));
        let lost = self.lose_message(message, &operation, LossKind::Answer, connected.clone());
        let received = self
            .get(message.stage)
            .is(stage::YES_IN_FLIGHT)
            .if_else(stage::YES, stage::NO);
        self.branch(
            connected.and(lost.not()),
            |b| b.set(message.stage, received),
            |b| b.mark_lost(message),
        );
        self.set(message.delay, 0);
    }

    fn mark_lost(&mut self, message: &MessageSlots) {
        self.reset(
            message
                .operations
                .values()
                .flat_map(Continuation::payload)
                .chain(message.wait),
        );
        self.set(message.stage, stage::LOST);
    }

    /// Aborts the operations that wait at the server of a link.
    pub(super) fn abort_waiting(&mut self, link: usize) {
        for message in self.layout.messages_on(link).iter().rev() {
            let stages = message
                .operations
                .values()
                .flat_map(|it| it.waiting.clone());
            self.when(any(stages.map(|it| self.get(message.stage).is(it))), |b| {
                b.branch(
                    b.has_role(message, role::AWAITED),
                    |b| b.mark_lost(message),
                    |b| b.remove_message(message),
                );
            });
        }
    }
}
