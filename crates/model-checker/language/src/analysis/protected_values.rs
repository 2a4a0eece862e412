//! Which protected values are replicas of each other, and which operations pass them on.
//!
//! A protected value is a `data` field of a service. A snapshot is what a read of it returns.
//!
//! A value's *replicas* are its copies on the servers of its service. A call is *instant* if its service has no message delay. A
//! *line* is one instruction. A thread has *rivals* if other threads of its client ask for the same lock or a conflicting lock.

use std::collections::BTreeMap;

use crate::program::control_flow::reach_from;
use crate::program::{
    Basis, CallTarget, ClientId, DataId, Instruction, LockId, Operation, Program, ServiceId,
    ThreadId, Type,
};

pub(super) fn is_snapshot(ty: &Type) -> bool {
    matches!(ty, Type::Copy(_))
}

pub(super) fn is_write(line: &Instruction) -> bool {
    matches!(line, Instruction::Write(..))
}

impl Program {
    /// Whether an instant call to several replicas can read at one replica, and write without reading at another. The replicas share
    /// one record of what the call has read.
    pub fn reads_at_some_replicas(&self) -> bool {
        let mut calls = self.reachable_lines().filter_map(Instruction::request);
        calls.any(|call| {
            let lines = &self.codes[self.callee(call).code].lines;
            !matches!(call.to, CallTarget::One(_) | CallTarget::AnyOne)
                && self.network.delay(call.service).is_none()
                && (0..lines.len()).any(|at| self.can_skip_read_before_write(lines, at))
        })
    }

    /// Whether a line writes a replicated value that the code also reads, but not on every path to that line.
    fn can_skip_read_before_write(&self, lines: &[Instruction], at: usize) -> bool {
        let Instruction::Write(place, Basis::LastRead) = &lines[at] else {
            return false;
        };
        let written = place.values(&self.data);
        let mut read = lines.iter().flat_map(|line| match line {
            Instruction::Read(from) => from.values(&self.data),
            _ => Vec::new(),
        });
        let reads_place =
            |at: usize| matches!(&lines[at], Instruction::Read(from) if from == place);
        written.iter().any(|data| self.replicas(*data).len() > 1)
            && read.any(|data| written.contains(&data))
            && reach_from(lines, vec![0], &reads_place)[at]
    }

    /// The copies of a value on all servers of its service, in their order. A `shared` value has only itself.
    pub fn replicas(&self, data: DataId) -> Vec<DataId> {
        let field = &self.data[data];
        let stored_at = |server| {
            let all = self.data.iter_enumerated();
            all.filter(move |(_, it)| (it.service, it.server) == (field.service, Some(server)))
                .map(|(id, _)| id)
        };
        let position = field
            .server
            .and_then(|server| stored_at(server).position(|it| it == data));
        let Some(position) = position else {
            return vec![data];
        };
        (0..self.services[field.service].servers)
            .filter_map(|server| stored_at(server).nth(position))
            .collect()
    }

    /// The operations that can access a value, directly or through a `send`, or that can return a stored snapshot. The map leads from
    /// the service and the number of each operation to whether that operation can write the value.
    pub fn operations_with(&self, data: DataId) -> BTreeMap<(ServiceId, u8), bool> {
        let mut found = BTreeMap::new();
        for (service, known) in self.services.iter_enumerated() {
            for (number, operation) in (0..).zip(&known.operations) {
                let (mut reads, mut writes) = (self.returns_stored_snapshot(operation), false);
                for code in self.with_callees([operation.code].into()) {
                    for line in &self.codes[code].lines {
                        if let Instruction::Read(place) | Instruction::Write(place, _) = line
                            && place.values(&self.data).contains(&data)
                        {
                            reads |= matches!(line, Instruction::Read(_));
                            writes |= is_write(line);
                        }
                    }
                }
                if reads || writes {
                    found.insert((service, number), writes);
                }
            }
        }
        found
    }

    /// Whether a client that asks for a lock has code that can write one of these values. If the request comes from a thread with
    /// rivals, the code of its rivals does not count.
    pub fn asker_can_write(
        &self,
        client: ClientId,
        thread: Option<ThreadId>,
        lock: LockId,
        values: &[DataId],
    ) -> bool {
        let code_of = |thread: ThreadId| self.threads[thread].code;
        let is_of_rival = |code| {
            thread.is_some_and(|own| code_of(own) != code)
                && self
                    .rivals(client, lock)
                    .any(|rival| code_of(rival) == code)
        };
        let own = self.codes_of(client).filter(|code| !is_of_rival(*code));
        let codes = self.with_callees(own.collect()).into_iter();
        let mut lines = codes.flat_map(|code| &self.codes[code].lines);
        lines.any(|line| match line {
            Instruction::Write(place, _) => {
                let written = place.values(&self.data);
                written.iter().any(|data| values.contains(data))
            }
            _ => false,
        })
    }

    /// Whether an operation that writes a value can wait, so that even an instant call reaches its replicas at different times.
    pub fn has_blocking_write(&self, data: DataId) -> bool {
        self.operations_with(data)
            .into_iter()
            .any(|((service, number), writes)| {
                writes && self.services[service].operations[usize::from(number)].waits
            })
    }

    /// Whether an operation can return a snapshot from a variable. Any other snapshot is read at the place where it is returned.
    pub fn returns_stored_snapshot(&self, operation: &Operation) -> bool {
        let lines = &self.codes[operation.code].lines;
        let mut returned = lines.iter().flat_map(|line| match line {
            Instruction::Return(values) => &values[..],
            _ => &[],
        });
        let mut answers = operation.answers.iter();
        answers.any(|ty| ty.count(is_snapshot, self) > 0)
            && returned.any(|value| self.loads(value, is_snapshot))
    }

    /// Whether an operation that can write has a path to a positive answer on which it does not write.
    pub fn can_answer_without_writing(&self) -> bool {
        let is_answer =
            |line: &Instruction| matches!(line, Instruction::Return(_) | Instruction::End);
        let codes = self.reachable_codes().into_iter();
        codes
            .map(|code| &self.codes[code].lines)
            .filter(|lines| lines.iter().any(is_write))
            .any(|lines| {
                let without_write = reach_from(lines, vec![0], &|at| is_write(&lines[at]));
                (0..lines.len()).any(|at| without_write[at] && is_answer(&lines[at]))
            })
    }

    /// Whether a reply or notice can carry a snapshot that has been stored.
    pub(crate) fn passes_on_stored_snapshots(&self) -> bool {
        let mut operations = self.services.iter().flat_map(|it| &it.operations);
        let mut notices = self.notices.iter().filter_map(|it| it.value.as_ref());
        operations.any(|it| self.returns_stored_snapshot(it))
            || notices.any(|it| it.count(is_snapshot, self) > 0)
    }
}
