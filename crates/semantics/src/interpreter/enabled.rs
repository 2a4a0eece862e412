//! Enumeration and dispatch of the events that are enabled in a state.
//!
//! The order is deterministic and must match that of the compiled model, because a path is stored
//! as a list of indices. Nondeterministic choices are enumerated by re-executing the event.

use std::cell::RefCell;

use fencepost_language::program::{
    ClientId, Expr, Instruction, Link, PauseTarget, Program, ServerId, ServiceId, ThreadId,
};

use super::cutoff::Cutoffs;
use super::event::{Choices, Event};
use super::instance::{Instance, actions, faults};
use super::run::{Executor, Fallible, Frame, ModelError, Run};
use super::signal::{Activity, Signal};
use super::state::{BlockedOperation, Message, Reply, State};
use super::{Interpreter, Observation, Successor};
use crate::cancel;

/// The result of an event, and its signals with the number of observations before each.
pub(super) type Executed = (Successor, Vec<(usize, Signal)>);

impl State {
    /// Whether a thread must take a step before the tick can end.
    #[must_use]
    pub fn is_due(&self, program: &Program, id: ThreadId) -> bool {
        self.has_deadline(program, id) && self.can_act(program, id)
    }

    /// As [`State::is_due`], but saves the copy of the state that evaluating a condition otherwise needs.
    pub(super) fn is_due_in_place(&mut self, program: &Program, id: ThreadId) -> bool {
        match self.line(program, id) {
            Some(Instruction::WaitUntil(condition)) => {
                self.has_deadline(program, id)
                    && self.is_awake(program, id)
                    && self.threads[usize::from(id)].left == 0
                    && {
                        let frame = self.frame(program, id);
                        evaluated(program, self, frame, condition)
                    }
            }
            _ => self.is_due(program, id),
        }
    }

    pub(super) fn has_deadline(&self, program: &Program, id: ThreadId) -> bool {
        let client = program.threads[usize::from(id)].client;
        let kind = program.clients[usize::from(client)].kind;
        !program.kinds[usize::from(kind)].any_pace && !self.is_free(program, id)
    }

    fn is_awake(&self, program: &Program, id: ThreadId) -> bool {
        let thread = &self.threads[usize::from(id)];
        thread.running && !thread.acted && self.pause_of(program, id).is_none()
    }

    /// Whether a thread is at an unbounded wait.
    fn is_free(&self, program: &Program, id: ThreadId) -> bool {
        matches!(
            self.line(program, id),
            Some(Instruction::WaitAny | Instruction::Wait { most: None, .. })
        )
    }

