//! Proofs by over-approximation: one search of a wider program, which has more executions.
//!
//! That program has faster steps if the caller needs them anyway, and [no pauses](super::pauses)
//! where that is sound. It supplies only proofs. The program itself is searched for each property
//! that the wider one violates, so counterexamples stay the cheapest.
//!
//! The program itself can reach a violation much sooner, so the two take turns with growing limits.
//! These count states, so every decision is deterministic.

use fencepost_language::pace::{has_fast_steps, without_lockstep};
use fencepost_language::program::Program;
use fencepost_semantics::property::{CheckId, CheckSet};
use fencepost_semantics::static_cutoffs::known_in_advance;

use super::probe::{MANY_STATES, Probe};
use super::proofs::Proofs;
use super::split::reaches_several_servers;
use super::{Driver, in_flight, pauses};
use crate::engine::{Abort, Pass, Until};
use crate::findings::{Findings, Stop};

/// A search with fewer states is finished as it is.
const SMALL: usize = MANY_STATES / 32;

/// The states of the wider program's first turn.
const FIRST_TURN: usize = 8 * MANY_STATES;

/// Each turn has this many times the states of the last.
const GROWTH: usize = 32;

impl Driver<'_> {
    /// Decides the properties of a pass, with every shortcut that the engine allows.
    pub(super) fn search_or_widen(&mut self, pass: &Pass) -> Result<Findings, Abort> {
        let omits_pauses = pauses::can_omit_pauses(&pass.program);
        let wants_lassos = pass.builds_lassos && !pass.liveness().is_empty();
        let has_wider = || {
            pass.hints.needs_fast_steps
                || omits_pauses && !pass.safety().is_empty()
                || pauses::reduced(&pass.program, pass.asked).is_some()
        };
        if !self.engine().allows_splitting()
            || !has_wider()
            || pass.asked.is_empty()
            || wants_lassos && !pass.safety().is_empty()
        {
            return self.search_or_split(pass);
        }
        let mut all = match self.probe(pass, SMALL)? {
            Probe::Finished(findings) => return Ok(findings),
            Probe::TooLarge(findings) => findings.uncounted(),
        };
        let open = pass.asking(all.open());
        let parts = if omits_pauses {
            vec![open.safety(), open.liveness()]
        } else {
            vec![open.asked]
        };
        for part in parts.into_iter().filter(|part| !part.is_empty()) {
            all.mark_finished();
            self.take_turns(pass.asking(part), &mut all)?;
            if all.limit().is_some() {
                break;
            }
            // One violation was answer enough.
            if all.open().iter().any(|id| !id.is_liveness()) {
                all.stop = Stop::Answered;
                break;
            }
        }
        Ok(all)
    }

    /// Adds the findings about the properties of a pass.
    fn take_turns(&mut self, mut pass: Pass, all: &mut Findings) -> Result<(), Abort> {
        let mut states = self.limits.states.unwrap_or(0).max(FIRST_TURN);
        // A violation gets its counterexample at once, if a timeout could end the proof later.
        let until = if self.limits.time.is_some() {
            Until::AnyViolated
        } else {
            Until::AllViolated
        };
        while let Some(wider) = wider_pass(&pass, until, states)
            && let Some(proofs) = Proofs::of(self.call_engine(&wider, &self.limits.clone()))?
        {
            let stop = proofs.stop;
            // In a cluster, the proofs of safety outlast a limit on the search for cycles.
            let is_final = stop == Stop::Complete || !proofs.proved.is_empty();
            let suspected = Pass {
                reason: "a search for counterexamples",
                ..pass.asking(
                    proofs
                        .suspected
                        .filter(|id| pass.builds_lassos || !id.is_liveness()),
                )
            };
            if !suspected.asked.is_empty() {
                let found = self.search_or_split(&suspected)?;
                let is_last = found.limit().is_some()
                    || suspected.asked == pass.asked
                    || pass.until == Until::AnyViolated && !found.violations.is_empty();
                if is_last && proofs.proved.is_empty() {
                    all.merge(found);
                    return Ok(());
                }
                all.merge(found.uncounted());
                pass.asked = pass.asked.filter(|id| !suspected.asked.contains(id));
            }
            if is_final {
                let mut proved = Findings::from(proofs);
                proved
                    .bounds
                    .extend(in_flight::bound(&wider.program, &proved));
                if adds_fast_steps(&pass, &wider) {
                    proved.with_fast_steps = proved.unviolated;
                }
                proved.mark_finished();
                all.merge(proved);
                return Ok(());
            }
            if stop.limit().is_some() {
                break;
            }
            if suspected.asked.is_empty() {
                match self.probe(&pass, states / 4)? {
                    Probe::Finished(found) => {
                        all.merge(found);
                        return Ok(());
                    }
                    Probe::TooLarge(found) => {
                        pass.asked = found.open();
                        all.merge(found.uncounted());
                    }
                }
                states = states.saturating_mul(GROWTH);
            }
        }
        all.merge(self.search_or_split(&pass)?);
        Ok(())
    }
}

fn adds_fast_steps(own: &Pass, wider: &Pass) -> bool {
    has_fast_steps(&wider.program) && !has_fast_steps(&own.program)
}

fn wider_pass(pass: &Pass, until: Until, states: usize) -> Option<Pass> {
    let faster = pass
        .hints
        .needs_fast_steps
        .then(|| faster(&pass.program, pass.asked));
    let faster = faster.flatten();
    let reduced = pauses::reduced(faster.as_ref().unwrap_or(&pass.program), pass.asked);
    let is_slow = reduced.is_some() && !pass.asked.iter().any(CheckId::is_liveness);
    let reason = match (faster.is_some(), is_slow) {
        (true, true) => "a proof with clients at any pace",
        (true, false) => "a proof with faster steps",
        (false, true) => "a proof with slow clients in place of pauses",
        (false, false) => "a proof with pauses in place of timeouts",
    };
    let mut wider = pass.widened(reduced.or(faster)?, reason);
    (wider.builds_paths, wider.builds_lassos) = (false, false);
    (wider.until, wider.enough_states) = (until, Some(states));
    wider.tries_symbolically = reaches_several_servers(pass);
    Some(wider)
}

/// The program without lockstep, unless its proofs need more than one search.
fn faster(program: &Program, asked: CheckSet) -> Option<Program> {
    let faster = without_lockstep(program);
    let is_enough = faster.without_merged_notices().is_none()
        && known_in_advance(&faster, asked) == known_in_advance(program, asked);
    is_enough.then_some(faster)
}
