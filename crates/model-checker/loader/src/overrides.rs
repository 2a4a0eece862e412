//! Applies variant settings and `--set` overrides to long-form documents, which are the model files that contain code.
//!
//! A key names a parameter (`ttl`), or a setting of a service (`lock.servers`), a client
//! (`client.*.pace`), a node, a property, the adversary, the network or the clocks.
//! `resource.fencing`, set by `--fencing`, maps to the `fencing` parameter of the file or of the
//! only service that has such a parameter.
//!
//! A *kind* is a group of clients with the same code, and each of its clients is a *copy*. A *component* is a program from the
//! library, which `use` selects. A *layer* says where a setting comes from: a variant, a stored schedule or an option.

use std::ops::RangeInclusive;

use fencepost_document::SpecError;
use fencepost_document::fields::Field;
use fencepost_document::help::{Cause, Help};
use fencepost_document::keys::names;
use fencepost_document::node::{Entry, Node, Table, Value};
use fencepost_document::wording::{ask_if_meant, did_you_mean, listed, quoted};
use fencepost_language::settings::overrides::format_is_fixed;

use super::common_keys::FENCING;
use super::library::{Component, MAX_PARAMETER};
use super::times::has_unit;
use super::{comments, faults, keys, storage};

const NO_FENCING_RULE: &str =
    "`--fencing` needs a model with a parameter `fencing`, or one that uses `library/store`";

/// Tables whose keys may be new to the file.
const OPEN: [&str; 4] = ["adversary", "network", "clock", "time"];

/// Applies an override with a dotted key. The value is validated when the tree is read.
///
/// # Errors
/// If the key is unknown.
pub(super) fn apply(root: &mut Node, entry: &Entry, layer: usize) -> Result<(), SpecError> {
    let mut entry = entry.clone().in_layer(layer);
    if entry.key == FENCING {
        fencing(root, &mut entry)?;
    }
    if let Some(name) = storage::table::parameter_for(root, &entry.key) {
        entry.key = name.to_owned();
    }
    let parts: Vec<&str> = entry.key.split('.').collect();
    match parts[..] {
        [name] | ["parameter", name] if parameter(root, name).is_some() => {
            put_parameter(root, name, entry.clone())
        }
        ["drift"] | ["clock", .., "drift" | "rate"] => put_fault(root, &entry),
        [key] if names(keys::TOP).any(|known| known == key) => put(root, &[], key, &entry),
        ["format"] => Err(format_is_fixed(&entry.key_place)),
        [name, "value"] | ["parameter", name, "value"] if parameter(root, name).is_some() => {
            put_parameter(root, name, entry.clone())
        }
        [name, "one-of"] | ["parameter", name, "one-of"] if parameter(root, name).is_some() => {
            put(root, &["parameter", name], "one-of", &entry)
        }
        [table @ ("service" | "client" | "node"), name, key]
            if is_code(key) && has(root, table, name) =>
        {
            put_code(root, [table, name], key, &entry)
        }
        [name, key] if is_code(key) && has(root, "service", name) => {
            put_code(root, ["service", name], key, &entry)
        }
        ["property", name, key] if has(root, "property", name) => {
            put(root, &["property", name], key, &entry)
        }
        ["client", client_name, key] => put_client(root, client_name, key, &entry),
        ["service", service, key] | [service, key] if has_key(root, service, key) => {
            put(root, &["service", service], key, &entry)
        }
        [table, .., key] if OPEN.contains(&table) => {
            put(root, &parts[..parts.len() - 1], key, &entry)
        }
        _ => Err(unknown(root, &entry)),
    }
}

/// The keys that can be set in this file, for messages.
pub(super) fn settable(root: &Node) -> Vec<String> {
    let parameters = entries(root, "parameter").map(|entry| entry.key.clone());
    let services = entries(root, "service").flat_map(|service| {
        let keys = keys_of_service(service).into_iter();
        keys.map(|key| format!("{}.{key}", service.key))
    });
    let clients = client_names(root).into_iter().flat_map(|(name, keys)| {
        keys.into_iter()
            .map(move |key| format!("client.{name}.{key}"))
    });
    let pauses = ["", ".count", ".length", ".of"].map(|key| format!("adversary.pauses{key}"));
    let deadlines = entries(root, "property")
        .filter(|property| property.node.entry("within").is_some())
        .map(|property| format!("property.{}.within", property.key));
    parameters
        .chain(services)
        .chain(clients)
        .chain(deadlines)
        .chain(pauses)
        .collect()
}

