//! Which protected values are replicas of each other, and which operations pass them on.

use std::collections::BTreeMap;

use crate::program::control_flow::{reach_from, successors};
use crate::program::{
    Basis, CallTarget, DataId, DataPlace, Instruction, Operation, Program, ServiceId, Type,
};

fn is_snapshot(ty: &Type) -> bool {
    matches!(ty, Type::Copy(_))
}

impl Program {
    /// Whether an instant call to several replicas can read at one and write without reading at another. The replicas
    /// share one record of what the call has read.
    pub fn reads_at_some_replicas(&self) -> bool {
        let is_replicated = |place: &DataPlace| {
            let values = place.values(&self.data);
            values.into_iter().any(|it| self.replicas(it).len() > 1)
        };
        let mut calls = self.reachable_lines().filter_map(Instruction::request);
        calls.any(|call| {
            let lines = &self.codes[usize::from(self.callee(call).code)].lines;
            let writes_unread = |place: &DataPlace| {
                let is_read = |at: usize| matches!(&lines[at], Instruction::Read(it) if it == place);
                let values = place.values(&self.data);
                let mut unread = lines.iter().zip(reach_from(lines, vec![0], &is_read));
                let mut reads = lines.iter().filter_map(|line| match line {
                    Instruction::Read(it) => Some(it.values(&self.data)),
                    _ => None,
                });
                reads.any(|read| read.iter().any(|it| values.contains(it)))
                    && unread.any(|it| it.1 && matches!(it.0, Instruction::Write(to, Basis::LastRead) if to == place))
            };
            !matches!(call.to, CallTarget::One(_) | CallTarget::AnyOne)
                && self.network.delay(call.service).is_none()
                && lines.iter().any(|line| {
                    matches!(line, Instruction::Write(place, _) if is_replicated(place) && writes_unread(place))
                })
        })
    }

    /// The copies of a value on all servers of its service, in their order. A `shared` value has only itself.
    pub fn replicas(&self, data: DataId) -> Vec<DataId> {
        let field = &self.data[usize::from(data)];
        let stored_at = |server| {
            let all = (0..=DataId::MAX).zip(&self.data);
            all.filter(move |(_, it)| (it.service, it.server) == (field.service, Some(server)))
                .map(|(id, _)| id)
        };
        let position = field
            .server
            .and_then(|server| stored_at(server).position(|it| it == data));
        let Some(position) = position else {
            return vec![data];
        };
        (0..self.services[usize::from(field.service)].servers)
            .filter_map(|server| stored_at(server).nth(position))
            .collect()
    }

    /// The operations that can access a value, directly or through a `send`, or return a stored snapshot. Each has
    /// whether it can write the value.
    pub fn operations_with(&self, data: DataId) -> BTreeMap<(ServiceId, u8), bool> {
        let mut found = BTreeMap::new();
        for (service, known) in (0..).zip(&self.services) {
            for (number, operation) in (0..).zip(&known.operations) {
                let (mut reads, mut writes) = (self.returns_stored_snapshot(operation), false);
                for code in self.with_callees([operation.code].into()) {
                    for line in &self.codes[usize::from(code)].lines {
                        if let Instruction::Read(place) | Instruction::Write(place, _) = line
                            && place.values(&self.data).contains(&data)
                        {
                            reads |= matches!(line, Instruction::Read(_));
                            writes |= matches!(line, Instruction::Write(..));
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

    /// Whether an operation that writes a value can wait, so that even an instant call reaches its replicas at different times.
    pub fn has_blocking_write(&self, data: DataId) -> bool {
        self.operations_with(data)
            .into_iter()
            .any(|((service, number), writes)| {
                writes && self.services[usize::from(service)].operations[usize::from(number)].waits
            })
    }

    /// Whether an operation can return a snapshot from a variable. Any other is read where it is returned.
    pub fn returns_stored_snapshot(&self, operation: &Operation) -> bool {
        let mut answers = operation.answers.iter();
        let mut lines = self.codes[usize::from(operation.code)].lines.iter();
        answers.any(|it| it.count(is_snapshot, self) > 0)
            && lines.any(|line| matches!(line, Instruction::Return(values) if values.iter().any(|it| self.loads(it, is_snapshot))))
    }

    /// Whether an operation that can write has a path to a positive answer on which it does not.
    pub fn can_answer_without_writing(&self) -> bool {
        let is_write = |line: &Instruction| matches!(line, Instruction::Write(..));
        self.reachable_codes().into_iter().any(|code| {
            let lines = &self.codes[usize::from(code)].lines;
            let (mut reached, mut todo) = (vec![false; lines.len()], vec![0]);
            while let Some(at) = todo.pop() {
                if lines.get(at).is_some_and(|it| !is_write(it))
                    && !std::mem::replace(&mut reached[at], true)
                {
                    todo.extend(successors(lines, at));
                }
            }
            let mut unwritten = lines.iter().zip(reached).filter(|it| it.1);
            lines.iter().any(is_write)
                && unwritten.any(|it| matches!(it.0, Instruction::Return(_) | Instruction::End))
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
