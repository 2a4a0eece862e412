//! The parameters of a configuration with their descriptions, for fixes and reports.
//!
//! A *configuration* is a model file with a variant and `--set` overrides applied. A *fencing rule* is the check by which a
//! built-in store rejects writes, such as `on` or `cas`.

use std::collections::BTreeMap;

use fencepost_document::node::{Entry, Node, Value};
use fencepost_language::settings::Override;

use crate::comments;
use crate::fencing::Fencing;
use crate::library::Component;
use crate::model_file::ModelFile;
use crate::storage::{self, table};

/// A parameter of the model, or the fencing rule of a library component.
#[derive(Clone, Debug)]
pub struct Described {
    /// The key, as `--set` takes it.
    pub key: String,
    /// The current value, without quotes.
    pub value: String,
    /// The values of a flag or a choice; empty for a number.
    pub choices: Vec<String>,
    /// What the parameter means. It is empty if the file does not say.
    pub summary: String,
    /// What the application must do, for the values that ask something of it.
    pub instructions: BTreeMap<String, String>,
    /// Whether it is a fencing rule of the library.
    pub is_rule: bool,
}

impl Described {
    /// What the application must do for the current value.
    #[must_use]
    pub fn instruction(&self) -> Option<&str> {
        self.instructions.get(&self.value).map(String::as_str)
    }
}

impl ModelFile {
    /// Lists the fencing rules and then the parameters of a configuration. The list is empty if the configuration is invalid.
    #[must_use]
    pub fn described(&self, variant: Option<&str>, overrides: &[Override]) -> Vec<Described> {
        let Ok(root) = self.changed(variant, overrides) else {
            return Vec::new();
        };
        if self.is_short() {
            return short_form_choices(&root);
        }
        let mut rules = Vec::from_iter(root.entries_of("service").iter().filter_map(rule));
        let mut parameters = Vec::from_iter(root.entries_of("parameter").iter().map(parameter));
        if storage::chosen(&root).is_some() {
            for rule in &mut rules {
                add_token(rule, &root, &parameters);
            }
            parameters.retain(|parameter| !table::replaces(&root, &parameter.key));
        }
        [rules, parameters].concat()
    }

    /// Whether `--storage` applies to the model.
    #[must_use]
    pub fn takes_storage(&self) -> bool {
        let any = Override::new(storage::STORAGE, storage::Storage::Sql.name());
        self.changed(None, &[any]).is_ok()
    }
}

fn word(node: &Node) -> String {
    node.text()
        .map_or_else(|| node.value.written(), str::to_owned)
}

/// The short form has no parameters, but two choices that can fix a violation.
fn short_form_choices(root: &Node) -> Vec<Described> {
    let choice = |table: &str, key: &str, choices: &[&str]| {
        Some(Described {
            key: format!("{table}.{key}"),
            value: word(root.get(table)?.get(key)?),
            choices: choices.iter().map(ToString::to_string).collect(),
            summary: String::new(),
            instructions: BTreeMap::new(),
            is_rule: false,
        })
    };
    let fencing = choice("resource", "fencing", &Fencing::ALL.map(Fencing::name));
    let durable = choice("lock", "durable", &["false", "true"]);
    fencing.into_iter().chain(durable).collect()
}

fn parameter(entry: &Entry) -> Described {
    let value = entry.node.get("value").unwrap_or(&entry.node);
    Described {
        key: entry.key.clone(),
        value: word(value),
        choices: match value.value {
            Value::Flag(_) => vec!["false".to_owned(), "true".to_owned()],
            _ => entry.node.items_of("one-of").iter().map(word).collect(),
        },
        summary: comments::beside(&entry.key_place).to_owned(),
        instructions: comments::instructions(comments::above(&entry.key_place)),
        is_rule: false,
    }
}

fn rule(service: &Entry) -> Option<Described> {
    let component = Component::named(service.node.get("use")?.text()?)?;
    let fencing = component
        .parameters
        .iter()
        .find(|known| known.key.name == "fencing")?;
    // A value that is not one of the rules is the name of a parameter.
    let value = service
        .node
        .get("fencing")?
        .text()
        .filter(|word| fencing.one_of.contains(word))?;
    Some(Described {
        key: format!("{}.fencing", service.key),
        value: value.to_owned(),
        choices: fencing.one_of.iter().map(ToString::to_string).collect(),
        summary: String::new(),
        instructions: comments::instructions(component.code.lines()),
        is_rule: true,
    })
}

/// Adds the source of the lock's fencing token to the instructions of the rules that need a token. If the lock does not have a
/// token, removes these rules from the choices.
fn add_token(rule: &mut Described, root: &Node, parameters: &[Described]) {
    if table::text(root, "no-token").is_some() {
        rule.choices.retain(|choice| !storage::needs_token(choice));
    }
    let settings = table::settings(root, "token").unwrap_or_default();
    let sources = settings.iter().filter_map(|setting| {
        let parameter = parameters.iter().find(|known| known.key == setting.key)?;
        parameter.instructions.get(&word(&setting.node))
    });
    for source in sources {
        for (choice, text) in &mut rule.instructions {
            if storage::needs_token(choice) {
                *text = format!("{source} {text}");
            }
        }
    }
}
