//! The rules for a model that does not have clients.
//!
//! An *action* is a step that a service takes without being called. A model with actions does not
//! need a client. It then must not have anything that only clients use: operations, the types for
//! locks and data, pauses, and network settings other than partitions.

use fencepost_document::fields::Fields;
use fencepost_document::{Location, SpecError};
use fencepost_language::resolve::declaration::ModelDecl;
use fencepost_language::syntax::ast::{Item, TypeExpr};

use super::program_text;
use super::reader::Reader;

/// Whether the model may omit its clients, because a service has an action.
pub(super) fn is_allowed(decl: &ModelDecl) -> bool {
    let mut sources = decl
        .services
        .iter()
        .map(|it| &decl.sources[usize::from(it.source)]);
    sources.any(|it| !program_text::actions(&it.text).is_empty())
}

/// Reports code and settings that would silently have no effect.
pub(super) fn check(reader: &mut Reader<'_>, fields: &Fields<'_>) {
    let decl = &reader.decl;
    if fields.optional("client").is_some() || !is_allowed(decl) {
        return;
    }
    let has_valid_keys = reader.errors.is_empty();
    let mut reject = |place: &Location, label: &str, instead: &str| {
        let help = format!("{instead}, or add a `[client.NAME]` table");
        reader
            .errors
            .push(SpecError::at(place, "the model has no clients", label).help([help]));
        // Any errors of the resolver would only follow from this error, so these flags suppress
        // them.
        (reader.broken.lacks_code, reader.broken.lacks_service) = (true, true);
    };
    for source in decl.services.iter().map(|it| usize::from(it.source)) {
        let place = |span| reader.sources[source].place(span);
        for item in &decl.sources[source].code.items {
            match &item.node {
                Item::Operation { name, .. } => reject(
                    &place(&name.span),
                    "only a client can call this operation",
                    "make it an `action`",
                ),
                Item::State { fields, .. } => {
                    for field in fields.iter().filter(|it| is_monitored(&it.ty.node)) {
                        reject(
                            &place(&field.ty.span),
                            "this type is for locks and data that clients use",
                            "use an ordinary variable and check it with a `[property.NAME]` table",
                        );
                    }
                }
                _ => {}
            }
        }
    }
    if let Some(field) = fields.optional("adversary")
        && !decl.adversary.pauses.is_empty()
    {
        let node = field.node.get("pauses").unwrap_or(field.node);
        reject(
            &node.place,
            "only clients can pause; an action can already run late without a pause",
            "remove the pauses",
        );
    }
    let network = fields
        .optional("network")
        .filter(|_| has_valid_keys)
        .map_or(&[][..], |it| it.node.entries());
    for entry in network.iter().filter(|it| it.key != super::partition::KEY) {
        reject(
            &entry.key_place,
            "this setting applies only to the calls of clients",
            "model the messages as a queue in the service",
        );
    }
}

/// Whether the built-in properties watch variables of this type, which holds a lock's grant or the
/// protected data.
fn is_monitored(ty: &TypeExpr) -> bool {
    matches!(
        ty,
        TypeExpr::Grant | TypeExpr::SharedGrant { .. } | TypeExpr::Data
    )
}
