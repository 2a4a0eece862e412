//! Groups deterministic statements into `d_step`s, which SPIN compiles and runs much faster.
//!
//! Invariant: a `d_step` contains no choice, no jump enters or leaves it, and it is within SPIN's size limits.
//! Grouping does not change the state space, because all statements are inside one `atomic`.

use std::collections::BTreeMap;

use crate::syntax::{Block, Stmt};

/// SPIN has one table of 2,048 entries for the statements of a `d_step` and the exits of all earlier ones.
const MAX_SIZE: usize = 1_200;
const MAX_COUNT: usize = 800;
/// SPIN allows 63 nested selections in a `d_step`.
const MAX_DEPTH: usize = 60;
/// A `d_step` copies the state vector, which does not pay for fewer statements than this.
const MIN_SIZE: usize = 4;

/// Removes unused labels, then greedily groups the longest possible runs of statements.
pub(crate) fn group(block: &mut Block) {
    let mut grouper = Grouper::default();
    for stmt in &*block {
        stmt.for_each_nested(0, &mut |stmt, _| {
            if let Stmt::Goto(label) = stmt {
                *grouper.jumps.entry(*label).or_default() += 1;
            }
        });
    }
    grouper.remove_unused_labels(block);
    grouper.group(block);
}

#[derive(Default)]
struct Grouper {
    /// The number of jumps to each label.
    jumps: BTreeMap<usize, isize>,
    count: usize,
}

impl Grouper {
    fn remove_unused_labels(&self, block: &mut Block) {
        block.retain(|it| !matches!(it, Stmt::Label(label) if !self.jumps.contains_key(label)));
        for nested in block.iter_mut().flat_map(Stmt::blocks_mut) {
            self.remove_unused_labels(nested);
        }
    }

    fn group(&mut self, block: &mut Block) {
        let mut start = 0;
        while start < block.len() && self.count < MAX_COUNT {
            if let Some(length) = self.longest_prefix(&block[start..]) {
                let body = block.drain(start..start + length).collect();
                block.insert(start, Stmt::DStep(body));
                self.count += 1;
            } else {
                for nested in block[start].blocks_mut() {
                    self.group(nested);
                }
            }
            start += 1;
        }
    }

    /// The length of the longest prefix that can be a `d_step`.
    fn longest_prefix(&self, block: &[Stmt]) -> Option<usize> {
        if matches!(block[0], Stmt::Label(_) | Stmt::Goto(_)) {
            return None;
        }
        let (mut longest, mut size, mut is_allowed) = (None, 0, true);
        // For each label, the jumps into the prefix minus the jumps out of it.
        let mut crossing = BTreeMap::<usize, isize>::new();
        for (length, stmt) in (1..).zip(block) {
            stmt.for_each_nested(0, &mut |stmt, depth| {
                size += 1;
                is_allowed &= depth < MAX_DEPTH;
                match stmt {
                    Stmt::Simple(_) => {}
                    Stmt::If(branches, _) => size += branches.len() + 2,
                    Stmt::While(..) => size += 6,
                    Stmt::Label(label) => *crossing.entry(*label).or_default() += self.jumps[label],
                    Stmt::Goto(label) => *crossing.entry(*label).or_default() -= 1,
                    Stmt::Choice(_) | Stmt::DStep(_) => is_allowed = false,
                }
            });
            if !is_allowed || size > MAX_SIZE {
                break;
            }
            crossing.retain(|_, jumps| *jumps != 0);
            if crossing.is_empty() && size >= MIN_SIZE {
                longest = Some(length);
            }
        }
        longest
    }
}
