//! Decides which findings fail the test, given what is accepted and expected.
//!
//! - A *defect* is a known kind of bug, which has a name. The user can *accept* a defect with `--accept`, or *expect* a finding in an
//!   expectations file.
//! - A *note* is a defect that only costs time, and that a correct lock may have.
//! - A *class* is all violations with the same property, cause and defects. A class *decides* if it fails a test that does not expect
//!   it.
//! - An *example* is a violation together with the schedule of faults that shows it.
//! - A *fence* is a check by which the data store rejects the writes of a former holder, for example by their fencing token.
//! - The *traits* are what the runs without faults have shown about the lock.

use std::collections::BTreeSet;

use fencepost_audit::Property as Audited;
use fencepost_document::collections::{IntoTree, OrderBy};

use crate::defect::Defect;
use crate::expectations::Expected;
use crate::findings::{Class, Example, Findings};
use crate::options::Options;
use crate::property::{Cause, Property};
use crate::schedule::Schedule;

/// What a defect that was found means for the test.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Standing {
    Failed,
    Accepted,
    Expected,
    Note,
}

impl Standing {
    pub(super) fn name(self) -> &'static str {
        match self {
            Standing::Failed => "failed",
            Standing::Accepted => "accepted",
            Standing::Expected => "expected",
            Standing::Note => "note",
        }
    }
}

#[derive(Clone, Copy)]
pub(crate) struct Rules<'a> {
    options: &'a Options,
    findings: &'a Findings,
}

