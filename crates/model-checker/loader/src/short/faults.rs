//! Passes the network, clock and crash faults of a short-form model on to its expansion.
//!
//! A short-form model has only settings, and is *expanded* to a long-form model with code. These
//! faults have the same keys in both forms, so they are copied, and the reader of the long form
//! validates them.

use fencepost_document::node::{Entry, Node};
use fencepost_language::settings::Override;

use super::shape::{Reach, Short};
use crate::fencing::Fencing;

/// `reach = "any"` lets an attempt reach only some of the lock servers. It is modelled by setting
/// this key, so that any number of `acquire` requests can be lost.
pub(super) const REACH_KEY: &str = "network.lock.acquire.loss";

/// The tables `[network]` and `[clock]` for the expansion, including the losses that `reach`
/// implies.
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

/// Replaces these faults in the expanded document by the original entries, so that errors point
/// into the user's file.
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
