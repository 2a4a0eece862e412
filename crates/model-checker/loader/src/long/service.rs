//! Reads `[service.NAME]`: the number of servers, the quorum and the code.
//!
//! The *quorum* is the number of servers that must grant a lock before a client holds it. A *component* is built-in code that a
//! service selects with `use`.

use fencepost_document::SpecError;
use fencepost_document::fields::{Field, Fields};
use fencepost_document::node::Entry;
use fencepost_document::wording::quoted;
use fencepost_language::resolve::declaration::ServiceDecl;
use fencepost_language::settings::range;

use super::reader::Reader;
use super::{parameter, program_text};
use crate::keys;
use crate::library::Component;
use crate::storage::Storage;

pub(super) fn read_all(reader: &mut Reader<'_>, fields: &Fields<'_>) {
    let Some(field) = reader.errors.take(fields.required("service")) else {
        reader.broken.lacks_code = true;
        return;
    };
    let entries = reader.entries(&field);
    if let Some(entry) = entries.get(keys::MAX_SERVICES) {
        let title = format!("a model can have at most {} services", keys::MAX_SERVICES);
        let error = SpecError::at(&entry.key_place, title, "this service exceeds the limit");
        let help = "merge some services, or replace identical services by one service with \
             several `servers`";
        reader.errors.push(error.help([help]));
    }
    for entry in entries.iter().take(keys::MAX_SERVICES) {
        read(reader, entry);
    }
}

fn read(reader: &mut Reader<'_>, entry: &Entry) {
    let name = super::reader::name("a service", entry);
    let name = reader.errors.take(name);
    let component = program_text::component(reader, &entry.node);
    if component.is_none() && entry.node.entry("use").is_some() {
        reader.broken.lacks_code = true;
        return;
    }
    let path = format!("service.{}", entry.key);
    let Some(fields) = reader.fields(&path, &entry.node, &keys::service(component)) else {
        reader.broken.lacks_code = true;
        return;
    };
    let source = program_text::code(reader, &fields);
    let parameters = component.map_or_else(Vec::new, |component| {
        let parameters = parameter::of_component(reader, &fields, component);
        reader.rules.extend(rule(component, &parameters));
        parameters
    });
    let servers = servers(reader, &fields);
    let quorum = fields
        .optional("quorum")
        .and_then(|field| quorum(reader, &field, servers));
    if let (Some(name), Some(source)) = (name, source) {
        require_quorum(reader, &fields, source, servers);
        reader.decl.services.push(ServiceDecl {
            name,
            servers,
            quorum,
            source,
            lenient: component.is_some(),
            parameters,
            delay: None,
        });
    }
}

/// Returns the fencing rule of a component. A storage, such as `library/sql`, gives `None`, because its rules are not the rules of
/// [`Fencing`](crate::fencing::Fencing).
fn rule(
    component: &Component,
    parameters: &[fencepost_language::resolve::declaration::Parameter],
) -> Option<crate::fencing::Fencing> {
    if Storage::of_component(component.name).is_some() {
        return None;
    }
    let given = parameters.iter().find(|known| known.name == "fencing");
    given.and_then(super::reader::rule).or(component.fencing)
}

fn servers(reader: &mut Reader<'_>, fields: &Fields<'_>) -> u8 {
    let number = fields
        .optional("servers")
        .and_then(|field| reader.number(&field, range::SERVERS));
    number
        .and_then(|number| u8::try_from(number).ok())
        .unwrap_or(1)
}

/// Reads `quorum`. `None` means a majority, and is also the result after an invalid number.
fn quorum(reader: &mut Reader<'_>, field: &Field<'_>, servers: u8) -> Option<u8> {
    if field.node.text() == Some("majority") {
        return None;
    }
    let number = reader.number(field, range::SERVERS)?;
    let quorum = u8::try_from(number).ok()?;
    if quorum > servers {
        let title = format!(
            "{} is {quorum}, but `servers` is only {servers}",
            quoted(&field.path)
        );
        let error = SpecError::at(
            &field.node.place,
            title,
            "no client could ever get the lock",
        );
        reader.errors.push(error);
    }
    Some(quorum)
}

/// The quorum of independent servers affects every verdict, so it has no default.
fn require_quorum(reader: &mut Reader<'_>, fields: &Fields<'_>, source: u16, servers: u8) {
    let code = &reader.decl.sources[usize::from(source)].code;
    let promises = program_text::grants_per_server(code);
    if servers > 1 && promises && fields.optional("quorum").is_none() {
        let error = fields.missing("quorum").note(
            "each server of this service grants the lock independently, so the model must \
                 say how many servers a client needs",
        );
        reader.errors.push(error);
    }
}
