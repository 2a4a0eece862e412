//! Reads the `[property.NAME]` tables, in which a model declares its own properties, and parses
//! their conditions.
//!
//! There are three kinds. An `always` condition must hold in every state. A `reachable` condition
//! must hold in some state. A *response* property says that `whenever` one condition holds, another
//! condition must `eventually` hold.

#[cfg(test)]
mod tests;

use fencepost_document::SpecError;
use fencepost_document::fields::{Field, Fields};
use fencepost_document::node::Entry;
use fencepost_document::wording::quoted;
use fencepost_language::program::properties::PropertyKind;
use fencepost_language::resolve::declaration::{PropertyDecl, SourceCode};
use fencepost_language::syntax::diagnostic::Diagnostic;
use fencepost_language::{parse_binder, parse_condition};
use fencepost_semantics::property::{Property, PropertyId};

use super::reader::{self, Reader};
use crate::code::Source;
use crate::keys;

/// Reads all `[property]` tables. Returns no properties if any code is missing, because they may use names that the code declares.
pub(super) fn read_all(reader: &mut Reader<'_>, fields: &Fields<'_>) -> Vec<PropertyDecl> {
    let Some(field) = fields.optional("property") else {
        return Vec::new();
    };
    let mut properties = Vec::new();
    for entry in reader.entries(&field) {
        match read(reader, entry, fields.entry("client").is_some())
            .filter(|_| !reader.broken.lacks_code)
        {
            Some(property) => properties.push(property),
            None => reader.broken.skip_table(&entry.node),
        }
    }
    properties
}

fn read(reader: &mut Reader<'_>, entry: &Entry, has_clients: bool) -> Option<PropertyDecl> {
    let name = reader.errors.take(name(entry, has_clients))?;
    let fields = reader.fields(&format!("property.{name}"), &entry.node, keys::PROPERTY)?;
    let is_known = |entry: &Entry| keys::PROPERTY.iter().any(|it| it.name == entry.key);
    if !entry.node.table()?.entries.iter().all(is_known) {
        return None; // Already reported.
    }
    let (kind, key) = match reader.errors.take(operator(&fields))? {
        "always" => (PropertyKind::Always, "always"),
        "reachable" => (PropertyKind::Reachable, "reachable"),
        _ => {
            reader.errors.take(fields.required("whenever"))?;
            let within = match fields.optional("within") {
                Some(field) => Some(reader.time(&field, keys::WITHIN)?),
                None => None,
            };
            (PropertyKind::Response(within), "eventually")
        }
    };
    let declaration = || {
        Ok(PropertyDecl {
            name,
            summary: fields
                .optional("summary")
                .map(|it| it.text().map(str::to_owned))
                .transpose()?,
            kind,
            for_each: fields
                .optional("for-each")
                .map(|it| parsed(reader, &it, parse_binder))
                .transpose()?,
            whenever: fields
                .optional("whenever")
                .map(|it| parsed(reader, &it, parse_condition))
                .transpose()?,
            condition: parsed(reader, &fields.required(key)?, parse_condition)?,
        })
    };
    let declaration = declaration();
    reader.errors.take(declaration)
}

/// Reads the name of a property, and rejects the name of a built-in property, with two exceptions.
/// No built-in property applies to a model without clients, so such a model can use their names.
/// Models could declare `stale-decision` before it was built in, so a table of that name replaces
/// the built-in property.
fn name(entry: &Entry, has_clients: bool) -> Result<String, SpecError> {
    let name = reader::name("a property", entry)?;
    let id = PropertyId::from_name(&name);
    let is_free = matches!(
        id,
        PropertyId::Named(_) | PropertyId::BuiltIn(Property::StaleDecision)
    );
    if is_free || id.built_in().is_some() && !has_clients {
        return Ok(name);
    }
    let title = format!("there is already a property {}", quoted(&name));
    Err(SpecError::at(
        &entry.key_place,
        title,
        "this is the name of a built-in property",
    )
    .help(["choose another name"]))
}

/// Returns the key that decides the kind of a property. Only the keys of a response property (`whenever`, `eventually`, `within`
/// and `for-each`) can be combined.
fn operator(fields: &Fields<'_>) -> Result<&'static str, SpecError> {
    const HELP: &str =
        "give the property either `always`, or `reachable`, or both `whenever` and `eventually`";
    let keys = [
        "always",
        "reachable",
        "whenever",
        "eventually",
        "within",
        "for-each",
    ];
    let mut given = keys
        .into_iter()
        .filter_map(|key| Some((key, fields.entry(key)?)));
    match (given.next(), given.next()) {
        (Some((first @ ("always" | "reachable"), _)), Some((second, entry))) => {
            let title = format!("`{second}` cannot be combined with `{first}`");
            let help = if second == "for-each" {
                "remove `for-each`, and use `all` or `some` in the condition instead"
            } else {
                HELP
            };
            Err(SpecError::at(&entry.key_place, title, "").help([help]))
        }
        (Some((first, _)), _) => Ok(first),
        (None, _) => Err(SpecError::at(
            fields.place(),
            format!("{} has no condition", fields.described()),
            "",
        )
        .help([HELP])),
    }
}

/// Parses a string and registers it as a source. Returns the index of the source and the syntax tree.
fn parsed<T>(
    reader: &mut Reader<'_>,
    field: &Field<'_>,
    parse: fn(&str) -> Result<T, Diagnostic>,
) -> Result<(u16, T), SpecError> {
    field.text()?;
    let source = Source::of_string(&field.node.place);
    let tree = parse(source.code()).map_err(|error| source.to_spec_error(&error))?;
    let index = u16::try_from(reader.sources.len())
        .map_err(|_| field.must_be("left out, because the model has too many conditions"))?;
    reader.decl.sources.push(SourceCode {
        text: source.code().to_owned(),
        ..SourceCode::default()
    });
    reader.sources.push(source);
    Ok((index, tree))
}
