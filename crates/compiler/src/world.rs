//! Everything that executing needs.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use fencepost_language::program::{Handler, PauseTarget, Pc, Program};
use fencepost_semantics::property::{Monitors, Property, PropertySet};

use super::code::{Routine, Term};
use super::cover::Coverage;
use super::forgets::Forgets;
use super::kind::Ready;
use super::layout::Layout;
use super::restarts::Restarts;
use super::value::Val;

/// Everything that executing needs.
#[derive(Debug)]
pub(super) struct World {
    pub(super) program: Arc<Program>,
    pub(super) layout: Layout,
    pub(super) routines: Vec<Routine>,
    /// How many cells there are: slots, and those that live for one step.
    pub(super) cells: u16,
    /// What each thread executes.
    pub(super) threads: Vec<usize>,
    /// What the handlers of each client execute.
    pub(super) handlers: Vec<Vec<usize>>,
    /// What calls that wait execute at each server, by thread and line.
    pub(super) calls: BTreeMap<(u8, Pc), Vec<usize>>,
    /// What each message executes, by operation of its service.
    pub(super) letters: Vec<Vec<Option<usize>>>,
    pub(super) acts: Vec<ActAt>,
    pub(super) faults: Vec<FaultAt>,
    pub(super) restarts: Restarts,
    /// When each thread can go on from each of its rests.
    pub(super) ready: Vec<Vec<Ready>>,
    /// Whether time passes at a rest before.
    pub(super) timed: Vec<Vec<bool>>,
    pub(super) any_pace: Vec<bool>,
    /// The slots of the pauses that stop each thread, and each client's node.
    pub(super) pauses_of: Vec<Vec<u16>>,
    pub(super) node_pauses: Vec<Vec<u16>>,
    pub(super) paused_by: BTreeMap<PauseTarget, Vec<u8>>,
    /// Whether each thread ever wants a lock.
    pub(super) wants: Vec<bool>,
    /// The mark that each thread makes when it acts.
    pub(super) act_marks: Vec<u32>,
    pub(super) first_rests: Vec<u16>,
    pub(super) forget: Vec<Forgets>,
    pub(super) keeps: bool,
    pub(super) monitors: Monitors,
    pub(super) judged: Vec<Property>,
    pub(super) coverage: Coverage,
    /// The slots of each class of counters, and by how many their numbers are moved.
    pub(super) rank_slots: Vec<Vec<(u16, u16)>>,
    pub(super) may_lag: Vec<bool>,
    /// The classes of which a counter was raised that was not the highest.
    pub(super) lags: Vec<AtomicBool>,
    /// The promises that are worked out from grant fields.
    pub(super) promises: Vec<Promise>,
    pub(super) promise_at: BTreeMap<u16, usize>,
    pub(super) underived: AtomicBool,
    pub cutoffs: fencepost_semantics::interpreter::cutoff::Cutoffs,
    /// For each lock, the slot of its holder at each server.
    pub(super) grant_fields: Vec<Vec<u16>>,
    /// By client and notice.
    pub queues: Vec<Vec<fencepost_language::notifications::NotificationQueue>>,
    /// For each thread and rest, whether it can wait there for ever as a holder.
    pub(super) idles_as_holder: Vec<Vec<bool>>,
}

/// An act of a server, for one server and what its binders stand for.
#[derive(Debug)]
pub(super) struct ActAt {
    pub(super) service: u8,
    pub(super) server: u8,
    pub(super) number: u8,
    pub(super) bound: Vec<Val>,
    pub(super) condition: Term,
    pub(super) within: u16,
    pub(super) countdown: Option<u16>,
    pub(super) routine: usize,
}

/// A declared fault, likewise.
#[derive(Debug)]
pub(super) struct FaultAt {
    pub(super) service: u8,
    pub(super) server: u8,
    pub(super) number: u8,
    pub(super) bound: Vec<Val>,
    pub(super) condition: Option<Term>,
    pub(super) budget: Option<u16>,
    pub(super) routine: usize,
}

/// A promise that says the same as a grant field.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Promise {
    pub(super) client: u8,
    /// The field: to whom, and for how long.
    pub(super) to: u16,
    pub(super) left: Option<u16>,
    /// The promise: whether it runs, and for how long.
    pub(super) runs: u16,
    pub(super) promised: Option<u16>,
}

