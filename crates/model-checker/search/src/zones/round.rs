//! One round of the zone engine, with the monitors of the properties that are still open.
//!
//! The zone engine searches models with real durations. A *location* is a state without the ages of its timers, and a *zone* is a set
//! of such ages. A *monitor* is the state that is added to the model to detect the violations of a property.
//!
//! A *round* is one search. It computes an *over-approximation*, which contains every reachable location and possibly more. A
//! violation in it is only a *suspect* until the round has found a real execution, a *witness*, that reaches it. If a round leaves
//! properties open, the next round has fewer monitors or fewer *reductions*. The reductions are symmetry and *merged wake-ups*, which
//! combine the end of a thread's wait with its next step.
//!
//! - A *probe* tries to decide properties before the over-approximation is complete.
//! - The *scout* is a quick, incomplete search that follows all faults at once, and only finds counterexamples.
//! - A *sketch* is the outline of a counterexample, which can be carried over to the same model with other durations.
//! - `Loops` says which busy loops, such as polling, are *accelerated*, so that a thread may stay in them for any time.

mod progress;
mod shortcuts;

use std::collections::{BTreeMap, BTreeSet};
use std::ops::ControlFlow::{self, Break, Continue};
use std::sync::Arc;

use fencepost_semantics::coverage::Coverage;
use fencepost_semantics::interpreter::Product;
use fencepost_semantics::interpreter::timed::Interchangeable;
use fencepost_semantics::property::{CheckId, CheckSet, Property};
use fencepost_semantics::trap;

use super::abstraction::Abstraction;
use super::automaton::Automaton;
use super::components::{Facts, Known};
use super::conditions::Condition;
use super::edge::LocationId;
use super::error::is_error;
use super::guided::Distances;
use super::reach::{Join, Reach};
use super::safety::Goal;
use super::scout::Scout;
use super::strategy::Strategy;
use super::witness::Witness;
use super::{Answer, presentation, rates, shrink};
use crate::counterexample::Counterexample;
use crate::failure::{Cause, Failure};
use crate::findings::{Findings, Rearranged, Undecided};
use crate::hints::{Loops, STATES_PER_ZONE, Sketch};

/// Up to this many faults, the over-approximation adds one fault at a time, which gives each location a lower bound on its faults.
/// After that, it follows all remaining faults together.
const COUNTED_FAULTS: u32 = 6;

pub(super) struct Round<'a> {
    pub(super) automaton: Automaton,
    /// The properties to decide. The automaton may also have the monitors of incidental properties, which do not steer the search.
    asked: CheckSet,
    /// The over-approximation.
    pub(super) reach: Reach,
    /// Whether the over-approximation is complete.
    pub(super) is_complete: bool,
    facts: Facts,
    scout: Option<Scout>,
    /// Whether a probe has left a liveness property undecided.
    has_candidate: bool,
    /// For each safety property, the locations of the over-approximation that violate it, cheapest first. The key `None` stands
    /// for model errors.
    suspects: BTreeMap<Option<CheckId>, Vec<LocationId>>,
    strategy: &'a mut Strategy,
    findings: &'a mut Findings,
}

/// The code that the searches of an automaton have executed, and the properties whose subject (the event that a violation needs) they
/// have not seen.
pub(super) fn observations(automaton: &Automaton, symmetric: &Interchangeable) -> Findings {
    let subjects = automaton.product.monitors().subjects();
    Findings {
        coverage: Some(Coverage::of(automaton.program(), &automaton.coverage)),
        without_subject: subjects.absent(&symmetric.clients),
        ..Findings::default()
    }
}

impl<'a> Round<'a> {
    pub(super) fn new(
        product: Product,
        strategy: &'a mut Strategy,
        findings: &'a mut Findings,
    ) -> Self {
        let asked = findings.open();
        let mut liveness = asked.iter().filter(|it| it.is_liveness());
        // Clients can be renamed only if each liveness property has conditions that do not name a client.
        if liveness.any(|it| Condition::symmetric(&product, it).is_none()) {
            strategy.symmetric.clients.clear();
        }
        let (symmetric, earlier) = (&strategy.symmetric, strategy.automata.as_ref());
        let automaton = Automaton::of_round(product, symmetric, strategy.merges_wakeups, earlier);
        Round {
            automaton,
            asked,
            reach: Reach::new(Abstraction::new(Loops::WithoutFaults), Join::Hull),
            is_complete: false,
            facts: Facts::default(),
            scout: None,
            has_candidate: false,
            suspects: BTreeMap::new(),
            strategy,
            findings,
        }
    }