    pub(super) fn line<'p>(&self, program: &'p Program, id: ThreadId) -> Option<&'p Instruction> {
        let code = program.threads[usize::from(id)].code;
        let pc = self.threads[usize::from(id)].pc;
        program.codes[usize::from(code)].lines.get(usize::from(pc))
    }

    fn can_act(&self, program: &Program, id: ThreadId) -> bool {
        self.can_act_if(program, id, |condition| self.holds(program, id, condition))
    }

    /// `holds` evaluates the condition that the thread waits for.
    fn can_act_if(
        &self,
        program: &Program,
        id: ThreadId,
        holds: impl FnOnce(&Expr) -> bool,
    ) -> bool {
        let thread = &self.threads[usize::from(id)];
        if !self.is_awake(program, id) {
            return false;
        }
        match self.line(program, id) {
            Some(Instruction::WaitUntil(condition)) => thread.left == 0 && holds(condition),
            Some(Instruction::Await { notice, within, .. }) => {
                let client = program.threads[usize::from(id)].client;
                let inbox = &self.clients[usize::from(client)].notices[usize::from(*notice)];
                let has_arrived = inbox.as_ref().is_some_and(|pending| pending.late.is_none());
                has_arrived || (within.is_some() && thread.left == 0)
            }
            Some(Instruction::Call(call)) if call.within.is_some() && thread.left == 0 => true,
            Some(Instruction::Call(call)) => match &thread.call {
                Some(state) => state.is_decided(call),
                None if self.is_in_flight(program, id, call) => {
                    self.is_call_decided(program, id, call)
                }
                None => thread.left == 0,
            },
            _ => thread.left == 0,
        }
    }

    /// Whether a thread is exempt from fairness: stopped, paused, at an unbounded wait, or blocked
    /// on something other than time.
    pub fn has_nothing_to_do(&self, program: &Program, id: ThreadId) -> bool {
        let thread = &self.threads[usize::from(id)];
        if !thread.running || self.is_free(program, id) || self.pause_of(program, id).is_some() {
            return true;
        }
        match self.line(program, id) {
            Some(Instruction::WaitUntil(condition)) => !self.holds(program, id, condition),
            Some(Instruction::Await { notice, within, .. }) => {
                let client = program.threads[usize::from(id)].client;
                let inbox = &self.clients[usize::from(client)].notices[usize::from(*notice)];
                let has_arrived = inbox.as_ref().is_some_and(|pending| pending.late.is_none());
                !has_arrived && within.is_none()
            }
            Some(Instruction::Call(call)) if call.within.is_none() => match &thread.call {
                Some(state) => !state.is_decided(call),
                None => !self.is_call_decided(program, id, call),
            },
            _ => false,
        }
    }

    /// What a thread is doing, as far as progress is concerned.
    pub(super) fn activity(&self, program: &Program, id: ThreadId) -> Activity {
        let thread = &self.threads[usize::from(id)];
        Activity {
            at: thread.running.then_some(thread.pc),
            is_paused: self.pause_of(program, id).is_some(),
        }
    }

    /// Evaluates a thread's condition. An error counts as true, so that the next step reports it.
    fn holds(&self, program: &Program, id: ThreadId, condition: &Expr) -> bool {
        evaluated(
            program,
            &mut self.clone(),
            self.frame(program, id),
            condition,
        )
    }

    fn frame(&self, program: &Program, id: ThreadId) -> Frame {
        Frame {
            code: program.threads[usize::from(id)].code,
            locals: self.threads[usize::from(id)].locals.clone(),
            executor: Executor::Thread(id),
        }
    }

    /// `Some(is_urgent)` if the blocked operation at this position of a call can resume.
    fn can_proceed(&self, program: &Program, id: ThreadId, at: usize) -> Option<bool> {
        let thread = &self.threads[usize::from(id)];
        let Some(Instruction::Call(call)) = self.line(program, id) else {
            return None;
        };
        let (server, reply) = thread.call.as_ref()?.replies.get(at)?;
        let Reply::Waits(pending) = reply else {
            return None;
        };
        self.can_resume(program, call.service, call.operation, *server, id, pending)
    }

    /// `Some(is_urgent)` if a blocked operation can resume.
    pub(super) fn can_resume(
        &self,
        program: &Program,
        service: ServiceId,
        operation: u8,
        server: ServerId,
        thread: ThreadId,
        pending: &BlockedOperation,
    ) -> Option<bool> {
        if pending.left > 0 {
            return None;
        }
        let known = &program.services[usize::from(service)];
        let code = known.operations[usize::from(operation)].code;
        match &program.codes[usize::from(code)].lines[usize::from(pending.pc)] {
            Instruction::Wait { most: max, .. } => Some(max.is_some()),
            Instruction::WaitUntil(condition) => {
                let executor = Executor::Server {
                    service,
                    server,
                    thread: Some(thread),
                };
                let frame = Frame {
                    code,
                    locals: pending.locals.clone(),
                    executor,
                };
                evaluated(program, &mut self.clone(), frame, condition).then_some(true)
            }
            _ => None,
        }
    }

    pub(super) fn can_handle(&self, program: &Program, client: ClientId, notice: u8) -> bool {
        let targets = program.pauses_of_client(client);
        let is_paused = self.paused.iter().any(|it| targets.contains(&it.of));
        let inbox = &self.clients[usize::from(client)].notices[usize::from(notice)];
        !is_paused && inbox.as_ref().is_some_and(|pending| pending.late.is_none())
    }

    pub(super) fn nobody_has_acted(&self) -> bool {
        self.threads.iter().all(|thread| !thread.acted)
    }
}

/// Evaluates a condition. This leaves the state as it is.
fn evaluated(program: &Program, state: &mut State, mut frame: Frame, condition: &Expr) -> bool {
    let mut seen = Vec::new();
    let mut run = Run::for_condition(program, state, &mut seen, &[]);
    run.is_true(&mut frame, condition).unwrap_or(true)
}

