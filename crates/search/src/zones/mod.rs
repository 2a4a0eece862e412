//! The zone engine, which searches timed programs.
//!
//! One search over-approximates the reachable locations of the program's timed automaton. That proves the safety
//! properties which none of them violates. For each other property, `safety` or `liveness` looks for a concrete
//! counterexample, and refines the approximation while there is none.

mod automaton;
mod components;
mod dbm;
mod guided;
mod liveness;
mod loops;
mod paths;
mod reach;
mod safety;
mod successor;
mod times;
mod unroll;
mod witness;

use std::collections::btree_map::Entry;
use std::collections::{BTreeMap, BTreeSet};
use std::time::Instant;

use fencepost_semantics::interpreter::{Product, may_stop_time};
use fencepost_semantics::property::Property;
use fencepost_semantics::trap::{self, Traps};

use self::automaton::{Automaton, INITIAL, LocationId};
use self::components::{Facts, Known};
use self::guided::Distances;
use self::loops::Loops;
use self::reach::{Join, Reach};
use self::safety::Goal;
use self::successor::Abstraction;
use self::witness::Witness;
use crate::cancel::Deadline;
use crate::{Cause, Counterexample, Coverage, Failure, Limits, Outcome, Task};

/// Why a property is unknown after a complete search.
pub(crate) const UNCONFIRMED: &str = "the zone search found a possible violation, but no execution with fixed clock rates and exact times that confirms it; try single clock rates, or durations further from the threshold";

/// The entry of [`Outcome::bounds`] that makes one property unknown.
pub(crate) fn unconfirmed(property: Property) -> String {
    format!("{UNCONFIRMED} ({})", property.name())
}

/// The result of looking for a counterexample.
enum Answer<T> {
    /// With whether it is known to have the fewest faults.
    Found(T, bool),
    Impossible,
    Undecided,
}

/// Up to this many faults, the over-approximation adds one fault at a time, which bounds the cost of each location.
const COUNTED_FAULTS: u32 = 6;

/// Checks all properties of a timed program.
pub(crate) fn explore(task: &Task, limits: &Limits) -> Result<Outcome, Failure> {
    let begin = Instant::now();
    let mut search = Search {
        automaton: Automaton::new(Product::new(&task.program, task.asked)),
        reach: Reach::new(Abstraction::new(Loops::WithoutFaults), Join::Hull),
        facts: Facts::new(),
        suspects: BTreeMap::new(),
        outcome: Outcome {
            asked: task.asked,
            cheapest: true,
            ..Outcome::default()
        },
    };
    match Deadline::new(limits, begin).run(|| search.run()) {
        Ok(Err(failure)) if search.automaton.lagged.is_none() => return Err(failure),
        result => search.outcome.cut_off = result.err(),
    }
    let Search {
        automaton,
        reach,
        mut outcome,
        ..
    } = search;
    outcome.bounds.extend(automaton.product.cutoffs.reasons());
    Ok(Outcome {
        states: reach.zones,
        transitions: reach.taken().count(),
        lagged: automaton.lagged,
        time: begin.elapsed(),
        ..outcome
    })
}

struct Search {
    automaton: Automaton,
    /// The over-approximation.
    reach: Reach,
    facts: Facts,
    /// Its locations that violate each safety property, cheapest first. `None` stands for model errors.
    suspects: BTreeMap<Option<Property>, Vec<LocationId>>,
    outcome: Outcome,
}

impl Search {
    fn run(&mut self) -> Result<(), Failure> {
        let initial = self.reach.abstraction.initial(&mut self.automaton, 0);
        self.reach.add(&self.automaton, INITIAL, initial);
        for faults in 0..=COUNTED_FAULTS {
            let changed = self
                .reach
                .saturate(&mut self.automaton, &|_, edge| edge.faults == 0);
            for property in self.examine(&changed, faults) {
                self.decide_safety(property, |goal, automaton| goal.try_cheapest(automaton))?;
            }
            if !self.outcome.asked.is_empty()
                && self.outcome.violations.len() == self.outcome.asked.iter().count()
            {
                return Ok(());
            }
            let zones = changed
                .iter()
                .flat_map(|at| self.reach.zones_at(*at).map(|zone| (*at, zone.clone())));
            for (at, zone) in zones.collect::<Vec<_>>() {
                self.reach
                    .expand(&mut self.automaton, at, &zone, &|_, edge| edge.faults > 0);
            }
        }
        self.reach.abstraction = Abstraction::new(Loops::All);
        let changed = self.reach.saturate(&mut self.automaton, &|_, _| true);
        if self.automaton.lagged.is_some() {
            return Ok(());
        }
        self.examine(&changed, COUNTED_FAULTS + 1);
        self.outcome.coverage = Some(Coverage::of(
            self.automaton.program(),
            &self.automaton.coverage,
        ));
        for property in Vec::from_iter(self.suspects.keys().copied()) {
            if !self.decide_safety(property, |goal, automaton| goal.decide(automaton))? {
                let affected = self
                    .outcome
                    .asked
                    .iter()
                    .filter(|it| property.is_none_or(|own| own == *it));
                self.outcome.bounds.extend(affected.map(unconfirmed));
            }
        }
        for property in self.outcome.asked.iter().filter(|it| it.is_about_loops()) {
            match liveness::decide(&mut self.automaton, property, &self.reach, &self.facts) {
                Answer::Found(lasso, is_cheapest) => self.record(property, lasso, is_cheapest),
                Answer::Undecided => self.outcome.bounds.push(unconfirmed(property)),
                Answer::Impossible => {}
            }
        }
        Ok(())
    }

    /// Examines the new ones among these locations, and returns the properties that they are the first to violate.
    fn examine(&mut self, locations: &BTreeSet<LocationId>, faults: u32) -> Vec<Option<Property>> {
        let mut first = Vec::new();
        for &at in locations {
            crate::cancel::checkpoint();
            let Entry::Vacant(entry) = self.facts.entry(at) else {
                continue;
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
                let suspects = self.suspects.entry(property).or_default();
                first.extend(suspects.is_empty().then_some(property));
                suspects.push(at);
            }
        }
        first
    }

    /// Looks for an execution that reaches a property's suspects, and returns whether the property is decided.
    fn decide_safety(
        &mut self,
        property: Option<Property>,
        search: fn(&Goal<'_>, &mut Automaton) -> Answer<Witness>,
    ) -> Result<bool, Failure> {
        if property.is_some_and(|it| self.outcome.violations.contains_key(&it)) {
            return Ok(true);
        }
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
fn is_error(automaton: &Automaton, at: LocationId) -> bool {
    let state = automaton.state(at);
    state.is_mistake
        || !automaton.location(at).may_wait && may_stop_time(automaton.program()) && {
            let mut state = state.clone();
            state.state.timers.iter_mut().for_each(|it| it.age = 0);
            automaton.product.is_trapped(&state, &Traps::default())
        }
}
