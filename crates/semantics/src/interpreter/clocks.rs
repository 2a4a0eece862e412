//! Clock drift, offsets and jumps.
//!
//! Every countdown is stored in ticks of its owner's clock, and a clock reading as an offset from
//! true time.

use fencepost_language::clocks::ClockOwner;
use fencepost_language::program::{
    ClientId, Instruction, LockId, Program, ServerId, ServiceId, ThreadId, Ticks, Type, Variable,
};

use super::Observation;
use super::instance::acts;
use super::run::{Done, Run, Who};
use super::state::{BlockedOperation, DeliveryStage, Message, Reply};
use super::time::{Passed, pass};

fn owners(program: &Program) -> Vec<ClockOwner> {
    let mut owners = Vec::new();
    for (service, it) in (0..).zip(&program.services) {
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
                    let beat = clocks.all[clock].beats[usize::from(state.beat)];
                    state.beat = beat.next;
                    beat.moves.into()
                }
            };
            self.pass_on(owner, Passed { own, real: 1 });
        }
    }

    /// The countdown for a wait. `wait 1` means the next tick, whatever the clock's rate.
    pub(super) fn pace(&self, thread: ThreadId, ticks: Ticks) -> Ticks {
        let clocks = &self.program().adversary.clocks;
        let clock = clocks.of(ClockOwner::Node(self.program().node_of(thread)));
        let keeps_time = clock.is_none_or(|clock| clocks.keeps_time(clock));
        if ticks == 1 && !keeps_time { 0 } else { ticks }
    }

    /// The offset of the executor's clock from true time.
    pub(super) fn own_clock(&self, who: Who) -> i32 {
        let owner = match who {
            Who::Server {
                service, server, ..
            } => ClockOwner::Server(service, server),
            Who::Thread(thread) => ClockOwner::Node(self.program().node_of(thread)),
        };
        let clock = self.program().adversary.clocks.of(owner);
        clock.map_or(0, |clock| self.state.clocks.all[clock].ahead)
    }

    /// The upper bound of a timer, allowing for backward jumps.
    pub(super) fn longest(&self, most: Ticks) -> Ticks {
        most.saturating_add(self.program().adversary.clocks.set_back())
    }

    /// Chooses each clock's rate and initial offset.
    pub(super) fn set_clocks(&mut self) -> Done<()> {
        let clocks = &self.program().adversary.clocks;
        let mut all_ahead = Vec::new();
        for (number, clock) in (0u8..).zip(&clocks.all) {
            let beat = self.choose(clock.beats.len())?;
            let ahead = clock.ahead[self.choose(clock.ahead.len())?];
            let state = &mut self.state.clocks.all[usize::from(number)];
            state.beat = u8::try_from(beat).unwrap_or(0);
            state.ahead = ahead.into();
            all_ahead.push(ahead);
            self.see(Observation::ClockSet {
                clock: number,
                rate: clock.beats[beat].rate,
                ahead: ahead.into(),
            });
        }
        // Discard incompatible combinations of offsets.
        self.is_beyond |= !clocks.go_together(&all_ahead);
        Ok(())
    }

    pub(super) fn jump(&mut self, rule: u8, clock: u8) -> Done<()> {
        let clocks = &self.program().adversary.clocks;
        let it = &clocks.jumps[usize::from(rule)];
        let ways = usize::from(it.ahead) + usize::from(it.back);
        let way = i32::try_from(self.choose(ways)?).unwrap_or(0);
        let by = match way - i32::from(it.ahead) {
            back @ 0.. => -back - 1,
            _ => way + 1,
        };
        let left = &mut self.state.clocks.jumps_left[usize::from(rule)];
        *left = left.map(|left| left - 1);
        self.faults += 1;
        self.see(Observation::Jumped { clock, by });
        let it = &clocks.all[usize::from(clock)];
        if it.is_read {
            self.state.clocks.all[usize::from(clock)].ahead += by;
        }
        self.pass_on(it.of, Passed { own: by, real: 0 });
        Ok(())
    }

    /// Advances everything that runs on one clock.
    pub(super) fn pass_on(&mut self, of: ClockOwner, passed: Passed) {
        match of {
            ClockOwner::Server(service, server) => {
                self.pass_at_server(service, server, passed);
                if self.program().clock_of_shared(service) == of {
                    self.pass_shared(service, passed);
                }
            }
            ClockOwner::Shared(service) => self.pass_shared(service, passed),
            ClockOwner::Node(node) => self.pass_on_node(node, passed),
        }
    }

    fn pass_at_server(&mut self, service: ServiceId, server: ServerId, passed: Passed) {
        let program = self.program();
        let it = &program.services[usize::from(service)];
        let state = &mut self.state.services[usize::from(service)];
        let mut expired: Vec<(LockId, ClientId)> = Vec::new();
        for (variable, held) in it.state.iter().zip(&mut state.servers[usize::from(server)]) {
            pass(&variable.ty, held, passed, &mut expired);
        }
        for (countdown, act) in state.countdowns.iter_mut().zip(acts(program, service)) {
            if it.acts[usize::from(act.number)].of_each_server && act.server == server {
                *countdown = countdown.map(|countdown| passed.off(countdown));
            }
        }
        self.pass_for_waiting(service, server, passed);
        self.see_expired(server, expired);
    }

    /// Blocked operations run on their server's clock.
    fn pass_for_waiting(&mut self, service: ServiceId, server: ServerId, passed: Passed) {
        let program = self.program();
        let threads = program.threads.iter().zip(&mut self.state.threads);
        for (thread, state) in threads {
            let lines = &program.codes[usize::from(thread.code)].lines;
            let Some(Instruction::Call(call)) = lines.get(usize::from(state.pc)) else {
                continue;
            };
            let operations = &program.services[usize::from(call.service)].operations;
            let code = operations[usize::from(call.operation)].code;
            let replies = state.call.iter_mut().flat_map(|call| &mut call.replies);
            for (at, reply) in replies {
                if (call.service, *at) != (service, server) {
                    continue;
                }
                if let Reply::Yes(values) = reply {
                    for (ty, held) in program.callee(call).answers.iter().zip(values) {
                        pass(ty, held, passed, &mut Vec::new());
                    }
                }
                let Reply::Waits(pending) = reply else {
                    continue;
                };
                pending.left = passed.off(pending.left);
                let locals = &program.codes[usize::from(code)].locals;
                for (variable, held) in locals.iter().zip(&mut pending.locals) {
                    pass(&variable.ty, held, passed, &mut Vec::new());
                }
            }
        }
        let links = program.network.links.iter().zip(&mut self.state.letters);
        let links = links.filter(|(link, _)| (link.service, link.server) == (service, server));
        for letter in links.flat_map(|(_, letters)| letters) {
            let operations = &program.services[usize::from(service)].operations;
            let code = operations[usize::from(letter.operation)].code;
            letter.pass_at_server(&program.codes[usize::from(code)].locals, passed);
        }
    }

    fn pass_shared(&mut self, service: ServiceId, passed: Passed) {
        let program = self.program();
        let it = &program.services[usize::from(service)];
        let state = &mut self.state.services[usize::from(service)];
        let mut expired = Vec::new();
        for (variable, held) in it.shared.iter().zip(&mut state.shared) {
            pass(&variable.ty, held, passed, &mut expired);
        }
        for (countdown, act) in state.countdowns.iter_mut().zip(acts(program, service)) {
            if !it.acts[usize::from(act.number)].of_each_server {
                *countdown = countdown.map(|countdown| passed.off(countdown));
            }
        }
        self.see_expired(0, expired);
    }

    fn see_expired(&mut self, server: ServerId, expired: Vec<(LockId, ClientId)>) {
        for (lock, client) in expired {
            self.see(Observation::Expired {
                lock,
                server,
                client,
            });
        }
    }

    fn pass_on_node(&mut self, node: u8, passed: Passed) {
        let program = self.program();
        // Only servers hold leases, so none expires here.
        let mut none = Vec::new();
        let variables = &program.nodes[usize::from(node)].state;
        for (variable, held) in variables
            .iter()
            .zip(&mut self.state.nodes[usize::from(node)])
        {
            pass(&variable.ty, held, passed, &mut none);
        }
        for (client, state) in program.clients.iter().zip(&mut self.state.clients) {
            if client.node != node {
                continue;
            }
            let kind = &program.kinds[usize::from(client.kind)];
            for (variable, held) in kind.state.iter().zip(&mut state.state) {
                pass(&variable.ty, held, passed, &mut none);
            }
            for (notice, coming) in program.notices.iter().zip(&mut state.notices) {
                if let (Some(ty), Some(coming)) = (&notice.value, coming) {
                    pass(ty, &mut coming.value, passed, &mut none);
                }
            }
            for thread in client.threads.clone() {
                let code = program.threads[usize::from(thread)].code;
                let locals = &program.codes[usize::from(code)].locals;
                let state = &mut self.state.threads[usize::from(thread)];
                for (variable, held) in locals.iter().zip(&mut state.locals) {
                    pass(&variable.ty, held, passed, &mut none);
                }
                state.left = passed.off(state.left);
            }
        }
        let links = program.network.links.iter().zip(&mut self.state.letters);
        let links = links.filter(|(link, _)| program.node_of(link.from.thread) == node);
        for (link, letters) in links {
            let operations = &program.services[usize::from(link.service)].operations;
            for letter in letters {
                letter.pass_at_sender(&operations[usize::from(letter.operation)].answers, passed);
            }
        }
    }
}

impl Message {
    /// Advances a request's arguments or a blocked operation, on the server's clock.
    fn pass_at_server(&mut self, locals: &[Variable], passed: Passed) {
        if let DeliveryStage::Works(pending) = &mut self.way {
            pending.left = passed.off(pending.left);
        }
        let (DeliveryStage::Asks { locals: all, .. }
        | DeliveryStage::Works(BlockedOperation { locals: all, .. })) = &mut self.way
        else {
            return;
        };
        for (variable, held) in locals.iter().zip(all) {
            pass(&variable.ty, held, passed, &mut Vec::new());
        }
    }

    /// Advances the values of a reply, on the caller's clock.
    fn pass_at_sender(&mut self, answers: &[Type], passed: Passed) {
        let (DeliveryStage::Answers {
            values: Some(values),
            ..
        }
        | DeliveryStage::Answered(Some(values))) = &mut self.way
        else {
            return;
        };
        for (ty, held) in answers.iter().zip(values) {
            pass(ty, held, passed, &mut Vec::new());
        }
    }
}
