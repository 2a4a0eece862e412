//! The named servers of a lane, by the index of a worker's port: the data store, then the others.
//!
//! An application has no data store, so its first port is unused, and all its servers fail like lock servers.

use std::ops::{Index, IndexMut, Range};
use std::sync::Arc;
use std::sync::atomic::AtomicBool;

use super::node::{Node, PRIMARY, STORE};
use crate::error::Result;
use crate::options::Options;

pub(super) struct Nodes {
    servers: Vec<Node>,
    /// The index of the first server. It is 1 unless the store is a server of its own.
    first: usize,
    /// What timelines call each port.
    names: Vec<String>,
    has_store: bool,
}

impl Nodes {
    pub(super) fn start(options: &Options, stop: &Arc<AtomicBool>) -> Result<Nodes> {
        let has_store = options.application.is_none();
        let first = usize::from(options.shares_store() || !has_store);
        let mut named = vec![("store".to_owned(), options.store.server())];
        match (options.application, options.nodes) {
            (Some(it), _) => named.extend(
                it.servers
                    .iter()
                    .map(|it| (it.prefix().to_lowercase(), it.kind)),
            ),
            (None, 1) => named.push(("lock".to_owned(), options.server)),
            (None, count) => {
                named.extend((1..=count).map(|it| (format!("lock{it}"), options.server)));
            }
        }
        let (names, kinds): (_, Vec<_>) = named.into_iter().unzip();
        let servers = kinds[first..]
            .iter()
            .map(|it| Node::start(*it, options.lease, stop));
        let mut nodes = Nodes {
            servers: servers.collect::<Result<_>>()?,
            first,
            names,
            has_store,
        };
        match has_store {
            true => nodes[STORE].service.become_store()?,
            false => nodes.iter_mut().for_each(|it| it.service.ignore_keys()),
        }
        nodes[PRIMARY].add_replicas(options.server, options.replicas)?;
        Ok(nodes)
    }

    pub(super) fn name(&self, node: usize) -> &str {
        &self.names[node]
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
        self.has_store && self.host(node) == self.host(STORE)
    }

    /// Whether any server is that of a server file.
    pub(super) fn has_file(&self) -> bool {
        self.iter().any(|it| it.file().is_some())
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
