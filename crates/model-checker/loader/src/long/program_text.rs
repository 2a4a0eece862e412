//! Loads and parses the code of a service, a client or a node (a machine on which clients run).
//!
//! A table gives its code in one of three ways: `code` has the text itself, `file` names a file,
//! and `use` names a *component* of the library that is built into Fencepost. The functions at the
//! end of this file list what parsed code declares.

use fencepost_document::fields::{Field, Fields};
use fencepost_document::wording::{did_you_mean, listed, quoted};
use fencepost_document::{SourceText, SpecError};
use fencepost_language::resolve::declaration::{NodeDecl, SourceCode};
use fencepost_language::syntax::ast::{Code, Item, TypeExpr};

use super::reader::Reader;
use crate::code::Source;
use crate::directory::Directory;
use crate::keys;
use crate::library::{COMPONENTS, Component};

pub(super) fn read_nodes(reader: &mut Reader<'_>, fields: &Fields<'_>) {
    let Some(field) = fields.optional("node") else {
        return;
    };
    for entry in reader.entries(&field) {
        let name = super::reader::name("a node", entry);
        let name = reader.errors.take(name);
        let path = format!("node.{}", entry.key);
        let Some(fields) = reader.fields(&path, &entry.node, keys::NODE) else {
            continue;
        };
        let source = code(reader, &fields);
        if let (Some(name), Some(source)) = (name, source) {
            reader.decl.nodes.push(NodeDecl { name, source });
        }
    }
}

/// The component named by `use`, which determines the table's allowed keys.
pub(super) fn component(
    reader: &mut Reader<'_>,
    node: &fencepost_document::node::Node,
) -> Option<&'static Component> {
    let used = node.entry("use")?;
    let name = used.node.text().unwrap_or_default();
    let component = Component::named(name);
    if component.is_none() {
        let names = || COMPONENTS.into_iter().map(|component| component.name);
        let title = format!("the library does not have {}", quoted(name));
        let label = format!("the library has {}", listed(names(), "and"));
        reader
            .errors
            .push(SpecError::at(&used.node.place, title, label).help(did_you_mean(name, names())));
    }
    component
}

/// Loads and parses the code of a table, and returns its index in `reader.sources`. Returns `None` after an error.
pub(super) fn code(reader: &mut Reader<'_>, fields: &Fields<'_>) -> Option<u16> {
    let given: Vec<Field<'_>> = ["code", "file", "use"]
        .into_iter()
        .filter_map(|key| fields.optional(key))
        .collect();
    let [field] = &given[..] else {
        let error = match given.get(1) {
            Some(second) => SpecError::at(
                &second.node.place,
                format!("{} gives its code in more than one way", fields.described()),
                "use only one of `code`, `file` and `use`",
            ),
            None => fields.missing("code"),
        };
        reader.errors.push(error);
        reader.broken.lacks_code = true;
        return None;
    };
    let source = match field.path.rsplit('.').next() {
        Some("code") => field.text().map(|_| Source::of_string(&field.node.place)),
        Some("file") => read_relative(reader.directory, field),
        _ => match field.node.text().and_then(Component::named) {
            Some(component) => Ok(component.source()),
            // The function `component` has already reported the unknown name.
            None => {
                reader.broken.lacks_code = true;
                return None;
            }
        },
    };
    let source = reader.errors.take(source);
    reader.broken.lacks_code |= source.is_none();
    source.map(|source| intern(reader, source))
}

/// Parses a source and adds it to `reader.sources`, unless it is there already. Returns its index.
fn intern(reader: &mut Reader<'_>, source: Source) -> u16 {
    if let Some(known) = reader.sources.iter().position(|known| *known == source) {
        return u16::try_from(known).unwrap_or(u16::MAX);
    }
    let parsed = reader.parse_cache.parse(source.code());
    let number = u16::try_from(reader.sources.len()).unwrap_or(u16::MAX);
    reader.broken.skip_lines(number, &source, &parsed.errors);
    reader.decl.sources.push(SourceCode {
        text: source.code().to_string(),
        code: parsed.code.clone(),
    });
    reader.sources.push(source);
    number
}

/// Reads a file relative to the model.
fn read_relative(directory: Option<&Directory>, field: &Field<'_>) -> Result<Source, SpecError> {
    let name = field.text()?;
    let Some(directory) = directory else {
        return Err(field
            .must_be("left out, because this model was not read from a file on disk")
            .help(["write the code in the model itself, with `code = '''`"]));
    };
    let path = directory.path.join(name);
    let content = directory.read(name).map_err(|error| {
        let title = format!("{} cannot be used: {}", quoted(name), error.title());
        SpecError::at(&field.node.place, title, path.display().to_string())
    })?;
    Ok(Source::whole(&SourceText::file(
        path.display().to_string(),
        content,
    )))
}

/// Whether each server grants the lock independently, so that a client needs a quorum of servers.
/// That is the case if a variable of a grant type is in state that the servers do not share.
pub(super) fn grants_per_server(code: &Code) -> bool {
    use fencepost_language::syntax::ast::StateKind::Shared;
    code.items.iter().any(|item| match &item.node {
        Item::State { kind, fields } if *kind != Shared => fields.iter().any(|field| {
            matches!(
                field.ty.node,
                TypeExpr::Grant | TypeExpr::SharedGrant { .. }
            )
        }),
        _ => false,
    })
}

pub(super) fn declared_faults(code: &Code) -> impl Iterator<Item = &str> {
    code.items.iter().filter_map(|item| match &item.node {
        Item::Fault { name, .. } => Some(name.node.as_str()),
        _ => None,
    })
}

/// The names of the actions, which are the steps that a service takes without being called. This
/// function reads tokens instead of the syntax tree, so that it also finds an action with a syntax
/// error.
pub(super) fn actions(code: &str) -> Vec<String> {
    let lines = fencepost_language::syntax::tokens::lines(code);
    let heads = lines
        .iter()
        .filter(|it| it.indent <= lines[0].indent && it.text(0) == "action");
    heads.map(|it| it.text(1).to_owned()).collect()
}

pub(super) fn threads(code: &Code) -> impl Iterator<Item = &str> {
    code.items.iter().filter_map(|item| match &item.node {
        Item::Thread { name, .. } => name.as_ref().map(|name| name.node.as_str()),
        _ => None,
    })
}

pub(super) fn operations(code: &Code) -> impl Iterator<Item = &str> {
    code.items.iter().filter_map(|item| match &item.node {
        Item::Operation { name, .. } => Some(name.node.as_str()),
        _ => None,
    })
}
