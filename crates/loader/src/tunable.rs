//! One number or duration of a configuration, for `margin`: its current value, and the overrides that change it.

use std::ops::RangeInclusive;

use fencepost_language::document::amount::Amount;
use fencepost_language::document::duration;
use fencepost_language::document::fields::Field;
use fencepost_language::document::fraction::Fraction;
use fencepost_language::document::node::Node;
use fencepost_language::document::wording::{did_you_mean, listed, quoted};
use fencepost_language::document::{NUMERIC_KEYS, Override, SpecError};
use fencepost_language::program::timing::MAX_DURATION;
use fencepost_language::resolve::declaration::Constant;

use crate::evaluate;
use crate::{Model, ModelFile, Settings};

/// A numeric key of a configuration. Values are nanoseconds for a duration, parts per million for a fraction, and
/// plain numbers otherwise.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Tunable {
    /// The whole dotted key.
    pub key: String,
    /// Whether its values have a unit.
    pub is_duration: bool,
    /// Whether its values are fractions, such as a drift.
    pub is_fraction: bool,
    /// The default precision of a search.
    pub resolution: i64,
    /// Its value; `None` if it is unbounded or absent.
    pub configured: Option<i64>,
    /// The values that the key accepts. The model's code may reject some of them.
    pub range: RangeInclusive<i64>,
    /// The largest comparable constant in the model, as a scale for searches.
    pub scale: i64,
    /// The more specific keys that replace this one for some clients or services.
    pub overridden_by: Vec<String>,
    kind: Kind,
    overrides: Vec<Override>,
}

#[derive(Clone, Debug)]
enum Kind {
    /// The upper bound of a delay with this lower bound.
    Delay(i64),
    /// The length of pauses or partitions.
    Length {
        table: String,
        /// The budget to write beside it, unless the rule is a table already.
        budget: Option<String>,
    },
    /// The largest drift or offset of clocks. It is 0 if the key is absent.
    Deviation {
        /// In ticks, a drift is two rates and not the range between them.
        is_range: bool,
    },
    Plain,
}

const MILLISECOND: i64 = 1_000_000;

/// In parts per million.
const PERCENT: i64 = 10_000;

impl Tunable {
    /// Looks up a key or its alias in a configuration.
    ///
    /// # Errors
    /// If the configuration is invalid, or the key does not name one number or duration.
    pub fn new(
        file: &ModelFile,
        variant: Option<&str>,
        overrides: &[Override],
        word: &str,
    ) -> Result<Tunable, Vec<SpecError>> {
        let values = Values::of(file, variant, overrides)?;
        Tunable::among(&values, file, variant, overrides, word)
    }

    /// Every key that is set to a positive duration, and not computed from another key.
    ///
    /// # Errors
    /// If the configuration is invalid.
    pub fn durations(
        file: &ModelFile,
        variant: Option<&str>,
        overrides: &[Override],
    ) -> Result<Vec<Tunable>, Vec<SpecError>> {
        let values = Values::of(file, variant, overrides)?;
        let is_literal = |key: &&str| {
            let node = values.node(key);
            let ends = node
                .as_ref()
                .and_then(Node::list)
                .unwrap_or(node.as_slice());
            let text = ends.last().and_then(Node::text);
            text.is_some_and(|it| duration::parse(it).is_ok())
        };
        let keys = values.settings.iter().map(|it| it.0).filter(is_literal);
        let all = keys.filter_map(|key| {
            let of_copy = key
                .split_once(".copies.")
                .map(|it| format!("client.{}", it.1));
            Tunable::among(
                &values,
                file,
                variant,
                overrides,
                of_copy.as_deref().unwrap_or(key),
            )
            .ok()
        });
        Ok(all
            .filter(|it| it.is_duration && it.configured > Some(0))
            .collect())
    }

