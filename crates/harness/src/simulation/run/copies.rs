//! What a run does for an application: it starts copies again after they exit, and ends when they have had time to recover.

use std::collections::BTreeSet;

use super::Run;
use crate::error::Result;
use crate::findings::{Action, Step};
use crate::schedule::{MOST_WORKERS, Millis};
use crate::server_file::Protocol;
use crate::simulation::codec::generic::long_runs;
use crate::simulation::codec::text::word;
use crate::simulation::codec::{Effect, Reply};
use crate::simulation::ledger::Origin;
use crate::simulation::proxy::Request;
use crate::simulation::record::{Exchange, Exit, FaultPoint};
use crate::simulation::worker::ending;

/// The times of a run of an application, or of one of its commands.
#[derive(Clone, Copy, Debug, Default)]
pub(in crate::simulation) struct Timing {
    pub(in crate::simulation) start: Millis,
    /// The time from a copy's exit to its next start. A command runs only once.
    pub(in crate::simulation) every: Option<Millis>,
    /// The length of the faults that last 2.5 leases for workers.
    pub(in crate::simulation) pause: Millis,
    pub(in crate::simulation) recovery: Millis,
    /// How long a job may take.
    pub(in crate::simulation) work: Millis,
    /// Ends the run then, whatever the copies are doing.
    pub(in crate::simulation) end: Option<Millis>,
}

#[derive(Default)]
pub(super) struct Copies {
    /// When each starts next.
    due: [Option<Millis>; MOST_WORKERS],
    /// How often each has started.
    starts: [u32; MOST_WORKERS],
    last_write: Millis,
    /// The connections that have written since their last transaction ended.
    writers: BTreeSet<usize>,
    /// The keys that can expire, each with its server.
    leases: BTreeSet<(usize, Vec<u8>)>,
}

impl Run<'_, '_> {
    /// Copies start one after the other, so that the same one always gets a port or a file that they share.
    pub(super) fn start_copies(&mut self) -> Result<()> {
        let count = if self.schedule.is_late {
            1
        } else {
            self.workers.len()
        };
        for index in 0..count {
            self.start_copy(self.workers[index])?;
        }
        Ok(())
    }

    pub(super) fn start_late_copies(&mut self) {
        for &copy in &self.workers {
            if self.schedule.is_late && !self.has_started(copy) {
                self.copies.due[copy] = Some(self.record.now);
            }
        }
    }

    pub(super) fn has_started(&self, copy: usize) -> bool {
        self.setup.timing.is_none() || self.copies.starts[copy] > 0
    }

    fn start_copy(&mut self, copy: usize) -> Result<()> {
        self.copies.due[copy] = None;
        self.record.workers[copy].exit = None;
        self.add_repeatable_step(copy, Action::Other, "starts".to_owned());
        let process = &mut self.lane.workers[copy];
        process.restarts = self.copies.starts[copy];
        process.start(Vec::new())?;
        process.is_examined = self.setup.alone.is_some();
        self.copies.starts[copy] += 1;
        self.observe_worker(copy)
    }

    /// The copy that starts next, and when. None does once the time to recover is over.
    pub(super) fn next_start(&self) -> Option<(Millis, usize)> {
        let timing = self.setup.timing?;
        let starts = self
            .running_workers()
            .filter_map(|it| Some((self.copies.due[it]?, it)));
        starts
            .min()
            .filter(|(time, _)| *time < self.recovery_end(timing))
    }

    /// Returns false if no start is due.
    pub(super) fn start_due_copy(&mut self) -> Result<bool> {
        match self.next_start() {
            Some((time, copy)) if time <= self.record.now => self.start_copy(copy).map(|()| true),
            _ => Ok(false),
        }
    }

    /// A clock stays wrong, which can put the work off by as much.
    fn recovery_end(&self, timing: Timing) -> Millis {
        let ends = self.record.applied.iter().map(|it| {
            let shift = it.fault.kind.clock_shift(self.lane.options.lease);
            it.until + shift.map_or(0, i64::unsigned_abs)
        });
        ends.fold(timing.start, Millis::max) + timing.recovery
    }

    /// The end of a run kills the copies, which must not act as one more crash. So a job that has begun to write may
    /// finish, and a daemon may go on until it has written nothing for half a period.
    pub(super) fn end_of_copies(&self, timing: Timing) -> Millis {
        let end = self.recovery_end(timing);
        let is_job = self.record.exits.iter().any(|it| it.status.success());
        timing
            .end
            .unwrap_or(match (timing.every, self.is_anyone_running()) {
                (None, false) => self.record.now,
                (None, true) | (Some(_), false) => end,
                (Some(_), true) if is_job => {
                    (self.copies.last_write + timing.work).clamp(end, end + timing.work)
                }
                (Some(every), true) => (self.copies.last_write + every / 2).clamp(end, end + every),
            })
    }

