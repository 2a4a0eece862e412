//! Drives one run of the *workers*, which are the processes that use the lock library under test. It starts them, passes their requests to
//! the servers, and decides when the run ends.
//!
//! A *round* is one acquisition, the work and the release. A *hold* is a time in which a worker believes that it has the lock, and a
//! *grant* is a time in which the servers show that it owns the lock. The *ledger* derives the grants and the writes from the servers'
//! keys. A *node* is a server: `STORE` has the data that the lock protects, and the lock servers start at `PRIMARY`. A worker *lingers* if
//! it stays alive after its last round. The *horizon* is the time at which the run ends unless more happens.

mod lines;
mod observe;
mod points;

use std::collections::HashMap;
use std::ffi::OsString;
use std::num::NonZeroU8;

use fencepost_audit::Op;
use fencepost_clock::Mechanism;

use super::Workers;
use super::contract::{is_first_write, names_data};
use super::ledger::Ledger;
use super::setup::{BURST, Reset, Setup};
use crate::error::Result;
use crate::fault::Fault;
use crate::fault_kind::Kind;
use crate::findings::EarlyEnd;
use crate::ignored_requests::IgnoredRequests;
use crate::names::{MOST_WORKERS, worker_name};
use crate::options::Options;
use crate::runner::faults::Impact;
use crate::runner::lane::{Lane, SECOND};
use crate::runner::proxy::{Connection, Request};
use crate::runner::record::{Origin, Record};
use crate::runner::run::{Driver, Run};
use crate::runner::worker::FORK_SERVER;
use crate::runner::worker::program::Program;
use crate::schedule::Schedule;
use crate::server::node::{PRIMARY, STORE};
use crate::server_file::ServerFile;
use crate::time::Millis;
use crate::workload::{Work, Workload};

/// How long a worker lives on after its last round: longer than any run, and within the limit of Node's timeouts.
const LINGER: Millis = 1_000_000_000;
const PORT_ADVICE: &str = "A worker may connect only to 127.0.0.1, at the ports in FENCEPOST_PORTS and FENCEPOST_DATA_PORT.";

struct Rounds<'a> {
    options: &'a Options,
    ignored: &'a IgnoredRequests,
    setup: Setup<'a>,
    /// The node whose port the workers get for the data.
    data_node: usize,
    /// Whether a lock without a key is known to end with its holder's connection.
    ends_with_connection: bool,
    ledger: Ledger,
    /// The worker whose request the server with the data has received last.
    store_user: usize,
    /// Each worker's latest hold when it sent its last request to the server with the data, as an index into the record's holds.
    store_holds: [Option<usize>; MOST_WORKERS],
    situations: HashMap<String, usize>,
    /// The workers that [start later](Setup::rivals_start), and have not yet.
    late_workers: Vec<usize>,
}

impl Workers {
    /// Runs a schedule on empty servers.
    pub(super) fn run(
        &self,
        lane: &mut Lane,
        schedule: &Schedule,
        setup: Setup<'_>,
    ) -> Result<Record> {
        let (options, lease) = (&self.options, self.options.lease);
        lane.provide_workers(schedule.workload.0.len(), |lane, it| self.program(lane, it))?;
        // A run normally starts at least two leases after the previous run. The check of a server file's `reset` must start within
        // the previous run's lease.
        let leases = if setup.is_checking_reset { 0 } else { 2 };
        lane.reset(leases * lease, SECOND, None)?;
        let driver = Rounds {
            options,
            ignored: &self.ignored,
            setup,
            data_node: if self.has_one_port { PRIMARY } else { STORE },
            ends_with_connection: self.traits.ends_with_connection,
            ledger: Ledger::new(setup.lock_key.map(Vec::from), options.nodes.into(), lease),
            store_user: 0,
            store_holds: Default::default(),
            situations: HashMap::new(),
            late_workers: Vec::new(),
        };
        Run::start(driver, lane, schedule, setup.alone)?.finish()
    }

