//! Reads the table `[storage]` of a model file. The option `--storage` replaces the model's own store by a built-in storage, such
//! as an SQL database, and this table says how to adapt the model for that.

use fencepost_document::fields::Field;
use fencepost_document::node::{Entry, Node};
use fencepost_document::{Errors, SpecError};
use fencepost_language::settings::overrides;

use crate::key::{Key, any_table, array, key, words};

pub(crate) const KEYS: &[Key] = &[
    key("variant", r#""defaults""#)
        .about("The variant that `--storage` starts from, unless the user names a variant.")
        .takes(words),
    key("set", "{ listener = false }")
        .about("Further settings that `--storage` applies if the user does not name a variant.")
        .takes(any_table),
    key("service", r#""db""#)
        .about("The service to replace, if it is not called `store`.")
        .takes(words),
    key("work", r#""task""#)
        .about("The parameter that the key `work` sets, if it has another name.")
        .takes(words),
    key("renewal", r#""lock.renew""#)
        .about("The operation that renews the lock. The fault `lost-renewals` loses its requests.")
        .takes(words),
    key("cut-off", r#""lock.end-session""#)
        .about("The key of `[adversary]` for the fault in which a broken connection ends the lock.")
        .takes(words),
    key("restart", r#""lock.restart""#)
        .about(
            "The key of `[adversary]` for the fault in which the lock service restarts, and \
             loses the state that the real service loses.",
        )
        .takes(words),
    key("restart-if", r#""forgetful""#)
        .about(
            "A parameter that must be `true` for the lock service to lose any state in that \
             restart.",
        )
        .takes(words),
    key("restart-bound", r#""a restart takes at most 10 s""#)
        .about(
            "What the model assumes about that restart. The report prints this text above \
             the table of faults.",
        )
        .takes(words),
    key("stops", "{ listener = true }")
        .about(
            "The settings that make the client stop its work when it may have lost the lock. \
             Any one of them is enough.",
        )
        .takes(any_table),
    key("lease", r#""ttl""#)
        .about("The parameter to increase if the work takes longer than the lock lasts.")
        .takes(words),
    key("repair", "{ watchdog = true }")
        .about("Other settings to try as a fix if the lock fails even without a fault.")
        .takes(any_table),
    key("replaces", r#"["fenced"]"#)
        .about(
            "The parameters that configure the replaced service. They must stay off with \
             `--storage`.",
        )
        .takes(|| array(words())),
    key("token", "{ fenced = true }")
        .about("The settings that make the lock give out a fencing token.")
        .takes(any_table),
    key("no-token", r#""its owner values are random""#)
        .about("The reason why the lock cannot give out a fencing token.")
        .takes(words),
    key("not-separate", r#""its data is its own log""#)
        .about("The reason why `--storage` cannot be used with this model.")
        .takes(words),
];

/// Validates the table of a whole file. Its variant and settings are validated when they apply.
pub(crate) fn check(root: &Node, errors: &mut Errors) {
    let Some(entry) = root.entry("storage") else {
        return;
    };
    let Some(fields) = errors.fields("storage", "", &entry.node, KEYS) else {
        return;
    };
    let name_in = |table: &str, field: &Field<'_>| {
        let name = field.text()?;
        let exists = root.entries_of(table).iter().any(|known| known.key == name);
        let error = || field.must_be(&format!("the name of a {table} of this model"));
        exists.then_some(()).ok_or_else(error)
    };
    for Key { name, .. } in KEYS {
        let Some(field) = fields.optional(name) else {
            continue;
        };
        errors.take(match *name {
            "service" => name_in(name, &field),
            "work" | "lease" | "restart-if" => name_in("parameter", &field),
            "set" | "token" | "repair" | "stops" => overrides::settings(&field).map(drop),
            "replaces" => field.list("parameters").and_then(|nodes| {
                nodes.iter().try_for_each(|node| {
                    let path = field.path.clone();
                    name_in("parameter", &Field { path, node })
                })
            }),
            _ => field.text().map(drop),
        });
    }
}

pub(crate) fn text<'a>(root: &'a Node, key: &str) -> Option<&'a str> {
    root.get("storage")?.get(key)?.text()
}

/// Stores a command-line option in the table, where the code that builds the model finds it. A file cannot have such a key there.
pub(crate) fn record(root: &mut Node, option: &Entry) {
    if let Some(table) = root.get_mut("storage").and_then(Node::table_mut) {
        table.put(option.clone());
    }
}

/// The value of a parameter.
pub(crate) fn parameter<'a>(root: &'a Node, name: &str) -> Option<&'a Node> {
    let parameter = root.get("parameter")?.get(name)?;
    Some(parameter.get("value").unwrap_or(parameter))
}

/// The parameter that this key is another name for.
pub(crate) fn parameter_for<'a>(root: &'a Node, key: &str) -> Option<&'a str> {
    text(root, "work").filter(|_| key == "work")
}

pub(crate) fn settings(root: &Node, key: &str) -> Result<Vec<Entry>, SpecError> {
    let (path, node) = (
        key.to_owned(),
        root.get("storage").and_then(|table| table.get(key)),
    );
    node.map_or(Ok(Vec::new()), |node| {
        overrides::settings(&Field { path, node })
    })
}

/// Whether the parameter is a switch of the model's own store.
pub(crate) fn replaces(root: &Node, parameter: &str) -> bool {
    let mut listed = root
        .get("storage")
        .into_iter()
        .flat_map(|table| table.items_of("replaces"));
    listed.any(|name| name.text() == Some(parameter))
}
