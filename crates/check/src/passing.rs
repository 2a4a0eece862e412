//! Decides whether a check passes.
//!
//! 1. Each verdict gets a strict [`Status`], from what the model requires or its variant expects.
//! 2. A [`Waiver`] may turn a failure into a note.
//! 3. The worst status is the [`Conclusion`], unless nothing was checked or a warning is denied.

use fencepost_loader::{
    Expected, ExpectedVerdict, Model, lacks_shared_data, shows_harm_of_overlap,
};
use fencepost_search::{Verdict, missing_background};
use fencepost_semantics::interpreter::cutoff::Cutoff;
use fencepost_semantics::property::blind_writes::Unfenced;
use fencepost_semantics::property::{Property, PropertyId};

use crate::evidence::Evidence;
use crate::older_files::waivers;
use crate::plan::CheckPlanExt;
use crate::plan::{CheckPlan, Criterion};
use crate::result::CheckResultExt;
use crate::result::{CheckResult, PropertyResult};
use crate::search::SearchExt;
use crate::status::StatusExt;
use crate::status::{Conclusion, Status, Waiver};
use crate::warnings::Warnings;

impl CheckPlan {
    /// Whether the property is `leaked-lock`, and neither the file nor the command asks for it.
    pub(super) fn is_optional_leak(&self, id: PropertyId) -> bool {
        id.is_leak(&self.model.program)
            && self.model.is_note(id)
            && !self.asked_by_name
            && self.expectation(id).is_none()
    }

    /// The status before any [`Waiver`].
    pub(super) fn strict_status(&self, id: PropertyId, verdict: &Verdict) -> Status {
        let is_goal = id.is_goal(&self.model.program);
        let expects_unknown = self.checks_expectations() && self.expected_unknown.contains(&id);
        if let Verdict::Unknown(why) = verdict {
            return match expects_unknown && !why.is_limit() {
                true => Status::Good,
                false => Status::Unknown,
            };
        }
        let decides = match (&self.criterion, self.expectation(id)) {
            (_, Some(expected)) if meets(verdict, expected) => return Status::Good,
            (_, Some(expected)) => return Status::Unexpected(expected),
            _ if expects_unknown => return Status::NoExpectation,
            _ if self.is_optional_leak(id) => self.model.listed_requirements().is_empty(),
            (Criterion::Deciding(deciding), _) => deciding.contains(&id),
            // These need no expectation, so without one they must hold.
            _ if id == PropertyId::Starvation || id.is_leak(&self.model.program) => true,
            _ => return Status::NoExpectation,
        };
        let violated = match decides {
            true => Status::Violated,
            false if self.model.is_note(id) => Status::Note,
            false => Status::Finding,
        };
        match verdict {
            Verdict::Proved | Verdict::ProvedWithin(_) if is_goal => violated,
            Verdict::Reached(_) if is_goal => Status::Good,
            Verdict::Proved | Verdict::ProvedWithin(_) => Status::Good,
            Verdict::Reached(_) => Status::Note,
            Verdict::Violated(_) => violated,
            Verdict::Unknown(_) => Status::Unknown,
        }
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
    )
}