    pub(super) fn run_without_faults(
        &self,
        lane: &mut Lane,
        work: Work,
        setup: Setup<'_>,
    ) -> Result<Record> {
        let workload = Workload(vec![work; self.options.most_workers()]);
        self.run(lane, &Schedule::without_faults(workload), setup)
    }

    /// Returns `None` if an experiment ends with an error of a worker, which need not be written for that experiment.
    pub(super) fn unless_worker_fails<T>(lane: &mut Lane, result: Result<T>) -> Result<Option<T>> {
        if result.is_err() && lane.workers.iter().any(|worker| worker.breach.is_some()) {
            lane.keep_workers(0);
            return Ok(None);
        }
        result.map(Some)
    }

    /// Runs one round of short work, with a single fault at this request of this worker.
    pub(super) fn run_with_fault(
        &self,
        lane: &mut Lane,
        worker: usize,
        request: u32,
        kind: Kind,
    ) -> Result<Record> {
        let workload = Workload(vec![Work::Short; self.options.most_workers()]);
        let mut schedule = Schedule::without_faults(workload);
        schedule.faults.push(Fault::new(worker, request, kind));
        self.run(lane, &schedule, Setup::ONE_ROUND)
    }

    fn program(&self, lane: &Lane, worker: usize) -> Result<Program> {
        let (options, directory) = (&self.options, lane.directory.path());
        let (name, ports) = (worker_name(worker), lane.ports(worker)?);
        let words = match options.forked_command() {
            Some(command) => command.words(&directory.join(FORK_SERVER), str::to_owned),
            None => options.command.clone(),
        };
        Ok(Program {
            title: format!("worker {name}"),
            id: name,
            seed: options.seed,
            words: words.into_iter().map(OsString::from).collect(),
            directory: None,
            environment: lane.nodes.client_settings(&ports, directory)?,
            mechanism: Mechanism::for_command(&options.command)?,
            is_forked: options.fork,
            logs_files: false,
            ports,
            port_advice: PORT_ADVICE,
            _own_port: None,
        })
    }
}

