//! Finds the calls with which a thread can repeat a write `from` a snapshot.
//!
//! A *snapshot* is what a read of a `data` field returns. A write's *basis* is what it is computed from: a snapshot, the last read, or
//! nothing (a *blind* write). Calls that repeat the same write get the same number, so that the monitors, which check the properties,
//! can recognise the repeat. The number 0 marks a write that is not a repeat, or a line that changes the arguments of a repeatable
//! write.

use std::collections::{BTreeMap, BTreeSet};

use fencepost_document::collections::IntoTree;

use crate::program::control_flow::{reach_from, successors};
use crate::program::{
    Base, Basis, Call, ClientId, CodeId, DataId, Expr, Instruction, Pc, Program, ServiceId,
    ThreadId,
};

impl Program {
    /// Fills [`Annotations::writes`](crate::program::annotations::Annotations::writes).
    pub(crate) fn number_writes(&mut self) {
        let mut all = BTreeMap::new();
        for (id, thread) in self.threads.iter_enumerated() {
            // The monitors see the calls of a handler as those of a thread.
            let mut of_handlers = self.handler_lines(id).filter_map(Instruction::request);
            if of_handlers.all(|it| self.bases_of(it).next().is_none()) {
                let numbers = self.write_numbers(thread.client, thread.code).into_iter();
                all.extend(numbers.map(|(pc, number)| ((thread.code, pc), number)));
            }
        }
        self.annotations.writes = all;
    }

    /// Whether an operation has a write that is not blind. If the operation has no write of its own, the operations that it calls
    /// count instead.
    pub fn computes_write(&self, service: ServiceId, operation: u8) -> bool {
        let code = self.services[service].operations[usize::from(operation)].code;
        let codes = match self.bases_in([code].into()).next() {
            Some(_) => [code].into(),
            None => self.with_callees([code].into()),
        };
        self.bases_in(codes).any(|it| *it != Basis::Blind)
    }

    /// What each write that a call can cause is computed from.
    fn bases_of(&self, call: &Call) -> impl Iterator<Item = &Basis> {
        self.bases_in(self.with_callees([self.callee(call).code].into()))
    }

    fn bases_in(&self, codes: BTreeSet<CodeId>) -> impl Iterator<Item = &Basis> {
        codes
            .into_iter()
            .flat_map(|it| &self.codes[it].lines)
            .filter_map(|line| match line {
                Instruction::Write(_, basis) => Some(basis),
                _ => None,
            })
    }

    /// The number of each relevant line of a thread's code. The map is empty if neither the thread nor the network can repeat a write.
    fn write_numbers(&self, client: ClientId, code: CodeId) -> BTreeMap<Pc, u16> {
        let lines = &self.codes[code].lines;
        let (mut numbers, mut repeatable) = (BTreeMap::new(), Vec::<&Call>::new());
        let mut is_needed = false;
        for (pc, line) in (0..).zip(lines) {
            let Some(call) = line
                .request()
                .filter(|it| self.bases_of(it).next().is_some())
            else {
                continue;
            };
            numbers.insert(pc, 0);
            if self.bases_of(call).any(|it| matches!(it, Basis::Copy(_))) {
                let mut services = self.services.keys();
                is_needed |= services.any(|it| self.adversary.doubles(it) != Some(0));
                let mut others = self
                    .codes_of(client)
                    .filter(|it| *it != code)
                    .flat_map(|it| &self.codes[it].lines);
                let is_shared = arguments(call).any(|it| matches!(it, Base::Node(_)))
                    || others.any(|it| changed(it, call).any(|it| !matches!(it, Base::Local(_))));
                let changes = |at: usize| changed(&lines[at], call).next().is_some();
                let later = reach_from(lines, successors(lines, pc.into()), &changes);
                let repeats = lines
                    .iter()
                    .zip(later)
                    .any(|it| it.1 && is_same(it.0, call));
                repeatable.extend((repeats && !is_shared).then_some(call));
            }
        }
        for (pc, line) in (0..).zip(lines) {
            if repeatable
                .iter()
                .any(|it| changed(line, it).next().is_some())
            {
                numbers.insert(pc, 0);
            } else if let Some((number, _)) = (1..).zip(&repeatable).find(|it| is_same(line, it.1))
            {
                numbers.insert(pc, number);
                is_needed = true;
            }
        }
        numbers.retain(|_, _| is_needed);
        numbers
    }
}

/// The numbers of a thread's repeated calls that carry one write to the replicas of a value: each write that they cause
/// is `from` a snapshot.
pub fn continued_writes(program: &Program, thread: ThreadId, data: DataId) -> BTreeSet<u16> {
    if program.replicas(data).len() == 1 {
        return BTreeSet::new();
    }
    let code = program.threads[thread].code;
    let operations = program.operations_with(data);
    let numbered = program
        .annotations
        .writes
        .range((code, 0)..=(code, Pc::MAX));
    let continued = numbered.filter_map(|(&(_, pc), &number)| {
        let call = program.thread_code(thread).lines[usize::from(pc)].request()?;
        let is_continued = number > 0
            && !call.args.is_empty()
            && operations.get(&(call.service, call.operation)) == Some(&true)
            && program
                .bases_of(call)
                .all(|it| matches!(it, Basis::Copy(_)));
        is_continued.then_some(number)
    });
    continued.into_set()
}

fn is_same(line: &Instruction, call: &Call) -> bool {
    matches!(line, Instruction::Call(it) if (it.service, it.operation, &it.args) == (call.service, call.operation, &call.args))
}

fn arguments(call: &Call) -> impl Iterator<Item = Base> {
    call.args.iter().flat_map(Expr::places).map(|it| it.base)
}

/// The variables in the arguments of a call that a line assigns.
fn changed(line: &Instruction, call: &Call) -> impl Iterator<Item = Base> {
    arguments(call).filter(|base| line.written_places().any(|it| it.base == *base))
}
