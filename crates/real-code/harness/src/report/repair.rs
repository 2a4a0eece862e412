//! Chooses the *repair* for a finding, which is the advice on how to fix it. A repair may only rely on what the finding's run has
//! shown.
//!
//! An `Example` is a violation with the run that shows it. A *defect* is a known kind of bug, and has a standard repair. A *clue* is
//! an observation that may explain a violation. For an application, the *premise* is what a comparison with passing runs has shown,
//! such as a lost update. A *round* is one acquisition of the lock with its work and its release.

use super::wording::joined;
use crate::clue::Clue;
use crate::defect::{Defect, Evidence};
use crate::findings::{Example, Premise};
use crate::property::Property;

/// The repair for code that works without the earlier fault. The usual repair of the defect does not apply to such code.
const AFTER_FAULT: &str = "The worker can take and use the lock again only if there was no \
     earlier fault. After a fault, clear the worker's local state about the lock. Also set up \
     again whatever the server may have lost, such as a connection, a session or a script.";

impl Example {
    /// The repair for one defect of this example, or for the failed check of an application. An application gets a repair only if
    /// its run shows a premise. The repairs of clues take precedence over the repair of the defect.
    pub(super) fn repair(&self, defect: Option<Defect>) -> Option<String> {
        if let Some(comparison) = &self.comparison {
            return comparison.premise.map(Premise::repair).map(str::to_owned);
        }
        let clues = self.violation.evidence.iter().filter_map(Evidence::clue);
        let repairs = joined(clues.map(Clue::repair), " ");
        if !repairs.is_empty() {
            return Some(repairs);
        }
        let defect = defect?;
        let repair = if self.suggests_stale_state(defect) {
            AFTER_FAULT
        } else {
            defect.repair()
        };
        Some(repair.to_owned())
    }

    /// Whether a worker has the defect only in a round after a fault that has affected this worker or its server. That suggests that
    /// the worker keeps outdated state from before the fault.
    fn suggests_stale_state(&self, defect: Defect) -> bool {
        // These defects concern what the server stores or decides, or have a more exact repair.
        let has_other_cause = matches!(
            defect,
            Defect::SharedOwner
                | Defect::EarlyTakeover
                | Defect::ShortLease
                | Defect::NoExpiry
                | Defect::SkippedCleanup
        );
        let is_struck = |evidence: &Evidence| {
            let mut faults = self.schedule.faults.iter();
            faults.any(|fault| fault.worker == evidence.worker || fault.kind.strikes_server())
        };
        let mut evidence = self.violation.evidence.iter();
        self.violation.property == Property::UseAfterFault
            && !has_other_cause
            && evidence.any(|it| it.defect() == Some(defect) && is_struck(it))
    }
}
