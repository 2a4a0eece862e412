//! Applies the `clients` setting of variants and overrides, which says how many identical clients a model has.
//!
//! A *short-form* model has a list of clients. A *long-form* model has a table of client *kinds*, each with its code and a number
//! or a list of `copies`. A *layer* records whether a value comes from the file, a variant or the command line.
//!
//! A number resizes the list of clients. `any` only doubles a single client; the check then asks for other numbers.

use std::collections::BTreeMap;

use fencepost_document::collections::IntoTree;
use fencepost_document::fields::Field;
use fencepost_document::node::{Entry, Node, Value};
use fencepost_document::wording::quoted;
use fencepost_document::{Location, SpecError};
use fencepost_language::settings::client::MAX_CLIENTS;

use super::common_keys::CLIENT_COUNT;
use super::short;
use crate::Source;
use crate::meaning::Meaning;
use crate::settings::derived;

pub(super) fn is_key(root: &Node, key: &str) -> bool {
    let is_parameter = |it: &Entry| it.node.entry(key).is_some();
    key == CLIENT_COUNT || key == "clients" && !root.entry("parameter").is_some_and(is_parameter)
}

pub(super) fn is_any(entry: &Entry) -> bool {
    entry.node.text() == Some("any")
}

pub(super) fn apply(root: &mut Node, entry: &Entry, layer: usize) -> Result<(), SpecError> {
    if short::is_long(root) && root.entry("client").is_none() {
        let error = SpecError::at(
            &entry.node.place,
            "the model has no clients",
            "there is no `[client.NAME]` table to apply this number to",
        );
        return Err(error.help([
            "if a parameter gives the number of processes, change that parameter with `--set`",
        ]));
    }
    if is_any(entry) {
        // Some properties cannot be proved for any number of clients. They are checked in this model, which therefore needs a
        // second client.
        return match root.entries_of("client") {
            [kind] if kind.node.entry("copies").is_none() => {
                apply(root, &derived(entry, &entry.key, Value::Whole(2)), layer)
            }
            _ => Ok(()),
        };
    }
    let entry = entry.clone().in_layer(layer);
    let count = entry.node.whole().and_then(|it| usize::try_from(it).ok());
    let Some(count) = count.filter(|it| (1..=MAX_CLIENTS).contains(it)) else {
        let field = Field {
            path: entry.key.clone(),
            node: &entry.node,
        };
        return Err(field.must_be(&format!("a number from 1 to {MAX_CLIENTS}, or `any`")));
    };
    let is_long = short::is_long(root);
    // The reader reports a missing or malformed `client`.
    let Some(clients) = root.get_mut("client") else {
        return Ok(());
    };
    match &mut clients.value {
        Value::List(list) if !is_long => resize(list, count, ""),
        Value::Table(kinds) if is_long => set_copies(&mut kinds.entries, count, &entry),
        _ => Ok(()),
    }
}

fn set_copies(kinds: &mut [Entry], count: usize, entry: &Entry) -> Result<(), SpecError> {
    let kind = match kinds {
        [] => return Ok(()),
        [kind] => kind,
        [kind, other, ..] => {
            let help = format!(
                "set the number for one kind of client instead, such as `client.{}.copies`",
                kind.key
            );
            let label = format!("{} is a second kind of client", quoted(&other.key));
            return Err(not_identical(&other.key_place, label).help([help]));
        }
    };
    let has_copies = kind.node.entry("copies").is_some();
    let Some(table) = kind.node.table_mut() else {
        return Ok(());
    };
    match table.get_mut("copies").and_then(Node::list_mut) {
        Some(list) => return resize(list, count, &kind.key),
        None if count == 1 && !has_copies => {}
        None => table.put(Entry {
            key: "copies".to_owned(),
            ..entry.clone()
        }),
    }
    Ok(())
}

