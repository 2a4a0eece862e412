//! One pass of the zone engine, with the monitors of the properties that are still open.

use std::collections::btree_map::Entry;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use fencepost_language::program::Program;
use fencepost_semantics::interpreter::timed::Interchangeable;
use fencepost_semantics::interpreter::{Product, may_stop_time};
use fencepost_semantics::property::{Property, PropertySet};
use fencepost_semantics::trap::{self, Traps};

use super::automaton::{Automaton, INITIAL, LocationId};
use super::components::{Facts, Known};
use super::guided::Distances;
use super::loops::Loops;
use super::reach::{Join, Reach};
use super::relaxed::Relaxation;
use super::safety::Goal;
use super::successor::Abstraction;
use super::witness::Witness;
use super::{Answer, liveness, symmetry, unconfirmed};
use crate::{Cause, Counterexample, Coverage, Failure, Outcome};

/// Up to this many faults, the over-approximation adds one fault at a time, which bounds the cost of each location.
const COUNTED_FAULTS: u32 = 6;

/// Suspects are first probed at this many zones. Later probes follow soon after a property gets its first suspect,
/// and whenever the number has doubled.
const FIRST_PROBE: usize = 1_000;

/// What a pass takes over from the previous one.
pub(super) struct Strategy {
    /// What symmetry reduction may rename.
    alike: Interchangeable,
    /// The properties that each relaxation has failed on.
    failures: BTreeMap<Relaxation, PropertySet>,
}

impl Strategy {
    pub(super) fn new(program: &Arc<Program>) -> Strategy {
        Strategy {
            alike: symmetry::interchangeable(program),
            failures: BTreeMap::new(),
        }
    }
}

pub(super) struct Pass<'a> {
    pub(super) automaton: Automaton,
    /// The over-approximation.
    pub(super) reach: Reach,
    facts: Facts,
    /// Its locations that violate each safety property, cheapest first. `None` stands for model errors.
    suspects: BTreeMap<Option<Property>, Vec<LocationId>>,
    strategy: &'a mut Strategy,
    outcome: &'a mut Outcome,
}

impl<'a> Pass<'a> {
    pub(super) fn new(
        product: Product,
        strategy: &'a mut Strategy,
        outcome: &'a mut Outcome,
    ) -> Self {
        Pass {
            automaton: Automaton::new(product, &strategy.alike),
            reach: Reach::new(Abstraction::new(Loops::WithoutFaults), Join::Hull),
            facts: Facts::new(),
            suspects: BTreeMap::new(),
            strategy,
            outcome,
        }
    }

    /// Returns the properties that it has finished with. The others need another pass.
    pub(super) fn run(&mut self) -> Result<PropertySet, Failure> {
        let initial = self.reach.abstraction.initial(&mut self.automaton, 0);
        self.reach.add(&self.automaton, INITIAL, initial);
        if let Some(decided) = self.approximate()? {
            return Ok(decided);
        }
        if !self.decide()? {
            self.strategy.alike = Interchangeable::default();
            return Ok(self.violated());
        }
        self.outcome.coverage = Some(Coverage::of(
            self.automaton.program(),
            &self.automaton.coverage,
        ));
        Ok(self.automaton.product.asked)
    }

    /// The properties of this pass that have a counterexample.
    fn violated(&self) -> PropertySet {
        let asked = self.automaton.product.asked.iter();
        asked
            .filter(|it| self.outcome.violations.contains_key(it))
            .collect()
    }

