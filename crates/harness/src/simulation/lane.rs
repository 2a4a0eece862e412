//! The servers, workers and ports with which one thread runs its schedules.

use std::collections::BTreeSet;
use std::fs;
use std::net::TcpListener;
use std::os::unix::fs::symlink;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::AtomicBool;

use super::application::environment;
use super::node::{Node, STORE};
use super::nodes::Nodes;
use super::proxy::listen;
use super::service::tick;
use super::worker::{self, Worker};
use crate::error::Result;
use crate::ignored_requests::IgnoredRequests;
use crate::options::Options;
use crate::schedule::{Millis, worker_name};
use crate::server::{PrivateDirectory, free_ports};

const SECOND: Millis = 1000;
const HOUR: Millis = 3600 * SECOND;
/// Within the directory of a lane: the clock of an application's commands, and the files of its processes.
const COMMANDS: &str = "commands";
const FILES: &str = "files";
const SHARED: &str = "shared";

/// The kernel kills a process when the thread that started it ends, so a lane stays on its thread.
pub(super) struct Lane<'a> {
    pub(super) options: &'a Options,
    pub(super) workers: Vec<Worker<'a>>,
    /// For each worker, the proxy's port for each node. A connection belongs to the worker that has just run.
    pub(super) listeners: Vec<Vec<TcpListener>>,
    pub(super) nodes: Nodes,
    /// The time of the wall clocks at the start of the run.
    wall_start: Millis,
    /// Whether a run ends at its first `hold`, and the next starts before that lease is over.
    pub(super) is_checking_reset: bool,
    /// Those of the lock server's file that do not match the acquisition.
    pub(super) ignored: IgnoredRequests,
    spares: Vec<Lane<'a>>,
    stop: &'a Arc<AtomicBool>,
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
            wall_start: 0,
            is_checking_reset: false,
            ignored: options
                .server
                .file()
                .map(|it| it.ignored.clone())
                .unwrap_or_default(),
            spares: Vec::new(),
            stop,
            directory,
        };
        lane.provide_workers(options.most_workers())?;
        if options.application.is_some() {
            let commands = lane.directory.path().join(COMMANDS);
            fs::create_dir(&commands)?;
            worker::install(&commands)?;
        }
        Ok(lane)
    }

    /// Calls `run` with this lane and `count` others like it, which have servers of their own.
    pub(super) fn with_spares<T>(
        &mut self,
        count: usize,
        run: impl FnOnce(&mut Lane<'a>, &mut [Lane<'a>]) -> Result<T>,
    ) -> Result<T> {
        let mut spares = std::mem::take(&mut self.spares);
        while spares.len() < count {
            spares.push(Lane::start(self.options, self.stop)?);
        }
        let result = run(self, &mut spares[..count]);
        self.spares = spares;
        result
    }

    /// Lets this lane's processes see the shared files of another, until the next reset.
    pub(super) fn share_files_of(&self, other: &Lane<'_>) -> Result<()> {
        fs::remove_dir_all(self.files(SHARED))?;
        Ok(symlink(other.files(SHARED), self.files(SHARED))?)
    }

    /// Adds workers until there are at least `count`.
    pub(super) fn provide_workers(&mut self, count: usize) -> Result<()> {
        for index in self.workers.len()..count {
            let own = (0..self.nodes.len()).map(|node| match node {
                STORE => listen(),
                _ => self.nodes[node].new_listener(),
            });
            self.listeners.push(own.collect::<Result<_>>()?);
            let worker = self.new_worker(index, self.directory.path(), worker_name(index))?;
            self.workers.push(worker);
        }
        Ok(())
    }

    fn new_worker(&self, index: usize, directory: &Path, name: &str) -> Result<Worker<'a>> {
        let ports = self.listeners[index]
            .iter()
            .map(|it| Ok(it.local_addr()?.port()));
        let ports = ports.collect::<Result<Vec<_>>>()?;
        let mut worker = Worker::new(self.options, self.stop, index, directory, ports.clone())?;
        let settings = &mut worker.client_settings;
        let first = usize::from(self.options.application.is_some());
        for (node, port) in ports.iter().enumerate().skip(first) {
            settings.extend(self.nodes[node].client_settings(*port, directory)?);
        }
        if let Some(application) = self.options.application {
            let mut own = environment::of(
                application,
                &self.nodes,
                &ports,
                &self.files(SHARED),
                &self.files(name),
            );
            let [port] = free_ports()?;
            own.push(("PORT".into(), Some(port.to_string().into())));
            // A variable that a server sets in its own way, such as KUBECONFIG, keeps that value.
            own.retain(|(name, _)| {
                !settings
                    .iter()
                    .any(|(set, value)| set == name && value.is_some())
            });
            settings.extend(own);
        }
        Ok(worker)
    }

    fn files(&self, owner: &str) -> PathBuf {
        self.directory.path().join(FILES).join(owner)
    }

    /// Calls `run` while a command of the application takes the place of its first copy.
    pub(super) fn with_command<T>(
        &mut self,
        name: String,
        script: &str,
        now: Millis,
        run: impl FnOnce(&mut Lane<'a>) -> Result<T>,
    ) -> Result<T> {
        let mut command = self.new_worker(0, &self.directory.path().join(COMMANDS), COMMANDS)?;
        command.become_command(name, script)?;
        command.clock.set(now)?;
        command
            .clock
            .set_wall_offset(self.wall_start.cast_signed())?;
        // The servers must have noticed that the last processes have gone.
        self.discard_connections();
        self.nodes.iter_mut().try_for_each(Node::settle)?;
        let copy = std::mem::replace(&mut self.workers[0], command);
        let result = run(self);
        self.workers[0] = copy;
        result
    }

    /// Makes the first whole second from `time` on the start of the run.
    pub(super) fn move_start(&mut self, time: Millis) -> Result<()> {
        let time = time.next_multiple_of(SECOND);
        self.wall_start += time;
        self.discard_connections();
        self.nodes
            .iter_mut()
            .try_for_each(|it| it.move_start(time))?;
        (0..self.workers.len()).try_for_each(|it| self.set_worker_offset(it, 0))?;
        self.set_time(0)
    }

    fn discard_connections(&self) {
        for listener in self.listeners.iter().flatten() {
            while listener.accept().is_ok() {}
        }
    }

    /// The requests to a server that get neither a number nor a fault.
    pub(super) fn ignored_at(&self, node: usize) -> &IgnoredRequests {
        let file = self.options.application.and(self.nodes[node].file());
        file.map_or(&self.ignored, |it| &it.ignored)
    }

    /// The names of those requests, for all servers.
    pub(super) fn ignored_names(&self) -> Vec<String> {
        let names = self
            .nodes
            .hosts()
            .flat_map(|it| self.ignored_at(it).names());
        let mut known = BTreeSet::new();
        names.filter(|it| known.insert(it.clone())).collect()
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
        let clock = &self.workers[worker].clock;
        Ok(clock.set_wall_offset(self.wall_start.cast_signed() + offset)?)
    }

    /// Refuses a worker's connections to these nodes, and to no others.
    pub(super) fn refuse(&self, worker: usize, nodes: impl Iterator<Item = usize>) -> Result<()> {
        let ports = nodes.map(|it| Ok(self.listeners[worker][it].local_addr()?.port()));
        let ports = ports.collect::<Result<Vec<_>>>()?;
        Ok(self.workers[worker].clock.refuse_ports(&ports)?)
    }

    /// The clock of a server with timers must not go back, not even from an offset. Each run starts at the same phase of
    /// its ticks, and at a whole `unit`, so that a worker's floating-point times round alike.
    fn next_start(&self, unit: Millis) -> Millis {
        if self.options.replicas == 0 && !self.nodes.iter().any(|it| it.profile.has_timers) {
            return 0;
        }
        let lease = self.options.lease;
        let now = self
            .nodes
            .iter()
            .map(Node::latest_time)
            .fold(0, Millis::max);
        let gap = if self.is_checking_reset { 0 } else { 2 * lease };
        let mut start = (now + gap).next_multiple_of(unit);
        while gap > 0 && !start.is_multiple_of(tick(lease)) {
            start += unit;
        }
        start
    }

    /// Removes all traces of the last run.
    pub(super) fn reset(&mut self) -> Result<()> {
        self.discard_connections();
        self.nodes.iter_mut().try_for_each(Node::clean)?;
        // An application may act on the time of day, so its runs all start at the same time. But the server of a file may
        // set its timers by the wall clock, which then must not go back.
        let is_application = self.options.application.is_some();
        let has_file = self.nodes.has_file();
        let start = self.next_start(if is_application && has_file {
            HOUR
        } else {
            SECOND
        });
        self.wall_start = if is_application && !has_file {
            0
        } else {
            start
        };
        if is_application {
            self.empty_directories()?;
        }
        for worker in 0..self.workers.len() {
            self.set_worker_offset(worker, 0)?;
            self.refuse(worker, std::iter::empty())?;
        }
        self.nodes
            .iter_mut()
            .try_for_each(|it| it.reset(start, self.wall_start))?;
        self.set_time(0)
    }

    fn empty_directories(&self) -> Result<()> {
        for owner in (0..self.workers.len())
            .map(worker_name)
            .chain([SHARED, COMMANDS])
        {
            let directory = self.files(owner);
            if directory.exists() || directory.is_symlink() {
                fs::remove_dir_all(&directory)?;
            }
            fs::create_dir_all(directory)?;
        }
        Ok(())
    }
}
