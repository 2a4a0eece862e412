//! Reads `[time]` and the keys that hold a time: ticks, or durations if the model sets `time.step`.
//!
//! A model that sets `time.step` is called *timed*. In both kinds of model, a time is stored as `Ticks`. In a timed model, that
//! number is an index into the list of durations, so times must be compared with `Times::length`.

use std::ops::RangeInclusive;

use fencepost_document::duration;
use fencepost_document::fields::{Field, Fields};
use fencepost_document::help::Help;
use fencepost_document::node::Node;
use fencepost_document::wording::{counted, quoted};
use fencepost_document::{Errors, SpecError};
use fencepost_language::program::timing::{MAX_DURATIONS, Nanos, Timing};
use fencepost_language::program::{Bound, Ticks};
use fencepost_language::resolve::declaration::Parameter;
use fencepost_language::settings::amount::Amount;

use crate::evaluate;
use crate::key::{Key, key, with_unit};

/// Keys of `[time]`.
pub(super) const KEYS: &[Key] = &[key("step", r#""10ms""#)
    .about(
        "The longest time that a thread takes for its next step when it is not waiting or paused.",
    )
    .takes(with_unit)];

/// The meaning of the times that have been read from one document.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Times {
    /// In a timed model, the durations in the order of reading. Times are indexes into them.
    pub timing: Option<Timing>,
    /// One phrase for each value that could not be represented exactly.
    pub rounded: Vec<String>,
}

impl Times {
    pub(crate) fn read(root: &Fields<'_>, errors: &mut Errors) -> Times {
        let mut times = Times::default();
        times.timing = root.optional("time").map(|time| {
            let fields = errors.fields("time", "", time.node, KEYS);
            let step = fields.and_then(|it| {
                errors.take(
                    it.required("step")
                        .and_then(|field| times.positive(&field, &mut [])),
                )
            });
            // After an error, a placeholder keeps the other durations valid.
            Timing::new(step.unwrap_or(1), vec![0])
        });
        times
    }

    /// Evaluates a key that holds a duration.
    pub(crate) fn nanos(
        &mut self,
        field: &Field<'_>,
        parameters: &mut [Parameter],
    ) -> Result<Nanos, SpecError> {
        let node = field.node;
        if node.whole().is_none() && node.fraction().is_none() && node.text().is_none() {
            return Err(field.must_be("a duration such as `\"30s\"`"));
        }
        match evaluate::field(field, parameters)? {
            amount @ Amount::Duration(exact) => {
                if exact.whole().is_none() {
                    let path = quoted(&field.path);
                    let phrase = format!("{path} is rounded to {amount}");
                    self.rounded.retain(|it| *it != phrase);
                    self.rounded.push(phrase);
                }
                duration::checked(exact.rounded()).map_err(|cause| invalid(field, &cause))
            }
            Amount::Number(number) if number == 0.into() => Ok(0),
            Amount::Number(number) => {
                let title = format!(
                    "{} is a duration, but {number} has no unit",
                    quoted(&field.path)
                );
                let help = Help::replace(
                    "write for example `{}` or `{}`",
                    &[&format!("\"{number}s\""), &format!("\"{number}ms\"")],
                );
                Err(SpecError::at(
                    &node.place,
                    title,
                    "durations need a unit, because the model sets `time.step`",
                )
                .help([help]))
            }
        }
    }

    fn positive(
        &mut self,
        field: &Field<'_>,
        parameters: &mut [Parameter],
    ) -> Result<Nanos, SpecError> {
        match self.nanos(field, parameters)? {
            0 => Err(invalid(field, "the duration must be positive")),
            nanos => Ok(nanos),
        }
    }

    pub(crate) fn is_timed(&self) -> bool {
        self.timing.is_some()
    }

