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
mod pass;
mod paths;
mod reach;
mod safety;
mod successor;
mod times;
mod unroll;
mod untimed;
mod witness;

use std::time::Instant;

use fencepost_semantics::interpreter::Product;
use fencepost_semantics::property::Property;

use self::pass::Pass;
use crate::cancel::Deadline;
use crate::{Failure, Limits, Outcome, Task};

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

/// Checks all properties of a timed program. The counts are the sums over the passes.
pub(crate) fn explore(task: &Task, limits: &Limits) -> Result<Outcome, Failure> {
    let (begin, program) = (Instant::now(), &task.program);
    let deadline = Deadline::new(limits, begin);
    let mut outcome = Outcome {
        asked: task.asked,
        cheapest: true,
        ..Outcome::default()
    };
    let mut open = task.asked;
    loop {
        let mut pass = Pass::new(Product::new(program, open), &mut outcome);
        let result = deadline.run(|| pass.run());
        let Pass {
            automaton, reach, ..
        } = pass;
        outcome.states += reach.zones;
        outcome.transitions += reach.taken().count();
        outcome.lagged = automaton.lagged;
        match result {
            Err(limit) => outcome.cut_off = Some(limit),
            Ok(_) if outcome.lagged.is_some() => {}
            Ok(decided) => {
                let decided = decided?;
                open = open.iter().filter(|it| !decided.contains(*it)).collect();
            }
        }
        if open.is_empty() || !outcome.is_whole() {
            outcome.bounds.extend(automaton.product.cutoffs.reasons());
            return Ok(Outcome {
                time: begin.elapsed(),
                ..outcome
            });
        }
    }
}
