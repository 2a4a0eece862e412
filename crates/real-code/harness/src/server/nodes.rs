//! The named servers that one thread of `test` uses. They are indexed like a worker's ports: first the data store, then the other
//! servers.
//!
//! A *worker* is a process under test. It has one port of the proxy for each index, and an index is called a *node*. Node 0, `STORE`,
//! is for the data that the lock protects, and the lock servers start at node 1, `PRIMARY`. A *host* is an actual server. If the store
//! has no server of its own, nodes 0 and 1 have the same host.

use std::ops::{Index, IndexMut, Range};
use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;

use fencepost_document::collections::IntoTree;

use super::node::{Node, PRIMARY, STORE};
use super::service::Environment;
use crate::error::Result;
use crate::server_kind::ServerKind;
use crate::time::Millis;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Store {
    /// The first port is unused.
    None,
    /// The first two ports lead to the same server.
    Shared,
    Separate(ServerKind),
}

/// The servers to start.
pub(crate) struct Layout {
    pub(crate) store: Store,
    /// The servers that can get faults, with their names. The list is never empty.
    pub(crate) servers: Vec<(String, ServerKind)>,
    /// The number of replicas of the first server in `servers`.
    pub(crate) replicas: u8,
}

pub(crate) struct Nodes {
    servers: Vec<Node>,
    /// The node of `servers[0]`. It is 0 if the store is a separate server, and 1 otherwise.
    first: usize,
    /// What timelines call each port.
    names: Vec<String>,
    has_store: bool,
}

impl Nodes {
    pub(crate) fn start(layout: &Layout, lease: Millis, stop: &Arc<AtomicBool>) -> Result<Nodes> {
        let own_store = match layout.store {
            Store::Separate(kind) => Some(kind),
            Store::None | Store::Shared => None,
        };
        let (names, kinds): (Vec<_>, Vec<_>) = layout.servers.iter().cloned().unzip();
        let servers = own_store.iter().chain(&kinds);
        let servers = servers.map(|it| Node::start(*it, lease, stop));
        let mut nodes = Nodes {
            servers: servers.collect::<Result<_>>()?,
            first: usize::from(own_store.is_none()),
            names: [vec!["store".to_owned()], names].concat(),
            has_store: layout.store != Store::None,
        };
        if nodes.has_store {
            nodes[STORE].service.become_store()?;
        } else {
            nodes.iter_mut().for_each(|it| it.service.ignore_keys());
        }
        nodes[PRIMARY].add_replicas(kinds[0], layout.replicas)?;
        Ok(nodes)
    }

    /// The environment variables that point the usual client libraries at these ports of the proxy.
    pub(crate) fn client_settings(&self, ports: &[u16], directory: &Path) -> Result<Environment> {
        let used = usize::from(!self.has_store)..self.len();
        let settings = used.map(|it| self[it].client_settings(ports[it], directory));
        Ok(settings.collect::<Result<Vec<_>>>()?.concat())
    }

    /// The keys that a majority of the lock servers have. Keys with an expiry come first, and within each group collections come last.
    pub(crate) fn majority_keys(&self) -> Vec<Vec<u8>> {
        // Skip the store if it is a separate server.
        let nodes = &self.servers[1 - self.first..];
        let has_majority = |name: &[u8]| {
            nodes.iter().filter(|it| it.keys.contains_key(name)).count() > nodes.len() / 2
        };
        let keys = nodes
            .iter()
            .flat_map(|it| &it.keys)
            .filter(|it| has_majority(it.0));
        let keys = keys
            .map(|(name, key)| (key.expires.is_none(), key.is_collection, name))
            .into_set();
        keys.into_iter().map(|it| it.2.clone()).collect()
    }

    /// Moves the servers' clocks from `now` to `time`, through each of their timers.
    pub(crate) fn advance(&mut self, now: &mut Millis, time: Millis) -> Result<()> {
        while *now < time {
            let timers = self.iter().filter_map(Node::next_timer);
            *now = timers.fold(time, Millis::min).max(*now + 1);
            self.iter_mut().try_for_each(|it| it.set_time(*now))?;
            for node in self.iter_mut() {
                node.expire_due_timers()?;
            }
        }
        Ok(())
    }

    pub(crate) fn name(&self, node: usize) -> &str {
        &self.names[node]
    }

    /// The number of ports.
    pub(crate) fn len(&self) -> usize {
        self.first + self.servers.len()
    }

    /// One index for each server.
    pub(crate) fn hosts(&self) -> Range<usize> {
        self.first..self.len()
    }

    /// Which of [`Nodes::hosts`] serves a port.
    pub(crate) fn host(&self, node: usize) -> usize {
        node.max(self.first)
    }

    /// Whether this node's server also has the protected data.
    pub(crate) fn has_data(&self, node: usize) -> bool {
        self.has_store && self.host(node) == self.host(STORE)
    }

    /// Whether any server is described by a server file, instead of being built in.
    pub(crate) fn has_file(&self) -> bool {
        self.iter().any(|it| it.file().is_some())
    }

    pub(crate) fn iter(&self) -> impl Iterator<Item = &Node> {
        self.servers.iter()
    }

    pub(crate) fn iter_mut(&mut self) -> impl Iterator<Item = &mut Node> {
        self.servers.iter_mut()
    }
}

impl Index<usize> for Nodes {
    type Output = Node;

    fn index(&self, node: usize) -> &Node {
        &self.servers[node.saturating_sub(self.first)]
    }
}

impl IndexMut<usize> for Nodes {
    fn index_mut(&mut self, node: usize) -> &mut Node {
        &mut self.servers[node.saturating_sub(self.first)]
    }
}
