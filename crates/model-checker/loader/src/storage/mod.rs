//! `--storage`: a library component takes the place of a model's own store.
//!
//! The table `[storage]` says how that fits the lock. Choosing a storage rewrites the document, so
//! that every command sees an ordinary model. The client's code calls a [procedure] for the work.
//!
//! The *storage* is an SQL database, S3 or an API, and the *work* is a client's read and write of it. The storage's *rule* is its
//! `fencing` setting, which says how it rejects the write of a client that has lost the lock. `derived(entry, key, value)` makes a
//! new setting whose errors point to the place of `entry`.

pub(crate) mod alone;
pub(crate) mod branches;
pub(crate) mod kinds;
pub(crate) mod option_order;
pub(crate) mod procedure;
pub(crate) mod single_fault;
pub(crate) mod table;
pub(crate) mod tokens;
pub(crate) mod unlock;
pub(crate) mod work;

use fencepost_document::fields::{Field, must_be};
use fencepost_document::node::{Entry, Node, Table, Value};
use fencepost_document::wording::quoted;
use fencepost_document::{SpecError, duration};
use fencepost_language::resolve::declaration::{Constant, ModelDecl};
use fencepost_semantics::property::{Property, PropertyId};

use crate::model::Model;
use crate::settings::derived;
pub use kinds::Storage;
pub(crate) use kinds::needs_token;
pub use single_fault::StorageFaults;

/// The key that `--storage` sets.
pub const STORAGE: &str = "resource.storage";

/// The longest delay of a message to or from the storage.
pub(crate) const DELAY: &str = "storage-delay";
/// The full key for which `storage-delay` is short.
pub(crate) const DELAY_IN_FULL: &str = "network.store.delay";

/// The keys that every lock has with a storage, and their meanings.
pub(crate) const KEYS: [(&str, &str); 6] = [
    ("work", "the longest time between the read and the write"),
    ("pause", "the longest pause"),
    (
        DELAY,
        "the longest delay of a message to or from the storage",
    ),
    (
        procedure::TIMEOUT,
        "the longest time that a client waits for the response to a write",
    ),
    (
        unlock::KEY,
        "whether the client releases the lock `after-commit` or `before-commit`",
    ),
    (
        single_fault::SingleFault::KEY,
        "the rows of the table of faults to check, instead of the faults that the model sets",
    ),
];

/// The violations that a storage must prevent. The worse violation comes first.
pub const HARMS: [Property; 2] = [Property::LostUpdate, Property::DuplicateEffect];

/// The name of the service that runs the storage's component.
pub const SERVICE: &str = "store";

/// The storage that has replaced the model's own.
pub(crate) fn chosen(root: &Node) -> Option<Storage> {
    root.get("storage")?;
    Storage::of_service(service(root)?)
}

pub(crate) fn service(root: &Node) -> Option<&Node> {
    root.get("service")?.get(SERVICE)
}

/// The rule that the store applies. The text of its `fencing` can instead name a parameter.
pub(crate) fn rule(decl: &ModelDecl) -> Option<&str> {
    let store = decl.services.iter().find(|known| known.name == SERVICE)?;
    match &store.parameters.first()?.value {
        Constant::Word(rule) => Some(rule),
        _ => None,
    }
}

/// Replaces the model's store by the storage that the entry names, without fencing.
pub(crate) fn install(root: &mut Node, entry: &Entry) -> Result<(), SpecError> {
    let field = Field {
        path: "storage".into(),
        node: &entry.node,
    };
    let storage = field.choice(&Storage::ALL.map(|storage| (storage.name(), storage)))?;
    let refusal = |reason: &str| {
        SpecError::at(
            &entry.node.place,
            "this model cannot be used with `--storage`",
            reason,
        )
    };
    if root.get("storage").is_none() {
        return Err(
            refusal("the model does not have a `[storage]` table").help([
                "name a lock from the catalogue, which `fencepost models` lists",
                "in your own model, give a service `use = \"library/sql\"`, `s3` or `api`",
            ]),
        );
    }
    if let Some(reason) = table::text(root, "not-separate") {
        return Err(refusal(reason).help(["leave out `--storage`"]));
    }
    let own = table::text(root, "service").map(str::to_owned);
    let keys = [("use", storage.component().name), ("fencing", "off")];
    let entries = keys
        .map(|(key, word)| derived(entry, key, Value::Text(word.into())))
        .into();
    if let Some(services) = root.get_mut("service").and_then(Node::table_mut) {
        services
            .entries
            .retain(|known| Some(&known.key) != own.as_ref());
        services.put(derived(entry, SERVICE, Value::Table(Table { entries })));
    }
    Ok(())
}

/// Validates a duration for `work`, `pause` or one of the storage's own keys. Zero with any unit becomes the number 0.
pub(crate) fn duration(root: &Node, entry: &Entry) -> Result<Entry, SpecError> {
    let (text, is_timed) = (entry.node.text(), root.get("time").is_some());
    let value = match (entry.node.whole(), text.map(duration::parse)) {
        (Some(0), _) | (_, Some(Ok(0))) => Value::Whole(0),
        (Some(1..), _) if !is_timed => entry.node.value.clone(),
        (_, Some(Ok(1..))) => entry.node.value.clone(),
        _ if matches!(text, Some("any" | "none")) || !entry.key_place.is_argument() => {
            entry.node.value.clone()
        }
        // An expression over parameters.
        _ if crate::code::names(text.unwrap_or_default()).any(|(_, name)| {
            root.entries_of("parameter")
                .iter()
                .any(|known| known.key == name)
        }) =>
        {
            entry.node.value.clone()
        }
        _ => {
            let unit = if is_timed {
                "a duration such as `5s`"
            } else {
                "a number of ticks"
            };
            return Err(must_be(
                &format!("`{}`", entry.key),
                &format!("{unit}, 0 or `any`"),
                &entry.node,
            ));
        }
    };
    Ok(derived(entry, &entry.key, value))
}

