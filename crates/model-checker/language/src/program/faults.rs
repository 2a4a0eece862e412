//! Lists the faults of a program: each kind of fault, the parts of the model that it could affect, and whether it is enabled for
//! them.
//!
//! A fault's *budget* is the number of times that it can happen, so a budget of 0 turns the fault off. A *declared* fault is a `fault`
//! block in the model's own code. A *node* is a machine on which clients run. A *handler* is client code that runs when a notification
//! arrives.

use FaultKind::*;

use crate::program::clocks::{Clock, ClockOwner, Rate};
use crate::program::{Delay, LossKind, Machine, Program, ServiceId};

/// A kind of fault. The kinds that count towards the cost of a counterexample come first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[allow(missing_docs, reason = "the manual describes them by their labels")]
pub enum FaultKind {
    Declared,
    Pause,
    Crash,
    /// A machine restarts, either immediately or after a crash.
    Restart,
    Partition,
    Duplicate,
    LostAnswer,
    LostRequest,
    ClockJump,
    Reordering,
    ClockOffset,
    ClockDrift,
    MessageDelay,
}

impl FaultKind {
    /// The name of this kind of fault in reports.
    #[must_use]
    pub fn label(self) -> &'static str {
        match self {
            Declared => "declared faults",
            Pause => "pauses",
            Crash => "crashes",
            Restart => "restarts",
            Partition => "partitions",
            Duplicate => "duplicates",
            LostAnswer => "lost answers",
            LostRequest => "lost requests",
            ClockJump => "clock jumps",
            Reordering => "reordering",
            ClockOffset => "clock offsets",
            ClockDrift => "clock drift",
            MessageDelay => "message delay",
        }
    }
}

/// A part of the system that a kind of fault could affect.
#[derive(Clone, Debug)]
pub struct FaultTarget {
    /// The name of the part, such as `lock`, `lock.acquire` or `A/heart`.
    pub name: String,
    /// `None` for a part of the clients.
    pub service: Option<ServiceId>,
    /// Whether the program allows the fault there.
    pub is_on: bool,
}

fn target(name: &str, service: Option<ServiceId>, is_on: bool) -> FaultTarget {
    FaultTarget {
        name: name.to_owned(),
        service,
        is_on,
    }
}

impl Program {
    /// Each kind of fault with its targets, in the order of reports. Without clients, nothing pauses or sends a message.
    #[must_use]
    pub fn faults(&self) -> Vec<(FaultKind, Vec<FaultTarget>)> {
        let (adversary, clocks) = (&self.adversary, &self.adversary.clocks);
        let is_down = |machine| adversary.can_be_down(machine);
        let restarts = |machine| adversary.can_restart(machine);
        let is_late = |delay: Delay| delay.endless || delay.most > 0;
        let partition = adversary.partitions();
        let is_cut_off = |machine| partition.is_some_and(|rule| rule.of.contains(&machine));
        let has_offset = |_, clock: &Clock| clock.ahead.iter().any(|ticks| *ticks != 0);
        let drifts = |_, clock: &Clock| clock.beats.iter().any(|phase| phase.rate != Rate::TRUE);
        let jumps = |index, _: &Clock| clocks.jumps_of(index).next().is_some();
        let mut all = vec![
            (Pause, self.of_threads()),
            (Crash, self.of_machines(&is_down)),
            (Restart, self.of_machines(&restarts)),
            (LostRequest, self.of_operations(LossKind::Request)),
            (LostAnswer, self.of_operations(LossKind::Answer)),
            // A rule that loses nothing is a rule for duplicated messages.
            (Duplicate, self.of_operations(LossKind::Nothing)),
            (MessageDelay, self.of_delays(is_late)),
            (Reordering, self.of_delays(|delay| delay.reorders)),
            (Partition, self.of_machines(&is_cut_off)),
            (ClockOffset, self.of_clocks(&has_offset)),
            (ClockDrift, self.of_clocks(&drifts)),
            (ClockJump, self.of_clocks(&jumps)),
            (Declared, self.of_fault_blocks()),
        ];
        if self.clients.is_empty() {
            let of_clients = [
                Pause,
                LostRequest,
                LostAnswer,
                Duplicate,
                MessageDelay,
                Reordering,
            ];
            all.retain(|(kind, _)| !of_clients.contains(kind));
        }
        all
    }

