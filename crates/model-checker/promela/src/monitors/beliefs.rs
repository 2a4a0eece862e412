//! Generates the Promela code that tracks which clients believe that they hold one lock.
//!
//! Promela is the input language of the model checker SPIN. The methods here return Promela expressions as strings, and statements
//! as a `Block`. A client's *belief* begins at the annotation `hold` in its code, and ends at `drop` or when the timer of
//! `hold while` expires.
//!
//! The exported model does not check liveness. If a liveness property is requested (`asked`), its variables are still kept, so
//! that SPIN counts the same number of states as Fencepost.

use std::collections::BTreeMap;

use fencepost_document::collections::IntoTree;
use fencepost_language::program::{ClientId, LockId};
use fencepost_semantics::interpreter::observation::Observation;
use fencepost_semantics::property::reads_beliefs;

use super::shared::Context;
use crate::syntax::{Block, any, set};
use crate::variables::Variables;

pub(super) struct Beliefs {
    lock: LockId,
    /// The name of each client's Promela flag. The map is empty if none of the requested properties depends on beliefs.
    holds: BTreeMap<ClientId, String>,
}

impl Beliefs {
    pub(super) fn new(cx: &Context<'_>, lock: LockId, variables: &mut Variables) -> Beliefs {
        let name = &cx.program.locks[lock].name;
        let is_needed = reads_beliefs(cx.program, cx.asked);
        let clients = cx.clients().filter(|_| is_needed);
        let flags = clients
            .map(|(id, client)| (id, variables.number(&format!("{client} holds {name}"), 1)));
        Beliefs {
            lock,
            holds: flags.into_map(),
        }
    }

    /// Returns the expression that says whether the client believes that it holds the lock. It is false if beliefs are not
    /// tracked.
    pub(super) fn holds(&self, client: ClientId) -> String {
        any(self.holds.get(&client).cloned())
    }

    /// Returns the statement that sets the client's flag to the expression `holds`, or nothing if beliefs are not tracked.
    pub(super) fn believe(&self, client: ClientId, holds: &str) -> Block {
        Vec::from_iter(self.holds.get(&client).map(|it| set(it, holds)))
    }

    /// Returns the statements that update the flags for something that has happened in a step of the model.
    pub(super) fn observe(&self, seen: &Observation) -> Block {
        match *seen {
            Observation::Believes { client, lock, now } if lock == self.lock => {
                self.believe(client, if now { "1" } else { "0" })
            }
            Observation::Dropped(client, lock) if lock == self.lock => self.believe(client, "0"),
            _ => Vec::new(),
        }
    }
}
