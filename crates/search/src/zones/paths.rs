//! The tree of paths that a search has followed.

use super::edge::EdgeId;

/// The paths of a search, as a tree. Nodes are numbered in order of insertion.
#[derive(Default)]
pub(super) struct Paths(Vec<Link>);

/// A node's parent and the edge from it; `None` for a root.
pub(super) type Link = Option<(usize, EdgeId)>;

impl Paths {
    pub(super) fn add(&mut self, link: Link) -> usize {
        self.0.push(link);
        self.0.len() - 1
    }

    pub(super) fn len(&self) -> usize {
        self.0.len()
    }

    /// The links from a root to a node.
    pub(super) fn links(&self, node: usize) -> Vec<(usize, EdgeId)> {
        let mut links: Vec<_> = std::iter::successors(self.0[node], |it| self.0[it.0]).collect();
        links.reverse();
        links
    }

    pub(super) fn to(&self, node: usize) -> Vec<EdgeId> {
        self.links(node).into_iter().map(|it| it.1).collect()
    }
}