impl Interpreter {
    /// The enabled events, in a fixed order.
    ///
    /// The first of these that applies excludes the others: initialisation; urgent internal
    /// actions; urgent deliveries, with the faults that can occur between them. Otherwise the list
    /// has, per client: resumptions, thread steps, handlers, blocked operations, deliveries and
    /// pauses. Then follow delayed notifications and internal actions, declared faults, crashes,
    /// partitions, clock jumps, and the tick if nothing is urgent.
    #[must_use]
    pub fn events(&self, state: &State, highest: &[u16]) -> Vec<Event> {
        self.guarded_events(state, highest, &Cutoffs::default()).0
    }

    /// The events of a state, and whether a bound or guard removed a fault-free one. Notes the guards that trip.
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

    /// Executes an event once per combination of its choices, except those that exceed a bound. Returns whether a
    /// fault-free one did.
    pub(super) fn each_outcome(
        &self,
        state: &State,
        event: &Event,
        highest: &[u16],
        cutoffs: &Cutoffs,
        visit: &mut impl FnMut(Event, Fallible<Executed>, &[Observation]),
    ) -> bool {
        let (mut script, mut is_cut) = (Some(Choices::new()), false);
        while let Some(next) = script {
            cancel::checkpoint();
            let (mut state, mut seen) = (state.clone(), Vec::with_capacity(16));
            let mut run = Run::new(self, &mut state, &mut seen, next, highest);
            let result = run.dispatch(event);
            run.cutoff.into_iter().for_each(|it| cutoffs.note(it));
            is_cut |= run.is_pruned && run.faults == 0;
            script = run.chooser.next();
            let Run {
                is_pruned,
                chooser,
                faults,
                inexact_class,
                taken,
                signals,
                ..
            } = run;
            if !is_pruned {
                let executed = result.map(|()| {
                    (
                        Successor {
                            state,
                            faults,
                            lagged: inexact_class,
                            taken,
                        },
                        signals,
                    )
                });
                visit(event.clone().with(chooser.chosen), executed, &seen);
            }
        }
        is_cut
    }

    /// Executes an event and appends its observations to `seen`. `highest` holds the maximum of
    /// each counter class, monitors included.
    ///
    /// # Errors
    /// On a run-time error in the model.
    pub fn apply(
        &self,
        state: &State,
        event: &Event,
        highest: &[u16],
        seen: &mut Vec<Observation>,
    ) -> Result<Successor, ModelError> {
        Ok(self.execute(state, event, highest, &mut 0, seen)?.0)
    }

    /// As [`Interpreter::apply`], with the signals. New ids are above `latest_id`, which is updated.
    pub(super) fn execute(
        &self,
        state: &State,
        event: &Event,
        highest: &[u16],
        latest_id: &mut u16,
        seen: &mut Vec<Observation>,
    ) -> Fallible<Executed> {
        let mut next = state.clone();
        let (faults, inexact_class, taken, signals) = {
            let script = event.choices().cloned().unwrap_or_default();
            let mut run = Run::new(self, &mut next, seen, script, highest);
            run.latest_id = *latest_id;
            run.dispatch(event)?;
            *latest_id = run.latest_id;
            (run.faults, run.inexact_class, run.taken, run.signals)
        };
        let successor = Successor {
            state: next,
            faults,
            lagged: inexact_class,
            taken,
        };
        Ok((successor, signals))
    }
}

impl Event {
    /// The nondeterministic choices of the event.
    #[must_use]
    pub fn choices(&self) -> Option<&Choices> {
        match self {
            Event::Act { choices, .. }
            | Event::Proceed { choices, .. }
            | Event::Deliver { choices, .. }
            | Event::Handle { choices, .. }
            | Event::Serve { choices, .. }
            | Event::Fault { choices, .. }
            | Event::Recover { choices, .. }
            | Event::Restart { choices, .. }
            | Event::Part { choices }
            | Event::Begin { choices }
            | Event::Jump { choices, .. } => Some(choices),
            Event::Resume(_)
            | Event::Pause(_)
            | Event::Arrive { .. }
            | Event::Crash(_)
            | Event::Heal
            | Event::Tick => None,
        }
    }

    /// The event as it is listed before its choices are made.
    #[must_use]
    pub fn without_choices(&self) -> Event {
        self.clone().with(Choices::new())
    }