/// The range of a numeric key. Fault keys need not be in the file.
pub(super) fn range(root: &Node, key: &str) -> Option<RangeInclusive<u16>> {
    if key == storage::DELAY && root.get("storage").is_some() {
        return faults::numbers(storage::DELAY_IN_FULL);
    }
    let is_number = || settable(root).iter().any(|known| known == key) && is_number(root, key);
    faults::numbers(key).or_else(|| is_number().then_some(0..=MAX_PARAMETER))
}

/// Each settable key that has a whole number as its value, with that number.
pub(super) fn numbers(root: &Node) -> Vec<(String, u16)> {
    let number = |key: &str| {
        let found = match parameter(root, key) {
            Some(parameter) => Some(&parameter.node),
            None => key.split('.').try_fold(root, Node::get),
        };
        let node = found?;
        let value = node.get("value").unwrap_or(node);
        u16::try_from(value.whole()?).ok()
    };
    let keys = settable(root).into_iter();
    keys.filter_map(|key| number(&key).map(|number| (key, number)))
        .collect()
}

/// Whether a key takes a number or a duration.
fn is_number(root: &Node, key: &str) -> bool {
    let has_number = |node: &Node| {
        let value = node.get("value").unwrap_or(node);
        value.whole().is_some() || value.fraction().is_some() || has_unit(value)
    };
    let last = key.rsplit('.').next().unwrap_or(key);
    let named = |service: &Entry| key.strip_suffix(last) == Some(&format!("{}.", service.key));
    let service = entries(root, "service").find(|service| named(service));
    match (parameter(root, key), service) {
        (Some(parameter), _) => {
            has_number(&parameter.node) || storage::work::is_unbounded(root, key)
        }
        (None, Some(service)) => names(keys::SERVICE)
            .chain(numeric_component_keys(&service.node))
            .any(|key| key == last),
        (None, None) => {
            let node = key.split('.').try_fold(root, Node::get);
            last == "copies"
                || node.is_some_and(has_number)
                || entries(root, "client").any(|kind| {
                    let mut copies = kind.node.items_of("copies").iter();
                    copies.any(|copy| copy.entry(last).is_some_and(|own| has_number(&own.node)))
                })
        }
    }
}

fn numeric_component_keys(node: &Node) -> impl Iterator<Item = &'static str> + use<> {
    let component = node.entry("use").and_then(|used| used.node.text());
    let wanted = component.and_then(Component::named).into_iter();
    let wanted = wanted.flat_map(|component| component.parameters);
    wanted
        .filter(|wanted| wanted.one_of.is_empty())
        .map(|wanted| wanted.key.name)
}

fn entries<'a>(root: &'a Node, table: &str) -> std::slice::Iter<'a, Entry> {
    root.entries_of(table).iter()
}

fn has(root: &Node, table: &str, name: &str) -> bool {
    entries(root, table).any(|entry| entry.key == name)
}

fn is_code(key: &str) -> bool {
    names(keys::CODE).any(|known| known == key)
}

/// Replaces the code, whichever of its keys the file uses.
fn put_code(root: &mut Node, path: [&str; 2], key: &str, entry: &Entry) -> Result<(), SpecError> {
    let owner = path
        .iter()
        .try_fold(&mut *root, |node, key| node.get_mut(key));
    if let Some(table) = owner.and_then(Node::table_mut) {
        table.entries.retain(|entry| !is_code(&entry.key));
    }
    put(root, &path, key, entry)
}

fn parameter<'a>(root: &'a Node, name: &str) -> Option<&'a Entry> {
    entries(root, "parameter").find(|entry| entry.key == name)
}

