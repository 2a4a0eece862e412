//! The list of built-in properties with their names, levels and report sentences.
//!
//! A client has a *quorum* if it has valid leases from enough servers, and a *grant* is a period in which it has a quorum. A client
//! *acts as holder* while it believes that it holds the lock, which can outlast its grant. A *snapshot* is a copy of a stored
//! value. A *lasso* is a counterexample to liveness: a path, the *stem*, followed by a cycle that repeats forever. The *ledger* is
//! the checker's record of the servers' leases.

/// A built-in property.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum Property {
    /// Two leases of one server overlap.
    GrantOverlap,
    /// Two clients hold a live quorum at the same instant.
    DoubleGrant,
    /// A later grant carries a token that is not higher.
    TokenOrder,
    /// A call of another client ends a grant that is live.
    ForeignRelease,
    /// Two clients act as holders at the same instant.
    BeliefOverlap,
    /// A write is accepted under an older grant than one already applied.
    StaleOverwrite,
    /// An accepted write was computed from a snapshot that another accepted write had replaced.
    LostUpdate,
    /// A client serves a snapshot that an accepted write has replaced.
    StaleRead,
    /// An external effect happens twice for the same job.
    DuplicateEffect,
    /// A write or an effect relies on an earlier read, whose value another holder has replaced.
    StaleDecision,
    /// The write of the newest holder, with a live lease, was refused.
    FalseRejection,
    /// A write is accepted from a client that holds no live quorum. A note, not a failure.
    UnlockedWrite,
    /// From some point on a running client acts as holder without a quorum.
    BeliefWithoutEnd,
    /// From some point on a running client asks, nobody gets the lock, and it has no healthy holder.
    StuckLock,
    /// Clients want the lock again and again, and from some point on no write is accepted.
    WorkDone,
}

/// The category of a property.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum Level {
    /// What the lock service promised.
    Grants,
    /// Who acts as holder.
    Beliefs,
    /// What the resource accepted.
    Effects,
    /// Liveness.
    Progress,
}

impl Property {
    /// Every property, in the order of reports.
    pub const ALL: [Property; 15] = [
        Property::GrantOverlap,
        Property::DoubleGrant,
        Property::TokenOrder,
        Property::ForeignRelease,
        Property::BeliefOverlap,
        Property::StaleOverwrite,
        Property::LostUpdate,
        Property::StaleRead,
        Property::DuplicateEffect,
        Property::StaleDecision,
        Property::FalseRejection,
        Property::UnlockedWrite,
        Property::BeliefWithoutEnd,
        Property::StuckLock,
        Property::WorkDone,
    ];

