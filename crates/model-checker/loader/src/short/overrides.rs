//! Applies variant settings and `--set` overrides to short-form documents.
//!
//! A *short-form* model has only settings, in the tables `lock`, `resource`, `adversary` and `client`. A *layer* records whether a
//! value comes from the file, a variant or the command line.

use fencepost_document::SpecError;
use fencepost_document::help::Help;
use fencepost_document::keys::names;
use fencepost_document::node::{Entry, Node, Table, Value};
use fencepost_document::wording::{ask_if_meant, did_you_mean, listed, quoted};
use fencepost_language::settings::overrides::format_is_fixed;

use super::keys;

/// Applies an override with a dotted key. The value is validated when the tree is read.
///
/// # Errors
/// If the key is unknown.
pub(crate) fn apply(root: &mut Node, entry: &Entry, layer: usize) -> Result<(), SpecError> {
    let entry = entry.clone().in_layer(layer);
    let parts: Vec<_> = entry.key.split('.').collect();
    match parts[..] {
        [key] if names(keys::MODEL).any(|name| name == key) => put(root, key, &entry),
        [table @ ("lock" | "resource" | "adversary"), key] if keys_of(table).contains(&key) => {
            let table = root.get_mut(table);
            table.map_or(Ok(()), |table| put(table, key, &entry))
        }
        ["time", "step"] => {
            let mut time = entry.clone();
            time.node.value = Value::Table(Table::default());
            put(&mut time.node, "step", &entry)?;
            put(root, "time", &time)
        }
        ["adversary", "pauses", key] if names(keys::PAUSES).any(|name| name == key) => {
            put_pauses(root, key, &entry)
        }
        ["client", name, key] if names(keys::CLIENT).any(|name| name == key) => {
            put_client(root, name, key, &entry)
        }
        _ => Err(unknown(root, &parts, &entry)),
    }
}

/// Whether the key is that of a fault which is set as in the long form.
pub(crate) fn is_shared_fault(key: &str) -> bool {
    matches!(
        Vec::from_iter(key.split('.'))[..],
        ["drift"] | ["clock" | "network", _, ..] | ["adversary", _, "crash" | "restart"]
    )
}

fn keys_of(table: &str) -> Vec<&'static str> {
    let keys = match table {
        "lock" => keys::LOCK,
        "resource" => keys::RESOURCE,
        "adversary" => keys::ADVERSARY,
        "client" => keys::CLIENT,
        _ => &[],
    };
    names(keys).collect()
}

fn put(table: &mut Node, key: &str, entry: &Entry) -> Result<(), SpecError> {
    if let Some(table) = table.table_mut() {
        table.put(Entry {
            key: key.to_string(),
            ..entry.clone()
        });
    }
    Ok(())
}

fn put_pauses(root: &mut Node, key: &str, entry: &Entry) -> Result<(), SpecError> {
    let adversary = root.get_mut("adversary");
    let Some(pauses) = adversary.and_then(|it| it.get_mut("pauses")) else {
        return Ok(());
    };
    if pauses.table().is_some() {
        return put(pauses, key, entry);
    }
    let title = format!(
        "`adversary.pauses` is {} in this model, so it does not have the key {}",
        pauses.described(),
        quoted(key)
    );
    let both = if entry.key_place.is_argument() {
        "set the whole table instead: --set 'adversary.pauses={count=1,length=14}'"
    } else {
        r#"set the whole table instead: "adversary.pauses" = { count = 1, length = 14 }"#
    };
    Err(SpecError::at(
        &entry.key_place,
        title,
        "this key exists only if `pauses` is a table",
    )
    .help([both]))
}

fn put_client(root: &mut Node, name: &str, key: &str, entry: &Entry) -> Result<(), SpecError> {
    let known = client_names(root);
    if name != "*" && !known.iter().any(|known| known == name) {
        return Err(crate::overrides::unknown_client(name, &known, entry));
    }
    let clients = root.get_mut("client").and_then(Node::list_mut);
    for client in clients.into_iter().flatten() {
        if name == "*" || client_name(client) == Some(name) {
            put(client, key, entry)?;
        }
    }
    Ok(())
}

