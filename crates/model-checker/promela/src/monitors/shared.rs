//! Helpers for all *monitors*, which are the generated pieces of Promela code that check the properties.
//!
//! Promela is the input language of the model checker SPIN. Its expressions and variable names are strings here, and its
//! statements form a `Block`. A *ghost* variable stores something that only a monitor needs, such as a fact about a message.
//! A *link* holds the messages in flight on one connection, each in a *slot* that is identified by a `ThreadId`.

use std::collections::BTreeMap;

use fencepost_language::program::{ClientId, Link, Machine, Program, ThreadId};
use fencepost_semantics::interpreter::observation::Observation;
use fencepost_semantics::property::{CheckId, CheckSet, Property, Uses};

use crate::syntax::{Block, any, clear, set};

pub(super) struct Context<'a> {
    pub(super) program: &'a Program,
    pub(super) uses: Uses<'a>,
    /// The properties that are to be checked.
    pub(super) asked: CheckSet,
    /// For each property, the name of the Promela variable that records its violation.
    pub(super) flags: BTreeMap<CheckId, String>,
}

impl Context<'_> {
    /// Returns the statement that records a violation of the property if `condition` is true. Returns nothing if the property is
    /// not being checked, or if the condition is `0`, which is always false.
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

/// Returns the statement that copies the variable `from` to the variable `to`, or nothing if `to` does not exist. A missing source
/// counts as 0.
pub(super) fn copy(from: Option<&String>, to: Option<&String>) -> Block {
    Vec::from_iter(to.map(|to| set(to, from.map_or("0", String::as_str))))
}

/// Returns the statements that keep a ghost variable with its message when the message is duplicated, moved to another slot or
/// removed. `variable` gives the name of the ghost variable of a slot.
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
