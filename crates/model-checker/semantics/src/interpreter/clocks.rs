//! Clock drift, offsets and jumps.
//!
//! Every countdown is stored in ticks of its owner's clock, and a clock reading as an offset from
//! true time.
//!
//! - A *tick* is the model's unit of time. *True time* is the time of a perfect clock.
//! - A *countdown* is the time that a lease, a timer or a wait has left.
//! - The *owner* of a clock is a server, a *node* (a machine on which clients run), or the state that the servers of a service share.
//! - A drifting clock follows a table of phases, `beats`. A phase says how far the clock moves in one tick of true time, and which
//!   phase comes next.
//! - A *timed* program, which has `timing`, uses real durations instead of ticks. Its countdowns refer to a list of timers.
//!
//! The methods named `pass_…` let time pass for the countdowns in one part of the state. Their `Elapsed` has the ticks on the owner's
//! clock (`own`), the ticks of true time (`real`) and, in a timed program, the timer that expires (`ends`).

use fencepost_language::program::clocks::ClockOwner;
use fencepost_language::program::{
    Instruction, Program, ServerId, ServiceId, ThreadId, Ticks, Type, Variable,
};

use super::Observation;
use super::instance::actions;
use super::run::{Executor, Fallible, Run};
use super::state::{BlockedOperation, DeliveryStage, Message, Reply, Value};
use super::time::{Elapsed, ExpiredField, pass};
use crate::exact_rates;

/// Every owner of a clock. A service with a single server has no separate clock for its shared state.
pub(super) fn owners(program: &Program) -> Vec<ClockOwner> {
    let mut owners = Vec::new();
    for (service, it) in program.services.iter_enumerated() {
        owners.extend((0..it.servers).map(|server| ClockOwner::Server(service, server)));
        if it.servers > 1 {
            owners.push(ClockOwner::Shared(service));
        }
    }
    let nodes = (0..).zip(&program.nodes);
    owners.extend(nodes.map(|(node, _)| ClockOwner::Node(node)));
    owners
}