    /// Runs the round. The properties that it leaves open need another round.
    pub(super) fn run(&mut self) -> Result<(), Failure> {
        self.reach = Reach::from_initial(
            &mut self.automaton,
            self.reach.abstraction.clone(),
            Join::Hull,
        );
        self.reach.revisits_last = self.strategy.revisits_last;
        if self.approximate()?.is_break() {
            // A search without properties is only for its coverage.
            if self.findings.asked.is_empty() {
                self.record_coverage(observations(&self.automaton, &self.strategy.symmetric));
            }
            return Ok(());
        }
        self.is_complete = true;
        if !self.decide()? {
            self.reduce_less();
            return Ok(());
        }
        self.record_coverage(observations(&self.automaton, &self.strategy.symmetric));
        self.findings.complete(CheckSet::EMPTY);
        Ok(())
    }

    /// Prepares another round, after the reductions have left a property undecided. It gives up one reduction at a time.
    fn reduce_less(&mut self) {
        let has_liveness = self.asked.iter().any(CheckId::is_liveness);
        let strategy = &mut *self.strategy;
        if has_liveness && strategy.merges_wakeups && self.automaton.symmetry.is_some() {
            strategy.drop_one_reduction();
        } else if !has_liveness && strategy.merges_wakeups {
            (strategy.merges_wakeups, self.findings.separates_wakeups) = (false, true);
        } else {
            (strategy.symmetric, strategy.merges_wakeups) = (Interchangeable::default(), false);
        }
    }

    fn record_coverage(&mut self, observed: Findings) {
        self.findings.coverage = observed.coverage;
        self.findings.without_subject = observed.without_subject;
    }

    /// The properties of this round that have a counterexample.
    fn violated(&self) -> CheckSet {
        let asked = self.asked.iter();
        asked
            .filter(|it| self.findings.violations.contains_key(it))
            .collect()
    }

    /// The zones of all rounds so far.
    fn zones(&self) -> usize {
        self.findings.statistics.states + self.reach.zones
    }

    pub(super) fn zones_left(&self) -> usize {
        let enough = self.strategy.enough_zones;
        enough.map_or(usize::MAX, |enough| enough.saturating_sub(self.zones()))
    }

    fn is_large(&self) -> bool {
        self.reach.zones >= self.strategy.sizes.many_zones || self.strategy.expects_large
    }

    /// Tries to decide properties before the over-approximation is complete, which may end the round. `faults` is the number of
    /// faults that the over-approximation has reached.
    fn probe(&mut self, faults: u32) -> Result<ControlFlow<()>, Failure> {
        let loops = self.reach.abstraction.loops;
        if let Some(sketch) = self.strategy.sketch.take()
            && self.asked.contains(sketch.property)
            && let Some(witness) = sketch.witness(&self.automaton.product)
        {
            let is_cheapest = witness.faults <= faults;
            self.record_path(sketch.property.into(), witness, is_cheapest);
        }
        for property in Vec::from_iter(self.suspects.keys().copied()) {
            self.decide_safety(property, &|goal, automaton, _| {
                goal.probe(
                    automaton,
                    if goal.faults < faults {
                        Loops::WithoutFaults
                    } else {
                        loops
                    },
                )
            })?;
        }
        let is_answered = self.strategy.needs_one && !self.violated().is_empty();
        if self.is_large() && self.suspects.is_empty() && !is_answered {
            self.look_ahead(faults);
            if self.probe_liveness().is_break() {
                return Ok(Break(()));
            }
        }
        let (asked, violated) = (self.asked, self.violated());
        // Whether a client believes that it holds the lock mostly follows from its threads' positions. So a new round without the
        // monitor of `belief-overlap` would not be smaller, and that violation alone does not end the round.
        let ends_round = |it| {
            it != Property::BeliefOverlap.into() || violated == asked || self.strategy.needs_one
        };
        if violated.iter().any(ends_round) {
            return Ok(Break(()));
        }
        let open = asked
            .iter()
            .filter(|it| !it.is_liveness() && !violated.contains(*it));
        let safety: CheckSet = open.collect();
        // Without any suspect, try to prove safety on a version of the program with more behaviour but fewer locations.
        if !(self.suspects.is_empty() && self.prove_relaxed(safety, faults)) {
            return Ok(Continue(()));
        }
        let liveness = asked.iter().filter(|it| it.is_liveness());
        self.findings.complete(liveness.collect());
        Ok(Break(()))
    }