    /// The targets for which a fault is on.
    pub fn affected_by(&self, wanted: FaultKind) -> impl Iterator<Item = FaultTarget> + use<> {
        let found = self.faults().into_iter().find(|(kind, _)| *kind == wanted);
        let targets = found.into_iter().flat_map(|(_, targets)| targets);
        targets.filter(|target| target.is_on)
    }

    /// Whether a fault is on for any target.
    #[must_use]
    pub fn allows(&self, kind: FaultKind) -> bool {
        self.affected_by(kind).next().is_some()
    }

    /// Each thread, and the handlers of each client that has some.
    fn of_threads(&self) -> Vec<FaultTarget> {
        let threads = self.threads.keys().map(|thread| {
            let is_on = self.allows_pause(&self.pauses_of_thread(thread));
            target(&self.thread_name(thread), None, is_on)
        });
        let with_handlers = self
            .clients
            .iter_enumerated()
            .filter(|(_, client)| !self.kinds[usize::from(client.kind)].handlers.is_empty());
        let handlers = with_handlers.map(|(id, client)| {
            let is_on = self.allows_pause(&self.pauses_of_client(id));
            target(&format!("handlers of {}", client.name), None, is_on)
        });
        threads.chain(handlers).collect()
    }

    /// Services and client nodes. A fault rule always covers all servers of a service.
    fn of_machines(&self, is_on: &dyn Fn(Machine) -> bool) -> Vec<FaultTarget> {
        let services = self
            .services
            .iter_enumerated()
            .map(|(id, service)| target(&service.name, Some(id), is_on(Machine::Server(id, 0))));
        let nodes = (0..)
            .zip(&self.nodes)
            .map(|(id, node)| target(&node.name, None, is_on(Machine::Node(id))));
        services.chain(nodes).collect()
    }

    /// Each service as a whole, or its operations if only some of them have this message fault.
    fn of_operations(&self, kind: LossKind) -> Vec<FaultTarget> {
        let mut targets = Vec::new();
        for (id, service) in self.services.iter_enumerated() {
            let rules = (self.adversary.losses.iter())
                .filter(|rule| rule.service == id && rule.what == kind && rule.budget != Some(0));
            let own = (0..).zip(&service.operations).map(|(index, operation)| {
                let mut covered = rules.clone().map(|rule| rule.operation);
                let is_on = covered.any(|only| only.is_none_or(|only| only == index));
                let name = format!("{}.{}", service.name, operation.name);
                target(&name, Some(id), is_on)
            });
            let has_rule = rules.clone().next().is_some();
            if !has_rule || own.clone().all(|operation| operation.is_on) {
                targets.push(target(&service.name, Some(id), has_rule));
            } else {
                targets.extend(own);
            }
        }
        targets
    }

    fn of_delays(&self, is_on: fn(Delay) -> bool) -> Vec<FaultTarget> {
        let is_on = |id| self.network.delay(id).is_some_and(is_on);
        let services = self.services.iter_enumerated();
        Vec::from_iter(services.map(|(id, service)| target(&service.name, Some(id), is_on(id))))
    }

    /// The machines, by whether one of their clocks has the fault. `is_on` also gets the clock's index.
    fn of_clocks(&self, is_on: &dyn Fn(usize, &Clock) -> bool) -> Vec<FaultTarget> {
        self.of_machines(&|machine| {
            let is_own = |clock: &Clock| match machine {
                Machine::Node(node) => clock.of == ClockOwner::Node(node),
                Machine::Server(service, _) => clock.of.is_of(service),
            };
            let mut clocks = self.adversary.clocks.all.iter().enumerate();
            clocks.any(|(index, clock)| is_own(clock) && is_on(index, clock))
        })
    }

    fn of_fault_blocks(&self) -> Vec<FaultTarget> {
        let each = self.services.iter_enumerated().flat_map(|(id, service)| {
            service.faults.iter().map(move |fault| {
                let name = format!("{}.{}", service.name, fault.name);
                target(&name, Some(id), fault.budget != Some(0))
            })
        });
        each.collect()
    }
}
