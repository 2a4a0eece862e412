//! Finds the kind and the current value of a numeric key that the command `margin` varies. A *configuration* is a model file with a
//! variant and `--set` overrides applied. A *budget* is the number of times that a fault can happen.

use std::collections::BTreeMap;

use fencepost_document::collections::IntoTree;
use fencepost_document::fields::Field;
use fencepost_document::node::Node;
use fencepost_document::wording::quoted;
use fencepost_document::{SpecError, duration};
use fencepost_language::resolve::declaration::Constant;
use fencepost_language::settings::Override;
use fencepost_language::settings::amount::Amount;

use super::Kind;
use crate::narrower_keys::narrower_keys;
use crate::{Model, ModelFile, evaluate, settings};

/// A valid variant of a file, with overrides.
pub(super) struct Configuration<'a> {
    pub(super) file: &'a ModelFile,
    variant: Option<&'a str>,
    pub(super) overrides: &'a [Override],
    pub(super) model: Model,
    document: Node,
    /// Every value that is set, by its dotted key.
    nodes: BTreeMap<String, Node>,
}

/// The kind of a key, and its value unless that is unbounded or absent.
type Setting = (Kind, Option<Amount>);

impl<'a> Configuration<'a> {
    pub(super) fn new(
        file: &'a ModelFile,
        variant: Option<&'a str>,
        overrides: &'a [Override],
    ) -> Result<Self, Vec<SpecError>> {
        let model = file.model(variant, overrides)?;
        let document = file.changed(variant, overrides).map_err(|it| vec![it])?;
        let leaves = settings::leaves(&document).into_iter();
        let nodes = leaves.map(|(key, node)| (key, node.clone())).into_map();
        Ok(Configuration {
            file,
            variant,
            overrides,
            model,
            document,
            nodes,
        })
    }

    fn is_timed(&self) -> bool {
        self.model.program.timing.is_some()
    }

    pub(super) fn node(&self, key: &str) -> Option<&Node> {
        let is_key = |known: &str| known == key || short_key(known) == key;
        let mut nodes = self.nodes.iter();
        nodes.find_map(|(known, node)| is_key(known).then_some(node))
    }

    /// The keys whose value, or whose upper bound, is written as a duration.
    pub(super) fn literal_durations(&self) -> impl Iterator<Item = String> {
        self.nodes.iter().filter_map(|(key, node)| {
            duration::parse(bounds(node).last()?.text()?).ok()?;
            Some(short_key(key))
        })
    }

    pub(super) fn accepts_duration(&self, key: &str) -> bool {
        let overrides = [self.overrides, &[Override::new(key, "0s")]].concat();
        self.file.model(self.variant, &overrides).is_ok()
    }

    /// The longest lease or the largest parameter.
    pub(super) fn largest_number(&self) -> i64 {
        let parameters = self.model.parameters.iter();
        let numbers = parameters.filter_map(|it| match it.value {
            Constant::Number(number) => Some(number),
            _ => None,
        });
        numbers.fold(self.model.ttl().into(), i64::max)
    }

    /// The settings that name a client or service within `key`, as `network.lock.delay` does for `network.delay`.
    pub(super) fn more_specific(&self, key: &str) -> Vec<String> {
        narrower_keys(&self.document, key, true)
            .into_keys()
            .collect()
    }

    /// Classifies a key by its path.
    pub(super) fn setting(&self, key: &str) -> Result<Setting, SpecError> {
        let is_range = self.is_timed();
        Ok(match path(key)[..] {
            ["network", .., "delay"] => self.delay(key),
            ["network", "partition", "length"] => self.length(key, "times")?,
            ["adversary", .., "pauses", "length"] => self.length(key, "count")?,
            ["adversary", "pauses", "count"] if self.node("adversary.pauses").is_some() => {
                let title = "`pauses` varies the number of pauses, but this model does not set that \
                     number with a `count`";
                return Err(SpecError::new(title).help([
                    "to vary the length of the pauses, use `pause`",
                    "to vary the number of pauses, add --set \
                     'adversary.pauses={count=1,length=14}'",
                ]));
            }
            ["clock", .., "drift"] => (
                Kind::Drift { is_range },
                self.deviation(key, &["drift", "rate"]),
            ),
            ["clock", .., "offset"] => (Kind::Offset, self.deviation(key, &["offset"])),
            _ => (Kind::Plain, self.amount(self.node(key))),
        })
    }

