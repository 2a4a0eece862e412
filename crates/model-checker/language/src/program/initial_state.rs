//! Nondeterministic initial state: variables declared `= any`, clock rates and offsets.
//!
//! These are chosen before any other transition, and volatile variables again after each restart.
//!
//! A variable is *open* if it is declared `= any`, so that the search tries each of its possible values. A *volatile* variable loses
//! its value in a restart. A *node* is a machine on which clients run.

use crate::program::{ClientId, Literal, Machine, Program, ServerId, ServiceId, Type, Variable};

/// The owner of a set of variables.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum VariableOwner {
    /// All servers of a service together.
    Service(ServiceId),
    /// A server.
    Server(ServiceId, ServerId),
    /// A node.
    Node(u8),
    /// A client.
    Client(ClientId),
}

impl Variable {
    /// Whether the variable's initial value, or the initial value of each of its table entries, is nondeterministic.
    #[must_use]
    pub fn is_open(&self) -> bool {
        let mut value = &self.initial;
        while let Literal::Each(each) = value {
            value = each;
        }
        *value == Literal::Any
    }
}

impl Program {
    /// Whether the initial state needs any choice.
    #[must_use]
    pub fn is_open(&self) -> bool {
        self.adversary.clocks.have_to_be_set() || !self.open_variables(&self.homes()).is_empty()
    }

    /// All variable owners, in initialisation order.
    #[must_use]
    pub fn homes(&self) -> Vec<VariableOwner> {
        let mut owners = Vec::new();
        for (number, service) in self.services.iter_enumerated() {
            owners.push(VariableOwner::Service(number));
            owners.extend((0..service.servers).map(|server| VariableOwner::Server(number, server)));
        }
        owners.extend(
            (0..)
                .zip(&self.nodes)
                .map(|(node, _)| VariableOwner::Node(node)),
        );
        owners.extend(
            self.clients
                .iter_enumerated()
                .map(|(client, _)| VariableOwner::Client(client)),
        );
        owners
    }

    /// The variables chosen nondeterministically each time a machine restarts.
    #[must_use]
    pub fn open_after_restart(&self, machine: Machine) -> Vec<(VariableOwner, usize)> {
        let owners = match machine {
            Machine::Server(service, server) => vec![VariableOwner::Server(service, server)],
            Machine::Node(node) => {
                let clients = self.inhabitants(node).map(VariableOwner::Client);
                std::iter::once(VariableOwner::Node(node))
                    .chain(clients)
                    .collect()
            }
        };
        let mut open = self.open_variables(&owners);
        open.retain(|(owner, at)| !self.variables_of(*owner)[*at].survives);
        open
    }

    /// The variables of an owner.
    #[must_use]
    pub fn variables_of(&self, owner: VariableOwner) -> &[Variable] {
        match owner {
            VariableOwner::Service(service) => &self.services[service].shared,
            VariableOwner::Server(service, _) => &self.services[service].state,
            VariableOwner::Node(node) => &self.nodes[usize::from(node)].state,
            VariableOwner::Client(client) => {
                let kind = self.clients[client].kind;
                &self.kinds[usize::from(kind)].state
            }
        }
    }

    /// The variables that are declared `= any`, each as its owner and its index among that owner's variables.
    #[must_use]
    pub fn open_variables(&self, owners: &[VariableOwner]) -> Vec<(VariableOwner, usize)> {
        let of = |owner: &VariableOwner| {
            let owner = *owner;
            let variables = self.variables_of(owner).iter().enumerate();
            let open = variables.filter(|(_, variable)| variable.is_open());
            open.map(move |(at, _)| (owner, at))
        };
        owners.iter().flat_map(of).collect()
    }

    /// The values that `= any` ranges over, which exclude `none`.
    #[must_use]
    pub fn beginnings(&self, ty: &Type) -> Vec<Literal> {
        match ty {
            Type::YesNo => vec![Literal::YesNo(false), Literal::YesNo(true)],
            Type::Number { low, high, .. } => (*low..=*high).map(Literal::Number).collect(),
            Type::Choice { words, .. } => {
                let words = (0..).zip(words);
                words.map(|(word, _)| Literal::Choice(word)).collect()
            }
            Type::Client => {
                let clients = self.clients.iter_enumerated();
                clients.map(|(client, _)| Literal::Client(client)).collect()
            }
            Type::Server(service) => {
                let servers = self.services[*service].servers;
                (0..servers).map(Literal::Server).collect()
            }
            _ => Vec::new(),
        }
    }
}