impl Run<'_> {
    /// Advances every clock by one tick of true time, at its own rate.
    pub(super) fn tick_of_clocks(&mut self) {
        let clocks = &self.program().adversary.clocks;
        for owner in owners(self.program()) {
            let own = match clocks.of(owner) {
                None => 1,
                Some(clock) => {
                    let state = &mut self.state.clocks.all[clock];
                    let phase = clocks.all[clock].beats[usize::from(state.beat)];
                    state.beat = phase.next;
                    phase.moves.into()
                }
            };
            self.pass_on(
                owner,
                Elapsed {
                    own,
                    real: 1,
                    ends: 0,
                },
            );
        }
    }

    /// The countdown for a wait. `wait 1` means the next tick, whatever the clock's rate.
    pub(super) fn pace(&self, thread: ThreadId, ticks: Ticks) -> Ticks {
        let clocks = &self.program().adversary.clocks;
        let clock = clocks.of(ClockOwner::Node(self.program().node_of(thread)));
        let keeps_time = clock.is_none_or(|clock| clocks.keeps_time(clock));
        if ticks == 1 && !keeps_time && self.program().timing.is_none() {
            0
        } else {
            ticks
        }
    }

    /// Whose clock an executor reads.
    pub(super) fn own_clock(&self, executor: Executor) -> ClockOwner {
        match executor {
            Executor::Server {
                service, server, ..
            } => ClockOwner::Server(service, server),
            Executor::Thread(thread) => ClockOwner::Node(self.program().node_of(thread)),
        }
    }

    /// The upper bound of a timer, allowing for backward jumps.
    pub(super) fn longest(&self, max: Ticks) -> Ticks {
        max.saturating_add(self.program().adversary.clocks.set_back())
    }

    /// Chooses each clock's rate and initial offset.
    pub(super) fn set_clocks(&mut self) -> Fallible<()> {
        let clocks = &self.program().adversary.clocks;
        let mut all_ahead = Vec::new();
        for (number, clock) in (0..=u8::MAX).zip(&clocks.all) {
            let phase = u8::try_from(self.choose(clock.beats.len())?).unwrap_or(0);
            let ahead = clock.ahead[self.choose(clock.ahead.len())?];
            let state = &mut self.state.clocks.all[usize::from(number)];
            state.beat = phase;
            state.ahead = ahead.into();
            all_ahead.push(ahead);
            self.emit(Observation::ClockSet {
                clock: number,
                rate: exact_rates::rate(clock, phase),
                ahead: ahead.into(),
            });
        }
        // Discard incompatible combinations of offsets.
        self.output.is_pruned |= !clocks.go_together(&all_ahead);
        Ok(())
    }

    /// Makes a clock jump forwards or backwards by a distance that the jump rule allows. This counts as one fault.
    pub(super) fn jump(&mut self, rule: u8, clock: u8) -> Fallible<()> {
        let clocks = &self.program().adversary.clocks;
        let it = &clocks.jumps[usize::from(rule)];
        let timing = self.program().timing.as_ref();
        // In continuous time a clock jumps the whole distance. The zone engine's proofs also cover shorter jumps.
        let up_to = |max: u16| {
            (1..=max)
                .filter(move |by| timing.is_none() || *by == max)
                .map(i32::from)
        };
        let distances: Vec<i32> = up_to(it.ahead)
            .chain(up_to(it.back).map(|by| -by))
            .collect();
        let by = distances[self.choose(distances.len())?];
        let left = &mut self.state.clocks.jumps_left[usize::from(rule)];
        *left = left.map(|left| left - 1);
        self.output.faults += 1;
        self.emit(Observation::Jumped { clock, by });
        let it = &clocks.all[usize::from(clock)];
        if it.is_read && timing.is_none() {
            self.state.clocks.all[usize::from(clock)].ahead += by;
        }
        match timing {
            Some(timing) => self.shift_timers(timing, clock, by),
            None => self.pass_on(
                it.of,
                Elapsed {
                    own: by,
                    real: 0,
                    ends: 0,
                },
            ),
        }
        Ok(())
    }

    /// Advances everything that runs on one clock.
    pub(super) fn pass_on(&mut self, of: ClockOwner, elapsed: Elapsed) {
        match of {
            ClockOwner::Server(service, server) => {
                self.pass_at_service(service, Some(server), elapsed);
                if self.program().clock_of_shared(service) == of {
                    self.pass_at_service(service, None, elapsed);
                }
            }
            ClockOwner::Shared(service) => self.pass_at_service(service, None, elapsed),
            ClockOwner::Node(node) => self.pass_on_node(node, elapsed),
        }
    }

    /// Advances the variables and the `when` deadlines of one server. If `server` is `None`, it advances the variables and deadlines
    /// that the servers share.
    fn pass_at_service(&mut self, service: ServiceId, server: Option<ServerId>, elapsed: Elapsed) {
        let program = self.program();
        let it = &program.services[service];
        let state = &mut self.state.services[service];
        let mut expired = Vec::new();
        let (variables, values) = match server {
            Some(server) => (&it.state, &mut state.servers[usize::from(server)]),
            None => (&it.shared, &mut state.shared),
        };
        for (variable, value) in variables.iter().zip(values) {
            pass(&variable.ty, value, elapsed, &mut expired);
        }
        for (countdown, act) in state.countdowns.iter_mut().zip(actions(program, service)) {
            let rule = &it.acts[usize::from(act.number)];
            if rule.of_each_server.then_some(act.server) == server {
                *countdown = countdown.map(|countdown| elapsed.off(countdown));
            }
        }
        if let Some(server) = server {
            self.pass_for_waiting(service, server, elapsed);
        }
        self.emit_expired(server.unwrap_or(0), expired);
    }

    /// Blocked operations run on their server's clock.
    fn pass_for_waiting(&mut self, service: ServiceId, server: ServerId, elapsed: Elapsed) {
        let program = self.program();
        let threads = program.threads.iter().zip(&mut self.state.threads);
        for (thread, state) in threads {
            let lines = &program.codes[thread.code].lines;
            let Some(Instruction::Call(call)) = lines.get(usize::from(state.pc)) else {
                continue;
            };
            let code = program.callee(call).code;
            let replies = state.call.iter_mut().flat_map(|call| &mut call.replies);
            for (at, reply) in replies {
                if (call.service, *at) != (service, server) {
                    continue;
                }
                if let Reply::Yes(values) = reply {
                    for (ty, value) in program.callee(call).answers.iter().zip(values) {
                        pass(ty, value, elapsed, &mut Vec::new());
                    }
                }
                let Reply::Waits(pending) = reply else {
                    continue;
                };
                pending.left = elapsed.off(pending.left);
                let locals = &program.codes[code].locals;
                pass_all(locals, &mut pending.locals, elapsed);
            }
        }
        let links = program.network.links.iter().zip(&mut self.state.messages);
        let links = links.filter(|(link, _)| (link.service, link.server) == (service, server));
        for message in links.flat_map(|(_, messages)| messages) {
            let operations = &program.services[service].operations;
            let code = operations[usize::from(message.operation)].code;
            message.pass_at_server(&program.codes[code].locals, elapsed);
        }
    }

    fn emit_expired(&mut self, server: ServerId, expired: Vec<ExpiredField>) {
        for (first, position, client) in expired {
            self.emit(Observation::Expired {
                lock: self.program().lock_at(first, position),
                server,
                client,
            });
        }
    }

    fn pass_on_node(&mut self, node: u8, elapsed: Elapsed) {
        let program = self.program();
        // Only servers hold leases, so no lease expires here, and this list stays empty.
        let mut none = Vec::new();
        let variables = &program.nodes[usize::from(node)].state;
        for (variable, value) in variables
            .iter()
            .zip(&mut self.state.nodes[usize::from(node)])
        {
            pass(&variable.ty, value, elapsed, &mut none);
        }
        let whole = &mut *self.state;
        for (client, state) in program.clients.iter().zip(&mut whole.clients) {
            if client.node != node {
                continue;
            }
            let kind = &program.kinds[usize::from(client.kind)];
            for (variable, value) in kind.state.iter().zip(&mut state.state) {
                pass(&variable.ty, value, elapsed, &mut none);
            }
            for (notice, pending) in program.notices.iter().zip(&mut state.notices) {
                if let (Some(ty), Some(pending)) = (&notice.value, pending) {
                    pass(ty, &mut pending.value, elapsed, &mut none);
                }
            }
            for thread in client.threads.clone() {
                let locals = &program.thread_code(thread).locals;
                let state = &mut whole.threads[thread];
                for (variable, value) in locals.iter().zip(&mut state.locals) {
                    pass(&variable.ty, value, elapsed, &mut none);
                }
                state.left = elapsed.off(state.left);
            }
        }
        let links = program.network.links.iter().zip(&mut self.state.messages);
        let links = links.filter(|(link, _)| program.node_of(link.from.thread) == node);
        for (link, messages) in links {
            let operations = &program.services[link.service].operations;
            for message in messages {
                message
                    .pass_at_sender(&operations[usize::from(message.operation)].answers, elapsed);
            }
        }
    }
}

impl Message {
    /// Advances a request's arguments or a blocked operation, on the server's clock.
    fn pass_at_server(&mut self, locals: &[Variable], elapsed: Elapsed) {
        if let DeliveryStage::Works(pending) = &mut self.way {
            pending.left = elapsed.off(pending.left);
        }
        let (DeliveryStage::Asks { locals: all, .. }
        | DeliveryStage::Works(BlockedOperation { locals: all, .. })) = &mut self.way
        else {
            return;
        };
        pass_all(locals, all, elapsed);
    }

    /// Advances the values of a reply, on the caller's clock.
    fn pass_at_sender(&mut self, answers: &[Type], elapsed: Elapsed) {
        let (DeliveryStage::Answers {
            values: Some(values),
            ..
        }
        | DeliveryStage::Answered(Some(values))) = &mut self.way
        else {
            return;
        };
        for (ty, value) in answers.iter().zip(values) {
            pass(ty, value, elapsed, &mut Vec::new());
        }
    }
}

/// Advances variables that hold no lease.
fn pass_all(variables: &[Variable], values: &mut [Value], elapsed: Elapsed) {
    for (variable, value) in variables.iter().zip(values) {
        pass(&variable.ty, value, elapsed, &mut Vec::new());
    }
}
