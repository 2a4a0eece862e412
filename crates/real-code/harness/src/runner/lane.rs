//! A *lane* is the set of servers, workers and ports with which one thread of `test` runs its schedules.
//!
//! A *schedule* says which work and which faults one run has. A *worker* is a process under test. A *node* is a server. Workers reach
//! the nodes only through the harness's proxy, and all processes run on a virtual clock that the lane sets. To *settle* a node is to
//! wait until it can do nothing more without input or time.

use std::net::TcpListener;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;

use super::news::News;
use super::recording::Recording;
use super::settings::Settings;
use super::worker::program::Program;
use super::worker::{self, Worker};
use crate::error::Result;
use crate::server::PrivateDirectory;
use crate::server::node::{Node, STORE};
use crate::server::nodes::Nodes;
use crate::server::service::tick;
use crate::server::socket::listen;
use crate::time::Millis;

pub(crate) const SECOND: Millis = 1000;

/// The kernel kills a process when the thread that started it ends, so a lane stays on its thread.
pub(crate) struct Lane {
    pub(super) settings: Arc<Settings>,
    pub(crate) workers: Vec<Worker>,
    /// For each worker, the proxy's port for each node. A connection belongs to the worker that has just run.
    pub(crate) listeners: Vec<Vec<TcpListener>>,
    pub(crate) nodes: Nodes,
    /// The time of the wall clocks at the start of the run.
    pub(crate) wall_start: Millis,
    /// The recording of an application's `setup` command.
    pub(crate) recording: Option<Recording>,
    /// Whether `recording` may be replayed. This becomes false once a server has answered a replay differently.
    pub(crate) can_replay: bool,
    /// Takes the progress messages and unconfirmed failures of the running schedule.
    pub(crate) news: News,
    /// The further lanes that `with_spares` has started, which are kept for its next call.
    spares: Vec<Lane>,
    stop: Arc<AtomicBool>,
    pub(crate) directory: PrivateDirectory,
}

impl Lane {
    pub(super) fn start(
        settings: &Arc<Settings>,
        stop: &Arc<AtomicBool>,
        news: &News,
    ) -> Result<Lane> {
        let directory = PrivateDirectory::create()?;
        worker::install(directory.path())?;
        Ok(Lane {
            settings: Arc::clone(settings),
            workers: Vec::new(),
            listeners: Vec::new(),
            nodes: Nodes::start(&settings.layout, settings.lease, stop)?,
            wall_start: 0,
            recording: None,
            can_replay: true,
            news: news.clone(),
            spares: Vec::new(),
            stop: Arc::clone(stop),
            directory,
        })
    }

    /// Calls `run` with this lane and `count` others like it, which have servers of their own.
    pub(crate) fn with_spares<T>(
        &mut self,
        count: usize,
        run: impl FnOnce(&mut Lane, &mut [Lane]) -> Result<T>,
    ) -> Result<T> {
        let mut spares = std::mem::take(&mut self.spares);
        while spares.len() < count {
            spares.push(Lane::start(&self.settings, &self.stop, &self.news)?);
        }
        let result = run(self, &mut spares[..count]);
        self.spares = spares;
        result
    }

    /// Adds workers until there are at least `count`.
    pub(crate) fn provide_workers(
        &mut self,
        count: usize,
        program: impl Fn(&Lane, usize) -> Result<Program>,
    ) -> Result<()> {
        for index in self.workers.len()..count {
            let own = (0..self.nodes.len()).map(|node| match node {
                STORE => listen(),
                _ => self.nodes[node].new_listener(),
            });
            self.listeners.push(own.collect::<Result<_>>()?);
            self.workers.push(self.new_worker(program(self, index)?)?);
        }
        Ok(())
    }

    /// Ends all workers except the first `count`. `provide_workers` creates them again when they are next needed.
    pub(crate) fn keep_workers(&mut self, count: usize) {
        self.workers.truncate(count);
        self.listeners.truncate(count);
        // The recorded requests may contain the ports of the removed workers.
        self.recording = None;
    }

