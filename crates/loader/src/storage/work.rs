//! `work = "any"`: the work can take any time. The code tests for that with `if work is unbounded`.

use fencepost_document::node::Node;

use super::table;

fn name(root: &Node) -> &str {
    table::parameter_for(root, "work").unwrap_or("work")
}

/// The value of the work's parameter, if it is `any`.
fn unbounded(root: &Node) -> Option<&Node> {
    root.get("storage")?;
    let value = root.get("parameter")?.get(name(root))?.get("value")?;
    (value.text() == Some("any")).then_some(value)
}

/// Whether the key is that parameter.
pub(crate) fn is_unbounded(root: &Node, key: &str) -> bool {
    key == name(root) && unbounded(root).is_some()
}

/// The document without that parameter, so that code which needs a bound is an error.
pub(crate) fn without_parameter(root: &Node) -> Option<Node> {
    unbounded(root)?;
    let mut changed = root.clone();
    let parameters = changed.get_mut("parameter")?.table_mut()?;
    parameters.entries.retain(|entry| entry.key != name(root));
    Some(changed)
}
