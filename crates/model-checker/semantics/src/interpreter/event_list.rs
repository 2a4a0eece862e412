//! Lists the events that are enabled in a state.
//!
//! The order is deterministic and must match that of the compiled model, because a path is stored
//! as a list of indices. Nondeterministic choices are enumerated by re-executing the event.
//!
//! - An *event* is one atomic transition, such as a thread's step, a delivery or a fault. It is *enabled* if it can happen next.
//! - The *tick* is the event that advances time by one unit. An event is *urgent*, or *due*, if it must happen before the tick.
//! - An *internal action* is code that a service runs by itself: a `when` rule, or an `action`, which is optional. An *instance* is
//!   one such action, or one declared fault, with its server and its parameters chosen.
//! - A *handler* is client code that runs when a notification arrives.
//! - A *cutoff* records that a bound has removed an event, so that the search is not exhaustive.
//!
//! `highest` has the highest value in use for each class of counters, which an event needs in order to raise a counter.

use fencepost_language::program::{
    ClientId, Link, PauseTarget, Program, ServerId, ServiceId, ThreadId,
};

use super::Interpreter;
use super::cutoff::Cutoffs;
use super::enabled::{has_ready_handler, pause_rule};
use super::event::Event;
use super::execute::Workspace;
use super::instance::Choices;
use super::instance::{Instance, actions, faults};
use super::run::{Fallible, Run};
use super::state::{Message, State};
use crate::cancel;

impl Interpreter {
    /// The enabled events, in a fixed order.
    ///
    /// The first of these that applies excludes the others: initialisation; urgent internal
    /// actions; urgent deliveries, with the `action`s and faults that can occur between them. Otherwise the list
    /// has, per client: resumptions, thread steps, handlers, blocked operations, deliveries and
    /// pauses. Then follow delayed notifications and internal actions, declared faults, crashes,
    /// partitions, clock jumps, and the tick if nothing is urgent.
    #[must_use]
    pub fn events(&self, state: &State, highest: &[u16]) -> Vec<Event> {
        self.guarded_events(state, highest, &Cutoffs::default()).0
    }

    /// The events of a state, and whether a bound or another cutoff has removed an event without a fault. The cutoffs that occur are
    /// recorded in `cutoffs`.
    pub(super) fn guarded_events(
        &self,
        state: &State,
        highest: &[u16],
        cutoffs: &Cutoffs,
    ) -> (Vec<Event>, bool) {
        let mut list = EventList::new(self, state, highest, Some(cutoffs));
        list.all();
        if let Some(timing) = &self.program.timing {
            state.restrict_by_timers(&self.program, timing, &mut list.events);
        }
        (list.events, list.is_cut)
    }

    /// The enabled events, each once and with no choices made. Timers are ignored.
    pub(super) fn events_without_choices(&self, state: &State) -> Vec<Event> {
        let mut list = EventList::new(self, state, &[], None);
        list.all();
        list.events
    }

    /// The enabled steps and pauses of one thread, with no choices made. Timers are ignored.
    pub fn steps_and_pauses(&self, state: &State, thread: ThreadId) -> Vec<Event> {
        let mut list = EventList::new(self, state, &[], None);
        if list.due().is_empty() && !state.has_to_arrive(&self.program) {
            list.act(thread);
            let own = self.program.pauses_of_thread(thread);
            for client in self.program.clients.keys() {
                list.pauses(
                    self.program
                        .pause_targets(client)
                        .filter(|it| own.contains(it)),
                );
            }
        }
        list.events
    }
}

/// The events of one state.
struct EventList<'a> {
    /// Where cutoffs are recorded. It is `None` if choices are not enumerated.
    cutoffs: Option<&'a Cutoffs>,
    interpreter: &'a Interpreter,
    state: &'a State,
    highest: &'a [u16],
    events: Vec<Event>,
    /// Whether a cutoff has removed an event without a fault.
    is_cut: bool,
}

