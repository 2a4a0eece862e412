//! Compares the verdicts with and without a *candidate*, a proposed change of settings, to decide whether the candidate is a fix and
//! what it costs.
//!
//! An *assessment* is the result for one property, such as holds, violated or unfinished. `before` has the assessments of the user's
//! configuration, and `after` has the assessments with the candidate. A *harm* is a violation that damages data or repeats an effect. A
//! *note* is a property that is reported but does not normally fail a check. The *price* of a fix is what gets worse with it. A
//! violated property has *lapsed* if the candidate does not prove it, but makes it inapplicable or *vacuous*, which means that the
//! situation that the property is about never arises.

use fencepost_document::wording::counted;
use fencepost_loader::Model;
use fencepost_semantics::property::{Property, PropertyId};
use indexmap::{IndexMap, IndexSet};

use super::is_harm;
use crate::advice::results::Effect;
use crate::decide::decided::Decided;
use crate::verdict::assessment::Assessment;
use crate::{Conclusion, Searched, Status, WithoutLock};

impl Assessment {
    fn is_worse_than(self, before: Assessment) -> bool {
        match self {
            Assessment::Holds => false,
            Assessment::Vacuous | Assessment::Inapplicable => before == Assessment::Holds,
            Assessment::Violated | Assessment::Undecided => self != before,
            Assessment::Unfinished => true,
        }
    }
}

/// The results of one check.
#[derive(Clone, Debug)]
pub(super) struct Assessments {
    /// The assessment of each checked property. The map is empty after a model error.
    by_property: IndexMap<PropertyId, Assessment>,
    bounds: Vec<String>,
    /// The proofs that hold for one number of clients, although any number was asked for.
    only_for: Vec<(PropertyId, usize)>,
    /// The properties whose violation fails the check.
    failing: Vec<PropertyId>,
    /// Present if the data is proved safe whatever the lock does.
    pub(super) without_lock: Option<WithoutLock>,
}

impl Assessments {
    pub(super) fn of(check: &Searched) -> Assessments {
        let is_cut_off = check.cut_off().is_some();
        let assessments = check
            .properties()
            .map(|it| (it.id, Assessment::of(it, is_cut_off)));
        let only_for = check
            .properties()
            .filter_map(|it| Some((it.id, it.only_proved_for()?)));
        Assessments {
            by_property: assessments.collect(),
            bounds: check.bounds(),
            without_lock: check.without_lock,
            failing: check
                .properties()
                .filter(|row| row.is_defect())
                .map(|row| row.id)
                .collect(),
            only_for: only_for.collect(),
        }
    }

    pub(super) fn unfinished(properties: &[PropertyId]) -> Assessments {
        let assessments = properties.iter().map(|id| (*id, Assessment::Unfinished));
        Assessments {
            by_property: assessments.collect(),
            bounds: Vec::new(),
            only_for: Vec::new(),
            failing: Vec::new(),
            without_lock: None,
        }
    }

    /// Returns the results for only these properties, or `None` if any of them has no result.
    pub(super) fn only(&self, properties: &[PropertyId]) -> Option<Assessments> {
        let mut part = self.clone();
        part.by_property.retain(|id, _| properties.contains(id));
        (part.by_property.len() == properties.len()).then_some(part)
    }

    /// Takes over the results for these properties.
    pub(super) fn extend(&mut self, other: &Assessments, properties: &[PropertyId]) {
        for id in properties {
            let assessment = other.by_property.get(id).unwrap_or(&Assessment::Unfinished);
            self.by_property.insert(*id, *assessment);
        }
    }

    pub(super) fn get(&self, id: PropertyId) -> Assessment {
        *self
            .by_property
            .get(&id)
            .unwrap_or(&Assessment::Inapplicable)
    }

    pub(super) fn violated(&self) -> impl Iterator<Item = PropertyId> {
        let all = self.by_property.keys().copied();
        all.filter(|id| self.get(*id) == Assessment::Violated)
    }

    pub(super) fn is_complete(&self) -> bool {
        !self
            .by_property
            .values()
            .any(|it| *it == Assessment::Unfinished)
    }

    /// The properties of `model` that may be worse in `after`, and have no result here.
    pub(super) fn missing(&self, model: &Model, after: &Assessments) -> Vec<PropertyId> {
        let by_default = PropertyId::predefined().filter(|it| *it != PropertyId::Starvation);
        let all = IndexSet::<_>::from_iter(by_default.chain(after.by_property.keys().copied()));
        let is_missing = |id: &PropertyId| {
            model.why_inapplicable(*id).is_none()
                && after.get(*id) != Assessment::Holds
                && matches!(
                    self.get(*id),
                    Assessment::Inapplicable | Assessment::Unfinished
                )
        };
        all.into_iter().filter(is_missing).collect()
    }
}

