//! Reads the tables `[client.NAME]`. Each table declares a client *kind*, which has the code. The *copies* of a kind are the
//! clients that run this code, and each copy has a unique name.

use fencepost_document::fields::{Field, Fields};
use fencepost_document::node::{Entry, Node, Value};
use fencepost_document::wording::quoted;
use fencepost_document::{Location, SpecError};
use fencepost_language::resolve::declaration::{ClientDecl, CopyDecl, Parameter};
use fencepost_language::settings::client::{MAX_CLIENTS, client_name};

use super::reader::Reader;
use super::{parameter, program_text, without_clients};
use crate::keys;
use crate::pace::Pace;

/// Adds all clients to the model's declaration, `reader.decl`. The flags in `reader.broken` record
/// what is missing after an error, so that later stages do not report errors that only follow from
/// it.
pub(super) fn read_all(reader: &mut Reader<'_>, fields: &Fields<'_>) {
    if fields.optional("client").is_none() && without_clients::is_allowed(&reader.decl) {
        return;
    }
    let Some(field) = reader.errors.take(fields.required("client")) else {
        reader.broken.lacks_code = true;
        return;
    };
    let entries = reader.entries(&field);
    let mut names = Names::of(entries);
    for entry in entries {
        read(reader, entry, &mut names);
    }
    let clients = reader.decl.clients.iter();
    let count: usize = clients.map(|client| client.copies.len()).sum();
    if count > MAX_CLIENTS {
        let title = format!("a model can have at most {MAX_CLIENTS} clients, not {count}");
        let error = SpecError::at(&field.node.place, title, "too many clients");
        let help = "use fewer `copies`: two or three clients are enough to find most bugs";
        reader.errors.push(error.help([help]));
        // These flags keep the resolver from also reporting that there are too many threads and
        // nodes.
        reader.broken.lacks_code = true;
        reader.broken.lacks_service = true;
    }
    if entries.is_empty() {
        let error = field.must_be("a table with at least one client");
        reader.errors.push(error);
    }
}

fn read(reader: &mut Reader<'_>, entry: &Entry, names: &mut Names) {
    let name = super::reader::name("a client", entry);
    let name = reader.errors.take(name);
    let component = program_text::component(reader, &entry.node);
    if component.is_none() && entry.node.entry("use").is_some() {
        reader.broken.lacks_code = true;
        return;
    }
    let path = format!("client.{}", entry.key);
    let Some(fields) = reader.fields(&path, &entry.node, &keys::client(component)) else {
        reader.broken.lacks_code = true;
        return;
    };
    let source = program_text::code(reader, &fields);
    let settings = component.map_or_else(Vec::new, |component| {
        parameter::of_component(reader, &fields, component)
    });
    let mut copies = copies(reader, &fields, entry, names);
    for copy in &mut copies {
        copy.parameters.extend(settings.iter().cloned());
    }
    let on = fields
        .optional("on")
        .and_then(|field| node_name(reader, &field));
    let pace = reader.errors.take(Pace::read(&fields)).flatten();
    if let (Some(name), Some(source)) = (name, source) {
        reader.decl.clients.push(ClientDecl {
            name,
            copies,
            on,
            any_pace: pace == Some(Pace::Any),
            is_lockstep: pace == Some(Pace::Lockstep),
            source,
        });
    }
}

/// Reads the key `on`, which names the node (the machine) on which a client runs.
fn node_name(reader: &mut Reader<'_>, field: &Field<'_>) -> Option<String> {
    let name = field.text();
    let name = name.and_then(|name| super::reader::name_at("a node", name, &field.node.place));
    reader.errors.take(name)
}

