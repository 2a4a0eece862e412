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
    pub(super) fn fire(
        &mut self,
        bundle: &Bundle,
        states: &Columns,
        keeps: &impl Fn(u8, TransitionLabel) -> bool,
        out: &mut Transitions,
    ) {
        self.find_moves(bundle, states);
        let (lists, stride) = (self.lookups.cache.lists(), 2 * out.words + 1);
        let (first, moves) = (out.len(), &mut self.moves);
        moves.clear();
        for (source, start) in self.enabled.iter().zip(&self.starts) {
            let start = *start as usize;
            for number in 0..usize::try_from(lists[start]).unwrap_or(0) {
                let at = start + 1 + number * stride;
                if keeps(*source, from_trailer(lists[at + stride - 1]).0) {
                    moves.push((*source, at));
                }
            }
        }
        let trailers = moves
            .iter()
            .map(|(_, at)| from_trailer(lists[at + stride - 1]));
        out.sources.extend(moves.iter().map(|it| it.0));
        out.kinds.extend(trailers.clone().map(|it| it.0));
        out.targets.resize(out.len() * out.words, 0);
        let targets = &mut out.targets[first * out.words..];
        // The usual lengths are constants for the optimiser.
        match out.words {
            1 => apply(&states.words[..1], lists, moves, targets),
            2 => apply(&states.words[..2], lists, moves, targets),
            3 => apply(&states.words[..3], lists, moves, targets),
            _ => apply(&states.words, lists, moves, targets),
        }
        for (target, (_, renaming)) in targets.chunks_exact_mut(out.words).zip(trailers) {
            if let Some(renaming) = renaming {
                let table = self.lookups.learner.renamings.table(renaming);
                self.plan.ranked.translate(&bundle.outside, table, target);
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
            let renames = learner.moves(bundle, list)?;
            if renames == Some(true) && bundle.outside.iter().any(|it| it.keeps) {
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
        if starts[..kept]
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

/// Writes the targets of moves, each given by its source and its position in `lists`.
#[inline(always)]
fn apply(sources: &[Column<u64>], lists: &[u64], moves: &[(u8, usize)], targets: &mut [u64]) {
    let words = sources.len();
    for (target, (source, at)) in targets.chunks_exact_mut(words).zip(moves) {
        let masks = lists[*at..][..2 * words].as_chunks().0;
        for ((target, column), [kept, flipped]) in target.iter_mut().zip(sources).zip(masks) {
            *target = column[usize::from(*source)] & kept ^ flipped;
        }
    }
}
