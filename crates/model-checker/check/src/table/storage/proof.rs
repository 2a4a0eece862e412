//! [`Proof`]: why a cell is safe. Its bounds follow from that.

/// What a safe cell rests on.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Proof {
    /// A search of the row's own model.
    Search,
    /// The rule is safe on the work alone, for two clients and with late messages. No bound of the lock matters.
    WithoutLock,
    /// The rule is safe for unique tokens, for two clients, and the lock repeats none under the row's fault.
    UniqueTokens,
    /// The verdicts of the check itself cover the row.
    Verdict,
    /// No harm applies to the row's model.
    NoHarm,
}