impl<'a> EventList<'a> {
    fn new(
        interpreter: &'a Interpreter,
        state: &'a State,
        highest: &'a [u16],
        cutoffs: Option<&'a Cutoffs>,
    ) -> Self {
        EventList {
            interpreter,
            cutoffs,
            state,
            highest,
            events: Vec::with_capacity(16),
            is_cut: false,
        }
    }

    /// The internal actions that come before all other events.
    fn due(&self) -> Vec<Instance> {
        self.instances(actions, |at, it| self.is_due(at, it))
    }

    fn all(&mut self) {
        if !self.state.has_begun {
            self.with_choices(&Event::Begin {
                choices: Choices::new(),
            });
            return;
        }
        let due = self.due();
        if due.is_empty() && self.state.has_to_arrive(self.program()) {
            self.program()
                .clients
                .keys()
                .for_each(|client| self.deliveries(client));
            self.optional_actions();
            self.faults();
            self.crashes();
            self.partitions();
            self.jumps();
        } else if due.is_empty() {
            self.clients();
            self.late_notices();
            self.late_actions();
            self.optional_actions();
            self.faults();
            self.crashes();
            self.partitions();
            self.jumps();
            if self.can_tick() {
                self.events.push(Event::Tick);
            }
        } else {
            for instance in due {
                self.serve(&instance);
            }
        }
    }