/// Rewrites the key of `--fencing` to the key that this model uses.
fn fencing(root: &Node, entry: &mut Entry) -> Result<(), SpecError> {
    let stores: Vec<&Entry> = entries(root, "service")
        .filter(|service| keys_of_service(service).contains(&"fencing"))
        .collect();
    entry.key = match (parameter(root, "fencing"), &stores[..]) {
        _ if storage::chosen(root).is_some() => format!("{}.fencing", storage::SERVICE),
        (Some(_), _) => "fencing".into(),
        (None, [store]) => format!("{}.fencing", store.key),
        (None, []) => {
            return Err(SpecError::at(
                &entry.key_place,
                "this model has no fencing rule",
                "there is no rule that this setting could change",
            )
            .help([
                match (
                    root.get("storage"),
                    storage::table::text(root, "not-separate"),
                ) {
                    (_, Some(reason)) => Help::from(reason),
                    (Some(_), None) => {
                        Help::from("name your storage too: `--storage sql`, `s3` or `api`")
                    }
                    (None, None) => Help::with_cause(Cause::NoRuleToSet, NO_FENCING_RULE),
                },
            ]));
        }
        (None, _) => {
            let names = stores.iter().map(|store| format!("{}.fencing", store.key));
            let title = "this model has more than one fencing rule";
            let error = SpecError::at(
                &entry.key_place,
                title,
                "this setting does not say which service it is for",
            );
            let names = listed(names, "or");
            return Err(error.help([format!("set {names}")]));
        }
    };
    // `writes` is another name for the rule `on`.
    if entry.node.text() == Some("writes") {
        entry.node.value = Value::Text("on".into());
    }
    Ok(())
}

fn keys_of_service(service: &Entry) -> Vec<&'static str> {
    names(keys::SERVICE)
        .chain(of_component(&service.node))
        .collect()
}

fn of_component(node: &Node) -> impl Iterator<Item = &'static str> + use<> {
    let component = node.entry("use").and_then(|used| used.node.text());
    let keys = keys::of_component(component.and_then(Component::named));
    keys.into_iter().map(|key| key.name)
}

fn has_key(root: &Node, service: &str, key: &str) -> bool {
    let mut services = entries(root, "service");
    let service = services.find(|known| known.key == service);
    service.is_some_and(|service| keys_of_service(service).contains(&key))
}

/// Sets a parameter. An override preserves the parameter's type and its list of allowed words.
fn put_parameter(root: &mut Node, name: &str, mut entry: Entry) -> Result<(), SpecError> {
    let Some(parameter) = root.get_mut("parameter").and_then(|it| it.get_mut(name)) else {
        return Ok(());
    };
    entry.node.value = of_same_kind(parameter, name, &entry)?;
    match parameter.table_mut() {
        Some(choice) if entry.node.table().is_none() => choice.put(Entry {
            key: "value".into(),
            ..entry
        }),
        _ => *parameter = entry.node,
    }
    Ok(())
}

/// The new value of a parameter, if it has the same type as the `known` value.
fn of_same_kind(known: &Node, name: &str, entry: &Entry) -> Result<Value, SpecError> {
    let is_argument = entry.key_place.is_argument();
    // `allowed` describes the expected value for the error. An empty text means that the value is accepted.
    let allowed = match (&known.value, &entry.node.value) {
        // Reports print booleans as `yes` and `no`.
        (Value::Flag(_), Value::Text(word)) if is_argument && word == "yes" => {
            return Ok(Value::Flag(true));
        }
        (Value::Flag(_), Value::Text(word)) if is_argument && word == "no" => {
            return Ok(Value::Flag(false));
        }
        (Value::Flag(_), Value::Flag(_)) => "",
        (Value::Flag(_), _) if is_argument => "`yes` or `no`",
        (Value::Flag(_), _) => "`true` or `false`",
        _ if has_unit(&entry.node) => "",
        _ if has_unit(known) && entry.node.whole().is_none() => "a duration such as `30s`",
        // A parameter that is 0 or 1 may be a share (none or all), so it also accepts a fraction.
        _ if entry.node.fraction().is_some() && matches!(known.whole(), Some(0 | 1)) => "",
        _ if known.whole().is_some() && entry.node.whole().is_none() => "a whole number",
        _ => "",
    };
    if allowed.is_empty() {
        return Ok(entry.node.value.clone());
    }
    let field = Field {
        path: name.to_string(),
        node: &entry.node,
    };
    Err(field.must_be(allowed))
}

