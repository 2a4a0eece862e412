//! Answers from a program's code alone who can acquire, hold, release, read or write what. The analysis looks at every instruction of
//! the reachable routines, and ignores the order and the conditions under which they run.
//!
//! The *monitors*, which check the properties, use the answers to decide what they need to remember. Every answer must therefore
//! over-approximate: it may say that something can happen that never does, but not the reverse.
//!
//! A lock's *field* is the variable of type `grant` in which a server records the holder, and to *clear* it is to free the lock at
//! that server. A server *joins* a lease when it copies the lease from another server. A *protected value* is data whose reads and
//! writes the properties follow.

use std::collections::BTreeSet;

use fencepost_document::collections::IntoTree;
use fencepost_language::program::{
    ClientId, Code, CodeId, DataId, DataPlace, Expr, IdRange, Instruction, Link, Literal, LockId,
    Place, Program, ServiceId, Ticks, Type,
};

use super::control_flow;

/// Queries over the reachable code of a program.
#[derive(Debug)]
pub struct Uses<'a> {
    program: &'a Program,
    /// All code that can be executed.
    codes: BTreeSet<CodeId>,
}

impl<'a> Uses<'a> {
    /// Finds the reachable code of a program.
    pub fn of(program: &'a Program) -> Uses<'a> {
        Uses {
            program,
            codes: program.reachable_codes(),
        }
    }

    /// Every line that can be executed.
    pub fn lines(&self) -> impl Iterator<Item = &'a Instruction> {
        let program = self.program;
        self.codes
            .iter()
            .flat_map(move |code| &program.codes[*code].lines)
    }