    fn add_repeatable_step(&mut self, copy: usize, action: Action, text: String) {
        self.record.steps.push(Step {
            time: self.record.now,
            worker: Some(copy),
            action,
            server: None,
            pattern: Some(text.clone()),
            text,
        });
    }

    /// Takes in a copy's exit, and the connections that the guard has refused it.
    pub(super) fn observe_copy(&mut self, copy: usize, timing: Timing) -> Result<()> {
        if let Some(address) = self.lane.workers[copy].clock.take_refused_address()? {
            self.record.refused.insert(address);
            let text =
                format!("is refused a connection to {address}, which is no server of the test");
            self.add_repeatable_step(copy, Action::Other, text);
        }
        let process = &self.lane.workers[copy];
        if let (Some(status), None) = (process.status, self.record.workers[copy].exit) {
            let has_failed = status.code().is_some_and(|it| it != 0);
            let error = process.logged_error().filter(|_| has_failed);
            let text = ending(status) + &error.map(|it| format!(": {it}")).unwrap_or_default();
            let output = process.output_tail();
            self.add_repeatable_step(copy, Action::Other, text);
            let at = self.record.moment();
            self.record.digest_fact((copy, status.code()));
            self.record.workers[copy].exit = Some((at, status));
            self.record.exits.push(Exit {
                copy,
                at,
                status,
                output,
            });
            self.copies.due[copy] = timing.every.map(|it| at.time + it);
        }
        Ok(())
    }

    /// Adds a request that a server has executed, and whose step is the last. `is_counted` is the server's own word on
    /// whether it has changed data.
    pub(super) fn add_exchange(
        &mut self,
        index: usize,
        point: FaultPoint,
        (request, reply): (&Request, &Reply),
        is_counted: Option<bool>,
    ) {
        let (id, writers) = (self.connections[index].id, &mut self.copies.writers);
        let is_write = match request.effect() {
            Effect::Preparation | Effect::Read => false,
            Effect::TransactionEnd => writers.remove(&id),
            Effect::Write if reply.changes_nothing || is_counted == Some(false) => false,
            Effect::Write | Effect::Publication => {
                writers.insert(id);
                true
            }
        };
        let step = &mut self.record.steps[point.at.step];
        // A timeline folds only steps with a pattern.
        let pattern = if is_write {
            step.pattern.take()
        } else {
            step.pattern.clone()
        };
        if is_write {
            self.copies.last_write = self.record.now;
            self.traffic[point.worker].end_burst();
        }
        if request.effect() != Effect::Preparation && !reply.asks_to_resend {
            let connections = self.connections.iter();
            let words = self.words_of(request, point.node);
            self.record.exchanges.push(Exchange {
                point,
                pattern: format!(
                    "{} {}",
                    pattern.unwrap_or_default(),
                    reply.is_in_transaction
                ),
                words,
                text: format!("{} → {}", request.whole_text(), reply.text),
                is_write,
                has_other_connection: connections.filter(|it| it.worker == point.worker).count()
                    > 1,
            });
            self.faults
                .count_rival_request(point.worker, &mut self.record);
        }
    }

    fn words_of(&self, request: &Request, node: usize) -> BTreeSet<String> {
        let nodes = &self.lane.nodes;
        let text = match nodes[node].file().map(|it| it.protocol) {
            Some(Protocol::Opaque) => long_runs(&request.bytes),
            _ => request.whole_text(),
        };
        // With a server file, each run has another date and time.
        let has_file = nodes.has_file();
        let words = text.split(|it: char| !it.is_alphanumeric());
        let words =
            words.filter(|it| !(it.is_empty() || has_file && it.contains(char::is_numeric)));
        words.map(String::from).collect()
    }

    /// Notes the keys that time has removed from a server.
    pub(super) fn observe_expiries(&mut self, node: usize, origin: Origin) {
        let (keys, name) = (&self.lane.nodes[node].keys, self.server_name(node));
        self.copies.leases.retain(|(server, key)| {
            let is_gone = *server == node && !keys.contains_key(key);
            if is_gone && matches!(origin, Origin::Time) {
                self.record
                    .note(None, format!("{name}: `{}` expires", word(key)));
            }
            !is_gone
        });
        let leases = keys
            .iter()
            .filter(|(_, it)| it.expires.is_some() || it.session.is_some() && !it.is_collection);
        self.copies
            .leases
            .extend(leases.map(|(key, _)| (node, key.clone())));
    }
}
