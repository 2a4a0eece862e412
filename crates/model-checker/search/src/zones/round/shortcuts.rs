//! The relaxations that a round tries, to prove safety in fewer zones.
//!
//! A *round* is one search of the zone engine, and its size is counted in *zones*, which are sets of timer values. A *relaxation*
//! is a version of the program with more behaviour but usually fewer states, so a proof of its safety also holds for the program.
//! `Untimed` is the *slice*, the program without its timing, and `Unpaced` lets threads run at any pace. A *turn* limits how far a
//! relaxation is searched before it is suspended. A network is *instant* if its messages take no time. *Incidental* properties are
//! liveness properties that the round monitors on the side.

use std::sync::Arc;

use fencepost_semantics::interpreter::cutoff::Cutoff;
use fencepost_semantics::property::CheckSet;

use super::{Round, observations};
use crate::exercise::exercises;
use crate::slice::Slice;
use crate::turn::{Size, Turn};
use crate::zones::relaxed::{Relaxation, Relaxed};

impl Round<'_> {
    /// Tries the relaxations that promise a smaller search. One that succeeds replaces the round's own search.
    pub(super) fn prove_relaxed(&mut self, safety: CheckSet, faults: u32) -> bool {
        let program = &self.automaton.product.world.program;
        // A user's own properties are excluded, because they can read timers, and can test both that a client believes that it
        // holds the lock and that it does not.
        if safety.is_empty() || program.properties.selected.is_some() {
            return false;
        }
        let has_failed = !self.findings.violations.is_empty();
        // If pauses can violate a property, the first pause usually does. After one violation, this round is likely to find more.
        let is_settled = self.violated().is_empty() && (has_failed || faults > 1);
        let mut pauses = program.adversary.pauses.iter();
        // Pauses without a limit on their number or length already let a thread run at any pace.
        let is_pace_free = pauses.any(|rule| rule.count.is_none() && rule.length.is_none());
        // Progress needs the timed automaton anyway, so a large relaxation would only add to it.
        let has_incidental = self.automaton.product.asked != self.asked;
        // The round's own search prefers few timers, which lengthens its frontier.
        let against_own = Turn::against(Size {
            states: self.zones(),
            frontier: self.reach.size().frontier / 3,
        });
        let is_instant = program.network.is_instant();
        let untimed = if is_instant && (is_pace_free || !has_incidental) {
            Some(Turn::of(usize::MAX))
        } else if has_incidental {
            is_instant.then_some(Turn::of(2 * self.strategy.sizes.many_zones))
        } else if is_settled && has_failed && !is_pace_free && !self.fills_links() {
            Some(against_own.at_least(2 * self.strategy.sizes.many_zones))
        } else {
            // With message delays, the slice is often larger than an automaton whose timing works.
            self.is_large().then_some(against_own)
        };
        // With bounded pauses, the automaton with merged wake-ups is smaller than this relaxation.
        let unpaced = (is_pace_free && is_settled).then_some(Turn::of(usize::MAX));
        untimed.is_some_and(|turn| self.prove_with(Relaxation::Untimed, safety, turn))
            || unpaced.is_some_and(|turn| self.prove_with(Relaxation::Unpaced, safety, turn))
    }

    /// Whether this round or an earlier round has left out executions with too many messages in flight.
    fn fills_links(&self) -> bool {
        let cutoffs = &self.automaton.product.cutoffs;
        self.strategy.fills_links || cutoffs.contains(Cutoff::InFlightBound)
    }

    fn prove_with(&mut self, relaxation: Relaxation, safety: CheckSet, turn: Turn) -> bool {
        let failures = self.strategy.failures.get(&relaxation);
        if failures.is_some_and(|failed| failed.iter().any(|id| safety.contains(id))) {
            return false;
        }
        let suspended = self.strategy.suspended.remove(&relaxation);
        let suspended = suspended.filter(|search| search.automaton.product.asked == safety);
        let Some(mut search) = suspended.or_else(|| self.begin(relaxation, safety)) else {
            return false;
        };
        let turn = turn.at_most(self.zones_left().min(self.strategy.relaxed_zones));
        let expected = self.fills_links().then_some(Cutoff::InFlightBound);
        let result = search.advance(turn, expected.as_slice());
        match result {
            Ok(true) if self.adopt_coverage(relaxation, &search) => {
                self.findings.statistics.states += self.reach.zones;
                self.findings.statistics.transitions += self.reach.taken().count();
                (self.automaton, self.reach) = (search.automaton, search.reach);
                return true;
            }
            Ok(_) => _ = self.strategy.suspended.insert(relaxation, search),
            Err(failed) => {
                let failures = self.strategy.failures.entry(relaxation).or_default();
                *failures = failures.union(failed);
            }
        }
        false
    }

    /// Starts the search of a relaxation. Returns `None` if the relaxation cannot prove all these properties.
    fn begin(&self, relaxation: Relaxation, safety: CheckSet) -> Option<Relaxed> {
        let program = match relaxation {
            Relaxation::Untimed => {
                let slice = self.slice()?;
                let can_prove = safety.iter().all(|id| slice.can_prove.contains(id));
                can_prove.then(|| Arc::clone(&slice.program))?
            }
            Relaxation::Unpaced => Arc::new(self.automaton.program().at_any_pace()),
        };
        Some(Relaxed::new(&program, safety, &self.strategy.symmetric))
    }

    fn slice(&self) -> Option<&Slice> {
        let make = || Slice::of(self.automaton.program(), self.findings.asked);
        self.strategy.slice.get_or_init(make).as_ref()
    }

    /// Records the coverage of a complete relaxation. Returns false instead if it is the slice, and the round's own search
    /// has yet to exercise its proofs.
    fn adopt_coverage(&mut self, relaxation: Relaxation, search: &Relaxed) -> bool {
        let mut wider = observations(&search.automaton, &self.strategy.symmetric);
        let proved = (search.automaton.product.asked).filter(|id| wider.vacuity(id).is_none());
        if relaxation == Relaxation::Untimed
            && let (Some(slice), Some(coverage)) = (self.slice(), &mut wider.coverage)
        {
            slice.translate(coverage);
            let real = observations(&self.automaton, &self.strategy.symmetric);
            if !exercises(self.automaton.program(), &real, proved, coverage) {
                return false;
            }
        }
        self.record_coverage(wider);
        true
    }
}