    fn among(
        values: &Values,
        file: &ModelFile,
        variant: Option<&str>,
        overrides: &[Override],
        word: &str,
    ) -> Result<Tunable, Vec<SpecError>> {
        let quantity = file
            .quantity(word)
            .filter(|_| !word.contains('='))
            .ok_or_else(|| vec![unknown(file, word)])?;
        let (key, timing) = (quantity.key, &values.model.program.timing);
        let (kind, configured) = match key.split('.').collect::<Vec<_>>()[..] {
            ["network", .., "delay"] => values.delay(&key),
            ["network", "partition", "length"] => values.length(&key, "times")?,
            ["adversary", .., "pauses", "length"] => values.length(&key, "count")?,
            ["clock", .., "drift" | "offset"] => values.deviation(&key),
            _ => (Kind::Plain, values.amount(values.node(&key).as_ref())),
        };
        let accepts_unit = || {
            file.model(variant, &[overrides, &[Override::new(&key, "0s")]].concat())
                .is_ok()
        };
        let is_drift = key.starts_with("clock.") && key.ends_with(".drift");
        let is_fraction = is_drift || values.node(&key).is_some_and(|it| it.fraction().is_some());
        let is_duration = timing.is_some()
            && !is_fraction
            && match (&kind, configured) {
                (Kind::Plain, Some(Amount::Number(number))) if number != 0.into() => false,
                (Kind::Plain, None | Some(Amount::Number(_))) => accepts_unit(),
                _ => true,
            };
        let min = match kind {
            Kind::Delay(min) => min,
            Kind::Plain if !is_duration => (*quantity.range.start()).into(),
            _ => 0,
        };
        let (max, scale) = match timing {
            _ if is_drift => (99 * PERCENT, 10 * PERCENT),
            _ if is_fraction => (10_000 * PERCENT, 25 * PERCENT),
            Some(timing) if is_duration => (MAX_DURATION, timing.longest_stated.max(timing.step)),
            _ => ((*quantity.range.end()).into(), values.largest_number()),
        };
        Ok(Tunable {
            overridden_by: values.more_specific(&key),
            key,
            is_duration,
            is_fraction,
            resolution: match timing {
                None if is_fraction => PERCENT,
                _ if is_fraction => PERCENT / 100,
                _ if is_duration => MILLISECOND,
                _ => 1,
            },
            configured: configured.and_then(|it| match is_fraction {
                true => it.magnitude().ppm(),
                false => Some(magnitude(it)),
            }),
            range: min..=max,
            scale,
            kind,
            overrides: overrides.to_vec(),
        })
    }

    /// Whether a larger value only adds executions: true for the upper bounds of pauses, partitions, delays and
    /// the deviations of clocks.
    pub fn is_upper_bound(&self) -> bool {
        !matches!(self.kind, Kind::Plain | Kind::Deviation { is_range: false })
    }

    /// Whether it is the longest duration of a pause or a partition.
    pub fn is_fault_length(&self) -> bool {
        matches!(self.kind, Kind::Length { .. })
    }

    /// A value as reports show it.
    pub fn describe(&self, value: i64) -> String {
        if self.is_duration {
            duration::format(value)
        } else if self.is_fraction {
            Fraction::of_ppm(value).percentage()
        } else {
            value.to_string()
        }
    }

    /// The configuration's overrides, with the key set to this value.
    pub fn overrides(&self, value: i64) -> Vec<Override> {
        let bare = |value| self.describe(value).replace(' ', "");
        let toml = |value| {
            if self.is_duration {
                format!("\"{}\"", bare(value))
            } else {
                bare(value)
            }
        };
        let (key, value) = match &self.kind {
            Kind::Delay(min) => (&self.key, format!("[{},{}]", toml(*min), toml(value))),
            Kind::Length { table, .. } if value == 0 => (table, "none".to_string()),
            Kind::Length {
                table,
                budget: Some(budget),
            } => (table, format!("{{{budget},length={}}}", toml(value))),
            Kind::Length { .. } | Kind::Deviation { .. } | Kind::Plain => (&self.key, bare(value)),
        };
        let is_replaced =
            |it: &Override| it.key() == key || it.key().starts_with(&format!("{key}."));
        let setting = Override::parse(&format!("{key}={value}"))
            .expect("the key is a name, and the value is TOML");
        let kept = self.overrides.iter().filter(|it| !is_replaced(it));
        kept.cloned().chain([setting]).collect()
    }
}

fn magnitude(amount: Amount) -> i64 {
    amount.magnitude().rounded()
}

fn unknown(file: &ModelFile, word: &str) -> SpecError {
    let mut keys = file.parameters();
    keys.retain(|key| file.quantity(key).is_some());
    let others: &[&str] = if file.is_short() {
        &NUMERIC_KEYS
    } else {
        &["network.delay", "network.partition.length", "clock.offset"]
    };
    keys.extend(
        others
            .iter()
            .chain(&["clock.drift"])
            .map(ToString::to_string),
    );
    SpecError::new(format!(
        "{} is not a number or duration of {}",
        quoted(word),
        quoted(&file.name)
    ))
    .note(format!("the keys include {}", listed(&keys, "and")))
    .help(did_you_mean(word, &keys))
}

/// The settings of a valid configuration.
struct Values {
    model: Model,
    settings: Settings,
}

impl Values {
    fn of(
        file: &ModelFile,
        variant: Option<&str>,
        overrides: &[Override],
    ) -> Result<Values, Vec<SpecError>> {
        Ok(Values {
            model: file.model(variant, overrides)?,
            settings: file.settings(variant, overrides).map_err(|it| vec![it])?,
        })
    }