impl Driver for Rounds<'_> {
    const BURST: usize = BURST;

    fn start(run: &mut Run<'_, Self>) -> Result<()> {
        if run.driver.setup.is_in_containers {
            let text = "the workers have the same process id, and `gethostname` gives each its own name, as in containers";
            run.record.note(None, text);
        }
        let mut workers = run.workers.clone();
        if let Some(start) = run.driver.setup.rivals_start {
            let options = run.driver.options;
            let permits = options.permits();
            run.driver.late_workers = workers.split_off(permits.min(workers.len()));
            run.extend_horizon(start + options.horizon * options.lease);
        }
        for &worker in &workers {
            Self::start_worker(run, worker)?;
        }
        workers.iter().try_for_each(|it| run.observe_worker(*it))
    }

    fn start_worker(run: &mut Run<'_, Self>, worker: usize) -> Result<()> {
        let (options, lease) = (run.driver.options, run.driver.options.lease);
        let work = run.schedule.workload.0[worker].duration(lease);
        let rest = run.schedule.rest_of(worker, lease) + run.driver.setup.extra_rests[worker];
        run.record.workers[worker].rest = rest;
        let second = run.schedule.second_thread_of(worker, lease);
        run.record.workers[worker].has_second_thread = second.is_some();
        let second = second.map(|it| it.to_string()).unwrap_or_default();
        let ports = Vec::from_iter(run.lane.ports(worker)?.iter().map(u16::to_string));
        let commands = run.lane.workers[worker].commands.path.display().to_string();
        run.lane.workers[worker].has_common_clock = run.schedule.has_same_clock;
        let container = u8::try_from(worker + 1).ok().and_then(NonZeroU8::new);
        run.lane.workers[worker].container =
            container.filter(|_| run.driver.setup.is_in_containers);
        run.lane.workers[worker].start(vec![
            ("FENCEPOST_NAME", worker_name(worker).to_owned()),
            ("FENCEPOST_PORTS", ports[PRIMARY..].join(",")),
            ("FENCEPOST_DATA_PORT", ports[run.driver.data_node].clone()),
            ("FENCEPOST_COMMANDS", commands),
            ("FENCEPOST_LEASE_MS", lease.to_string()),
            ("FENCEPOST_SECOND_THREAD_MS", second),
            ("FENCEPOST_WORK_MS", work.to_string()),
            ("FENCEPOST_ROUNDS", run.driver.setup.rounds.to_string()),
            ("FENCEPOST_REST_MS", rest.to_string()),
            ("FENCEPOST_LINGER_MS", LINGER.to_string()),
            ("FENCEPOST_PERMITS", options.permits().to_string()),
        ])?;
        let is_late = run.driver.late_workers.contains(&worker);
        run.driver.late_workers.retain(|late| *late != worker);
        if is_late {
            run.record.note(Some(worker), "starts late");
        }
        // Workers start side by side, unless that would mix up their connections.
        if is_late || options.server.file().is_some_and(|it| it.has_shared_port) {
            run.observe_worker(worker)?;
        }
        Ok(())
    }

    fn next_start(run: &Run<'_, Self>) -> Option<(Millis, usize)> {
        let worker = run.driver.late_workers.first().copied();
        run.driver.setup.rivals_start.zip(worker)
    }

    fn ignored(&self, _: &ServerFile) -> IgnoredRequests {
        self.ignored.clone()
    }

    /// If one server has both the lock and the data, a holder can reach the data through either port.
    fn may_be_work(run: &Run<'_, Self>, index: usize, request: &Request) -> bool {
        let Connection { worker, node, .. } = run.connections[index];
        run.record.is_holding(worker)
            && run.record.workers[worker]
                .consents
                .contains(&Kind::WorkError)
            && (node == STORE || run.lane.nodes.has_data(node) && names_data(&request.text()))
    }

    /// No request ends a lag of the replica here. The next `hold` ends it.
    fn ends_lag(_: usize, _: &Request) -> bool {
        false
    }

    fn execute(run: &mut Run<'_, Self>, index: usize, request: Request) -> Result<()> {
        let Connection { worker, node, .. } = run.connections[index];
        // A write can leave the lock's key unchanged, so the server watches the key when such a write would matter.
        let key = run.driver.ledger.key_to_watch(worker, &run.record);
        let is_watched = key.is_some() && node != STORE;
        if let Some(key) = key.filter(|_| is_watched) {
            run.lane.nodes[node].service.watch(key)?;
        }
        let sent = run.send(index, &request)?;
        let is_late_write = is_watched && run.lane.nodes[node].service.unwatch()?;
        let reply = run.receive(index, &request, sent)?;
        // If the client must send the request again, the repeated request gets the faults.
        if let (Some(mut point), false) = (run.fault_point(index, &request), reply.asks_to_resend) {
            point.learn_from(&reply);
            run.offer(point, &request.pattern_with(node, &reply));
        }
        run.add_step(index, &request, &reply);
        let at = run.record.moment();
        if node != STORE && request.number.is_some() {
            if let Some(error) = reply.any_error() {
                run.record.error_replies.insert(at, error.to_owned());
            }
            if run.driver.setup.alone.is_some() {
                run.record.accesses.insert(at, request.accesses());
            }
        }
        if node == STORE {
            run.record.workers[worker].has_sent_write |= is_first_write(&request.text(), worker);
        } else if run.record.holds.is_empty() {
            run.record.acquisition.clone_from(&request.bytes);
            if let (Some(number), true) = (request.number, request.is_loose_match) {
                let candidate = (number, request.bytes.clone());
                run.record.loose_acquisitions.push(candidate);
            }
        }
        if is_late_write {
            let (ledger, keys) = (&mut run.driver.ledger, &run.lane.nodes[node].keys);
            ledger.observe_late_write(node - PRIMARY, keys, worker, &mut run.record);
        }
        if run.lane.nodes.has_data(node) {
            run.observe_store_request(worker, node, &request, &reply)?;
        }
        Ok(())
    }

    fn impact(&self, kind: Kind, node: usize, lease: Millis) -> Impact {
        Impact {
            node,
            duration: kind.duration(lease),
            is_total: true,
        }
    }

    fn inject(run: &mut Run<'_, Self>, fault: Fault) -> Result<()> {
        let Fault { worker, kind, .. } = fault;
        if let Some(reset) = run.driver.setup.reset_at_fault {
            run.reset_lock_connections(worker, |connection| {
                let number = connection.requests.front().and_then(|it| it.number);
                reset == Reset::Others && number == Some(fault.request)
            })?;
        } else if kind == Kind::Reset {
            run.offer_lock_connections(fault);
        } else if kind.is_command() {
            run.extend_horizon(run.time_to_added_round());
            run.record.workers[worker].is_cancellable = false;
            run.lane.workers[worker].commands.send(kind)?;
            run.observe_worker(worker)?;
        } else if let (Kind::DeleteKey, Some(name)) = (kind, run.driver.setup.lock_key) {
            for node in PRIMARY..run.lane.nodes.len() {
                let server = &mut run.lane.nodes[node];
                if server.keys.contains_key(name) {
                    server.unblock_in_order(|it| it.service.delete(name, &it.keys[name]))?;
                    run.observe_node(node, Origin::ServerFault)?;
                }
            }
        }
        Ok(())
    }

    fn observe_worker(run: &mut Run<'_, Self>, worker: usize) -> Result<()> {
        run.observe_contract(worker)
    }

    fn observe_server(run: &mut Run<'_, Self>, host: usize, origin: Origin) -> Result<()> {
        let connections = run.connections.iter();
        for connection in connections.filter(|it| run.lane.nodes.host(it.node) == host) {
            for &session in connection.codec.sessions() {
                run.driver
                    .ledger
                    .sessions
                    .insert(session, connection.worker);
            }
        }
        // A write may have waited for another transaction.
        if run.lane.nodes.has_data(host) {
            run.observe_writes()?;
        }
        if host != STORE {
            let (ledger, keys) = (&mut run.driver.ledger, &run.lane.nodes[host].keys);
            ledger.observe_lock(host - PRIMARY, keys, origin, &mut run.record);
        }
        Ok(())
    }

    fn end_instant(run: &mut Run<'_, Self>) -> Millis {
        run.count_connections();
        run.silence_for_a_while();
        let (record, setup) = (&run.record, run.driver.setup);
        let is_in_flight = |it: &Connection| !it.requests.is_empty() && !run.faults.blocks(it);
        let has_held = |worker: &usize| record.last_hold(*worker).is_some();
        if !run.driver.late_workers.is_empty() {
            return run.horizon;
        }
        // The run ends now in three cases: the check of a reset has seen its first `hold`, an experiment with late rivals has seen
        // every worker hold the lock, or all workers have exited and no request is on its way.
        if setup.is_checking_reset && !record.holds.is_empty()
            || setup.rivals_start.is_some()
                && !run.schedule.has_same_clock
                && run.workers.iter().all(has_held)
            || !run.is_anyone_running() && !run.connections.iter().any(is_in_flight)
        {
            return record.now;
        }
        // Once all have had their turn, only a late write or a grant that is left can matter.
        let is_served =
            |&it: &usize| !record.is_holding(it) && record.holds_left(it, setup.rounds) == 0;
        let is_settled = setup.lingers
            && run.workers.iter().all(is_served)
            && run.faults.next_end().is_none()
            && record.grants.iter().all(|it| it.end.is_some());
        if is_settled {
            run.horizon.min(record.now + run.driver.options.lease)
        } else {
            run.horizon
        }
    }

    fn finish(run: &mut Run<'_, Self>) -> Result<()> {
        if run.is_anyone_running() {
            run.record.note(None, "the run ends");
        }
        for &worker in &run.workers {
            if run.record.is_holding(worker) {
                run.record.event(Op::Drop, worker);
            }
        }
        if run.record.early_end == Some(EarlyEnd::BusyWait) {
            return Ok(());
        }
        for &worker in &run.workers {
            run.record.workers[worker].logged_error = run.lane.workers[worker].logged_error();
        }
        run.find_lingering_workers()
    }
}
