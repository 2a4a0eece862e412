//! Computes the *tick*, which is the transition that advances time, for a batch of states.
//!
//! The tick is blocked in a state while an *urgency condition* holds, which means that something must happen before time can pass. A
//! condition *recurs* if it can hold again without a tick in between. The effect of the tick consists of independent parts, each of
//! which is cached as the bits that it *flips* in the packed state. The urgency conditions are cached too. A lookup gives the *start*
//! of a cached list of words, and a start of at most `ZERO_LIST` is a list of zeros.

use fencepost_semantics::next_state::TransitionLabel;

use super::Successors;
use crate::parallel::columns::{BATCH, Columns, Selection};
use crate::parallel::pack::{Field, sort_fields};
use crate::parallel::plan::Urgency;
use crate::parallel::shared_lists::ZERO_LIST;
use crate::parallel::transitions::Transitions;

impl Successors {
    /// Keeps the selected states in which a recurring urgency condition holds.
    pub(in crate::parallel) fn retain_urgent(
        &mut self,
        states: &Columns,
        selection: &mut Selection,
    ) {
        self.lookups.begin();
        self.enabled.clone_from(selection);
        self.remove_urgent(|it| it.recurs, states);
        let mut is_due = [true; BATCH];
        self.enabled
            .iter()
            .for_each(|it| is_due[usize::from(*it)] = false);
        selection.retain(|_, index| is_due[usize::from(index)]);
    }

    /// Removes from `self.enabled` the states in which an urgency condition holds. Only the conditions that `counts` accepts are
    /// tested.
    fn remove_urgent(&mut self, counts: fn(&Urgency) -> bool, states: &Columns) {
        let Successors {
            plan,
            lookups,
            enabled,
            starts,
            ..
        } = self;
        for guard in plan.urgency_guards.iter().filter(|it| counts(it)) {
            if enabled.is_empty() {
                break;
            }
            lookups.find(&guard.lookup, states, enabled, starts, &|learner, list| {
                let is_due = guard.conditions.iter().any(|it| learner.is_due(*it));
                list.push(is_due.into());
                Ok(true)
            });
            enabled.retain(|position, _| starts[position] <= ZERO_LIST);
        }
    }

    /// Adds the ticks of the selected states.
    #[inline]
    pub(super) fn tick(
        &mut self,
        states: &Columns,
        selection: &[u8],
        keeps: &impl Fn(u8, TransitionLabel) -> bool,
        out: &mut Transitions,
    ) {
        self.enabled
            .select(selection, |it| keeps(it, self.tick_kind));
        self.remove_urgent(|_| true, states);
        if !self.enabled.is_empty() {
            self.tick_enabled(states, out);
        }
    }

    /// Adds the tick of each state in `self.enabled`. Each target begins as a copy of its source without the bits that record
    /// violations.
    fn tick_enabled(&mut self, states: &Columns, out: &mut Transitions) {
        let Successors {
            plan,
            lookups,
            enabled,
            starts,
            ..
        } = self;
        let (first, words) = (out.targets.len(), out.words);
        out.sources.extend_from_slice(enabled);
        out.kinds.resize(out.sources.len(), self.tick_kind);
        out.targets.resize(out.len() * words, 0);
        let targets = &mut out.targets[first..];
        for (word, (column, violated)) in states.words.iter().zip(&plan.violated).enumerate() {
            for (target, source) in targets.chunks_exact_mut(words).zip(enabled.iter()) {
                target[word] = column[usize::from(*source)] & !violated;
            }
        }
        for tick in &plan.ticks {
            lookups.find(&tick.lookup, states, enabled, starts, &|learner, list| {
                learner.flips(tick, list).map(|()| true)
            });
            for (at, word) in tick.words.iter().enumerate() {
                let flips = &lookups.lists()[at..];
                for (target, start) in targets.chunks_exact_mut(words).zip(&*starts) {
                    target[*word] ^= flips[*start as usize];
                }
            }
        }
        if plan.timed_lists.is_empty() && plan.timed_ranks.is_empty() {
            return;
        }
        for (source, target) in enabled.iter().zip(targets.chunks_exact_mut(words)) {
            plan.timed_lists
                .iter()
                .for_each(|list| sort_fields(list, target));
            // The source is normalised, so the target is too unless a counter or id changed.
            let changed = |it: &Field| it.of(target) != states.field(*it)(*source);
            if plan.timed_ranks.iter().any(changed)
                && let Err(error) = lookups.learner.normalise(target)
            {
                lookups.exceptions.entry(*source).or_insert(Some(error));
            }
        }
    }
}