    /// Evaluates a number or a duration. Returns `None` for a word such as `any`.
    fn amount(&self, node: Option<&Node>) -> Option<Amount> {
        let (path, node) = (String::new(), node?);
        evaluate::field(&Field { path, node }, &mut self.model.parameters.clone()).ok()
    }

    fn delay(&self, key: &str) -> Setting {
        let node = self.node(key).or_else(|| self.node("network.delay"));
        let bounds = node.map(bounds).unwrap_or_default();
        let min = match self.amount(bounds.first()) {
            Some(min) => min.magnitude().rounded(),
            None if self.is_timed() => 0,
            None => 1,
        };
        (Kind::Delay { min }, self.amount(bounds.last()))
    }

    /// Returns the configured drift or offset of clocks. It is 0 if no clock has any of these `rules`, and `None` if the value is a
    /// list or is inherited from another key.
    fn deviation(&self, key: &str, rules: &[&str]) -> Option<Amount> {
        let is_rule = |known: &String| matches!(path(known)[..], ["clock", .., rule] if rules.contains(&rule));
        if self.nodes.keys().any(is_rule) {
            self.amount(self.node(key))
        } else {
            Some(Amount::number(0))
        }
    }

    /// Classifies the length of a pause or a partition. A fault that is off has length 0, and is allowed once at any other length.
    /// `budget_key` is the key that holds the fault's budget.
    fn length(&self, key: &str, budget_key: &str) -> Result<Setting, SpecError> {
        let table = key.trim_end_matches(".length").to_string();
        let is_off = |node: &Node| node.text() == Some("none") || node.whole() == Some(0);
        let mut nodes = self.nodes.iter();
        let inherits_pauses = path(&table).len() > 2
            && nodes.any(|(known, node)| known.starts_with("adversary.pauses") && !is_off(node));
        let once = (Some("1".to_string()), Some(Amount::number(0)));
        let budget = self.node(&format!("{table}.{budget_key}"));
        let (budget, configured) = match (budget, self.node(&table)) {
            (Some(budget), _) if !is_off(budget) => (None, self.amount(self.node(key))),
            (None, None) if !inherits_pauses => once,
            (None, Some(rule)) if is_off(rule) => once,
            // The rule is only a budget, as in `pauses = "any"`.
            (None, Some(rule)) if rule.list().is_none() => (Some(rule.value.written()), None),
            _ => {
                let length = if self.is_timed() { "\"1s\"" } else { "1" };
                let title = format!(
                    "to vary the length, {} must be a single rule that allows \
                     the fault at least once",
                    quoted(&table)
                );
                let help = format!("add --set '{table}={{{budget_key}=1,length={length}}}'");
                return Err(SpecError::new(title).help([help]));
            }
        };
        let budget = budget.map(|it| format!("{budget_key}={it}"));
        Ok((Kind::Length { table, budget }, configured))
    }
}

fn path(key: &str) -> Vec<&str> {
    key.split('.').collect()
}

/// Users write `client.A.length` for `client.KIND.copies.A.length`.
fn short_key(key: &str) -> String {
    match key.split_once(".copies.") {
        Some((_, of_copy)) => format!("client.{of_copy}"),
        None => key.to_string(),
    }
}

/// The items of `[min, max]`, or a single value.
fn bounds(node: &Node) -> &[Node] {
    node.list().unwrap_or(std::slice::from_ref(node))
}
