//! A model's settings as a flat key-value map, for computing differences between variants.
//!
//! A *variant* is a named set of settings in a model file. The keys are dotted paths, spelled as
//! `--set` takes them.

use std::collections::BTreeMap;
use std::fmt;

use fencepost_document::collections::IntoTree;
use fencepost_document::node::{Entry, Node, Value};
use fencepost_language::settings::Override;

use crate::meaning::Meaning;
use crate::storage::unlock;

/// The layer, or precedence, of a variant's settings. Variants override the model, and the command line overrides variants.
pub(crate) const VARIANT_LAYER: usize = 1;

/// The tables whose keys describe faults.
const FAULTS: [&str; 3] = ["adversary", "network", "clock"];

/// Table names omitted from keys: `--set fence=reads`, not `--set parameter.fence.value=reads`.
const IMPLICIT_TABLES: [&str; 2] = ["parameter", "service"];

/// The values of a model by their keys, both as `--set` takes them.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Settings(BTreeMap<String, Setting>);

/// The value of a setting. Different spellings of one value, such as `90s` and `1m30s`, are equal.
#[derive(Clone, Debug, Eq)]
struct Setting {
    written: String,
    meaning: Meaning,
}

impl PartialEq for Setting {
    fn eq(&self, other: &Setting) -> bool {
        self.meaning == other.meaning
    }
}

/// A difference in one setting.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Change {
    /// The key of the setting that differs.
    pub key: String,
    /// The new value as TOML; `None` if the key is removed.
    pub value: Option<String>,
}

impl fmt::Display for Change {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.value {
            Some(value) => write!(f, "{} = {value}", self.key),
            None => write!(f, "no {}", self.key),
        }
    }
}

/// Builds a setting with a new key and value, whose errors point to the location of `origin`.
pub(super) fn derived(origin: &Entry, key: &str, value: Value) -> Entry {
    let mut entry = origin.clone();
    (entry.key, entry.node.value) = (key.to_owned(), value);
    entry
}

/// The values of a model's document, each with its `--set` key.
pub(super) fn leaves(root: &Node) -> Vec<(String, &Node)> {
    let mut leaves = Vec::new();
    let entries = root.entries().iter();
    // These keys are left out because they do not change any verdict.
    for entry in
        entries.filter(|entry| !["accept", "require", "limit", "storage"].contains(&&*entry.key))
    {
        collect(vec![&entry.key], &entry.node, &mut leaves);
    }
    let unlock = unlock::early(root).map(|value| (unlock::KEY.to_owned(), value));
    leaves.extend(unlock);
    leaves
}

/// Adds every value at or below `node` to `leaves`. A list of tables with names, such as
/// `[[client]]`, is treated as a table whose keys are these names.
fn collect<'a>(path: Vec<&'a str>, node: &'a Node, leaves: &mut Vec<(String, &'a Node)>) {
    let below = |key: &'a str| [&path[..], &[key]].concat();
    match &node.value {
        Value::Table(table) => {
            for entry in &table.entries {
                collect(below(&entry.key), &entry.node, leaves);
            }
        }
        Value::List(list) if list.iter().any(|item| name(item).is_some()) => {
            for item in list {
                collect(below(name(item).unwrap_or_default()), item, leaves);
            }
        }
        _ => leaves.push((dotted_key(&path), node)),
    }
}

impl Settings {
    /// Whether the real system has this setting, as it does unless the parameter says `configurable = false`.
    #[must_use]
    pub fn is_configurable(&self, key: &str) -> bool {
        let stated = self.0.get(&format!("{key}.configurable"));
        stated.is_none_or(|setting| setting.written != "false")
    }

    pub(super) fn of(root: &Node) -> Settings {
        let setting = |(key, node): (String, &Node)| {
            let (written, meaning) = (node.value.written(), Meaning::of(node));
            (key, Setting { written, meaning })
        };
        Settings(leaves(root).into_iter().map(setting).into_map())
    }

