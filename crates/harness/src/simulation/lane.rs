//! The servers, workers and ports with which one thread runs its schedules.

use std::collections::BTreeSet;
use std::net::{Ipv4Addr, TcpListener};
use std::sync::Arc;
use std::sync::atomic::AtomicBool;

use tempfile::TempDir;

use super::node::{Node, tick};
use super::worker::{self, Worker};
use crate::error::Result;
use crate::options::{Options, ServerKind};
use crate::schedule::Millis;
use crate::server::private_directory;

/// The kernel kills a process when the thread that started it ends, so a lane stays on its thread.
pub(super) struct Lane<'a> {
    pub(super) options: &'a Options,
    pub(super) workers: Vec<Worker<'a>>,
    /// For each worker, the proxy's port for each node. The port tells whose a connection is.
    pub(super) listeners: Vec<Vec<TcpListener>>,
    /// The data store, then the lock servers.
    pub(super) nodes: Vec<Node>,
    now: Millis,
    _directory: TempDir,
}

impl<'a> Lane<'a> {
    pub(super) fn start(options: &'a Options, stop: &'a Arc<AtomicBool>) -> Result<Lane<'a>> {
        let directory = private_directory()?;
        worker::install(directory.path())?;
        let lock_servers = std::iter::repeat_n(options.server, options.nodes.into());
        let kinds = std::iter::once(ServerKind::Redis).chain(lock_servers);
        let nodes = kinds
            .map(|kind| Node::start(kind, options.lease, stop))
            .collect::<Result<Vec<_>>>()?;
        let (mut workers, mut listeners) = (Vec::new(), Vec::new());
        for index in 0..options.most_workers() {
            let (mut own, mut ports) = (Vec::new(), Vec::new());
            for _ in &nodes {
                let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0))?;
                listener.set_nonblocking(true)?;
                ports.push(listener.local_addr()?.port());
                own.push(listener);
            }
            workers.push(Worker::new(options, stop, index, directory.path(), ports)?);
            listeners.push(own);
        }
        Ok(Lane {
            options,
            workers,
            listeners,
            nodes,
            now: 0,
            _directory: directory,
        })
    }

    pub(super) fn set_time(&mut self, now: Millis) -> Result<()> {
        self.now = now;
        self.workers.iter().try_for_each(|it| it.clock.set(now))?;
        self.nodes.iter_mut().try_for_each(|it| it.set_time(now))
    }

    /// The keys that most lock servers have, those with an expiry first.
    pub(super) fn majority_keys(&self) -> Vec<Vec<u8>> {
        let nodes = &self.nodes[1..];
        let has_majority = |name: &[u8]| {
            nodes.iter().filter(|it| it.keys.contains_key(name)).count() > nodes.len() / 2
        };
        let keys = nodes
            .iter()
            .flat_map(|it| &it.keys)
            .filter(|it| has_majority(it.0));
        let keys: BTreeSet<_> = keys
            .map(|(name, key)| (key.expires.is_none(), !key.is_string, name))
            .collect();
        keys.into_iter().map(|it| it.2.clone()).collect()
    }

    /// Removes all traces of the last run, and returns the time at which the next one starts.
    pub(super) fn reset(&mut self) -> Result<Millis> {
        for listener in self.listeners.iter().flatten() {
            while listener.accept().is_ok() {}
        }
        // The clock of a server with timers must not go back. It starts each run at the same phase of them.
        let start = match self.options.server {
            ServerKind::Redis => 0,
            _ => (self.now + 1).next_multiple_of(tick(self.options.lease) * 10),
        };
        self.set_time(start)?;
        for node in &mut self.nodes {
            node.empty()?;
            while node.expire_due_timer()? {
                node.settle()?;
            }
        }
        Ok(start)
    }
}
