//! Runs the copies of an application: starts each again after it exits, and ends when they have had time to recover.
//!
//! A *copy* is one process of the application, which the runner calls a worker. A *job* exits after its work, and a *daemon*
//! keeps running. A set-up command or a check runs as a single copy, once. The runner calls [`Driver`] for each request that
//! its proxy intercepts, with the `index` of the connection, and the results go into the run's [`Record`].
//!
//! The *time to recover* is how long the copies run after the last fault has ended. An *extension* lets a run go on after that, to see
//! whether the copies recover later. An *instant* is all that happens at one value of the virtual clock, and a *node* is a server.
//! An *exchange* is a request with its reply. A *late* copy starts only at the first fault or change of order.

mod repetitions;

use std::collections::BTreeSet;
use std::os::unix::process::ExitStatusExt;
use std::sync::Arc;

use nix::libc::SIGKILL;

pub(super) use self::repetitions::Observer;
use super::ApplicationTest;
use crate::error::Result;
use crate::fault::{Fault, Trigger};
use crate::fault_kind::Kind;
use crate::findings::{Pattern, with_answer};
use crate::ignored_requests::IgnoredRequests;
use crate::names::MOST_WORKERS;
use crate::runner::faults::Impact;
use crate::runner::lane::Lane;
use crate::runner::proxy::Request;
use crate::runner::record::{
    ErrorSource, Exchange, Exit, Expiry, FaultPoint, LazyWords, OpenRequest, Origin, Record, Words,
};
use crate::runner::recording::Call;
use crate::runner::run::{Driver, Run};
use crate::runner::worker::{SHOWN_LINES, Worker};
use crate::server::codec::generic::long_runs;
use crate::server::codec::text::key as key_text;
use crate::server::codec::{Effect, Reply};
use crate::server::ending;
use crate::server::node::PRIMARY;
use crate::server_file::{Protocol, ServerFile};
use crate::time::Millis;

/// The times of a run of an application, or of one of its commands.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Timing {
    pub(super) start: Millis,
    /// The time from a copy's exit to its next start. A command runs only once.
    pub(super) every: Option<Millis>,
    /// How long a pause, a delay, a partition or an outage lasts.
    pub(super) pause: Millis,
    /// How long the copies run after the last fault has ended.
    pub(super) recovery: Millis,
    /// How long a job may take.
    pub(super) work: Millis,
    /// A fixed time at which the run ends, whatever the copies are doing.
    pub(super) end: Option<Millis>,
}

/// How long a run can be [extended](Run::extend), in virtual time and in instants, unless a pause is longer.
const LONGEST_EXTENSION: Millis = 7_200_000;
const MOST_EXTRA_INSTANTS: usize = 3000;

/// The part of a run after its usual end.
struct Extension {
    start: Millis,
    end: Millis,
    instants: usize,
    /// How many periods (`Timing::every`) each copy waits after its next exit. Starts are slow, so the wait grows fourfold each time.
    periods: [Millis; MOST_WORKERS],
}

#[derive(Default)]
pub(super) struct Copies {
    timing: Timing,
    extension: Option<Extension>,
    lease: Millis,
    /// Whether faults are also tried at the requests that an ignored pattern of the server file may match only in their data.
    faults_loose_matches: bool,
    /// When each copy starts next.
    due: [Option<Millis>; MOST_WORKERS],
    /// How often each copy has started.
    starts: [u32; MOST_WORKERS],
    last_write: Millis,
    /// The connections that have written since their last transaction ended.
    writers: BTreeSet<usize>,
    /// The keys that can expire, each with its server.
    leases: BTreeSet<(usize, Vec<u8>)>,
    /// The words of the replies that a server has chosen at random. Two runs share them only by chance.
    random_words: Arc<Words>,
    /// Without an observer, no part of the run is left out.
    observer: Option<Observer>,
}

impl Copies {
    pub(super) fn new(test: &ApplicationTest, timing: Timing) -> Copies {
        Copies {
            timing,
            lease: test.application.lease,
            faults_loose_matches: test.faults_loose_matches,
            ..Copies::default()
        }
    }

