//! Decides the liveness properties in a round, which is one search of the zone engine.
//!
//! A *lasso* is a counterexample to liveness: a path, the *stem*, followed by a cycle that repeats forever. The search includes
//! some impossible executions, so a cycle that it finds is only a *candidate* until a lasso is built from it. A *probe* looks for
//! lassos before the search is complete. The *reductions* are symmetry and the merging of wake-ups with steps, and to *lift* a
//! candidate is to translate it to the automaton without reductions. An *incidental* property is monitored during a search for
//! safety, but does not steer that search.

use std::ops::ControlFlow::{self, Break, Continue};

use fencepost_semantics::property::CheckId;

use super::Round;
use crate::counterexample::Counterexample;
use crate::findings::{Findings, Undecided};
use crate::zones::{Answer, lifting, liveness, rates};

impl Round<'_> {
    /// Decides the liveness properties on the complete over-approximation. Returns `false` if a property needs a round with fewer
    /// reductions.
    pub(super) fn decide_liveness(&mut self) -> bool {
        for property in self.asked.iter().filter(|it| it.is_liveness()) {
            let answer = liveness::decide(&mut self.automaton, property, &self.reach, &self.facts);
            match self.lifted(property, answer) {
                Answer::Found(lasso, is_cheapest) => {
                    self.record_lasso(property, lasso, is_cheapest);
                }
                Answer::Undecided if self.automaton.is_reduced() => return false,
                Answer::Undecided => {
                    let cause = self.unconfirmed(Undecided::Unconfirmed);
                    self.findings.undecided.insert(property, cause);
                }
                Answer::Impossible => {}
            }
        }
        true
    }

    /// After the last round, decides the incidental properties that need no further search.
    pub(in crate::zones) fn decide_incidental(&mut self) {
        let monitored = self.automaton.product.asked;
        let incidental = monitored.filter(|it| !self.asked.contains(it));
        let Findings {
            violations,
            undecided,
            ..
        } = &*self.findings;
        let is_answered = self.strategy.needs_one && !violations.is_empty();
        let is_last = self.is_complete && self.findings.open().is_empty() && undecided.is_empty();
        if incidental.is_empty() || !is_last || is_answered {
            return;
        }
        // The search for components needs its memory.
        self.scout = None;
        self.facts.complete(&mut self.automaton);
        let (automaton, reach, facts) = (&mut self.automaton, &self.reach, &self.facts);
        for property in incidental.iter() {
            if liveness::is_excluded(automaton, property, reach, facts) {
                self.findings.unviolated.insert(property);
            } else if reach.zones >= self.strategy.sizes.many_zones
                && let Some(lasso) = lifting::lasso(automaton, property, reach, facts)
            {
                self.findings.violations.insert(property, lasso);
                self.findings.may_be_suboptimal = true;
            } else {
                self.findings.needs_fewer_reductions = reach.zones
                    >= self.strategy.sizes.many_zones
                    && automaton.renames_clients()
                    && automaton.options.merges_wakeups;
            }
        }
    }

    /// Looks for lassos among what has been explored. A round with reductions ends at the second probe whose candidates yield no
    /// lasso, or at the first such probe if candidates cannot be lifted.
    pub(super) fn probe_liveness(&mut self) -> ControlFlow<()> {
        let is_last_try = self.has_candidate || !self.can_lift();
        for property in self.asked.iter().filter(|it| it.is_liveness()) {
            let (automaton, reach, facts) = (&mut self.automaton, &self.reach, &self.facts);
            let answer = liveness::probe(automaton, property, reach, facts, usize::MAX);
            match self.lifted(property, answer) {
                Answer::Found(lasso, _) => {
                    self.record_lasso(property, lasso, false);
                    if self.strategy.needs_one {
                        break;
                    }
                }
                Answer::Undecided if self.automaton.is_reduced() && is_last_try => {
                    self.reduce_less();
                    return Break(());
                }
                Answer::Undecided => self.has_candidate = true,
                Answer::Impossible => {}
            }
        }
        Continue(())
    }

    /// Whether lifting is worth trying. With drift, most cycles need one clock at two rates, and trying them pays only while
    /// wake-ups are merged too.
    fn can_lift(&self) -> bool {
        self.automaton.options.merges_wakeups
            || rates::drifting(self.automaton.program()).is_empty()
    }

    /// Turns a candidate of a reduced automaton into a lasso, if a search without reductions would be large.
    fn lifted(
        &mut self,
        property: CheckId,
        answer: Answer<Counterexample>,
    ) -> Answer<Counterexample> {
        let can_lift = self.can_lift();
        let (automaton, reach, facts) = (&mut self.automaton, &self.reach, &self.facts);
        if matches!(answer, Answer::Undecided)
            && automaton.is_reduced()
            && can_lift
            && reach.zones >= self.strategy.sizes.many_zones
            && let Some(lasso) = lifting::lasso(automaton, property, reach, facts)
        {
            return Answer::Found(lasso, false);
        }
        answer
    }
}
