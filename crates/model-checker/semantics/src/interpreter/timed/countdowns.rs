//! A traversal of every countdown in a state, in a fixed order.
//!
//! A *countdown* is a place in the state that measures the time until something happens, such as the end of a lease or a wait.
//!
//! This file serves *timed* programs, which use real durations instead of ticks. There, a countdown is 0 if it is not running. A
//! countdown that has just started encodes its duration, and after the event it refers to an entry in the state's list of *timers*.
//! Several countdowns can share a timer. The *site* of a countdown says what it measures.

use fencepost_language::program::clocks::ClockOwner;
use fencepost_language::program::{Expr, Instruction, Program, Ticks};

use super::{Site, Timer};
use crate::interpreter::instance::actions;
use crate::interpreter::{DeliveryStage, Reply, State, Value};

/// A running countdown.
pub struct Countdown<'a> {
    /// What the countdown measures.
    pub site: Site,
    /// Whose clock drives it; `None` for true time.
    pub owner: Option<ClockOwner>,
    /// The index of the countdown's shortest duration, if that duration is not stored in the countdown itself.
    pub min: Option<Ticks>,
    /// The countdown's content, which is not 0.
    pub value: &'a mut Ticks,
}

/// A state whose countdowns refer to a list of timers. The interpreter's states and the compiled states both implement
/// this trait, so they share the code that starts, orders and removes timers.
pub trait Countdowns {
    /// The list of timers.
    fn timers(&mut self) -> &mut Vec<Timer>;

    /// Visits the running countdowns. Their order determines the order of the timers.
    fn each_countdown(&mut self, program: &Program, visit: impl FnMut(Countdown<'_>));
}

struct Visitor<'a, F> {
    program: &'a Program,
    visit: F,
    /// The number of timer variables and grants that the traversal has passed. It gives each of them a number for its site.
    variables: u16,
}

impl Countdowns for State {
    fn timers(&mut self) -> &mut Vec<Timer> {
        &mut self.timers
    }

