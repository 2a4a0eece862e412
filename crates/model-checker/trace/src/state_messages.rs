//! Describes the messages that are in flight in a state, which means that they have been sent but have not yet arrived.
//!
//! A *link* is the connection between one caller and one server. A `Frame` is one state of the trace.

use fencepost_language::program::{Link, Program, ServerId};
use fencepost_semantics::interpreter::{DeliveryStage, Message, Value};

use crate::{Frame, Trace, phrase, variables};

/// A request or reply that has been sent, and has neither arrived nor been lost.
pub(crate) struct InFlight<'a> {
    pub link: Link,
    pub message: &'a Message,
}

impl InFlight<'_> {
    pub(crate) fn is_reply(&self) -> bool {
        matches!(self.message.way, DeliveryStage::Answers { .. })
    }

    /// "set(A's id 1)", "answer to set: refused".
    fn contents(&self, trace: &Trace, now: &Frame) -> String {
        let program = trace.program();
        let service = &program.services[self.link.service];
        let operation = &service.operations[usize::from(self.message.operation)];
        let name = phrase::plain(&operation.name);
        let describe = |(ty, value): (_, &Value)| variables::describe(trace, now, ty, value, 0);
        match &self.message.way {
            DeliveryStage::Asks { locals, .. } => {
                let declared = &program.codes[operation.code].locals;
                let arguments = declared.iter().map(|it| &it.ty).zip(locals);
                let arguments = arguments.take(operation.arguments.into());
                let arguments: Vec<_> = arguments.map(describe).collect();
                let copy = if self.message.is_copy { "copy of " } else { "" };
                format!("{copy}{name}({})", arguments.join(", "))
            }
            DeliveryStage::Answers {
                values: Some(values),
                ..
            } => {
                let values: Vec<_> = operation.answers.iter().zip(values).map(describe).collect();
                if values.is_empty() {
                    format!("response to {name}: accepted")
                } else {
                    format!("response to {name}: {}", values.join(", "))
                }
            }
            _ => format!("response to {name}: refused"),
        }
    }

    /// "A → redis 1, 2", for the same message to or from these servers.
    fn route(&self, program: &Program, servers: &[ServerId]) -> String {
        let caller = match self.link.from.server {
            Some((service, server)) => phrase::server(program, service, server),
            None => phrase::thread(program, self.link.from.thread),
        };
        let callee = match servers {
            [server] => phrase::server(program, self.link.service, *server),
            _ => {
                let service = phrase::service(program, self.link.service);
                format!("{service} {}", phrase::numbers(servers))
            }
        };
        if self.is_reply() {
            format!("{callee} → {caller}")
        } else {
            format!("{caller} → {callee}")
        }
    }
}

pub(crate) fn in_flight<'a>(program: &Program, now: &'a Frame) -> Vec<InFlight<'a>> {
    let links = program.network.links.iter().zip(&now.node.state.messages);
    links
        .flat_map(|(&link, all)| all.iter().map(move |message| InFlight { link, message }))
        .filter(|it| it.is_reply() || matches!(it.message.way, DeliveryStage::Asks { .. }))
        .collect()
}

/// The description of a message in flight. Equal messages to or from several servers of a service share one description.
pub(crate) struct Described {
    pub route: String,
    pub contents: String,
    /// Whether the message was not yet in flight in the state `before`.
    pub is_new: bool,
}

/// The messages in flight `now`.
pub(crate) fn describe(trace: &Trace, before: &Frame, now: &Frame) -> Vec<Described> {
    let program = trace.program();
    let mut old: Vec<_> = in_flight(program, before)
        .iter()
        .map(|it| (it.link, it.contents(trace, before)))
        .collect();
    // Each group has a key (caller, service, contents, whether it is new), one of its messages, and the servers concerned.
    let mut groups: Vec<(_, InFlight<'_>, Vec<ServerId>)> = Vec::new();
    for message in in_flight(program, now) {
        let (link, contents) = (message.link, message.contents(trace, now));
        let known = old.iter().position(|it| it.0 == link && it.1 == contents);
        let is_new = known.map(|it| old.swap_remove(it)).is_none();
        let key = (link.from, link.service, contents, is_new);
        let mut alike = groups.iter_mut().filter(|it| it.0 == key);
        match alike.find(|it| !it.2.contains(&link.server)) {
            Some((.., servers)) => servers.push(link.server),
            None => groups.push((key, message, vec![link.server])),
        }
    }
    groups
        .into_iter()
        .map(|((.., contents, is_new), message, servers)| Described {
            route: message.route(program, &servers),
            contents,
            is_new,
        })
        .collect()
}