    /// The code of operations that can be called.
    pub(crate) fn operations(&self) -> impl Iterator<Item = &'a Code> {
        let all = self
            .program
            .services
            .iter()
            .flat_map(|service| &service.operations);
        all.filter(|operation| self.codes.contains(&operation.code))
            .map(|operation| self.code(operation.code))
    }

    fn code(&self, code: CodeId) -> &'a Code {
        &self.program.codes[code]
    }

    pub(crate) fn client_lines(&self, client: ClientId) -> impl Iterator<Item = &'a Instruction> {
        client_codes(self.program, client)
            .into_iter()
            .flat_map(|code| &self.code(code).lines)
    }

    /// Whether a client can ever act as holder of a lock.
    pub fn can_hold(&self, client: ClientId, lock: LockId) -> bool {
        self.client_lines(client).any(|line| line.holds(lock))
    }

    /// Whether any code can give the lock to a client, other than by copying a lease.
    pub(crate) fn is_granted(&self, lock: LockId) -> bool {
        self.lines().any(|line| match line {
            Instruction::Grant {
                place, to, joins, ..
            } => {
                !joins
                    && *to != Expr::Value(Literal::None)
                    && self.program.locks_of(place).contains(&lock)
            }
            _ => false,
        })
    }

    /// Whether a thread can clear a lock while it is under an older grant than its client's newest.
    pub fn can_release_newer_grant(&self, lock: LockId) -> bool {
        let program = self.program;
        program.clients.keys().any(|client| {
            program.can_miss_grants(client, lock)
                && program
                    .codes_of(client)
                    .any(|it| program.cleared_by(it).contains(&lock))
        })
    }

    /// Whether a server can join a lease of others.
    pub fn joins(&self, lock: LockId) -> bool {
        self.lines().any(|line| match line {
            Instruction::Grant { place, joins, .. } => {
                *joins && self.program.locks_of(place).contains(&lock)
            }
            _ => false,
        })
    }

    /// The maximum length of a lease that expires.
    pub fn longest_promise(&self, program: &Program, lock: LockId) -> Ticks {
        if let Some(longest) = program.locks[lock].longest {
            return longest;
        }
        let lengths = self.lines().filter_map(|line| match line {
            Instruction::Grant {
                place,
                length,
                promised,
                ..
            } if self.program.locks_of(place).contains(&lock) => {
                promised.as_ref().or(length.as_ref())
            }
            _ => None,
        });
        lengths
            .map(|length| highest(length).unwrap_or(Ticks::MAX))
            .max()
            .unwrap_or(0)
    }

    /// The field of a lock that a line of an operation can clear because of its caller.
    pub(crate) fn cleared(line: &Instruction) -> Option<Place> {
        match line {
            Instruction::Clear(place) => Some(place.clone()),
            Instruction::Grant { place, to, .. } => (*to != Expr::Caller).then(|| place.clone()),
            Instruction::Set(place, _) if matches!(place.ty, Type::Grant(_)) => Some(place.clone()),
            _ => None,
        }
    }

    /// The operations of its service that can clear a lock's field because of their caller.
    pub(crate) fn clearing(&self, lock: LockId) -> Vec<u8> {
        let service = self.program.locks[lock].service;
        let clears = |line: &Instruction| {
            Uses::cleared(line).is_some_and(|place| self.program.locks_of(&place).contains(&lock))
        };
        let operations = &self.program.services[service].operations;
        let clearing = (0..).zip(operations).filter(|(_, operation)| {
            let mut lines = self.code(operation.code).lines.iter();
            lines.any(clears)
        });
        clearing.map(|(operation, _)| operation).collect()
    }

    /// The operations of a service that can clear a lock, directly or through a `send`.
    pub fn clearing_by(&self, service: ServiceId, lock: LockId) -> Vec<u8> {
        let of = self.program.locks[lock].service;
        let known = &self.program.services[of].operations;
        let clearing = self.clearing(lock).into_iter();
        let clearing: BTreeSet<CodeId> = clearing
            .map(|operation| known[usize::from(operation)].code)
            .into_set();
        let clears = |code: CodeId| {
            let codes = self.program.with_callees([code].into_set());
            !codes.is_disjoint(&clearing)
        };
        let operations = &self.program.services[service].operations;
        let clearing = (0..).zip(operations).filter(|(_, it)| clears(it.code));
        clearing.map(|(operation, _)| operation).collect()
    }

    /// The protected values that a place in code can be.
    pub(crate) fn data_of(&self, place: &DataPlace) -> IdRange<DataId> {
        let service = self.program.data.get(place.first).map(|data| data.service);
        let servers = match service {
            Some(service) if place.of_each_server => self.program.services[service].servers,
            _ => 1,
        };
        let end = u8::from(place.first).saturating_add(place.count.saturating_mul(servers));
        IdRange::new(place.first, DataId(end))
    }

    /// The lines that a client can execute itself or have executed by its calls.
    pub(crate) fn lines_for(&self, client: ClientId) -> impl Iterator<Item = &'a Instruction> {
        let codes = self
            .program
            .with_callees(client_codes(self.program, client));
        let program = self.program;
        codes
            .into_iter()
            .flat_map(move |code| &program.codes[code].lines)
    }

    /// Whether a message on a link can write this value. If `writes` is false, a read of the value counts too.
    pub fn can_touch(&self, link: &Link, data: DataId, writes: bool) -> bool {
        let known = &self.program.data[data];
        let service = &self.program.services[link.service];
        let codes = service.operations.iter().map(|operation| operation.code);
        let codes = self.program.with_callees(codes.into_set());
        let lines = || codes.iter().flat_map(|code| &self.code(*code).lines);
        let is_elsewhere =
            known.service == link.service && known.server.is_some_and(|of| of != link.server);
        let is_forwarded = || {
            lines()
                .any(|line| matches!(line, Instruction::Send(call) if call.service == link.service))
        };
        if is_elsewhere && !is_forwarded() {
            return false;
        }
        lines().any(|line| match line {
            Instruction::Read(place) => !writes && self.data_of(place).contains(&data),
            Instruction::Write(place, _) => self.data_of(place).contains(&data),
            _ => false,
        })
    }

    /// Whether a client can ever write this value.
    pub fn can_write(&self, client: ClientId, data: DataId) -> bool {
        self.lines_for(client).any(|line| match line {
            Instruction::Write(place, _) => self.data_of(place).contains(&data),
            _ => false,
        })
    }

    /// Whether the lock can be granted to a client, as the caller or otherwise.
    pub fn can_be_granted(&self, client: ClientId, lock: LockId) -> bool {
        // `caller` says whether the line can run for a call of this client, so that a grant to `caller` goes to this client.
        let can_be = |line: &Instruction, caller: bool| match line {
            Instruction::Grant { place, to, .. }
                if self.program.locks_of(place).contains(&lock) =>
            {
                match to {
                    Expr::Caller => caller,
                    Expr::Value(Literal::Client(other)) => *other == client,
                    Expr::Value(Literal::None) => false,
                    _ => true,
                }
            }
            _ => false,
        };
        self.lines_for(client).any(|line| can_be(line, true))
            || self.lines().any(|line| can_be(line, false))
    }

    /// Whether an operation that can write a value can end without writing it.
    pub(crate) fn can_refuse_writes(&self) -> bool {
        let can_refuse = |code: &Code, place: &DataPlace| {
            let values = self.data_of(place);
            let writes = |line: &Instruction| match line {
                Instruction::Write(other, _) => self.data_of(other) == values,
                _ => false,
            };
            place.index.is_some() || control_flow::can_end_without(code, writes)
        };
        self.operations().any(|code| {
            code.lines.iter().any(|line| match line {
                Instruction::Write(place, _) => can_refuse(code, place),
                _ => false,
            })
        })
    }
}

fn client_codes(program: &Program, client: ClientId) -> BTreeSet<CodeId> {
    let kind = &program.kinds[usize::from(program.clients[client].kind)];
    let threads = program
        .threads
        .iter()
        .filter(|thread| thread.client == client);
    threads
        .map(|thread| thread.code)
        .chain(kind.other_codes())
        .into_set()
}

/// An upper bound of an expression, from its types.
pub(crate) fn highest(expr: &Expr) -> Option<u16> {
    let number = match expr {
        Expr::Value(Literal::Number(number)) => *number,
        Expr::Load(Place {
            ty: Type::Number { high, .. },
            ..
        }) => *high,
        Expr::LeftOf(Place {
            ty: Type::Timer(longest),
            ..
        }) => i32::from(*longest),
        Expr::Plus(one, other) => i32::from(highest(one)?) + i32::from(highest(other)?),
        Expr::Choose(_, one, other) => i32::from(highest(one)?.max(highest(other)?)),
        _ => return None,
    };
    u16::try_from(number.max(0)).ok()
}
