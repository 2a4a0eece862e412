//! Options for symmetry reduction. They change state counts, never verdicts.
//!
//! If two states differ only in the names of identical clients or servers, *symmetry reduction*
//! searches only one of them.

/// The symmetry reductions to apply.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Reductions {
    /// Treat the servers of a service as interchangeable.
    pub servers: bool,
    /// Treat identically configured clients as interchangeable.
    pub clients: bool,
}

impl Default for Reductions {
    fn default() -> Reductions {
        Reductions::ALL
    }
}

impl Reductions {
    /// Server and client symmetry.
    pub const ALL: Reductions = Reductions {
        servers: true,
        clients: true,
    };

    /// No reduction.
    pub const NONE: Reductions = Reductions {
        servers: false,
        clients: false,
    };
}
