//! Hashes what a compiled state says about each client or server, regardless of its name.
//!
//! Symmetry reduction sorts the members by these signatures. Any signatures are sound, because the sorting only chooses
//! a permutation. Better signatures leave fewer representatives of the symmetric states.
//!
//! A *domain* is the set of clients, or the servers of one service, and its *members* are those clients or servers. A *slot* is one
//! variable of a state. A member's *signature* is a sum of hashes of the slots that belong to the member or mention it.

use std::collections::HashMap;

use fencepost_compiler::timed::Timed;
use fencepost_language::program::{ClientId, Domain, ServiceId};
use fencepost_semantics::interpreter::timed::Signatures;
use fencepost_semantics::next_state::{IDS_PER_POOL, NextState, Owner, SlotType};
use indexmap::IndexSet;

use crate::parallel::word::mix;

/// How each slot contributes to the signatures of one domain.
pub(super) struct Hasher {
    members: usize,
    places: Vec<Place>,
}

struct Place {
    /// A value that is mixed into the hash. It is equal for slots that a permutation can exchange.
    salt: u64,
    /// The member to which the slot belongs.
    owner: Option<u8>,
    content: Content,
}

enum Content {
    /// A value that no permutation changes. All values above this bound count as equal.
    UpTo(u16),
    /// A value that names a member. Each member has `width` consecutive values, beginning at `offset`.
    Name { offset: u16, width: u16 },
    /// One bit for each member.
    Set,
}

impl Hasher {
    pub(super) fn new(timed: &Timed, domain: &Domain) -> Hasher {
        let (slots, is_of_clients) = (timed.rules.slots(), *domain == Domain::Client);
        // The salts come from the numbers in `kinds`. A library's hash differs in WebAssembly, and so would the number of zones.
        let (mut counts, mut kinds) = (HashMap::new(), IndexSet::new());
        let mut places = Vec::from_iter((0..).zip(slots).map(|(at, slot)| {
            let count: &mut u16 = counts.entry(slot.owner).or_default();
            *count += 1;
            // Sorting can exchange the members of a list.
            let list = timed.rules.lists().iter().find(|it| it.contains(&at));
            let position = count.saturating_sub(list.map_or(0, |it| at - it.start));
            let (owner, others) = split(slot.owner, domain);
            let content = match slot.meaning {
                SlotType::Client(offset) if is_of_clients => Content::Name { offset, width: 1 },
                SlotType::Id(offset) | SlotType::WeakId(offset) if is_of_clients => Content::Name {
                    offset: offset + 1,
                    width: IDS_PER_POOL,
                },
                SlotType::Clients if is_of_clients => Content::Set,
                // Clients are sorted first, so they ignore the names of servers.
                SlotType::Server(..) if is_of_clients => Content::UpTo(1),
                SlotType::Server(service, offset)
                    if *domain == Domain::Server(ServiceId(service)) =>
                {
                    Content::Name { offset, width: 1 }
                }
                _ => Content::UpTo(u16::MAX),
            };
            Place {
                salt: mix(kinds.insert_full((others, position)).0 as u64),
                owner,
                content,
            }
        }));
        // The reference to a timer depends on the order of the members.
        for countdown in &timed.countdowns {
            places[usize::from(countdown.slot)].content = Content::UpTo(countdown.base + 1);
        }
        Hasher {
            members: domain.size(timed.rules.program()),
            places,
        }
    }

    pub(super) fn signatures(&self, slots: &[u16]) -> Signatures {
        let mut signatures: Signatures = std::iter::repeat_n(0, self.members).collect();
        // Most slots are 0, and contribute nothing.
        let groups = slots.as_chunks::<4>().0.iter().zip(self.places.chunks(4));
        for (values, places) in groups.filter(|it| *it.0 != [0; 4]) {
            for (value, place) in values.iter().zip(places).filter(|it| *it.0 != 0) {
                place.add(*value, &mut signatures);
            }
        }
        signatures
    }
}

impl Place {
    #[inline]
    fn add(&self, value: u16, signatures: &mut [u64]) {
        // The pool of an id may belong to no client.
        let mut add = |member: Option<usize>, detail: u64| {
            if let Some(sum) = member.and_then(|it| signatures.get_mut(it)) {
                let mixed = (self.salt ^ detail).wrapping_mul(0x9E37_79B9_7F4A_7C15);
                *sum = sum.wrapping_add(mixed ^ mixed >> 29);
            }
        };
        let owner = self.owner.map(usize::from);
        // A slot that names a member contributes to that member and to the slot's owner. Bit 0 of the detail distinguishes these
        // two roles, and bit 1 says whether the owner names itself.
        let mut mention = |member: u16, number: u16| {
            let member = Some(usize::from(member));
            let detail = u64::from(number) << 2 | u64::from(member == owner) << 1;
            add(member, detail);
            add(owner, detail | 1);
        };
        match self.content {
            Content::UpTo(bound) => add(owner, value.min(bound).into()),
            Content::Name { offset, width } => {
                if let Some(name) = value.checked_sub(offset) {
                    mention(name / width, name % width);
                }
            }
            Content::Set => (0..16)
                .filter(|it| value >> it & 1 == 1)
                .for_each(|it| mention(it, 0)),
        }
    }
}

/// Splits the owner of a slot into the member of the domain that it names, if any, and the rest. In the rest, the names that a
/// signature ignores are replaced by 0.
fn split(owner: Owner, domain: &Domain) -> (Option<u8>, Owner) {
    let anyone = ClientId(0);
    match (owner, domain) {
        (Owner::Client(client), Domain::Client) => (Some(client.into()), Owner::Client(anyone)),
        (Owner::ServerOfClient(service, _, client), Domain::Client) => (
            Some(client.into()),
            Owner::ServerOfClient(service, 0, anyone),
        ),
        (Owner::Clients(client, other), Domain::Client) => {
            let is_other = ClientId(u8::from(client != other));
            (Some(client.into()), Owner::Clients(anyone, is_other))
        }
        (Owner::Server(service, _), Domain::Client) => (None, Owner::Server(service, 0)),
        (Owner::Server(service, server), Domain::Server(own)) if service == *own => {
            (Some(server), Owner::Server(service, 0))
        }
        (Owner::ServerOfClient(service, server, client), Domain::Server(own))
            if service == *own =>
        {
            (Some(server), Owner::ServerOfClient(service, 0, client))
        }
        _ => (None, owner),
    }
}
