//! The edges of a graph, in compressed sparse row format.
//!
//! The edges of all nodes are in one vector, ordered by their source node. A second vector says
//! where the edges of each node end.

use prefetch_index::prefetch_index;

use super::columns::BATCH;
use crate::Limit;

#[derive(Default)]
pub(super) struct Edges<T> {
    /// For each node, the end of its edges.
    ends: Vec<u32>,
    edges: Vec<T>,
}

impl<T: Copy + Default> Edges<T> {
    /// Adds the next `nodes` nodes, which are at most [`BATCH`]. Each edge comes with the index of
    /// its source among these new nodes.
    pub(super) fn add(&mut self, nodes: usize, edges: &[(usize, T)]) -> Result<(), Limit> {
        // This is a counting sort by source. `places` first counts the edges of each node, and then
        // holds the position for the node's next edge.
        let (mut places, mut end) = ([0; BATCH], self.edges.len());
        edges.iter().for_each(|(from, _)| places[*from] += 1);
        for place in &mut places[..nodes] {
            (*place, end) = (end, end + *place);
            self.push_end(end)?;
        }
        self.edges.resize(end, T::default());
        for (from, edge) in edges {
            self.edges[places[*from]] = *edge;
            places[*from] += 1;
        }
        Ok(())
    }

    /// Appends the edges of the next nodes.
    pub(super) fn join(mut self, next: Edges<T>) -> Result<Edges<T>, Limit> {
        if self.ends.is_empty() {
            return Ok(next);
        }
        for end in next.ends {
            self.push_end(self.edges.len() + end as usize)?;
        }
        self.edges.extend(next.edges);
        Ok(self)
    }

    #[inline]
    fn push_end(&mut self, end: usize) -> Result<(), Limit> {
        let end = u32::try_from(end).map_err(|_| Limit::States(self.ends.len()))?;
        self.ends.push(end);
        Ok(())
    }

    #[inline]
    pub(super) fn of(&self, node: u32) -> &[T] {
        let first = node.checked_sub(1).map_or(0, |it| self.ends[it as usize]);
        &self.edges[first as usize..self.ends[node as usize] as usize]
    }

    #[inline]
    pub(super) fn prefetch(&self, node: u32) {
        let end = self.ends[node as usize];
        prefetch_index(&self.edges, end.saturating_sub(1) as usize);
    }
}
