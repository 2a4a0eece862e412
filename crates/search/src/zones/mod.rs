//! The zone engine, which searches timed programs.
//!
//! One search over-approximates the reachable locations of the program's timed automaton. That proves the safety
//! properties which none of them violates. For each other property, `safety` or `liveness` looks for a concrete
//! counterexample, and refines the approximation while there is none.

mod automaton;
mod components;
mod dbm;
mod liveness;
mod loops;
mod reach;
mod safety;
mod successor;
mod times;
mod unroll;
mod witness;

use std::time::Instant;

use fencepost_semantics::interpreter::{Product, may_stop_time};
use fencepost_semantics::property::{Property, PropertySet};
use fencepost_semantics::trap::{self, Traps};

use self::automaton::{Automaton, LocationId};
use self::components::Facts;
use self::loops::Loops;
use self::reach::{Reach, Strategy};
use self::successor::Abstraction;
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
    Found(T),
    Impossible,
    Undecided,
}

/// Checks all properties of a timed program.
pub(crate) fn explore(task: &Task, limits: &Limits) -> Result<Outcome, Failure> {
    let begin = Instant::now();
    let mut search = Search {
        automaton: Automaton::new(Product::new(&task.program, task.asked)),
        outcome: Outcome {
            asked: task.asked,
            cheapest: true,
            ..Outcome::default()
        },
    };
    match Deadline::new(limits, begin).run(|| search.run()) {
        Ok(result) => result?,
        Err(limit) => search.outcome.cut_off = Some(limit),
    }
    let Search {
        automaton,
        mut outcome,
    } = search;
    outcome.bounds.extend(automaton.product.cutoffs.reasons());
    Ok(Outcome {
        lagged: automaton.lagged,
        time: begin.elapsed(),
        ..outcome
    })
}

struct Search {
    automaton: Automaton,
    outcome: Outcome,
}

impl Search {
    fn run(&mut self) -> Result<(), Failure> {
        let strategy = if std::env::var("HULL").is_ok() {
            Strategy::Hull
        } else {
            Strategy::Largest
        };
        let mut reach = Reach::new(&mut self.automaton, Abstraction::new(Loops::All), strategy);
        let (mut decided, mut errors_decided) = (PropertySet::EMPTY, false);
        let mut facts = Facts::new();
        while let Some(visit) = reach.next(&mut self.automaton, &|_| true) {
            (self.outcome.states, self.outcome.transitions) = (reach.zones, reach.transitions);
            self.outcome.depth = self.outcome.depth.max(visit.depth);
            if self.automaton.lagged.is_some() {
                return Ok(());
            }
            if facts.contains_key(&visit.location) {
                continue;
            }
            let state = self.automaton.state(visit.location);
            facts.insert(visit.location, self.automaton.product.facts(state));
            let violated = state.violated;
            if !errors_decided && is_error(&self.automaton, visit.location) {
                self.decide_errors()?;
                errors_decided = true;
            }
            for property in violated.iter().filter(|it| !decided.contains(*it)) {
                self.decide_safety(property);
            }
            decided = decided.union(violated);
        }
        for property in self.outcome.asked.iter().filter(|it| it.is_about_loops()) {
            let answer = liveness::decide(&mut self.automaton, property, &reach, &facts);
            self.record(property, answer);
        }
        self.outcome.coverage = Some(Coverage::of(
            self.automaton.program(),
            &self.automaton.coverage,
        ));
        Ok(())
    }

    fn decide_safety(&mut self, property: Property) {
        let answer = match safety::decide(&mut self.automaton, &|it, at| {
            it.state(at).violated.contains(property)
        }) {
            Answer::Found((witness, is_cheapest)) => {
                self.outcome.cheapest &= is_cheapest;
                Answer::Found(Counterexample {
                    choices: witness.choices,
                    loop_from: None,
                })
            }
            Answer::Impossible => Answer::Impossible,
            Answer::Undecided => Answer::Undecided,
        };
        self.record(property, answer);
    }

    fn decide_errors(&mut self) -> Result<(), Failure> {
        match safety::decide(&mut self.automaton, &is_error) {
            Answer::Found((witness, _)) if self.automaton.lagged.is_none() => {
                let message = witness.error.map_or(trap::MESSAGE.into(), |it| it.message);
                return Err(Failure {
                    choices: witness.choices,
                    ..Failure::new(Cause::Model, message)
                });
            }
            Answer::Undecided => self
                .outcome
                .bounds
                .extend(self.outcome.asked.iter().map(unconfirmed)),
            Answer::Found(_) | Answer::Impossible => {}
        }
        Ok(())
    }

    fn record(&mut self, property: Property, answer: Answer<Counterexample>) {
        match answer {
            Answer::Found(path) => drop(self.outcome.violations.insert(property, path)),
            Answer::Undecided => self.outcome.bounds.push(unconfirmed(property)),
            Answer::Impossible => {}
        }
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