impl World {
    pub(super) fn derive(&self, cells: &mut [u16]) {
        for promise in &self.promises {
            let is_holder = cells[usize::from(promise.to)] == u16::from(promise.client) + 1;
            cells[usize::from(promise.runs)] = is_holder.into();
            if let Some(promised) = promise.promised {
                let left = promise.left.map_or(0, |left| cells[usize::from(left)]);
                cells[usize::from(promised)] = if is_holder { left } else { 0 };
            }
        }
    }

    /// The promise that has this slot, if it is worked out from others.
    pub(super) fn promise_at(&self, slot: u16) -> Option<&Promise> {
        self.promise_at.get(&slot).map(|at| &self.promises[*at])
    }

    /// The slots of a client's queue for a notice, the head first.
    pub(super) fn notice_queue(&self, client: u8, notice: u8) -> Vec<&super::layout::NoticeSlots> {
        let places = self.queues[usize::from(client)][usize::from(notice)]
            .places
            .iter()
            .copied();
        places
            .flat_map(|at| &self.layout.notices[usize::from(client)][usize::from(at)])
            .collect()
    }

    /// The slot of the id without which a client ignores a notice, if there is one.
    pub(super) fn session_slot(&self, client: u8, notice: u8) -> Option<u16> {
        let variable = self.queues[usize::from(client)][usize::from(notice)].session?;
        Some(self.layout.clients[usize::from(client)][usize::from(variable)].at)
    }

    /// The handlers that a pause stops, each with its client.
    pub(super) fn handlers_stopped_by(&self, of: PauseTarget) -> Vec<(u8, u8)> {
        let PauseTarget::Node(node) = of else {
            return Vec::new();
        };
        let handlers = |client: u8| {
            (0..)
                .take(self.handlers_of(client.into()).len())
                .map(move |it| (client, it))
        };
        self.program.inhabitants(node).flat_map(handlers).collect()
    }

    /// The values that a client's call reads on the instant network.
    pub(super) fn instant_reads(&self, caller: &Routine, call: &super::code::CallOp) -> &[u8] {
        match call.travels || caller.is.server.is_some() {
            true => &[],
            false => {
                &self.program.services[usize::from(call.service)].operations
                    [usize::from(call.operation)]
                .can_read
            }
        }
    }

    pub(super) fn handlers_of(&self, client: usize) -> &[Handler] {
        let kind = self.program.clients[client].kind;
        &self.program.kinds[usize::from(kind)].handlers
    }

    /// The server that promises a lock in a routine: all are one where the field is shared.
    pub(super) fn server_of(&self, routine: &Routine, lock: u8) -> u8 {
        let known = self.program.locks.get(usize::from(lock));
        match routine.is.server {
            Some((_, server)) if !known.is_some_and(|lock| lock.shared) => server,
            _ => 0,
        }
    }

    /// On behalf of which thread a routine is executed: a handler's calls are those of the first.
    pub(super) fn thread_of(&self, routine: &Routine) -> u8 {
        routine.is.thread.unwrap_or_else(|| {
            let client = routine.is.client.unwrap_or(0);
            self.program.clients[usize::from(client)].threads.start
        })
    }

    /// The thread whose call a routine is; none if a server acts by itself.
    pub(super) fn caller_of(&self, routine: &Routine) -> Option<u8> {
        let client = routine.is.operation.and(routine.is.client);
        client.map(|_| self.thread_of(routine))
    }

    pub(super) fn may_lag(&self, class: u8) -> bool {
        self.may_lag
            .get(usize::from(class))
            .copied()
            .unwrap_or(false)
    }

    /// The highest number of a class in a state.
    pub(super) fn highest(&self, class: u8, state: &[u16]) -> u16 {
        let slots = self
            .rank_slots
            .get(usize::from(class))
            .into_iter()
            .flatten();
        slots
            .map(|(slot, moved)| (state[usize::from(*slot)] + 1).saturating_sub(*moved))
            .max()
            .unwrap_or(0)
    }

    pub(super) fn raise_lag(&self, class: u8) {
        if let Some(lags) = self.lags.get(usize::from(class)) {
            lags.store(true, Ordering::Relaxed);
        }
    }

    /// One bit for each violated property.
    pub(super) fn bits(&self, violated: PropertySet) -> u16 {
        if violated.is_empty() {
            return 0;
        }
        let judged = self.judged.iter().enumerate();
        judged
            .filter(|(_, property)| violated.contains(**property))
            .fold(0, |bits, (at, _)| bits | 1 << at)
    }
}
