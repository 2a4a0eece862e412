//! A [`Proof`] records why a cell in the table of `check --storage` is safe. The bounds that the
//! report states for the cell follow from that reason.
//!
//! A row of the table is about one fault. A *harm* is a violation that the storage must prevent,
//! such as a lost update. The *rule* is how the storage protects the data, such as a version
//! column. The *work alone* is a model of the clients and the storage without any lock.

/// The reason why a cell is safe.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Proof {
    /// A search of the row's own model.
    Search,
    /// The rule is safe on the work alone, for two clients and with late messages. No bound of the lock matters.
    WithoutLock,
    /// The rule is safe for two clients if tokens are unique, and the lock does not repeat a token
    /// under the row's fault.
    UniqueTokens,
    /// The verdicts of the check itself cover the row.
    Verdict,
    /// No harm applies to the row's model.
    NoHarm,
}