    fn new_worker(&self, program: Program) -> Result<Worker> {
        Worker::new(program, self.directory.path(), &self.stop)
    }

    /// A worker's port for each node.
    pub(crate) fn ports(&self, worker: usize) -> Result<Vec<u16>> {
        let listeners = self.listeners[worker].iter();
        listeners.map(|it| Ok(it.local_addr()?.port())).collect()
    }

    /// Calls `run` while another program takes the place of the first worker.
    pub(crate) fn with_command<T>(
        &mut self,
        program: Program,
        now: Millis,
        run: impl FnOnce(&mut Lane) -> Result<T>,
    ) -> Result<T> {
        let command = self.new_worker(program)?;
        command.clock.set(now)?;
        command
            .clock
            .set_wall_offset(self.wall_start.cast_signed())?;
        // The servers must have noticed that the last processes have gone.
        self.discard_connections();
        self.nodes.iter_mut().try_for_each(Node::settle)?;
        let first = std::mem::replace(&mut self.workers[0], command);
        let result = run(self);
        self.workers[0] = first;
        result
    }

    /// Rounds `time` up to a whole second, and makes that the start of the run, which is time 0.
    pub(crate) fn move_start(&mut self, time: Millis) -> Result<()> {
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

    pub(crate) fn set_time(&mut self, now: Millis) -> Result<()> {
        self.workers.iter().try_for_each(|it| it.clock.set(now))?;
        self.nodes.iter_mut().try_for_each(|it| it.set_time(now))
    }

    /// Puts a worker's wall clock ahead of the servers' by this much.
    pub(crate) fn set_worker_offset(&self, worker: usize, offset: i64) -> Result<()> {
        let clock = &self.workers[worker].clock;
        Ok(clock.set_wall_offset(self.wall_start.cast_signed() + offset)?)
    }

    /// Refuses a worker's connections to these nodes, and to no others.
    pub(crate) fn refuse(&self, worker: usize, nodes: impl Iterator<Item = usize>) -> Result<()> {
        let ports = self.ports(worker)?;
        let ports = Vec::from_iter(nodes.map(|it| ports[it]));
        Ok(self.workers[worker].clock.refuse_ports(&ports)?)
    }

    /// Chooses the time on the servers' clocks at which the next run starts.
    ///
    /// The clock of a server with timers must not go back, not even from an offset. Each run starts at the same phase of the server's
    /// ticks, and at a multiple of `unit`, so that a worker's floating-point times are rounded in the same way.
    fn next_start(&self, gap: Millis, unit: Millis) -> Millis {
        if self.settings.layout.replicas == 0 && !self.nodes.iter().any(|it| it.profile.has_timers)
        {
            return 0;
        }
        let now = self
            .nodes
            .iter()
            .map(Node::latest_time)
            .fold(0, Millis::max);
        let mut start = (now + gap).next_multiple_of(unit);
        while gap > 0 && !start.is_multiple_of(tick(self.settings.lease)) {
            start += unit;
        }
        start
    }

    /// Removes all traces of the last run. The next run starts at least `gap` later, at a multiple of `unit`. The wall clocks then show
    /// `wall_start`. If that is `None`, they show the time of the new start.
    pub(crate) fn reset(
        &mut self,
        gap: Millis,
        unit: Millis,
        wall_start: Option<Millis>,
    ) -> Result<()> {
        self.discard_connections();
        self.nodes.iter_mut().try_for_each(Node::clean)?;
        let start = self.next_start(gap, unit);
        self.wall_start = wall_start.unwrap_or(start);
        for worker in 0..self.workers.len() {
            self.set_worker_offset(worker, 0)?;
            self.refuse(worker, std::iter::empty())?;
        }
        self.nodes
            .iter_mut()
            .try_for_each(|it| it.reset(start, self.wall_start))?;
        self.set_time(0)
    }
}
