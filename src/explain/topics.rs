//! The properties, defects and faults that `explain` describes. They are read from the TOML files
//! in this directory.
//!
//! A *defect* is a known kind of bug in lock code, which `fencepost test` finds. A *seeded fault*
//! is a deliberate bug that a model can turn on. The texts are Markdown, because
//! `tests/cli/explain.rs` writes the rows of the manual's tables from them.

use std::collections::BTreeMap;

use fencepost_document::collections::IntoTree;
use toml::de::DeTable;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Kind {
    Property,
    Defect,
    ModelFault,
    SeededFault,
    TestFault,
}

/// The commands that can check a property. A property's field of the same name is not empty if that
/// command checks it.
pub(crate) const COMMANDS: [&str; 3] = ["check", "test", "audit"];

/// A property, a defect or a fault. Every topic has the fields `names`, `meaning`, `example` and `repair`.
/// The comment at the top of its file describes any other fields.
pub(crate) struct Topic {
    pub kind: Kind,
    fields: BTreeMap<String, String>,
}

impl Topic {
    /// Returns the text of a field, or an empty string if the topic does not have the field.
    pub(crate) fn field(&self, key: &str) -> &str {
        self.fields.get(key).map_or("", String::as_str)
    }

    pub(crate) fn names(&self) -> impl Iterator<Item = &str> {
        self.field("names").split(' ')
    }

    /// The page of the manual that lists this topic.
    pub(crate) fn page(&self) -> String {
        let file = match (self.field("page"), self.kind) {
            ("", Kind::Property) if !self.field("check").is_empty() => "properties.md",
            ("", Kind::Property | Kind::Defect | Kind::TestFault) => "defects.md",
            ("", Kind::ModelFault) => "faults.md",
            ("", Kind::SeededFault) => "short-form.md",
            (page, _) => page,
        };
        format!("docs/reference/{file}")
    }
}

/// Returns all topics, ordered by kind.
pub(crate) fn all() -> Vec<Topic> {
    let kinds = [
        read(Kind::Property, include_str!("properties.toml")),
        defects(),
        read(Kind::ModelFault, include_str!("model-faults.toml")),
        read(Kind::SeededFault, include_str!("seeded-faults.toml")),
        read(Kind::TestFault, include_str!("test-faults.toml")),
    ];
    kinds.into_iter().flatten().collect()
}

/// Reads the topics of one file. A topic without a `repair` gets the repair that reports suggest
/// for it.
fn read(kind: Kind, text: &str) -> Vec<Topic> {
    let topic = |mut fields: BTreeMap<String, String>| {
        let usual = fencepost_report::hints::repair::usual(&fields["names"]);
        fields.entry("repair".to_owned()).or_insert(usual);
        Topic { kind, fields }
    };
    tables(text).into_iter().map(topic).collect()
}

/// The fields of each table in a file.
pub(super) fn tables(text: &str) -> Vec<BTreeMap<String, String>> {
    let file = parse(text);
    let items = file
        .values()
        .filter_map(|it| it.get_ref().as_array())
        .flatten();
    let tables = items.filter_map(|it| it.get_ref().as_table());
    tables.map(strings).collect()
}

/// The defects come from the test harness, and `defects.toml` adds an example for each.
fn defects() -> Vec<Topic> {
    let mut examples = strings(&parse(include_str!("defects.toml")));
    let topics = fencepost_harness::defects().map(|it| {
        let note = if it.is_note { " (tolerated)" } else { "" };
        let fields = [
            ("example", examples.remove(&it.name).unwrap_or_default()),
            ("names", it.name),
            ("meaning", format!("{}{note}", it.predicate)),
            ("repair", it.repair.to_owned()),
        ];
        Topic {
            kind: Kind::Defect,
            fields: fields.map(|(key, text)| (key.to_owned(), text)).into(),
        }
    });
    topics.collect()
}

fn parse(text: &str) -> DeTable<'_> {
    DeTable::parse(text)
        .expect("the embedded files are valid")
        .into_inner()
}

fn strings(table: &DeTable<'_>) -> BTreeMap<String, String> {
    table
        .iter()
        .filter_map(|(key, value)| {
            Some((
                key.get_ref().to_string(),
                value.get_ref().as_str()?.to_owned(),
            ))
        })
        .into_map()
}
