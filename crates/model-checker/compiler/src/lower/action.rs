//! Translates (*lowers*) the code that a server runs without a request into guarded commands. There are three kinds of such code:
//!
//! - A *rule* is a `when` block, which the server must run once its condition holds. Rules are called actions in the layout.
//! - An *optional action* is an `action` block, which the server may run at any time or never.
//! - A *declared fault* is a `fault` block, which may run as long as its *budget*, the allowed number of times, lasts.
//!
//! Each block gets one command for each *instance*: a server together with a *binding*, which gives a value to each parameter.
//!
//! A command is *urgent* if it must run before the next tick of time. A rule is urgent as soon as its condition holds or, with
//! `within`, when its deadline expires. As in a time Petri net, the deadline runs exactly while the condition holds. The deadline's
//! slot holds 0 while the condition is false, and otherwise the remaining ticks plus 1, so 1 means that the deadline has expired. An
//! `action` is never urgent. A *timed* program has real durations instead of ticks.

use fencepost_language::program::{
    ClientId, CodeId, Domain, Expr as Source, InternalAction, Machine,
};
use fencepost_semantics::interpreter::observation::Observation;
use fencepost_semantics::interpreter::{self, Choices, Event};

use super::builder::{Builder, Key};
use super::command::Priority;
use super::scope::Actor;
use super::value::Value;
use crate::ir::{Expr, FALSE, TRUE, any};
use crate::layout::{ActionSlots, Instance, instances, lowest, server_name};

