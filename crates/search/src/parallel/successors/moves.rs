//! Fires a bundle in a batch of states, from its cached *moves*.
//!
//! A move describes only what a transition changes: a keep mask and a flip mask for each word, then a trailer with the
//! label and the renaming. A bundle's list in the cache is the number of moves, then the moves.

use fencepost_semantics::next_state::TransitionLabel;

use super::Successors;
use crate::parallel::columns::{BATCH, Column, Columns, Selection};
use crate::parallel::plan::Bundle;
use crate::parallel::shared_lists::ZERO_LIST;
use crate::parallel::transitions::Transitions;

/// Instead of a number of moves: look in [`Bundle::renaming_table`].
const RENAMES: u64 = u64::MAX;

/// Position of the renaming in a trailer.
const RENAMING_SHIFT: u32 = 40;

/// `None` if the renaming's number is too large.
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
        self.find_moves(bundle, states);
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
            let mut at = start as usize + 1;
            for _ in 0..lists[at - 1] {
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

    /// Narrows `self.enabled` to the states with moves, and finds their lists.
    fn find_moves(&mut self, bundle: &Bundle, states: &Columns) {
        let Successors {
            plan,
            lookups,
            enabled,
            starts,
            ..
        } = self;
        lookups.find(&bundle.lookup, states, enabled, starts, &|learner, list| {
            let renames = learner.moves(bundle, bundle.may_rename, list)?;
            if renames == Some(true) && bundle.may_rename {
                *list = vec![RENAMES];
            }
            Ok(renames.is_some())
        });
        let mut kept = 0;
        enabled.retain(|position, _| {
            let start = starts[position];
            starts[kept % BATCH] = start;
            kept += usize::from(start > ZERO_LIST);
            start > ZERO_LIST
        });
        let lists = lookups.lists();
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
