//! Finds the assignments that can keep a step from happening, such as a write to a variable that a `wait until` tests.
//! The slice would otherwise miss them: the step that depends on them never happens, so it is not in the trace.
//!
//! The *slice* is the set of steps on which a violation depends. A *guard* is a condition that must hold before a step can run. A
//! step's *journal* lists its reads (loads) and writes (stores). A pair `(usize, Location)` is the index of a step and the variable
//! that the step changes.

use std::collections::BTreeSet;

use fencepost_language::program::initial_state::VariableOwner;
use fencepost_language::program::{Expr, Instruction, Program, ThreadId, Type};
use fencepost_semantics::interpreter::Observation;
use fencepost_semantics::interpreter::journal::{Entry, Location, Scope};

use super::dependences::{client_branches, variable_of};
use crate::{Frame, Trace, changes, variables};

#[derive(Default)]
pub(super) struct Guards {
    /// The changes that a rule's guard, a `wait until`, or the test of a step without effect reads afterwards.
    pub stores: Vec<(usize, Location)>,
    /// For each of these changes, the first step that reads it in such a test.
    pub tests: BTreeSet<usize>,
}

impl Guards {
    /// Finds these assignments in the first `length` steps of the trace.
    pub(super) fn of(trace: &Trace, length: usize) -> Guards {
        let (program, mut guards) = (trace.program(), Guards::default());
        let of_rules = read_by_rules(program);
        // The last change of each location, until something reads it.
        let mut unread: Vec<(usize, Location)> = Vec::new();
        for (position, step) in trace.steps[..length].iter().enumerate() {
            let (mut loads, mut changed) = (Vec::new(), Vec::new());
            let mut branches = !client_branches(program, step).is_empty();
            for entry in trace.journal(position) {
                match entry {
                    Entry::Load(location) => loads.push(location),
                    Entry::Store {
                        location, old, new, ..
                    } if old != new && matches!(location.scope, Scope::State(_)) => {
                        changed.push(location);
                    }
                    Entry::Branch(..) => branches = true,
                    Entry::Store { .. } | Entry::Status(_) => {}
                }
            }
            let is_grant = |it: &Observation| matches!(it, Observation::Granted { .. });
            let grants = step.observes(is_grant);
            if branches && !grants && changed.is_empty() && guards.keep(&mut unread, &loads) {
                guards.tests.insert(position);
            }
            for location in changed {
                unread.retain(|it| it.1 != location);
                // What a service notes with a grant is shown with the lease.
                if is_plain(program, &location) && !(grants && changes::is_of_service(&location)) {
                    unread.push((position, location));
                }
            }
            guards.keep(&mut unread, &of_rules);
            for thread in program.threads.keys() {
                guards.keep(&mut unread, &awaited(program, &step.after, thread));
            }
        }
        guards
    }

    /// Moves the changes that overlap `read` from `unread` to `stores`, and returns whether it moved any.
    fn keep(&mut self, unread: &mut Vec<(usize, Location)>, read: &[Location]) -> bool {
        let count = self.stores.len();
        let kept = unread.extract_if(.., |it| read.iter().any(|read| read.overlaps(&it.1)));
        self.stores.extend(kept);
        self.stores.len() > count
    }
}

/// Whether the model's author has declared the variable, and the variable is not a lease, a timer or a protected value.
pub(crate) fn is_plain(program: &Program, location: &Location) -> bool {
    let variable = changes::declaration(program, location);
    let mut ty = &variable.ty;
    while let Type::Table(_, entry) = ty {
        ty = entry;
    }
    variables::is_declared(variable)
        && !matches!(ty, Type::Grant(_) | Type::Timer(_) | Type::Data(_))
}

fn read_by_rules(program: &Program) -> Vec<Location> {
    let mut all = Vec::new();
    for (id, service) in program.services.iter_enumerated() {
        for server in 0..service.servers {
            let (own, shared) = (
                VariableOwner::Server(id, server),
                VariableOwner::Service(id),
            );
            for rule in &service.acts {
                all.extend(read_by(&rule.condition, own, shared));
            }
        }
    }
    all
}

/// The variables of the `wait until` at which a thread stands.
pub(crate) fn awaited(program: &Program, now: &Frame, thread: ThreadId) -> Vec<Location> {
    let Some(Instruction::WaitUntil(condition)) = variables::line(program, now, thread) else {
        return Vec::new();
    };
    let client = program.client_of(thread);
    let node = VariableOwner::Node(program.clients[client].node);
    read_by(condition, VariableOwner::Client(client), node)
}

fn read_by(condition: &Expr, own: VariableOwner, shared: VariableOwner) -> Vec<Location> {
    let mut all = Vec::new();
    for location in condition
        .places()
        .filter_map(|it| variable_of(it, own, shared))
    {
        all.extend(Some(location).filter(|it| !all.contains(it)));
    }
    all
}
