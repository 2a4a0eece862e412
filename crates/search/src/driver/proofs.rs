//! [`Proofs`]: what the search of an over-approximation shows about the program itself.

use std::collections::BTreeSet;

use fencepost_semantics::coverage::Coverage;
use fencepost_semantics::interpreter::cutoff::Cutoff;
use fencepost_semantics::property::CheckSet;
use fencepost_semantics::property::blind_writes::Unfenced;

use crate::findings::{Bound, Statistics};
use crate::{Abort, Cause, Findings, Limit, Stop};

/// It has no counterexample and no model error, because either may be spurious.
#[derive(Debug, Default)]
pub(super) struct Proofs {
    /// The properties that hold, subject to the cutoffs and bounds.
    pub(super) proved: CheckSet,
    /// Those that only the program itself can decide. An incomplete search leaves others in neither set.
    pub(super) suspected: CheckSet,
    pub(super) cutoffs: BTreeSet<Cutoff>,
    pub(super) bounds: Vec<Bound>,
    pub(super) stop: Stop,
    pub(super) coverage: Option<Coverage>,
    pub(super) statistics: Statistics,
    with_fast_steps: CheckSet,
    finished: CheckSet,
    asked: CheckSet,
    without_subject: CheckSet,
    unfenced: Option<Unfenced>,
}

impl Proofs {
    /// `None` if the over-approximation has a model error or needs a restart.
    pub(super) fn of(result: Result<Findings, Abort>) -> Result<Option<Proofs>, Abort> {
        let found = match result {
            Ok(found) => found,
            Err(Abort::Failure(it)) if it.cause != Cause::Model => return Err(it.into()),
            Err(_) => return Ok(None),
        };
        let is_suspected = |it: &_| {
            found.violations.contains_key(it)
                || found.undecided.contains_key(it)
                || found.stop == Stop::Complete && !found.unviolated.contains(*it)
        };
        Ok(Some(Proofs {
            proved: found
                .unviolated
                .iter()
                .filter(|it| !is_suspected(it))
                .collect(),
            suspected: found.asked.iter().filter(is_suspected).collect(),
            cutoffs: found.cutoffs,
            bounds: found.bounds,
            stop: found.stop,
            coverage: found.coverage,
            statistics: found.statistics,
            with_fast_steps: found.with_fast_steps,
            finished: found.finished,
            asked: found.asked,
            without_subject: found.without_subject,
            unfenced: found.unfenced,
        }))
    }

    /// Whether it proves nothing because of a limit, within which the program itself may still
    /// have a counterexample.
    pub(super) fn is_too_large(&self) -> bool {
        self.finished.is_empty()
            && self
                .stop
                .limit()
                .is_some_and(|it| !matches!(it, Limit::Time(_) | Limit::Interrupted))
    }
}

impl From<Proofs> for Findings {
    fn from(proofs: Proofs) -> Findings {
        Findings {
            asked: proofs.asked,
            unviolated: proofs.proved,
            finished: proofs.proved.filter(|id| proofs.finished.contains(id)),
            with_fast_steps: proofs.with_fast_steps,
            cutoffs: proofs.cutoffs,
            bounds: proofs.bounds,
            stop: proofs.stop,
            coverage: proofs.coverage,
            without_subject: proofs.without_subject,
            unfenced: proofs.unfenced,
            statistics: proofs.statistics,
            ..Findings::default()
        }
    }
}
