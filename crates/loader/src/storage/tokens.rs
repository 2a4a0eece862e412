//! The proof of the rule `reads`, in two [parts](TokenProof) that are each far smaller than the whole.
//!
//! `docs/internals/soundness.md` has the argument.

use fencepost_document::node::{Node, Value};

use super::table;
use crate::code::Source;
use crate::settings::derived;

/// How a model is changed for one part of the proof.
#[derive(Clone, Copy, Debug)]
pub enum TokenProof {
    /// The work only presents its token, and has a `duplicate-effect` if another run of a thread has presented it.
    OfLock,
    /// The store behaves as if each run had tokens of its own. A read that it accepts has a new token, or its client's last.
    OfRule,
}

impl TokenProof {
    fn key(self) -> &'static str {
        match self {
            TokenProof::OfLock => "checks-tokens",
            TokenProof::OfRule => "assumes-tokens",
        }
    }

    /// Tells the builder of the model.
    pub(crate) fn mark(self, root: &mut Node) -> Option<()> {
        let entry = derived(root.entry("storage")?, self.key(), Value::Flag(true));
        table::record(root, &entry);
        Some(())
    }

    fn is_marked(self, root: &Node) -> bool {
        (root.get("storage")).is_some_and(|table| table.get(self.key()).is_some())
    }
}

/// The work for [`TokenProof::OfLock`], if the document is marked for that.
pub(crate) fn work(root: &Node) -> Option<&'static str> {
    (TokenProof::OfLock.is_marked(root)).then_some(include_str!("../../library/token-work.lock"))
}

/// Changes the code of the store for [`TokenProof::OfRule`], and returns whether the document is marked for that.
pub(crate) fn assume_unique(store: &mut Source, root: &Node) -> bool {
    const COMPARISON: &str = "refuse if token < fence\n    fence = token\n";
    const ANY_TOKEN: &str = "state
  reader: client
procedure take-token
  either
    raise fence
    reader = caller
  or
    refuse unless reader is caller
";
    let is_marked = TokenProof::OfRule.is_marked(root);
    if is_marked {
        let code = store.code().replace(COMPARISON, "take-token\n");
        store.extend(
            &code.replace("return token", "return fence"),
            ANY_TOKEN,
            0..0,
        );
    }
    is_marked
}
