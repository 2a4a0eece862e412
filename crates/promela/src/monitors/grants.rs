//! Numbers the grants of one lock in the order in which they begin; checks `stale-overwrite`.
//!
//! Invariant: a client carries the number of its latest grant, a message the number that its sender had when it
//! was sent, and 0 stands for no grant. No number exceeds `newest`.

use std::collections::BTreeMap;

use fencepost_language::program::{ClientId, DataId, LockId, ThreadId};
use fencepost_semantics::interpreter::observation::Observation;
use fencepost_semantics::next_state::SlotType;
use fencepost_semantics::property::Property;

use super::shared::{Context, copy, follow_message};
use crate::normalise::{Member, renumber};
use crate::syntax::{Block, any, clear, set, set_if};
use crate::variables::Variables;

/// Grant numbers are `short`s.
const MAX_GRANT: u32 = 32_767;
/// More grants in one transition can fail SPIN's bounds check on `rank_`.
const MAX_NEW_GRANTS: usize = 16;

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Actor {
    Client(ClientId),
    Message(ThreadId),
}

fn actor(cx: &Context<'_>, id: ThreadId) -> Actor {
    let thread = cx.program.threads.get(usize::from(id));
    thread.map_or(Actor::Message(id), |it| Actor::Client(it.client))
}

#[derive(Default)]
pub(super) struct Grants {
    newest: Option<String>,
    numbers: BTreeMap<Actor, String>,
    /// For each guarded value and writer: whether the value was written under a later grant.
    overtaken: BTreeMap<DataId, BTreeMap<Actor, String>>,
}

impl Grants {
    pub(super) fn new(cx: &Context<'_>, id: LockId, variables: &mut Variables) -> Grants {
        let mut grants = Grants::default();
        if !cx.asks_any(&[
            Property::TokenOrder,
            Property::StaleOverwrite,
            Property::FalseRejection,
        ]) {
            return grants;
        }
        let lock = &cx.program.locks[usize::from(id)].name;
        grants.newest = Some(variables.declare(
            &format!("newest grant of {lock}"),
            MAX_GRANT,
            1,
            SlotType::Plain,
        ));
        let guarded = || {
            (0..)
                .zip(&cx.program.data)
                .filter(|it| it.1.guard == Some(id))
        };
        let mut track = |actor, name: &str, can_write: &dyn Fn(DataId) -> bool| {
            grants.numbers.insert(
                actor,
                variables.number(&format!("rank of {name} in {lock}"), MAX_GRANT),
            );
            for (data, value) in guarded() {
                if cx.asked.contains(Property::StaleOverwrite)
                    && cx.program.sharing.permits(id) == 1
                    && can_write(data)
                {
                    let flag = variables.number(&format!("{name} overtaken in {}", value.name), 1);
                    grants
                        .overtaken
                        .entry(data)
                        .or_default()
                        .insert(actor, flag);
                }
            }
        };
        for (client, name) in cx.clients() {
            track(Actor::Client(client), name, &|data| {
                cx.uses.can_write(client, data)
            });
        }
        for link in &cx.program.network.links {
            let client = cx.program.client_of(link.from.thread);
            let reaches = |data| cx.uses.can_touch(link, data, true);
            if guarded().any(|it| reaches(it.0)) {
                for (message, name) in cx.messages(link) {
                    track(Actor::Message(message), &name, &|data| {
                        reaches(data) && cx.uses.can_write(client, data)
                    });
                }
            }
        }
        grants
    }

    fn tables(&self) -> impl Iterator<Item = &BTreeMap<Actor, String>> {
        self.overtaken.values().chain([&self.numbers])
    }

    pub(super) fn number(&self, client: ClientId) -> &str {
        &self.numbers[&Actor::Client(client)]
    }

    pub(super) fn is_newest(&self, cx: &Context<'_>, thread: ThreadId) -> String {
        let numbers = self
            .numbers
            .get(&actor(cx, thread))
            .zip(self.newest.as_ref());
        any(numbers.map(|(own, newest)| format!("({own} == {newest})")))
    }

    pub(super) fn begin(&self, client: ClientId) -> Block {
        let mut block = clear(
            self.overtaken
                .values()
                .filter_map(|it| it.get(&Actor::Client(client))),
        );
        if let Some(newest) = &self.newest {
            block.extend([
                set(newest, format!("{newest} + 1")),
                set(self.number(client), newest),
            ]);
        }
        block
    }

    pub(super) fn end(&self, client: ClientId) -> Block {
        clear(
            self.tables()
                .filter_map(|it| it.get(&Actor::Client(client))),
        )
    }

    pub(super) fn observe(&self, cx: &Context<'_>, seen: &Observation) -> Block {
        if let Observation::Wrote { thread, data, .. } = *seen {
            return self.write(cx, actor(cx, thread), data);
        }
        let updates = self.tables().flat_map(|table| {
            let variable = |id| table.get(&actor(cx, id));
            match *seen {
                Observation::Sent {
                    letter: message,
                    thread,
                    ..
                } => copy(variable(thread), variable(message)),
                _ => follow_message(seen, variable),
            }
        });
        updates.collect()
    }

    fn write(&self, cx: &Context<'_>, writer: Actor, data: DataId) -> Block {
        let (Some(flags), Some(own)) = (self.overtaken.get(&data), self.numbers.get(&writer))
        else {
            return Vec::new();
        };
        let mut block = cx.violate(Property::StaleOverwrite, &any(flags.get(&writer).cloned()));
        for (other, flag) in flags.iter().filter(|it| *it.0 != writer) {
            let other = &self.numbers[other];
            block.push(set_if(
                &format!("(0 < {other} && {other} < {own})"),
                flag,
                1,
            ));
        }
        block
    }

    pub(super) fn rank_length(&self) -> usize {
        self.numbers.len() + MAX_NEW_GRANTS + 2
    }

    pub(super) fn normalise(&self) -> Block {
        let Some(newest) = &self.newest else {
            return Vec::new();
        };
        let names = self.numbers.values().chain([newest]);
        let members: Vec<_> = names
            .map(|name| Member {
                name,
                offset: 0,
                is_weak: false,
            })
            .collect();
        renumber(&members, &format!("({newest} + 1)"))
    }
}
