//! Hashes what a state says about each client or server, regardless of its name.
//!
//! States that differ only in the names of interchangeable clients or servers are *symmetric*, and the search needs to visit only one
//! of them. The *domain* is the set that is being sorted: the clients, or the servers of one service. The *signature* of a *member* of
//! the domain is the sum of the hashes of all parts of the state that belong to the member or name it.
//!
//! Sorting the members by these signatures picks a representative of the symmetric states. Members that differ may get equal
//! signatures; that only leaves several representatives.

use fencepost_language::program::PauseTarget;
use fencepost_language::program::{
    ClientId, Domain, Machine, Program, ServiceId, ThreadId, Type, Variable,
};
use smallvec::SmallVec;

use crate::interpreter::{DeliveryStage, Message, ProductState, State, Value};
use crate::next_state::Owner;

/// A hash for each member of a domain.
pub type Signatures = SmallVec<u64, 8>;

/// A position in a state.
#[derive(Clone, Copy)]
struct Place {
    /// The member to which it belongs.
    member: Option<u8>,
    /// A hash of the way to it, without the names of members.
    path: u64,
}

impl Place {
    /// The start of a path. The number only distinguishes the parts of a state, such as the services and the threads.
    fn root(number: u8) -> Place {
        Place {
            member: None,
            path: 0,
        }
        .then(number)
    }

    /// Extends the path by one step, by mixing the step into the hash. The factor is the usual constant of Fibonacci hashing.
    fn then(self, step: impl Into<u64>) -> Place {
        let mixed = (self.path ^ step.into())
            .wrapping_add(1)
            .wrapping_mul(0x9E37_79B9_7F4A_7C15);
        Place {
            path: mixed ^ mixed >> 29,
            ..self
        }
    }
}

struct SignatureBuilder<'a> {
    program: &'a Program,
    domain: &'a Domain,
    signatures: Signatures,
}

/// The signature of each member of a domain. `slots` has the owner and position of each slot of the monitors.
pub(super) fn signatures(
    program: &Program,
    domain: &Domain,
    slots: &[(Owner, usize)],
    node: &ProductState,
) -> Signatures {
    let mut builder = SignatureBuilder {
        program,
        domain,
        signatures: std::iter::repeat_n(0, domain.size(program)).collect(),
    };
    builder.services(&node.state);
    builder.clients(&node.state);
    builder.faults(&node.state);
    builder.messages(&node.state);
    for ((owner, position), value) in slots.iter().zip(&node.memory).filter(|it| *it.1 != 0) {
        let place = Place::root(0).then(*position as u64);
        let place = match *owner {
            Owner::Client(client) => builder.client(place, client),
            Owner::Server(service, server) => builder.server(place, service, server),
            Owner::ServerOfClient(service, server, client) => {
                builder.server(builder.client(place, client), service, server)
            }
            Owner::World | Owner::Clients(..) => continue,
        };
        builder.add(place.then(*value));
    }
    builder.signatures
}

