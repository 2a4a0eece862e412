//! One pass of the zone engine, with the monitors of the properties that are still open.

use std::collections::btree_map::Entry;
use std::collections::{BTreeMap, BTreeSet};

use fencepost_semantics::interpreter::{Product, may_stop_time};
use fencepost_semantics::property::{Property, PropertySet};
use fencepost_semantics::trap::{self, Traps};

use super::automaton::{Automaton, INITIAL, LocationId};
use super::components::{Facts, Known};
use super::guided::Distances;
use super::loops::Loops;
use super::reach::{Join, Reach};
use super::safety::Goal;
use super::successor::Abstraction;
use super::witness::Witness;
use super::{Answer, liveness, unconfirmed, untimed};
use crate::{Cause, Counterexample, Coverage, Failure, Outcome};

/// Up to this many faults, the over-approximation adds one fault at a time, which bounds the cost of each location.
const COUNTED_FAULTS: u32 = 6;

/// Suspects are first probed at this many zones, and again whenever the number has doubled.
const FIRST_PROBE: usize = 2_000;

pub(super) struct Pass<'a> {
    pub(super) automaton: Automaton,
    /// The over-approximation.
    pub(super) reach: Reach,
    facts: Facts,
    /// Its locations that violate each safety property, cheapest first. `None` stands for model errors.
    suspects: BTreeMap<Option<Property>, Vec<LocationId>>,
    outcome: &'a mut Outcome,
}

impl<'a> Pass<'a> {
    pub(super) fn new(product: Product, outcome: &'a mut Outcome) -> Self {
        Pass {
            automaton: Automaton::new(product),
            reach: Reach::new(Abstraction::new(Loops::WithoutFaults), Join::Hull),
            facts: Facts::new(),
            suspects: BTreeMap::new(),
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
        self.decide()?;
        self.outcome.coverage = Some(Coverage::of(
            self.automaton.program(),
            &self.automaton.coverage,
        ));
        Ok(self.automaton.product.asked)
    }

    /// Tries to decide properties before the over-approximation is complete, and returns them.
    fn probe(&mut self, faults: u32, is_first: bool) -> Result<PropertySet, Failure> {
        let (program, asked) = (
            self.automaton.product.world.program.clone(),
            self.automaton.product.asked,
        );
        let safety = asked.iter().filter(|it| !it.is_about_loops()).collect();
        // With message delays, the untimed automaton is usually larger than that of a model whose timing works.
        let may_be_smaller = program.network.is_instant() || !self.outcome.violations.is_empty();
        if is_first
            && may_be_smaller
            && self.suspects.is_empty()
            && let Some(search) = untimed::prove(&program, safety)
        {
            (self.automaton, self.reach) = search;
            self.outcome.coverage = Some(Coverage::of(&program, &self.automaton.coverage));
            return Ok(safety);
        }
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
        Ok(asked
            .iter()
            .filter(|it| self.outcome.violations.contains_key(it))
            .collect())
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
            let mut changed = BTreeSet::new();
            while let Some(at) = self.reach.next(&mut self.automaton, &|_, edge| {
                edge.faults == 0 || loops == Loops::All
            }) {
                changed.insert(at);
                self.examine(at, faults);
                if self.automaton.lagged.is_some() {
                    return Ok(Some(PropertySet::EMPTY));
                }
                if self.reach.zones >= next_probe {
                    let decided = self.probe(faults, next_probe == FIRST_PROBE)?;
                    if !decided.is_empty() {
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

    /// Decides the properties that the complete over-approximation does not prove.
    fn decide(&mut self) -> Result<(), Failure> {
        let asked = self.automaton.product.asked;
        for property in Vec::from_iter(self.suspects.keys().copied()) {
            if !self.decide_safety(property, &|goal, automaton| goal.decide(automaton))? {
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
        Ok(())
    }

    /// Records the facts and violations of a location, the first time that it is reached.
    fn examine(&mut self, at: LocationId, faults: u32) {
        let Entry::Vacant(entry) = self.facts.entry(at) else {
            return;
        };
        let state = self.automaton.state(at);
        entry.insert(Known {
            facts: self.automaton.product.facts(state),
            faults,
        });
        for property in state
            .violated
            .iter()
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
                    |it| automaton.state(at).violated.contains(it),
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
        self.outcome.violations.insert(property, counterexample);
        self.outcome.cheapest &= is_cheapest;
    }
}

/// Whether a location follows a model error, or stops time.
pub(super) fn is_error(automaton: &Automaton, at: LocationId) -> bool {
    let state = automaton.state(at);
    state.is_mistake
        || !automaton.location(at).may_wait && may_stop_time(automaton.program()) && {
            let mut state = state.clone();
            state.state.timers.iter_mut().for_each(|it| it.age = 0);
            automaton.product.is_trapped(&state, &Traps::default())
        }
}
