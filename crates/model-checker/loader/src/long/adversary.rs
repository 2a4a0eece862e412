//! Reads `[adversary]`, the table that says which faults may happen: pauses, crashes, restarts and declared faults.
//!
//! A *budget* is how often a fault may happen. A *kind* is a group of clients with the same code, and each of its clients is
//! a *copy*. A *node* is a machine on which clients run. A *target* is what a rule applies to, and the rule's `of` lists its
//! targets.
//!
//! A rule for a name (`worker.pauses`, `lock.crash`) replaces the global rule for that target.
//! `SERVICE.FAULT = 1` enables a fault declared in the service's code.

use std::collections::BTreeMap;

use fencepost_document::SpecError;
use fencepost_document::fields::{Field, Fields};
use fencepost_document::node::{Entry, Node, Value};
use fencepost_document::wording::{did_you_mean, listed, quoted};
use fencepost_language::resolve::declaration::{CrashDecl, FaultDecl, OWN_FAULTS, PauseDecl};
use fencepost_language::settings::range;

use super::program_text;
use super::reader::{Reader, unknown_key};
use crate::keys;

/// The built-in faults, and whether the machine stays down.
const CRASHES: [(&str, bool); 2] = [("crash", true), ("restart", false)];

fn stays_down(key: &str) -> Option<bool> {
    let mut known = CRASHES.iter().filter(|(name, _)| *name == key);
    known.next().map(|(_, stays_down)| *stays_down)
}

/// The targets that have their own rule, and that the global rules therefore exclude.
#[derive(Default)]
struct Exceptions {
    pauses: Vec<String>,
    /// Whether the rule is for `crash` (`true`) or for `restart` (`false`), and the name of its target.
    crashes: Vec<(bool, String)>,
}

pub(super) fn read(reader: &mut Reader<'_>, fields: &Fields<'_>) {
    let Some(field) = fields.optional("adversary") else {
        return;
    };
    let entries = reader.entries(&field);
    // The global rules are only collected here, because they can be added only when all exceptions are known.
    let (mut of_all, mut exceptions) = (None, Exceptions::default());
    let mut crashes = Vec::new();
    for entry in entries {
        let path = format!("adversary.{}", entry.key);
        let node = &entry.node;
        if entry.key == "pauses" {
            of_all = Some(Field { path, node });
        } else if let Some(stays_down) = stays_down(&entry.key) {
            crashes.push((stays_down, entry, path));
        } else {
            of_name(reader, entry, path, &mut exceptions);
        }
    }
    for (stays_down, entry, path) in crashes {
        let of = machines_but(reader, stays_down, &exceptions.crashes);
        crash(reader, of, stays_down, entry, path);
    }
    if let Some(field) = of_all {
        for mut rule in rules(reader, &field) {
            if rule.of.is_empty() && !exceptions.pauses.is_empty() {
                rule.of = all_but(reader, &exceptions.pauses);
                if rule.of.is_empty() {
                    continue;
                }
                rule.of.extend(shared_nodes_within(reader, &rule.of));
            }
            push(reader, rule);
        }
    }
}

/// Adds a rule, unless it allows nothing.
fn push(reader: &mut Reader<'_>, rule: PauseDecl) {
    if rule.count != Some(0) {
        reader.decl.adversary.pauses.push(rule);
    }
}

/// Reads `[adversary.NAME]`, the rules for one service, kind, client or node.
fn of_name(reader: &mut Reader<'_>, entry: &Entry, path: String, exceptions: &mut Exceptions) {
    let service = reader
        .decl
        .services
        .iter()
        .position(|service| service.name == entry.key);
    let pausable = is_pausable(reader, &entry.key);
    if service.is_none() && !pausable {
        let allowed = [vec!["pauses", "crash", "restart"], machines(reader)].concat();
        let error = unknown_key(entry, "adversary", &allowed);
        reader.errors.push(error);
        return;
    }
    let node = &entry.node;
    let table = Field { path, node };
    for inner in reader.entries(&table) {
        let path = format!("{}.{}", table.path, inner.key);
        let node = &inner.node;
        if let Some(stays_down) = stays_down(&inner.key) {
            crash(reader, vec![entry.key.clone()], stays_down, inner, path);
            exceptions.crashes.push((stays_down, entry.key.clone()));
        } else if inner.key == "pauses" && pausable {
            of_target(reader, &entry.key, &Field { path, node });
            exceptions.pauses.push(entry.key.clone());
        } else if let (Some(service), false) = (service, inner.node.table().is_some()) {
            fault(reader, service, inner, path);
        } else {
            of_thread(reader, &entry.key, inner, path);
        }
    }
}

/// Reads a budget such as `crash = 1` or `cell.restart = "any"` for the machines `of`.
fn crash(reader: &mut Reader<'_>, of: Vec<String>, stays_down: bool, entry: &Entry, path: String) {
    let Some(count) = reader.budget(path, &entry.node) else {
        return;
    };
    if count != Some(0) && !of.is_empty() {
        let place = reader.place(&entry.key_place);
        reader.decl.adversary.crashes.push(CrashDecl {
            of,
            stays_down,
            count,
            place,
        });
    }
}

