//! The built-in properties of a system of actors, with their names and the sentences that reports print for them.
//!
//! The properties are decided from *events*, with which the user says what a step means for the lock, such as a grant or a write.
//! A proof is *vacuous* if the situation that the property is about never arises.

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) enum BuiltIn {
    GrantOverlap,
    DoubleGrant,
    TokenOrder,
    BeliefOverlap,
    StaleOverwrite,
    LostUpdate,
}

/// What one step shows about a property, from best to worst.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) enum Evidence {
    /// The property applies to the step and holds, so a proof of the property is not vacuous.
    Held,
    /// The step cannot be judged, for this reason.
    Unclear(&'static str),
    Violated,
}

impl BuiltIn {
    pub(crate) const ALL: [Self; 6] = [
        Self::GrantOverlap,
        Self::DoubleGrant,
        Self::TokenOrder,
        Self::BeliefOverlap,
        Self::StaleOverwrite,
        Self::LostUpdate,
    ];
    /// The properties that detect damage to the data.
    pub(crate) const HARMS: [Self; 2] = [Self::StaleOverwrite, Self::LostUpdate];

    pub(crate) fn name(self) -> &'static str {
        match self {
            Self::GrantOverlap => "grant-overlap",
            Self::DoubleGrant => "double-grant",
            Self::TokenOrder => "token-order",
            Self::BeliefOverlap => "belief-overlap",
            Self::StaleOverwrite => "stale-overwrite",
            Self::LostUpdate => "lost-update",
        }
    }

    /// The sentence that describes a violation of the property.
    pub(crate) fn violation(self) -> &'static str {
        match self {
            Self::GrantOverlap => "two clients' leases overlap on one server",
            Self::DoubleGrant => "two clients have a quorum at the same time",
            Self::TokenOrder => {
                "a later grant's token is not higher than the token of an earlier grant"
            }
            Self::BeliefOverlap => "two clients are in the critical section at the same time",
            Self::StaleOverwrite => {
                "a write is accepted under an older lease than an earlier write"
            }
            Self::LostUpdate => "a write replaces a value that its client has not seen",
        }
    }

    /// The name of the event without which the property is not checked.
    pub(crate) fn event(self) -> &'static str {
        match self {
            Self::GrantOverlap | Self::DoubleGrant => "grant",
            Self::TokenOrder => "token",
            Self::BeliefOverlap => "start_work",
            Self::StaleOverwrite | Self::LostUpdate => "write",
        }
    }

    /// The sentence that explains why a proof of the property is vacuous.
    pub(crate) fn vacuity(self) -> &'static str {
        match self {
            Self::GrantOverlap => "no server has an `Event::grant` for two clients",
            Self::DoubleGrant => "fewer than two clients ever have a quorum",
            Self::TokenOrder => "no execution has an `Event::token` for two grants",
            Self::BeliefOverlap => {
                "fewer than two clients have an `Event::start_work` that outlasts its step"
            }
            Self::StaleOverwrite => "no write follows another",
            Self::LostUpdate => "no `Event::write` follows another write",
        }
    }
}