    /// Reads a time. A duration may be zero only if `ticks` includes zero.
    pub(crate) fn time(
        &mut self,
        field: &Field<'_>,
        ticks: RangeInclusive<u16>,
        parameters: &mut [Parameter],
    ) -> Result<Ticks, SpecError> {
        let nanos = match self.is_timed() {
            true if ticks.contains(&0) => self.nanos(field, parameters)?,
            true => self.positive(field, parameters)?,
            false if is_duration(field.node) => return Err(needs_step(field)),
            false => return field.whole(ticks),
        };
        let durations = &mut self.timing.as_mut().expect("the model is timed").durations;
        if !durations.contains(&nanos) {
            durations.push(nanos);
        }
        let found = (0..=MAX_DURATIONS)
            .zip(durations)
            .find(|(_, it)| **it == nanos);
        let too_many = || {
            invalid(
                field,
                &format!("a model can have at most {MAX_DURATIONS} distinct durations"),
            )
        };
        found.map(|(index, _)| index).ok_or_else(too_many)
    }

    /// Reads a time, or `any` for no bound.
    pub(crate) fn bound(
        &mut self,
        field: &Field<'_>,
        ticks: RangeInclusive<u16>,
        parameters: &mut [Parameter],
    ) -> Result<Bound, SpecError> {
        if field.node.text() != Some("any") && (self.is_timed() || is_duration(field.node)) {
            self.time(field, ticks, parameters).map(Some)
        } else {
            field.bound(ticks)
        }
    }

    /// Reads the `gap` of a pause rule; 0 if it has none.
    pub(crate) fn pause_gap(
        &mut self,
        rule: &Fields<'_>,
        parameters: &mut [Parameter],
    ) -> Result<Nanos, SpecError> {
        match rule.optional("gap") {
            None => Ok(0),
            Some(field) if self.is_timed() => self.nanos(&field, parameters),
            Some(field) => {
                let title = "a `gap` between pauses needs a model with real durations";
                let help = "limit the number of pauses with `count` instead, or set `time.step` \
                     and give each duration a unit";
                Err(
                    SpecError::at(&field.node.place, title, "this model counts time in ticks")
                        .help([help]),
                )
            }
        }
    }

    fn duration(&self, time: Ticks) -> Option<Nanos> {
        self.timing.as_ref().map(|timing| timing.duration(time))
    }

    /// Returns the length of a time in ticks or nanoseconds, by which times can be compared.
    pub(crate) fn length(&self, time: Ticks) -> i64 {
        self.duration(time).unwrap_or(time.into())
    }

    /// Formats a time for a sentence, as `3 ticks` or `30 s`.
    pub(crate) fn described(&self, time: Ticks) -> String {
        self.duration(time)
            .map_or_else(|| counted(time, "tick"), duration::format)
    }

    /// Formats a time without the word "ticks", as `3` or `30 s`.
    pub(crate) fn brief(&self, time: Ticks) -> String {
        self.duration(time)
            .map_or_else(|| time.to_string(), duration::format)
    }

    /// Formats a time for a model's code, as `3` or `30s`.
    pub(crate) fn in_code(&self, time: Ticks) -> String {
        self.duration(time)
            .map_or_else(|| time.to_string(), duration::literal)
    }

    /// Formats a time as a TOML value, as `3` or `"30s"`.
    pub(crate) fn in_toml(&self, time: Ticks) -> String {
        let quote = if self.is_timed() { "\"" } else { "" };
        format!("{quote}{}{quote}", self.in_code(time))
    }

    /// The step bound, for the summary line.
    pub(crate) fn summary(&self) -> Option<String> {
        let step = duration::format(self.timing.as_ref()?.step);
        Some(format!("steps take up to {step}"))
    }
}

/// Whether the value is meant as a duration literal.
pub(crate) fn has_unit(node: &Node) -> bool {
    node.text()
        .is_some_and(|text| duration::has_unit(text) && !text.contains(['+', '*', '/']))
}

fn is_duration(node: &Node) -> bool {
    has_unit(node) && node.text().is_some_and(|it| duration::parse(it).is_ok())
}

pub(crate) fn needs_step(field: &Field<'_>) -> SpecError {
    let title = format!(
        "{} has a unit, which requires `time.step`",
        quoted(&field.path)
    );
    SpecError::at(&field.node.place, title, "this model counts time in ticks")
        .help([duration::needs_step()])
}

pub(crate) fn invalid(field: &Field<'_>, cause: &str) -> SpecError {
    SpecError::at(
        &field.node.place,
        format!("invalid {}: {cause}", quoted(&field.path)),
        "",
    )
}