    pub(super) fn with_observer(self, observer: Option<Observer>) -> Copies {
        Copies { observer, ..self }
    }

    /// Whether a request may have changed data. The end of a transaction counts as a change if its connection has written.
    fn track_write(&mut self, connection: usize, request: &Request, reply: &Reply) -> bool {
        match request.effect() {
            Effect::Preparation | Effect::Read => false,
            Effect::TransactionEnd => self.writers.remove(&connection),
            Effect::Write if reply.changes_nothing => false,
            Effect::Write | Effect::UncountedWrite => {
                self.writers.insert(connection);
                true
            }
        }
    }
}

impl Driver for Copies {
    /// The work of a copy can be many reads. Each write starts the count again.
    const BURST: usize = 1000;

    /// Copies start one after the other, so that the same one always gets a port or a file that they share.
    fn start(run: &mut Run<'_, Self>) -> Result<()> {
        run.record.now = run.driver.timing.start;
        let mut copies = run.workers.clone();
        if run.schedule.is_late {
            copies.truncate(1);
        }
        copies
            .into_iter()
            .try_for_each(|it| Self::start_worker(run, it))
    }

    fn start_worker(run: &mut Run<'_, Self>, copy: usize) -> Result<()> {
        if run.skip_start(copy)? {
            return Ok(());
        }
        run.driver.due[copy] = None;
        run.record.workers[copy].exit = None;
        run.record.workers[copy].started = run.record.now;
        run.add_repeatable_step(copy, "starts".to_owned());
        let process = &mut run.lane.workers[copy];
        process.restarts = run.driver.starts[copy];
        process.start(Vec::new())?;
        run.driver.starts[copy] += 1;
        run.observe_worker(copy)
    }

    /// No copy starts once the time to recover is over.
    fn next_start(run: &Run<'_, Self>) -> Option<(Millis, usize)> {
        let starts = run
            .running_workers()
            .filter_map(|it| Some((run.driver.due[it]?, it)));
        starts.min().filter(|(time, _)| *time < run.recovery_end())
    }

    fn ignored(&self, file: &ServerFile) -> IgnoredRequests {
        let mut ignored = file.ignored.clone();
        ignored.excludes_loose_matches = self.faults_loose_matches;
        ignored
    }

    /// Every request qualifies here. The planning of faults narrows that down, because only it knows what the checks read.
    fn may_be_work(_: &Run<'_, Self>, _: usize, _: &Request) -> bool {
        true
    }

    /// An application does not print `hold` when it has the lock. A write to another server shows that it acts on a lock which the
    /// replica has not received.
    fn ends_lag(node: usize, request: &Request) -> bool {
        node != PRIMARY && request.effect() >= Effect::Write
    }

    fn execute(run: &mut Run<'_, Self>, index: usize, request: Request) -> Result<()> {
        if let Some(observer) = &mut run.driver.observer {
            let connection = &run.connections[index];
            observer.note_request(connection.id, connection.node, &request);
        }
        let point = run.fault_point(index, &request);
        let write_count = |lane: &mut Lane| match point {
            Some(point) => lane.nodes[point.node].service.write_count(),
            None => Ok(None),
        };
        let before = write_count(run.lane)?;
        let sent = run.send(index, &request)?;
        let is_unchanged = before.is_some() && write_count(run.lane)? == before;
        let mut reply = run.receive(index, &request, sent)?;
        reply.changes_nothing |= is_unchanged;
        run.add_step(index, &request, &reply);
        if run.driver.timing.every.is_none() {
            run.add_call(index, &request);
        }
        if let Some(mut point) = point {
            point.learn_from(&reply);
            run.add_exchange(index, point, request, &reply);
        }
        Ok(())
    }

    fn impact(&self, kind: Kind, node: usize, lease: Millis) -> Impact {
        // The first server has the lock. No program could survive the loss of the others' data.
        let strikes_first = kind.breaks_server() || kind.promotes_replica();
        let pause = kind.can_end_at_event().then_some(self.timing.pause);
        Impact {
            node: if strikes_first { PRIMARY } else { node },
            duration: pause.or(kind.duration(lease)),
            is_total: false,
        }
    }