impl SignatureBuilder<'_> {
    /// The part of a place that belongs to a member of any domain. Clients are sorted first, so they ignore the names
    /// of servers.
    fn enter(&self, place: Place, domain: &Domain, member: u8) -> Place {
        match domain {
            _ if domain == self.domain => Place {
                member: Some(member),
                ..place.then(place.member == Some(member))
            },
            Domain::Server(_) if *self.domain == Domain::Client => place,
            _ => place.then(member),
        }
    }

    fn client(&self, place: Place, client: ClientId) -> Place {
        self.enter(place, &Domain::Client, client.into())
    }

    fn server(&self, place: Place, service: ServiceId, server: u8) -> Place {
        self.enter(place.then(service), &Domain::Server(service), server)
    }

    fn thread(&self, place: Place, thread: ThreadId) -> Place {
        let thread = &self.program.threads[thread];
        self.client(place.then(thread.number), thread.client)
    }

    /// Adds the hash of a place to the signature of its member. A sum does not depend on the order in which places are visited.
    fn add(&mut self, place: Place) {
        // The pool of an id may belong to no client.
        if let Some(sum) = place
            .member
            .and_then(|it| self.signatures.get_mut(usize::from(it)))
        {
            *sum = sum.wrapping_add(place.path);
        }
    }

    /// Notes that a place names a member, for both its owner and that member.
    fn mention(&mut self, place: Place, domain: &Domain, member: u8) {
        let named = self.enter(place, domain, member);
        self.add(named);
        self.add(Place {
            member: place.member,
            ..named.then(1_u8)
        });
    }

    fn variables(&mut self, place: Place, variables: &[Variable], values: &[Value]) {
        self.values(place, variables.iter().map(|it| &it.ty), values);
    }

    fn values<'t>(
        &mut self,
        place: Place,
        types: impl Iterator<Item = &'t Type>,
        values: &[Value],
    ) {
        for (at, (ty, value)) in (0_u64..).zip(types.zip(values)) {
            if !matches!(value, Value::None | Value::Timer(0) | Value::Data) {
                self.value(place.then(at), ty, value);
            }
        }
    }

    fn value(&mut self, place: Place, ty: &Type, value: &Value) {
        match (ty, value) {
            (Type::Table(domain, of), Value::Table(entries)) => {
                for (member, entry) in (0..=u8::MAX).zip(entries) {
                    self.value(self.enter(place, domain, member), of, entry);
                }
            }
            (Type::Record(fields), Value::Record(values)) => {
                self.values(place, fields.iter().map(|it| &it.1), values);
            }
            (Type::Queue(of, _), Value::List(all)) => {
                self.values(place, all.iter().map(|_| &**of), all);
            }
            (Type::Set(of, _), Value::List(all)) => {
                all.iter().for_each(|it| self.value(place, of, it));
            }
            (Type::Server(service), Value::Server(it)) => {
                self.mention(place, &Domain::Server(*service), *it);
            }
            (_, Value::Client(it) | Value::Grant { to: Some(it), .. }) => {
                self.mention(place, &Domain::Client, (*it).into());
            }
            (_, Value::Id { pool, number }) => {
                self.mention(place.then(*number), &Domain::Client, *pool);
            }
            (
                _,
                Value::Snapshot {
                    marks: marks @ 1.., ..
                },
            ) => self.add(place.then(*marks).then(false)),
            (_, Value::YesNo(it) | Value::Snapshot { current: it, .. }) => {
                self.add(place.then(*it));
            }
            (_, Value::Number(it)) => self.add(place.then(it.cast_unsigned())),
            (_, Value::Choice(it)) => self.add(place.then(*it)),
            (_, Value::Counter(it)) => self.add(place.then(*it)),
            // Only the fact that the timer runs is hashed, because its position in the list of timers depends on the order of the
            // members.
            (_, Value::Timer(1..)) => self.add(place),
            _ => {}
        }
    }

    fn services(&mut self, state: &State) {
        for ((id, service), state) in self.program.services.iter_enumerated().zip(&state.services) {
            self.variables(Place::root(1).then(id), &service.shared, &state.shared);
            for (server, values) in (0..).zip(&state.servers) {
                self.variables(
                    self.server(Place::root(2), id, server),
                    &service.state,
                    values,
                );
            }
        }
    }

    fn clients(&mut self, state: &State) {
        let program = self.program;
        for ((id, client), own) in program.clients.iter_enumerated().zip(&state.clients) {
            let (place, node) = (self.client(Place::root(3), id), usize::from(client.node));
            self.variables(
                place,
                &program.kinds[usize::from(client.kind)].state,
                &own.state,
            );
            self.variables(
                place.then(1_u8),
                &program.nodes[node].state,
                &state.nodes[node],
            );
            for ((at, notice), pending) in (2_u64..).zip(&program.notices).zip(&own.notices) {
                if let Some(pending) = pending {
                    let place = place.then(at).then(pending.late.is_some());
                    self.add(place);
                    self.values(
                        place,
                        notice.value.iter(),
                        std::slice::from_ref(&pending.value),
                    );
                }
            }
            self.add(
                own.holds
                    .iter()
                    .fold(place, |place, it| place.then(it.is_some())),
            );
        }
        for (id, thread) in state.threads.iter_enumerated().filter(|it| it.1.running) {
            let place = self.thread(Place::root(4), id).then(thread.pc);
            self.add(place.then(thread.left > 0).then(thread.call.is_some()));
            self.variables(place, &program.thread_code(id).locals, &thread.locals);
        }
    }

    fn faults(&mut self, state: &State) {
        for pause in &state.paused {
            match pause.of {
                PauseTarget::Thread(it) => self.add(self.thread(Place::root(5), it)),
                PauseTarget::Client(it) => self.add(self.client(Place::root(6), it)),
                PauseTarget::Node(it) => self.node(Place::root(6), it),
            }
        }
        for machine in &state.down {
            match *machine {
                Machine::Server(service, it) => self.add(self.server(Place::root(7), service, it)),
                Machine::Node(it) => self.node(Place::root(8), it),
            }
        }
    }

    fn node(&mut self, place: Place, node: u8) {
        for client in self.program.inhabitants(node) {
            self.add(self.client(place, client));
        }
    }

    fn messages(&mut self, state: &State) {
        for (link, messages) in self.program.network.links.iter().zip(&state.messages) {
            if messages.is_empty() {
                continue;
            }
            let sender = self.thread(Place::root(9), link.from.thread);
            let mut place = self.server(sender, link.service, link.server);
            for message in messages {
                place = place
                    .then(message.operation)
                    .then(message.is_awaited)
                    .then(message.is_last);
                self.message(place, link.service, message);
            }
        }
    }

    fn message(&mut self, place: Place, service: ServiceId, message: &Message) {
        let operations = &self.program.services[service].operations;
        let operation = &operations[usize::from(message.operation)];
        let locals = &self.program.codes[operation.code].locals;
        let (stage, is_request) = match message.way {
            DeliveryStage::Asks { .. } => (0_u8, true),
            DeliveryStage::Works(_) => (1, true),
            DeliveryStage::Answers { .. } => (2, false),
            DeliveryStage::Answered(_) => (3, false),
            DeliveryStage::Lost => (4, false),
        };
        let (place, payload) = (place.then(stage), message.way.payload());
        self.add(place.then(payload.is_some()));
        match payload {
            Some(values) if is_request => self.variables(place, locals, values),
            Some(values) => self.values(place, operation.answers.iter(), values),
            None => {}
        }
    }
}
