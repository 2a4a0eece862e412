//! Finds where each request that a thread answers with `serve` begins.
//!
//! A served value is stale only if it was replaced before the request began. A later beginning excuses less, so a
//! request begins wherever a new one could have arrived: where the thread starts, waits, repeats a loop, or
//! has served a value that it will serve again. The last covers loops that the compiler has unrolled.
//!
//! A replaced snapshot has a *mark* for each serving thread in whose current request it was still current. A write
//! sets all marks, and a thread removes its own when a request begins. If no snapshot can pass from one thread to
//! another, all threads use the same mark. It then names no thread, and clients stay interchangeable.
//!
//! `serve` is the statement with which a thread returns data to its own user, as a leader does when it answers a read. A *snapshot* is
//! what a read of a `data` field returns, and it is *current* until a write replaces the value.

use std::collections::BTreeSet;

use super::protected_values::is_snapshot;
use crate::program::requests::Requests;
use crate::program::{Call, DataId, Expr, Instruction, Pc, Program, Snapshot, ThreadId, Type};

impl Program {
    /// Fills [`Annotations::requests`](crate::program::annotations::Annotations::requests).
    pub(crate) fn find_requests(&mut self) {
        let mut requests = Requests {
            shares_snapshots: self.shares_snapshots(),
            ..Requests::default()
        };
        for (id, thread) in ThreadId(0).onwards().zip(&self.threads) {
            let code = &self.codes[thread.code];
            let served = Vec::from_iter(code.lines.iter().filter_map(|line| match line {
                Instruction::Serve(snapshot) => Some(snapshot),
                _ => None,
            }));
            if served.is_empty() {
                continue;
            }
            let is_copy = |snapshot: &&Snapshot| matches!(snapshot, Snapshot::Copy(_));
            if served.iter().any(is_copy) || self.passes_on_stored_snapshots() {
                requests.marked.push(id);
            }
            let values = BTreeSet::from_iter(served.into_iter().flat_map(values_of));
            for (pc, line) in (0..).zip(&code.lines) {
                let waits = match line {
                    Instruction::Call(call) => self.waits_for_event(call, &values),
                    _ => line.can_wait(),
                };
                let starts = pc == code.rests_first() || follows_repeated_serve(&code.lines, pc);
                if starts && !waits && line.can_wait() {
                    requests.first_calls.insert((thread.code, pc));
                } else if starts || waits {
                    requests.beginnings.insert((thread.code, pc));
                }
                let targets = line
                    .targets()
                    .filter(|target| repeats_steps(&code.lines, pc, *target));
                requests
                    .repetitions
                    .extend(targets.map(|target| (thread.code, pc, target)));
            }
        }
        if requests.shares_snapshots {
            // The marks are the bits of a `u8`. A thread without a mark must serve current snapshots.
            requests.marked.truncate(u8::BITS as usize);
        }
        self.annotations.requests = requests;
    }

    /// Whether a thread has only snapshots that were current when its own calls were answered.
    pub fn snapshots_come_from_own_calls(&self) -> bool {
        !self.annotations.requests.shares_snapshots && !self.passes_on_stored_snapshots()
    }

    /// Whether a snapshot can be kept anywhere but in locals and in the messages of a call.
    fn shares_snapshots(&self) -> bool {
        let services = self.services.iter();
        let variables = services
            .flat_map(|service| service.state.iter().chain(&service.shared))
            .chain(self.kinds.iter().flat_map(|kind| &kind.state))
            .chain(self.nodes.iter().flat_map(|node| &node.state));
        let notices = self.notices.iter().flat_map(|notice| &notice.value);
        let mut types = variables.map(|variable| &variable.ty).chain(notices);
        types.any(|ty| ty.count(is_snapshot, self) > 0)
    }

    /// Whether a call waits in its operation, as a long poll for the next request does, and is not the read itself.
    fn waits_for_event(&self, call: &Call, served: &BTreeSet<DataId>) -> bool {
        let mut lines = self.codes[self.callee(call).code].lines.iter();
        let is_accessed = |data: &DataId| {
            self.operations_with(*data)
                .contains_key(&(call.service, call.operation))
        };
        lines.any(|line| line.ends_step() && line.can_wait()) && !served.iter().all(is_accessed)
    }
}

/// The values that a `serve` can expose. A table is represented by its first entry, and a replicated value by its first replica.
fn values_of(served: &Snapshot) -> Vec<DataId> {
    match served {
        Snapshot::LastRead(data) => vec![*data],
        Snapshot::Copy(copy) => Vec::from_iter(copy.subexpressions().filter_map(|part| {
            let (Expr::Load(place) | Expr::First(place, _) | Expr::Pick(place, _)) = part else {
                return None;
            };
            match place.ty {
                Type::Copy(data) => Some(data),
                _ => None,
            }
        })),
    }
}

/// Whether a jump goes back over code that can end a step.
fn repeats_steps(lines: &[Instruction], from: Pc, to: Pc) -> bool {
    let mut body = lines
        .get(usize::from(to)..usize::from(from))
        .into_iter()
        .flatten();
    body.any(|line| line.ends_step() || line.can_wait())
}

/// Whether the line before this one is a `serve` that a later line repeats.
fn follows_repeated_serve(lines: &[Instruction], pc: Pc) -> bool {
    let (earlier, later) = lines.split_at(usize::from(pc));
    matches!(earlier.last(), Some(last @ Instruction::Serve(_)) if later.contains(last))
}
