//! Tracks which clients want one lock and which believe that they hold it.
//!
//! Liveness is not checked. If it is asked, its variables are still kept, so that state counts match the checker's.

use std::collections::BTreeMap;

use fencepost_language::program::{ClientId, LockId};
use fencepost_semantics::interpreter::observation::Observation;
use fencepost_semantics::property::Property;

use super::shared::Context;
use crate::syntax::{Block, any, clear, set};
use crate::variables::Variables;

pub(super) struct Beliefs {
    lock: LockId,
    holds: BTreeMap<ClientId, String>,
    wants: BTreeMap<ClientId, String>,
}

impl Beliefs {
    pub(super) fn new(cx: &Context<'_>, lock: LockId, variables: &mut Variables) -> Beliefs {
        let name = &cx.program.locks[usize::from(lock)].name;
        let mut flags = |verb, is_needed| {
            let clients = cx.clients().filter(|_| is_needed);
            clients
                .map(|(id, client)| (id, variables.number(&format!("{client} {verb} {name}"), 1)))
                .collect()
        };
        let progress = cx.asks_any(&[Property::StuckLock, Property::WorkDone]);
        let beliefs = cx.asks_any(&[Property::BeliefOverlap, Property::BeliefWithoutEnd]);
        Beliefs {
            lock,
            holds: flags("holds", progress || beliefs),
            wants: flags("wants", progress),
        }
    }

    pub(super) fn holds(&self, client: ClientId) -> String {
        any(self.holds.get(&client).cloned())
    }

    pub(super) fn believe(&self, client: ClientId, holds: &str) -> Block {
        Vec::from_iter(self.holds.get(&client).map(|it| set(it, holds)))
    }

    pub(super) fn end_attempt(&self, client: ClientId) -> Block {
        clear(self.wants.get(&client))
    }

    pub(super) fn observe(&self, seen: &Observation) -> Block {
        match *seen {
            Observation::Wanted(client, lock) if lock == self.lock => {
                Vec::from_iter(self.wants.get(&client).map(|it| set(it, 1)))
            }
            Observation::Believes { client, lock, now } if lock == self.lock => {
                self.believe(client, if now { "1" } else { "0" })
            }
            Observation::Dropped(client, lock) if lock == self.lock => {
                [self.believe(client, "0"), self.end_attempt(client)].concat()
            }
            Observation::Rests(client) => self.end_attempt(client),
            _ => Vec::new(),
        }
    }
}
