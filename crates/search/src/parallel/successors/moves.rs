//! Fires a bundle in a batch of states, from its cached *moves*.
//!
//! A move describes only what a transition changes: a keep mask and a flip mask for each word, then a trailer with the
//! label and the renaming. A bundle's list in the cache is the number of moves, then the moves.

use fencepost_semantics::next_state::TransitionLabel;

use super::Successors;
use crate::parallel::columns::{BATCH, Columns, Selection};
use crate::parallel::plan::{Bundle, Conjunct};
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
    #[inline]
    pub(super) fn select_enabled(&mut self, bundle: &Bundle, states: &Columns, selection: &[u8]) {
        let test = |&Conjunct {
                        word,
                        mask,
                        bits,
                        is_equal,
                    }| {
            let column = &states.words[word];
            move |index: u8| (column[usize::from(index)] & mask == bits) == is_equal
        };
        let mut tests = bundle.needs.iter().map(test);
        match tests.next() {
            Some(test) => self.enabled.select(selection, test),
            None => self.enabled.select(selection, |_| true),
        }
        tests.for_each(|test| self.enabled.retain(|_, index| test(index)));
    }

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
        for (source, start) in self.enabled.iter().zip(&self.starts) {
            let (count, moves) = (lists[*start as usize], &lists[*start as usize + 1..]);
            for number in 0..usize::try_from(count).unwrap_or(0) {
                let step = &moves[number * stride..][..stride];
                let (kind, renaming) = from_trailer(step[stride - 1]);
                if !keeps(*source, kind) {
                    continue;
                }
                let first = out.targets.len();
                let words = states.words.iter().zip(step.as_chunks().0);
                let target = words
                    .map(|(column, [kept, flipped])| column[usize::from(*source)] & kept ^ flipped);
                out.push(*source, kind, target);
                if let Some(renaming) = renaming {
                    let table = self.lookups.learner.renamings.table(renaming);
                    self.plan
                        .ranked
                        .translate(&bundle.outside, table, &mut out.targets[first..]);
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
            let renames = learner.moves(bundle, list)?;
            if renames == Some(true) && bundle.outside.iter().any(|it| it.keeps) {
                *list = vec![RENAMES];
            }
            Ok(renames.is_some())
        });
        let (lists, mut kept, mut renames) = (lookups.lists(), 0, false);
        enabled.retain(|position, _| {
            let start = starts[position];
            let count = lists[start as usize];
            starts[kept % BATCH] = start;
            kept += usize::from(count != 0);
            renames |= count == RENAMES;
            count != 0
        });
        if renames {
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
