//! Finds the clients and services that an option does not apply to, because a narrower (more specific) key replaces it.
//!
//! For example, `adversary.worker.pauses` replaces `adversary.pauses` for the client `worker`. The narrower key is then a
//! *winner*.

use std::collections::BTreeMap;

use fencepost_document::node::Node;
use fencepost_document::wording::{joined, listed};

use crate::meaning::Meaning;
use crate::settings::{is_fault, leaves};
use crate::{ModelFile, Override, SingleFault};

/// The faults whose rule for one name replaces the general rule.
const REPLACED: [&str; 10] = [
    "pauses",
    "crash",
    "restart",
    "delay",
    "under-way",
    "reorder",
    "offset",
    "drift",
    "rate",
    "jump",
];

/// The faults whose rules add up. A narrower rule takes precedence only if the general rule turns the fault off.
const ADDED: [&str; 3] = ["loss", "lost-answers", "duplicates"];

/// An option that does not reach all of its targets.
#[derive(Clone, Debug)]
pub struct PartialOption {
    /// The key of the option, as the user wrote it.
    pub key: String,
    /// Each narrower key, with the client, thread or service that it is for.
    winners: BTreeMap<String, String>,
}

impl PartialOption {
    /// Finds all `options` that do not reach all of their targets. The configuration must be valid.
    ///
    /// A narrower key that has the same value as the option does not count.
    #[must_use]
    pub fn all(file: &ModelFile, variant: Option<&str>, options: &[Override]) -> Vec<Self> {
        // The key that selects a single fault is meant to replace the other fault settings, so nothing is reported with it.
        if options.is_empty()
            || options
                .iter()
                .any(|option| option.key() == SingleFault::KEY)
        {
            return Vec::new();
        }
        let Ok(root) = file.changed(variant, options) else {
            return Vec::new();
        };
        let partial = |option: &Override| {
            let name = option.key().trim_start_matches("parameter.");
            let key = match name {
                _ if root
                    .get("parameter")
                    .and_then(|all| all.get(name))
                    .is_some() =>
                {
                    name
                }
                "pause" => "adversary.pauses.length",
                "drift" => "clock.drift",
                _ => name,
            };
            PartialOption::new(option.key(), narrower_keys(&root, key, false))
        };
        options.iter().filter_map(partial).collect()
    }

    /// Finds the targets that `key` does not reach. `key` is the whole dotted key whose value a command varies.
    #[must_use]
    pub fn varied(
        file: &ModelFile,
        variant: Option<&str>,
        options: &[Override],
        key: &str,
    ) -> Option<Self> {
        let root = file.changed(variant, options).ok()?;
        PartialOption::new(key, narrower_keys(&root, key, true))
    }

    fn new(key: &str, winners: BTreeMap<String, String>) -> Option<Self> {
        let key = key.to_owned();
        (!winners.is_empty()).then_some(PartialOption { key, winners })
    }

    /// Describes where the option does not apply, such as "NOT applied to worker, where `adversary.worker.pauses` takes precedence".
    #[must_use]
    pub fn exception(&self) -> String {
        format!(
            "NOT applied to {}, where {} {}",
            joined(self.winners.values().cloned().collect(), "and"),
            listed(self.winners.keys(), "and"),
            if self.winners.len() == 1 {
                "takes precedence"
            } else {
                "take precedence"
            }
        )
    }

    /// A sentence with the option's key, followed by the text of `exception`.
    #[must_use]
    pub fn summary(&self) -> String {
        format!("`{}` is {}", self.key, self.exception())
    }
}

/// The key of a fault setting, split into its parts. In `adversary.worker.pauses.length`, the table is `adversary`, the target is
/// `worker`, the rule is `pauses` and the field is `length`.
struct FaultKey<'a> {
    table: &'a str,
    target: Vec<&'a str>,
    rule: &'a str,
    field: Vec<&'a str>,
}

