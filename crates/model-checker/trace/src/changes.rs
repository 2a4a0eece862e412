//! The variables that a step changes, under the model's names.
//!
//! The *journal* of a step lists the reads (`Load`) and writes (`Store`) of variables that the step makes, in order. A *location*
//! is a variable, or an entry or field in it. A `Frame` is the state between two steps of the trace. A value is *dead*, and is
//! forgotten, if no code can read it any more.

use fencepost_language::program::initial_state::VariableOwner;
use fencepost_language::program::{Instruction, Program, ServiceId, Type, Variable};
use fencepost_semantics::interpreter::Value;
use fencepost_semantics::interpreter::journal::{Entry, Location, Scope};

use crate::phrase::plain;
use crate::{Frame, Trace, variables};

/// The old and new value of a variable or table entry of a service.
pub(crate) struct ServiceChange<'a> {
    pub owner: VariableOwner,
    /// "lease[A]".
    pub name: String,
    pub ty: &'a Type,
    pub old: String,
    pub value: String,
}

/// An assignment that changes a local, or a variable of a client or node.
pub(crate) struct Store {
    pub location: Location,
    pub name: String,
    /// The value before the step, unless it [is forgotten](variables::is_forgotten).
    pub old: Option<String>,
    pub value: String,
    /// Whether the value is the result of a call.
    pub is_result: bool,
}

impl Trace {
    pub(crate) fn journal(&self, position: usize) -> Vec<Entry> {
        if self.is_folded(position) {
            return Vec::new();
        }
        let (node, event) = (&self.before(position).node, &self.steps[position].event);
        let journal = self.model.journal(node, event);
        journal.expect("the step has been replayed before")
    }
}

/// The changes at a service, server by server, without the data that the lock protects. If the step only moves clocks, only the
/// timers and leases that it ends are listed.
pub(crate) fn of_service(
    trace: &Trace,
    position: usize,
    service: ServiceId,
) -> Vec<ServiceChange<'_>> {
    let (program, step) = (trace.program(), &trace.steps[position]);
    let is_time = step.event.moves_clocks();
    let servers = 0..program.services[service].servers;
    let owners = servers.map(|it| VariableOwner::Server(service, it));
    let mut changes = Vec::new();
    for owner in owners.chain([VariableOwner::Service(service)]) {
        for (index, variable) in program.variables_of(owner).iter().enumerate() {
            let [old, new] = [trace.before(position), &*step.after].map(|now| {
                let value = &now.node.state.of(owner)[index];
                variables::leaves(program, plain(&variable.name), &variable.ty, value)
            });
            for ((_, _, old), (name, ty, new)) in old.into_iter().zip(new) {
                let has_ended = matches!(new, Value::Timer(0) | Value::Grant { to: None, .. });
                if matches!(ty, Type::Data(_)) || is_time && !has_ended {
                    continue;
                }
                let value = variables::describe(trace, &step.after, ty, new, 0);
                let old = variables::describe(trace, trace.before(position), ty, old, 0);
                if value != old {
                    changes.push(ServiceChange {
                        owner,
                        name,
                        ty,
                        old,
                        value,
                    });
                }
            }
        }
    }
    changes
}

/// The changes outside the services' state, with the last value of each location. They are read from the journal,
/// because the state after the step has lost the values that are dead.
pub(crate) fn stores(trace: &Trace, position: usize) -> Vec<Store> {
    let program = trace.program();
    let mut stores: Vec<Store> = Vec::new();
    for entry in trace.journal(position) {
        let Entry::Store {
            location,
            old,
            new,
            at: Some((code, pc)),
        } = entry
        else {
            continue;
        };
        let variable = declaration(program, &location);
        if is_of_service(&location) || old == new || !variables::is_declared(variable) {
            continue;
        }
        let (name, ty) = part(program, &location);
        let lines = &program.codes[code].lines;
        let before = trace.before(position);
        let describe = |value| variables::describe(trace, before, ty, value, 0);
        let old = match stores.iter().position(|it| it.location == location) {
            Some(earlier) => stores.remove(earlier).old,
            None => (!variables::is_forgotten(program, before, &location)).then(|| describe(&old)),
        };
        stores.push(Store {
            location,
            name,
            old,
            value: describe(&new),
            is_result: matches!(lines.get(usize::from(pc)), Some(Instruction::Call(_))),
        });
    }
    stores
}

/// The names and values of the client's and node's variables that a step reads before it writes them.
pub(crate) fn inputs(trace: &Trace, position: usize) -> Vec<(String, String)> {
    let before = trace.before(position);
    let (mut inputs, mut known) = (Vec::new(), Vec::<Location>::new());
    for entry in trace.journal(position) {
        let is_load = matches!(entry, Entry::Load(_));
        let (Entry::Load(location) | Entry::Store { location, .. }) = entry else {
            continue;
        };
        if let Scope::State(VariableOwner::Client(_) | VariableOwner::Node(_)) = location.scope
            && is_load
            && !known.iter().any(|it| it.overlaps(&location))
        {
            inputs.extend(binding(trace, before, &location));
        }
        known.push(location);
    }
    inputs
}

/// The type and value of a location, unless it is a local of an operation, rule or handler.
pub(crate) fn content<'a>(
    program: &'a Program,
    now: &'a Frame,
    location: &Location,
) -> Option<(&'a Type, &'a Value)> {
    let values: &[Value] = match location.scope {
        Scope::State(owner) => now.node.state.of(owner),
        Scope::Thread(thread) => &now.node.state.threads[thread].locals,
        Scope::Routine(_) => return None,
    };
    let whole = values.get(usize::from(location.variable))?;
    let value = location.path.iter().fold(whole, |value, at| match value {
        Value::Table(parts) | Value::Record(parts) => &parts[*at],
        Value::List(members) => members.get(*at).unwrap_or(&Value::None),
        none => none,
    });
    Some((part(program, location).1, value))
}

/// The name of a location and its [`content`], as text.
pub(crate) fn binding(trace: &Trace, now: &Frame, location: &Location) -> Option<(String, String)> {
    let (ty, value) = content(trace.program(), now, location)?;
    let (name, _) = part(trace.program(), location);
    Some((name, variables::describe(trace, now, ty, value, 0)))
}

pub(crate) fn is_of_service(location: &Location) -> bool {
    matches!(
        location.scope,
        Scope::State(VariableOwner::Service(_) | VariableOwner::Server(..))
    )
}

pub(crate) fn declaration<'a>(program: &'a Program, location: &Location) -> &'a Variable {
    let variables = match location.scope {
        Scope::State(owner) => program.variables_of(owner),
        Scope::Thread(thread) => &program.thread_code(thread).locals,
        Scope::Routine(code) => &program.codes[code].locals,
    };
    &variables[usize::from(location.variable)]
}

/// The name and type of a variable, table entry or record field.
pub(crate) fn part<'a>(program: &'a Program, location: &Location) -> (String, &'a Type) {
    let (variable, path) = (declaration(program, location), &location.path);
    let whole = (plain(&variable.name), &variable.ty);
    path.iter().fold(whole, |(name, ty), &at| match ty {
        Type::Table(_, of) => {
            let index = variables::describe_index(program, ty, at);
            (format!("{name}[{index}]"), &**of)
        }
        Type::Record(fields) => (format!("{name}.{}", plain(&fields[at].0)), &fields[at].1),
        Type::Queue(member, _) if at == 0 => (format!("(first of {name})"), &**member),
        Type::Queue(member, _) | Type::Set(member, _) => {
            (format!("(member {} of {name})", at + 1), &**member)
        }
        _ => (name, ty),
    })
}