    /// Starts the late copies. If the fault may have freed the lock, the other copies may overtake the copy that had the fault.
    fn inject(run: &mut Run<'_, Self>, fault: Fault) -> Result<()> {
        for &copy in run.workers.iter().filter(|it| run.driver.starts[**it] == 0) {
            run.driver.due[copy] = Some(run.record.now);
        }
        if fault.kind.can_free_lock() {
            run.let_others_pass(fault.worker);
        }
        Ok(())
    }

    fn observe_worker(run: &mut Run<'_, Self>, copy: usize) -> Result<()> {
        if let Some(address) = run.lane.workers[copy].clock.take_refused_address()? {
            run.record.refused.insert(address);
            let text =
                format!("is refused a connection to {address}, which is not a server of the test");
            run.add_repeatable_step(copy, text);
        }
        let mut printed = run.lane.workers[copy].take_error();
        let process = &run.lane.workers[copy];
        if let (Some(status), None) = (process.status, run.record.workers[copy].exit) {
            let has_failed = status.code().is_some_and(|it| it != 0);
            let error = process.logged_error().filter(|_| has_failed);
            let text = ending(status)
                + &error
                    .as_ref()
                    .map(|it| format!(": {it}"))
                    .unwrap_or_default();
            let output = process.output_tail();
            let last_line = process.last_lines(1).pop();
            run.keep_output(copy);
            run.add_repeatable_step(copy, text);
            // The test itself kills copies.
            if !status.success() && status.signal() != Some(SIGKILL) {
                let text = error
                    .clone()
                    .or(printed.take())
                    .or(last_line)
                    .unwrap_or_default();
                run.record
                    .add_error(copy, ErrorSource::Exit(ending(status)), text);
            }
            let at = run.record.moment();
            run.record.digest_fact((copy, status.code()));
            run.record.workers[copy].exit = Some((at, status));
            run.record.exits.push(Exit {
                copy,
                at,
                status,
                error,
                output,
            });
            let periods = run.driver.extension.as_mut().map_or(1, |it| {
                let periods = &mut it.periods[copy];
                std::mem::replace(periods, 4 * *periods)
            });
            run.driver.due[copy] = run.driver.timing.every.map(|it| at.time + periods * it);
        }
        if let Some(text) = printed {
            run.record.add_error(copy, ErrorSource::Output, text);
        }
        Ok(())
    }

    /// Notes the keys that time has removed.
    fn observe_server(run: &mut Run<'_, Self>, node: usize, origin: Origin) -> Result<()> {
        let (keys, name) = (&run.lane.nodes[node].keys, run.server_name(node));
        run.driver.leases.retain(|(server, key)| {
            let is_gone = *server == node && !keys.contains_key(key);
            if is_gone && matches!(origin, Origin::Time) {
                run.record
                    .note(None, format!("{name}: `{}` expires", key_text(key)));
                let (at, key) = (run.record.moment(), String::from_utf8_lossy(key).into());
                run.record.expiries.push(Expiry { at, node, key });
            }
            !is_gone
        });
        let leases = keys
            .iter()
            .filter(|(_, it)| it.expires.is_some() || it.session.is_some() && !it.is_collection);
        run.driver
            .leases
            .extend(leases.map(|(key, _)| (node, key.clone())));
        Ok(())
    }

    fn review_instant(run: &mut Run<'_, Self>) -> Result<()> {
        run.review_last_process()
    }

    fn end_instant(run: &mut Run<'_, Self>) -> Millis {
        run.forget_closed_requests();
        let timing = run.driver.timing;
        if let Some(extension) = &mut run.driver.extension {
            let copies = run.lane.workers.iter_mut();
            copies.for_each(Worker::forget_old_output);
            extension.instants += 1;
            if extension.instants == MOST_EXTRA_INSTANTS {
                let earliest_end = run.record.now.max(extension.start + timing.pause);
                extension.end = extension.end.min(earliest_end);
            }
        }
        timing.end.unwrap_or_else(|| run.natural_end())
    }

