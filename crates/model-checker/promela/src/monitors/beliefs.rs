//! Tracks which clients believe that they hold one lock.
//!
//! Liveness is not checked. If it is asked, its variables are still kept, so that state counts match the checker's.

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

    pub(super) fn holds(&self, client: ClientId) -> String {
        any(self.holds.get(&client).cloned())
    }

    pub(super) fn believe(&self, client: ClientId, holds: &str) -> Block {
        Vec::from_iter(self.holds.get(&client).map(|it| set(it, holds)))
    }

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
