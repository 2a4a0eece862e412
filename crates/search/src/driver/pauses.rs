//! Proofs of safety that leave unlimited pauses out of the state.
//!
//! A client that is paused for ten ticks looks to everyone else like one that takes ten ticks over its next step. The
//! second needs fewer states, because nothing records who is paused.
//!
//! The *slow* program, [`Program::at_any_pace`], has no pauses, and a tick need not wait for its threads and
//! handlers. A thread still steps at most once per tick. Leaving the pauses out of an execution of the model gives an
//! execution of the slow program. Conversely, the model imitates the slow program by pausing each client that is
//! still ready just before a tick, and resuming it just after. No monitor of a built-in safety property observes a
//! pause, so both have the same violations, run-time errors, cutoffs and unused code, and the same proofs are
//! vacuous.
//!
//! Both also stop time in the same states. Within a tick, threads and operations take finitely many steps, and
//! handlers change no server. So time stops only where a `when` rule is urgent for ever, and then no client can run
//! anyway.
//!
//! The slow program does not count pauses as faults, so it supplies only proofs. At a violation or an error, the
//! model itself is searched for the cheapest path.

use std::sync::Arc;

use fencepost_language::program::Program;
use fencepost_semantics::interpreter::only_rules_can_stop_time;

use super::Driver;
use super::probe::{MANY_STATES, Probe};
use super::proofs::Proofs;
use crate::Stop;
use crate::engine::{Abort, Pass};
use crate::findings::Findings;

/// Each round of [`Driver::search_without_pauses`] allows this many times the states of the last.
const GROWTH: usize = 16;

/// Whether a program has the same violations of safety, errors and coverage at any pace.
pub(crate) fn equals_any_pace(program: &Program) -> bool {
    program.has_unlimited_pauses()
        && program.network.is_instant()
        && only_rules_can_stop_time(program)
}

/// Whether the properties of a pass can be proved at any pace.
pub(super) fn can_omit_pauses(pass: &Pass) -> bool {
    pass.program.properties.selected.is_none()
        && !pass.asked.is_empty()
        && pass.liveness().is_empty()
        && equals_any_pace(&pass.program)
}

impl Driver<'_> {
    /// Searches up to the first violation. The program itself can reach one much sooner, because it tries few pauses
    /// first, so the two take turns with growing limits.
    pub(super) fn search_without_pauses(&mut self, pass: &Pass) -> Result<Findings, Abort> {
        let slow = Pass {
            program: Arc::new(pass.program.at_any_pace()),
            reason: "a proof with slow clients in place of pauses",
            ..pass.clone()
        };
        let mut states = MANY_STATES;
        loop {
            states = states.saturating_mul(GROWTH);
            let probe = Pass {
                enough_states: Some(states.saturating_mul(4)),
                ..slow.clone()
            };
            let found = Proofs::of(self.call_engine(&probe, &self.limits.clone()))?;
            match found.filter(|it| it.suspected.is_empty() && !it.is_too_large()) {
                Some(unfinished) if unfinished.stop == Stop::Answered => {}
                Some(proofs) => return Ok(proofs.into()),
                // Only the program itself has the path to a violation or an error.
                None => return self.search(pass, &self.limits.clone()),
            }
            if let Probe::Finished(findings) = self.probe(pass, states)? {
                return Ok(findings);
            }
        }
    }
}