impl<'a> Evidence<'a> {
    /// The verdict to report. A counterexample may show only a missing annotation, so it does not fail the check if a
    /// limit has stopped the search that would tell.
    pub(super) fn reported(&self) -> &'a Verdict {
        match self.assumed {
            Some(stopped @ Verdict::Unknown(why))
                if why.is_limit() && self.decide().0.is_failure() =>
            {
                stopped
            }
            _ => self.verdict,
        }
    }

    /// The status, and the waiver that it rests on.
    pub(super) fn decide(&self) -> (Status, Option<Waiver>) {
        let strict = self.strict();
        if strict.passes() {
            return (strict, None);
        }
        let has_unclear_work = missing_background(self.verdict) == Some(Cutoff::UnclearWork)
            && self.may_lack_background();
        let waiver = has_unclear_work
            .then_some(Waiver::UnclearWork)
            .or_else(|| {
                self.plan
                    .predates_format_8()
                    .then(|| waivers::waiver(self))?
            })
            .or_else(|| self.is_undecided_note().then_some(Waiver::UndecidedNote));
        match waiver {
            Some(_) => (Status::Note, waiver),
            None if strict == Status::Unknown
                && self
                    .as_assumed()
                    .is_some_and(|it| it.decide().0.is_failure()) =>
            {
                (Status::Violated, None)
            }
            None => (strict, None),
        }
    }

    pub(crate) fn strict(&self) -> Status {
        match self.unfenced() {
            Some(_) => Status::Violated,
            None => self.plan.strict_status(self.id, self.verdict),
        }
    }

    /// For two holders that the model tolerates because its data is checked, why that check is no evidence.
    pub(super) fn unfenced(&self) -> Option<Unfenced> {
        let is_note = self.plan.strict_status(self.id, self.verdict) == Status::Note;
        is_note.then(|| self.unexcused_overlap())?
    }

    /// Likewise, even if a variant expects the two holders.
    fn unexcused_overlap(&self) -> Option<Unfenced> {
        if !self.plan.excuses_by_data(self.id) {
            return None;
        }
        let model = self.search.executed_model();
        if lacks_shared_data(model) {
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
        (why == Unfenced::WithoutGrant || !others.any(|harm| shows_harm_of_overlap(model, harm)))
            .then_some(why)
    }

    pub(crate) fn is_violated(&self) -> bool {
        matches!(self.verdict, Verdict::Violated(_))
    }

    pub(crate) fn as_assumed(&self) -> Option<Evidence<'a>> {
        Some(Evidence {
            verdict: self.assumed?,
            assumed: None,
            ..*self
        })
    }

    /// A correct watchdog cannot be told from a job by the annotations that format 5 requires.
    pub(crate) fn may_lack_background(&self) -> bool {
        let expected = self.plan.expectation(self.id);
        missing_background(self.verdict).is_some()
            && expected.is_none_or(|expected| expected.verdict != ExpectedVerdict::Violated)
    }

    /// Before format 4, every property but `leaked-lock` needs a verdict.
    pub(crate) fn is_undecided_note(&self) -> bool {
        let (plan, Verdict::Unknown(why)) = (self.plan, self.verdict) else {
            return false;
        };
        let needs_verdict = plan.checks_expectations()
            || plan.asked_by_name
            || plan.model.format.predates_require();
        plan.is_optional_leak(self.id)
            || plan.model.is_note(self.id) && !needs_verdict && !why.is_limit()
    }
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

    pub(super) fn conclusion_of_verdicts(&self) -> Conclusion {
        if self.error.is_some() {
            return Conclusion::Mistaken;
        }
        if self.empty_check().is_some() {
            return Conclusion::Fails;
        }
        self.rows()
            .map(|row| row.status.conclusion())
            .max()
            .unwrap_or(Conclusion::Holds)
    }

    /// The error message if nothing was checked, which is a failure: no property applies to the model, or
    /// all verdicts are vacuous proofs that the variant does not expect.
    #[must_use]
    pub fn empty_check(&self) -> Option<&'static str> {
        let is_empty =
            |row: &PropertyResult| row.checks_nothing() && !self.plan.expected.contains(&row.id);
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

impl PropertyResult {
    /// Whether it is a violation or an unreachable goal, and more than a note. A variant may still expect it.
    pub fn is_defect(&self) -> bool {
        let is_violated = match self.info().is_goal() {
            true => self.verdict.is_proof(),
            false => matches!(self.verdict, Verdict::Violated(_)),
        };
        is_violated
            && (self.status == Status::Violated
                || !self.plan.model.is_note(self.id) && !self.plan.accepts(self.id)
                || self.evidence().unexcused_overlap().is_some())
    }

    /// Whether it is a vacuous proof. An older file keeps its exit code if it reaches the code that the property is about.
    fn checks_nothing(&self) -> bool {
        let is_unreached = |it| self.search.found.unreached_trigger(it).is_some();
        self.vacuity().is_some()
            && (!self.plan.model.format.predates_annotations()
                || self.id.built_in().is_none_or(is_unreached))
    }
}
