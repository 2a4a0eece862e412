//! Extends the proofs of a timed program from the extremes of its clocks' offsets and jumps to everything between them.

use std::sync::Arc;

use crate::engine::{Abort, Engine, Pass};
use crate::failure::Cause;
use crate::findings::{Findings, Undecided};
use crate::limits::Limits;
use crate::zones::Zones;

/// The zone engine, with a second search of an over-approximation if instants can tell these values apart.
pub(super) struct ZonesWithClockRanges;

impl Engine for ZonesWithClockRanges {
    fn search(&self, pass: &Pass, limits: &Limits) -> Result<Findings, Abort> {
        let mut findings = Zones.search(pass, limits)?;
        let unviolated = findings.unviolated.iter();
        let open = unviolated.filter(|it| !findings.undecided.contains_key(it));
        let mut wider = pass.asking(open.collect());
        let is_needed = !wider.asked.is_empty() && findings.limit().is_none();
        let Some(program) = pass.program.with_clock_ranges().filter(|_| is_needed) else {
            return Ok(findings);
        };
        wider.program = Arc::new(program);
        wider.hints.pauses = None;
        let covered = match Zones.search(&wider, limits) {
            Err(Abort::Failure(failure)) if failure.cause == Cause::Model => Findings::default(),
            result => result?,
        };
        if let Some(limit) = covered.limit() {
            findings.merge(Findings::stopped(wider.asked, limit));
        }
        let mut clocks = pass.program.adversary.clocks.all.iter();
        let cause = match clocks.any(|it| it.apart.is_some_and(|apart| apart > 0)) {
            true => Undecided::ClockRanges,
            false => Undecided::PartialJumps,
        };
        let doubtful = wider.asked.iter();
        let doubtful = doubtful
            .filter(|it| !covered.unviolated.contains(*it) || covered.undecided.contains_key(it));
        findings.undecided.extend(doubtful.map(|it| (it, cause)));
        let unviolated = findings.unviolated.iter();
        findings.unviolated = unviolated
            .filter(|it| findings.undecided.get(it) != Some(&cause))
            .collect();
        findings.cutoffs.extend(covered.cutoffs);
        findings.statistics.states += covered.statistics.states;
        findings.statistics.transitions += covered.statistics.transitions;
        Ok(findings)
    }
}