impl<'a> FaultKey<'a> {
    fn parse(key: &'a str) -> Option<Self> {
        let parts = Vec::from_iter(key.split('.'));
        let is_rule = |part: &&str| REPLACED.contains(part) || ADDED.contains(part);
        let at = parts.iter().rposition(is_rule).filter(|_| is_fault(key))?;
        Some(FaultKey {
            table: parts[0],
            target: parts[1..at].to_vec(),
            rule: parts[at],
            field: parts[at + 1..].to_vec(),
        })
    }

    fn is_same_fault(&self, other: &FaultKey<'_>) -> bool {
        let is_rate = |rule| matches!(rule, "drift" | "rate");
        self.table == other.table
            && (self.rule == other.rule || is_rate(self.rule) && is_rate(other.rule))
    }
}

/// Returns the keys that replace `key`, each with its target. A narrower key with the same value as `key` only counts if
/// `is_varied` is set, which means that a command will change the value of `key`.
pub(super) fn narrower_keys(root: &Node, key: &str, is_varied: bool) -> BTreeMap<String, String> {
    let all = leaves(root).into_iter();
    let all = BTreeMap::from_iter(all.map(|(key, node)| (key, Meaning::of(node))));
    match FaultKey::parse(key) {
        Some(fault) => of_fault(&all, &fault, is_varied),
        None => of_parameter(&all, key, is_varied),
    }
}

/// Finds the copies of a client that have their own value for the parameter `key`.
fn of_parameter(
    all: &BTreeMap<String, Meaning>,
    key: &str,
    is_varied: bool,
) -> BTreeMap<String, String> {
    let winner = |(other, value): (&String, &Meaning)| {
        let ["client", _, "copies", copy, name] = Vec::from_iter(other.split('.'))[..] else {
            return None;
        };
        let wins = name == key && all.get(key).is_some_and(|own| is_varied || own != value);
        wins.then(|| (other.clone(), copy.to_owned()))
    };
    all.iter().filter_map(winner).collect()
}

fn of_fault(
    all: &BTreeMap<String, Meaning>,
    option: &FaultKey<'_>,
    is_varied: bool,
) -> BTreeMap<String, String> {
    let rules = all
        .iter()
        .filter_map(|(key, value)| Some((FaultKey::parse(key)?, value)));
    let rules = Vec::from_iter(rules.filter(|(key, _)| key.is_same_fault(option)));
    // These are the fault's settings for one target, in a form that can be compared. The list is empty if the fault is off.
    let values = |target: &[&str]| {
        let own = rules
            .iter()
            .filter(|(key, _)| key.target == target && key.field.starts_with(&option.field));
        let value = |(key, value): &(FaultKey<'_>, &Meaning)| match value {
            Meaning::Zero => None,
            Meaning::Written(word) if word == "\"none\"" => None,
            value => Some(format!("{} {:?} {value:?}", key.rule, key.field)),
        };
        Vec::from_iter(own.filter_map(value))
    };
    let own = values(&option.target);
    // Pauses that list their targets apply to them in any case.
    let adds_up = ADDED.contains(&option.rule)
        || rules
            .iter()
            .any(|(key, _)| key.target == option.target && key.field == ["of"]);
    if adds_up && (is_varied || !own.is_empty()) {
        return BTreeMap::new();
    }
    let mut winners = BTreeMap::new();
    for (key, _) in &rules {
        let is_narrower =
            key.target.len() > option.target.len() && key.target.starts_with(&option.target);
        if is_narrower && (is_varied || values(&key.target) != own) {
            let target = key.target.join(".");
            winners.insert(format!("{}.{target}.{}", key.table, key.rule), target);
        }
    }
    if option.rule == "pauses" && (is_varied || !own.is_empty()) {
        let exempt = all
            .iter()
            .filter(|(_, value)| matches!(value, Meaning::Written(flag) if flag == "false"));
        winners.extend(exempt.filter_map(|(key, _)| {
            let client = key.strip_circumfix("client.", ".pausable")?;
            Some((key.clone(), client.to_owned()))
        }));
    }
    winners
}