    fn program(&self) -> &'a Program {
        &self.interpreter.program
    }

    /// Adds an event once per combination of its choices, except those that exceed a bound.
    fn with_choices(&mut self, event: &Event) {
        let Some(cutoffs) = self.cutoffs else {
            return self.events.push(event.clone());
        };
        // A failing event is listed like any other; applying it reports the error.
        self.is_cut |= self.interpreter.each_outcome(
            self.state,
            event,
            self.highest,
            cutoffs,
            &mut Workspace::default(),
            &mut |event, _, _| {
                cancel::checkpoint_growing(self.events.len(), size_of::<Event>());
                self.events.push(event);
            },
        );
    }

    /// The instances of all services that pass a test, which also gets their position in the service.
    fn instances<I: Iterator<Item = Instance>>(
        &self,
        of: impl Fn(&'a Program, ServiceId) -> I,
        test: impl Fn(usize, &Instance) -> bool,
    ) -> Vec<Instance> {
        let mut found = Vec::new();
        for service in self.program().services.keys() {
            let all = of(self.program(), service).enumerate();
            all.filter(|it| test(it.0, &it.1))
                .for_each(|it| found.push(it.1));
        }
        found
    }

    /// Evaluates a guard. A guard whose evaluation fails counts as true, so that executing the event reports the error.
    fn is_true(&self, check: impl Fn(&mut Run<'_>) -> Fallible<bool>) -> bool {
        let mut run = Run::new(self.interpreter, self.state, Choices::new(), self.highest);
        check(&mut run).unwrap_or(true)
    }

    /// Whether an internal action must run now. A rule without `within` must run as soon as it is enabled, and a rule with `within`
    /// must run when its countdown reaches 0.
    fn is_due(&self, at: usize, instance: &Instance) -> bool {
        let service = &self.program().services[instance.service];
        match service.acts[usize::from(instance.number)].within {
            0 => {
                !instance.is_optional(self.program())
                    && self.is_true(|run| run.is_action_enabled(instance))
            }
            _ => self.countdown(at, instance) == Some(0),
        }
    }

    fn countdown(&self, at: usize, instance: &Instance) -> Option<u16> {
        self.state.services[instance.service].countdowns[at]
    }

    fn clients(&mut self) {
        let clients = self.program().clients.keys();
        for client in clients {
            let threads = self.program().clients[client].threads.clone();
            for of in self.program().pause_targets(client) {
                let is_paused = self.state.paused.iter().any(|paused| paused.of == of);
                if is_paused && self.state.nobody_has_acted() {
                    self.events.push(Event::Resume(of));
                }
            }
            threads.clone().for_each(|it| self.act(it));
            self.handlers(client);
            for thread in threads {
                self.proceed(thread);
            }
            self.deliveries(client);
            self.pauses(self.program().pause_targets(client));
        }
    }

    fn act(&mut self, thread: ThreadId) {
        let (program, state) = (self.program(), self.state);
        if state.can_act(program, thread) || state.can_fail_call(program, thread) {
            let choices = Choices::new();
            self.with_choices(&Event::Act { thread, choices });
        }
    }

    fn pauses(&mut self, targets: impl Iterator<Item = PauseTarget>) {
        for of in targets {
            if self.can_pause(of) {
                self.events.push(Event::Pause(of));
            }
        }
    }

    /// Whether a pause may begin in this state, which requires that the pause delays a thread or a handler. A pause that begins in any
    /// other state can be postponed to such a state.
    fn can_pause(&self, of: PauseTarget) -> bool {
        let (program, state) = (self.program(), self.state);
        let is_paused = state.paused.iter().any(|paused| paused.of == of);
        let Some(rule) = pause_rule(program, state, of)
            .filter(|_| !is_paused && !state.is_in_pause_gap(program, of))
        else {
            return false;
        };
        let is_endless = program.adversary.pauses[rule].length.is_none();
        // A thread at an unbounded wait (`is_free`) can be late without a pause. A pause that never ends also matters where a
        // holder may wait forever, because a paused holder does not count as healthy.
        let delays_thread = |id: ThreadId| {
            let thread = &state.threads[id];
            state.is_ready(program, id) && !state.is_free(program, id)
                || is_endless && thread.running && program.may_idle_as_holder(id, thread.pc)
        };
        let delays_handler = |client: ClientId| {
            let kind = &program.kinds[usize::from(program.clients[client].kind)];
            kind.handlers
                .iter()
                .any(|it| state.can_handle(program, client, it.notice))
        };
        program.threads_paused_by(of).any(delays_thread)
            || program.clients_paused_by(of).any(delays_handler)
    }

    fn handlers(&mut self, client: ClientId) {
        let kind = self.program().clients[client].kind;
        let handlers = &self.interpreter.program.kinds[usize::from(kind)].handlers;
        for (handler, it) in (0..).zip(handlers) {
            if self.state.can_handle(self.program(), client, it.notice) {
                self.with_choices(&Event::Handle {
                    client,
                    handler,
                    choices: Choices::new(),
                });
            }
        }
    }

    /// Lists the blocked operations of a thread's call that can resume, in the order of their servers.
    fn proceed(&mut self, thread: ThreadId) {
        let Some(call) = &self.state.threads[thread].call else {
            return;
        };
        let mut servers: Vec<(usize, ServerId)> = call
            .replies
            .iter()
            .map(|(server, _)| *server)
            .enumerate()
            .collect();
        servers.sort_by_key(|(_, server)| *server);
        for (at, server) in servers {
            if self.state.can_proceed(self.program(), thread, at).is_some() {
                self.with_choices(&Event::Proceed {
                    thread,
                    server,
                    choices: Choices::new(),
                });
            }
        }
    }

    fn deliveries(&mut self, client: ClientId) {
        let program = self.program();
        let own = program.clients[client].threads.clone();
        let links = program.network.links.iter().zip(&self.state.messages);
        let links = links.filter(|it| !it.1.is_empty() && own.contains(&it.0.from.thread));
        for id in links.flat_map(in_flight) {
            if self.state.can_deliver(self.program(), id).is_some()
                || self.state.can_ignore(self.program(), id)
            {
                self.with_choices(&Event::Deliver {
                    message: id,
                    choices: Choices::new(),
                });
            }
        }
    }

    /// Lists the arrival of each notification that is still in flight.
    fn late_notices(&mut self) {
        for (client, it) in self.state.clients.iter_enumerated() {
            for (notice, pending) in (0..=u8::MAX).zip(&it.notices) {
                if pending
                    .as_ref()
                    .is_some_and(|pending| pending.late.is_some())
                {
                    self.events.push(Event::Arrive { client, notice });
                }
            }
        }
    }

    fn serve(&mut self, instance: &Instance) {
        let event = Event::Serve {
            instance: instance.clone(),
            choices: Choices::new(),
        };
        self.with_choices(&event);
    }

    /// Lists the rules with `within` whose countdown is running. They may run now, before their deadline.
    fn late_actions(&mut self) {
        for instance in self.instances(actions, |at, it| self.countdown(at, it).is_some()) {
            self.serve(&instance);
        }
    }

    fn optional_actions(&mut self) {
        if !self.program().has_actions() {
            return;
        }
        for instance in self.instances(actions, |_, it| it.is_optional(self.program())) {
            if self.is_true(|run| run.is_action_enabled(&instance)) {
                self.serve(&instance);
            }
        }
    }

    fn faults(&mut self) {
        let is_allowed = |_, it: &Instance| {
            let state = &self.state.services[it.service];
            state.faults_left[usize::from(it.number)] != Some(0)
        };
        for instance in self.instances(faults, is_allowed) {
            if self.is_true(|run| run.can_fault(&instance)) {
                let event = Event::Fault {
                    instance,
                    choices: Choices::new(),
                };
                self.with_choices(&event);
            }
        }
    }

    fn crashes(&mut self) {
        for machine in self.program().adversary.machines() {
            let may = |stays_down| {
                let rule = self.state.crash_rule(self.program(), machine, stays_down);
                self.state.is_up(machine) && rule.is_some()
            };
            let (may_restart, may_crash) = (may(false), may(true));
            let choices = Choices::new;
            if !self.state.is_up(machine) && self.state.nobody_has_acted() {
                let choices = choices();
                self.with_choices(&Event::Recover { machine, choices });
            }
            if may_restart {
                let choices = choices();
                self.with_choices(&Event::Restart { machine, choices });
            }
            if may_crash {
                self.events.push(Event::Crash(machine));
            }
        }
    }

    fn partitions(&mut self) {
        if self.state.partition.is_some() && self.state.nobody_has_acted() {
            self.events.push(Event::Heal);
        }
        if self.state.can_partition(self.program()) {
            let choices = Choices::new();
            self.with_choices(&Event::Part { choices });
        }
    }

    /// Clocks jump at the beginning of a tick.
    fn jumps(&mut self) {
        if !self.state.nobody_has_acted() {
            return;
        }
        let rules = self.interpreter.program.adversary.clocks.jumps.iter();
        for (rule, it) in (0..).zip(rules) {
            if self.state.clocks.jumps_left[usize::from(rule)] == Some(0) {
                continue;
            }
            for clock in &it.of {
                self.with_choices(&Event::Jump {
                    rule,
                    clock: *clock,
                    choices: Choices::new(),
                });
            }
        }
    }

    /// Whether nothing urgent is left in this tick.
    fn can_tick(&self) -> bool {
        let program = self.program();
        let threads = program.threads.keys();
        let nobody_is_due = || {
            threads
                .clone()
                .all(|thread| !self.state.is_due(program, thread))
        };
        // `can_proceed` and `can_deliver` return `Some(true)` for an event that is possible and urgent.
        let nothing_proceeds = threads.clone().all(|thread: ThreadId| {
            let call = self.state.threads[thread].call.as_ref();
            let servers = call.map_or(0, |call| call.replies.len());
            (0..servers).all(|at| self.state.can_proceed(program, thread, at) != Some(true))
        });
        let mut notices = self.state.clients.iter().flat_map(|it| &it.notices);
        let nothing_has_to_arrive = notices.all(|pending| {
            let late = pending.as_ref().and_then(|pending| pending.late);
            late != Some(0)
        });
        let links = program.network.links.iter().zip(&self.state.messages);
        let mut messages = links.flat_map(in_flight);
        let no_delivery_is_due =
            messages.all(|message| self.state.can_deliver(program, message) != Some(true));
        let no_handler_is_due =
            || program.mode.has_slow_handlers || !has_ready_handler(program, self.state);
        // In continuous time, threads and handlers have deadlines instead.
        (program.timing.is_some() || nobody_is_due() && no_handler_is_due())
            && nothing_proceeds
            && nothing_has_to_arrive
            && no_delivery_is_due
    }
}

/// The ids of the messages on a link.
fn in_flight((link, messages): (&Link, &Vec<Message>)) -> impl Iterator<Item = ThreadId> + use<> {
    link.first.onwards().take(messages.len())
}
