//! Handles a miss of the transition cache: fires a bundle's groups and encodes their effects as masks.

use super::Successors;
use crate::parallel::normalise::{Normaliser, Number, Ranks, Renaming};
use crate::parallel::pack::ExpandError;
use crate::parallel::plan::{Bundle, Plan};
use crate::parallel::transition_cache::{Moves, trailer};
use crate::parallel::unpacked::Unpacked;

/// How many transitions of a bundle can be cached.
const MAX_MOVES: usize = u16::MAX as usize;

impl Successors {
    #[cold]
    pub(super) fn learn(
        &mut self,
        plan: &Plan,
        number: u16,
        bundle: &Bundle,
    ) -> Result<Option<Moves>, ExpandError> {
        self.unpack();
        let mut moves = std::mem::take(&mut self.moves);
        moves.clear();
        let mut count = 0;
        for group in &bundle.groups {
            let Some(more) = self.learn_group(plan, (*group).into(), bundle, &mut moves)? else {
                return Ok(None);
            };
            count += more;
        }
        if count > MAX_MOVES {
            return Ok(None);
        }
        let found = self.cache.insert(number, &self.key, count, &moves);
        self.moves = moves;
        Ok(found)
    }

    /// Appends a group's moves and returns their count; `None` if the cache has no room for their renamings.
    fn learn_group(
        &mut self,
        plan: &Plan,
        group: usize,
        bundle: &Bundle,
        moves: &mut Vec<u64>,
    ) -> Result<Option<usize>, ExpandError> {
        if !self.unpacked.is_possible(group) {
            return Ok(Some(0));
        }
        let count = self.unpacked.fire(group)?;
        let words = self.before.len();
        let first = moves.len();
        for number in 0..count {
            let kind = self.unpacked.kind(number);
            let ranks = self.unpacked.take(number, &mut self.packed)?;
            let names = renamings(ranks, &self.names, &self.before, plan);
            let Some(names) = names.map_or(Some(0), |it| self.cache.number_of(it)) else {
                return Ok(None);
            };
            let at = moves.len();
            moves.resize(at + 2 * words, 0);
            moves.push(trailer(kind, names));
            self.record_change(group, bundle, number, &mut moves[at..at + 2 * words])?;
        }
        self.resolve_blind_writes(group, bundle, &mut moves[first..])?;
        Ok(Some(count))
    }

    /// Computes a transition's keep and flip masks, except for slots written without being read.
    fn record_change(
        &mut self,
        group: usize,
        bundle: &Bundle,
        number: usize,
        change: &mut [u64],
    ) -> Result<(), ExpandError> {
        let words = self.before.len();
        let (kept, flipped) = change.split_at_mut(words);
        let known = &self.rules.groups()[group];
        let after = self.unpacked.after(number);
        for field in self.packing.fields() {
            let (word, mask) = (usize::from(field.word), field.mask());
            let slot = usize::from(field.slot);
            let is_seen = bundle.mask[word] & mask != 0;
            let is_written = known.writes.contains(&field.slot);
            let is_violated = self.violated[word] & mask != 0;
            if !is_written && !is_violated && after[slot] != self.unpacked.state[slot] {
                return Err(ExpandError::Group(known.label.clone()));
            }
            if is_seen || is_violated {
                kept[word] |= mask;
                flipped[word] |= (self.packed[word] ^ self.before[word]) & mask;
            } else if !is_written {
                kept[word] |= mask;
            }
        }
        Ok(())
    }

    /// Decides whether write-only slots are kept or overwritten, by firing the group again with
    /// other values in them.
    fn resolve_blind_writes(
        &mut self,
        group: usize,
        bundle: &Bundle,
        moves: &mut [u64],
    ) -> Result<(), ExpandError> {
        let known = &self.rules.groups()[group];
        let is_unseen = |slot: &&u16| {
            self.packing.field(**slot).is_some_and(|field| {
                let bits =
                    bundle.mask[usize::from(field.word)] | self.violated[usize::from(field.word)];
                bits & field.mask() == 0
            })
        };
        let unseen: Vec<u16> = known.writes.iter().filter(is_unseen).copied().collect();
        if unseen.is_empty() || moves.is_empty() {
            return Ok(());
        }
        let words = self.before.len();
        let stride = 2 * words + 1;
        let number_of = |unpacked: &Unpacked, number: usize, slot: u16| {
            unpacked.after(number)[usize::from(slot)]
        };
        let once: Vec<u16> = self.unpacked.state.clone();
        let first: Vec<Vec<u16>> = (0..moves.len() / stride)
            .map(|number| {
                let after = unseen
                    .iter()
                    .map(|slot| number_of(&self.unpacked, number, *slot));
                after.collect()
            })
            .collect();
        self.unpacked.alter(&unseen);
        let count = self.unpacked.fire(group)?;
        let undeclared_access = || ExpandError::Group(known.label.clone());
        if count != first.len() {
            return Err(undeclared_access());
        }
        for (number, step) in moves.chunks_exact_mut(stride).enumerate() {
            let (kept, flipped) = step.split_at_mut(words);
            for (slot, once_after) in unseen.iter().zip(&first[number]) {
                let at = usize::from(*slot);
                let again_after = number_of(&self.unpacked, number, *slot);
                let Some(field) = self.packing.field(*slot) else {
                    continue;
                };
                let word = usize::from(field.word);
                if *once_after == again_after {
                    flipped[word] |= u64::from(again_after) << field.shift;
                } else if *once_after == once[at] && again_after == self.unpacked.state[at] {
                    kept[word] |= field.mask();
                } else {
                    return Err(undeclared_access());
                }
            }
        }
        self.is_unpacked = false;
        self.unpack();
        Ok(())
    }
}

/// The renaming of each class, or `None` if every live value is unchanged.
fn renamings(
    ranks: &Ranks,
    known: &Normaliser,
    before: &[u64],
    plan: &Plan,
) -> Option<Vec<Renaming>> {
    let names: Vec<_> = ranks
        .iter()
        .enumerate()
        .map(|(class, numbers)| Renaming::among(numbers, known.lowest(class)))
        .collect();
    let numbers = plan.strong_fields.iter();
    let mut numbers = numbers.filter_map(|named| named.coding.number(named.field.of(before)));
    let stays = numbers
        .all(|Number { class, number }| names[usize::from(class)].get(number) == Some(number));
    (!stays).then_some(names)
}
