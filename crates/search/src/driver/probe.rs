//! Searches of limited size.

use super::Driver;
use crate::engine::{Abort, Pass};
use crate::findings::{Findings, Stop};

/// A search with more states is large. Smaller in the crate's tests.
pub(super) const MANY_STATES: usize = if cfg!(test) { 1 << 8 } else { 1 << 19 };

/// The result of a search of limited size.
pub(super) enum Probe {
    Finished(Findings),
    /// It has the cheapest counterexample of each property that is violated so far.
    TooLarge(Findings),
}

impl Driver<'_> {
    /// A search that ends soon after this many states.
    pub(super) fn probe(&mut self, pass: &Pass, states: usize) -> Result<Probe, Abort> {
        let pass = Pass {
            enough_states: Some(states),
            ..pass.clone()
        };
        let findings = self.search(&pass, &self.limits.clone())?;
        let violated = findings.violations.keys().copied().collect();
        let is_unfinished =
            findings.stop == Stop::Answered && !pass.until.is_met(pass.asked, violated);
        Ok(match is_unfinished {
            true => Probe::TooLarge(findings),
            false => Probe::Finished(findings),
        })
    }
}