    /// Tries to decide properties before the over-approximation is complete. Returns them if that ends the pass.
    fn probe(&mut self, faults: u32) -> Result<Option<PropertySet>, Failure> {
        let loops = self.reach.abstraction.loops;
        for property in Vec::from_iter(self.suspects.keys().copied()) {
            self.decide_safety(property, &|goal, automaton| {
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
        let (asked, violated) = (self.automaton.product.asked, self.violated());
        // Beliefs mostly follow from the threads' positions, so a new pass without them would be no smaller.
        let ends_pass = |it| it != Property::BeliefOverlap || violated == asked;
        if violated.iter().any(ends_pass) {
            return Ok(Some(violated));
        }
        let open = asked
            .iter()
            .filter(|it| !it.is_about_loops() && !violated.contains(*it));
        let safety: PropertySet = open.collect();
        let is_proved = self.suspects.is_empty() && self.prove_relaxed(safety, faults);
        Ok(is_proved.then(|| safety.union(violated)))
    }

    /// Tries the relaxations that promise a smaller search. One that succeeds replaces the pass's own search.
    fn prove_relaxed(&mut self, safety: PropertySet, faults: u32) -> bool {
        let program = self.automaton.product.world.program.clone();
        let has_failed = !self.outcome.violations.is_empty();
        // What pauses break, the first one usually does. After one violation, this pass is likely to find more.
        let is_settled = self.violated().is_empty() && (has_failed || faults > 1);
        let mut pauses = program.adversary.pauses.iter();
        let is_pace_free = pauses.any(|it| it.count.is_none() && it.length.is_none());
        for (relaxation, is_promising) in [
            // With message delays, the untimed automaton is usually larger than one whose timing works.
            (
                Relaxation::Untimed,
                program.network.is_instant() || has_failed && !is_pace_free,
            ),
            (Relaxation::Unpaced, is_pace_free && is_settled),
        ] {
            let failures = self
                .strategy
                .failures
                .entry(relaxation)
                .or_insert(PropertySet::EMPTY);
            if !is_promising || failures.iter().any(|it| safety.contains(it)) {
                continue;
            }
            match relaxation.prove(&program, safety, &self.strategy.alike) {
                Ok(search) => {
                    self.outcome.states += self.reach.zones;
                    self.outcome.transitions += self.reach.taken().count();
                    (self.automaton, self.reach) = search;
                    self.outcome.coverage = Some(Coverage::of(&program, &self.automaton.coverage));
                    return true;
                }
                Err(failed) => *failures = failures.union(failed),
            }
        }
        false
    }

    /// Computes the over-approximation. A large one stops as soon as some properties are decided, and returns them,
    /// because it is smaller without their monitors. It also stops when the rank abstraction fails.
    fn approximate(&mut self) -> Result<Option<PropertySet>, Failure> {
        let mut next_probe = FIRST_PROBE;
        for faults in 0..=COUNTED_FAULTS + 1 {
            let loops = if faults > COUNTED_FAULTS {
                Loops::All
            } else {
                Loops::WithoutFaults
            };
            self.reach.abstraction = Abstraction::new(loops);
            self.reach.hunts = faults > 0;
            let mut changed = BTreeSet::new();
            while let Some(at) = self.reach.next(&mut self.automaton, &|_, edge| {
                edge.faults == 0 || loops == Loops::All
            }) {
                changed.insert(at);
                let suspected = self.suspects.len();
                self.examine(at, faults);
                if self.suspects.len() > suspected {
                    next_probe = next_probe.min(self.reach.zones * 9 / 8).max(FIRST_PROBE);
                }
                if self.automaton.lagged.is_some() {
                    return Ok(Some(PropertySet::EMPTY));
                }
                if self.reach.zones >= next_probe {
                    if let Some(decided) = self.probe(faults)? {
                        return Ok(Some(decided));
                    }
                    next_probe = 2 * self.reach.zones;
                }
            }
            let zones = changed
                .iter()
                .filter(|_| loops != Loops::All)
                .flat_map(|at| self.reach.zones_at(*at).map(|zone| (*at, zone.clone())));
            for (at, zone) in zones.collect::<Vec<_>>() {
                self.reach
                    .expand(&mut self.automaton, at, &zone, &|_, edge| edge.faults > 0);
            }
        }
        Ok(None)
    }

    /// Decides the properties that the complete over-approximation does not prove. `false` if one needs a pass without
    /// symmetry reduction.
    fn decide(&mut self) -> Result<bool, Failure> {
        let asked = self.automaton.product.asked;
        for property in Vec::from_iter(self.suspects.keys().copied()) {
            if !self.decide_safety(property, &|goal, automaton| goal.decide(automaton))? {
                if self.automaton.symmetry.is_some() {
                    return Ok(false);
                }
                let affected = asked
                    .iter()
                    .filter(|it| property.is_none_or(|own| own == *it));
                self.outcome.bounds.extend(affected.map(unconfirmed));
            }
        }
        for property in asked.iter().filter(|it| it.is_about_loops()) {
            match liveness::decide(&mut self.automaton, property, &self.reach, &self.facts) {
                Answer::Found(lasso, is_cheapest) => self.record(property, lasso, is_cheapest),
                Answer::Undecided => self.outcome.bounds.push(unconfirmed(property)),
                Answer::Impossible => {}
            }
        }
        Ok(true)
    }

    /// Records the facts and violations of a location, the first time that it is reached.
    fn examine(&mut self, at: LocationId, faults: u32) {
        let Entry::Vacant(entry) = self.facts.entry(at) else {
            return;
        };
        let product = &self.automaton.product;
        let facts = match product.asked.iter().any(Property::is_about_loops) {
            true => product.facts(&self.automaton.state(at)),
            false => 0,
        };
        entry.insert(Known { facts, faults });
        let violated = self.automaton.states.rest(at).violated;
        for property in violated
            .iter()
            .filter(|it| !self.outcome.violations.contains_key(it))
            .map(Some)
            .chain(is_error(&self.automaton, at).then_some(None))
        {
            self.suspects.entry(property).or_default().push(at);
        }
    }

    /// Looks for an execution that reaches a property's suspects, and returns whether the property is decided.
    fn decide_safety(
        &mut self,
        property: Option<Property>,
        search: &dyn Fn(&Goal<'_>, &mut Automaton) -> Answer<Witness>,
    ) -> Result<bool, Failure> {
        let suspects = &self.suspects[&property];
        let goal = Goal {
            contains: &|automaton, at| {
                property.map_or_else(
                    || is_error(automaton, at),
                    |it| automaton.states.rest(at).violated.contains(it),
                )
            },
            distances: Distances::to(&self.automaton, &self.reach, suspects),
            faults: self.facts[&suspects[0]].faults,
        };
        match (search(&goal, &mut self.automaton), property) {
            (Answer::Found(Witness { choices, .. }, is_cheapest), Some(property)) => {
                self.record(
                    property,
                    Counterexample {
                        choices,
                        loop_from: None,
                    },
                    is_cheapest,
                );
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

    fn record(&mut self, property: Property, counterexample: Counterexample, is_cheapest: bool) {
        self.suspects.remove(&Some(property));
        self.outcome.violations.insert(property, counterexample);
        self.outcome.cheapest &= is_cheapest;
    }
}

/// Whether a location follows a model error, or stops time.
pub(super) fn is_error(automaton: &Automaton, at: LocationId) -> bool {
    automaton.states.rest(at).is_mistake
        || !automaton.location(at).may_wait && may_stop_time(automaton.program()) && {
            let mut state = automaton.state(at);
            state.state.timers.iter_mut().for_each(|it| it.age = 0);
            automaton.product.is_trapped(&state, &Traps::default())
        }
}
