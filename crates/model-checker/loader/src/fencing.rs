//! Fencing rules: how a resource rejects requests from clients that have lost the lock.
//!
//! The *resource* is the storage that the lock protects. A *token* is a number that increases with
//! each grant of the lock, and that a client sends with its requests.

/// The resource's fencing rule.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum Fencing {
    /// Accept everything.
    Off,
    /// Reject a write whose token is below the highest token accepted so far.
    On,
    /// Like [`Fencing::On`], but reads also check and record the token.
    Reads,
    /// Like [`Fencing::On`], but an equal token is rejected too.
    Strict,
    /// Optimistic locking, without a token: accept a write only if the data still has the version
    /// that the client read.
    Cas,
    /// Accept only if the writer holds the lock at this instant, checked atomically with the write.
    Owner,
    /// Ask the lock service, then write: two steps, with room for a pause between them.
    Ask,
}

impl Fencing {
    /// Every rule, in the order in which help texts list them.
    pub const ALL: [Fencing; 7] = [
        Fencing::Off,
        Fencing::On,
        Fencing::Reads,
        Fencing::Strict,
        Fencing::Cas,
        Fencing::Owner,
        Fencing::Ask,
    ];

    /// The name of the rule in a model file and on the command line.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            Fencing::Off => "off",
            Fencing::On => "on",
            Fencing::Reads => "reads",
            Fencing::Strict => "strict",
            Fencing::Cas => "cas",
            Fencing::Owner => "owner",
            Fencing::Ask => "ask",
        }
    }

    /// All spellings; `writes` is a clearer alias of `on`.
    pub(crate) fn words() -> Vec<(&'static str, Fencing)> {
        let rules = Fencing::ALL.into_iter().map(|rule| (rule.name(), rule));
        rules.chain([("writes", Fencing::On)]).collect()
    }

    /// The rule that this word names.
    #[must_use]
    pub fn named(word: &str) -> Option<Fencing> {
        let known = Fencing::words()
            .into_iter()
            .find(|(known, _)| *known == word);
        known.map(|(_, rule)| rule)
    }

    /// Whether the resource compares tokens at all.
    #[must_use]
    pub fn compares_tokens(self) -> bool {
        matches!(self, Fencing::On | Fencing::Reads | Fencing::Strict)
    }
}
