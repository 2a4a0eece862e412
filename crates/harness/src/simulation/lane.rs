//! The servers, workers and ports with which one thread runs its schedules.

use std::collections::BTreeSet;
use std::net::{Ipv4Addr, TcpListener};
use std::sync::Arc;
use std::sync::atomic::AtomicBool;

use super::node::Node;
use super::nodes::Nodes;
use super::service::tick;
use super::worker::{self, Worker};
use crate::error::Result;
use crate::ignored_requests::IgnoredRequests;
use crate::options::Options;
use crate::schedule::Millis;
use crate::server::PrivateDirectory;

const SECOND: Millis = 1000;

/// The kernel kills a process when the thread that started it ends, so a lane stays on its thread.
pub(super) struct Lane<'a> {
    pub(super) options: &'a Options,
    pub(super) workers: Vec<Worker<'a>>,
    /// For each worker, the proxy's port for each node. The port tells whose a connection is.
    pub(super) listeners: Vec<Vec<TcpListener>>,
    pub(super) nodes: Nodes,
    /// The time of the servers' clocks at the start of the run.
    start: Millis,
    /// Whether a run ends at its first `hold`, and the next starts before that lease is over.
    pub(super) is_checking_reset: bool,
    /// Those of the lock server's file that do not match the acquisition.
    pub(super) ignored: IgnoredRequests,
    stop: &'a AtomicBool,
    directory: PrivateDirectory,
}

impl<'a> Lane<'a> {
    pub(super) fn start(options: &'a Options, stop: &'a Arc<AtomicBool>) -> Result<Lane<'a>> {
        let directory = PrivateDirectory::create()?;
        worker::install(directory.path())?;
        let mut lane = Lane {
            options,
            workers: Vec::new(),
            listeners: Vec::new(),
            nodes: Nodes::start(options, stop)?,
            start: 0,
            is_checking_reset: false,
            ignored: options
                .server
                .file()
                .map(|it| it.ignored.clone())
                .unwrap_or_default(),
            stop,
            directory,
        };
        lane.provide_workers(options.most_workers())?;
        super::ignored_check::count_acquisition(&mut lane)?;
        Ok(lane)
    }

    /// Adds workers until there are at least `count`.
    pub(super) fn provide_workers(&mut self, count: usize) -> Result<()> {
        let directory = self.directory.path();
        for index in self.workers.len()..count {
            let (mut own, mut ports) = (Vec::new(), Vec::new());
            for _ in 0..self.nodes.len() {
                let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0))?;
                listener.set_nonblocking(true)?;
                ports.push(listener.local_addr()?.port());
                own.push(listener);
            }
            let mut worker = Worker::new(self.options, self.stop, index, directory, ports.clone())?;
            for (node, port) in ports.into_iter().enumerate() {
                worker
                    .client_settings
                    .extend(self.nodes[node].client_settings(port, directory)?);
            }
            self.workers.push(worker);
            self.listeners.push(own);
        }
        Ok(())
    }

    pub(super) fn set_time(&mut self, now: Millis) -> Result<()> {
        self.workers.iter().try_for_each(|it| it.clock.set(now))?;
        self.nodes.iter_mut().try_for_each(|it| it.set_time(now))
    }

    /// The keys that most lock servers have, those with an expiry first.
    pub(super) fn majority_keys(&self) -> Vec<Vec<u8>> {
        let nodes = self.nodes.lock_servers();
        let has_majority = |name: &[u8]| {
            nodes.iter().filter(|it| it.keys.contains_key(name)).count() > nodes.len() / 2
        };
        let keys = nodes
            .iter()
            .flat_map(|it| &it.keys)
            .filter(|it| has_majority(it.0));
        let keys: BTreeSet<_> = keys
            .map(|(name, key)| (key.expires.is_none(), key.is_collection, name))
            .collect();
        keys.into_iter().map(|it| it.2.clone()).collect()
    }

    /// Puts a worker's wall clock ahead of the servers' by this much.
    pub(super) fn set_worker_offset(&self, worker: usize, offset: i64) -> Result<()> {
        self.workers[worker]
            .clock
            .set_wall_offset(self.start.cast_signed() + offset)
    }

    /// Refuses a worker's connections to these nodes, and to no others.
    pub(super) fn refuse(&self, worker: usize, nodes: impl Iterator<Item = usize>) -> Result<()> {
        let ports = nodes.map(|it| Ok(self.listeners[worker][it].local_addr()?.port()));
        self.workers[worker]
            .clock
            .refuse_ports(&ports.collect::<Result<Vec<_>>>()?)
    }

    /// Removes all traces of the last run.
    pub(super) fn reset(&mut self) -> Result<()> {
        for listener in self.listeners.iter().flatten() {
            while listener.accept().is_ok() {}
        }
        self.nodes.iter_mut().try_for_each(Node::clean)?;
        // The clock of a server with timers must not go back, not even from an offset. Each run starts at the same
        // phase of its ticks, and at a whole second, so that a worker's floating-point times round alike.
        if self.options.replicas > 0 || self.nodes.iter().any(|it| it.profile.has_timers) {
            let lease = self.options.lease;
            let now = self
                .nodes
                .iter()
                .map(Node::latest_time)
                .fold(0, Millis::max);
            let gap = if self.is_checking_reset { 0 } else { 2 * lease };
            self.start = (now + gap).next_multiple_of(SECOND);
            while gap > 0 && !self.start.is_multiple_of(tick(lease)) {
                self.start += SECOND;
            }
        }
        for worker in 0..self.workers.len() {
            self.set_worker_offset(worker, 0)?;
            self.refuse(worker, std::iter::empty())?;
        }
        self.nodes
            .iter_mut()
            .try_for_each(|it| it.reset(self.start))?;
        self.set_time(0)
    }
}
