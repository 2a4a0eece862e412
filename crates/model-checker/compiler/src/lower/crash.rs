//! Lowers crashes and restarts of servers and nodes, in the crash-recovery failure model.
//!
//! A crash resets volatile state immediately. The machine then restarts in the same transition, or stays down and may recover at the
//! start of a tick. Requests in flight survive.
//!
//! To *lower* is to translate into the compiler's intermediate representation: the methods here emit code that the search runs later.
//! A *node* is a machine on which clients run. A *tick* is the model's unit of time. A fault's *budget* is the number of times that it
//! can still happen. A *belief* is a client's assumption that it holds a lock.

use fencepost_language::program::initial_state::VariableOwner;
use fencepost_language::program::{ClientId, Instruction, Machine, ServerId, ServiceId};
use fencepost_semantics::interpreter::observation::Observation;
use fencepost_semantics::interpreter::{Choices, Event};

use super::builder::Builder;
use super::command::Priority;
use super::rpc::Reply;
use super::scope::Actor;
use crate::ir::{Expr, TRUE, any};
use crate::layout::{Mailbox, status};

impl Builder<'_> {
    pub(super) fn is_up(&self, machine: Machine) -> Expr {
        self.is_zero(self.layout.down.get(&machine).copied())
    }

    pub(super) fn crash_commands(&mut self, machine: Machine) {
        let (name, down) = (
            self.program.machine_name(machine),
            self.layout.down.get(&machine).copied(),
        );
        if let Some(down) = down {
            let equalities = [vec![(down, 1)], self.start_of_tick()].concat();
            self.command(
                format!("{name} recovers"),
                Event::Recover {
                    machine,
                    choices: Choices::new(),
                },
                Priority::Environment,
                equalities,
                |_| TRUE,
                |b| {
                    b.set(down, 0);
                    b.observe(Observation::Restarted(machine));
                    b.boot(machine, false);
                },
            );
        }
        let restart = Event::Restart {
            machine,
            choices: Choices::new(),
        };
        for (stays_down, verb, event, observation) in [
            (false, "restarts", restart, Observation::Restarted(machine)),
            (
                true,
                "crashes",
                Event::Crash(machine),
                Observation::Crashed(machine),
            ),
        ] {
            let rules = self
                .program
                .adversary
                .crashes
                .iter()
                .zip(&self.layout.crash_budgets);
            let rules = rules.filter(|(it, _)| {
                it.stays_down == stays_down && it.count != Some(0) && it.of.contains(&machine)
            });
            let (budgets, affordable): (Vec<_>, Vec<_>) =
                rules.map(|(_, it)| (*it, self.has_budget(*it))).unzip();
            if budgets.is_empty() {
                continue;
            }
            let is_up = Vec::from_iter(down.map(|it| (it, 0)));
            self.command(
                format!("{name} {verb}"),
                event,
                Priority::Environment,
                is_up,
                |_| any(affordable.clone()),
                |b| {
                    b.first_match(&affordable, &mut |b, index| {
                        index.into_iter().for_each(|it| b.charge(budgets[it]));
                    });
                    b.observe(observation);
                    match machine {
                        Machine::Server(service, server) => b.kill_server(service, server),
                        Machine::Node(node) => {
                            b.reset_volatile(VariableOwner::Node(node));
                            b.program
                                .inhabitants(node)
                                .for_each(|client| b.kill_client(client));
                        }
                    }
                    if stays_down {
                        b.set(down, 1);
                    } else {
                        b.boot(machine, true);
                    }
                },
            );
        }
    }

    fn reset_volatile(&mut self, owner: VariableOwner) {
        let variables = self
            .program
            .variables_of(owner)
            .iter()
            .zip(self.layout.variables_of(owner));
        self.reset(
            variables
                .filter(|(it, _)| !it.survives)
                .flat_map(|(_, storage)| storage.slots()),
        );
    }

    /// Resets the server's volatile variables. The operations that are waiting at the server never reply.
    fn kill_server(&mut self, service: ServiceId, server: ServerId) {
        self.reset_volatile(VariableOwner::Server(service, server));
        for (thread, slots) in self.layout.threads.iter_enumerated() {
            for (pc, states) in &slots.calls {
                if matches!(&self.program.thread_code(thread).lines[usize::from(*pc)], Instruction::Call(it) if it.service == service)
                {
                    let state = &states[usize::from(server)];
                    self.when(self.get(state.stage).lt(status::WAITING).not(), |b| {
                        b.record_reply(state, &Reply::empty(status::SILENCE));
                    });
                }
            }
        }
        for (index, link) in self.program.network.links.iter().enumerate() {
            if (link.service, link.server) == (service, server) {
                self.abort_waiting(index);
            }
        }
    }

    fn kill_client(&mut self, client: ClientId) {
        self.reset_volatile(VariableOwner::Client(client));
        self.reset(
            self.layout.mailboxes[usize::from(client)]
                .iter()
                .flatten()
                .flat_map(Mailbox::slots),
        );
        self.reset(self.pauses_of(client).iter().map(|(_, it)| it.state));
        for thread in self.program.clients[client].threads.clone() {
            self.close_connections(thread);
            self.clear_thread(thread);
            // `true` selects the locals that outlive their thread.
            self.reset_locals(thread, true);
            self.set_label(thread, None);
            for (data, _) in self.program.data.iter_enumerated() {
                self.observe(Observation::Forgot(thread, data));
            }
        }
        for (lock, _) in self.program.locks.iter_enumerated() {
            self.drop_belief(client, lock);
        }
    }

    /// Starts a machine and runs `on restart`. If `skips_tick` is true, the machine's threads have to wait for the next tick.
    fn boot(&mut self, machine: Machine, skips_tick: bool) {
        self.choose_values(&self.program.open_after_restart(machine));
        match machine {
            Machine::Server(service, server) => {
                if let Some(code) = self.program.services[service].on_restart {
                    self.start(code, Actor::of_server(service, server), &[], |_| false);
                }
            }
            Machine::Node(node) => {
                for client in self.program.inhabitants(node) {
                    for thread in self.program.clients[client].threads.clone() {
                        let slots = &self.layout.threads[thread];
                        self.reset(slots.wait.into_iter().chain([slots.location]));
                        self.set(slots.stepped, skips_tick);
                        if skips_tick {
                            let runs = self.is_stopped(thread).not();
                            self.when(runs, |b| b.choose_first_wait(thread));
                        }
                    }
                    if let Some(code) = self.kind_of(client).on_restart {
                        self.run_handler(client, code, None);
                    }
                    self.reset_dead(client, None);
                }
                self.update_beliefs();
            }
        }
    }
}
