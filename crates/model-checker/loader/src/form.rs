//! Applies an override to the parsed TOML of a model, in the way that the model's form requires.
//!
//! An *override* is one `KEY=VALUE` from `--set` or from a variant. There are three *forms*: the
//! long form declares services and clients with code, the short form has only settings, and a file
//! of jobs lists jobs. A *storage* is the built-in store that `--storage` selects. Some keys are
//! shorthands, which are expanded to other overrides and then applied recursively.

use fencepost_document::SpecError;
use fencepost_document::node::{Entry, Node};

use super::storage::procedure::TIMEOUT;
use super::storage::single_fault::{SingleFault, replace_faults};
use super::{client_count, jobs, overrides as long_overrides, pause_length, short, storage};

/// Applies `entry` to the document `root`. `layer` is the precedence of the override: a variant
/// overrides the model, and the command line overrides a variant.
pub(super) fn apply(root: &mut Node, entry: &Entry, layer: usize) -> Result<(), SpecError> {
    if jobs::is_form(root) {
        return jobs::apply(root, entry, layer);
    }
    let has_storage = storage::chosen(root).is_some();
    // With a storage, these keys are lengths of time, whose values are read first.
    let is_duration = ["work", "pause", storage::DELAY, TIMEOUT].contains(&&*entry.key);
    let read = (has_storage && is_duration)
        .then(|| storage::duration(root, entry))
        .transpose()?;
    let entry = read.as_ref().unwrap_or(entry);
    if has_storage && entry.key == SingleFault::KEY {
        replace_faults(root, entry, layer)?
            .iter()
            .try_for_each(|setting| apply(root, setting, layer))
    } else if has_storage && storage::unlock::is_key(root, &entry.key) {
        storage::unlock::apply(root, &entry.clone().in_layer(layer))
    } else if has_storage && entry.key == TIMEOUT {
        long_overrides::put(
            root,
            &["parameter"],
            TIMEOUT,
            &entry.clone().in_layer(layer),
        )
    } else if client_count::is_key(root, &entry.key) {
        client_count::apply(root, entry, layer)
    } else if entry.key == storage::STORAGE {
        storage::install(root, &entry.clone().in_layer(layer))
    } else if entry.key == storage::DELAY && has_storage {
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
