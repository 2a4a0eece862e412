//! The `pause` setting of variants and overrides: the longest pause, in either form. It means what it does in `margin`.

use fencepost_document::node::{Entry, Node, Table, Value};

use crate::settings::derived;

const RULE: &str = "adversary.pauses";

/// A parameter of that name takes precedence.
pub(super) fn is_key(root: &Node, key: &str) -> bool {
    key == "pause" && root.get("parameter").is_none_or(|it| it.get(key).is_none())
}

/// The setting with its full key. It keeps the number of pauses, but allows one in a model that has none.
pub(super) fn expanded(root: &Node, length: &Entry) -> Entry {
    let entry = |key: &str, value: Value| derived(length, key, value);
    let is_off = |node: &Node| node.text() == Some("none") || node.whole() == Some(0);
    if is_off(&length.node) {
        return entry(RULE, Value::Text("none".into()));
    }
    let (mut table, length) = (Table::default(), length.node.value.clone());
    let rule = RULE.split('.').try_fold(root, Node::get);
    match rule.filter(|it| !is_off(it.get("count").unwrap_or(it))) {
        None => table.put(entry("count", Value::Whole(1))),
        Some(rule) if rule.table().is_some() || rule.list().is_some() => {
            return entry(&format!("{RULE}.length"), length);
        }
        Some(count) => table.put(entry("count", count.value.clone())),
    }
    table.put(entry("length", length));
    entry(RULE, Value::Table(table))
}
