//! `[resource]`: what the lock protects, and what it refuses by itself.

use fencepost_language::document::node::Node;
use fencepost_language::document::{Errors, keys};

use crate::fencing::Fencing;

/// Reads the rule of the resource.
pub(super) fn read(node: &Node, errors: &mut Errors) -> Option<Fencing> {
    let fields = errors.fields("resource", "", node, keys::RESOURCE)?;
    let rule = fields.required("fencing");
    errors.take(rule.and_then(|field| field.choice(&Fencing::words())))
}