    /// Gives the scout a share of the work, and another share after each success. No violation that is still to be found has fewer
    /// faults than `faults`.
    fn look_ahead(&mut self, faults: u32) {
        let mut steps = self.reach.zones.max(self.strategy.sizes.many_zones);
        loop {
            let open = Vec::from_iter(self.findings.open().iter().filter(|it| !it.is_liveness()));
            if open.is_empty() {
                return;
            }
            let scout = self
                .scout
                .get_or_insert_with(|| Scout::new(&mut self.automaton));
            scout.advance(&mut self.automaton, steps);
            let found = open
                .into_iter()
                .filter_map(|it| Some((it, scout.refute(&mut self.automaton, it)?)));
            let found = Vec::from_iter(found);
            let is_done = found.is_empty() || self.strategy.needs_one;
            // A violation of any other property than `belief-overlap` ends the round, and the next round is smaller. So the scout
            // then gets fewer steps.
            steps = if found
                .iter()
                .all(|it| it.0 == Property::BeliefOverlap.into())
            {
                2 * steps
            } else {
                steps / 4
            };
            for (property, witness) in found {
                let is_cheapest = witness.faults <= faults;
                self.record_path(property, witness, is_cheapest);
            }
            if is_done {
                return;
            }
        }
    }

    /// Computes the over-approximation. A large over-approximation stops as soon as some properties are decided, because it is
    /// smaller without their monitors. It also stops if storing only the order of counters turns out to be inexact.
    fn approximate(&mut self) -> Result<ControlFlow<()>, Failure> {
        let first_probe = self.strategy.sizes.first_zone_probe();
        let mut next_probe = first_probe;
        for faults in 0..=COUNTED_FAULTS + 1 {
            let loops = if faults > COUNTED_FAULTS {
                Loops::All
            } else {
                Loops::WithoutFaults
            };
            self.reach.abstraction = Abstraction::new(loops);
            self.reach.prefers_few_timers = faults > 0;
            let mut changed = BTreeSet::new();
            while let Some(at) = self.reach.next(&mut self.automaton, &|_, edge| {
                edge.faults == 0 || loops == Loops::All
            }) {
                changed.insert(at);
                let suspected = self.suspects.len();
                self.examine(at, faults);
                // A property has got its first suspect, so the next probe comes after another eighth of the zones at the latest.
                if self.suspects.len() > suspected {
                    next_probe = next_probe.min(self.reach.zones * 9 / 8).max(first_probe);
                }
                if self.automaton.inexact_ranks.is_some()
                    || crate::cancel::is_pending()
                    || self.zones_left() == 0
                {
                    return Ok(Break(()));
                }
                if self.reach.zones >= next_probe {
                    if self.probe(faults)?.is_break() {
                        return Ok(Break(()));
                    }
                    next_probe = 2 * self.reach.zones;
                }
            }
            // Nothing more can be reached without a further fault. Follow one fault from each zone that was explored at this count.
            let zones = changed
                .iter()
                .filter(|_| loops != Loops::All)
                .flat_map(|at| self.reach.parts_at(*at).map(|part| (*at, part)));
            let copies = zones.map(|(at, part)| {
                self.automaton.note_growth();
                (at, part.clone())
            });
            for (at, part) in copies.collect::<Vec<_>>() {
                self.reach
                    .expand(&mut self.automaton, at, &part, &|_, edge| edge.faults > 0);
            }
        }
        Ok(Continue(()))
    }

    /// Decides the properties that the complete over-approximation does not prove. Returns false if a property needs a round with
    /// fewer reductions.
    fn decide(&mut self) -> Result<bool, Failure> {
        let asked = self.asked;
        for property in Vec::from_iter(self.suspects.keys().copied()) {
            if !self.decide_safety(property, &|goal, automaton, reach| {
                goal.decide(automaton, reach)
            })? {
                if self.automaton.is_reduced() {
                    return Ok(false);
                }
                let affected = asked
                    .iter()
                    .filter(|it| property.is_none_or(|own| own == *it));
                let cause = self.unconfirmed(Undecided::NoTimes);
                let affected = affected.map(|it| (it, cause));
                self.findings.undecided.extend(affected);
            }
        }
        Ok(self.decide_liveness())
    }

