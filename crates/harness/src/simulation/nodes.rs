//! The servers of a lane, by the index of a worker's port: the data store, then the lock servers.

use std::ops::{Index, IndexMut, Range};
use std::sync::Arc;
use std::sync::atomic::AtomicBool;

use super::node::{Node, PRIMARY, STORE};
use crate::error::Result;
use crate::options::Options;

pub(super) struct Nodes {
    servers: Vec<Node>,
    /// The index of the first server. It is 1 if the store's port leads to the lock server.
    first: usize,
}

impl Nodes {
    pub(super) fn start(options: &Options, stop: &Arc<AtomicBool>) -> Result<Nodes> {
        let first = usize::from(options.shares_store());
        let lock_servers = std::iter::repeat_n(options.server, options.nodes.into());
        let kinds = std::iter::once(options.store.server())
            .chain(lock_servers)
            .skip(first);
        let servers = kinds.map(|kind| Node::start(kind, options.lease, stop));
        let mut nodes = Nodes {
            servers: servers.collect::<Result<_>>()?,
            first,
        };
        nodes[STORE].service.become_store()?;
        nodes[PRIMARY].add_replicas(options.server, options.replicas)?;
        Ok(nodes)
    }

    /// The number of ports.
    pub(super) fn len(&self) -> usize {
        self.first + self.servers.len()
    }

    /// One index for each server.
    pub(super) fn hosts(&self) -> Range<usize> {
        self.first..self.len()
    }

    /// Which of [`Nodes::hosts`] serves a port.
    pub(super) fn host(&self, node: usize) -> usize {
        node.max(self.first)
    }

    pub(super) fn has_data(&self, node: usize) -> bool {
        self.host(node) == self.host(STORE)
    }

    pub(super) fn lock_servers(&self) -> &[Node] {
        &self.servers[1 - self.first..]
    }

    pub(super) fn iter(&self) -> impl Iterator<Item = &Node> {
        self.servers.iter()
    }

    pub(super) fn iter_mut(&mut self) -> impl Iterator<Item = &mut Node> {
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