/// Shortens a list of named clients, or extends it with copies that are named by free letters.
fn resize(list: &mut Vec<Node>, count: usize, kind: &str) -> Result<(), SpecError> {
    let Some(first) = list.first().cloned() else {
        return Ok(());
    };
    if let Some(other) = list.iter().find(|it| settings(it) != settings(&first)) {
        let help =
            "give all clients the same settings, or add and remove clients in the model file";
        let error = not_identical(&other.place, "this client differs from the first client");
        return Err(error.help([help]));
    }
    list.truncate(count);
    let used: Vec<_> = list.iter_mut().filter_map(name).collect();
    let used: Vec<_> = used.iter().filter_map(|it| it.text()).collect();
    let is_free = |it: &String| !used.contains(&it.as_str()) && it != kind;
    let letters: Vec<_> = ('A'..='Z').map(String::from).filter(is_free).collect();
    for letter in letters.into_iter().take(count - list.len()) {
        let mut copy = first.clone();
        if let Some(name) = name(&mut copy) {
            name.value = Value::Text(letter);
        }
        list.push(copy);
    }
    Ok(())
}

/// Returns the node with a client's name. A client is written either as its name, or as a table with the key `name`.
fn name(client: &mut Node) -> Option<&mut Node> {
    match client.table() {
        Some(_) => client.table_mut()?.get_mut("name"),
        None => Some(client),
    }
}

/// Returns all settings of a client except its name, in a map so that their order in the file does not matter.
fn settings(client: &Node) -> BTreeMap<&str, Meaning> {
    let others = client.entries().iter().filter(|it| it.key != "name");
    others
        .map(|entry| (&*entry.key, Meaning::of(&entry.node)))
        .into_map()
}

fn not_identical(place: &Location, label: impl Into<String>) -> SpecError {
    SpecError::at(place, "the clients are not identical", label).note(
        "the number of clients can be set only if the model has one kind of client, and \
             all its clients are identical",
    )
}

/// Finds a parameter from which `copies` is computed and which is also used elsewhere. Returns its name and the place of the other
/// use.
pub(super) fn reused_parameter(root: &Node, sources: &[Source]) -> Option<(String, Location)> {
    let parameters = root.entries_of("parameter");
    let kinds = root.entries_of("client").iter();
    let mut counts: Vec<&Node> = kinds.filter_map(|it| it.node.get("copies")).collect();
    let mut names: Vec<&str> = Vec::new();
    while let Some(next) = parameters.iter().find(|it| {
        !names.contains(&it.key.as_str())
            && counts.iter().any(|count| {
                count
                    .text()
                    .and_then(|text| mention(text, &it.key))
                    .is_some()
            })
    }) {
        names.push(&next.key);
        counts.push(&next.node);
    }
    names.into_iter().find_map(|name| {
        let in_code = sources
            .iter()
            .find_map(|it| mention(it.code(), name).map(|at| it.place(&(at..at + name.len()))));
        Some((
            name.to_owned(),
            in_code.or_else(|| setting_with(root, name, &counts))?,
        ))
    })
}

/// Finds a setting, other than the `counts`, whose value mentions `name`.
fn setting_with(node: &Node, name: &str, counts: &[&Node]) -> Option<Location> {
    let is_setting = |entry: &&Entry| match entry.key.as_str() {
        "name" | "summary" | "source" | "file" | "use" => entry.node.text().is_none(),
        key => key != "variant",
    };
    if node.text().and_then(|it| mention(it, name)).is_some()
        && !counts.iter().any(|it| std::ptr::eq(*it, node))
    {
        return Some(node.place.clone());
    }
    let values = node.entries().iter().filter(is_setting).map(|it| &it.node);
    values
        .chain(node.list().into_iter().flatten())
        .find_map(|it| setting_with(it, name, counts))
}

/// Returns the offset at which `name` first occurs in `text` as a whole word, outside comments.
fn mention(text: &str, name: &str) -> Option<usize> {
    text.match_indices(name).map(|it| it.0).find(|at| {
        let before = text[..*at].rsplit('\n').next().unwrap_or_default();
        !before.contains('#')
            && !before.ends_with(char::is_alphanumeric)
            && !text[at + name.len()..].starts_with(char::is_alphanumeric)
    })
}
