//! The zone engine, which searches timed programs.
//!
//! One search over-approximates the reachable locations of the program's timed automaton. That proves the safety
//! properties which none of them violates. For each other property, `safety` or `liveness` looks for a concrete
//! counterexample, and refines the approximation while there is none.
//!
//! In a pass that asks for safety and builds no lassos, the liveness properties are *incidental*: their monitors take part,
//! but they do not steer the search. They are decided on its result if that is easy, and otherwise stay open.
//!
//! A *timed* program uses real durations instead of ticks. A *location* is a state of the model without the ages of its timers, and
//! an *edge* is a step from one location to the next. A *zone* is a set of possible ages of the timers. To *over-approximate* is to
//! include every real execution, and possibly some impossible executions too. A *lasso* is a counterexample to liveness: a path,
//! the *stem*, followed by a cycle that repeats forever. A *monitor* is a state machine that watches the steps of an execution and
//! detects violations of a property. A *pass* is one request to the engine. The engine answers it in *rounds*, each of which
//! searches for the properties that are still open.

mod abstraction;
mod acceleration;
mod automaton;
mod busy_waits;
mod completion;
mod components;
mod concretise;
mod conditions;
mod cycles;
mod dbm;
mod edge;
mod error;
mod guided;
mod label;
mod lifting;
mod liveness;
mod longer_pauses;
mod loops;
mod memory_guard;
mod outline;
mod paths;
mod presentation;
mod rates;
mod reach;
mod real_time;
mod relaxed;
mod repetition;
mod round;
mod rounding;
mod safety;
mod scout;
mod shrink;
mod sketch;
mod spacing;
mod strategy;
mod successor;
mod symmetry;
mod timer_tags;
mod times;
mod unroll;
mod wakeups;
mod windows;
mod witness;

use std::sync::Arc;

use fencepost_language::program::Program;
use fencepost_language::program::timing::{MAX_DURATION, Nanos};
use fencepost_semantics::interpreter::cutoff::Cutoff;
use fencepost_semantics::interpreter::timed::true_time;
use fencepost_semantics::property::CheckSet;
use web_time::Instant;

pub use self::longer_pauses::pause_length;
pub(crate) use self::real_time::RealTimeProof;
#[cfg(test)]
pub(crate) use self::real_time::reachable_locations;
use self::relaxed::Relaxation;
use self::round::Round;
use self::strategy::Strategy;
pub use self::times::Constraint;
use crate::cancel::Deadline;
use crate::driver::sizes::Sizes;
use crate::engine::{Abort, Engine, Pass, Restart};
use crate::failure::{Cause, Failure};
use crate::findings::{Findings, Stop, Undecided};
use crate::limits::Limits;

/// The result of looking for a counterexample.
enum Answer<T> {
    /// A counterexample, and whether it is known to have the fewest faults.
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

/// The zone engine. It checks all properties at once, and the counts are the sums over its rounds.
pub(crate) struct Zones {
    /// Whether it may prove safety on the [slice](crate::slice).
    pub(crate) slices: bool,
    pub(crate) sizes: Sizes,
}

impl Engine for Zones {
    fn search(&self, pass: &Pass, limits: &Limits) -> Result<Findings, Abort> {
        let program = &pass.program;
        if !fits(program) {
            let message = "slow clocks and backward jumps can stretch a duration beyond 10 years; use shorter durations";
            return Err(Failure::new(Cause::Model, message).into());
        }
        let mut deadline = Deadline::new(limits, Instant::now());
        deadline.counts_work = pass.hints.counts_comparisons;
        let incidental = if pass.builds_lassos || pass.safety().is_empty() {
            CheckSet::EMPTY
        } else {
            pass.liveness()
        };
        let mut findings = Findings {
            asked: pass.asked.filter(|it| !incidental.contains(it)),
            ..Findings::default()
        };
        let mut strategy = Strategy::new(pass, limits, self.sizes);
        if !self.slices {
            strategy.failures.insert(Relaxation::Untimed, pass.asked);
        }
        loop {
            let product = strategy.product(program, findings.open(), incidental);
            let mut round = Round::new(product, &mut strategy, &mut findings);
            let result = deadline.run(|| round.run());
            // If a limit stops this step, or the search with longer pauses below, the next search meets that limit again.
            let is_intact =
                matches!(result, Ok(Ok(()))) && deadline.run(|| round.decide_incidental()).is_ok();
            let has_enough = round.zones_left() == 0;
            let Round {
                mut automaton,
                reach,
                is_complete,
                ..
            } = round;
            if let Some(class) = automaton.inexact_ranks {
                return Err(Restart::InexactRanks(class).into());
            }
            strategy.fills_links |= automaton.product.cutoffs.contains(Cutoff::InFlightBound);
            findings.statistics.states += reach.zones;
            findings.statistics.transitions += reach.taken().count();
            match result {
                Ok(result) => result?,
                Err(limit) => {
                    findings.stop = Stop::Limit(limit);
                    let open = findings.open().iter().filter(|_| is_complete);
                    findings
                        .undecided
                        .extend(open.map(|it| (it, Undecided::Confirming)));
                }
            }
            let is_answered = has_enough || strategy.needs_one && !findings.violations.is_empty();
            if findings.open().is_empty() || findings.limit().is_some() || is_answered {
                findings.asked = pass.asked;
                findings.cutoffs.extend(automaton.product.cutoffs.met());
                let is_safe = is_complete
                    && is_intact
                    && pass
                        .safety()
                        .iter()
                        .all(|it| findings.unviolated.contains(it))
                    && incidental == pass.liveness();
                let is_built_in = program.properties.selected.is_none();
                if let Some(range) = pass.hints.pauses.filter(|_| is_safe && is_built_in)
                    && let Ok(Some((longest, sketch))) =
                        deadline.run(|| longer_pauses::longest(&mut automaton, reach, range))
                {
                    findings.longest_pause = Some(longest);
                    findings.sketches.extend(sketch.map(Arc::new));
                }
                return Ok(findings);
            }
        }
    }
}
