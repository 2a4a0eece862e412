//! The verdicts on one property, built-in or not, in all cells of a sweep.
//!
//! A *sweep* checks a model for every combination of the values of one or two settings. Each
//! setting is an *axis*, and each combination is a *cell*. Most properties describe something that
//! must not happen. A *note* describes a situation that is only reported if it is reached, and a
//! *goal* describes a situation that must be reachable.

use std::collections::BTreeSet;

use fencepost_semantics::property::{PropertyId, PropertyInfo};

pub(super) const UNKNOWN: &str = "unknown";

#[derive(Clone, Debug)]
pub(super) struct Series {
    pub id: PropertyId,
    /// The verdict that a sweep looks for: "violated", "reached" for a note, or "unreachable" for a goal.
    pub failure: &'static str,
    /// The verdict in each cell, as reports spell it.
    pub words: Vec<&'static str>,
    /// The cells in which the verdict is only a note or a warning.
    pub excused: BTreeSet<usize>,
}

impl Series {
    /// `words` has the search's verdict for each cell, such as "proved". The verdicts are
    /// translated into the words that reports use for this kind of property.
    pub(super) fn new(property: PropertyInfo, words: impl Iterator<Item = &'static str>) -> Series {
        Series {
            id: property.id,
            // A goal fails if the search proves that its situation never happens.
            failure: property.word(if property.is_goal() {
                "proved"
            } else {
                "violated"
            }),
            words: words.map(|word| property.word(word)).collect(),
            excused: BTreeSet::new(),
        }
    }

    /// Whether the property fails in a cell; `None` if that is unknown.
    pub(super) fn fails(&self, cell: usize) -> Option<bool> {
        let word = self.words[cell];
        (word != UNKNOWN).then(|| word.starts_with(self.failure))
    }

    /// Works like [`Series::fails`], but returns `Some(false)` if the verdict would not affect a
    /// `check` of the cell.
    pub(super) fn counts(&self, cell: usize) -> Option<bool> {
        if self.excused.contains(&cell) {
            Some(false)
        } else {
            self.fails(cell)
        }
    }
}

/// A logical "or" in which `None` means unknown. The result is true if any value is true, and
/// otherwise unknown if any value is unknown.
pub(super) fn any(values: impl Iterator<Item = Option<bool>>) -> Option<bool> {
    let mut result = Some(false);
    for value in values {
        match value {
            Some(true) => return value,
            Some(false) => {}
            None => result = None,
        }
    }
    result
}

pub(super) fn names<'a>(series: impl Iterator<Item = &'a Series>) -> Vec<&'static str> {
    series.map(|it| it.id.name()).collect()
}
