//! Parses and validates an *axis* of the `sweep` command: a numeric setting of the model (a *key*) and the values at which to check it,
//! such as `ttl=1..40` or `drift=0%..2%..0.5%`.
//!
//! A *short-form* model only configures the built-in lock, so it has a fixed set of keys. A *long-form* model has its own code and
//! parameters. Values are stored as 16-bit counts of one unit. A *span* is a range of bytes in the argument, which errors underline.

use std::ops::Range;
use std::sync::Arc;

use fencepost_document::wording::{did_you_mean, listed, quoted};
use fencepost_document::{Location, SourceText, SpecError};
use fencepost_language::settings::{NUMERIC_KEYS, Override, Quantity};
use fencepost_loader::ModelFile;

use super::unit::{Dimension, Unit};

const SYNTAX: &str = "an axis is KEY=FROM..TO or KEY=FROM..TO..STEP, with whole numbers";

/// One axis of a sweep: `KEY=FROM..TO` or `KEY=FROM..TO..STEP`.
#[derive(Clone, Debug)]
pub struct Axis {
    quantity: Quantity,
    values: Vec<u16>,
    step: u16,
    /// What `values` and `step` count, if they are durations or fractions.
    unit: Option<Unit>,
    text: Arc<SourceText>,
    key_span: Range<usize>,
    range_span: Range<usize>,
}

impl Axis {
    /// Whether a command-line argument looks like an axis rather than a model.
    #[must_use]
    pub fn is_meant(word: &str) -> bool {
        word.contains('=') || word.contains("..") && !word.contains('/')
    }

    /// Parses an axis of a short-form model. TO is included if a step lands on it.
    ///
    /// # Errors
    /// If the syntax is wrong, the key is not numeric, the range is empty or out of bounds, or the step is 0.
    pub fn parse(argument: &str) -> Result<Axis, SpecError> {
        Axis::read(argument, &NumericKeys::of_short_form())
    }

    /// Parses an axis, which may also name a numeric parameter of `model`.
    ///
    /// # Errors
    /// As [`Axis::parse`].
    pub fn of_model(argument: &str, model: &ModelFile) -> Result<Axis, SpecError> {
        Axis::read(argument, &NumericKeys::of(model))
    }

    fn read(argument: &str, numbers: &NumericKeys<'_>) -> Result<Axis, SpecError> {
        let text = SourceText::argument("AXIS", argument);
        let parser = Parser { text: &text };
        let Some(equals) = argument.find('=') else {
            return Err(parser.syntax_error(0..argument.len(), "there is no `=`"));
        };
        let key_span = parser.trimmed(0..equals);
        let range_span = parser.trimmed(equals + 1..argument.len());
        let quantity = parser.quantity(key_span.clone(), numbers)?;
        let unit = parser.unit(range_span.clone())?;
        let (values, step) = parser.values(&quantity, unit, range_span.clone())?;
        Ok(Axis {
            unit,
            quantity,
            values,
            step,
            text,
            key_span,
            range_span,
        })
    }

    /// The whole dotted key, such as `adversary.pauses.length`.
    #[must_use]
    pub fn key(&self) -> &str {
        &self.quantity.key
    }

    /// The short alias, such as `pause`. Formulas accept both names.
    #[must_use]
    pub fn short(&self) -> &str {
        &self.quantity.short
    }

    /// The display label, such as "longest pause, in ticks".
    #[must_use]
    pub fn label(&self) -> String {
        match self.unit() {
            None => self.quantity.what.clone(),
            Some(unit) => format!("{}, in {unit}", self.quantity.what),
        }
    }

    /// The unit, or `None` for plain counts.
    #[must_use]
    pub fn unit(&self) -> Option<&'static str> {
        Some(self.unit.map_or(self.quantity.unit, |it| it.name)).filter(|unit| !unit.is_empty())
    }

    /// The values in ascending order, in [`Axis::unit`]. Never empty.
    #[must_use]
    pub fn values(&self) -> &[u16] {
        &self.values
    }

    /// The distance between values, at least 1.
    #[must_use]
    pub fn step(&self) -> u16 {
        self.step
    }

    /// The axis as it can be given on the command line.
    #[must_use]
    pub fn argument(&self) -> String {
        self.text.content.clone()
    }

    pub(super) fn setting(&self, value: u16) -> Override {
        let place = Location::new(&self.text, self.range_span.clone());
        match self.unit {
            Some(unit) => {
                Override::literal(self.key(), self.key_place(), &unit.literal(value), place)
            }
            None => Override::number(self.key(), self.key_place(), value, place),
        }
    }

    /// A value as `--set` takes it.
    pub(super) fn written(&self, value: u16) -> String {
        self.unit
            .map_or_else(|| value.to_string(), |unit| unit.literal(value))
    }

    /// "ttl in ms", for an axis with a unit.
    pub(super) fn unit_note(&self) -> Option<String> {
        Some(format!("{} in {}", self.short(), self.unit?.name))
    }

    /// Gives all axes of durations the same unit if one fits, so that a formula can relate them.
    pub(super) fn share_unit(axes: &mut [Axis]) {
        let is_time = |unit: &Unit| unit.dimension == Dimension::Time;
        let durations = axes.iter().flat_map(|axis| {
            let counts = axis.values.iter().chain([&axis.step]);
            counts.filter_map(|count| Some(axis.unit.filter(is_time)?.times(*count)))
        });
        let Some(shared) = Unit::common(Dimension::Time, &durations.collect::<Vec<_>>()) else {
            return;
        };
        for axis in axes {
            if let Some(unit) = axis.unit.as_mut().filter(|it| is_time(it)) {
                for count in axis.values.iter_mut().chain([&mut axis.step]) {
                    *count = shared.count(unit.times(*count));
                }
                *unit = shared;
            }
        }
    }

    pub(super) fn key_place(&self) -> Location {
        Location::new(&self.text, self.key_span.clone())
    }
}