    fn finish(run: &mut Run<'_, Self>) -> Result<()> {
        for copy in run.workers.clone() {
            if run.driver.starts[copy] > 0 && run.record.workers[copy].exit.is_none() {
                run.keep_output(copy);
            }
        }
        run.record.note(None, "the run ends");
        if let Some(observer) = run.driver.observer.take() {
            observer.finish(&mut run.record);
        }
        Ok(())
    }
}

/// The time at which the last fault ends. A wrong clock stays wrong, and can postpone the work by the size of its error, so that
/// error is added.
pub(super) fn end_of_faults(record: &Record, lease: Millis) -> Millis {
    let ends = record.applied.iter().map(|it| {
        let shift = it.fault.kind.clock_shift(lease);
        it.until + shift.map_or(0, i64::unsigned_abs)
    });
    ends.max().unwrap_or(0)
}

impl Run<'_, Copies> {
    /// When the copies have had their time to recover from the faults.
    fn recovery_end(&self) -> Millis {
        let (timing, lease) = (self.driver.timing, self.driver.lease);
        let usual = end_of_faults(&self.record, lease).max(timing.start) + timing.recovery;
        self.driver.extension.as_ref().map_or(usual, |it| it.end)
    }

    /// The end of a run kills the copies, which must not act as one more crash. So a job that has begun to write may
    /// finish, and a daemon may go on until it has written nothing for half a period.
    fn natural_end(&self) -> Millis {
        let (timing, end) = (self.driver.timing, self.recovery_end());
        if !self.is_anyone_running() {
            let is_over = timing.every.is_none()
                || self.driver.extension.is_some() && Copies::next_start(self).is_none();
            return if is_over { self.record.now } else { end };
        }
        // The run ends `quiet_time` after the last write, but at most `longest_overrun` after the time to recover.
        let (quiet_time, longest_overrun) = match timing.every {
            None => return end,
            Some(_) if self.is_job() => (timing.work, timing.work),
            Some(period) => (period / 2, period),
        };
        (self.driver.last_write + quiet_time).clamp(end, end + longest_overrun)
    }

    /// Whether the program is a job and not a daemon, which shows in a successful exit.
    fn is_job(&self) -> bool {
        self.record.exits.iter().any(|it| it.status.success())
    }

    /// Lets a run that has ended go on, for much longer.
    pub(super) fn extend(&mut self) {
        let start = self.record.now;
        self.driver.extension = Some(Extension {
            start,
            end: start + LONGEST_EXTENSION.max(self.driver.timing.pause),
            instants: 0,
            periods: [1; MOST_WORKERS],
        });
    }

    /// Kills all other copies, and does not start them again.
    pub(super) fn leave_alone(&mut self, copy: usize) -> Result<()> {
        let mut rivals = std::mem::replace(&mut self.workers, vec![copy]);
        rivals.retain(|it| *it != copy);
        for rival in rivals {
            self.lane.workers[rival].kill()?;
            self.observe_worker(rival)?;
        }
        Ok(())
    }

    fn keep_output(&mut self, copy: usize) {
        let lines = &mut self.record.outputs[copy];
        lines.extend(self.lane.workers[copy].last_lines(SHOWN_LINES));
        lines.drain(..lines.len().saturating_sub(SHOWN_LINES));
    }

    fn add_repeatable_step(&mut self, copy: usize, text: String) {
        let pattern = Pattern::of_text(&text);
        self.record.note(Some(copy), text).pattern = Some(pattern);
    }

    /// Records the bytes of a request and its reply, which must still be at the proxy, so that a command can be replayed.
    fn add_call(&mut self, index: usize, request: &Request) {
        let connection = &self.connections[index];
        self.record.calls.push(Call {
            time: self.record.now,
            node: connection.node,
            connection: connection.id,
            open: self.connections.iter().map(|it| it.id).collect(),
            request: request.bytes.clone(),
            reply: (!request.is_setup()).then(|| connection.reply.clone()),
        });
    }

    /// A request stays open while its connection does, if it is a subscription or still waits for its reply.
    fn forget_closed_requests(&mut self) {
        self.record.open_requests.retain(|request| {
            let open = self
                .connections
                .iter()
                .find(|it| it.id == request.connection);
            open.is_some_and(|it| request.is_subscription || request.is_last && it.is_unanswered)
        });
    }

    /// Notes whether the request of the next exchange stays open.
    fn note_open_request(&mut self, index: usize, is_subscription: bool) {
        let (connection, record) = (&self.connections[index], &mut self.record);
        for earlier in &mut record.open_requests {
            earlier.is_last &= earlier.connection != connection.id;
        }
        if is_subscription || connection.is_unanswered {
            record.open_requests.push(OpenRequest {
                connection: connection.id,
                exchange: record.exchanges.len(),
                is_subscription,
                is_last: true,
            });
        }
    }

    /// Records a request that a server has executed, with its reply. The timeline has a step for it already.
    fn add_exchange(&mut self, index: usize, point: FaultPoint, request: Request, reply: &Reply) {
        let connection = self.connections[index].id;
        let is_write = self.driver.track_write(connection, &request, reply);
        let step = &mut self.record.steps[point.at.step];
        let pattern = step.pattern.clone().unwrap_or_default();
        let pattern = with_answer(&pattern.request, &pattern.answer.unwrap_or_default());
        if is_write {
            // A timeline folds repeated steps by their pattern, but must show every write.
            step.pattern = None;
            self.driver.last_write = self.record.now;
            self.traffic[point.worker].end_burst();
        }
        // Such a request does none of the application's work. A later one will.
        if request.effect() == Effect::Preparation || reply.asks_to_resend {
            return;
        }
        self.note_open_request(index, request.subscribes());
        let connections = self.connections.iter();
        let is_injected = request.rejection.is_some();
        let operations = request.operations().filter(|_| !reply.is_error);
        let exchange = Exchange {
            point,
            connection,
            is_write,
            pattern: format!("{} {pattern} {}", point.node, reply.is_in_transaction),
            request: request.text(),
            reply: reply.text.clone(),
            has_other_connection: connections.filter(|it| it.worker == point.worker).count() > 1,
            operations: operations.map(|it| (point.node, it)).collect(),
            accesses: request.accesses(),
            completion: reply.completion(),
            is_in_transaction: (!reply.text.is_empty()).then_some(reply.is_in_transaction),
            words: Arc::new(LazyWords::new(
                self.stable_words(point.node, request, reply),
            )),
        };
        self.record.exchanges.push(exchange);
        if !is_injected {
            self.record.add_error_of(reply, connection);
        }
        self.faults
            .count_request(Trigger::Request, point.worker, None, &mut self.record);
    }

    /// The words of a request that would be the same in another run. Few runs need them, so they are computed on demand.
    fn stable_words(
        &mut self,
        node: usize,
        mut request: Request,
        reply: &Reply,
    ) -> Box<dyn FnOnce() -> Words + Send> {
        let random = Arc::clone(&self.driver.random_words);
        if request.has_random_reply() {
            Arc::make_mut(&mut self.driver.random_words).extend(split_words(&reply.text));
        }
        // With a server file, each run has another date and time.
        let digits_vary = self.lane.nodes.has_file();
        let file = self.lane.nodes[node].file();
        let is_opaque = file.is_some_and(|it| it.protocol == Protocol::Opaque);
        if !is_opaque {
            // The decoded request is enough, and the bytes may be many.
            request.bytes = Vec::new();
        }
        Box::new(move || {
            let text = if is_opaque {
                long_runs(&request.bytes)
            } else {
                request.text()
            };
            let varies =
                |it: &str| random.contains(it) || digits_vary && it.contains(char::is_numeric);
            split_words(&text).filter(|it| !varies(it)).collect()
        })
    }
}

pub(super) fn split_words(text: &str) -> impl Iterator<Item = String> {
    let words = text.split(|it: char| !it.is_alphanumeric());
    words.filter(|it| !it.is_empty()).map(String::from)
}