/// Sets the key of a fault, in the long form or the short form. `drift` is short for `clock.drift`. Setting either `drift` or `rate`
/// removes the other key.
pub(super) fn put_fault(root: &mut Node, entry: &Entry) -> Result<(), SpecError> {
    let (path, key) = entry.key.rsplit_once('.').unwrap_or(("clock", &entry.key));
    let path: Vec<&str> = path.split('.').collect();
    let is_rate = |key: &str| ["drift", "rate"].contains(&key);
    let owner = path
        .iter()
        .try_fold(&mut *root, |node, key| node.get_mut(key));
    if let Some(table) = owner.and_then(Node::table_mut).filter(|_| is_rate(key)) {
        table
            .entries
            .retain(|it| !is_rate(&it.key) || it.node.table().is_some());
    }
    put(root, &path, key, entry)
}

/// Sets a value, creating missing tables.
pub(super) fn put(
    root: &mut Node,
    path: &[&str],
    key: &str,
    entry: &Entry,
) -> Result<(), SpecError> {
    let mut node = root;
    for (depth, name) in path.iter().enumerate() {
        let Some(table) = node.table_mut() else {
            return Err(no_table(&path[..depth], key, entry));
        };
        if table.get(name).is_none() {
            table.put(Entry {
                key: (*name).to_string(),
                key_place: entry.key_place.clone(),
                node: Node {
                    value: Value::Table(Table::default()),
                    place: entry.key_place.clone(),
                },
            });
        }
        match table.get_mut(name) {
            Some(inner) => node = inner,
            None => return Ok(()),
        }
    }
    match node.table_mut() {
        Some(table) => {
            table.put(Entry {
                key: key.to_string(),
                ..entry.clone()
            });
            Ok(())
        }
        None => Err(no_table(path, key, entry)),
    }
}

fn no_table(path: &[&str], key: &str, entry: &Entry) -> SpecError {
    let path = path.join(".");
    let title = format!(
        "`{path}` is a single value in this model, so it does not have the key {}",
        quoted(key)
    );
    let both = if entry.key_place.is_argument() {
        format!("set the whole table instead: --set '{path}={{count=1,length=14}}'")
    } else {
        format!("set the whole table instead: \"{path}\" = {{ count = 1, length = 14 }}")
    };
    let help = path.ends_with("pauses").then_some(both);
    SpecError::at(&entry.key_place, title, "this key exists only in a table").help(help)
}

/// Every client and kind of client, and the keys of each that can be set.
fn client_names(root: &Node) -> Vec<(String, Vec<String>)> {
    let mut clients = Vec::new();
    for kind in entries(root, "client") {
        let keys = names(keys::CLIENT).chain(of_component(&kind.node));
        let keys: Vec<String> = keys.map(ToString::to_string).collect();
        clients.push((kind.key.clone(), keys));
        for copy in kind.node.items_of("copies") {
            let keys = copy.entries().iter().map(|entry| entry.key.clone());
            let keys: Vec<String> = keys.filter(|key| key != "name").collect();
            clients.extend(name_of(copy).map(|name| (name.to_string(), keys)));
        }
    }
    clients
}

fn name_of(copy: &Node) -> Option<&str> {
    copy.get("name").unwrap_or(copy).text()
}