    fn with(self, chosen: Choices) -> Event {
        match self {
            Event::Act { thread, .. } => Event::Act {
                thread,
                choices: chosen,
            },
            Event::Proceed { thread, server, .. } => Event::Proceed {
                thread,
                server,
                choices: chosen,
            },
            Event::Deliver { letter: id, .. } => Event::Deliver {
                letter: id,
                choices: chosen,
            },
            Event::Handle {
                client, handler, ..
            } => Event::Handle {
                client,
                handler,
                choices: chosen,
            },
            Event::Serve {
                service,
                server,
                act,
                bound,
                ..
            } => Event::Serve {
                service,
                server,
                act,
                bound,
                choices: chosen,
            },
            Event::Fault {
                service,
                server,
                fault,
                bound,
                ..
            } => Event::Fault {
                service,
                server,
                fault,
                bound,
                choices: chosen,
            },
            Event::Recover { machine, .. } => Event::Recover {
                machine,
                choices: chosen,
            },
            Event::Restart { machine, .. } => Event::Restart {
                machine,
                choices: chosen,
            },
            Event::Part { .. } => Event::Part { choices: chosen },
            Event::Begin { .. } => Event::Begin { choices: chosen },
            Event::Jump { rule, clock, .. } if self.as_time().is_none() => Event::Jump {
                rule,
                clock,
                choices: chosen,
            },
            other => other,
        }
    }
}

impl Run<'_> {
    pub(super) fn dispatch(&mut self, event: &Event) -> Fallible<()> {
        self.perform(event)?;
        self.follow_timers()?;
        self.count_down()?;
        self.settle()
    }

    /// Executes an event without updating the beliefs and deadlines that follow from the state.
    pub(super) fn perform(&mut self, event: &Event) -> Fallible<()> {
        match event {
            Event::Resume(of) => self.resume(*of),
            Event::Act { thread, .. } => self.act(*thread)?,
            Event::Pause(of) => {
                if let Some(rule) = pause_rule(self.program(), self.state, *of) {
                    self.pause(*of, rule);
                }
            }
            Event::Proceed { thread, server, .. } => self.proceed(*thread, *server)?,
            Event::Deliver { letter: id, .. } => self.deliver(*id)?,
            Event::Handle {
                client, handler, ..
            } => self.handle(*client, *handler)?,
            Event::Arrive { client, notice } => {
                let notices = &mut self.state.clients[usize::from(*client)].notices;
                if let Some(pending) = &mut notices[usize::from(*notice)] {
                    pending.late = None;
                }
            }
            Event::Serve {
                service,
                server,
                act,
                bound,
                ..
            } => {
                let (service, server, number) = (*service, *server, *act);
                let bound = bound.clone();
                self.run_internal_action(&Instance {
                    service,
                    server,
                    number,
                    bound,
                })?;
            }
            Event::Fault {
                service,
                server,
                fault,
                bound,
                ..
            } => {
                let (service, server, number) = (*service, *server, *fault);
                let bound = bound.clone();
                self.fault(&Instance {
                    service,
                    server,
                    number,
                    bound,
                })?;
            }
            Event::Recover { machine, .. } => self.recover(*machine)?,
            Event::Restart { machine, .. } => self.restart(*machine)?,
            Event::Crash(machine) => self.crash(*machine),
            Event::Part { .. } => self.partition()?,
            Event::Heal => self.heal(),
            Event::Begin { .. } => self.initialise()?,
            Event::Jump { rule, clock, .. } => match event.as_time() {
                Some(time) => self.pass_time(time),
                None => self.jump(*rule, *clock)?,
            },
            Event::Tick => self.tick()?,
        }
        Ok(())
    }
}

/// The ids of the messages on a link.
fn in_flight((link, messages): (&Link, &Vec<Message>)) -> impl Iterator<Item = ThreadId> + use<> {
    (link.first..=ThreadId::MAX).take(messages.len())
}

/// The first matching pause rule with budget left.
fn pause_rule(program: &Program, state: &State, of: PauseTarget) -> Option<usize> {
    let rules = program.adversary.pauses.iter().zip(&state.pauses_left);
    rules
        .into_iter()
        .position(|(rule, left)| rule.of.contains(&of) && *left != Some(0))
}

