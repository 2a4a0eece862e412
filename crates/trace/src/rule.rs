//! The `when` rule or declared fault that an event runs.

use fencepost_language::program::{Domain, Program, ServerId, ServiceId, Variable};
use fencepost_semantics::interpreter::{Event, EventKind, Value};

pub(crate) struct Rule<'a> {
    pub service: ServiceId,
    /// `None` if it runs once for the whole service.
    pub server: Option<ServerId>,
    pub name: Option<&'a str>,
    /// The header of a `when` rule; `None` for a fault.
    pub trigger: Option<&'a str>,
    /// The values of its `for any` variables.
    pub bindings: Vec<(&'a Variable, Value)>,
}

impl<'a> Rule<'a> {
    pub(crate) fn of(program: &'a Program, event: &Event) -> Option<Rule<'a>> {
        let kind = EventKind::of(event);
        let (EventKind::Serve(instance) | EventKind::Fault(instance)) = &kind else {
            return None;
        };
        let declared = &program.services[usize::from(instance.service)];
        let (name, trigger, code, binders, is_per_server) = if let EventKind::Serve(_) = kind {
            let it = &declared.acts[usize::from(instance.number)];
            let (name, trigger) = (it.given_name(), Some(it.trigger()));
            (name, trigger, it.code, &it.binders, it.of_each_server)
        } else {
            let it = &declared.faults[usize::from(instance.number)];
            let name = Some(&*it.name);
            (name, None, it.code, &it.binders, it.of_each_server)
        };
        let values = binders
            .iter()
            .zip(&instance.bound)
            .map(|(domain, &index)| match domain {
                Domain::Client => Value::Client(index),
                Domain::Server(_) => Value::Server(index),
                Domain::Number(low, _) => Value::Number(low + i32::from(index)),
                Domain::Choice(_) => Value::Choice(index),
                Domain::YesNo => Value::YesNo(index == 1),
            });
        let locals = &program.codes[usize::from(code)].locals;
        Some(Rule {
            service: instance.service,
            server: is_per_server.then_some(instance.server),
            name,
            trigger,
            bindings: locals.iter().zip(values).collect(),
        })
    }
}
