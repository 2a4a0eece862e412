//! The proof that `--fencing reads` is safe, in two [parts](TokenProof) that are each far smaller
//! than the whole model.
//!
//! With that rule, the storage checks the fencing token of both reads and writes. The first part
//! proves that the lock gives unique tokens. The second part proves that the rule is safe if tokens
//! are unique. The section "Unique tokens" of `docs/internals/soundness.md` has the argument.

/// How a model is changed for one part of the proof.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TokenProof {
    /// Proves that the lock gives unique tokens. `token-work.lock` replaces the client's work on
    /// the storage. That code only presents its token, and reports a `duplicate-effect` if another
    /// run of a thread has presented the same token.
    OfLock,
    /// Proves that the rule is safe with unique tokens. `sql.lock` behaves as if each run had
    /// tokens of its own: a read that it accepts has either a new token, or the last token of the
    /// same client.
    OfRule,
}
