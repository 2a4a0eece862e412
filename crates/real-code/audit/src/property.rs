//! The properties that an audit checks in a *history*, which is the list of events in the logs.
//!
//! Each property is named after the bug that violates it. A *grant* is one acquisition of the lock together with its renewals, and a
//! *token* is the grant's fencing token. The event `hold` says that a client starts to believe that it holds the lock.

use std::fmt;

/// A property of a lock or its data. If the model checker has the same property, the two have the same name.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Property {
    /// The leases of two clients overlap.
    GrantOverlap,
    /// The token of a later grant is not higher than the token of an earlier grant.
    TokenOrder,
    /// A release ends another client's grant.
    ForeignRelease,
    /// A renewal retakes a lock that another client held meanwhile.
    RegrantWhileHolding,
    /// Two clients believe that they hold the lock at the same time.
    BeliefOverlap,
    /// A client starts to believe that it holds the lock after its lease has ended.
    HoldAfterExpiry,
    /// A write is accepted under an older grant than an earlier write.
    StaleOverwrite,
    /// Two accepted writes were computed from the same version.
    LostUpdate,
    /// A write is accepted from a client without a lease.
    UnlockedWrite,
}

impl Property {
    /// All properties, in the order of a report.
    pub const ALL: [Property; 9] = [
        Property::GrantOverlap,
        Property::TokenOrder,
        Property::ForeignRelease,
        Property::RegrantWhileHolding,
        Property::BeliefOverlap,
        Property::HoldAfterExpiry,
        Property::StaleOverwrite,
        Property::LostUpdate,
        Property::UnlockedWrite,
    ];

    /// The name in reports and on the command line.
    pub fn name(self) -> &'static str {
        match self {
            Property::GrantOverlap => "grant-overlap",
            Property::TokenOrder => "token-order",
            Property::ForeignRelease => "foreign-release",
            Property::RegrantWhileHolding => "regrant-while-holding",
            Property::BeliefOverlap => "belief-overlap",
            Property::HoldAfterExpiry => "hold-after-expiry",
            Property::StaleOverwrite => "stale-overwrite",
            Property::LostUpdate => "lost-update",
            Property::UnlockedWrite => "unlocked-write",
        }
    }

    /// The property with this name.
    pub fn named(name: &str) -> Option<Property> {
        Property::ALL.into_iter().find(|it| it.name() == name)
    }

    /// What a history must contain so that the property can be checked.
    pub fn needs(self) -> &'static str {
        match self {
            Property::GrantOverlap => "a grant with a `ttl`",
            Property::TokenOrder => "a grant with a `token`",
            Property::ForeignRelease => "a release with an `owner`",
            Property::RegrantWhileHolding => "a successful renewal",
            Property::BeliefOverlap => "a successful acquisition, or a `hold`",
            Property::HoldAfterExpiry => "a `hold` after a grant with a `ttl`",
            Property::StaleOverwrite => "a write under a grant, or with a `token`",
            Property::LostUpdate => "a write with `based-on`",
            Property::UnlockedWrite => "a write, and a grant of its lock",
        }
    }
}

impl fmt::Display for Property {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(self.name())
    }
}
