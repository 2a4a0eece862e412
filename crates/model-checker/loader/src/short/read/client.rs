//! Reads the `[[client]]` tables of a short-form model, which has settings instead of code.
//!
//! `rounds` is how often a client runs its program, `attempts` is how often it tries to acquire the
//! lock in a round, and `arrives` is when it first requests the lock.

use fencepost_document::fields::{Field, Fields};
use fencepost_document::{Errors, SpecError};
use fencepost_language::settings::client::{MAX_CLIENTS, client_name, tables};
use fencepost_language::settings::range;

use super::program;
use crate::pace::Pace;
use crate::short::keys;
use crate::short::shape::{Arrival, ClientSetup};
use crate::times::Times;

pub(super) fn read_all(
    field: &Field<'_>,
    times: &mut Times,
    errors: &mut Errors,
) -> Option<Vec<ClientSetup>> {
    let nodes = errors.take(tables(field, "client"))?;
    if nodes.is_empty() {
        errors.push(field.must_be("a list of at least one client"));
    }
    if let Some(node) = nodes.get(MAX_CLIENTS) {
        let title = format!("a model can have at most {MAX_CLIENTS} clients");
        errors.push(SpecError::at(
            &node.place,
            title,
            "this client exceeds the limit",
        ));
    }
    let mut names: Vec<&str> = Vec::new();
    let mut clients = Vec::new();
    for node in nodes {
        let Some(fields) = errors.fields("client", "", node, keys::CLIENT) else {
            continue;
        };
        let field = errors.take(fields.required("name"));
        let name =
            field.and_then(|field| errors.take(client_name(&field)).map(|name| (name, field)));
        if let Some((name, field)) = &name {
            if names.contains(name) {
                let title = format!("two clients have the name `{name}`");
                let label = "already used by another client";
                errors.push(SpecError::at(&field.node.place, title, label));
            }
            names.push(name);
        }
        clients.extend(read(fields, name.map(|(name, _)| name), times, errors));
    }
    Some(clients)
}

/// Reads one client. All keys are read before any `?`, so that all their errors are reported
/// together. `name` is `None` if the name was missing or invalid.
fn read(
    fields: Fields<'_>,
    name: Option<&str>,
    times: &mut Times,
    errors: &mut Errors,
) -> Option<ClientSetup> {
    let fields = match name {
        Some(name) => fields.renamed(format!("client.{name}")),
        None => fields,
    };
    let program = errors.take(fields.required("program"));
    let program = program.and_then(|field| program::read(&field, errors));
    let pausable = fields.optional("pausable");
    let pausable = errors.take(pausable.map_or(Ok(true), |field| field.flag()));
    let pace = errors.take(Pace::read(&fields));
    let arrives = errors.take(fields.optional("arrives").map_or(Ok(None), |field| {
        times.bound(&field, range::ARRIVES, &mut [])
    }));
    let mut bound = |key, range| {
        let field = fields.optional(key);
        errors.take(field.map_or(Ok(None), |field| field.bound(range)))
    };
    let rounds = bound("rounds", range::ROUNDS);
    let attempts = bound("attempts", range::ATTEMPTS);
    Some(ClientSetup {
        name: name?.to_string(),
        program: program?,
        arrives: arrives?.map_or(Arrival::Any, Arrival::At),
        rounds: rounds?,
        attempts: attempts?,
        pausable: pausable?,
        pace: pace?,
    })
}