/// The keys that an axis can name in one model, and the hints for an error about an unknown key.
struct NumericKeys<'a> {
    /// `None` for short-form models, which all have the same keys.
    long: Option<&'a ModelFile>,
    keys: Vec<String>,
    alias_note: &'static str,
    short_names: &'static [&'static str],
}

impl<'a> NumericKeys<'a> {
    fn of_short_form() -> NumericKeys<'a> {
        NumericKeys {
            long: None,
            keys: NUMERIC_KEYS.map(str::to_string).to_vec(),
            alias_note: "aliases: `ttl`, `servers`, `pause`, `pauses`, and `NAME.arrives` and the like",
            short_names: &Quantity::SHORT,
        }
    }

    fn of(model: &'a ModelFile) -> NumericKeys<'a> {
        if model.is_short() {
            return NumericKeys::of_short_form();
        }
        let mut keys = model.parameters();
        keys.retain(|key| model.quantity(key).is_some());
        NumericKeys {
            long: Some(model),
            keys,
            alias_note: "aliases: `drift`, `offset`, `pause` and `pauses`; faults have numeric keys too, such as \
                         `network.delay`, `clock.offset` and `adversary.crash`",
            short_names: &["pause", "pauses"],
        }
    }

    fn quantity(&self, word: &str) -> Option<Quantity> {
        match self.long {
            Some(model) => model.quantity(word),
            None => Quantity::named(word),
        }
    }
}

struct Parser<'a> {
    text: &'a Arc<SourceText>,
}

