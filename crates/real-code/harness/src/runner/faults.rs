//! Tracks the injected faults that are in effect during a run, and tells the proxy which requests and replies they hold back.
//!
//! A *worker* is a process under test, and the other workers are its *rivals*. A *node* is a server: node 0 is the data store, and the
//! lock servers follow. A fault normally lasts for a fixed time, but a schedule can end it at a *trigger*, which is an action of a rival:
//! `hold` (it believes that it has the lock), `drop` (it stops believing that), or a request. A *lag* is a fault in which a replica
//! receives nothing until it is promoted.

use super::proxy::Connection;
use super::record::Record;
use crate::fault::{Fault, Trigger};
use crate::fault_kind::Kind;
use crate::server::node::{PRIMARY, STORE};
use crate::time::Millis;

/// Where a fault strikes, and for how long.
#[derive(Clone, Copy)]
pub(crate) struct Impact {
    pub(crate) node: usize,
    /// The duration is `None` for a fault that is over immediately.
    pub(crate) duration: Option<Millis>,
    /// Whether a partition or a reset affects all of the worker's connections to lock servers. Otherwise a partition affects the
    /// connections to `node`, and a reset affects all connections except the connection of the fault's request.
    pub(crate) is_total: bool,
}

/// The lock server that a fault affects. That is the server of its request, or the first lock server for a request to the store.
pub(super) fn lock_node(node: usize) -> usize {
    node.max(PRIMARY)
}

struct Active {
    fault: Fault,
    connection: usize,
    impact: Impact,
    began: Millis,
    ends: Millis,
    /// Whether its worker held the lock when it began.
    struck_holder: bool,
    /// How many requests of other workers have been [counted](Faults::count_request) since.
    rival_requests: u32,
}

impl Active {
    /// Ends the fault if it waits for this event. `last` is the schedule's last fault. If this is that fault, and the event could have
    /// ended it, the event is recorded, so that the search can try a schedule in which the fault ends there.
    fn trigger(&mut self, trigger: Trigger, last: Option<&Fault>, record: &mut Record) {
        let fault = self.fault;
        let matters = match trigger {
            Trigger::Hold | Trigger::Request(_) => true,
            // The worker is about to access the data itself.
            Trigger::Read | Trigger::Write | Trigger::Store(_) => self.struck_holder,
            // A waiter can miss its wake-up, which the timeouts of a longer delay would hide.
            Trigger::Drop => {
                fault.kind == Kind::Delay
                    && !self.struck_holder
                    && record
                        .holds
                        .last()
                        .is_some_and(|it| it.from.time <= self.began)
            }
        };
        if fault.until == Some(trigger) {
            // After a `drop` the fault lasts one more millisecond, so that it ends after the rival's release.
            self.ends = record.now + Millis::from(trigger == Trigger::Drop);
        } else if Some(&fault) == last
            && fault.until.is_none()
            && fault.kind.can_end_at_event()
            && matters
        {
            record.triggers.insert(trigger);
        }
    }
}

#[derive(Default)]
pub(crate) struct Faults {
    active: Vec<Active>,
}

impl Faults {
    /// Puts a fault into effect, if it lasts.
    pub(crate) fn begin(
        &mut self,
        fault: Fault,
        connection: usize,
        impact: Impact,
        record: &Record,
    ) {
        self.active.extend(impact.duration.map(|duration| Active {
            fault,
            connection,
            impact,
            began: record.now,
            ends: record.now.saturating_add(duration),
            struck_holder: record.is_holding(fault.worker),
            rival_requests: 0,
        }));
    }

    pub(crate) fn next_end(&self) -> Option<Millis> {
        self.active.iter().map(|it| it.ends).min()
    }

    /// The kind, worker, node and end of each fault that is in effect. `None` if an event can end one of them sooner.
    pub(crate) fn remaining(&self) -> Option<Vec<(Kind, usize, usize, Millis)>> {
        let describe = |it: &Active| {
            let has_fixed_end = it.fault.until.is_none() && !it.fault.kind.is_lag();
            has_fixed_end.then_some((it.fault.kind, it.fault.worker, it.impact.node, it.ends))
        };
        self.active.iter().map(describe).collect()
    }

    pub(crate) fn active_count(&self) -> usize {
        self.active.len()
    }

    /// The kind and node of each fault that a new process of this worker can run into.
    pub(crate) fn obstacles(&self, worker: usize) -> Vec<(Kind, usize)> {
        let active = self.active.iter();
        let faults = active.filter(|it| it.fault.worker == worker || it.fault.kind == Kind::Outage);
        faults.map(|it| (it.fault.kind, it.impact.node)).collect()
    }

    /// Whether `count` further requests of `rival` would end a fault.
    pub(crate) fn ends_within(&self, rival: usize, count: usize) -> bool {
        self.active.iter().any(|it| match it.fault.until {
            Some(Trigger::Request(number)) if it.fault.worker != rival => {
                number as usize <= it.rival_requests as usize + count
            }
            _ => false,
        })
    }

