//! What is open at the beginning: variables that can begin with any value, and how clocks run.
//!
//! It is settled before anything else happens, and for variables that do not survive a restart again after each.

use super::program::{ClientId, Machine, Program, ServerId, ServiceId, Type, Value, Variable};

/// Who has variables of its own.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Home {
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
    /// Whether it can begin with any value (`door: 0..2 = any`), or each of its parts if it is a table.
    #[must_use]
    pub fn is_open(&self) -> bool {
        let mut value = &self.initial;
        while let Value::Each(each) = value {
            value = each;
        }
        *value == Value::Any
    }
}

impl Program {
    /// Whether something has to be settled before anything can happen.
    #[must_use]
    pub fn is_open(&self) -> bool {
        self.adversary.clocks.have_to_be_set() || !self.open_variables(&self.homes()).is_empty()
    }

    /// Everybody who has variables, in the order in which they are settled.
    #[must_use]
    pub fn homes(&self) -> Vec<Home> {
        let mut homes = Vec::new();
        for (number, service) in (0..).zip(&self.services) {
            homes.push(Home::Service(number));
            homes.extend((0..service.servers).map(|server| Home::Server(number, server)));
        }
        homes.extend((0..).zip(&self.nodes).map(|(node, _)| Home::Node(node)));
        homes.extend(
            (0..)
                .zip(&self.clients)
                .map(|(client, _)| Home::Client(client)),
        );
        homes
    }

    /// The variables that begin with any value each time that a machine begins anew.
    #[must_use]
    pub fn open_after_restart(&self, machine: Machine) -> Vec<(Home, usize)> {
        let homes = match machine {
            Machine::Server(service, server) => vec![Home::Server(service, server)],
            Machine::Node(node) => {
                let clients = self.inhabitants(node).map(Home::Client);
                std::iter::once(Home::Node(node)).chain(clients).collect()
            }
        };
        let mut open = self.open_variables(&homes);
        open.retain(|(home, at)| !self.variables_of(*home)[*at].survives);
        open
    }

    /// The variables that somebody has.
    #[must_use]
    pub fn variables_of(&self, home: Home) -> &[Variable] {
        match home {
            Home::Service(service) => &self.services[usize::from(service)].shared,
            Home::Server(service, _) => &self.services[usize::from(service)].state,
            Home::Node(node) => &self.nodes[usize::from(node)].state,
            Home::Client(client) => {
                let kind = self.clients[usize::from(client)].kind;
                &self.kinds[usize::from(kind)].state
            }
        }
    }

    /// The variables that can begin with any value, by their positions.
    #[must_use]
    pub fn open_variables(&self, homes: &[Home]) -> Vec<(Home, usize)> {
        let of = |home: &Home| {
            let home = *home;
            let variables = self.variables_of(home).iter().enumerate();
            let open = variables.filter(|(_, variable)| variable.is_open());
            open.map(move |(at, _)| (home, at))
        };
        homes.iter().flat_map(of).collect()
    }

    /// The values that a variable of this type can begin with, if it can begin with any. `none` is not one of
    /// them.
    #[must_use]
    pub fn beginnings(&self, ty: &Type) -> Vec<Value> {
        match ty {
            Type::YesNo => vec![Value::YesNo(false), Value::YesNo(true)],
            Type::Number { low, high, .. } => (*low..=*high).map(Value::Number).collect(),
            Type::Choice { words, .. } => {
                let words = (0..).zip(words);
                words.map(|(word, _)| Value::Choice(word)).collect()
            }
            Type::Client => {
                let clients = (0..).zip(&self.clients);
                clients.map(|(client, _)| Value::Client(client)).collect()
            }
            Type::Server(service) => {
                let servers = self.services[usize::from(*service)].servers;
                (0..servers).map(Value::Server).collect()
            }
            _ => Vec::new(),
        }
    }
}
