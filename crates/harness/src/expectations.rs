//! The expectations file: the findings with which a test passes.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::path::Path;

use toml::de::{DeTable, DeValue};

use crate::defect::Defect;
use crate::error::{Error, Result};
use crate::policy::Policy;
use crate::property::Property;
use crate::schedule::{Schedule, named};

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Expected {
    NotFound,
    Violated,
    /// Violated with exactly these kinds of fault.
    ViolatedBy(BTreeSet<String>),
}

/// Each expectation has the line that states it.
#[derive(Clone, Debug, Default)]
pub(crate) struct Expectations {
    pub(crate) properties: BTreeMap<Property, (Expected, usize)>,
    /// All defects that would fail the test, if the file lists them.
    pub(crate) defects: Option<(BTreeSet<Defect>, usize)>,
}

pub(crate) fn read(path: &Path) -> Result<(Policy, Expectations)> {
    let shown = path.display();
    let text = std::fs::read_to_string(path)
        .map_err(|error| Error::new(format!("{shown} cannot be read: {error}")))?;
    parse(&text).map_err(|(line, message)| Error::new(format!("{shown}:{line}: {message}")))
}

pub(crate) fn parse(text: &str) -> Result<(Policy, Expectations), (usize, String)> {
    let line = |span: Range<usize>| {
        text.bytes()
            .take(span.start)
            .filter(|it| *it == b'\n')
            .count()
            + 1
    };
    let table = DeTable::parse(text)
        .map_err(|error| (error.span().map_or(1, line), error.message().to_owned()))?;
    let policy = match table.get_ref().get("format") {
        None => Policy::OLDEST,
        Some(value) => (value
            .get_ref()
            .as_integer()
            .and_then(|it| it.as_str().parse().ok()))
        .and_then(Policy::of_format)
        .ok_or_else(|| {
            (
                line(value.span()),
                format!(
                    "this version reads `{}` and older; a newer file needs a newer Fencepost",
                    Policy::CURRENT.format_line()
                ),
            )
        })?,
    };
    let defects = table.get_ref().get("defects").map(|value| {
        let line = line(value.span());
        let names = defects(value.get_ref(), policy).map_err(|message| (line, message))?;
        Ok::<_, (usize, String)>((names, line))
    });
    let entries = table
        .get_ref()
        .iter()
        .filter(|it| it.0.get_ref() != "format" && it.0.get_ref() != "defects");
    let entries = entries.map(|(key, value)| {
        let line = line(key.span());
        let property = Property::all()
            .find(|it| it.name() == key.get_ref())
            .ok_or_else(|| {
                let names: Vec<_> = Property::all().map(Property::name).collect();
                (
                    line,
                    format!(
                        "`{}` is not a property; list defects as in `defects = [\"late-grant\"]`, or use one of {}",
                        key.get_ref(),
                        names.join(", ")
                    ),
                )
            })?;
        let expected = expected(value.get_ref()).map_err(|message| (line, message))?;
        Ok((property, (expected, line)))
    });
    let expectations = Expectations {
        properties: entries.collect::<Result<_, (usize, String)>>()?,
        defects: defects.transpose()?,
    };
    Ok((policy, expectations))
}

fn defects(value: &DeValue<'_>, policy: Policy) -> Result<BTreeSet<Defect>, String> {
    let usage = r#"write a list of names, as in ["late-grant", "hung-renewal"]"#;
    if !policy.knows_defects() {
        return Err("`defects` needs `format = 3` or later".to_owned());
    }
    let items = value.as_array().ok_or(usage)?.iter();
    items
        .map(|it| named(it.get_ref().as_str().ok_or(usage)?, "a defect"))
        .collect()
}

fn expected(value: &DeValue<'_>) -> Result<Expected, String> {
    let usage = || {
        r#"write "violated", "not found", or the kinds of fault that violate it, as in ["pause", "delay"]"#.to_owned()
    };
    match value {
        DeValue::String(text) if text == "violated" => Ok(Expected::Violated),
        DeValue::String(text) if text == "not found" => Ok(Expected::NotFound),
        DeValue::Array(items) if !items.is_empty() => {
            let kinds = items.iter().map(|item| {
                let kinds = item.get_ref().as_str().ok_or_else(usage)?;
                Schedule::normalised_kinds(kinds)
            });
            kinds.collect::<Result<_, _>>().map(Expected::ViolatedBy)
        }
        _ => Err(usage()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_expectation_keeps_its_line() {
        let (policy, read) =
            parse("stuck-lock = \"not found\"\n\nwork-done = [\"none\", \"crash+pause\"]").unwrap();
        assert_eq!(policy, Policy::OLDEST);
        let kinds = ["none", "pause+crash"].map(str::to_owned).into();
        assert_eq!(
            read.properties[&Property::StuckLock],
            (Expected::NotFound, 1)
        );
        assert_eq!(
            read.properties[&Property::WorkDone],
            (Expected::ViolatedBy(kinds), 3)
        );
    }

    #[test]
    fn a_mistake_is_reported_with_its_line() {
        for (text, message) in [
            ("\nstuck = \"violated\"", "is not a property"),
            ("\nstuck-lock = \"proved\"", "not found"),
            ("\nstuck-lock = []", "kinds of fault"),
            ("\nstuck-lock = [\"nap\"]", "not a kind of fault"),
            ("\nstuck-lock", "="),
            ("\ndefects = []", "needs `format = 3`"),
            ("format = 3\ndefects = [\"late\"]", "is not a defect"),
            ("format = 3\ndefects = \"late-grant\"", "a list of names"),
            ("\nformat = 5", "newer Fencepost"),
        ] {
            let error = parse(text).unwrap_err();
            assert!(
                error.0 == 2 && error.1.contains(message),
                "{text}: {}",
                error.1
            );
        }
    }
}