/// The events of one state.
struct EventList<'a> {
    /// `None` if choices are not enumerated.
    cutoffs: Option<&'a Cutoffs>,
    interpreter: &'a Interpreter,
    state: &'a State,
    highest: &'a [u16],
    events: Vec<Event>,
    is_cut: bool,
    /// The copy of the state in which conditions are evaluated.
    scratch: RefCell<Option<State>>,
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
            events: Vec::new(),
            is_cut: false,
            scratch: RefCell::default(),
        }
    }

    fn all(&mut self) {
        if !self.state.has_begun {
            self.with_choices(&Event::Begin {
                choices: Choices::new(),
            });
            return;
        }
        let due = self.due_actions();
        if due.is_empty() && self.state.has_to_arrive(self.program()) {
            (0..)
                .take(self.program().clients.len())
                .for_each(|client| self.deliveries(client));
            self.faults();
            self.crashes();
            self.partitions();
            self.jumps();
        } else if due.is_empty() {
            self.clients();
            self.late_notices();
            self.late_actions();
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

    fn program(&self) -> &Program {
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
            &mut |event, _, _| {
                cancel::checkpoint_growing(self.events.len(), size_of::<Event>());
                self.events.push(event);
            },
        );
    }

    fn instances(&self, of: impl Fn(&Program, u8) -> Vec<Instance>) -> Vec<Instance> {
        let services = (0..).take(self.program().services.len());
        services
            .flat_map(|service| of(self.program(), service))
            .collect()
    }

    fn is_true(&self, check: impl Fn(&mut Run<'_>) -> Fallible<bool>) -> bool {
        let mut scratch = self.scratch.borrow_mut();
        let mut seen = Vec::new();
        let mut run = Run::new(
            self.interpreter,
            scratch.get_or_insert_with(|| self.state.clone()),
            &mut seen,
            Choices::new(),
            self.highest,
        );
        check(&mut run).unwrap_or(true)
    }

    fn can_act(&self, id: ThreadId) -> bool {
        let (program, state) = (self.program(), self.state);
        state.can_act_if(program, id, |condition| {
            let mut scratch = self.scratch.borrow_mut();
            let scratch = scratch.get_or_insert_with(|| state.clone());
            evaluated(program, scratch, state.frame(program, id), condition)
        })
    }

    /// The urgent internal actions.
    fn due_actions(&self) -> Vec<Instance> {
        let all = self.instances(|program, service| actions(program, service).collect());
        all.into_iter()
            .filter(|instance| self.is_due(instance))
            .collect()
    }

    fn is_due(&self, instance: &Instance) -> bool {
        let service = &self.program().services[usize::from(instance.service)];
        match service.acts[usize::from(instance.number)].within {
            0 => self.is_true(|run| run.is_action_enabled(instance)),
            _ => self.countdown(instance) == Some(0),
        }
    }

    fn countdown(&self, instance: &Instance) -> Option<u16> {
        let place =
            actions(self.program(), instance.service).position(|other| other == *instance)?;
        self.state.services[usize::from(instance.service)].countdowns[place]
    }

    fn clients(&mut self) {
        let clients = (0..).take(self.program().clients.len());
        for client in clients {
            let threads = self.program().clients[usize::from(client)].threads.clone();
            let pausable = self.pausable(client);
            for of in &pausable {
                let is_paused = self.state.paused.iter().any(|paused| paused.of == *of);
                if is_paused && self.state.nobody_has_acted() {
                    self.events.push(Event::Resume(*of));
                }
            }
            for thread in threads.clone() {
                if self.can_act(thread) {
                    self.with_choices(&Event::Act {
                        thread,
                        choices: Choices::new(),
                    });
                }
            }
            self.handlers(client);
            for thread in threads {
                self.proceed(thread);
            }
            self.deliveries(client);
            for of in pausable {
                if self.can_pause(of) {
                    self.events.push(Event::Pause(of));
                }
            }
        }
    }

    /// A client's pause targets that have a rule.
    fn pausable(&self, client: ClientId) -> Vec<PauseTarget> {
        let program = self.program();
        let has_rule = |of: &PauseTarget| {
            program
                .adversary
                .pauses
                .iter()
                .any(|rule| rule.of.contains(of))
        };
        program.pause_targets(client).filter(has_rule).collect()
    }

    /// Whether a pause may begin here. One that begins anywhere else can be postponed to such a state.
    fn can_pause(&self, of: PauseTarget) -> bool {
        let (program, state) = (self.program(), self.state);
        let is_paused = state.paused.iter().any(|paused| paused.of == of);
        let Some(rule) = pause_rule(program, state, of)
            .filter(|_| !is_paused && !state.is_in_pause_gap(program, of))
        else {
            return false;
        };
        let is_endless = program.adversary.pauses[rule].length.is_none();
        let delays_thread = |id: ThreadId| {
            let thread = &state.threads[usize::from(id)];
            self.can_act(id) && !state.is_free(program, id)
                || is_endless && thread.running && program.may_idle_as_holder(id, thread.pc)
        };
        let delays_handler = |client: ClientId| {
            let kind = &program.kinds[usize::from(program.clients[usize::from(client)].kind)];
            kind.handlers
                .iter()
                .any(|it| state.can_handle(program, client, it.notice))
        };
        program.threads_paused_by(of).any(delays_thread)
            || program.clients_paused_by(of).any(delays_handler)
    }

    fn handlers(&mut self, client: ClientId) {
        let kind = self.program().clients[usize::from(client)].kind;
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

    fn proceed(&mut self, thread: ThreadId) {
        let Some(call) = &self.state.threads[usize::from(thread)].call else {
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
        let own = program.clients[usize::from(client)].threads.clone();
        let links = program.network.links.iter().zip(&self.state.letters);
        let links = links.filter(|it| !it.1.is_empty() && own.contains(&it.0.from.thread));
        let ids: Vec<ThreadId> = links.flat_map(in_flight).collect();
        for id in ids {
            if self.state.can_deliver(self.program(), id).is_some()
                || self.state.can_ignore(self.program(), id)
            {
                self.with_choices(&Event::Deliver {
                    letter: id,
                    choices: Choices::new(),
                });
            }
        }
    }

    fn late_notices(&mut self) {
        for (client, it) in (0..).zip(&self.state.clients) {
            for (notice, pending) in (0..).zip(&it.notices) {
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
            service: instance.service,
            server: instance.server,
            act: instance.number,
            bound: instance.bound.clone(),
            choices: Choices::new(),
        };
        self.with_choices(&event);
    }

    fn late_actions(&mut self) {
        let all = self.instances(|program, service| actions(program, service).collect());
        for instance in all {
            if self.countdown(&instance).is_some() {
                self.serve(&instance);
            }
        }
    }

    fn faults(&mut self) {
        let all = self.instances(|program, service| faults(program, service).collect());
        for instance in all {
            let state = &self.state.services[usize::from(instance.service)];
            let is_allowed = state.faults_left[usize::from(instance.number)] != Some(0);
            if is_allowed && self.is_true(|run| run.can_fault(&instance)) {
                let event = Event::Fault {
                    service: instance.service,
                    server: instance.server,
                    fault: instance.number,
                    bound: instance.bound.clone(),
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
        let threads = (0..).take(program.threads.len());
        let nobody_is_due = || {
            threads
                .clone()
                .all(|thread| !self.state.is_due(program, thread))
        };
        let nothing_proceeds = threads.clone().all(|thread: ThreadId| {
            let call = self.state.threads[usize::from(thread)].call.as_ref();
            let servers = call.map_or(0, |call| call.replies.len());
            (0..servers).all(|at| self.state.can_proceed(program, thread, at) != Some(true))
        });
        let no_handler_is_ready = || {
            (0..).zip(&program.clients).all(|(client, it)| {
                let handlers = &program.kinds[usize::from(it.kind)].handlers;
                handlers
                    .iter()
                    .all(|handler| !self.state.can_handle(program, client, handler.notice))
            })
        };
        let mut notices = self.state.clients.iter().flat_map(|it| &it.notices);
        let nothing_has_to_arrive = notices.all(|pending| {
            let late = pending.as_ref().and_then(|pending| pending.late);
            late != Some(0)
        });
        let links = program.network.links.iter().zip(&self.state.letters);
        let mut messages = links.flat_map(in_flight);
        let no_delivery_is_due =
            messages.all(|message| self.state.can_deliver(program, message) != Some(true));
        let no_handler_is_due = || program.annotations().has_slow_handlers || no_handler_is_ready();
        // In continuous time, threads and handlers have deadlines instead.
        (program.timing.is_some() || nobody_is_due() && no_handler_is_due())
            && nothing_proceeds
            && nothing_has_to_arrive
            && no_delivery_is_due
    }
}