    /// The reason why a possible violation does not have a counterexample. `otherwise` is the reason if no clock drifts or jumps.
    fn unconfirmed(&self, otherwise: Undecided) -> Undecided {
        let program = self.automaton.program();
        if rates::drifting(program).is_empty() && program.adversary.clocks.jumps.is_empty() {
            otherwise
        } else {
            Undecided::UnlistedRates
        }
    }

    /// Records the facts and violations of a location, the first time that it is reached.
    fn examine(&mut self, at: LocationId, faults: u32) {
        if self.facts.get(at).is_some() {
            return;
        }
        let facts = if self.asked.iter().any(CheckId::is_liveness) {
            self.automaton.facts(at)
        } else {
            0
        };
        self.facts.insert(at, Known { facts, faults });
        let violated = self.automaton.violated(at);
        for property in violated
            .iter()
            .filter(|it| !self.findings.violations.contains_key(it))
            .map(Some)
            .chain(is_error(&self.automaton, at).then_some(None))
        {
            self.suspects.entry(property).or_default().push(at);
        }
    }

    /// Looks for an execution that reaches a property's suspects, and returns whether the property is decided.
    fn decide_safety(
        &mut self,
        property: Option<CheckId>,
        search: &dyn Fn(&Goal<'_>, &mut Automaton, &mut Reach) -> Answer<Witness>,
    ) -> Result<bool, Failure> {
        if self.strategy.needs_one && !self.is_complete && !self.violated().is_empty() {
            return Ok(false);
        }
        let suspects = &self.suspects[&property];
        let goal = Goal {
            contains: &|automaton, at| {
                property.map_or_else(
                    || is_error(automaton, at),
                    |it| automaton.violated(at).contains(it),
                )
            },
            distances: Distances::to(&self.automaton, self.reach.taken(), suspects),
            faults: self.facts[suspects[0]].faults,
        };
        match (
            search(&goal, &mut self.automaton, &mut self.reach),
            property,
        ) {
            (Answer::Found(witness, is_cheapest), Some(property)) => {
                self.record_path(property, witness, is_cheapest);
                Ok(true)
            }
            (Answer::Found(Witness { choices, error, .. }, _), None) => {
                let message = error.map_or(trap::MESSAGE.into(), |it| it.message);
                Err(Failure {
                    choices,
                    ..Failure::new(Cause::Model, message)
                })
            }
            (Answer::Impossible, _) => Ok(true),
            (Answer::Undecided, _) => Ok(false),
        }
    }

    /// Shrinks the witness of a safety property, makes it readable, and records it. `is_cheapest` says that it has the fewest faults.
    fn record_path(&mut self, property: CheckId, found: Witness, is_cheapest: bool) {
        let faults = found.faults;
        let is_goal = |automaton: &Automaton, at| automaton.violated(at).contains(property);
        let mut witness = shrink::improve(&self.automaton.product, found, &is_goal);
        let shown = presentation::finite(&self.automaton.product, &witness, &is_goal);
        let is_cheapest = is_cheapest && witness.faults <= faults;
        let sketch = Sketch::of(
            &mut witness,
            property,
            &self.automaton.product,
            self.is_large(),
        );
        self.findings.sketches.extend(sketch.map(Arc::new));
        self.record(property, witness.into(), shown, is_cheapest);
    }

    fn record_lasso(&mut self, property: CheckId, found: Counterexample, is_cheapest: bool) {
        let shown = presentation::lasso(&self.automaton.product, &found);
        self.record(property, found, shown, is_cheapest);
    }

    fn record(
        &mut self,
        property: CheckId,
        found: Counterexample,
        shown: Option<Counterexample>,
        is_cheapest: bool,
    ) {
        let counterexample = shown.unwrap_or_else(|| found.clone());
        let shown = counterexample.clone();
        self.findings.rearranged.push(Rearranged {
            property,
            found,
            shown,
        });
        if let Some(observer) = &self.strategy.observer {
            (observer.notify)(
                &self.automaton.product.world.program,
                property,
                &counterexample,
            );
        }
        let demand = self.strategy.demand;
        // This violation answers the check, so the other properties get only a limited number of further zones.
        if demand.decisive.contains(property) {
            let enough = self.zones() + demand.states_after_failure / STATES_PER_ZONE;
            self.strategy.enough_zones.get_or_insert(enough);
        }
        self.suspects.remove(&Some(property));
        self.findings.violations.insert(property, counterexample);
        self.findings.may_be_suboptimal |= !is_cheapest;
    }
}