impl<'a> Parser<'a> {
    fn words(&self, span: Range<usize>) -> &'a str {
        &self.text.content[span]
    }

    fn error(&self, span: Range<usize>, title: &str, label: &str) -> SpecError {
        SpecError::at(&Location::new(self.text, span), title, label)
    }

    fn trimmed(&self, span: Range<usize>) -> Range<usize> {
        let words = self.words(span.clone());
        let start = span.start + (words.len() - words.trim_start().len());
        start..start + words.trim().len()
    }

    fn syntax_error(&self, span: Range<usize>, label: &str) -> SpecError {
        self.error(span, SYNTAX, label)
            .help(["for example ttl=1..40, or lock.servers=1..51..2"])
    }

    fn quantity(
        &self,
        span: Range<usize>,
        numbers: &NumericKeys<'_>,
    ) -> Result<Quantity, SpecError> {
        let word = self.words(span.clone());
        if word.is_empty() {
            return Err(
                self.syntax_error(0..self.text.content.len(), "there is no key before the `=`")
            );
        }
        numbers.quantity(word).ok_or_else(|| {
            let keys = numbers.keys.iter().map(String::as_str);
            let model = numbers.long.map_or("a model".into(), |it| quoted(&it.name));
            let title = format!("{} is not a numeric key of {model}", quoted(word));
            let known = keys.clone().chain(numbers.short_names.iter().copied());
            self.error(span, &title, "an axis needs a key that takes a number")
                .note(format!("those keys are {}", listed(keys, "and")))
                .note(numbers.alias_note)
                .help(did_you_mean(word, known))
        })
    }

    /// `None` for an axis of plain numbers.
    fn unit(&self, span: Range<usize>) -> Result<Option<Unit>, SpecError> {
        let parts = self.parts(span.clone()).into_iter();
        let Some(dimension) = parts.clone().find_map(|it| Dimension::of(self.words(it))) else {
            return Ok(None);
        };
        let values: Vec<_> = parts
            .map(|part| self.measured(dimension, part))
            .collect::<Result<_, _>>()?;
        Unit::common(dimension, &values).map(Some).ok_or_else(|| {
            self.error(
                span,
                "the values of this axis are too precise",
                "each value must be at most 65,535 times the unit that all values share",
            )
            .help(["use rounder values; `fencepost margin` finds an exact threshold"])
        })
    }

    fn measured(&self, dimension: Dimension, span: Range<usize>) -> Result<i64, SpecError> {
        dimension
            .parse(self.words(span.clone()))
            .map_err(|cause| self.error(span, &cause, ""))
    }

    /// Parses `FROM..TO` or `FROM..TO..STEP`, and returns all values and the step.
    fn values(
        &self,
        quantity: &Quantity,
        unit: Option<Unit>,
        span: Range<usize>,
    ) -> Result<(Vec<u16>, u16), SpecError> {
        let parts = self.parts(span.clone());
        let end = |part: &Range<usize>| match unit {
            Some(unit) => self
                .measured(unit.dimension, part.clone())
                .map(|it| unit.count(it)),
            None => self.end(quantity, part.clone()),
        };
        let (from, to, step) = match parts.as_slice() {
            [from, to] => (end(from)?, end(to)?, 1),
            [from, to, step] if unit.is_some() => match end(step)? {
                0 => {
                    return Err(self.error(step.clone(), "a step must be positive", ""));
                }
                step => (end(from)?, end(to)?, step),
            },
            [from, to, step] => (end(from)?, end(to)?, self.step(step.clone())?),
            _ => {
                return Err(self.syntax_error(span, "not FROM..TO"));
            }
        };
        if from > to {
            let [from, to] = [0, 1].map(|at| self.words(parts[at].clone()));
            let title = format!("this range of {} is empty", quoted(&quantity.key));
            let error = self.error(span, &title, "empty range");
            return Err(error.help([format!("write the smaller number first: {to}..{from}")]));
        }
        Ok(((from..=to).step_by(usize::from(step)).collect(), step))
    }

    fn parts(&self, span: Range<usize>) -> Vec<Range<usize>> {
        let mut parts = Vec::new();
        let mut start = span.start;
        for part in self.words(span).split("..") {
            parts.push(self.trimmed(start..start + part.len()));
            start += part.len() + "..".len();
        }
        parts
    }

    /// Parses FROM or TO as a number without a unit. The allowed range `0..=0` marks a key that does not take such numbers.
    fn end(&self, quantity: &Quantity, span: Range<usize>) -> Result<u16, SpecError> {
        let number: Option<u16> = self.words(span.clone()).parse().ok();
        let allowed = &quantity.range;
        if *allowed == (0..=0) {
            let title = format!("the values of {} need a unit", quoted(&quantity.key));
            let help = "for example drift=0%..2%..0.5%, or adversary.pauses.gap=0s..1m..10s";
            return Err(self.error(span, &title, "").help([help]));
        }
        number
            .filter(|number| allowed.contains(number))
            .ok_or_else(|| {
                let title = format!(
                    "{} is a whole number from {} to {}, not {}",
                    quoted(&quantity.key),
                    allowed.start(),
                    allowed.end(),
                    quoted(self.words(span.clone()))
                );
                self.error(span, &title, "")
            })
    }

    fn step(&self, span: Range<usize>) -> Result<u16, SpecError> {
        let step: Option<u16> = self.words(span.clone()).parse().ok();
        step.filter(|step| *step > 0).ok_or_else(|| {
            let title = format!(
                "a step must be a whole number of at least 1, not {}",
                quoted(self.words(span.clone()))
            );
            self.error(span, &title, "invalid step")
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ranges_are_inclusive() {
        let values = |argument| Axis::parse(argument).unwrap().values().to_vec();
        assert_eq!(values("ttl=3..6"), [3, 4, 5, 6]);
        assert_eq!(values(" lock.servers = 1 .. 7 .. 3 "), [1, 4, 7]);
        assert_eq!(values("B.arrives=0..9..4"), [0, 4, 8]);
        assert_eq!(values("ttl=9999..10000..60000"), [9999]);
    }

    #[test]
    fn errors_have_a_span_and_name_the_valid_values() {
        for (argument, fragment, underlined) in [
            ("ttl", "KEY=FROM..TO", "ttl"),
            ("=1..2", "KEY=FROM..TO", "=1..2"),
            ("ttl=", "KEY=FROM..TO", ""),
            ("ttl=5", "KEY=FROM..TO", "5"),
            ("ttl=1..2..3..4", "KEY=FROM..TO", "1..2..3..4"),
            ("tll=1..2", "did you mean `ttl`?", "tll"),
            (
                "resource.fencing=1..2",
                "is not a numeric key",
                "resource.fencing",
            ),
            ("servers=0..5", "from 1 to 64", "0"),
            ("servers=1..65", "from 1 to 64", "65"),
            ("ttl=-1..5", "from 1 to 10000", "-1"),
            (
                "ttl=1..99999999999999999999",
                "from 1 to 10000",
                "99999999999999999999",
            ),
            ("ttl=a..b", "from 1 to 10000", "a"),
            ("ttl=9..3", "3..9", "9..3"),
            (
                "ttl=1..9..0",
                "a step must be a whole number of at least 1",
                "0",
            ),
            (
                "ttl=1..9..x",
                "a step must be a whole number of at least 1",
                "x",
            ),
        ] {
            let error = Axis::parse(argument).unwrap_err();
            let message = error.to_string();
            assert!(message.contains(fragment), "{argument}: {message}");
            assert_eq!(&argument[error.span().unwrap()], underlined, "{message}");
        }
    }
}