fn client_names(root: &Node) -> Vec<String> {
    let names = root.items_of("client").iter().filter_map(client_name);
    names.map(ToString::to_string).collect()
}

fn client_name(client: &Node) -> Option<&str> {
    client.entry("name")?.node.text()
}

fn unknown(root: &Node, parts: &[&str], entry: &Entry) -> SpecError {
    let place = &entry.key_place;
    match parts {
        ["client"] | ["client", _] => SpecError::at(
            place,
            "a setting cannot replace a whole client",
            "this key does not name a single value",
        )
        .note(format!(
            "the keys of a client are {}",
            listed(keys_of("client"), "and")
        ))
        .help([
            "name a client and a key, such as `client.A.rounds`, or `client.*.rounds` for \
             all clients",
        ]),
        ["format"] => format_is_fixed(place),
        ["variant", ..] => SpecError::at(
            place,
            "a setting cannot change the definition of a variant",
            "this key does not name a value of the model",
        )
        .note(format!("the keys are {}", listed(settable(), "and"))),
        [table @ ("lock" | "resource" | "adversary")] => {
            let keys = keys_of(table);
            let given = entry.node.table().and_then(|table| table.entries.first());
            let key = given.map_or_else(|| keys[0].to_string(), |entry| entry.key.clone());
            SpecError::at(
                place,
                format!("a setting cannot replace the whole table `{table}`"),
                "this key does not name a single value",
            )
            .note(format!("`{table}` has {}", listed(&keys, "and")))
            .help([format!("name a single value, such as `{table}.{key}`")])
        }
        [table, ..] if !keys_of(table).is_empty() && parts.len() > 1 => {
            let keys = keys_of(table);
            no_such_key(
                root,
                entry,
                &format!("`{table}` has {}", listed(keys, "and")),
            )
        }
        _ => no_such_key(
            root,
            entry,
            &format!("the keys are {}", listed(settable(), "and")),
        ),
    }
}

fn no_such_key(root: &Node, entry: &Entry, note: &str) -> SpecError {
    let title = format!("{} is not a key that can be set", quoted(&entry.key));
    SpecError::at(&entry.key_place, title, "unknown key")
        .note(note)
        .help(did_you_mean(&entry.key, settable_by_name(root)).or_else(|| full_key(&entry.key)))
}

/// Suggests the dotted key when the table name was omitted.
fn full_key(key: &str) -> Option<Help> {
    let is_last_part = |full: &String| full.rsplit('.').next() == Some(key);
    let full = settable().into_iter().find(is_last_part)?;
    Some(ask_if_meant(&[&full]))
}

/// Every key that can be set, with one entry for all clients.
fn settable() -> Vec<String> {
    settable_for(&["NAME".to_string()])
}

/// Every key that can be set, written out for each client.
fn settable_by_name(root: &Node) -> Vec<String> {
    let mut clients = client_names(root);
    clients.push("*".into());
    settable_for(&clients)
}

fn settable_for(clients: &[String]) -> Vec<String> {
    let top = names(keys::MODEL).map(ToString::to_string);
    let tables = ["lock", "resource", "adversary"].into_iter();
    let in_tables = tables.flat_map(|table| {
        let keys = keys_of(table).into_iter();
        keys.map(move |key| format!("{table}.{key}"))
    });
    let pauses = names(keys::PAUSES).map(|key| format!("adversary.pauses.{key}"));
    let of_clients = clients
        .iter()
        .flat_map(|client| names(keys::CLIENT).map(move |key| format!("client.{client}.{key}")));
    top.chain(in_tables)
        .chain(pauses)
        .chain(["network.delay", "network.partition", "clock.drift"].map(String::from))
        .chain(of_clients)
        .collect()
}
