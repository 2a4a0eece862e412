//! The faults of a short form that have the keys of the long form, whose reader validates them.

use fencepost_document::node::{Entry, Node};
use fencepost_language::settings::Override;

use super::shape::{Reach, Short};
use crate::fencing::Fencing;

/// How `reach = "any"` is modelled.
pub(super) const REACH_KEY: &str = "network.lock.acquire.loss";

/// `[network]` and `[clock]`.
pub(super) fn tables(root: &Node, short: &Short) -> Vec<Entry> {
    let mut root = root.clone();
    if short.lock.reach == Reach::Any && short.lock.servers > 1 && short.fencing != Fencing::Owner {
        // This fails only on a malformed `[network]`, which the reader reports.
        let _ = crate::overrides::put_fault(&mut root, Override::new(REACH_KEY, "any").entry());
    }
    let tables = ["network", "clock"].map(|key| root.entry(key).cloned());
    tables.into_iter().flatten().collect()
}

/// The entries of `[adversary]` for crashes and restarts.
pub(super) fn crashes(root: &Node) -> impl Iterator<Item = &Entry> {
    let entries = root.entries_of("adversary").iter();
    entries.filter(|it| it.key != "pauses")
}

/// Replaces these faults in the expanded document by the originals, which have the places for errors.
pub(crate) fn restore_places(root: &Node, short: &Short, expanded: &mut Node) {
    let Some(expanded) = expanded.table_mut() else {
        return;
    };
    for table in tables(root, short) {
        expanded.put(table);
    }
    if let Some(adversary) = expanded.get_mut("adversary").and_then(Node::table_mut) {
        crashes(root).for_each(|it| adversary.put(it.clone()));
    }
}