/// The services and clients without their own rule.
fn machines_but(
    reader: &Reader<'_>,
    stays_down: bool,
    exceptions: &[(bool, String)],
) -> Vec<String> {
    let exceptions = exceptions.iter().filter(|(of, _)| *of == stays_down);
    let exceptions: Vec<String> = exceptions.map(|(_, name)| name.clone()).collect();
    let services = reader.decl.services.iter();
    let services = services.map(|service| service.name.clone());
    let services = services.filter(|name| !exceptions.contains(name));
    services.chain(all_but(reader, &exceptions)).collect()
}

/// Reads the pauses of one thread, as in `worker.heart.pauses = …`.
fn of_thread(reader: &mut Reader<'_>, client: &str, entry: &Entry, path: String) {
    let target = format!("{client}.{}", entry.key);
    let threads: Vec<String> = threads_of(reader, client);
    if !threads.contains(&entry.key) {
        let title = format!("{} has no thread {}", quoted(client), quoted(&entry.key));
        let label = if threads.is_empty() {
            "this client does not have named threads; `pauses`, `crash` and `restart` apply to \
             the whole client"
                .to_string()
        } else {
            format!(
                "its threads are {}; `pauses`, `crash` and `restart` apply to the whole client",
                listed(&threads, "and")
            )
        };
        let others = ["pauses", "crash", "restart"];
        let known = threads.iter().map(String::as_str).chain(others);
        let help = did_you_mean(&entry.key, known);
        let error = SpecError::at(&entry.key_place, title, label).help(help);
        reader.errors.push(error);
        return;
    }
    let Some(fields) = reader.fields(&path, &entry.node, keys::PAUSES_ALONE) else {
        return;
    };
    if let Some(field) = reader.errors.take(fields.required("pauses")) {
        of_target(reader, &target, &field);
        reader.decl.adversary.apart.push(target);
    }
}

/// Reads the pause rules of one target.
fn of_target(reader: &mut Reader<'_>, target: &str, field: &Field<'_>) {
    for mut rule in rules(reader, field) {
        if rule.of.is_empty() {
            rule.of = vec![target.to_string()];
        }
        push(reader, rule);
    }
}

/// Reads the budget of a fault that a service declares, as in `cell.evict = 1`.
fn fault(reader: &mut Reader<'_>, service: usize, entry: &Entry, path: String) {
    let decl = &reader.decl.services[service];
    let name = decl.name.clone();
    let source = &reader.decl.sources[usize::from(decl.source)];
    let declared: Vec<&str> = program_text::declared_faults(&source.code).collect();
    if !declared.contains(&entry.key.as_str()) {
        let title = format!(
            "{} does not declare a fault {}",
            quoted(&name),
            quoted(&entry.key)
        );
        let label = if program_text::actions(&source.text).contains(&entry.key) {
            "this is an action, and an action can run without being listed here".to_string()
        } else if declared.is_empty() {
            "the service does not declare any faults; `crash` and `restart` are built in"
                .to_string()
        } else {
            let declared = listed(&declared, "and");
            format!("the service declares {declared}; `crash` and `restart` are built in")
        };
        let known = declared.iter().copied();
        let help = did_you_mean(&entry.key, known.chain(OWN_FAULTS));
        let error = SpecError::at(&entry.key_place, title, label).help(help);
        reader.errors.push(error);
        return;
    }
    if let Some(budget) = reader.budget(path, &entry.node) {
        let place = reader.place(&entry.key_place);
        reader.decl.adversary.faults.push(FaultDecl {
            service: name,
            fault: entry.key.clone(),
            budget,
            place,
        });
    }
}

/// Reads a value of `pauses`: `any`, `none`, a table or a list of tables. A count or a length of `None` is unlimited.
fn rules(reader: &mut Reader<'_>, field: &Field<'_>) -> Vec<PauseDecl> {
    match &field.node.value {
        Value::Text(word) if word == "any" || word == "none" => {
            let rule = PauseDecl {
                of: Vec::new(),
                count: (word == "none").then_some(0),
                length: None,
                gap: 0,
                place: reader.place(&field.node.place),
            };
            vec![rule]
        }
        Value::Table(_) => table(reader, field).map_or_else(Vec::new, |rule| vec![rule]),
        Value::List(list) => {
            let each = list.iter().filter_map(|node| {
                let path = field.path.clone();
                table(reader, &Field { path, node })
            });
            each.collect()
        }
        _ => {
            let error =
                field.must_be("`any`, `none` or a table such as `{ count = 1, length = 14 }`");
            reader.errors.push(error);
            Vec::new()
        }
    }
}