/// The sets of options that may repair a lock that fails without a fault. Each option is written as `key=value`.
///
/// The candidates are a lease that is two or four times the longer of the lease and the work, and the `repair` that the model
/// states. If the work unlocks too early, the option that corrects this is a candidate alone, and is part of every other candidate.
pub(crate) fn repairs(root: &Node) -> Vec<Vec<String>> {
    let length = |name| duration::parse(table::parameter(root, name)?.text()?).ok();
    let longer = table::text(root, "lease").and_then(|lease| {
        let work = length(table::parameter_for(root, "work").unwrap_or("work"))?;
        let longest = work.max(length(lease)?);
        let setting = |factor| format!("{lease}={}", duration::literal(factor * longest));
        Some([2, 4].map(|factor| vec![setting(factor)]))
    });
    let stated = table::settings(root, "repair")
        .unwrap_or_default()
        .into_iter();
    let stated = stated.map(|entry| format!("{}={}", entry.key, work::word(&entry.node)));
    // No other setting makes up for an early unlock.
    let needed = Vec::from_iter(unlock::repair(root));
    [Vec::new()]
        .into_iter()
        .chain(longer.into_iter().flatten())
        .chain(Some(Vec::from_iter(stated)).filter(|all| !all.is_empty()))
        .map(|further| [needed.clone(), further].concat())
        .filter(|all| !all.is_empty())
        .collect()
}

/// Turns a setting of [`DELAY`] into a range under its full key. A range in ticks starts at 1, and any other range at 0.
pub(crate) fn delay(longest: &Entry) -> Entry {
    let from = |least| {
        let least = derived(longest, "", Value::Whole(least));
        Value::List(vec![least.node, longest.node.clone()])
    };
    let value = match (longest.node.whole(), longest.node.text()) {
        (Some(0), _) => Value::Text("none".into()),
        (Some(_), _) => from(1),
        (None, Some("none" | "any")) => longest.node.value.clone(),
        (None, _) => from(0),
    };
    derived(longest, DELAY_IN_FULL, value)
}

/// The settings with which the lock gives the token that the chosen rule needs.
pub(crate) fn token_settings(root: &Node) -> Result<Vec<Entry>, SpecError> {
    let rule = service(root).and_then(|service| service.get("fencing"));
    let is_sql = chosen(root) == Some(Storage::Sql);
    let Some(rule) = rule.filter(|rule| is_sql && rule.text().is_some_and(needs_token)) else {
        return Ok(Vec::new());
    };
    match table::text(root, "no-token") {
        Some(reason) => Err(SpecError::at(
            &rule.place,
            "this lock does not give out fencing tokens",
            reason,
        )
        .help([
            "use `--fencing cas` or `--fencing issued`, which do not need a token from \
                 the lock",
        ])),
        None => table::settings(root, "token"),
    }
}

/// Rejects a parameter that switches on a feature of the model's own store, because it would have no effect with a storage. A choice
/// counts as on if it does not have its first word.
pub(crate) fn reject_own_switches(root: &Node) -> Result<(), SpecError> {
    for Entry { key, node, .. } in root.entries_of("parameter") {
        let value = node.get("value").unwrap_or(node);
        let is_on = match node.items_of("one-of").first() {
            Some(first) => first.text() != value.text(),
            None => matches!(value.value, Value::Flag(true)),
        };
        if is_on && table::replaces(root, key) {
            let title = format!("{} is a setting of the model's own store", quoted(key));
            return Err(
                SpecError::at(&value.place, title, "`--storage` replaces that store")
                    .help(["choose a rule with `--fencing`, or leave out `--storage`"]),
            );
        }
    }
    Ok(())
}

impl Model {
    /// Records the storage in the model, and selects the properties that decide its check by default. These are the properties of
    /// the data and the work, and the model's own properties.
    pub(crate) fn with_storage(
        mut self,
        storage: Storage,
        root: &Node,
    ) -> Result<Model, SpecError> {
        (self.storage, self.fencing) = (Some(storage), None);
        self.storage_faults = StorageFaults::of(root);
        if self.work.is_none() {
            unlock::reject_for_own_work(root)?;
        }
        let required = storage.required().map(PropertyId::from);
        for id in required {
            self.check_requirement(id, service(root).unwrap_or(root));
        }
        let stated = PropertyId::stated_in(&self.program).into_iter();
        // A job that is tried again must not be applied twice.
        let repeats = self.work.is_some() && storage != Storage::Api;
        let stated = stated.chain(repeats.then_some(Property::DuplicateEffect.into()));
        // The user's own code can act on what it has read from the storage.
        let decides = self.not_asked(Property::StaleDecision).is_none();
        let stated = stated.chain(decides.then_some(Property::StaleDecision.into()));
        let stated = stated.filter(|id| self.why_inapplicable(*id).is_none());
        let mut required = Vec::from_iter(required.into_iter().chain(stated));
        if !self.storage_faults.judges_progress() {
            required.retain(|id| !id.is_liveness(&self.program));
        }
        Ok(self.requiring(&required))
    }
}