    /// The property's name in model files, on the command line and in reports.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            Property::GrantOverlap => "grant-overlap",
            Property::DoubleGrant => "double-grant",
            Property::TokenOrder => "token-order",
            Property::ForeignRelease => "foreign-release",
            Property::BeliefOverlap => "belief-overlap",
            Property::StaleOverwrite => "stale-overwrite",
            Property::LostUpdate => "lost-update",
            Property::StaleRead => "stale-read",
            Property::DuplicateEffect => "duplicate-effect",
            Property::StaleDecision => "stale-decision",
            Property::FalseRejection => "false-rejection",
            Property::UnlockedWrite => "unlocked-write",
            Property::BeliefWithoutEnd => "belief-without-end",
            Property::StuckLock => "stuck-lock",
            Property::WorkDone => "work-done",
        }
    }

    /// The property of this name.
    #[must_use]
    pub fn from_name(name: &str) -> Option<Property> {
        Property::ALL
            .into_iter()
            .find(|property| property.name() == name)
    }

    /// The category that the property belongs to.
    #[must_use]
    pub fn level(self) -> Level {
        match self {
            Property::GrantOverlap
            | Property::DoubleGrant
            | Property::TokenOrder
            | Property::ForeignRelease => Level::Grants,
            Property::BeliefOverlap | Property::BeliefWithoutEnd => Level::Beliefs,
            Property::StaleOverwrite
            | Property::LostUpdate
            | Property::StaleRead
            | Property::DuplicateEffect
            | Property::StaleDecision
            | Property::FalseRejection
            | Property::UnlockedWrite => Level::Effects,
            Property::StuckLock | Property::WorkDone => Level::Progress,
        }
    }

    /// What is true of an execution that violates it, as a sentence without its full stop.
    #[must_use]
    pub fn violation(self) -> &'static str {
        match self {
            Property::GrantOverlap => "two leases of one server overlap",
            Property::DoubleGrant => "two clients have a quorum of valid leases at the same time",
            Property::TokenOrder => "a later acquisition gets a token that is not higher",
            Property::ForeignRelease => {
                "a valid lease is ended by another client's or thread's call, or by a late call"
            }
            Property::BeliefOverlap => {
                "two clients believe that they hold the lock at the same time"
            }
            Property::StaleOverwrite => {
                "a write is accepted under an older lease than an earlier write"
            }
            Property::LostUpdate => {
                "an accepted write was computed from a value that another write had replaced"
            }
            Property::StaleRead => "a client serves a value that an accepted write had replaced",
            Property::DuplicateEffect => "an effect happens twice for the same job",
            Property::StaleDecision => {
                "a write or an effect relies on a read whose value another holder has replaced"
            }
            Property::FalseRejection => {
                "the newest holder's write is rejected while its lease is valid"
            }
            Property::UnlockedWrite => {
                "a write is accepted from a client without a quorum of valid leases"
            }
            Property::BeliefWithoutEnd => "a running client uses the lock forever without a quorum",
            Property::StuckLock => {
                "a client asks forever and nobody gets the lock again, although no running holder \
                 is keeping it on purpose"
            }
            Property::WorkDone => {
                "a writer asks forever and no write is accepted again, although it is not just \
                 waiting for readers or for a running holder that keeps the lock on purpose"
            }
        }
    }

    /// What is true of every execution when it holds, as a sentence without its full stop.
    #[must_use]
    pub fn promise(self) -> &'static str {
        match self {
            Property::GrantOverlap => "no two leases of one server ever overlap",
            Property::DoubleGrant => {
                "no two clients ever have a quorum of valid leases at the same time"
            }
            Property::TokenOrder => "every later acquisition gets a higher token",
            Property::ForeignRelease => {
                "no valid lease is ever ended by another client's or thread's call, or by a late call"
            }
            Property::BeliefOverlap => {
                "no two clients ever believe that they hold the lock at the same time"
            }
            Property::StaleOverwrite => {
                "no write is ever accepted under an older lease than an earlier write"
            }
            Property::LostUpdate => {
                "no accepted write was computed from a value that another write had replaced"
            }
            Property::StaleRead => {
                "no client ever serves a value that an accepted write had replaced"
            }
            Property::DuplicateEffect => "no effect ever happens twice for the same job",
            Property::StaleDecision => {
                "no write or effect ever relies on a read whose value another holder has replaced"
            }
            Property::FalseRejection => {
                "the newest holder's write is never rejected under a valid lease"
            }
            Property::UnlockedWrite => {
                "no write is accepted from a client without a quorum of valid leases"
            }
            Property::BeliefWithoutEnd => {
                "no running client uses the lock forever without a quorum"
            }
            Property::StuckLock => {
                "no client asks forever while nobody gets the lock, unless a running holder is \
                 keeping it on purpose"
            }
            Property::WorkDone => {
                "whenever a writer keeps asking, a write is accepted again, or the lock stays \
                 with readers or with a running holder that keeps it on purpose"
            }
        }
    }

    /// Whether a violation is informational unless the property is required.
    #[must_use]
    pub fn is_note(self) -> bool {
        self == Property::UnlockedWrite
    }

    /// Whether it is a liveness property, whose counterexamples are lassos.
    #[must_use]
    pub fn is_about_loops(self) -> bool {
        matches!(
            self,
            Property::BeliefWithoutEnd | Property::StuckLock | Property::WorkDone
        )
    }

    /// Whether it needs the ledger. `work-done` does, because only a client with a quorum is healthy.
    pub fn reads_ledger(self) -> bool {
        !matches!(
            self,
            Property::BeliefOverlap
                | Property::LostUpdate
                | Property::StaleRead
                | Property::DuplicateEffect
                | Property::StaleDecision
        )
    }
}