    /// Overrides that each make the model smaller: half of a number, one client or server fewer, or
    /// no pauses. At least two copies of a client and one server remain. The model may reject some
    /// of the overrides.
    #[must_use]
    pub fn smaller(&self) -> Vec<Override> {
        let smaller = |(key, value): (&str, &str)| {
            let value = match (key.rsplit('.').next()?, value.parse::<u32>()) {
                ("copies", Ok(count @ 3..)) | ("servers", Ok(count @ 2..)) => {
                    (count - 1).to_string()
                }
                ("copies" | "format", _) => return None,
                _ if key.starts_with("property.") => return None,
                (_, Ok(number @ 2..)) => (number / 2).to_string(),
                ("pauses", _) if value != "\"none\"" => "none".to_string(),
                _ => return None,
            };
            Some(Override::new(key, &value))
        };
        self.iter().filter_map(smaller).collect()
    }

    /// Every key with its value as TOML.
    pub(super) fn iter(&self) -> impl Iterator<Item = (&str, &str)> {
        self.0.iter().map(|(key, value)| (&**key, &*value.written))
    }

    /// The fault settings.
    pub fn faults(&self) -> impl Iterator<Item = (&str, &str)> {
        self.iter().filter(|(key, _)| is_fault(key))
    }

    /// The changes that turn these settings into `other`.
    #[must_use]
    pub fn changes_to(&self, other: &Settings) -> Vec<Change> {
        let change = |key: &String, value| Change {
            key: key.clone(),
            value,
        };
        let differs = |(key, value): &(&String, &Setting)| self.0.get(*key) != Some(*value);
        let put = other.0.iter().filter(differs);
        let put = put.map(|(key, value)| change(key, Some(value.written.clone())));
        let removed = self.0.keys().filter(|key| !other.0.contains_key(*key));
        put.chain(removed.map(|key| change(key, None))).collect()
    }
}

impl Change {
    /// Whether it changes the fault model instead of the system.
    #[must_use]
    pub fn is_of_faults(&self) -> bool {
        is_fault(&self.key)
    }
}

pub(super) fn is_fault(key: &str) -> bool {
    let table = key.split('.').next().unwrap_or_default();
    FAULTS.contains(&table)
}

fn name(node: &Node) -> Option<&str> {
    node.entry("name")?.node.text()
}

/// The `--set` key for a document path.
fn dotted_key(path: &[&str]) -> String {
    let path = match path {
        [table, rest @ ..] if IMPLICIT_TABLES.contains(table) => rest,
        path => path,
    };
    let path = match path {
        [rest @ .., "value"] => rest,
        path => path,
    };
    path.join(".")
}

#[cfg(test)]
mod tests {
    use fencepost_test_support::catalogue;

    fn changes(model: &str, from: &str, to: &str) -> Vec<String> {
        let file = crate::ModelFile::parse(model, catalogue::text(model)).unwrap();
        let settings = |variant| file.settings(Some(variant), &[]).unwrap();
        let changes = settings(from).changes_to(&settings(to));
        changes.iter().map(ToString::to_string).collect()
    }

    #[test]
    fn values_differ_only_by_their_meaning() {
        let file = crate::ModelFile::parse("lease", catalogue::text("lease")).unwrap();
        let settings = |key, value| {
            file.settings(
                None,
                &[crate::Override::parse(&format!("{key}={value}")).unwrap()],
            )
            .unwrap()
        };
        for (key, one, other, is_same) in [
            ("ttl", "90s", "1m30s", true),
            ("ttl", "90s", "90001ms", false),
            ("ttl", "90s", "90000000000", false),
            ("work", "0", "0s", true),
            ("clock.drift", "25%", "0.25", true),
            ("network.delay", "['1s', '2s']", "['1000ms', '2 s']", true),
        ] {
            let (one, other) = (settings(key, one), settings(key, other));
            assert_eq!(one.changes_to(&other).is_empty(), is_same, "{key}");
            assert_eq!(one == other, is_same, "{key}");
        }
    }

    #[test]
    fn the_differences_between_variants_are_listed() {
        assert_eq!(
            changes("study-guide", "unfenced", "fenced"),
            [r#"resource.fencing = "on""#]
        );
        let there = changes("no-expiry", "unfenced", "no-pauses");
        let back = changes("no-expiry", "no-pauses", "unfenced");
        assert_eq!((there.len(), back.len()), (1, 1));
    }
}
