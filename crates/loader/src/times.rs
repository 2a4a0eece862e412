//! Reads `[time]` and the keys that hold a time: ticks, or durations if the model sets `time.step`.

use std::ops::RangeInclusive;

use fencepost_language::document::duration;
use fencepost_language::document::fields::{Field, Fields};
use fencepost_language::document::node::Node;
use fencepost_language::document::wording::{counted, quoted};
use fencepost_language::document::{Errors, SpecError, keys};
use fencepost_language::program::timing::{MAX_DURATIONS, Nanos, Timing};
use fencepost_language::program::{Bound, Ticks};
use fencepost_language::resolve::declaration::Parameter;

use crate::evaluate::{self, Amount};

/// The meaning of the times that have been read from one document.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Times {
    /// In a timed model, the durations in the order of reading. Times are indexes into them.
    pub timing: Option<Timing>,
}

impl Times {
    pub(crate) fn read(root: &Fields<'_>, errors: &mut Errors) -> Times {
        let timing = root.optional("time").map(|time| {
            let fields = errors.fields("time", "", time.node, keys::TIME);
            let step = fields.and_then(|it| {
                errors.take(
                    it.required("step")
                        .and_then(|field| positive(&field, &mut [])),
                )
            });
            // After an error, a placeholder keeps the other durations valid.
            Timing::new(step.unwrap_or(1), vec![0])
        });
        Times { timing }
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
        let Some(Timing { durations, .. }) = &mut self.timing else {
            return if is_duration(field.node) {
                Err(needs_step(field))
            } else {
                field.whole(ticks)
            };
        };
        let nanos = if ticks.contains(&0) {
            nanos(field, parameters)?
        } else {
            positive(field, parameters)?
        };
        if !durations.contains(&nanos) {
            durations.push(nanos);
        }
        let found = (0..=MAX_DURATIONS)
            .zip(durations)
            .find(|(_, it)| **it == nanos);
        let too_many = || {
            invalid(
                field,
                &format!("a model has at most {MAX_DURATIONS} distinct durations"),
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
        match field.node.text() != Some("any") && (self.is_timed() || is_duration(field.node)) {
            true => self.time(field, ticks, parameters).map(Some),
            false => field.bound(ticks),
        }
    }

    fn duration(&self, time: Ticks) -> Option<Nanos> {
        self.timing.as_ref().map(|timing| timing.duration(time))
    }

    /// A key by which times compare.
    pub(crate) fn length(&self, time: Ticks) -> i64 {
        self.duration(time).unwrap_or(time.into())
    }

    /// `3 ticks` or `30 s`.
    pub(crate) fn described(&self, time: Ticks) -> String {
        self.duration(time)
            .map_or_else(|| counted(time, "tick"), duration::format)
    }

    /// `3` or `30 s`.
    pub(crate) fn brief(&self, time: Ticks) -> String {
        self.duration(time)
            .map_or_else(|| time.to_string(), duration::format)
    }

    /// `3` or `30s`.
    pub(crate) fn in_code(&self, time: Ticks) -> String {
        self.duration(time)
            .map_or_else(|| time.to_string(), duration::literal)
    }

    /// `3` or `"30s"`.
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
    SpecError::at(&field.node.place, title, "this model counts ticks").help([duration::NEEDS_STEP])
}

pub(crate) fn invalid(field: &Field<'_>, cause: &str) -> SpecError {
    SpecError::at(
        &field.node.place,
        format!("invalid {}: {cause}", quoted(&field.path)),
        "",
    )
}

/// Evaluates a key that holds a duration.
pub(crate) fn nanos(field: &Field<'_>, parameters: &mut [Parameter]) -> Result<Nanos, SpecError> {
    if field.node.whole().is_none() && field.node.text().is_none() {
        return Err(field.must_be("a duration such as `\"30s\"`"));
    }
    match evaluate::field(field, parameters)? {
        Amount::Duration(nanos) => duration::checked(nanos).map_err(|cause| invalid(field, &cause)),
        Amount::Number(0) => Ok(0),
        Amount::Number(number) => {
            let title = format!(
                "{} is a duration, but {number} has no unit",
                quoted(&field.path)
            );
            let help = format!("write for example `\"{number}s\"` or `\"{number}ms\"`");
            Err(SpecError::at(&field.node.place, title, "the model sets `time.step`").help([help]))
        }
    }
}

fn positive(field: &Field<'_>, parameters: &mut [Parameter]) -> Result<Nanos, SpecError> {
    match nanos(field, parameters)? {
        0 => Err(invalid(field, "the duration must be positive")),
        nanos => Ok(nanos),
    }
}
