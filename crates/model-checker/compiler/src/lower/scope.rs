//! The static context of source code: who executes it, and where its variables are stored.
//!
//! Code is specialised for each executor (partial evaluation), so `me` and `caller` are constants.
//!
//! A state is a vector of small integers called *slots*. A *cell* is one integer of a value, in a slot or in a local variable of the
//! generated code. A *shape* says how a value is laid out in cells. A *handler* is client code that runs when a notification arrives.
//! An *observation* is an event that the code reports to the monitors, which check the properties. A *protected value* is a `data`
//! field of a service, and a *snapshot* is what a read of that value returns.

use std::rc::Rc;
use std::sync::Arc;

use fencepost_language::program::{
    ClientId, CodeId, DataId, LockId, Machine, Pc, Program, ServerId, ServiceId, ThreadId,
};

use fencepost_semantics::interpreter::signal::Agent;

use crate::ir::{Expr, Var};
use crate::layout::{Shape, Storage};

/// Who executes code.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Actor {
    /// The executing or calling client.
    pub(super) client: Option<ClientId>,
    /// The executing or calling thread, or the message that carried the request.
    pub(super) thread: Option<ThreadId>,
    pub(super) server: Option<(ServiceId, ServerId)>,
    pub(super) operation: Option<u8>,
    /// The line of the call, if the operation can wait and the network has no message delay.
    pub(super) call: Option<Pc>,
}

impl Actor {
    pub(super) fn of_client(client: ClientId, thread: Option<ThreadId>) -> Actor {
        Actor {
            client: Some(client),
            thread,
            ..Actor::default()
        }
    }

    pub(super) fn of_server(service: ServiceId, server: ServerId) -> Actor {
        Actor {
            server: Some((service, server)),
            ..Actor::default()
        }
    }

    /// The thread to which observations are attributed. A handler counts as its client's first thread.
    pub(super) fn thread(self, program: &Program) -> ThreadId {
        self.thread.unwrap_or_else(|| {
            program.clients[self.client.unwrap_or(ClientId(0))]
                .threads
                .start
        })
    }

    /// The thread or handler that executes; `None` for a server.
    pub(super) fn agent(self) -> Option<Agent> {
        let client = self.client.filter(|_| self.server.is_none())?;
        Some(self.thread.map_or(Agent::Handler(client), Agent::Thread))
    }

    /// The client whose call is being served.
    pub(super) fn caller(self) -> Option<ClientId> {
        self.operation.and(self.client)
    }
}

#[derive(Clone)]
pub(super) struct Scope {
    pub(super) actor: Actor,
    pub(super) code: CodeId,
    pub(super) locals: Vec<Address>,
}

impl Scope {
    /// The snapshots and versions that are held in locals instead of slots.
    pub(super) fn local_snapshots(&self) -> Vec<(DataId, Var)> {
        let mut found = Vec::new();
        for address in &self.locals {
            if let Cells::Locals(first) = address.cells {
                address.shape.each_snapshot(0, &mut |data, cell| {
                    found.push((data, Var::Local(first + usize::from(cell))));
                });
            }
        }
        found
    }

    /// The executing machine; `None` for a service as a whole, which no partition cuts off.
    pub(super) fn machine(&self, program: &Program) -> Option<Machine> {
        match self.actor.server {
            Some((service, _)) if program.is_of_all_servers(service, self.code) => None,
            Some((service, server)) => Some(Machine::Server(service, server)),
            None => Some(program.home(self.actor.thread(program))),
        }
    }
}

/// The address space of a variable.
#[derive(Clone)]
pub(super) enum Cells {
    Slots,
    /// The cells are local variables, starting with the local that has this index.
    Locals(usize),
    /// Read-only: a constant argument, or the member that a `where` clause tests.
    Bound(Rc<[Expr]>),
}

/// A variable or a part of one.
#[derive(Clone)]
pub(super) struct Address {
    pub(super) name: Arc<str>,
    pub(super) shape: Arc<Shape>,
    pub(super) cells: Cells,
    /// The first cell when all indices are 0.
    pub(super) offset: u16,
    pub(super) indices: Vec<Index>,
    /// For a grant field, its lock when all indices are 0.
    pub(super) lock: LockId,
    /// The innermost enclosing record that can be `none`.
    pub(super) record: Option<Rc<Address>>,
}

/// A table index in `0..count`.
#[derive(Clone)]
pub(super) struct Index {
    pub(super) value: Expr,
    pub(super) count: u16,
    /// The number of cells from one entry of the table to the next.
    pub(super) stride: u16,
}

impl Address {
    pub(super) fn new(name: Arc<str>, shape: Arc<Shape>, cells: Cells) -> Address {
        Address {
            name,
            shape,
            cells,
            offset: 0,
            indices: Vec::new(),
            lock: LockId(0),
            record: None,
        }
    }

    pub(super) fn of(storage: &Storage) -> Address {
        Address {
            offset: storage.first,
            ..Address::new(storage.name.clone(), storage.shape.clone(), Cells::Slots)
        }
    }
}
