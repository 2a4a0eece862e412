//! Finds the step that gave a variable its value, for the explanation of a counterexample.
//!
//! A *location* is a variable, or an entry or field in it. A step's *journal* lists the reads and writes that the step makes. A
//! `Fact` is one sentence of the explanation.

use fencepost_language::program::{CodeId, Pc, Type};
use fencepost_semantics::interpreter::journal::{Entry, Location};
use fencepost_semantics::interpreter::{Event, Value};

use super::context::Context;
use super::facts::{Fact, Rank};
use crate::{changes, variables};

pub(super) struct Assignment {
    pub position: usize,
    pub location: Location,
    value: Value,
    at: Option<(CodeId, Pc)>,
}

impl Assignment {
    /// Returns a step's last assignment to a part of a location, unless the step leaves that part as it was.
    pub(super) fn in_step(
        context: &Context<'_>,
        position: usize,
        target: &Location,
    ) -> Option<Assignment> {
        let mut entries = context.trace.journal(position).into_iter().rev();
        let last = entries.find_map(|entry| match entry {
            Entry::Store {
                location, new, at, ..
            } if location.overlaps(target) => Some(Assignment {
                position,
                location,
                value: new,
                at,
            }),
            _ => None,
        });
        last.filter(|last| {
            let (name, _) = changes::part(context.program, &last.location);
            !last.holds_before(context, position)
                && !crate::phrase::is_of_library(context.program, &name)
        })
    }

    /// Returns the last assignment to a location before the step `end`, unless a restart has undone it.
    pub(super) fn before(
        context: &Context<'_>,
        end: usize,
        target: &Location,
    ) -> Option<Assignment> {
        let last = (0..end)
            .rev()
            .find_map(|it| Assignment::in_step(context, it, target));
        last.filter(|it| it.holds_before(context, end))
    }

    /// Whether the location has the assigned value just before the step at `position`.
    fn holds_before(&self, context: &Context<'_>, position: usize) -> bool {
        let now = context.trace.before(position);
        changes::content(context.program, now, &self.location)
            .is_some_and(|(_, value)| *value == self.value)
    }

    /// The name of the location, and its new value.
    pub(super) fn binding(&self, context: &Context<'_>) -> (String, String) {
        let (name, ty) = changes::part(context.program, &self.location);
        let value = variables::describe(
            context.trace,
            context.trace.before(self.position),
            ty,
            &self.value,
            0,
        );
        (name, without_lease(ty, value))
    }

    pub(super) fn fact(&self, context: &Context<'_>, rank: Rank) -> Fact {
        let (name, value) = self.binding(context);
        let is_initial = matches!(
            context.trace.steps[self.position].event,
            Event::Begin { .. }
        );
        let text = if is_initial {
            format!("`{name}` starts as {value}")
        } else {
            format!(
                "{} sets `{name}` to {value} at {}{}",
                context.accessor(self.position, &self.location),
                context.time(self.position),
                context.cite(self.at)
            )
        };
        Fact::new(rank, self.position, text)
            .naming_times((!is_initial).then_some(self.position))
            .of_access(context.reaches_storage(self.position))
    }
}

/// Removes the remaining lease from the description of a grant, so that "A (3 ticks left)" becomes "A".
pub(super) fn without_lease(ty: &Type, value: String) -> String {
    match (ty, value.rsplit_once(" (")) {
        (Type::Grant(_), Some((holder, _))) => holder.to_owned(),
        _ => value,
    }
}
