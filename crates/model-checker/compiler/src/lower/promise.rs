//! Finds the monitors' promise slots that mirror a grant field, and so need not be stored.
//!
//! This is a syntactic guess. The evaluator validates it on every transition, and the search restarts
//! without it if it fails.

use fencepost_language::program::{Instruction, LockId, Place, Type};
use fencepost_semantics::property::Monitors;

use super::builder::Builder;
use crate::ir::Derived;
use crate::layout::GrantField;

impl Builder<'_> {
    pub(super) fn derived_promises(&self, monitors: &Monitors) -> Vec<Derived> {
        let mut derived = Vec::new();
        for field in self
            .layout
            .grants
            .iter()
            .filter(|it| self.options.derives_promises && self.mirrors_promise(it))
        {
            for client in self.clients().filter(|it| field.can_name(*it)) {
                let key = (field.holder, u16::from(client) + 1);
                let define = |slot, source| Derived {
                    slot: self.layout.monitors.start + slot,
                    key,
                    source,
                };
                match (
                    monitors.promise(field.lock, field.server, client),
                    field.lease,
                ) {
                    (Some((active, None)), _) => derived.push(define(active, None)),
                    (Some((active, Some(remaining))), Some(lease)) => {
                        derived.extend([define(active, None), define(remaining, Some(lease))]);
                    }
                    _ => {}
                }
            }
        }
        derived
    }

    /// A promise runs in true time and outlives a crash. It also differs after `joins` and `promised`.
    fn mirrors_promise(&self, field: &GrantField) -> bool {
        let differs = |line: &Instruction| match line {
            Instruction::Grant {
                place,
                promised,
                joins,
                ..
            } if *joins || promised.is_some() => may_name(place, field.lock),
            _ => false,
        };
        !field.can_be_lost
            && field
                .lease
                .is_none_or(|it| self.layout.timers[&it].clock.is_none())
            && !self
                .program
                .codes
                .iter()
                .flat_map(|it| &it.lines)
                .any(differs)
    }
}

/// The locks of a table have consecutive numbers, and its type has only the first. So an indexed place may be any
/// lock from there on. A wrong "yes" only stores a slot that could have been derived.
fn may_name(place: &Place, lock: LockId) -> bool {
    match place.ty {
        Type::Grant(only) if place.path.is_empty() => only == lock,
        Type::Grant(first) => first <= lock,
        _ => false,
    }
}