    /// Ends a lag of the replica whose time is over, or during which a worker has begun to hold.
    pub(crate) fn end_lag(&mut self, record: &mut Record) -> Option<Fault> {
        let index = self.active.iter().position(|it| it.fault.kind.is_lag())?;
        let Active { fault, ends, .. } = self.active[index];
        let applied = record.applied.iter_mut().find(|it| it.fault == fault)?;
        let is_over =
            ends <= record.now || record.holds.last().is_some_and(|it| it.from > applied.from);
        is_over.then(|| {
            applied.until = record.now;
            self.active.remove(index).fault
        })
    }

    /// Ends the faults whose time is over, and returns whether there were any.
    pub(crate) fn expire(&mut self, record: &mut Record) -> bool {
        let (now, count) = (record.now, self.active.len());
        for Active { fault, .. } in self.active.extract_if(.., |it| it.ends <= now) {
            let text = match fault.kind {
                kind if kind.is_pause() => "resumes".to_owned(),
                Kind::Partition => "is connected again".to_owned(),
                Kind::Refuse => "can connect again".to_owned(),
                Kind::Outage => "can connect again, like all copies".to_owned(),
                Kind::DelayCommit => format!("the delay of the commit of #{} ends", fault.request),
                Kind::DelayReply => format!("the delay of the reply to #{} ends", fault.request),
                _ => format!("the delay of #{} ends", fault.request),
            };
            record.note(Some(fault.worker), text);
            if let Some(applied) = record.applied.iter_mut().find(|it| it.fault == fault) {
                applied.until = now;
            }
        }
        self.active.len() < count
    }

    /// Ends the faults of other workers, or of another thread, that wait for this event.
    pub(crate) fn trigger(
        &mut self,
        trigger: Trigger,
        rival: usize,
        last: Option<&Fault>,
        record: &mut Record,
    ) {
        let is_own_rival = record.workers[rival].has_second_thread;
        for active in self
            .active
            .iter_mut()
            .filter(|it| it.fault.worker != rival || is_own_rival)
        {
            active.trigger(trigger, last, record);
        }
    }

    /// Counts a request of `rival` for each fault of another worker. `event` turns the fault's new count into a trigger.
    pub(crate) fn count_request(
        &mut self,
        event: fn(u32) -> Trigger,
        rival: usize,
        last: Option<&Fault>,
        record: &mut Record,
    ) {
        for active in self.active.iter_mut().filter(|it| it.fault.worker != rival) {
            active.rival_requests += 1;
            active.trigger(event(active.rival_requests), last, record);
        }
    }

    /// Makes a lag of the replica end now, and returns whether there is one.
    pub(crate) fn cut_lag_short(&mut self, now: Millis) -> bool {
        let lag = self.active.iter_mut().find(|it| it.fault.kind.is_lag());
        lag.map(|it| it.ends = now).is_some()
    }

    fn of(&self, worker: usize) -> impl Iterator<Item = &Active> {
        self.active
            .iter()
            .filter(move |it| it.fault.worker == worker)
    }

    pub(crate) fn is_paused(&self, worker: usize) -> bool {
        self.of(worker).any(|it| it.fault.kind.is_pause())
    }

    /// The servers that currently refuse new connections from this worker.
    pub(crate) fn refusing_nodes(&self, worker: usize) -> impl Iterator<Item = usize> {
        let refusals = self.of(worker).filter(|it| it.fault.kind == Kind::Refuse);
        let outages = self
            .active
            .iter()
            .filter(|it| it.fault.kind == Kind::Outage);
        refusals.chain(outages).map(|it| lock_node(it.impact.node))
    }

    pub(crate) fn delays_commit(&self, node: usize) -> bool {
        let mut active = self.active.iter();
        active.any(|it| it.fault.kind == Kind::DelayCommit && it.impact.node == node)
    }

    /// Whether nothing passes in either direction, not even the closing of the connection.
    pub(crate) fn blocks(&self, connection: &Connection) -> bool {
        let is_cut_off = self.of(connection.worker).any(|it| {
            it.fault.kind.is_partition()
                && (it.impact.is_total || it.impact.node == connection.node)
        });
        self.is_paused(connection.worker) || is_cut_off && connection.node != STORE
    }

    pub(crate) fn holds_request(&self, connection: &Connection) -> bool {
        self.blocks(connection) || self.delays(connection, &[Kind::Slow, Kind::Delay])
    }

    pub(crate) fn holds_reply(&self, connection: &Connection) -> bool {
        self.blocks(connection) || self.delays(connection, &[Kind::DelayReply])
    }

    fn delays(&self, connection: &Connection, kinds: &[Kind]) -> bool {
        self.active
            .iter()
            .any(|it| it.connection == connection.id && kinds.contains(&it.fault.kind))
    }
}
