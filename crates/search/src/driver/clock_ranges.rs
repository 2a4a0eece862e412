//! Extends the proofs of a timed program from the extremes of its clocks' offsets and jumps to everything between them.
//!
//! One timer for each threshold of a comparison is exact for listed offsets and whole jumps. With a range of offsets,
//! or jumps of a compared clock, a proof must also hold in a second search. There, each threshold has its own offset
//! and its own part of each jump. If that search finds a violation, the verdict is *unknown*. The tests are in
//! `crates/oracle/src/tests/stamps.rs`, which also checks that half an offset or jump violates nothing that was
//! proved.

use super::proofs::Proofs;
use crate::engine::{Abort, Pass};
use crate::findings::{Findings, Undecided};

/// Searches an over-approximation for the proofs among the findings, if instants can tell these values apart.
pub(super) fn cover(
    pass: &Pass,
    mut findings: Findings,
    search: &dyn Fn(&Pass) -> Result<Findings, Abort>,
) -> Result<Findings, Abort> {
    let unviolated = findings.unviolated.iter();
    let open = unviolated.filter(|it| !findings.undecided.contains_key(it));
    let open = pass.asking(open.collect());
    let is_needed =
        pass.program.timing.is_some() && !open.asked.is_empty() && findings.limit().is_none();
    let Some(program) = is_needed
        .then(|| pass.program.with_clock_ranges())
        .flatten()
    else {
        return Ok(findings);
    };
    let mut wider = open.widened(program, "a proof for all clock offsets and partial jumps");
    wider.hints.pauses = None;
    let covered = match search(&wider) {
        Err(restart @ Abort::Restart(_)) => return Err(restart),
        result => Proofs::of(result)?.unwrap_or_default(),
    };
    if let Some(limit) = covered.stop.limit() {
        findings.merge(Findings::stopped(wider.asked, limit));
    }
    let mut clocks = pass.program.adversary.clocks.all.iter();
    let cause = match clocks.any(|it| it.apart.is_some_and(|apart| apart > 0)) {
        true => Undecided::ClockRanges,
        false => Undecided::PartialJumps,
    };
    let doubtful = wider.asked.iter();
    let doubtful = doubtful.filter(|it| !covered.proved.contains(*it));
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
