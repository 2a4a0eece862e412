//! Expands the shorthand `pause`, which variants and `--set` can use for the length of the longest
//! pause.
//!
//! The shorthand works in the short form and in the long form of a model, and has the same meaning
//! as in `fencepost margin`.

use fencepost_document::node::{Entry, Node, Table, Value};

use crate::settings::derived;

const RULE: &str = "adversary.pauses";

/// Whether `key` is the shorthand. If the model has a parameter called `pause`, the key means that
/// parameter instead.
pub(super) fn is_key(root: &Node, key: &str) -> bool {
    key == "pause" && root.get("parameter").is_none_or(|it| it.get(key).is_none())
}

/// Converts the shorthand to a setting of `adversary.pauses`. A length of 0 or `none` turns pauses
/// off. Any other length keeps the model's number of pauses, or allows one pause if the model does
/// not have pauses.
pub(super) fn expanded(root: &Node, length: &Entry) -> Entry {
    let entry = |key: &str, value: Value| derived(length, key, value);
    let is_off = |node: &Node| node.text() == Some("none") || node.whole() == Some(0);
    if is_off(&length.node) {
        return entry(RULE, Value::Text("none".into()));
    }
    let (mut table, length) = (Table::default(), length.node.value.clone());
    let rule = RULE.split('.').try_fold(root, Node::get);
    // The model has either no pauses, or a table or list of rules, or only a count such as `"any"`.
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
