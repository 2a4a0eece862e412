//! Reads and validates `expect`, the expected verdicts of a variant.

use std::collections::BTreeMap;

use fencepost_language::document::fields::Field;
use fencepost_language::document::node::Entry;
use fencepost_language::document::wording::{did_you_mean, listed, quoted};
use fencepost_language::document::{Errors, SpecError};
use fencepost_semantics::property::{Property, PropertySet};

use super::model::Model;

/// A verdict that a model file can expect.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum ExpectedVerdict {
    /// Holds in every execution of any length.
    Proved,
    /// Holds in every execution within the model's bounds.
    ProvedWithinBounds,
    /// Does not hold.
    Violated,
    /// An informational property has a witness.
    Reached,
}

impl ExpectedVerdict {
    /// Every verdict that can be expected.
    pub const ALL: [ExpectedVerdict; 4] = [
        ExpectedVerdict::Proved,
        ExpectedVerdict::ProvedWithinBounds,
        ExpectedVerdict::Violated,
        ExpectedVerdict::Reached,
    ];

    /// The word for it, the same as in reports.
    #[must_use]
    pub fn word(self) -> &'static str {
        match self {
            ExpectedVerdict::Proved => "proved",
            ExpectedVerdict::ProvedWithinBounds => "proved within bounds",
            ExpectedVerdict::Violated => "violated",
            ExpectedVerdict::Reached => "reached",
        }
    }
}

/// An expected verdict and its location.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Expected {
    /// The verdict.
    pub verdict: ExpectedVerdict,
    /// The line of the verdict in the model file, from 1.
    pub line: usize,
    /// The column of its first character in that line, from 1.
    pub column: usize,
}

/// The expectation that a bound or a guard leaves a property undecided.
pub(super) const UNKNOWN: &str = "unknown";

pub(super) struct Bounds<'a> {
    /// The bounds known before a search.
    pub known: &'a [String],
    /// Whether the search cannot add bounds, such as those of counters.
    pub complete: bool,
}

/// Returns the expected verdicts and the properties expected to be [`UNKNOWN`]. `model` is absent
/// if the variant has errors.
pub(super) fn read(
    field: &Field<'_>,
    model: Option<&Model>,
    bounds: &Bounds<'_>,
    errors: &mut Errors,
) -> (BTreeMap<Property, Expected>, PropertySet) {
    let Some(table) = field.node.table() else {
        errors.push(field.must_be("a table of properties and their verdicts"));
        return (BTreeMap::new(), PropertySet::EMPTY);
    };
    let (mut known, mut unknown) = (BTreeMap::new(), Vec::new());
    for entry in &table.entries {
        match errors.take(expected(entry, model, bounds)) {
            Some((property, Some(expected))) => {
                known.insert(property, expected);
            }
            Some((property, None)) => unknown.push(property),
            None => {}
        }
    }
    (known, unknown.into_iter().collect())
}

fn expected(
    entry: &Entry,
    model: Option<&Model>,
    bounds: &Bounds<'_>,
) -> Result<(Property, Option<Expected>), SpecError> {
    let property = property(entry)?;
    let verdict = verdict(property, entry);
    // An older format may have required an expectation for a property that nothing in the model can
    // violate. Expecting it to hold is still correct.
    let expects_proof = matches!(
        verdict,
        Ok(ExpectedVerdict::Proved | ExpectedVerdict::ProvedWithinBounds)
    );
    if let Some(model) = model
        && let Some(reason) = model.not_asked(property)
        && !(expects_proof && model.format_asks(property))
    {
        let title = format!("`{}` does not apply to this variant", property.name());
        return Err(SpecError::at(&entry.key_place, title, "nothing to expect")
            .note(reason)
            .help(["leave it out"]));
    }
    if entry
        .node
        .text()
        .is_some_and(|it| it.eq_ignore_ascii_case(UNKNOWN))
    {
        return Ok((property, None));
    }
    let verdict = verdict?;
    within_bounds(verdict, entry, bounds)?;
    let (line, column) = entry.node.place.line_and_column();
    Ok((
        property,
        Some(Expected {
            verdict,
            line,
            column,
        }),
    ))
}

fn property(entry: &Entry) -> Result<Property, SpecError> {
    Property::from_name(&entry.key).ok_or_else(|| {
        let names = || Property::ALL.into_iter().map(Property::name);
        SpecError::at(
            &entry.key_place,
            format!("there is no property {}", quoted(&entry.key)),
            "unknown property",
        )
        .note(format!("the properties are {}", listed(names(), "and")))
        .help(did_you_mean(&entry.key, names()))
    })
}

/// Notes can be reached; other properties can be violated.
pub(super) fn fits(verdict: ExpectedVerdict, property: Property) -> bool {
    match verdict {
        ExpectedVerdict::Proved | ExpectedVerdict::ProvedWithinBounds => true,
        ExpectedVerdict::Violated => !property.is_note(),
        ExpectedVerdict::Reached => property.is_note(),
    }
}

fn verdict(property: Property, entry: &Entry) -> Result<ExpectedVerdict, SpecError> {
    let field = Field {
        path: property.name().to_string(),
        node: &entry.node,
    };
    let unfit = if property.is_note() {
        ExpectedVerdict::Violated
    } else {
        ExpectedVerdict::Reached
    };
    let words: Vec<_> = ExpectedVerdict::ALL
        .into_iter()
        .filter(|verdict| fits(*verdict, property))
        .map(|verdict| (verdict.word(), verdict))
        .collect();
    field.choice(&words).map_err(|error| {
        if entry.node.text() != Some(unfit.word()) {
            error
        } else if property.is_note() {
            error.help(["this property is a note, so write `reached`"])
        } else {
            error.help(["this property is not a note, so write `violated`"])
        }
    })
}

/// Checks that the expected kind of proof matches the variant's bounds.
fn within_bounds(
    verdict: ExpectedVerdict,
    entry: &Entry,
    bounds: &Bounds<'_>,
) -> Result<(), SpecError> {
    let place = &entry.node.place;
    let none = bounds.known.is_empty();
    match verdict {
        ExpectedVerdict::Proved if !none => Err(SpecError::at(
            place,
            "this variant has bounds, and nothing is proved beyond them",
            "a search can only prove it within bounds",
        )
        .note(format!("the bounds are: {}", bounds.known.join("; ")))
        .help(["write \"proved within bounds\""])),
        ExpectedVerdict::ProvedWithinBounds if none && bounds.complete => Err(SpecError::at(
            place,
            "this variant has no bounds",
            "a search proves it for executions of every length",
        )
        .help(["write \"proved\""])),
        _ => Ok(()),
    }
}
