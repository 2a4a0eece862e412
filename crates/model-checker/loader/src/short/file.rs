//! Expands a short form to the text of an equivalent long-form model file.
//!
//! The *short form* of a model file has no code. It lists a lock, a resource, and clients that are given as lists of steps.
//! The *long form* contains the code of all services and clients.

use fencepost_document::duration;
use fencepost_document::node::{Entry, Node, Value};
use fencepost_semantics::property::PropertyId;

use super::service::{self, Service};
use super::shape::{ClientSetup, Expiry, Pauses, Short};
use super::{bounds, client, faults};
use crate::CURRENT_FORMAT;
use crate::library::ComponentParameter;

/// A group of clients with the same setup, which becomes one `[client.NAME]` table with one copy of the code.
struct Kind<'a> {
    name: String,
    copies: Vec<&'a ClientSetup>,
    code: String,
}

/// The text of the long form. `lists` has the top-level keys that list properties, such as `require`, with their values.
pub(crate) fn expanded(root: &Node, short: &Short, lists: &[(&str, Vec<PropertyId>)]) -> String {
    let kinds = kinds(short);
    let services = service::of(short);
    let codes: Vec<String> = kinds.iter().map(|kind| kind.code.clone()).collect();
    let mut file = File(String::new());
    file.front_matter(root, &bounds::of(short));
    for (key, list) in lists.iter().filter(|(_, list)| !list.is_empty()) {
        let names: Vec<String> = list.iter().map(|id| string(id.name())).collect();
        file.line(&format!("{key} = [{}]", names.join(", ")));
    }
    if let Some(timing) = &short.times.timing {
        file.table("time");
        file.line(&format!(
            "step = {}",
            string(&duration::literal(timing.step))
        ));
    }
    file.parameters(short, &services);
    let mut programs = File(String::new());
    for service in &services {
        programs.service(service, &codes);
    }
    for kind in &kinds {
        programs.client(kind);
    }
    // A seeded fault is a deliberate defect, which is made by editing the text of the code.
    file.0 += &match short.seeded_fault {
        Some(fault) => fault.apply(programs.0),
        None => programs.0,
    };
    for table in faults::tables(root, short) {
        file.nested(&table.key, &table.node);
    }
    file.adversary(short);
    faults::crashes(root).for_each(|it| file.entry(it));
    file.0
}

/// Groups identical clients into kinds. Only adjacent clients are grouped, to preserve their order.
fn kinds(short: &Short) -> Vec<Kind<'_>> {
    let mut kinds: Vec<Kind<'_>> = Vec::new();
    for client in &short.clients {
        match kinds.last_mut() {
            Some(kind)
                if kind
                    .copies
                    .iter()
                    .all(|other| have_same_setup(other, client)) =>
            {
                kind.copies.push(client);
            }
            _ => kinds.push(Kind {
                name: String::new(),
                copies: vec![client],
                code: client::code(short, client),
            }),
        }
    }
    name_all(&mut kinds, short);
    kinds
}

fn have_same_setup(one: &ClientSetup, other: &ClientSetup) -> bool {
    let name = one.name.clone();
    *one == ClientSetup {
        name,
        ..other.clone()
    }
}

