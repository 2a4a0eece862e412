//! The elements of a state vector. The search engines see a state as a vector of small integers, and each element is a *slot*.
//!
//! Two techniques make equivalent states equal, and both need to know what a slot means. *Symmetry reduction* renames identical
//! clients or servers. *Normalisation* renumbers ids, and replaces each counter by its *rank*, which is its position among the
//! counters that it can be compared with (its *class*). A *strong* slot keeps its counter or id in use, whereas a *weak* slot
//! only refers to it. A *tick* is the transition in which one unit of time passes.

use fencepost_language::program::{ClassId, ClientId, ServiceId};
/// A state vector.
pub type Slots = [u16];

/// Sorted slot indices.
pub type SlotSet = Vec<u16>;

/// One element of the state vector.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Slot {
    /// The slot's name in the model's terms, such as `lock[2].owner` or `A.token`.
    pub name: String,
    /// The slot's maximum value. The minimum is 0.
    pub most: u16,
    /// The part of the model that the slot belongs to.
    pub owner: Owner,
    /// The type of the slot's value.
    pub meaning: SlotType,
}

/// The owner of a slot, for symmetry reduction. Symmetric owners have corresponding slots in the
/// same order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum Owner {
    /// The slot belongs to the model as a whole.
    World,
    /// A server of a service.
    Server(ServiceId, u8),
    /// A client, including its threads.
    Client(ClientId),
    /// A service, server and client (`per client` variables, leases).
    ServerOfClient(ServiceId, u8, ClientId),
    /// A pair of clients (a client's `per client` table).
    Clients(ClientId, ClientId),
}

/// How normalisation and symmetry reduction treat a slot's values.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum SlotType {
    /// A value that is never renamed or renumbered.
    Plain,
    /// A client index plus this offset; 0 may mean nobody.
    Client(u16),
    /// The index of a server, plus an offset. The first field is the service, and the second field is the offset.
    Server(u8, u16),
    /// A set of clients, one bit each.
    Clients,
    /// A counter of this class, with an offset in the second field. Values from the offset up are normalised to offset + rank,
    /// and lower values are unchanged.
    Rank(ClassId, u16),
    /// A weak [`SlotType::Rank`]: it becomes 0 when no strong slot holds the value.
    WeakRank(ClassId, u16),
    /// An id, stored as offset + pool × [`IDS_PER_POOL`] + number. Numbers start at 1 and are
    /// normalised per pool. The clients' pools come first and are permuted with the clients; the
    /// services' pools follow.
    Id(u16),
    /// A weak [`SlotType::Id`]: it becomes 0 when no strong slot holds the id.
    WeakId(u16),
}

/// The size of an id pool, including 0 for `none`.
pub const IDS_PER_POOL: u16 = 16;

/// A set of slots that a tick updates independently of all others.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TickPart {
    /// The part's display name, such as `lock[2].owner`.
    pub label: String,
    /// The slots that the part reads and writes. No two parts share a slot.
    pub slots: SlotSet,
}
