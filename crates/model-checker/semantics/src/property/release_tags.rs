//! Ghost state: a value that each release of a client carries from where it is issued to where it takes effect.
//!
//! Ghost state is what the property monitors remember about an execution. It never affects the model.

use std::collections::BTreeMap;

use fencepost_language::program::{ClientId, IdRange, LockId, Program, ThreadId};

use super::Uses;
use super::basis::{Allocate, Store, Term};
use super::layout::{SlotIndex, message_name, message_owner, of_lock};
use crate::interpreter::observation::Observation;
use crate::slots::Owner;

#[derive(Clone, Debug)]
pub(super) struct ReleaseTags {
    threads: IdRange<ThreadId>,
    /// The tag of the request that the client is issuing.
    pub(super) current: SlotIndex,
    /// The tag of each of the client's messages that can release the lock.
    messages: BTreeMap<ThreadId, SlotIndex>,
}

impl ReleaseTags {
    pub(super) fn new(
        program: &Program,
        uses: &Uses<'_>,
        (client, lock): (ClientId, LockId),
        (what, max): (&str, u16),
        allocate: &mut Allocate<'_>,
    ) -> ReleaseTags {
        let (known, of) = (&program.clients[client], of_lock(program, lock));
        let mut messages = BTreeMap::new();
        for link in &program.network.links {
            if known.threads.contains(&link.from.thread)
                && !uses.clearing_by(link.service, lock).is_empty()
            {
                for id in link.messages() {
                    let name = format!("{}: {what}{of}", message_name(program, link, id));
                    messages.insert(id, allocate(name, max, message_owner(program, link)));
                }
            }
        }
        ReleaseTags {
            threads: known.threads.clone(),
            current: allocate(
                format!("{}: {what}{of}", known.name),
                max,
                Owner::Client(client),
            ),
            messages,
        }
    }

    /// The tag of the request of a thread or message; 0 if that is another client's.
    pub(super) fn of<S: Store + ?Sized>(&self, store: &S, id: ThreadId) -> S::Term {
        let own = self.threads.contains(&id).then_some(&self.current);
        own.or(self.messages.get(&id))
            .map_or(Term::number(0), |it| store.get(*it))
    }

    /// Moves the tags with the messages.
    pub(super) fn record<S: Store + ?Sized>(&self, store: &mut S, seen: &Observation) {
        let mut copy = |from: Option<ThreadId>, to| {
            if let Some(slot) = self.messages.get(&to) {
                store.set(*slot, from.map_or(Term::number(0), |it| self.of(store, it)));
            }
        };
        match *seen {
            Observation::Sent {
                thread: from,
                message: to,
                ..
            }
            | Observation::Doubled {
                message: from,
                copy: to,
            } => copy(Some(from), to),
            Observation::Renumbered { from, to } => {
                copy(Some(from), to);
                copy(None, from);
            }
            Observation::Gone(message) => copy(None, message),
            _ => {}
        }
    }
}
