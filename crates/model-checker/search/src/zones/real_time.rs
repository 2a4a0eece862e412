//! [`RealTimeProof`]: the engine for a model in ticks that has been [turned into a timed one](fencepost_language::program::Program::in_real_time).
//!
//! A search in ticks visits every value of each timer, so long durations make it large. A *timed*
//! model has real durations, and its search handles whole ranges of timer values, called *zones*,
//! in one step. This engine searches a *relaxation*, a version of the model with more executions,
//! so it can prove properties but cannot confirm a violation.
//!
//! A *pass* is one request to the engine, and its *turn* says how far the search may run before it
//! is suspended. A *cutoff* is a reason why a search has left out some executions.

use std::cell::Cell;
use std::sync::Arc;

use fencepost_semantics::interpreter::cutoff::Cutoff;
use fencepost_semantics::property::CheckSet;
use web_time::Instant;

use super::relaxed::Relaxed;
use super::round::observations;
use super::symmetry;
use crate::cancel::Deadline;
use crate::engine::{Abort, Engine, Pass};
use crate::findings::{Findings, Stop, Undecided};
use crate::limits::Limits;
use crate::turn::Turn;

/// An engine that can only prove safety properties. Each property that it fails to prove stays undecided.
#[derive(Default)]
pub(crate) struct RealTimeProof {
    /// The search whose turn has ended. It continues if the next pass has the same program and
    /// properties.
    suspended: Cell<Option<Relaxed>>,
}

impl Engine for RealTimeProof {
    fn search(&self, pass: &Pass, limits: &Limits) -> Result<Findings, Abort> {
        let symmetric = symmetry::interchangeable(&pass.program);
        let is_same = |Relaxed { automaton, .. }: &Relaxed| {
            automaton.product.asked == pass.asked
                && Arc::ptr_eq(&automaton.product.world.program, &pass.program)
        };
        let mut search = (self.suspended.take().filter(is_same))
            .unwrap_or_else(|| Relaxed::new(&pass.program, pass.asked, &symmetric));
        let turn = pass.turn.unwrap_or(Turn::of(usize::MAX));
        // A full network link does not end this search, because the driver compares the cutoffs
        // with the cutoffs of the model.
        let advance = || search.advance(turn, &[Cutoff::InFlightBound]);
        let result = Deadline::new(limits, Instant::now()).run(advance);
        let mut findings = Findings {
            asked: pass.asked,
            cutoffs: search.automaton.product.cutoffs.met().collect(),
            ..observations(&search.automaton, &symmetric)
        };
        findings.statistics.states = search.reach.zones;
        findings.statistics.transitions = search.reach.taken().count();
        // The outer `Err` is a limit, such as a timeout. The inner `Err` has the properties that
        // could not be proved. The flag says whether the search is complete.
        match result {
            Ok(Ok(true)) => findings.complete(CheckSet::EMPTY),
            Ok(Ok(false)) => {
                findings.suspended = Some(search.reach.size());
                self.suspended.set(Some(search));
            }
            Ok(Err(failed)) => {
                (findings.undecided).extend(failed.iter().map(|id| (id, Undecided::NotSearched)));
            }
            Err(limit) => findings.stop = Stop::Limit(limit),
        }
        Ok(findings)
    }
}

/// The locations that a proof reaches without symmetry reduction, if it does not stop at a violation.
#[cfg(test)]
pub(crate) fn reachable_locations(
    program: &Arc<fencepost_language::program::Program>,
    asked: CheckSet,
) -> Vec<fencepost_semantics::interpreter::ProductState> {
    let Relaxed {
        mut automaton,
        mut reach,
    } = Relaxed::new(program, asked, &Default::default());
    let mut reached = std::collections::BTreeSet::new();
    while let Some(location) = reach.next(&mut automaton, &|_, _| true) {
        reached.insert(location);
    }
    Vec::from_iter(
        reached
            .into_iter()
            .map(|location| automaton.state(location)),
    )
}
