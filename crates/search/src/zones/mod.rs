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
mod relaxed;
mod safety;
mod states;
mod successor;
mod symmetry;
mod times;
mod unroll;
mod witness;

use std::time::Instant;

use fencepost_language::program::Program;
use fencepost_language::timing::{MAX_DURATION, Nanos};
use fencepost_semantics::interpreter::Product;
use fencepost_semantics::interpreter::timed::true_time;
use fencepost_semantics::property::Property;

use self::pass::{Pass, Strategy};
use crate::cancel::Deadline;
use crate::{Cause, Failure, Limits, Outcome, Task};

/// Why a property is unknown after a complete search.
pub(crate) const UNCONFIRMED: &str = "the zone search found a possible violation, but no execution with fixed clock rates and exact times that confirms it; try without clock drift and jumps, or with durations further from the threshold";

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

/// Whether every timer is short enough that the arithmetic of zones cannot overflow.
fn fits(program: &Program) -> bool {
    let (Some(timing), clocks) = (&program.timing, &program.adversary.clocks) else {
        return true;
    };
    let jumps = clocks.jumps.iter().map(|it| {
        timing
            .duration(it.back)
            .saturating_mul(it.times.unwrap_or(1).into())
    });
    let longest = jumps
        .chain(timing.durations.last().copied())
        .fold(0, Nanos::saturating_add);
    let mut phases = clocks.all.iter().flat_map(|it| &it.beats);
    phases.all(|it| true_time(longest, it.rate).1.max(longest) <= 10 * MAX_DURATION)
}

/// Checks all properties of a timed program. The counts are the sums over the passes.
pub(crate) fn explore(task: &Task, limits: &Limits) -> Result<Outcome, Failure> {
    let (begin, program) = (Instant::now(), &task.program);
    if !fits(program) {
        let message = "slow clocks and backward jumps can stretch a duration beyond 10 years; use shorter durations";
        return Err(Failure::new(Cause::Model, message));
    }
    let deadline = Deadline::new(limits, begin);
    let mut outcome = Outcome {
        asked: task.asked,
        cheapest: true,
        ..Outcome::default()
    };
    let mut open = task.asked;
    let mut strategy = Strategy::new(program);
    loop {
        let mut pass = Pass::new(Product::new(program, open), &mut strategy, &mut outcome);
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
