//! Fires a bundle in a batch of states, from its cached *moves*.
//!
//! A move describes only what a transition changes: a keep mask and a flip mask for each word, then a trailer with the
//! label and the renaming. A bundle's list in the cache is a header with the number of moves, then the moves.
//!
//! A *bundle* is a list of rules of the model whose transitions are cached together, and to *fire* it is to compute these transitions.
//! A state is a list of 64-bit words, and a move turns each word into `word & keep ^ flip`. The *label* has the transition's faults and
//! liveness marks. A *renaming* is a table that renumbers the counters and ids that are still in use. A *self-loop* leads back to its
//! own state.

use std::hint::select_unpredictable;

use fencepost_semantics::next_state::TransitionLabel;

use super::Successors;
use crate::parallel::columns::{BATCH, Column, Columns, Selection};
use crate::parallel::plan::Bundle;
use crate::parallel::shared_lists::ZERO_LIST;
use crate::parallel::transitions::Transitions;
use crate::parallel::word::split;

/// This value replaces a header if the moves must be looked up in [`Bundle::renaming_table`].
const RENAMES: u64 = 1 << 33;

/// Set in a header if none of the moves changes anything.
const ONLY_SELF_LOOPS: u64 = 1 << 32;

/// The header of a list of moves. `violated` has the bits that every transition clears.
pub(super) fn header(moves: &[u64], violated: &[u64]) -> u64 {
    let moves = moves.chunks_exact(2 * violated.len() + 1);
    let is_self_loop = |one: &[u64]| {
        let (masks, trailer) = one.as_chunks();
        let mut words = masks.iter().zip(violated);
        from_trailer(trailer[0]).1.is_none()
            && words.all(|([kept, flipped], violated)| kept | violated == !0 && *flipped == 0)
    };
    match moves.len() as u64 {
        count @ 1.. if moves.clone().all(is_self_loop) => count | ONLY_SELF_LOOPS,
        count => count,
    }
}

/// Position of the renaming in a trailer.
const RENAMING_SHIFT: u32 = 40;

/// Encodes a trailer. The low 32 bits are the marks, the next 8 bits are the faults, and the rest is the renaming's number plus one, or
/// 0 without a renaming. Returns `None` if that number is too large.
pub(super) fn trailer(kind: TransitionLabel, renaming: Option<usize>) -> Option<u64> {
    let renaming = renaming
        .map_or(0, |it| it as u64 + 1)
        .checked_mul(1 << RENAMING_SHIFT)?;
    Some(u64::from(kind.marks) | u64::from(kind.faults) << u32::BITS | renaming)
}

#[inline]
#[allow(clippy::cast_possible_truncation, reason = "it reverses `trailer`")]
fn from_trailer(trailer: u64) -> (TransitionLabel, Option<usize>) {
    let kind = TransitionLabel {
        faults: (trailer >> u32::BITS) as u8,
        marks: trailer as u32,
    };
    (kind, ((trailer >> RENAMING_SHIFT) as usize).checked_sub(1))
}

impl Successors {
    /// Adds the bundle's transitions in the states of `self.enabled`.
    #[inline]
    pub(super) fn fire_cached(
        &mut self,
        bundle: &Bundle,
        states: &Columns,
        keeps: &impl Fn(u8, TransitionLabel) -> bool,
        out: &mut Transitions,
    ) {
        self.find_moves(bundle, states, out);
        // The usual lengths are constants for the optimiser.
        match out.words {
            1 => self.apply(&states.words[..1], keeps, out),
            2 => self.apply(&states.words[..2], keeps, out),
            3 => self.apply(&states.words[..3], keeps, out),
            4 => self.apply(&states.words[..4], keeps, out),
            _ => self.apply(&states.words, keeps, out),
        }
        for (number, renaming) in self.renamed.drain(..) {
            let table = self.lookups.learner.renamings.table(renaming);
            let target = &mut out.targets[number * out.words..][..out.words];
            self.plan.ranked.translate(&bundle.outside, table, target);
        }
    }

    /// Adds the transitions of the lists that were found, and notes which need renaming.
    #[inline(always)]
    fn apply(
        &mut self,
        sources: &[Column<u64>],
        keeps: &impl Fn(u8, TransitionLabel) -> bool,
        out: &mut Transitions,
    ) {
        let (lists, words) = (self.lookups.cache.lists(), sources.len());
        for (&source, &start) in self.enabled.iter().zip(&self.starts) {
            // The low half of the header, at `start`, is the number of moves.
            let mut at = start as usize + 1;
            for _ in 0..split(lists[at - 1]).0 {
                let (masks, trailer) = lists[at..at + 2 * words + 1].split_at(2 * words);
                let (kind, renaming) = from_trailer(trailer[0]);
                at += 2 * words + 1;
                if keeps(source, kind) {
                    if let Some(renaming) = renaming {
                        self.renamed.push((out.len(), renaming));
                    }
                    let word = |it: usize| {
                        sources[it][usize::from(source)] & masks[2 * it] ^ masks[2 * it + 1]
                    };
                    out.push(source, kind, (0..words).map(word));
                }
            }
        }
    }

    /// Narrows `self.enabled` to the states with moves, and finds their lists. It counts the self-loops that it skips.
    fn find_moves(&mut self, bundle: &Bundle, states: &Columns, out: &mut Transitions) {
        let Successors {
            plan,
            lookups,
            enabled,
            starts,
            skips_self_loops,
            ..
        } = self;
        lookups.find(&bundle.lookup, states, enabled, starts, &|learner, list| {
            let renames = learner.moves(bundle, bundle.may_rename, list)?;
            if renames == Some(true) && bundle.may_rename {
                *list = vec![RENAMES];
            }
            Ok(renames.is_some())
        });
        let (lists, skipped, mut kept) = (lookups.lists(), &mut *out.skipped, 0);
        let skipped_flag = if *skips_self_loops {
            ONLY_SELF_LOOPS
        } else {
            0
        };
        enabled.retain(|position, index| {
            let start = starts[position];
            let header = lists[start as usize];
            let is_skipped = header & skipped_flag != 0;
            skipped[usize::from(index)] += select_unpredictable(is_skipped, split(header).0, 0);
            let has_moves = (start > ZERO_LIST) & !is_skipped;
            starts[kept % BATCH] = start;
            kept += usize::from(has_moves);
            has_moves
        });
        if bundle.may_rename
            && starts[..kept]
                .iter()
                .any(|it| lists[*it as usize] == RENAMES)
        {
            let mut positions = Selection::first(enabled.len());
            positions.retain(|position, _| lists[starts[position] as usize] == RENAMES);
            let (mut indices, mut found) = ([0; BATCH], [0; BATCH]);
            for (index, position) in indices.iter_mut().zip(&*positions) {
                *index = enabled[usize::from(*position)];
            }
            lookups.find_renaming(
                plan,
                bundle,
                states,
                &indices[..positions.len()],
                &mut found,
            );
            for (position, start) in positions.iter().zip(found) {
                starts[usize::from(*position)] = start;
            }
        }
    }
}
