//! The proof of the rule `reads`, in two [parts](TokenProof) that are each far smaller than the whole.
//!
//! `docs/internals/soundness.md` has the argument.

/// How a model is changed for one part of the proof.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TokenProof {
    /// `token-work.lock` replaces the work. It only presents its token, and has a `duplicate-effect` if another run of a thread
    /// has presented it.
    OfLock,
    /// `sql.lock` behaves as if each run had tokens of its own. A read that it accepts has a new token, or its client's last.
    OfRule,
}
