//! A number or duration of a configuration that the command `margin` can vary: its current value, and the overrides that change
//! it.
//!
//! A *configuration* is a model file with a variant and `--set` overrides applied. `margin` checks the model with different values
//! of the key, to find the value at which the result changes.

mod configuration;

use std::ops::RangeInclusive;

use fencepost_document::SpecError;
use fencepost_document::duration;
use fencepost_document::fraction::Fraction;
use fencepost_document::wording::{did_you_mean, listed, quoted};
use fencepost_language::program::timing::MAX_DURATION;
use fencepost_language::settings::amount::Amount;
use fencepost_language::settings::{NUMERIC_KEYS, Override};

use crate::{ModelFile, storage};
use configuration::Configuration;

/// A numeric key of a configuration. Values are nanoseconds for a duration, parts per million for a fraction, and
/// plain numbers otherwise.
#[derive(Clone, Debug)]
pub struct Tunable {
    /// The whole dotted key.
    pub key: String,
    /// Whether the key's values have a unit.
    pub is_duration: bool,
    /// Whether the key's values are fractions, such as a clock drift.
    pub is_fraction: bool,
    /// The default precision of a search.
    pub resolution: i64,
    /// The key's value in the configuration. `None` if the value is unbounded or absent.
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
    Delay { min: i64 },
    /// The length of pauses or partitions.
    Length {
        table: String,
        /// The number of times that the fault can happen, such as `count=1`, to write beside the length. `None` if the rule is a
        /// table already.
        budget: Option<String>,
    },
    /// The largest offset of clocks.
    Offset,
    /// The largest drift of clocks.
    Drift {
        /// Whether the drift covers all rates up to its value. In a model that counts ticks, the rates in between are not covered.
        is_range: bool,
    },
    /// Any other key, such as a parameter.
    Plain,
}

const MILLISECOND: i64 = 1_000_000;

/// One percent, in parts per million.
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
        Tunable::of(&Configuration::new(file, variant, overrides)?, word).map_err(|it| vec![it])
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
        let configuration = Configuration::new(file, variant, overrides)?;
        let keys = configuration.literal_durations();
        let all = keys.filter_map(|key| Tunable::of(&configuration, &key).ok());
        let positive = all.filter(|it| it.is_duration && it.configured > Some(0));
        Ok(positive.collect())
    }

    fn of(configuration: &Configuration, word: &str) -> Result<Tunable, SpecError> {
        let file = configuration.file;
        let is_delay = word == storage::DELAY && configuration.model.storage.is_some();
        let word = if is_delay {
            storage::DELAY_IN_FULL
        } else {
            word
        };
        let quantity = file.quantity(word).filter(|_| !word.contains('='));
        let quantity = quantity.ok_or_else(|| unknown(file, word))?;
        let (key, timing) = (quantity.key, &configuration.model.program.timing);
        let (kind, configured) = configuration.setting(&key)?;
        let is_drift = matches!(kind, Kind::Drift { .. });
        let node = configuration.node(&key);
        let is_fraction = is_drift || node.is_some_and(|it| it.fraction().is_some());
        let is_duration = match (&kind, configured) {
            _ if timing.is_none() || is_fraction => false,
            (Kind::Plain, Some(Amount::Number(number))) if number != 0.into() => false,
            // A duration of 0 needs no unit.
            (Kind::Plain, None | Some(Amount::Number(_))) => configuration.accepts_duration(&key),
            _ => true,
        };
        let min = match kind {
            Kind::Delay { min } => min,
            Kind::Plain if !is_duration => (*quantity.range.start()).into(),
            _ => 0,
        };
        let (max, scale) = match timing {
            _ if is_drift => (99 * PERCENT, 10 * PERCENT),
            _ if is_fraction => (10_000 * PERCENT, 25 * PERCENT),
            Some(timing) if is_duration => (MAX_DURATION, timing.longest_stated.max(timing.step)),
            _ => (
                (*quantity.range.end()).into(),
                configuration.largest_number(),
            ),
        };
        Ok(Tunable {
            overridden_by: configuration.more_specific(&key),
            key,
            is_duration,
            is_fraction,
            resolution: match timing {
                None if is_fraction => PERCENT,
                _ if is_fraction => PERCENT / 100,
                _ if is_duration => MILLISECOND,
                _ => 1,
            },
            configured: configured.and_then(|it| {
                if is_fraction {
                    it.magnitude().ppm()
                } else {
                    Some(it.magnitude().rounded())
                }
            }),
            range: min..=max,
            scale,
            kind,
            overrides: configuration.overrides.to_vec(),
        })
    }

    /// Whether a larger value only adds executions: true for the upper bounds of pauses, partitions, delays and
    /// the deviations of clocks.
    pub fn is_upper_bound(&self) -> bool {
        !matches!(self.kind, Kind::Plain | Kind::Drift { is_range: false })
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

    /// The configuration's overrides, with the key set to this value. Reports print them as `--set` arguments.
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
            Kind::Delay { min } => (&self.key, format!("[{},{}]", toml(*min), toml(value))),
            Kind::Length { table, .. } if value == 0 => (table, "none".to_string()),
            Kind::Length {
                table,
                budget: Some(budget),
            } => (table, format!("{{{budget},length={}}}", toml(value))),
            _ => (&self.key, bare(value)),
        };
        let is_replaced =
            |it: &Override| it.key() == key || it.key().starts_with(&format!("{key}."));
        let setting = Override::parse(&format!("{key}={value}"))
            .expect("the key is a name, and the value is TOML");
        let kept = self.overrides.iter().filter(|it| !is_replaced(it));
        kept.cloned().chain([setting]).collect()
    }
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
        "{} is not a number or a duration that can be varied in {}",
        quoted(word),
        quoted(&file.name)
    ))
    .note(format!("the keys include {}", listed(&keys, "and")))
    .help(did_you_mean(word, &keys))
}
