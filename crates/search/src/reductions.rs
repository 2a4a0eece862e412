//! Which states are explored for others.

/// Which reductions a search uses.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Reductions {
    /// Servers are interchangeable.
    pub servers: bool,
    /// Clients with the same setup are interchangeable.
    pub clients: bool,
}

impl Default for Reductions {
    fn default() -> Reductions {
        Reductions::ALL
    }
}

impl Reductions {
    /// All of them.
    pub const ALL: Reductions = Reductions {
        servers: true,
        clients: true,
    };

    /// None: every state is explored for itself.
    pub const NONE: Reductions = Reductions {
        servers: false,
        clients: false,
    };
}
