//! [`Subject`]: gives a [`Report`](crate::Report) one interface to the check of a model and to the
//! check of jobs.
//!
//! A *row* is the result for one property of a model. The properties of jobs have the type `Harm`.
//! A *goal* is a property that asks whether a situation can be reached.

use fencepost_check::job::JobCheck;
use fencepost_check::{CheckResult, ClientScope, PropertyResult};
use fencepost_job_line::Harm;
use fencepost_loader::{ExpectedVerdict, Properties};
use fencepost_report::Replayed;
use fencepost_report::job::{JobCase, verdicts};
use fencepost_report::scope::clients;
use fencepost_search::Verdict as SearchVerdict;

use crate::counterexample::Case;
use crate::{Clients, PropertyId, Verdict};

pub(crate) trait Subject {
    /// The properties that were checked.
    fn checked(&self) -> Vec<PropertyId>;
    fn verdict_on(&self, id: PropertyId) -> Verdict;
    fn clients(&self, id: PropertyId) -> Option<Clients>;
    /// The counterexample to a property, or the path to a goal, if the search has found it.
    fn case(&self, id: PropertyId) -> Option<Case<'_>>;
    fn variant(&self) -> Option<&str>;
    /// The number of states and the number of transitions.
    fn size(&self) -> (usize, usize);
}

fn not_checked(subject: &dyn Properties, id: PropertyId) -> Verdict {
    Verdict::NotChecked(
        subject
            .reason_to_skip(id)
            .unwrap_or_else(|| "not requested".to_owned()),
    )
}

fn row(check: &CheckResult, id: PropertyId) -> Option<&PropertyResult> {
    check.properties().find(|row| row.name() == id.name())
}

impl Subject for CheckResult {
    fn checked(&self) -> Vec<PropertyId> {
        self.properties.keys().copied().collect()
    }

    fn verdict_on(&self, id: PropertyId) -> Verdict {
        let Some(row) = row(self, id) else {
            return not_checked(&self.plan.model, id);
        };
        if let Some(reason) = row.vacuity() {
            return Verdict::Vacuous(reason);
        }
        let is_goal = row.info().is_goal();
        // The search looks for a goal as it looks for a violation. A proof therefore means that the
        // goal is unreachable.
        match &row.verdict {
            SearchVerdict::Reached(_) if is_goal => Verdict::Reached,
            SearchVerdict::Proved | SearchVerdict::ProvedWithin(_) if is_goal => {
                Verdict::Unreachable(row.search.bounds())
            }
            SearchVerdict::Proved => Verdict::Proved,
            SearchVerdict::ProvedWithin(bounds) => Verdict::ProvedWithin(bounds.clone()),
            SearchVerdict::Violated(_) | SearchVerdict::Reached(_) => Verdict::Violated,
            SearchVerdict::Unknown(why) => {
                Verdict::Unknown(clients::obstacle(row).unwrap_or_else(|| why.to_string()))
            }
        }
    }

    fn clients(&self, id: PropertyId) -> Option<Clients> {
        let row = row(self, id)?;
        Some(match row.clients {
            // `Undecided` means that a proof for any number of clients was tried without a result,
            // so the unknown verdict is about any number too.
            Some(ClientScope::Any | ClientScope::Undecided { .. }) => Clients::Any,
            _ => Clients::Exactly(row.model().client_count()),
        })
    }

    fn case(&self, id: PropertyId) -> Option<Case<'_>> {
        Some(Case::Model(Box::new(Replayed::of(self, row(self, id)?)?)))
    }

    fn variant(&self) -> Option<&str> {
        self.plan.variant.as_deref()
    }

    fn size(&self) -> (usize, usize) {
        (self.statistics().states, self.statistics().transitions)
    }
}

impl Subject for JobCheck {
    fn checked(&self) -> Vec<PropertyId> {
        self.plan
            .properties
            .iter()
            .map(|harm| PropertyId::from(harm.name()))
            .collect()
    }

    fn verdict_on(&self, id: PropertyId) -> Verdict {
        let design = &self.plan.jobs.design;
        let Some(own) = self
            .verdicts()
            .into_iter()
            .find(|own| own.harm.name() == id.name())
        else {
            return not_checked(design, id);
        };
        match own.verdict {
            ExpectedVerdict::Proved => Verdict::Proved,
            ExpectedVerdict::ProvedWithinBounds => {
                Verdict::ProvedWithin(Vec::from_iter(design.bound().map(String::from)))
            }
            ExpectedVerdict::Violated | ExpectedVerdict::Reached => Verdict::Violated,
            ExpectedVerdict::Unknown => Verdict::Unknown(verdicts::meaning(self, &own)),
        }
    }

    fn clients(&self, id: PropertyId) -> Option<Clients> {
        self.plan
            .properties
            .contains(Harm::named(id.name())?)
            .then(|| Clients::Exactly(verdicts::workers(self)))
    }

    fn case(&self, id: PropertyId) -> Option<Case<'_>> {
        Some(Case::Jobs(Box::new(JobCase::of(
            self,
            Harm::named(id.name())?,
        )?)))
    }

    fn variant(&self) -> Option<&str> {
        self.plan.variant.as_deref()
    }

    fn size(&self) -> (usize, usize) {
        // The first entry is the search for the verdicts.
        (self.searches[0].states, self.searches[0].transitions)
    }
}