impl<'a> Builder<'a> {
    fn declaration(&self, action: &ActionSlots) -> &'a InternalAction {
        &self.program.services[action.instance.service].acts[usize::from(action.index)]
    }

    /// Whether the instance's server, or any server of its service, is up and the condition holds.
    fn is_enabled(
        &mut self,
        instance: &Instance,
        code: CodeId,
        condition: Option<&Source>,
    ) -> Expr {
        let servers = 0..self.program.services[instance.service].servers;
        let servers = servers.filter(|it| !instance.per_server || *it == instance.server);
        self.and_then(
            any(servers.map(|it| self.is_up(Machine::Server(instance.service, it)))),
            |b| {
                let bound = arguments(instance).into_iter().enumerate();
                let bound: Vec<_> = bound
                    .map(|(index, it)| b.constant_argument(code, index, &it))
                    .collect();
                let scope = b.read_only_scope(
                    code,
                    Actor::of_server(instance.service, instance.server),
                    &bound,
                );
                condition.map_or(TRUE, |it| b.condition(&scope, it))
            },
        )
    }

    fn is_urgent(&mut self, action: &ActionSlots) -> Expr {
        let declared = self.declaration(action);
        match action.deadline {
            Some(deadline) => self.get(deadline).is(1),
            None => self.is_enabled(&action.instance, declared.code, Some(&declared.condition)),
        }
    }

    pub(super) fn is_any_action_urgent(&mut self) -> Expr {
        self.shared_condition(&Key::IsActionUrgent, |b| {
            b.layout.actions.iter().fold(FALSE, |earlier, action| {
                b.or_else(earlier, |b| b.is_urgent(action))
            })
        })
    }

    /// For each deadline, its slot and the procedure that starts or cancels it.
    pub(super) fn deadline_updates(&mut self) -> Vec<(u16, usize)> {
        let layout = self.layout;
        let define = |action: &ActionSlots| {
            let (slot, declared) = (action.deadline?, self.declaration(action));
            let procedure = self.define(&Key::UpdateDeadline(slot), |b| {
                let enabled =
                    b.is_enabled(&action.instance, declared.code, Some(&declared.condition));
                b.branch(
                    enabled.not(),
                    |b| b.set(slot, 0),
                    |b| {
                        b.when(b.get(slot).is(0), |b| b.set(slot, declared.within + 1));
                    },
                );
                Vec::new()
            });
            Some((slot, procedure))
        };
        layout.actions.iter().filter_map(define).collect()
    }

    /// Declares the commands of the rules.
    pub(super) fn action_commands(&mut self) {
        let is_timed = self.is_timed();
        for action in &self.layout.actions {
            let (declared, instance) = (self.declaration(action), &action.instance);
            // A rule may also run before its deadline, unless a message must be delivered first.
            let early = action.deadline.map_or(FALSE, |slot| {
                self.get(slot)
                    .gt(1)
                    .and(self.all_hold(&self.no_urgent_delivery()))
            });
            let mut declare = |priority, guard: &dyn Fn(&mut Self) -> Expr| {
                let label = self.label(&declared.name, instance);
                let event = serve(action.index, instance);
                self.command(label, event, priority, Vec::new(), guard, |b| {
                    // In continuous time, a rule that stays enabled gets a new deadline.
                    b.set(action.deadline.filter(|_| b.is_timed()), 0);
                    b.run_action(action.index, declared.code, instance);
                })
                .actor = bound_client(instance);
            };
            if is_timed {
                declare(Priority::Action, &|b| b.is_urgent(action));
                if action.deadline.is_some() {
                    declare(Priority::Normal, &|_| early.clone());
                }
            } else {
                declare(Priority::Action, &|b| {
                    let is_urgent = b.is_urgent(action);
                    is_urgent.or(b.and_then(early.clone(), |b| b.is_any_action_urgent().not()))
                });
                self.urgent(true, |b| b.is_urgent(action));
            }
        }
    }

    pub(super) fn optional_action_commands(&mut self) {
        let program = self.program;
        for (service, declared) in program.services.iter_enumerated() {
            for (index, action) in (0..).zip(&declared.acts).filter(|it| it.1.is_optional) {
                let shapes = self.layout.shapes(program);
                for instance in &instances(&shapes, service, action.of_each_server, &action.binders)
                {
                    self.optional_action_command(index, action, instance);
                }
            }
        }
    }

    fn optional_action_command(&mut self, act: u8, action: &InternalAction, instance: &Instance) {
        let label = self.label(action.given_name().unwrap_or(&action.name), instance);
        let guard = |b: &mut Self| b.is_enabled(instance, action.code, Some(&action.condition));
        self.command(
            label,
            serve(act, instance),
            Priority::Environment,
            Vec::new(),
            guard,
            |b| {
                b.run_action(act, action.code, instance);
            },
        )
        .actor = bound_client(instance);
        self.index_by_guard();
    }

    /// The body of a rule or an `action`.
    fn run_action(&mut self, act: u8, code: CodeId, instance: &Instance) {
        let (service, server) = (instance.service, instance.server);
        self.observe(Observation::Acted {
            service,
            server,
            act,
        });
        let actor = Actor::of_server(service, server);
        self.start(code, actor, &arguments(instance), |_| true);
    }

    pub(super) fn declared_fault_commands(&mut self) {
        for (service, budgets) in self.layout.fault_budgets.iter_enumerated() {
            let faults = (0..).zip(&self.program.services[service].faults);
            for (fault, declared) in faults.filter(|(_, it)| it.budget != Some(0)) {
                let budget = budgets[usize::from(fault)];
                for instance in &instances(
                    &self.layout.shapes(self.program),
                    service,
                    declared.of_each_server,
                    &declared.binders,
                ) {
                    let guard = |b: &mut Self| {
                        b.and_then(b.has_budget(budget), |b| {
                            b.is_enabled(instance, declared.code, declared.condition.as_ref())
                        })
                    };
                    self.command(
                        self.label(&declared.name, instance),
                        Event::Fault {
                            instance: interpreted(fault, instance),
                            choices: Choices::new(),
                        },
                        Priority::Environment,
                        Vec::new(),
                        guard,
                        |b| {
                            let server = instance.server;
                            b.charge(budget);
                            b.observe(Observation::Faulted {
                                service,
                                server,
                                fault,
                            });
                            let actor = Actor::of_server(service, server);
                            b.start(declared.code, actor, &arguments(instance), |_| true);
                        },
                    )
                    .actor = bound_client(instance);
                }
            }
        }
    }

    fn label(&self, name: &str, instance: &Instance) -> String {
        let service = &self.program.services[instance.service];
        let servers = if instance.per_server {
            service.servers
        } else {
            1
        };
        server_name(&service.name, servers, instance.server, name) + &instance.suffix(self.program)
    }
}

/// The interpreter's name for an instance of the action or fault with this number.
fn interpreted(number: u8, instance: &Instance) -> interpreter::Instance {
    let position = |(_, it): &(Domain, u16)| u8::try_from(*it).expect("domains are small");
    interpreter::Instance {
        service: instance.service,
        server: instance.server,
        number,
        bound: instance.binding.iter().map(position).collect(),
    }
}

fn serve(act: u8, instance: &Instance) -> Event {
    Event::Serve {
        instance: interpreted(act, instance),
        choices: Choices::new(),
    }
}

/// The client to which the instance's first parameter of that type is bound, if any.
fn bound_client(instance: &Instance) -> Option<ClientId> {
    let (_, client) = instance.binding.iter().find(|it| it.0 == Domain::Client)?;
    u8::try_from(*client).map(ClientId).ok()
}

fn arguments(instance: &Instance) -> Vec<Value> {
    let value = |(domain, index): &(Domain, u16)| Value::int(lowest(domain) + i32::from(*index));
    instance.binding.iter().map(value).collect()
}