impl Effect {
    /// Adds whatever keeps the user's command from passing with the fix. `check` is the full result of that command, including the
    /// checks that follow the verdicts, such as the table of a storage.
    pub(super) fn add_decision(&mut self, check: &Decided) {
        let with = |status| check.properties().filter(move |row| row.status == status);
        let denied = check.lone_refusal().filter(|_| check.has_denied_warnings());
        (self.failing).extend(with(Status::Violated).chain(denied).map(|row| row.id));
        self.add_open(with(Status::Unknown).map(|row| row.id));
        self.has_unsafe_row = check.conclusion_of_table() != Conclusion::Holds;
    }

    /// Adds required properties without a proof, unless they are listed already.
    pub(super) fn add_open(&mut self, properties: impl Iterator<Item = PropertyId>) {
        for id in properties {
            let is_worse = self.worse.iter().any(|(other, _)| *other == id);
            if !is_worse && !self.open.contains(&id) && !self.lapsed.contains(&id) {
                self.open.push(id);
            }
        }
    }
}

/// The violations to fix in a model.
pub(super) struct Goal<'a> {
    model: &'a Model,
    violated: Vec<PropertyId>,
    has_harm: bool,
}

impl<'a> Goal<'a> {
    pub(super) fn new(model: &'a Model, violated: &[PropertyId]) -> Goal<'a> {
        Goal {
            model,
            violated: violated.to_vec(),
            has_harm: violated.iter().any(|it| is_harm(*it)),
        }
    }

    /// What a fix must prove: the harms if there are any, and otherwise the first violation.
    pub(super) fn needed(&self) -> impl Iterator<Item = PropertyId> {
        let violated = self.violated.iter().copied();
        violated.filter(|it| {
            if self.has_harm {
                is_harm(*it)
            } else {
                *it == self.violated[0]
            }
        })
    }

    /// Whether a new violation of the property rules out a fix. A fix may violate a progress property. It may violate a safety property
    /// only if it removes a harm, and it may never cause a harm.
    pub(super) fn forbids(&self, id: PropertyId) -> bool {
        if self.model.storage.is_some() && self.model.is_note(id) {
            return false;
        }
        let program = &self.model.program;
        let is_safety = !id.is_liveness(program)
            && !id.is_goal(program)
            && !id
                .built_in()
                .is_some_and(|it| it.is_note() || it == Property::FalseRejection);
        is_harm(id) || is_safety && !self.has_harm
    }

    /// Whether the results so far rule out the candidate.
    pub(super) fn is_refuted(&self, before: &Assessments, after: &Assessments) -> bool {
        let may_hold = |id| matches!(after.get(id), Assessment::Holds | Assessment::Unfinished);
        let is_new = |id| match before.get(id) {
            Assessment::Violated | Assessment::Unfinished => false,
            Assessment::Inapplicable => self.model.why_inapplicable(id).is_some(),
            Assessment::Holds | Assessment::Vacuous | Assessment::Undecided => true,
        };
        !self.needed().all(may_hold) || after.violated().any(|id| self.forbids(id) && is_new(id))
    }

    /// Computes what the candidate proves, what remains and what gets worse. `before` must have no [missing](Assessments::missing)
    /// result. `fixed` is the model of `after`.
    pub(super) fn effect(
        &self,
        before: &Assessments,
        after: &Assessments,
        fixed: &Model,
    ) -> Effect {
        let all = after.by_property.keys().chain(before.by_property.keys());
        let all = IndexSet::<_>::from_iter(all.copied());
        let is_meant = |id| self.violated.contains(&id) || self.has_harm && is_harm(id);
        let proved = all.iter().copied();
        let proved = proved.filter(|id| is_meant(*id) && after.get(*id) == Assessment::Holds);
        let proved = Vec::from_iter(proved);
        let clients = after.only_for.iter().find(|(id, _)| proved.contains(id));
        let mut bounds = after.bounds.clone();
        bounds.extend(clients.map(|(_, count)| counted(*count, "client")));
        let assessments = all.iter().map(|id| (*id, after.get(*id)));
        let remains = |id: &PropertyId| {
            before.get(*id) == Assessment::Violated
                && (!fixed.is_note(*id) || self.violated.contains(id) || after.failing.contains(id))
        };
        let has_lapsed = |id: &PropertyId| {
            matches!(
                after.get(*id),
                Assessment::Vacuous | Assessment::Inapplicable
            )
        };
        // A property that becomes unknown is part of the price.
        let is_open = |id: &PropertyId| {
            after.get(*id) == Assessment::Undecided
                && before.get(*id) == Assessment::Undecided
                && fixed.requires(*id)
        };
        Effect {
            open: all.iter().copied().filter(is_open).collect(),
            failing: after.failing.clone(),
            has_unsafe_row: false,
            without_lock: after.without_lock,
            lapsed: self.violated.iter().copied().filter(has_lapsed).collect(),
            bounds,
            proved,
            worse: assessments
                .filter(|(id, it)| it.is_worse_than(before.get(*id)))
                .collect(),
            remaining: after.violated().filter(remains).collect(),
        }
    }
}
