//! Released questions about reads and writes. The checker does not ask them.

use crate::program::control_flow::{reach_from, successors};
use crate::program::{Code, DataId, Expr, Instruction, Link, Pc, Program, ServerId, ThreadId};

impl Program {
    /// Whether a thread never reads a value itself, although another thread of its client does.
    pub fn borrows_reads(&self, thread: ThreadId, data: DataId) -> bool {
        let reads = |thread| {
            self.lines_of(thread).any(|line| match line {
                Instruction::Send(call) if !self.send_is_read(call) => false,
                Instruction::Call(call) | Instruction::Send(call) => {
                    self.callee(call).can_read.contains(&data)
                }
                _ => false,
            })
        };
        !reads(thread) && self.siblings(thread).any(reads)
    }

    /// Whether a thread can use a read of another thread of its client.
    pub fn uses_reads_of_siblings(&self, thread: ThreadId, data: DataId) -> bool {
        let code = self.thread_code(thread);
        let mut needed = code
            .rests
            .iter()
            .filter(|point| !point.forget.reads.contains(&data));
        let accesses = |other| {
            self.lines_of(other).any(|line| {
                let (Instruction::Call(call) | Instruction::Send(call)) = line else {
                    return false;
                };
                let codes = self.with_callees([self.callee(call).code].into());
                let mut operations = self.services.iter().flat_map(|it| &it.operations);
                operations.any(|it| {
                    codes.contains(&it.code)
                        && (it.can_read.contains(&data) || it.can_write.contains(&data))
                })
            })
        };
        self.borrows_reads(thread, data) && needed.clone().next().is_some()
            || needed.any(|point| point.pc == code.rests_first())
                && self
                    .siblings(thread)
                    .any(|other| other != thread && accesses(other))
    }

    /// Whether, on the instant network, the answer to a thread's read can come later or not at all.
    pub fn read_can_go_unanswered(&self, thread: ThreadId, data: DataId) -> bool {
        self.lines_of(thread).any(|line| {
            let call = match line {
                Instruction::Call(call) => call,
                Instruction::Send(call) if !self.only_reads(call) => call,
                _ => return false,
            };
            let operation = self.callee(call);
            let is_lossy = self.adversary.losses.iter().any(|it| {
                it.service == call.service && it.what == crate::program::LossKind::Answer
            });
            let is_silent = self.codes[usize::from(operation.code)]
                .lines
                .contains(&Instruction::NoAnswer);
            operation.can_read.contains(&data)
                && self.network.delay(call.service).is_none()
                && (matches!(line, Instruction::Send(_))
                    || operation.waits
                    || is_lossy
                    || is_silent)
        })
    }

    /// Whether all accesses of a thread to a value use this link and take effect in the order of sending.
    pub fn is_ordered(&self, link: &Link, data: DataId) -> bool {
        let (thread, field) = (link.from.thread, &self.data[usize::from(data)]);
        let service = &self.services[usize::from(link.service)];
        let is_only_route = link.from.server.is_none()
            && field.service == link.service
            && (service.servers == 1 || field.server == Some(link.server))
            && !self
                .network
                .links
                .iter()
                .any(|it| it.service == link.service && it.from.server.is_some());
        let mut operations = service
            .operations
            .iter()
            .flat_map(|it| &self.codes[usize::from(it.code)].lines);
        is_only_route
            && !operations
                .any(|line| matches!(line, Instruction::Wait { .. } | Instruction::WaitUntil(_)))
            && !self.network.reorders(link.service)
            && self.adversary.doubles(link.service) == Some(0)
            && !self.can_disconnect(thread, link.service)
    }
}

impl Code {
    /// The values that this operation has written on every path to `pc`, when it runs at `server`. Tables are left out.
    #[must_use]
    pub fn written_before(&self, pc: Pc, server: ServerId) -> Vec<DataId> {
        let written = self.lines.iter().filter_map(|line| match line {
            Instruction::Write(data, _) if data.index.is_none() => Some(data),
            _ => None,
        });
        written
            .filter(|data| {
                let writes =
                    |at: usize| matches!(&self.lines[at], Instruction::Write(it, _) if it == *data);
                !reach_from(&self.lines, vec![0], &writes)[usize::from(pc)]
            })
            .map(|data| data.first + if data.of_each_server { server } else { 0 })
            .collect()
    }

    /// Whether this operation waits and counts an assignment as a read, although some reply lacks the assigned value.
    #[must_use]
    pub fn has_unreturned_read(&self) -> bool {
        self.lines.windows(2).enumerate().any(|(at, pair)| {
            let ([Instruction::Read(_), Instruction::Set(kept, _)], true) =
                (pair, self.spans[at].is_empty())
            else {
                return false;
            };
            let mut reached = vec![false; self.lines.len()];
            let mut todo = vec![at + 2];
            while let Some(at) = todo.pop() {
                match &self.lines[at] {
                    Instruction::Return(values) if values.contains(&Expr::Load(kept.clone())) => {}
                    Instruction::Return(_) | Instruction::Refuse | Instruction::End => return true,
                    Instruction::Set(place, _) if place.base == kept.base => return true,
                    _ if std::mem::replace(&mut reached[at], true) => {}
                    _ => todo.extend(successors(&self.lines, at)),
                }
            }
            false
        })
    }
}
