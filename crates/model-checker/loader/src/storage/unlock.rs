//! The key `unlock` of a model with a storage: whether the client releases the lock before or after it commits its work.

use fencepost_document::SpecError;
use fencepost_document::fields::Field;
use fencepost_document::node::{Entry, Node};

use super::table;

pub(crate) const KEY: &str = "unlock";
const AFTER: &str = "after-commit";
const BEFORE: &str = "before-commit";

/// The name of the thread in `library/late-commit.lock`, the code that is added for
/// `before-commit`.
pub(crate) const THREAD: &str = "late-commit";

/// Whether `key` means this setting. If the model has a parameter called `unlock`, the key means
/// that parameter instead.
pub(crate) fn is_key(root: &Node, key: &str) -> bool {
    key == KEY && table::parameter(root, KEY).is_none()
}

pub(crate) fn apply(root: &mut Node, entry: &Entry) -> Result<(), SpecError> {
    let field = Field {
        path: KEY.to_owned(),
        node: &entry.node,
    };
    field.choice(&[(AFTER, ()), (BEFORE, ())])?;
    table::record(root, entry);
    Ok(())
}

/// The value of the key `unlock` if it is `before-commit`, and otherwise `None`.
pub(crate) fn early(root: &Node) -> Option<&Node> {
    let value = root.get("storage")?.get(KEY)?;
    (value.text() == Some(BEFORE)).then_some(value)
}

pub(crate) fn is_early(root: &Node) -> bool {
    early(root).is_some()
}

/// The setting that undoes an early unlock.
pub(crate) fn repair(root: &Node) -> Option<String> {
    early(root).map(|_| format!("{KEY}={AFTER}"))
}

/// Rejects `before-commit` for a model that has its own code for the work. Fencepost can move the
/// commit only in the built-in procedure `work-on-storage`.
pub(crate) fn reject_for_own_work(root: &Node) -> Result<(), SpecError> {
    early(root).map_or(Ok(()), |value| {
        let label = "this model does not call `work-on-storage`";
        Err(SpecError::at(
            &value.place,
            "the setting `unlock` does not apply to this model",
            label,
        )
        .help([
            "to release the lock before the write, move the write below the release \
                     in the model's code",
        ]))
    })
}
