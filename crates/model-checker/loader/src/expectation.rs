//! Reads and validates `expect`, the expected verdicts of a variant.
//!
//! A *variant* is a named set of settings in a model file. A *verdict* is the result for one property, such as `proved` or
//! `violated`. A *goal* is a property that asks whether a situation can be reached. A *bound* limits the search, as in "at most 1
//! crash". A proof is *vacuous* if the situation that the property is about never occurs.

use std::collections::BTreeMap;

use fencepost_document::collections::IntoTree;
use fencepost_document::fields::Field;
use fencepost_document::help::{Change, Help};
use fencepost_document::node::{Entry, Node};
use fencepost_document::{Errors, SpecError};
use fencepost_semantics::property::PropertyId;

use super::expected_verdict::{ExpectedVerdict, UNKNOWN, fits};
use super::properties::{Properties, check_name};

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

/// One entry of an `expect` table.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Expectation {
    /// The verdict, as reports spell it.
    pub word: &'static str,
    /// The verdict and its location. An unreachable goal is stored as a proof.
    pub expected: Expected,
    /// Whether the property is a reachability goal.
    pub is_goal: bool,
    /// Whether the proof may be vacuous.
    pub is_vacuous: bool,
}

impl Expectation {
    /// Whether it is the proof of a property that is not a goal.
    #[must_use]
    pub fn is_proof(&self) -> bool {
        self.holds() && !self.is_goal
    }

    /// Whether it is a proof, or a goal that is reached.
    #[must_use]
    pub fn holds(&self) -> bool {
        match self.expected.verdict {
            ExpectedVerdict::Proved | ExpectedVerdict::ProvedWithinBounds => !self.is_goal,
            ExpectedVerdict::Violated | ExpectedVerdict::Reached => self.is_goal,
            ExpectedVerdict::Unknown => false,
        }
    }
}

pub(super) struct Bounds<'a> {
    /// The bounds known before a search.
    pub known: &'a [String],
    /// Whether the search cannot add bounds, such as those of counters.
    pub complete: bool,
}

/// Reads an `expect` table. `model` is absent if the variant has errors, or is not validated. An expectation that does not apply,
/// or does not fit the bounds, gets an error in `impossible`.
pub(super) fn read(
    field: &Field<'_>,
    root: &Node,
    model: Option<&dyn Properties>,
    bounds: &Bounds<'_>,
    errors: &mut Errors,
    impossible: &mut Vec<SpecError>,
) -> BTreeMap<PropertyId, Expectation> {
    let Some(table) = field.node.table() else {
        errors.push(field.must_be("a table of properties and their verdicts"));
        return BTreeMap::new();
    };
    let declared = root.entry("property").and_then(|it| it.node.table());
    let read = |entry: &Entry| {
        let id = PropertyId::from_name(&entry.key);
        let id = model.map_or(id, |model| model.resolve(id));
        let names = declared.iter().flat_map(|table| &table.entries);
        let unknown = |title| SpecError::at(&entry.key_place, title, "unknown property");
        errors.take(match model {
            Some(model) => model.check_known(id, &unknown),
            None => check_name(id, names.map(|table| &*table.key), unknown),
        })?;
        if model.is_none() && !PropertyId::predefined().any(|known| known == id) {
            return None; // Its kind, and so its possible verdicts, are not known.
        }
        if let Some(reason) = model.and_then(|model| model.reason_to_skip(id)) {
            let title = format!("`{id}` does not apply to this variant");
            impossible.push(
                SpecError::at(
                    &entry.key_place,
                    title,
                    "a property that is not checked cannot have an expected result",
                )
                .note(reason)
                .help([Help::new(Change::Remove, "leave it out", &[&entry.key])]),
            );
            return None;
        }
        let expectation = expectation(id, entry, model, bounds, impossible);
        Some((id, errors.take(expectation)?))
    };
    table.entries.iter().filter_map(read).into_map()
}

fn expectation(
    id: PropertyId,
    entry: &Entry,
    model: Option<&dyn Properties>,
    bounds: &Bounds<'_>,
    impossible: &mut Vec<SpecError>,
) -> Result<Expectation, SpecError> {
    let goal = model.and_then(|model| model.goal(id));
    let is_goal = goal.is_some();
    let word =
        |verdict: ExpectedVerdict| goal.map_or(verdict.word(), |goal| goal.word(verdict.word()));
    let is_written = |word: &str| {
        let text = entry.node.text();
        text.is_some_and(|it| it.eq_ignore_ascii_case(word))
    };
    let vacuous = ExpectedVerdict::ALL
        .into_iter()
        .find(|it| !is_goal && crate::vacuous_word(*it).is_some_and(is_written));
    let unknown = is_written(UNKNOWN).then_some(ExpectedVerdict::Unknown);
    let verdict = vacuous
        .or(unknown)
        .map_or_else(|| verdict(id, is_goal, entry, word), Ok)?;
    impossible.extend(within_bounds(verdict, entry, bounds, word).err());
    let (line, column) = entry.node.place.line_and_column();
    Ok(Expectation {
        word: word(verdict),
        expected: Expected {
            verdict,
            line,
            column,
        },
        is_goal,
        is_vacuous: vacuous.is_some(),
    })
}

fn verdict(
    id: PropertyId,
    is_goal: bool,
    entry: &Entry,
    word: impl Fn(ExpectedVerdict) -> &'static str,
) -> Result<ExpectedVerdict, SpecError> {
    let field = Field {
        path: id.name().to_string(),
        node: &entry.node,
    };
    let words: Vec<_> = ExpectedVerdict::ALL
        .into_iter()
        .filter(|verdict| fits(*verdict, id, is_goal))
        .map(|verdict| (word(verdict), verdict))
        .collect();
    field.choice(&words).map_err(|error| {
        error.help(match entry.node.text() {
            Some("reached") => Some(Help::replace(
                "`reached` is only for a property that asks whether a situation can occur, so \
                 write `{}`",
                &["violated"],
            )),
            _ => None,
        })
    })
}

/// Checks that the expected kind of proof matches the variant's bounds.
fn within_bounds(
    verdict: ExpectedVerdict,
    entry: &Entry,
    bounds: &Bounds<'_>,
    word: impl Fn(ExpectedVerdict) -> &'static str,
) -> Result<(), SpecError> {
    let place = &entry.node.place;
    let none = bounds.known.is_empty();
    let write_instead = |verdict| Help::replace("write {}", &[&format!("\"{}\"", word(verdict))]);
    match verdict {
        ExpectedVerdict::Proved if !none => Err(SpecError::at(
            place,
            "this variant has bounds, so a property cannot be proved without them",
            "the search can prove this property only within the bounds",
        )
        .note(format!("the bounds are: {}", bounds.known.join("; ")))
        .help([write_instead(ExpectedVerdict::ProvedWithinBounds)])),
        ExpectedVerdict::ProvedWithinBounds if none && bounds.complete => Err(SpecError::at(
            place,
            "this variant has no bounds",
            "a proof of this property covers executions of every length",
        )
        .help([write_instead(ExpectedVerdict::Proved)])),
        _ => Ok(()),
    }
}