/// Names the kinds. A kind with one client takes that client's name, and the other kinds are `worker`, `worker-2` and so on.
fn name_all(kinds: &mut [Kind<'_>], short: &Short) {
    let mut taken: Vec<String> = short
        .clients
        .iter()
        .map(|client| client.name.clone())
        .collect();
    for kind in kinds {
        kind.name = match kind.copies[..] {
            [only] => only.name.clone(),
            _ => {
                let numbered = (2..).map(|number| format!("worker-{number}"));
                let mut names = std::iter::once("worker".to_string()).chain(numbered);
                names.find(|name| !taken.contains(name)).unwrap_or_default()
            }
        };
        taken.push(kind.name.clone());
    }
}

/// The TOML text that is being written.
struct File(String);

impl File {
    fn line(&mut self, line: &str) {
        self.0.push_str(line);
        self.0.push('\n');
    }

    fn table(&mut self, name: &str) {
        self.line("");
        self.line(&format!("[{name}]"));
    }

    fn front_matter(&mut self, root: &Node, bounds: &[String]) {
        self.line(&format!("format  = {CURRENT_FORMAT}"));
        for key in ["name", "summary", "source"] {
            let words = root.entry(key).and_then(|entry| entry.node.text());
            if let Some(words) = words {
                self.line(&format!("{key:7} = {}", string(words)));
            }
        }
        if !bounds.is_empty() {
            let phrases: Vec<String> = bounds.iter().map(|phrase| string(phrase)).collect();
            self.line(&format!("bounds  = [{}]", phrases.join(", ")));
        }
    }

    fn parameters(&mut self, short: &Short, services: &[Service]) {
        self.table("parameter");
        let wanted = services
            .iter()
            .flat_map(|service| service.component.parameters);
        for wanted in wanted {
            let ComponentParameter { key, one_of, .. } = wanted;
            let name = key.name;
            // The only parameter that is not a choice between words is the length of the lease.
            if one_of.is_empty() {
                let ttl = short.lock.ttl.map(|it| short.times.in_toml(it));
                let ttl = ttl.as_deref().unwrap_or("1 # unused: leases never expire");
                self.line(&format!("{name:7} = {ttl}"));
                continue;
            }
            let value = match name {
                "expiry" => expiry(short),
                _ => short.fencing.name(),
            };
            let words: Vec<String> = one_of.iter().map(|word| string(word)).collect();
            self.line(&format!(
                "{name:7} = {{ value = {}, one-of = [{}] }}",
                string(value),
                words.join(", ")
            ));
        }
    }

    fn service(&mut self, service: &Service, clients: &[String]) {
        self.table(&format!("service.{}", service.name));
        if service.servers > 1 {
            self.line(&format!("servers = {}", service.servers));
            self.line("quorum  = \"majority\"");
        }
        self.code(&service.code(clients));
    }

    fn client(&mut self, kind: &Kind<'_>) {
        self.table(&format!("client.{}", kind.name));
        if kind.copies.len() > 1 {
            let names: Vec<String> = kind.copies.iter().map(|copy| string(&copy.name)).collect();
            self.line(&format!("copies = [{}]", names.join(", ")));
        }
        if let Some(pace) = kind.copies[0].pace {
            self.line(&format!("pace = {}", string(pace.word())));
        }
        self.code(&kind.code);
    }

    fn code(&mut self, code: &str) {
        self.line("code = '''");
        self.0.push_str(code);
        self.line("'''");
    }

    /// Writes a table and the tables inside it.
    fn nested(&mut self, path: &str, node: &Node) {
        let entries = node.table().into_iter().flat_map(|it| &it.entries);
        let (tables, values): (Vec<_>, Vec<_>) = entries.partition(|it| it.node.table().is_some());
        if !values.is_empty() {
            self.table(path);
        }
        for value in values {
            self.entry(value);
        }
        for table in tables {
            self.nested(&format!("{path}.{}", key(table)), &table.node);
        }
    }

    fn entry(&mut self, entry: &Entry) {
        self.line(&format!("{} = {}", key(entry), entry.node.value.written()));
    }

    fn adversary(&mut self, short: &Short) {
        self.table("adversary");
        let pausable: Vec<String> = short
            .clients
            .iter()
            .filter(|client| client.pausable)
            .map(|client| string(&client.name))
            .collect();
        let all = pausable.len() == short.clients.len();
        let Pauses { count, length, gap } = short.pauses;
        let longest = length.map_or_else(|| bound(None), |time| short.times.in_toml(time));
        let limits = match gap {
            0 => longest,
            gap => format!("{longest}, gap = {}", string(&duration::literal(gap))),
        };
        let pauses = match (count, length) {
            (Some(0), _) => "\"none\"".to_string(),
            _ if pausable.is_empty() => "\"none\"".to_string(),
            (None, None) if all && gap == 0 => "\"any\"".to_string(),
            _ if all => format!("{{ count = {}, length = {} }}", bound(count), limits),
            _ => format!(
                "{{ count = {}, length = {}, of = [{}] }}",
                bound(count),
                limits,
                pausable.join(", ")
            ),
        };
        self.line(&format!("pauses = {pauses}"));
    }
}

fn expiry(short: &Short) -> &'static str {
    match short.lock.expiry {
        Expiry::Clock => "clock",
        Expiry::Never => "never",
    }
}

/// A limit as TOML, where `None` is unlimited.
fn bound(bound: Option<u16>) -> String {
    bound.map_or_else(|| "\"any\"".into(), |number| number.to_string())
}

/// A TOML key.
fn key(entry: &Entry) -> String {
    let is_bare = |it: char| it.is_ascii_alphanumeric() || it == '-';
    if entry.key.chars().all(is_bare) && !entry.key.is_empty() {
        entry.key.clone()
    } else {
        string(&entry.key)
    }
}

/// A TOML string.
fn string(words: &str) -> String {
    Value::Text(words.to_string()).written()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::fencing::Fencing;

    #[test]
    fn every_fencing_rule_has_a_component() {
        let text = fencepost_test_support::catalogue::text("study-guide");
        let text = fencepost_document::SourceText::file("study-guide", text);
        let root = fencepost_document::toml::parse(&text).unwrap();
        let guide = super::super::read::read(&root).unwrap();
        for fencing in Fencing::ALL {
            let short = Short {
                fencing,
                ..guide.clone()
            };
            let store = service::of(&short).pop().unwrap();
            let named = store.component.parameters.iter().any(|wanted| {
                wanted.one_of.contains(&fencing.name()) && wanted.key.name == "fencing"
            });
            assert!(
                named || store.component.fencing == Some(fencing),
                "{fencing:?}"
            );
        }
    }
}
