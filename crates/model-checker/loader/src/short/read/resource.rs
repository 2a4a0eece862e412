//! Reads the table `[resource]` of a short-form model. The resource is the storage that the lock
//! protects, and its fencing rule says how it rejects a client that has lost the lock.

use fencepost_document::Errors;
use fencepost_document::node::Node;

use crate::fencing::Fencing;
use crate::short::keys;

pub(super) fn read(node: &Node, errors: &mut Errors) -> Option<Fencing> {
    let fields = errors.fields("resource", "", node, keys::RESOURCE)?;
    let rule = fields.required("fencing");
    errors.take(rule.and_then(|field| field.choice(&Fencing::words())))
}
