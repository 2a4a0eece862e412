//! The values that an instruction reads and assigns, taken from the journal of its step.
//!
//! The *journal* lists the reads (`Load`) and writes (`Store`) of variables that a step makes, in order. A *location* is a
//! variable, or an entry or field in it.

use fencepost_language::program::initial_state::VariableOwner;
use fencepost_language::program::{Base, CodeId, Expr, Pc, ServerId, ServiceId};
use fencepost_semantics::interpreter::Value;
use fencepost_semantics::interpreter::journal::{Entry, Location, Scope};

use super::execution::{Executed, Execution};
use crate::details::Binding;
use crate::narrate::grouped;
use crate::{calls, changes, variables};

/// A text to show beside a line of code, and the server that the text is about, if any.
pub(super) type Effect = (String, Option<(ServiceId, ServerId)>);

impl Execution<'_> {
    /// Describes the variables of an expression as "name = value". If `of` is `None`, the expression is the guard of a rule. The
    /// journal does not say which instruction reads, so a location is left out if it can have had different values.
    pub(super) fn values(&self, code: CodeId, expr: &Expr, of: Option<&Executed>) -> Vec<Effect> {
        let reads = of.map_or(0..self.journal.len(), |it| it.reads.clone());
        let server = of.and_then(|it| it.server);
        let (program, journal) = (self.trace.program(), &self.journal);
        let mut effects = Vec::new();
        for place in expr.places() {
            let loads = reads.clone().filter_map(|index| match &journal[index] {
                Entry::Load(it) if self.is_in(it, code, place.base) => Some((it, index)),
                _ => None,
            });
            for (location, indices) in grouped(loads) {
                let own = server_of(location);
                if !variables::is_declared(changes::declaration(program, location))
                    || own.is_some() && server.is_some_and(|it| Some(it) != own)
                    || location.path.len() != place.path.len()
                {
                    continue;
                }
                let mut values: Vec<_> = indices
                    .iter()
                    .map(|it| self.loaded(location, *it))
                    .collect();
                values.dedup();
                if let [Some(value)] = &values[..] {
                    let effect = (
                        format!("{} = {value}", changes::part(program, location).0),
                        own,
                    );
                    if !effects.contains(&effect) {
                        effects.push(effect);
                    }
                }
            }
        }
        effects
    }

    /// Whether a location is in the variable that a routine calls `base`.
    fn is_in(&self, location: &Location, code: CodeId, base: Base) -> bool {
        let program = self.trace.program();
        let runs = |service: ServiceId| program.services[service].codes().any(|it| it == code);
        let variable = match (location.scope, base) {
            (Scope::State(VariableOwner::Server(service, _)), Base::Server(it))
            | (Scope::State(VariableOwner::Service(service)), Base::Shared(it))
                if runs(service) =>
            {
                it
            }
            (Scope::State(VariableOwner::Client(_)), Base::Client(it))
            | (Scope::State(VariableOwner::Node(_)), Base::Node(it)) => it,
            (Scope::Thread(thread), Base::Local(it)) if program.threads[thread].code == code => it,
            (Scope::Routine(own), Base::Local(it)) if own == code => it,
            _ => return false,
        };
        variable == location.variable
    }

    /// The value that the journal's entry at `index` reads, if that is known.
    fn loaded(&self, location: &Location, index: usize) -> Option<String> {
        let (trace, position) = (self.trace, self.position);
        let (program, before) = (trace.program(), trace.before(position));
        let mut earlier = self.journal[..index].iter().rev();
        let stored = earlier.find_map(|entry| match entry {
            Entry::Store {
                location: it, new, ..
            } if it.overlaps(location) => Some((it, new)),
            _ => None,
        });
        match (stored, location.scope) {
            (Some((it, new)), _) => (it == location).then(|| self.describe(location, new)),
            (None, Scope::Routine(code)) => {
                let calls = calls::of_step(trace, position);
                let calls = calls.iter().filter(|it| it.callee(program).code == code);
                let mut values: Vec<_> = calls
                    .map(|it| it.arguments.get(usize::from(location.variable)))
                    .collect();
                values.dedup();
                match values[..] {
                    [Some(value)] if location.path.is_empty() => {
                        Some(self.describe(location, value))
                    }
                    _ => None,
                }
            }
            (None, _) => Some(changes::binding(trace, before, location)?.1),
        }
    }

    pub(super) fn describe(&self, location: &Location, value: &Value) -> String {
        let (_, ty) = changes::part(self.trace.program(), location);
        let before = self.trace.before(self.position);
        variables::describe(self.trace, before, ty, value, 0)
    }

    /// What an instruction assigns, with the first old and the last new value of each location.
    pub(super) fn stores(&self, instruction: (CodeId, Pc)) -> Vec<Effect> {
        let (program, journal) = (self.trace.program(), &self.journal);
        let stores = journal
            .iter()
            .enumerate()
            .filter_map(|(index, entry)| match entry {
                Entry::Store {
                    location,
                    old,
                    new,
                    at,
                } if *at == Some(instruction) => Some((location, (index, old, new))),
                _ => None,
            });
        let mut effects = Vec::new();
        for (location, values) in grouped(stores) {
            if !variables::is_declared(changes::declaration(program, location)) {
                continue;
            }
            let ((first, old, _), (_, _, new)) = (values[0], values[values.len() - 1]);
            let writes =
                |it: &Entry| matches!(it, Entry::Store { location: it, .. } if it == location);
            let is_known = match location.scope {
                // Another server may have written its own local.
                Scope::Routine(_) => false,
                _ => {
                    journal[..first].iter().any(writes)
                        || !variables::is_forgotten(
                            program,
                            self.trace.before(self.position),
                            location,
                        )
                }
            };
            let change = Binding {
                name: changes::part(program, location).0,
                old: is_known.then(|| self.describe(location, old)),
                value: self.describe(location, new),
            };
            effects.push((change.to_string(), server_of(location)));
        }
        effects
    }
}

fn server_of(location: &Location) -> Option<(ServiceId, ServerId)> {
    match location.scope {
        Scope::State(VariableOwner::Server(service, server)) => Some((service, server)),
        _ => None,
    }
}
