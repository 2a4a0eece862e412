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

/// Checks all properties of a timed program. The counts are those of the last pass.
pub(crate) fn explore(task: &Task, limits: &Limits) -> Result<Outcome, Failure> {
    let (begin, program) = (Instant::now(), &task.program);
    let deadline = Deadline::new(limits, begin);
    let mut outcome = Outcome {
        asked: task.asked,
        cheapest: true,
        ..Outcome::default()
    };
    // Safety properties that hold at any pace are proved with far fewer locations without pauses.
    let may_omit_pauses = program
        .adversary
        .pauses
        .iter()
        .any(|it| it.count != Some(0))
        && program.properties.selected.is_none()
        && !task.asked.iter().any(Property::is_about_loops);
    let (mut open, mut omits_pauses) = (task.asked, may_omit_pauses);
    loop {
        let mut pass = Pass::new(Product::new(program, open), omits_pauses, &mut outcome);
        let result = deadline.run(|| pass.run());
        let Pass {
            automaton, reach, ..
        } = pass;
        (outcome.states, outcome.transitions) = (reach.zones, reach.taken().count());
        outcome.lagged = automaton.lagged.filter(|_| !omits_pauses);
        open = open
            .iter()
            .filter(|it| !outcome.violations.contains_key(it))
            .collect();
        let is_over = match result {
            Ok(_) if outcome.lagged.is_some() => true,
            Ok(result) => result? || open.is_empty() && !omits_pauses,
            Err(limit) => {
                outcome.cut_off = Some(limit);
                true
            }
        };
        if is_over {
            outcome.bounds.extend(automaton.product.cutoffs.reasons());
            return Ok(Outcome {
                time: begin.elapsed(),
                ..outcome
            });
        }
        omits_pauses = may_omit_pauses && !omits_pauses;
    }
}
