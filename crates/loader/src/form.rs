//! Dispatches an override to the short or the long form.

use fencepost_document::SpecError;
use fencepost_document::node::{Entry, Node};

use super::{client_count, overrides as long_overrides, pause_length, short, storage};

pub(super) fn apply(root: &mut Node, entry: &Entry, layer: usize) -> Result<(), SpecError> {
    if client_count::is_key(root, &entry.key) {
        client_count::apply(root, entry, layer)
    } else if entry.key == storage::STORAGE {
        storage::install(root, &entry.clone().in_layer(layer))
    } else if entry.key == storage::DELAY && storage::chosen(root).is_some() {
        apply(root, &storage::delay(entry), layer)
    } else if pause_length::is_key(root, &entry.key) {
        let expanded = pause_length::expanded(root, entry);
        apply(root, &expanded, layer)
    } else if short::is_long(root) {
        long_overrides::apply(root, entry, layer)
    } else if short::overrides::is_shared_fault(&entry.key) {
        long_overrides::put_fault(root, &entry.clone().in_layer(layer))
    } else {
        short::overrides::apply(root, entry, layer)
    }
}