    fn each_countdown(&mut self, program: &Program, visit: impl FnMut(Countdown<'_>)) {
        let mut visitor = Visitor {
            program,
            visit,
            variables: 0,
        };
        visitor.services(self);
        visitor.clients(self);
        visitor.threads(self);
        visitor.messages(self);
        for pause in &mut self.paused {
            visitor.deadline(Site::Pause(pause.of), None, &mut pause.left);
        }
        if let Some(partition) = &mut self.partition {
            visitor.deadline(Site::Partition, None, &mut partition.left);
        }
    }
}

impl<F: FnMut(Countdown<'_>)> Visitor<'_, F> {
    /// Visits one countdown, unless it is 0 and therefore not running.
    #[inline]
    fn one(
        &mut self,
        site: Site,
        owner: Option<ClockOwner>,
        min: Option<Ticks>,
        value: &mut Ticks,
    ) {
        if *value > 0 {
            (self.visit)(Countdown {
                site,
                owner,
                min,
                value,
            });
        }
    }

    /// Visits a countdown that is only an upper bound, so that its shortest duration is 0.
    fn deadline(&mut self, site: Site, owner: Option<ClockOwner>, value: &mut Option<Ticks>) {
        if let Some(value) = value {
            self.one(site, owner, Some(0), value);
        }
    }

    fn values(&mut self, owner: ClockOwner, values: &mut [Value]) {
        for value in values {
            if let Some(parts) = value.parts_mut() {
                self.values(owner, parts);
            }
            let (site, left) = match value {
                Value::Timer(left) => (Site::Variable(self.variables), Some(left)),
                Value::Grant { left, .. } => (Site::Lease(self.variables), left.as_mut()),
                _ => continue,
            };
            self.variables += 1;
            if let Some(left) = left {
                self.one(site, Some(owner), None, left);
            }
        }
    }

    fn services(&mut self, state: &mut State) {
        let program = self.program;
        for (id, service) in state.services.iter_mut_enumerated() {
            for (server, values) in (0..).zip(&mut service.servers) {
                self.values(ClockOwner::Server(id, server), values);
            }
            self.values(program.clock_of_shared(id), &mut service.shared);
            if service.countdowns.iter().all(Option::is_none) {
                continue;
            }
            for (left, act) in service.countdowns.iter_mut().zip(actions(program, id)) {
                let owner = if program.services[id].acts[usize::from(act.number)].of_each_server {
                    ClockOwner::Server(id, act.server)
                } else {
                    program.clock_of_shared(id)
                };
                self.deadline(Site::Action(id), Some(owner), left);
            }
        }
    }

    fn clients(&mut self, state: &mut State) {
        for (node, values) in (0..).zip(&mut state.nodes) {
            self.values(ClockOwner::Node(node), values);
        }
        for (id, client) in state.clients.iter_mut_enumerated() {
            let owner = ClockOwner::Node(self.program.clients[id].node);
            self.values(owner, &mut client.state);
            for pending in client.notices.iter_mut().flatten() {
                self.values(owner, std::slice::from_mut(&mut pending.value));
                self.deadline(Site::Notification(id), None, &mut pending.late);
            }
        }
    }

    fn threads(&mut self, state: &mut State) {
        for (id, thread) in state.threads.iter_mut_enumerated() {
            let owner = ClockOwner::Node(self.program.node_of(id));
            self.values(owner, &mut thread.locals);
            let line = self
                .program
                .thread_code(id)
                .lines
                .get(usize::from(thread.pc));
            let site = if thread.left > 0 && line.is_some_and(waits_for_timer) {
                self.variables += 1;
                Site::Variable(self.variables - 1)
            } else {
                Site::Wait(id)
            };
            self.one(site, Some(owner), None, &mut thread.left);
            let (Some(Instruction::Call(call)), Some(pending)) = (line, &mut thread.call) else {
                continue;
            };
            for (server, reply) in &mut pending.replies {
                let owner = ClockOwner::Server(call.service, *server);
                match reply {
                    Reply::Yes(values) => self.values(owner, values),
                    Reply::Waits(blocked) => {
                        self.values(owner, &mut blocked.locals);
                        self.one(
                            Site::Operation(id, *server),
                            Some(owner),
                            None,
                            &mut blocked.left,
                        );
                    }
                    Reply::No | Reply::Silence => {}
                }
            }
        }
    }

    fn messages(&mut self, state: &mut State) {
        for (link, messages) in self.program.network.links.iter().zip(&mut state.messages) {
            if messages.is_empty() {
                continue;
            }
            let thread = link.from.thread;
            let delay = self
                .program
                .network
                .delay(link.service)
                .filter(|it| !it.endless);
            for message in messages {
                let owner = match message.way {
                    DeliveryStage::Asks { .. } | DeliveryStage::Works(_) => {
                        ClockOwner::Server(link.service, link.server)
                    }
                    _ => ClockOwner::Node(self.program.node_of(thread)),
                };
                if let Some(values) = message.way.payload_mut() {
                    self.values(owner, values);
                }
                match &mut message.way {
                    DeliveryStage::Asks { left, .. } | DeliveryStage::Answers { left, .. } => {
                        match delay {
                            Some(delay) => {
                                self.one(Site::Message(thread), None, Some(delay.least), left);
                            }
                            // A delay without an upper bound needs no timer.
                            None => *left = 0,
                        }
                    }
                    DeliveryStage::Works(blocked) => {
                        self.one(
                            Site::Operation(thread, link.server),
                            Some(owner),
                            None,
                            &mut blocked.left,
                        );
                    }
                    DeliveryStage::Answered(_) | DeliveryStage::Lost => {}
                }
            }
        }
    }
}

/// Whether a line waits for `left of` a timer. Its countdown then counts as a copy of that variable, and so shares its
/// timer: the two end in one event, also on a clock that drifts.
pub fn waits_for_timer(line: &Instruction) -> bool {
    let length = match line {
        Instruction::Wait { least, .. } => Some(least),
        Instruction::Await { within, .. } => within.as_ref(),
        Instruction::Call(call) => call.within.as_ref(),
        _ => None,
    };
    matches!(length, Some(Expr::LeftOf(_)))
}