/// Reads `copies`: a count, or a list of names or tables. The default is one copy named after its
/// kind.
fn copies(
    reader: &mut Reader<'_>,
    fields: &Fields<'_>,
    entry: &Entry,
    names: &mut Names,
) -> Vec<CopyDecl> {
    let Some(field) = fields.optional("copies") else {
        let name = names.own(reader, &entry.key, &entry.key_place);
        return vec![plain(name)];
    };
    match &field.node.value {
        Value::List(list) if list.is_empty() => {
            let error = field.must_be("a list of at least one client");
            reader.errors.push(error);
            Vec::new()
        }
        Value::List(list) => list
            .iter()
            .filter_map(|node| copy(reader, &field, node, names))
            .collect(),
        _ => {
            let count = u16::try_from(MAX_CLIENTS).unwrap_or(u16::MAX);
            let number = reader.number(&field, 1..=count);
            (0..number.unwrap_or(1))
                .map(|_| plain(names.letter()))
                .collect()
        }
    }
}

/// A copy that has only a name, and no node or parameters of its own.
fn plain(name: String) -> CopyDecl {
    CopyDecl {
        name,
        on: None,
        parameters: Vec::new(),
    }
}

/// Reads one item of the list `copies`. The item is a name, or a table in which every key except
/// `name` and `on` is a parameter of this copy.
fn copy(
    reader: &mut Reader<'_>,
    field: &Field<'_>,
    node: &Node,
    names: &mut Names,
) -> Option<CopyDecl> {
    let of_copy = |node| Field {
        path: field.path.clone(),
        node,
    };
    let Value::Table(table) = &node.value else {
        let name = client_name(&of_copy(node)).map(ToString::to_string);
        let name = reader.errors.take(name)?;
        return Some(plain(names.own(reader, &name, &node.place)));
    };
    let Some(named) = table.get("name") else {
        let title = format!("a copy in {} has no `name`", quoted(&field.path));
        let error = SpecError::at(&node.place, title, "`name` is missing");
        let help = "give it a name, for example { name = \"A\", length = 30 }";
        reader.errors.push(error.help([help]));
        return None;
    };
    let name = client_name(&of_copy(&named.node)).map(ToString::to_string);
    let name = reader.errors.take(name)?;
    let name = names.own(reader, &name, &named.node.place);
    let on = table
        .get("on")
        .and_then(|entry| node_name(reader, &of_copy(&entry.node)));
    let is_own = |entry: &&Entry| !["name", "on"].contains(&entry.key.as_str());
    let own = table.entries.iter().filter(is_own);
    let parameters: Vec<Parameter> = own
        .filter_map(|entry| {
            let name = super::reader::name("a parameter", entry);
            let name = reader.errors.take(name)?;
            let path = format!("{}.{}", field.path, entry.key);
            let node = &entry.node;
            parameter::own(reader, &Field { path, node }, &name)
        })
        .collect();
    Some(CopyDecl {
        name,
        on,
        parameters,
    })
}

/// Keeps the names of the copies unique.
struct Names {
    /// Explicit names, which generated names must avoid.
    given: Vec<String>,
    /// The names that copies have received so far.
    used: Vec<String>,
}

impl Names {
    fn of(entries: &[Entry]) -> Names {
        let listed = entries.iter().flat_map(|it| it.node.items_of("copies"));
        let name = |node: &Node| node.get("name").unwrap_or(node).text().map(str::to_owned);
        let kinds = entries.iter().map(|entry| entry.key.clone());
        Names {
            given: kinds.chain(listed.filter_map(name)).collect(),
            used: Vec::new(),
        }
    }

    /// Registers an explicit name, reporting duplicates.
    fn own(&mut self, reader: &mut Reader<'_>, name: &str, place: &Location) -> String {
        if self.used.iter().any(|used| used == name) {
            let title = format!("two clients have the name {}", quoted(name));
            let error = SpecError::at(place, title, "already used by another client");
            reader.errors.push(error);
        }
        self.used.push(name.to_string());
        name.to_string()
    }

    /// Takes the next capital letter that is not yet the name of a client. There are more letters than a model can have clients.
    fn letter(&mut self) -> String {
        let is_free = |name: &String| !self.given.contains(name) && !self.used.contains(name);
        let letter = ('A'..='Z').map(String::from).find(is_free);
        let letter = letter.unwrap_or_else(|| format!("C{}", self.used.len()));
        self.used.push(letter.clone());
        letter
    }
}
