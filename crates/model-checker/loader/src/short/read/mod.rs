//! Reads and validates a short-form document, with one submodule per table.
//!
//! The *short form* of a model has settings instead of code. Each reader adds its errors to
//! `Errors` and continues, so that independent errors are reported together.

mod adversary;
mod client;
mod combinations;
mod lock;
mod program;
mod resource;

use fencepost_document::node::Node;
use fencepost_document::{Errors, SpecError};

use super::seeded_fault::SeededFault;
use super::shape::Short;
use crate::short::keys;
use crate::times::Times;

/// Reads the document. Conflicts between values are checked only if every value is valid by itself.
pub(crate) fn read(root: &Node) -> Result<Short, Vec<SpecError>> {
    let mut errors = Errors::default();
    let short = file(root, &mut errors);
    if let Some(short) = short.as_ref().filter(|_| errors.is_empty()) {
        errors.take(combinations::check(root, short));
    }
    match short {
        Some(short) => errors.unless(|| short),
        None => Err(errors.sorted()),
    }
}

fn file(root: &Node, errors: &mut Errors) -> Option<Short> {
    let allowed = keys::model();
    let fields = errors.fields("", "the model file", root, &allowed)?;
    let is_model = allowed.iter().any(|key| fields.entry(key.name).is_some());
    if !is_model && !errors.is_empty() {
        return None; // Not a model file, so do not list missing keys.
    }
    let name = fields.required("name");
    errors.take(name.and_then(|name| name.kebab_case().map(drop)));
    for key in ["summary", "source"] {
        let words = fields.optional(key).map(|field| field.text().map(drop));
        errors.take(words.transpose());
    }
    let faults = SeededFault::ALL.map(|fault| (fault.name, fault));
    let seeded_fault = fields
        .optional("seeded-fault")
        .and_then(|field| errors.take(field.choice(&faults)));
    let mut times = Times::read(&fields, errors);
    let lock = errors.take(fields.required("lock"));
    let lock = lock.and_then(|field| lock::read(field.node, &mut times, errors));
    let clients = errors.take(fields.required("client"));
    let clients = clients.and_then(|field| client::read_all(&field, &mut times, errors));
    let resource = errors.take(fields.required("resource"));
    let fencing = resource.and_then(|field| resource::read(field.node, errors));
    let adversary = errors.take(fields.required("adversary"));
    let pauses = adversary.and_then(|field| adversary::read(field.node, &mut times, errors));
    Some(Short {
        times,
        lock: lock?,
        clients: clients?,
        fencing: fencing?,
        pauses: pauses?,
        calls_can_fail: root.entry("network").is_some()
            || super::faults::crashes(root).next().is_some(),
        seeded_fault,
    })
}