impl<'a> Rules<'a> {
    pub(crate) fn new(options: &'a Options, findings: &'a Findings) -> Rules<'a> {
        Rules { options, findings }
    }

    /// The wanted examples by property and cause, the simplest first.
    pub(super) fn examples(self, is_wanted: impl Fn(&Class) -> bool) -> Vec<&'a Example> {
        let classes = self.findings.examples.iter().filter(|it| is_wanted(it.0));
        let mut examples: Vec<_> = classes.flat_map(|it| it.1.values()).collect();
        examples.order_by(|it| {
            (
                it.violation.property,
                it.violation.cause,
                it.schedule.complexity(),
            )
        });
        examples
    }

    /// The simplest example of a property. An example that fails the test is preferred, and then an example whose class decides.
    pub(crate) fn best_example(self, property: Property) -> Option<&'a Example> {
        let examples = self.examples(|it| it.property == property).into_iter();
        examples.min_by_key(|it| (!self.fails(it), !self.decides(&it.violation.class())))
    }

    /// Whether a finding of this class fails a test that does not expect it.
    pub(super) fn decides(self, class: &Class) -> bool {
        let (options, traits, property) = (self.options, &self.findings.traits, class.property);
        match (property, class.cause) {
            (_, Cause::Lease) => self.is_harm_of_lease(class) && !options.accepts_lease(),
            _ if self.is_accepted(class) || self.is_fenced_off(class) => false,
            // A worker with a fencing token relies on its fence, which exists for exactly this case. The worker's writes test that
            // fence.
            (Property::Audited(Audited::HoldAfterExpiry), _) => {
                !traits.has_tokens || traits.writers.is_empty()
            }
            _ => true,
        }
    }

    /// Whether the only problem is that a worker wrongly believes that it still holds the lock, and a fence has kept the data safe.
    pub(super) fn is_fenced_off(self, class: &Class) -> bool {
        let is_wrong_belief = matches!(
            class.property,
            Property::BeliefWithoutEnd
                | Property::Audited(
                    Audited::BeliefOverlap | Audited::HoldAfterExpiry | Audited::UnlockedWrite
                )
        );
        let mut found = self.findings.examples.keys();
        is_wrong_belief
            && !class.defects.is_empty()
            && self.unaccepted(class).all(Defect::is_unnoticed_loss)
            && self.findings.traits.has_fence
            && !found.any(|other| other.property.is_effect())
    }

    /// Whether every lock that expires allows this violation, and the violation damages the data or may damage it unobserved.
    pub(super) fn is_harm_of_lease(self, class: &Class) -> bool {
        let is_unjudged =
            class.property == Audited::BeliefOverlap.into() && !self.findings.traits.judges_data();
        class.cause == Cause::Lease && (class.property.is_effect() || is_unjudged)
    }

    fn is_accepted(self, class: &Class) -> bool {
        !class.defects.is_empty() && self.unaccepted(class).next().is_none()
    }

    /// The defects of a class that are neither notes nor accepted.
    fn unaccepted(self, class: &Class) -> impl Iterator<Item = Defect> {
        let defects = class.defects.iter().copied();
        defects.filter(move |it| !it.is_note() && !self.options.accepts(*it))
    }

    pub(super) fn defects(self) -> BTreeSet<Defect> {
        self.findings
            .examples
            .keys()
            .flat_map(|it| it.defects.clone())
            .into_set()
    }

    /// The defects that fail a test that does not expect them.
    pub(super) fn deciding_defects(self) -> BTreeSet<Defect> {
        let classes = self.findings.examples.keys().filter(|it| self.decides(it));
        classes.flat_map(|it| self.unaccepted(it)).into_set()
    }

    /// The defects that the expectations file does not list. The set is empty if the file has no list of defects.
    pub(super) fn new_defects(self) -> BTreeSet<Defect> {
        let listed = self.options.expectations.defects.as_ref();
        listed
            .map(|it| &self.deciding_defects() - &it.0)
            .unwrap_or_default()
    }

    /// Whether an example fails the test, given the expectations file.
    pub(crate) fn fails(self, example: &Example) -> bool {
        let class = example.violation.class();
        let listed = self.options.expectations.defects.as_ref();
        // `is_listed` is `None` if the file has no list of defects. A defect that is missing from the list overrides the property's
        // line.
        let is_listed =
            listed.map(|it| self.unaccepted(&class).all(|defect| it.0.contains(&defect)));
        let expected = self.options.expectations.properties.get(&class.property);
        match expected.map(|it| &it.0) {
            _ if is_listed == Some(false) && self.decides(&class) => true,
            Some(Expected::NotFound) => true,
            Some(Expected::Violated) => false,
            Some(Expected::ViolatedBy(kinds)) => !kinds.contains(&example.schedule.kinds()),
            None => self.decides(&class) && (is_listed.is_none() || class.defects.is_empty()),
        }
    }

    /// The defects because of which an example fails. These are its new defects if it has any, or else its defects that are not
    /// accepted, or else all of its defects. The set is empty if the example does not fail.
    fn failing_defects(self, example: &Example) -> BTreeSet<Defect> {
        let class = example.violation.class();
        let unaccepted = self.unaccepted(&class).into_set();
        let choices = [&unaccepted & &self.new_defects(), unaccepted, class.defects];
        let first = choices.into_iter().find(|it| !it.is_empty());
        first.filter(|_| self.fails(example)).unwrap_or_default()
    }

    /// The simplest example that fails because of this defect.
    fn failure_of(self, defect: Defect) -> Option<&'a Example> {
        let examples = self.examples(|it| it.defects.contains(&defect)).into_iter();
        let failing = examples.filter(|it| self.failing_defects(it).contains(&defect));
        failing.min_by_key(|it| it.schedule.complexity())
    }

    pub(super) fn standing(self, defect: Defect) -> Standing {
        if self.failure_of(defect).is_some() {
            Standing::Failed
        } else if self.options.accepts(defect) {
            Standing::Accepted
        } else if self.deciding_defects().contains(&defect) {
            Standing::Expected
        } else {
            Standing::Note
        }
    }

    pub(super) fn defects_with(self, standing: Standing) -> Vec<Defect> {
        self.defects()
            .into_iter()
            .filter(|it| self.standing(*it) == standing)
            .collect()
    }

    /// The failing examples that fit no defect.
    pub(crate) fn unnamed_failures(self) -> Vec<&'a Example> {
        let mut examples = self.examples(|it| it.defects.is_empty());
        examples.retain(|it| self.fails(it));
        examples
    }

    /// The defects that fail the test, and then the properties whose failures fit no defect, each with its simplest schedule.
    pub(crate) fn failures(self) -> Vec<(String, Schedule)> {
        let defects = self.defects().into_iter();
        let named =
            defects.filter_map(|it| Some((it.to_string(), self.failure_of(it)?.schedule.clone())));
        let unnamed = self.unnamed_failures().into_iter();
        let unnamed =
            unnamed.map(|it| (it.violation.property.name().to_owned(), it.schedule.clone()));
        let mut failures = Vec::from_iter(named.chain(unnamed));
        failures.dedup_by(|a, b| a.0 == b.0);
        failures
    }

    pub(super) fn failing_names(self) -> Vec<String> {
        self.failures().into_iter().map(|it| it.0).collect()
    }
}
