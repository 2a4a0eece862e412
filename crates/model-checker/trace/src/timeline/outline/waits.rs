//! Adds the rows of an outline for long waits, each with the reason why the client waits.
//!
//! An *outline* is the short timeline of a model with a storage. A *delay* is a step in which time passes, and a *position* is the
//! index of a step. The *loop* is the final part of a liveness counterexample, which repeats forever.

use std::collections::BTreeMap;

use fencepost_language::program::{ClientId, Instruction, Machine, ThreadId};

use super::{Column, Outline};
use crate::calls::Tracked;
use crate::narrate::grouped;
use crate::timeline::cell::TextStyle;
use crate::timeline::row::Row;
use crate::{time, variables};

/// What a client does while time passes.
#[derive(Clone, Copy, PartialEq)]
enum Reason {
    AwaitsStorage,
    Works,
    /// In the middle of its work, it waits for a condition or for the lock service.
    IsHeldUp,
    Holds,
    AwaitsLock,
}

impl Reason {
    fn text(self, length: &str) -> String {
        match self {
            Reason::AwaitsStorage => format!("waits {length} for the storage"),
            Reason::Works => format!("works for {length}"),
            Reason::IsHeldUp => format!("is held up for {length}"),
            Reason::Holds => format!("uses the lock for {length}"),
            Reason::AwaitsLock => format!("waits {length} for the lock"),
        }
    }
}

impl Outline<'_> {
    /// Returns the number of the *stretch* that contains the step. A new stretch begins after each of the client's own rows, and at
    /// the start of the loop. Waits and losses are merged only within a stretch.
    pub(super) fn stretch(&self, client: ClientId, position: usize) -> usize {
        let own = self
            .notes
            .iter()
            .filter(|note| note.column == Column::Client(client) && !note.is_background);
        let starts = own
            .map(|note| note.at.position + 1)
            .chain(self.trace.loop_from);
        starts.filter(|start| *start <= position).count()
    }

    /// The rows, by the position of their first delay.
    pub(super) fn waits(&self) -> BTreeMap<usize, Row> {
        let (trace, mut rows) = (self.trace, BTreeMap::new());
        let length = |position: &usize| trace.steps[*position].event.duration();
        for client in trace.client_ids() {
            let delays = (0..trace.steps.len()).filter(|position| length(position) > 0);
            let delays = delays.filter_map(|position| {
                Some((
                    (
                        self.reason(client, position)?,
                        self.stretch(client, position),
                    ),
                    position,
                ))
            });
            for ((reason, _), delays) in grouped(delays) {
                let (position, total) = (delays[0], delays.iter().map(length).sum());
                let is_in_loop = trace.loop_from.is_some_and(|from| from <= position);
                if trace.is_long_wait(total) || is_in_loop {
                    let row = rows.entry(position).or_insert_with(|| Row {
                        folded: Some(total),
                        ..Row::new(
                            self.program,
                            position,
                            trace.time_before(position),
                            trace.before(position),
                        )
                    });
                    row.act(
                        client,
                        &reason.text(&time::roughly(self.program, total)),
                        TextStyle::Plain,
                    );
                }
            }
        }
        rows
    }

    /// `None` if the client is idle, paused or down before this step.
    fn reason(&self, client: ClientId, position: usize) -> Option<Reason> {
        let (trace, program, now) = (self.trace, self.program, self.trace.before(position));
        let known = &program.clients[client];
        if now.is_paused(program, client) || !now.node.state.is_up(Machine::Node(known.node)) {
            return None;
        }
        let line = |thread: ThreadId| variables::line(program, now, thread);
        if variables::is_calling(program, now, client, self.store) {
            return Some(Reason::AwaitsStorage);
        }
        let is_own = |request: &&Tracked| {
            request.call.is_new && program.client_of(request.call.thread) == client
        };
        let (earlier, later) = self.calls.split_at(
            self.calls
                .partition_point(|request| request.position < position),
        );
        let is_access = |request: &&Tracked| request.call.service == self.store;
        let next_hold = self.next_hold(client, position);
        let previous = earlier.iter().filter(is_own).rfind(is_access);
        // The client is in the middle of its work if it is between two requests to the storage, with no new `hold` between them.
        if let Some((previous, next)) = previous.zip(later.iter().filter(is_own).find(is_access))
            && self
                .next_hold(client, previous.position + 1)
                .is_none_or(|hold| hold > next.position)
        {
            let thread = program.sender(next.call.thread);
            let is_held_up = matches!(
                line(thread),
                Some(Instruction::Call(_) | Instruction::WaitUntil(_) | Instruction::Await { .. })
            );
            let is_paused = variables::pause_left(program, now, thread).is_some();
            return (!is_paused).then_some(if is_held_up {
                Reason::IsHeldUp
            } else {
                Reason::Works
            });
        }
        if now.believes[usize::from(client)].contains(&true) {
            return Some(Reason::Holds);
        }
        let is_in_loop = trace.loop_from.is_some_and(|from| from <= position);
        let end = next_hold.or(is_in_loop.then_some(trace.steps.len()))?;
        // A client rests while one of its threads waits for an arbitrary time. It is then not waiting for the lock.
        let rests = |at: usize| {
            known.threads.clone().any(|thread| {
                variables::line(program, trace.before(at), thread) == Some(&Instruction::WaitAny)
            })
        };
        let has_stopped = known
            .threads
            .clone()
            .all(|thread| variables::is_stopped(now, thread));
        (earlier.iter().any(|request| is_own(&request))
            && !has_stopped
            && !(position..=end).any(rests))
        .then_some(Reason::AwaitsLock)
    }
}
