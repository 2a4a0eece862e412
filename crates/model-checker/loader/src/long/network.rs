//! Reads `[network]`: budgets for `loss`, `lost-answers` and `duplicates`, globally, per service or
//! per operation.
//!
//! A *budget* is the number of times that a fault can happen, and `None` means any number. Duplicates are stored as
//! `LossKind::Nothing`, and are only possible for a service that has a message delay.

use fencepost_document::SpecError;
use fencepost_document::fields::{Field, Fields};
use fencepost_document::node::Entry;
use fencepost_language::program::LossKind;
use fencepost_language::resolve::declaration::LossDecl;

use super::reader::{Reader, unknown_key};
use super::{delivery, partition, program_text};
use crate::keys;

const LOSSES: [(&str, LossKind); 3] = [
    ("loss", LossKind::Request),
    ("lost-answers", LossKind::Answer),
    ("duplicates", LossKind::Nothing),
];

pub(super) fn read(reader: &mut Reader<'_>, fields: &Fields<'_>) {
    let Some(field) = fields.optional("network") else {
        return;
    };
    let entries = reader.entries(&field);
    delivery::read(reader, entries);
    let others = entries.iter();
    for entry in others.filter(|entry| !keys::DELIVERY.contains(&entry.key.as_str())) {
        let path = format!("network.{}", entry.key);
        if let Some(what) = loss(&entry.key) {
            of_all(reader, entry, path, what);
        } else if entry.key == partition::KEY {
            partition::read(reader, entry);
        } else {
            of_service(reader, entry, path);
        }
    }
}

fn loss(key: &str) -> Option<LossKind> {
    let known = LOSSES.iter().find(|(known, _)| *known == key);
    known.map(|(_, what)| *what)
}

fn allowed<'a>(names: impl Iterator<Item = &'a str>) -> Vec<&'a str> {
    let losses = LOSSES.iter().map(|(key, _)| *key);
    let keys = keys::DELIVERY.into_iter().chain(losses);
    keys.chain(names).collect()
}

/// Reads a rule directly under `[network]`, which applies to all services. Budgets are counted per service, so a finite budget
/// cannot span several services.
fn of_all(reader: &mut Reader<'_>, entry: &Entry, path: String, what: LossKind) {
    let concerned = reader.decl.services.iter();
    let concerned =
        concerned.filter(|service| what != LossKind::Nothing || service.delay.is_some());
    let services: Vec<String> = concerned.map(|service| service.name.clone()).collect();
    let Some(budget) = reader.budget(path, &entry.node) else {
        return;
    };
    if what == LossKind::Nothing && services.is_empty() && budget != Some(0) {
        reader.errors.push(delivery::needs_delay(entry, "network"));
        return;
    }
    if budget.is_some_and(|budget| budget > 0) && services.len() > 1 {
        let title = format!("a number for `{}` can apply to only one service", entry.key);
        let error = SpecError::at(
            &entry.node.place,
            title,
            "this model has several services, so name the service",
        );
        let help = services.first().map(|name| {
            format!("put this key in the table of one service, for example `[network.{name}]`")
        });
        reader.errors.push(error.help(help));
        return;
    }
    for service in services {
        push(reader, entry, service, None, what, budget);
    }
}

/// Reads the table of one service, such as `[network.lock]`, and the tables of its operations, such as `[network.lock.acquire]`.
fn of_service(reader: &mut Reader<'_>, entry: &Entry, path: String) {
    let services = || reader.decl.services.iter();
    let Some(service) = services().find(|service| service.name == entry.key) else {
        let names = services().map(|service| service.name.as_str());
        let allowed = allowed([partition::KEY].into_iter().chain(names));
        reader.errors.push(unknown_key(entry, "network", &allowed));
        return;
    };
    let code = &reader.decl.sources[usize::from(service.source)].code;
    let operations: Vec<String> = program_text::operations(code)
        .map(ToString::to_string)
        .collect();
    let node = &entry.node;
    let table = Field { path, node };
    for inner in reader.entries(&table) {
        let path = format!("{}.{}", table.path, inner.key);
        if keys::DELIVERY.contains(&inner.key.as_str()) {
            continue; // It was read before.
        }
        if inner.key == partition::KEY {
            let error = partition::not_here(inner, &entry.key);
            reader.errors.push(error);
        } else if let Some(what) = loss(&inner.key) {
            if let Some(budget) = reader.budget(path, &inner.node) {
                push(reader, inner, entry.key.clone(), None, what, budget);
            }
        } else if operations.contains(&inner.key) {
            of_operation(reader, entry, inner, &path);
        } else {
            let allowed = allowed(operations.iter().map(String::as_str));
            let error = unknown_key(inner, &table.path, &allowed);
            reader.errors.push(error);
        }
    }
}

fn of_operation(reader: &mut Reader<'_>, service: &Entry, operation: &Entry, path: &str) {
    let Some(fields) = reader.fields(path, &operation.node, keys::LOSSES) else {
        return;
    };
    for (key, what) in LOSSES {
        let Some(entry) = fields.entry(key) else {
            continue;
        };
        let path = format!("{path}.{key}");
        if let Some(budget) = reader.budget(path, &entry.node) {
            let of = Some(operation.key.clone());
            push(reader, entry, service.key.clone(), of, what, budget);
        }
    }
}

fn push(
    reader: &mut Reader<'_>,
    entry: &Entry,
    service: String,
    operation: Option<String>,
    what: LossKind,
    budget: Option<u16>,
) {
    if budget == Some(0) {
        return;
    }
    let mut services = reader.decl.services.iter();
    let travels = services.any(|one| one.name == service && one.delay.is_some());
    if what == LossKind::Nothing && !travels {
        let table = format!("network.{service}");
        reader.errors.push(delivery::needs_delay(entry, &table));
        return;
    }
    let place = reader.place(&entry.key_place);
    reader.decl.adversary.losses.push(LossDecl {
        service,
        operation,
        what,
        budget,
        place,
    });
}
