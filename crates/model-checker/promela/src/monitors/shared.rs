//! What all monitors use: the program, the violation flags, and ghost variables that travel with a message.

use std::collections::BTreeMap;

use fencepost_language::program::{ClientId, Link, Machine, Program, ThreadId};
use fencepost_semantics::interpreter::observation::Observation;
use fencepost_semantics::property::{CheckId, CheckSet, Property, Uses};

use crate::syntax::{Block, any, clear, set};

pub(super) struct Context<'a> {
    pub(super) program: &'a Program,
    pub(super) uses: Uses<'a>,
    pub(super) asked: CheckSet,
    pub(super) flags: BTreeMap<CheckId, String>,
}

impl Context<'_> {
    /// Flags a property, if it is asked and the condition holds.
    pub(super) fn violate(&self, property: Property, condition: &str) -> Block {
        match self.flags.get(&property.into()) {
            Some(flag) if condition != "0" && self.asked.contains(property) => {
                vec![set(flag, any([flag.clone(), condition.to_owned()]))]
            }
            _ => Vec::new(),
        }
    }

    /// The clients and their names.
    pub(super) fn clients(&self) -> impl Iterator<Item = (ClientId, &String)> {
        ClientId(0)
            .onwards()
            .zip(self.program.clients.iter().map(|it| &it.name))
    }

    /// The message slots of a link and their names.
    pub(super) fn messages(&self, link: &Link) -> impl Iterator<Item = (ThreadId, String)> + use<> {
        let from = self.program.sender_name(link.from);
        let to = self
            .program
            .machine_name(Machine::Server(link.service, link.server));
        link.messages()
            .zip((1..).map(move |position| format!("{from} to {to} ({position})")))
    }
}

/// Copies a variable to another, if that exists. A missing source counts as 0.
pub(super) fn copy(from: Option<&String>, to: Option<&String>) -> Block {
    Vec::from_iter(to.map(|to| set(to, from.map_or("0", String::as_str))))
}

/// Keeps a ghost variable with its message when that is duplicated, moved to another slot or removed.
pub(super) fn follow_message<'a>(
    seen: &Observation,
    variable: impl Fn(ThreadId) -> Option<&'a String>,
) -> Block {
    match *seen {
        Observation::Doubled {
            message: from,
            copy: to,
        } => copy(variable(from), variable(to)),
        Observation::Renumbered { from, to } => {
            [copy(variable(from), variable(to)), clear(variable(from))].concat()
        }
        Observation::Gone(message) => clear(variable(message)),
        _ => Vec::new(),
    }
}