/// Sets a key such as `client.A.length`, `client.worker.copies` or `client.*.pace` in each kind and copy that it selects.
fn put_client(
    root: &mut Node,
    client_name: &str,
    key: &str,
    entry: &Entry,
) -> Result<(), SpecError> {
    let known = client_names(root);
    let has = |name: &str, keys: &[String]| {
        (client_name == "*" || client_name == name) && keys.iter().any(|k| k == key)
    };
    if !known.iter().any(|(name, keys)| has(name, keys)) {
        return Err(no_client(&known, client_name, key, entry));
    }
    let kinds = root.get_mut("client").and_then(Node::table_mut);
    for kind in kinds.into_iter().flat_map(|table| &mut table.entries) {
        let name = kind.key.clone();
        if known
            .iter()
            .any(|(known, keys)| *known == name && has(known, keys))
        {
            put(&mut kind.node, &[], key, entry)?;
        }
        let copies = kind.node.get_mut("copies");
        for copy in copies.and_then(Node::list_mut).into_iter().flatten() {
            let is_selected = client_name == "*" || name_of(copy) == Some(client_name);
            if is_selected && copy.entry(key).is_some() && key != "name" {
                put(copy, &[], key, entry)?;
            }
        }
    }
    Ok(())
}

fn no_client(
    known: &[(String, Vec<String>)],
    client_name: &str,
    key: &str,
    entry: &Entry,
) -> SpecError {
    let names: Vec<_> = known.iter().map(|(name, _)| name.clone()).collect();
    let selected = known
        .iter()
        .filter(|(name, _)| client_name == "*" || name == client_name);
    let keys: Vec<&str> = selected
        .flat_map(|(_, keys)| keys.iter().map(String::as_str))
        .collect();
    if client_name != "*" && !names.iter().any(|name| name == client_name) {
        return unknown_client(client_name, &names, entry);
    }
    let title = format!("client {} has no key {}", quoted(client_name), quoted(key));
    let label = if keys.is_empty() {
        "this client does not have parameters of its own; set the key for its kind of client \
         instead"
            .to_string()
    } else {
        format!("its keys are {}", listed(&keys, "and"))
    };
    SpecError::at(&entry.key_place, title, label).help(did_you_mean(key, keys))
}

pub(super) fn unknown_client(name: &str, known: &[String], entry: &Entry) -> SpecError {
    let title = format!("there is no client {}", quoted(name));
    let label = format!("the clients are {}", listed(known, "and"));
    SpecError::at(&entry.key_place, title, label)
        .help(did_you_mean(name, known))
        .help(["`client.*` selects all clients"])
}

/// The error for an unknown key. It suggests a similar key, and lists the keys that can be set.
fn unknown(root: &Node, entry: &Entry) -> SpecError {
    let settable = settable(root);
    let names = |table| entries(root, table).map(|entry| entry.key.as_str());
    let (services, clients): (Vec<_>, Vec<_>) =
        (names("service").collect(), names("client").collect());
    let of_faults = faults::all(&services, &clients);
    let title = format!(
        "this model does not have a key {} that can be set",
        quoted(&entry.key)
    );
    let end = format!(".{}", entry.key);
    let all = || settable.iter().chain(&of_faults);
    let full: Vec<_> = all()
        .filter(|full| full.ends_with(&end))
        .map(String::as_str)
        .collect();
    let help =
        did_you_mean(&entry.key, all()).or_else(|| (!full.is_empty()).then(|| ask_if_meant(&full)));
    let has_storage = storage::chosen(root).is_some();
    let meanings = entries(root, "parameter")
        .filter(|known| !(has_storage && storage::table::replaces(root, &known.key)))
        .map(|known| (&*known.key, comments::beside(&known.key_place)))
        .filter(|(key, _)| !(has_storage && storage::KEYS.iter().any(|(common, _)| common == key)))
        .chain(storage::KEYS.into_iter().filter(|_| has_storage))
        .filter(|(_, meaning)| !meaning.is_empty())
        .map(|(key, meaning)| format!("`{key}`: {meaning}"));
    meanings
        .fold(
            SpecError::at(&entry.key_place, title, "unknown key"),
            SpecError::note,
        )
        .note(format!("the keys are {}", listed(&settable, "and")))
        .note(format!(
            "the keys for faults are {}; to set a fault for only one client or service, add its \
             name, as in `adversary.{}.crash`",
            listed(faults::all(&[], &[]), "and"),
            clients.first().unwrap_or(&"NAME")
        ))
        .help(help)
}
