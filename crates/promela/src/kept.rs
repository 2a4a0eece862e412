//! Where it stands what the asked properties remember.

use std::collections::BTreeMap;

use fencepost_semantics::property::Property;

/// Who acts under a grant: a client under its latest, a message under that with which it was sent.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Bearer {
    Client(u8),
    Letter(u8),
}

/// The variables of the books.
#[derive(Clone, Debug, Default)]
pub(super) struct Books {
    /// Whether a promise runs, and for how long; by lock, server and client.
    pub(super) promises: BTreeMap<(u8, u8, u8), (String, String)>,
    /// The rank of a grant, by lock and who acts under it.
    pub(super) ranks: BTreeMap<(u8, Bearer), String>,
    /// Whether the newest grant of a lock stands.
    pub(super) newest: BTreeMap<u8, String>,
    /// By client and lock.
    pub(super) believes: BTreeMap<(u8, u8), String>,
    pub(super) wants: BTreeMap<(u8, u8), String>,
    /// Last reads, by thread and protected value.
    pub(super) lasts: BTreeMap<(u8, u8), String>,
    /// Who was overtaken, by protected value and who writes it.
    pub(super) overtaken: BTreeMap<(u8, Bearer), String>,
    /// Which promise a message gives back, by lock and message: see `letters`.
    pub(super) late: BTreeMap<(u8, u8), String>,
    /// The latest read of any thread of a client, by client and protected value.
    pub(super) client_reads: BTreeMap<(u8, u8), String>,
    /// What an unanswered instant call has read, by thread and protected value.
    pub(super) call_reads: BTreeMap<(u8, u8), String>,
    /// The highest token, by lock.
    pub(super) tokens: BTreeMap<u8, String>,
    /// By lock and client: whether its token is still to be shown, the highest earlier and the lowest later token.
    pub(super) unshown: BTreeMap<(u8, u8), [String; 3]>,
    /// The highest counter for which an effect has happened.
    pub(super) highest_jobs: BTreeMap<u8, String>,
    /// For what an effect has happened, by effect and the kind of its job.
    pub(super) done: BTreeMap<(u8, String), Done>,
    /// What says that a property was violated.
    pub(super) violated: BTreeMap<Property, String>,
}

/// For what an effect has happened: an array of yes and no from a lowest number on, or a sorted list.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Done {
    pub(super) array: String,
    pub(super) low: i32,
    pub(super) count: usize,
}
