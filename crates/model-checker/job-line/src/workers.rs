//! Computes how many concurrent workers a search needs to find the violations that can involve more than two workers.
//!
//! A *worker* is a process that runs one job for one request, message or scheduled run. A *key* is the name of a lock. A job
//! *misses* another job's change if it acts on a row that it read before that change.

use std::collections::BTreeMap;

use petgraph::algo::tarjan_scc;
use petgraph::graph::DiGraph;

use crate::job::Job;

/// The number of workers needed to overwrite a copy with stale data: two workers copy a row, and a third changes it between their
/// reads.
const FOR_OLD_COPY: usize = 3;

/// The number of workers needed to find a deadlock.
///
/// This is one worker for each lock key in the largest group of keys that can wait for each other. A shorter cycle in that group
/// is not enough, because an outer lock may prevent the shorter cycle.
pub(crate) fn for_deadlock(jobs: &[Job]) -> usize {
    // Each edge leads from a key that a job holds to a key for which it waits in the meantime.
    let mut waits = Vec::new();
    for job in jobs {
        for (index, step) in job.steps.iter().enumerate() {
            let held = job.held_keys(index).into_iter();
            waits.extend(held.filter_map(|held| Some([held, step.awaited_key()?])));
        }
    }
    largest_group(waits)
}

/// The number of workers needed to find a violation in which a job acts on a stale read.
///
/// This is one worker for each job in the largest group of jobs that can miss each other's changes, and at least `FOR_OLD_COPY`
/// if a job can overwrite a row with stale data. Both cases count only the rows that a job reads but does not change. If the job
/// changes the row itself, two of its own workers already compete for the row.
pub(crate) fn for_decision(jobs: &[Job]) -> usize {
    // Each edge in `misses` leads from a job that acts on a row to a job that changes the row.
    let (mut misses, mut for_copy) = (Vec::new(), 0);
    for (index, job) in jobs.iter().enumerate() {
        for position in job
            .positions()
            .filter(|position| job.at(*position).is_effect())
        {
            let known = job.known_rows(position).into_iter();
            for row in known.filter(|row| !job.changes(row)) {
                for rival in (0..jobs.len()).filter(|other| jobs[*other].changes(row)) {
                    misses.push([index, rival]);
                    if !job.overwritten_rows(position).is_empty() {
                        for_copy = FOR_OLD_COPY;
                    }
                }
            }
        }
    }
    largest_group(misses).max(for_copy)
}

/// The number of nodes in the largest strongly connected component of the graph with these edges.
fn largest_group<Node: Ord>(edges: Vec<[Node; 2]>) -> usize {
    let (mut graph, mut nodes) = (DiGraph::<(), ()>::new(), BTreeMap::new());
    for edge in edges {
        let [from, to] = edge.map(|node| *nodes.entry(node).or_insert_with(|| graph.add_node(())));
        graph.add_edge(from, to, ());
    }
    tarjan_scc(&graph).iter().map(Vec::len).max().unwrap_or(0)
}
