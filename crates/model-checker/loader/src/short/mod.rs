//! The short form: a lock, a resource, and clients given as lists of steps.
//!
//! It has no semantics of its own. [`expanded`] generates long-form text from the library
//! components, and that text is what gets checked.

mod bounds;
mod client;
mod faults;
mod file;
pub(super) mod keys;
pub(super) mod overrides;
mod read;
mod seeded_fault;
mod service;
pub(super) mod shape;
mod steps;
mod summary;

pub(super) use faults::restore_places;
pub(super) use file::expanded;
pub(super) use read::read;
pub use shape::Arrival;
pub(super) use shape::{Expiry, Short};
pub(super) use summary::line;

use crate::times::Times;
use fencepost_document::node::Node;
use fencepost_language::program::Bound;
use fencepost_language::program::timing::Nanos;

/// Any of these keys identifies the long form.
const LONG_FORM_KEYS: [&str; 3] = ["parameter", "service", "node"];

pub(super) fn is_long(root: &Node) -> bool {
    let names_clients = root.get("client").and_then(Node::table).is_some();
    let is_short = ["lock", "resource"]
        .iter()
        .any(|key| root.entry(key).is_some());
    let is_long = LONG_FORM_KEYS.iter().any(|key| root.entry(key).is_some());
    let has_faults = root.entry("clock").or(root.entry("network")).is_some();
    is_long || !is_short && (names_clients || has_faults)
}

pub(super) fn pauses(count: Bound, length: Bound, gap: Nanos, times: &Times) -> String {
    summary::pauses(shape::Pauses { count, length, gap }, times)
}