    fn node(&self, key: &str) -> Option<Node> {
        // `client.A.length` is stored as `client.KIND.copies.A.length`.
        let of_copy = key
            .strip_prefix("client.")
            .map(|rest| format!(".copies.{rest}"));
        let is_it =
            |known: &str| known == key || of_copy.as_ref().is_some_and(|end| known.ends_with(end));
        let (_, written) = self.settings.iter().find(|(known, _)| is_it(known))?;
        Some(
            Override::parse(&format!("{key}={written}"))
                .ok()?
                .entry()
                .node
                .clone(),
        )
    }

    /// `None` for a word such as `any`.
    fn amount(&self, node: Option<&Node>) -> Option<Amount> {
        let field = Field {
            path: String::new(),
            node: node?,
        };
        evaluate::field(&field, &mut self.model.parameters.clone()).ok()
    }

    /// The settings that name a client or service within `key`, as `network.lock.delay` does for `network.delay`.
    fn more_specific(&self, key: &str) -> Vec<String> {
        let Some((table, rule @ ("pauses" | "delay" | "drift" | "offset"))) =
            key.trim_end_matches(".length").rsplit_once('.')
        else {
            return Vec::new();
        };
        let mut keys: Vec<String> = self
            .settings
            .iter()
            .filter_map(|(known, _)| {
                let rest = known.strip_prefix(table)?.strip_prefix('.')?;
                let mut names = std::iter::once(rule).chain((rule == "drift").then_some("rate"));
                names.find_map(|name| {
                    let (owner, _) = rest.split_once(&format!(".{name}"))?;
                    Some(format!("{table}.{owner}.{name}"))
                })
            })
            .collect();
        keys.dedup();
        keys
    }

    fn largest_number(&self) -> i64 {
        let numbers = self
            .model
            .parameters
            .iter()
            .filter_map(|it| match it.value {
                Constant::Number(number) => Some(number),
                _ => None,
            });
        numbers.fold(self.model.ttl().into(), i64::max)
    }

    fn delay(&self, key: &str) -> (Kind, Option<Amount>) {
        let node = self.node(key).or_else(|| self.node("network.delay"));
        let ends = node
            .as_ref()
            .and_then(Node::list)
            .unwrap_or(node.as_slice());
        let shortest = i64::from(self.model.program.timing.is_none());
        (
            Kind::Delay(self.amount(ends.first()).map_or(shortest, magnitude)),
            self.amount(ends.last()),
        )
    }

    /// Listed rates or offsets, and inherited settings, are none of the key's values.
    fn deviation(&self, key: &str) -> (Kind, Option<Amount>) {
        let is_offset = key.ends_with(".offset");
        let names: &[&str] = if is_offset {
            &[".offset"]
        } else {
            &[".drift", ".rate"]
        };
        let mut clocks = self.settings.iter().filter(|it| it.0.starts_with("clock."));
        let configured = match clocks.any(|it| names.iter().any(|name| it.0.ends_with(name))) {
            true => self.amount(self.node(key).as_ref()),
            false => Some(Amount::number(0)),
        };
        let is_range = is_offset || self.model.program.timing.is_some();
        (Kind::Deviation { is_range }, configured)
    }

    /// A fault that is off has length 0, and is allowed once at any other length.
    fn length(
        &self,
        key: &str,
        budget_key: &str,
    ) -> Result<(Kind, Option<Amount>), Vec<SpecError>> {
        let table = key.trim_end_matches(".length").to_string();
        let is_off = |node: &Node| node.text() == Some("none") || node.whole() == Some(0);
        let inherits_none = || {
            let mut general = self
                .settings
                .iter()
                .filter(|(known, _)| known.starts_with("adversary.pauses"));
            general.all(|(known, _)| self.node(known).is_some_and(|it| is_off(&it)))
        };
        let once = (Some("1".to_string()), Some(Amount::number(0)));
        let (budget, configured) = match (
            self.node(&format!("{table}.{budget_key}")),
            self.node(&table),
        ) {
            (Some(budget), _) if !is_off(&budget) => (None, self.amount(self.node(key).as_ref())),
            (None, None) if table.split('.').count() == 2 || inherits_none() => once,
            (None, Some(rule)) if is_off(&rule) => once,
            (None, Some(rule)) if rule.list().is_none() => (Some(rule.value.written()), None),
            _ => {
                let length = if self.model.program.timing.is_some() {
                    "\"1s\""
                } else {
                    "1"
                };
                let error = SpecError::new(format!(
                    "{} must be one rule with a positive budget",
                    quoted(&table)
                ));
                return Err(vec![error.help([format!(
                    "add --set '{table}={{{budget_key}=1,length={length}}}'"
                )])]);
            }
        };
        let budget = budget.map(|it| format!("{budget_key}={it}"));
        Ok((Kind::Length { table, budget }, configured))
    }
}
