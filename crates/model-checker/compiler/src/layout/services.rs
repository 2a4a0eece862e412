//! Allocates the variables of services, and the deadlines of their internal actions.
//!
//! The locks of a table of grants are numbered in slot order.
//!
//! A state is a vector of small integers called *slots*. A *grant field* is a variable of the type `grant`, which stores a lock's
//! holder and, if the lock expires, the remaining lease. An *internal action* is code that a service runs by itself, and its
//! *deadline* is the timer by whose end it must run. An *instance* of an action or fault is one choice of its server and its
//! parameters.

use fencepost_language::program::clocks::ClockOwner;
use fencepost_language::program::{Domain, Machine, Program, ServerId, ServiceId, Type, Variable};
use fencepost_semantics::next_state::Owner;

use super::allocator::{Allocator, member_name};
use super::slots::{ActionSlots, GrantField, Instance, Storage};
use super::types::Shapes;
use crate::ir::TimerKind;

impl Allocator<'_> {
    pub(super) fn services(&mut self) -> Result<(), String> {
        let program = self.program;
        for (service, declared) in program.services.iter_enumerated() {
            self.use_clock(program.clock_of_shared(service));
            let shared = self.variables(&declared.name, &declared.shared, Owner::World, false)?;
            self.grant_fields(&declared.shared, &shared, 0, false);
            self.layout.shared.push(shared);
            let mut servers = Vec::new();
            for server in 0..declared.servers {
                let machine = Machine::Server(service, server);
                self.use_clock(ClockOwner::Server(service, server));
                let state = self.variables(
                    &program.machine_name(machine),
                    &declared.state,
                    self.owner_of(machine),
                    false,
                )?;
                self.grant_fields(
                    &declared.state,
                    &state,
                    server,
                    program.adversary.can_restart(machine),
                );
                servers.push(state);
            }
            self.layout.servers.push(servers);
        }
        Ok(())
    }

    /// Records in the layout each grant field among these variables, with one entry for each element of a table.
    fn grant_fields(
        &mut self,
        variables: &[Variable],
        storage: &[Storage],
        server: ServerId,
        can_crash: bool,
    ) {
        for (variable, storage) in variables.iter().zip(storage) {
            let mut ty = &variable.ty;
            while let Type::Table(_, element) = ty {
                ty = element;
            }
            let Type::Grant(first) = *ty else { continue };
            let size = self.shapes.of(ty, false).size();
            let mut clients = self.program.clients.keys().cycle();
            for (position, holder) in storage.slots().step_by(size.into()).enumerate() {
                let (lease, can_be_lost) = (
                    (size > 1).then_some(holder + 1),
                    can_crash && !variable.survives,
                );
                self.layout.grants.push(GrantField {
                    lock: self.program.lock_at(first, position),
                    only_for: clients
                        .next()
                        .filter(|_| self.program.sharing.is_shared(first)),
                    server,
                    holder,
                    lease,
                    can_be_lost,
                });
            }
        }
    }

    pub(super) fn actions(&mut self) {
        for (service, declared) in self.program.services.iter_enumerated() {
            for (index, action) in (0..).zip(&declared.acts) {
                if action.is_optional {
                    continue;
                }
                for instance in instances(
                    &self.shapes,
                    service,
                    action.of_each_server,
                    &action.binders,
                ) {
                    let deadline = (action.within > 0).then(|| {
                        let (clock, owner) = if instance.per_server {
                            (
                                ClockOwner::Server(service, instance.server),
                                self.owner_of(Machine::Server(service, instance.server)),
                            )
                        } else {
                            (self.program.clock_of_shared(service), Owner::World)
                        };
                        self.use_clock(clock);
                        let owner = instance.binding.iter().fold(owner, |owner, (domain, it)| {
                            self.indexed(owner, domain, *it)
                        });
                        let name = format!(
                            "{}: {}{}",
                            declared.name,
                            action.name,
                            instance.suffix(self.program)
                        );
                        self.timer(
                            name,
                            TimerKind::Deadline,
                            self.shapes.stretched(action.within),
                            owner,
                            Vec::new(),
                        )
                    });
                    self.layout.actions.push(ActionSlots {
                        instance,
                        index,
                        deadline,
                    });
                }
            }
        }
    }
}

/// All instances of an action or fault, in lexicographic order of server and parameters.
pub(crate) fn instances(
    shapes: &Shapes<'_>,
    service: ServiceId,
    per_server: bool,
    parameters: &[Domain],
) -> Vec<Instance> {
    let servers = if per_server {
        shapes.program.services[service].servers
    } else {
        1
    };
    let mut all: Vec<_> = (0..servers)
        .map(|server| Instance {
            service,
            server,
            per_server,
            binding: Vec::new(),
        })
        .collect();
    for domain in parameters {
        for instance in std::mem::take(&mut all) {
            for (index, _) in (0..).zip(shapes.members(domain)) {
                let mut extended = instance.clone();
                extended.binding.push((domain.clone(), index));
                all.push(extended);
            }
        }
    }
    all
}

impl Instance {
    /// The binding as it appears in names, such as ` [A] [2]`.
    pub(crate) fn suffix(&self, program: &Program) -> String {
        self.binding
            .iter()
            .map(|(domain, it)| format!(" [{}]", member_name(program, domain, *it)))
            .collect()
    }
}

/// `lock.name`, or `lock[2].name` if there are several servers.
pub(crate) fn server_name(service: &str, servers: u8, server: ServerId, name: &str) -> String {
    match servers {
        1 => format!("{service}.{name}"),
        _ => format!("{service}[{}].{name}", server + 1),
    }
}
