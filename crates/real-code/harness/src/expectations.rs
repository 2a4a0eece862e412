//! Reads the *expectations file* of `fencepost test --expect`. It lists the violations that the user already knows about, so that the
//! test fails only if the findings change. A *defect* is a known kind of bug, which has a name.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use clap::ValueEnum;
use fencepost_document::collections::IntoTree;
use fencepost_document::fields::{Field, must_be};
use fencepost_document::keys::key;
use fencepost_document::node::{Entry, Node, Value};
use fencepost_document::wording::did_you_mean;
use fencepost_document::{Errors, SourceText, SpecError, toml};

use crate::defect::Defect;
use crate::error::Result;
use crate::fault_kind::Kind;
use crate::names::{name_of, named};
use crate::property::Property;
use crate::schedule::Schedule;

const WHAT: &str = "the expectations file";
/// The newest `format`. The number only lets an older program refuse a newer file, and changes no meaning.
pub(crate) const FORMAT: u8 = 6;

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Expected {
    NotFound,
    Violated,
    /// Violated with exactly these kinds of fault.
    ViolatedBy(BTreeSet<String>),
}

/// The contents of an expectations file. The `usize` beside each expectation is the number of the line that states it.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Expectations {
    pub(crate) properties: BTreeMap<Property, (Expected, usize)>,
    /// All defects that would fail the test, if the file lists them.
    pub(crate) defects: Option<(BTreeSet<Defect>, usize)>,
}

pub(crate) fn read(path: &Path, properties: &[Property]) -> Result<Expectations> {
    let text = fencepost_document::read::long_text(path, WHAT)?;
    parse(&path.display().to_string(), &text, properties)
}

pub(crate) fn parse(path: &str, text: &str, properties: &[Property]) -> Result<Expectations> {
    let root = toml::parse(&SourceText::file(path, text))?;
    let names = ["format", "defects"]
        .into_iter()
        .chain(properties.iter().copied().map(Property::name));
    let keys = Vec::from_iter(names.map(|name| key(name, "")));
    let mut errors = Errors::default();
    let Some(fields) = errors.fields("", WHAT, &root, &keys) else {
        return Err(errors.sorted().into());
    };
    if let Some(format) = fields.optional("format") {
        check_format(&format)?;
    }
    let line = |value: &Field<'_>| value.node.place.line_and_column().0;
    let properties = properties.iter().copied().filter_map(|property| {
        let value = fields.optional(property.name())?;
        Some((property, (errors.take(expected(&value))?, line(&value))))
    });
    let expectations = Expectations {
        properties: properties.into_map(),
        defects: fields
            .optional("defects")
            .and_then(|value| Some((errors.take(defects(&value))?, line(&value)))),
    };
    let result = errors.unless(|| expectations);
    result.map_err(|errors| Vec::from_iter(errors.into_iter().map(with_defect_hint)).into())
}

/// Whether a document is an expectations file. Any key may be the name of an application's check, so only the values can show this.
pub fn is_expectations(root: &Node) -> bool {
    let is_valid = |entry: &Entry| {
        let value = Field {
            path: entry.key.clone(),
            node: &entry.node,
        };
        match &*entry.key {
            "format" => check_format(&value).is_ok(),
            "defects" => entry.node.list().is_some(),
            _ => expected(&value).is_ok(),
        }
    };
    root.table()
        .is_some_and(|it| it.entries.iter().all(is_valid))
}

/// Adds the fix for a defect that is written as a key.
fn with_defect_hint(error: SpecError) -> SpecError {
    let help = error.primary().and_then(|(place, _)| {
        let name = &place.text().content[place.span()];
        let is_defect = Defect::from_str(name, false).is_ok();
        is_defect.then(|| format!(r#"list defects as in `defects = ["{name}"]`"#))
    });
    error.help(help)
}

fn check_format(format: &Field<'_>) -> Result<(), SpecError> {
    let known = 1..=FORMAT.into();
    if format
        .node
        .whole()
        .is_some_and(|number| known.contains(&number))
    {
        return Ok(());
    }
    let title = format!("this version reads `format = {FORMAT}` and older");
    Err(SpecError::at(&format.node.place, title, "").help(["a newer file needs a newer Fencepost"]))
}

fn defects(value: &Field<'_>) -> Result<BTreeSet<Defect>, SpecError> {
    let items = value.list(r#"names, as in ["late-grant", "hung-renewal"]"#)?;
    let defect = |item| parse_item::<Defect, _>(item, |it| named(it, "a defect"));
    items.iter().map(defect).collect()
}

fn expected(value: &Field<'_>) -> Result<Expected, SpecError> {
    match &value.node.value {
        Value::Text(text) if text == "violated" => Ok(Expected::Violated),
        Value::Text(text) if text == "not found" => Ok(Expected::NotFound),
        Value::List(items) if !items.is_empty() => {
            let kinds = |item| parse_item::<Kind, _>(item, Schedule::normalised_kinds);
            items
                .iter()
                .map(kinds)
                .collect::<Result<_, _>>()
                .map(Expected::ViolatedBy)
        }
        _ => {
            let allowed = r#""violated", "not found", or kinds of fault, as in ["pause", "delay"]"#;
            let text = value.node.text().unwrap_or_default();
            Err(value
                .must_be(allowed)
                .help(did_you_mean(text, ["violated", "not found"])))
        }
    }
}

/// Parses a string of `Name`s, joined by `+`. The error suggests a spelling for the first unknown name.
fn parse_item<Name: ValueEnum, T>(
    item: &Node,
    parse: impl Fn(&str) -> Result<T, String>,
) -> Result<T, SpecError> {
    let text = item
        .text()
        .ok_or_else(|| must_be("a name", "a string", item))?;
    parse(text).map_err(|message| {
        let (title, label) = message.rsplit_once("; ").unwrap_or((&message, ""));
        let unknown = text
            .split('+')
            .find(|it| Name::from_str(it, false).is_err());
        let names = Name::value_variants().iter().map(name_of);
        SpecError::at(&item.place, title, label)
            .help(unknown.and_then(|it| did_you_mean(it, names)))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse(path: &str, text: &str) -> Result<Expectations> {
        super::parse(path, text, &Vec::from_iter(Property::all()))
    }

    #[test]
    fn each_expectation_keeps_its_line() {
        let read = parse(
            "e.toml",
            "stuck-lock = \"not found\"\n\nwork-done = [\"none\", \"crash+pause\"]",
        )
        .unwrap();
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
            ("\nstuck = \"violated\"", "unknown key `stuck`"),
            ("\nlate-grant = 'violated'", r#"defects = ["late-grant"]"#),
            ("\nstuck-lock = 'not-found'", "did you mean `not found`?"),
            ("\nstuck-lock = ['pause+crahs']", "did you mean `crash`?"),
            ("\ndefects = ['late-grnt']", "did you mean `late-grant`?"),
            ("\nstuck-lock = \"proved\"", "not found"),
            ("\nstuck-lock = []", "kinds of fault"),
            ("\nstuck-lock = [\"nap\"]", "not a kind of fault"),
            ("\nstuck-lock", "="),
            ("\ndefects = [\"late\"]", "is not a defect"),
            ("\ndefects = \"late-grant\"", "a list of names"),
            ("\nformat = 7", "newer Fencepost"),
            ("\nformat = 0", "reads `format = 6` and older"),
            ("\nformat = 'new'", "reads `format = 6` and older"),
        ] {
            let error = parse("e.toml", text).unwrap_err().to_string();
            assert!(
                error.contains("e.toml:2:") && error.contains(message),
                "{text}: {error}"
            );
        }
    }
}
