//! Generates the intermediate representation for notifications (*notices*) from servers to clients, and for their handlers.
//!
//! A *mailbox* is the space for one notification in the model's state. It is empty, holds a notification that is still in flight,
//! or holds a notification that has been delivered. A client has a bounded FIFO queue of mailboxes for each kind of notification.
//!
//! A *handler* is the client's `on notice` code, which runs atomically. While the head of its queue is delivered and its node is
//! not paused, time cannot advance to the next *tick* until the handler has run.

use fencepost_language::analysis::steps::Progress;
use fencepost_language::program::{
    ClientId, ClientKind, CodeId, Handler, Instruction, Machine, ThreadId,
};
use fencepost_semantics::fairness::idle_handlers_fact;
use fencepost_semantics::interpreter::cutoff::Cutoff;
use fencepost_semantics::interpreter::observation::Observation;
use fencepost_semantics::interpreter::signal::Signal;
use fencepost_semantics::interpreter::{Choices, Event};

use super::builder::{Builder, EXIT, Key};
use super::command::Priority;
use super::scope::{Actor, Address, Scope};
use super::statement::Point;
use super::value::Value;
use crate::ir::{Expr, FALSE, Query, Stmt, TRUE, any};
use crate::layout::{Mailbox, mailbox};

impl<'a> Builder<'a> {
    pub(super) fn kind_of(&self, client: ClientId) -> &'a ClientKind {
        &self.program.kinds[usize::from(self.program.clients[client].kind)]
    }

    pub(super) fn mailbox(&self, client: ClientId, notice: u8) -> Option<&'a Mailbox> {
        self.layout.mailboxes[usize::from(client)][usize::from(notice)].as_ref()
    }

    pub(super) fn has_notification(&self, client: ClientId, notice: u8) -> Expr {
        self.mailbox(client, notice)
            .map_or(FALSE, |it| self.get(it.state).is(mailbox::DELIVERED))
    }

    /// Lowers `notify`: puts a notification into the first free mailbox of the client's queue. `delay` is the longest time to arrive.
    ///
    /// If the queue is full, the notification replaces the last entry if the queue merges notifications. Otherwise the transition is
    /// discarded, because it exceeds a bound of the search.
    pub(super) fn notify(
        &mut self,
        scope: &Scope,
        client: ClientId,
        notice: u8,
        delay: u16,
        value: &Value,
    ) {
        let queue = self.program.notice_queue(client, notice);
        let entries: Vec<_> = queue
            .places
            .iter()
            .filter_map(|it| self.mailbox(client, *it))
            .collect();
        let session = queue
            .session
            .map(|it| self.get(self.layout.clients[client][usize::from(it)].first));
        // An entry for an earlier session will be ignored, so it can be overwritten.
        let is_free = |entry: &&Mailbox| {
            let id = entry.value.as_ref().map(|it| self.get(it.first));
            let is_stale = id
                .zip(session.as_ref())
                .map_or(FALSE, |(id, session)| id.gt(0).and(id.is(session).not()));
            self.get(entry.state).is(mailbox::EMPTY).or(is_stale)
        };
        let free: Vec<_> = entries.iter().map(is_free).collect();
        let node = Machine::Node(self.program.clients[client].node);
        self.when(self.is_reachable(scope, node), |b| {
            b.observe(Observation::Notified(client, notice));
            b.first_match(&free, &mut |b, index| {
                if index.is_none() && !queue.merges {
                    b.emit(Stmt::Discard(Some(Cutoff::NoticeQueue)));
                } else if let Some(entry) = index.map(|it| &entries[it]).or(entries.last()) {
                    b.set(
                        entry.state,
                        if delay == 0 {
                            mailbox::DELIVERED
                        } else {
                            mailbox::IN_FLIGHT + delay
                        },
                    );
                    entry
                        .value
                        .iter()
                        .for_each(|it| b.store(&Address::of(it), value));
                }
            });
        });
    }

    /// Reports the snapshots in a notification that a thread or handler has taken.
    pub(super) fn signal_notice(&mut self, thread: ThreadId, notice: u8, value: &Value) {
        let ty = self.program.notices[usize::from(notice)].value.as_ref();
        self.signal_snapshots(thread, ty.map(|it| (it, value)), |it| {
            Signal::NoticeCarries(thread, it)
        });
    }

    /// Pops a delivered notification, and returns its value. The value of a notification without a payload is `yes`.
    pub(super) fn take_notification(
        &mut self,
        client: ClientId,
        notice: u8,
        into: Option<&Address>,
    ) -> Value {
        let Some(head) = self.mailbox(client, notice) else {
            return Value::None;
        };
        self.observe(Observation::TookNotice(client, notice));
        // This slot exists only in a model with real durations, where it tells the search that the handler's deadline starts again.
        self.set(head.stepped, 1);
        let value = head
            .value
            .as_ref()
            .map_or(Value::boolean(TRUE), |it| self.load(&Address::of(it)));
        let value = self.save_value(&value);
        if let Some(into) = into {
            self.store(into, &value);
        }
        let queue = self.program.notice_queue(client, notice);
        let entries: Vec<_> = queue
            .places
            .iter()
            .filter_map(|it| self.mailbox(client, *it))
            .collect();
        entries
            .array_windows()
            .for_each(|[entry, next]| self.copy(next.slots(), entry.slots()));
        self.reset(entries.last().into_iter().flat_map(|it| it.slots()));
        value
    }

    /// Whether a handler can run: its notification has been delivered, and its client is not paused.
    pub(super) fn can_handle(&self, client: ClientId, handler: &Handler) -> Expr {
        let unpaused = self.none_paused(&self.program.pauses_of_client(client));
        self.has_notification(client, handler.notice)
            .and(self.all_hold(&unpaused))
    }

    /// The bit that tells the fairness check that no handler can run, and the condition for that bit. `None` if it is not needed.
    pub(super) fn idle_handlers(&mut self) -> Option<(u64, Query)> {
        let fact = idle_handlers_fact(self.program)?;
        let query = self.query(|builder| {
            let mut ready = Vec::new();
            for client in builder.program.clients.keys() {
                let handlers = builder.kind_of(client).handlers.iter();
                ready.extend(handlers.map(|handler| builder.can_handle(client, handler)));
            }
            any(ready).not()
        });
        Some((fact, query))
    }

    /// Generates one command for each handler of a client.
    pub(super) fn handler_commands(&mut self, client: ClientId) {
        let declared = &self.program.clients[client];
        for (number, handler) in (0..).zip(&self.kind_of(client).handlers) {
            let label = format!(
                "{}: on {}",
                declared.name,
                self.program.notices[usize::from(handler.notice)].name
            );
            let delivered = Vec::from_iter(
                self.mailbox(client, handler.notice)
                    .map(|it| (it.state, mailbox::DELIVERED)),
            );
            self.command(
                label,
                Event::Handle {
                    client,
                    handler: number,
                    choices: Choices::new(),
                },
                Priority::Normal,
                delivered,
                |b| b.can_handle(client, handler),
                |b| {
                    b.run_handler(client, handler.code, Some(handler));
                    b.reset_dead(client, Some(declared.threads.start));
                    b.update_beliefs();
                },
            );
            if !self.program.mode.has_slow_handlers && !self.is_timed() {
                // Time waits for the handler. The flag says that this condition can become true several times in one tick.
                self.urgent(true, |b| b.can_handle(client, handler));
            }
        }
    }

    /// Runs the code of a handler. If `handler` is `None`, the code is that of `on restart`.
    pub(super) fn run_handler(
        &mut self,
        client: ClientId,
        code: CodeId,
        handler: Option<&Handler>,
    ) {
        self.shared(
            &Key::Handler(client, code, handler.map(|it| it.notice)),
            |b| {
                let scope = &b.scope(code, Actor::of_client(client, None), &[]);
                let taken = handler.map(|it| {
                    let into = scope.locals.first().filter(|_| it.takes_value);
                    (it.notice, b.take_notification(client, it.notice, into))
                });
                b.signal(Signal::HandlerBegins(client));
                if let Some((notice, value)) = taken {
                    b.signal_notice(scope.actor.thread(b.program), notice, &value);
                }
                b.lines(
                    scope,
                    Point {
                        pc: 0,
                        resumed: false,
                        progress: Progress::Effective,
                    },
                    &mut |b, point, line| match line {
                        Instruction::Stop | Instruction::End => b.goto(EXIT),
                        _ => b.statement(scope, point, line),
                    },
                );
                b.signal(Signal::HandlerEnds(client));
            },
        );
    }

    /// The commands that deliver delayed notifications.
    pub(super) fn arrival_commands(&mut self, client: ClientId) {
        for (notice, declared) in (0..=u8::MAX).zip(&self.program.notices) {
            let Some(entry) = self.mailbox(client, notice).filter(|it| it.is_delayed) else {
                continue;
            };
            let label = format!(
                "{} receives {}",
                self.program.clients[client].name, declared.name
            );
            let state = self.get(entry.state);
            self.command(
                label,
                Event::Arrive { client, notice },
                Priority::Normal,
                Vec::new(),
                |_| state.gt(mailbox::DELIVERED),
                |b| b.set(entry.state, mailbox::DELIVERED),
            );
            // The state is `IN_FLIGHT` plus the remaining delay, so here no delay remains and the notification must arrive.
            self.urgent(true, |_| state.is(mailbox::IN_FLIGHT));
        }
    }
}
