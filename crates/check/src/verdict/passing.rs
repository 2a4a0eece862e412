//! Decides whether a check passes.
//!
//! 1. Each verdict gets a [`Status`], from what its variant expects, or else from what the model requires.
//! 2. The worst status is the [`Conclusion`], unless the model has an omission, nothing was checked or a warning is denied.

use fencepost_loader::{Expected, ExpectedVerdict, Model};
use fencepost_search::Verdict;
use fencepost_semantics::property::Property;
use fencepost_semantics::property::blind_writes::Unfenced;

use crate::advice::storage::answer::StorageAnswer;
use crate::verdict::result::{CheckResult, PropertyResult};
use crate::verdict::status::{Conclusion, Status};

impl PropertyResult {
    /// The status of its verdict.
    pub(crate) fn decide(&self) -> Status {
        match self.unfenced() {
            Some(_) => Status::Violated,
            None => self.status_of_verdict(),
        }
    }

    /// The status if the checks of the data excuse what they seem to.
    fn status_of_verdict(&self) -> Status {
        let (plan, id) = (&self.plan, self.id);
        match (plan.expectation(id), &self.verdict) {
            (_, Verdict::Unknown(why)) if why.is_limit() => Status::Unknown,
            (Some(expected), verdict) if meets(verdict, expected) => Status::Good,
            (None, Verdict::Unknown(_)) if plan.model.is_note(id) && !plan.asked_by_name => {
                Status::Note
            }
            (_, Verdict::Unknown(_)) => Status::Unknown,
            (Some(expected), _) => Status::Unexpected(expected),
            (None, Verdict::Reached(_)) if !self.info().is_goal() => Status::Note,
            (None, _) if !self.is_refuted() => Status::Good,
            (None, _) if plan.deciding.contains(&id) => Status::Violated,
            (None, _) if plan.model.is_note(id) => Status::Note,
            (None, _) => Status::Finding,
        }
    }

    /// Whether it is a violation or an unreachable goal.
    fn is_refuted(&self) -> bool {
        if self.info().is_goal() {
            self.verdict.is_proof()
        } else {
            matches!(self.verdict, Verdict::Violated(_))
        }
    }

    /// Whether it is a violation or an unreachable goal, and more than a note. A variant may still expect it.
    pub fn is_defect(&self) -> bool {
        self.is_refuted()
            && (self.status == Status::Violated
                || !self.plan.model.is_note(self.id) && !self.plan.accepts(self.id)
                || self.unexcused_overlap().is_some())
    }

    /// For two holders that the model tolerates because its data is checked, why that check is no evidence.
    pub fn unfenced(&self) -> Option<Unfenced> {
        let is_tolerated = self.is_refuted() && self.status_of_verdict() == Status::Note;
        is_tolerated.then(|| self.unexcused_overlap())?
    }

    /// Likewise, even if a variant expects the two holders.
    fn unexcused_overlap(&self) -> Option<Unfenced> {
        if !self.plan.excuses_by_data(self.id) {
            return None;
        }
        let model = self.search.executed_model();
        if model.lacks_shared_data() {
            return Some(Unfenced::Unshared);
        }
        let overwrite = self.search.verdict(Property::StaleOverwrite.into());
        let why = self
            .search
            .found
            .unfenced
            .filter(|_| overwrite.is_proof())?;
        let mut others = Model::HARM
            .into_iter()
            .filter(|it| *it != Property::StaleOverwrite);
        (why == Unfenced::WithoutGrant || !others.any(|harm| model.shows_harm_of_overlap(harm)))
            .then_some(why)
    }
}

fn meets(verdict: &Verdict, expected: Expected) -> bool {
    matches!(
        (verdict, expected.verdict),
        (Verdict::Proved, ExpectedVerdict::Proved)
            | (
                Verdict::ProvedWithin(_),
                ExpectedVerdict::ProvedWithinBounds
            )
            | (Verdict::Violated(_), ExpectedVerdict::Violated)
            | (Verdict::Reached(_), ExpectedVerdict::Reached)
            | (Verdict::Unknown(_), ExpectedVerdict::Unknown)
    )
}

impl CheckResult {
    /// The overall result.
    #[must_use]
    pub fn conclusion(&self) -> Conclusion {
        match self.has_denied_warnings() {
            true => self.conclusion_of_verdicts().max(Conclusion::Fails),
            false => self.conclusion_of_verdicts(),
        }
    }

    pub(crate) fn conclusion_of_verdicts(&self) -> Conclusion {
        if self.error.is_some() {
            return Conclusion::Mistaken;
        }
        if self.empty_check().is_some() {
            return Conclusion::Fails;
        }
        let best = match self.plan.model.omissions[..] {
            [] => Conclusion::Holds,
            _ => Conclusion::Unknown,
        };
        self.rows()
            .map(|row| row.status.conclusion())
            .chain(self.storage_answer.iter().map(StorageAnswer::conclusion))
            .fold(best, Ord::max)
    }

    /// The error message if nothing was checked, which is a failure: no property applies to the model, or
    /// all verdicts are vacuous proofs that the variant does not expect.
    #[must_use]
    pub fn empty_check(&self) -> Option<&'static str> {
        let is_empty =
            |row: &PropertyResult| row.vacuity().is_some() && !self.plan.expected.contains(&row.id);
        if self.error.is_some() {
            None
        } else if self.properties.is_empty() && self.plan.model.program.clients.is_empty() {
            Some(
                "nothing was checked: a model without clients needs a `[property.NAME]` table or an `assert`",
            )
        } else if self.properties.is_empty() {
            Some(
                "nothing was checked: no property applies to this model; declare the lock as a `grant` \
                 or the protected value as `data`, and use it in an operation that a client calls",
            )
        } else if self.rows().all(is_empty) {
            Some(
                "nothing was checked: every proof is vacuous; fix the code that is never reached, or \
                 expect these verdicts in a `[[variant]]` if they are intended",
            )
        } else {
            None
        }
    }
}