fn table(reader: &mut Reader<'_>, field: &Field<'_>) -> Option<PauseDecl> {
    let fields = reader.fields(&field.path, field.node, keys::PAUSES)?;
    let count = fields
        .required("count")
        .and_then(|field| field.bound(0..=*range::PAUSE_COUNT.end()));
    let count = reader.errors.take(count);
    let length = fields
        .required("length")
        .and_then(|field| reader.length(&field, range::PAUSE_LENGTH));
    let length = reader.errors.take(length);
    let of = fields
        .optional("of")
        .map_or_else(Vec::new, |field| targets(reader, &field));
    let gap = reader.times.pause_gap(&fields, &mut reader.decl.parameters);
    let gap = reader.errors.take(gap);
    Some(PauseDecl {
        of,
        count: count?,
        length: length?,
        gap: gap?,
        place: reader.place(&field.node.place),
    })
}

/// Reads the targets of a pause rule, as in `of = "heart"` or `of = ["A", "worker.heart"]`.
fn targets(reader: &mut Reader<'_>, field: &Field<'_>) -> Vec<String> {
    let nodes = match &field.node.value {
        Value::List(list) => list.as_slice(),
        _ => std::slice::from_ref(field.node),
    };
    let mut targets = Vec::new();
    for node in nodes {
        let path = field.path.clone();
        let word = Field { path, node }.text();
        let Some(word) = reader.errors.take(word) else {
            continue;
        };
        let found = whole(reader, word);
        if found.is_empty() {
            let error = unknown_target(reader, word, node);
            reader.errors.push(error);
        }
        targets.extend(found);
    }
    targets
}

/// The targets that a word means; a thread may be named without its client.
fn whole(reader: &Reader<'_>, word: &str) -> Vec<String> {
    if is_pausable(reader, word) {
        return vec![word.to_string()];
    }
    if let Some((client, thread)) = word.split_once('.') {
        let known = threads_of(reader, client)
            .iter()
            .any(|known| known == thread);
        return Vec::from_iter(known.then(|| word.to_string()));
    }
    let kinds = reader.decl.clients.iter().map(|client| &client.name);
    kinds
        .filter(|kind| threads_of(reader, kind).iter().any(|known| known == word))
        .map(|kind| format!("{kind}.{word}"))
        .collect()
}

fn threads_of(reader: &Reader<'_>, client: &str) -> Vec<String> {
    let is_it = |decl: &&fencepost_language::resolve::declaration::ClientDecl| {
        decl.name == client || decl.copies.iter().any(|copy| copy.name == client)
    };
    let Some(decl) = reader.decl.clients.iter().find(is_it) else {
        return Vec::new();
    };
    let code = &reader.decl.sources[usize::from(decl.source)].code;
    program_text::threads(code)
        .map(ToString::to_string)
        .collect()
}

/// Whether this is a kind of client, a client, or a node.
fn is_pausable(reader: &Reader<'_>, name: &str) -> bool {
    pausable(reader).contains(&name)
}

fn pausable<'a>(reader: &'a Reader<'_>) -> Vec<&'a str> {
    let decl = &reader.decl;
    let kinds = decl.clients.iter().map(|client| client.name.as_str());
    let copies = decl.clients.iter().flat_map(|client| &client.copies);
    let copies = copies.map(|copy| copy.name.as_str());
    let nodes = decl.nodes.iter().map(|node| node.name.as_str());
    let named = decl.clients.iter().flat_map(|client| {
        let copies = client.copies.iter();
        copies.filter_map(|copy| client.node_of(copy))
    });
    kinds.chain(copies).chain(nodes).chain(named).collect()
}

/// The names of the services, and of all that can be paused.
pub(super) fn machines<'a>(reader: &'a Reader<'_>) -> Vec<&'a str> {
    let services = reader.decl.services.iter().map(|it| it.name.as_str());
    services.chain(pausable(reader)).collect()
}

/// The clients without their own rule.
fn all_but(reader: &Reader<'_>, exceptions: &[String]) -> Vec<String> {
    let is_named = |name: &str| exceptions.iter().any(|known| known == name);
    let clients = reader.decl.clients.iter();
    clients
        .filter(|client| !is_named(&client.name))
        .flat_map(|client| client.copies.iter().map(move |copy| (client, copy)))
        .filter(|(client, copy)| !client.node_of(copy).is_some_and(is_named))
        .map(|(_, copy)| copy.name.clone())
        .filter(|name| !is_named(name))
        .collect()
}

/// The nodes that have several clients, all of which are among `clients`.
fn shared_nodes_within(reader: &Reader<'_>, clients: &[String]) -> Vec<String> {
    let mut nodes = BTreeMap::<&str, Vec<&String>>::new();
    for client in &reader.decl.clients {
        for copy in &client.copies {
            let node = client.node_of(copy).unwrap_or(&copy.name);
            nodes.entry(node).or_default().push(&copy.name);
        }
    }
    nodes.retain(|_, here| here.len() > 1 && here.iter().all(|it| clients.contains(it)));
    nodes.into_keys().map(str::to_string).collect()
}

fn unknown_target(reader: &Reader<'_>, word: &str, node: &Node) -> SpecError {
    let names = pausable(reader);
    let title = format!("there is nothing named {} to pause", quoted(word));
    let label = format!(
        "you can pause {}; write a thread as `CLIENT.THREAD`",
        listed(&names, "and")
    );
    SpecError::at(&node.place, title, label).help(did_you_mean(word, names))
}
