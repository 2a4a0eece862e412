//! Finds the violations that a correct design has too. They are *tolerated* (reported without failing the check) once the data is
//! proved safe.
//!
//! A conditional write does not lose updates, but an earlier holder can write first, and the current holder's write is then rejected.
//! The earlier holder's write is harmless only if it also does not rely on a value that has been replaced. If the store checks fencing
//! tokens (a *fence*), an idle holder need never learn that it has been replaced.
//!
//! A *harm* is a property about damaged data or a repeated effect. A *row* is the result for one property. A proof is *vacuous* if the
//! situation in which the property could fail never occurs.

use std::collections::BTreeSet;

use fencepost_language::program::Instruction;
use fencepost_loader::Model;
use fencepost_semantics::interpreter::{Event, Observation, runs_action};
use fencepost_semantics::property::{Property, PropertyId};

use crate::verdict::searched::{PropertyResult, Searched, is_harm};

impl Searched {
    /// Gives the harmless violations their status. The status depends on other verdicts, so this runs after each change of the
    /// verdicts.
    pub(crate) fn tolerate_harmless(&mut self) {
        let harmless = Vec::from_iter(self.properties().map(|row| self.is_harmless(row)));
        for (row, is_harmless) in self.properties.values_mut().zip(harmless) {
            if row.is_harmless != is_harmless {
                row.is_harmless = is_harmless;
                row.status = row.decide();
            }
        }
    }

    /// Lets a violation count although it has seemed harmless, because a further search has found a harmful case.
    pub(crate) fn withdraw_tolerance(&mut self, id: PropertyId) {
        let row = &mut self.properties[&id];
        row.is_harmless = false;
        row.status = row.decide();
    }

    pub(crate) fn harms(&self) -> impl Iterator<Item = &PropertyResult> {
        self.properties().filter(|row| is_harm(row.id))
    }

    /// The harms that have a proof which is not vacuous.
    pub fn excluded_harms(&self) -> Vec<PropertyId> {
        let proved = self.harms().filter(|row| row.is_evidence());
        proved.map(|row| row.id).collect()
    }

    fn is_harmless(&self, row: &PropertyResult) -> bool {
        if row.verdict.counterexample().is_none() || !self.plan.may_tolerate(row.id) {
            return false;
        }
        let keeps_updates = self.excluded_harms().contains(&Property::LostUpdate.into());
        match row.id.built_in() {
            Some(Property::StaleOverwrite) => {
                keeps_updates
                    && self.is_proved_if_asked(Property::StaleDecision)
                    && !self.has_broken_fence()
            }
            Some(Property::FalseRejection) => keeps_updates && !is_lone_refusal(row),
            _ => self.protects_data(keeps_updates),
        }
    }

    /// Whether every harm is ruled out, apart from stale writes that lose no update. Those are judged by their own row.
    fn protects_data(&self, keeps_updates: bool) -> bool {
        let is_ruled_out = |harm: Property| {
            keeps_updates && harm == Property::StaleOverwrite || self.is_proved_if_asked(harm)
        };
        !self.excluded_harms().is_empty() && Model::HARM.into_iter().all(is_ruled_out)
    }

    /// A holder has a token, and the store can refuse a write but never refuses the current holder. That store compares
    /// tokens, and should have stopped the stale write. If no operation only reads, the other properties cannot show this defect.
    fn has_broken_fence(&self) -> bool {
        let applies = |property: Property| self.plan.model.not_asked(property).is_none();
        let rejection = self
            .properties
            .get(&PropertyId::from(Property::FalseRejection));
        let only_reads = |lines: &[Instruction]| {
            lines
                .iter()
                .any(|line| matches!(line, Instruction::Read(_)))
                && !lines
                    .iter()
                    .any(|line| matches!(line, Instruction::Write(..)))
        };
        applies(Property::TokenOrder)
            && applies(Property::FalseRejection)
            && !(self.plan.model.program.codes.iter()).any(|code| only_reads(&code.lines))
            && rejection.is_none_or(|row| row.verdict.counterexample().is_none())
    }

    /// Whether the property does not apply to the model, or is proved.
    fn is_proved_if_asked(&self, property: Property) -> bool {
        let row = self.properties.get(&PropertyId::from(property));
        row.is_some_and(PropertyResult::is_sufficient_proof)
            || self.plan.model.not_asked(property).is_some()
    }
}

/// Whether the row is a `false-rejection` that needs neither a fault nor a second writer, judged by its shortest counterexample.
pub(crate) fn is_lone_refusal(row: &PropertyResult) -> bool {
    let needs_fault_or_rival = row.trace().is_some_and(|trace| {
        let program = trace.program();
        let seen = trace.steps.iter().flat_map(|step| &step.seen);
        let clients = BTreeSet::from_iter(seen.filter_map(|seen| match *seen {
            Observation::Granted { client, .. } => Some(client),
            Observation::Wrote { thread, .. } => Some(program.client_of(thread)),
            _ => None,
        }));
        // An `action` stands for the world outside the model, such as another writer.
        let has_action = trace.steps.iter().any(|step| match step.event {
            Event::Serve { .. } => runs_action(program, &step.event),
            _ => false,
        });
        trace.faults().total() > 0 || clients.len() > 1 || has_action
    });
    row.id == Property::FalseRejection.into() && !needs_fault_or_rival
}
