//! The verdicts on one property, built-in or not, in all cells of a sweep.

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
    /// Takes the words for the verdicts of the searches.
    pub(super) fn new(property: PropertyInfo, words: impl Iterator<Item = &'static str>) -> Series {
        Series {
            id: property.id,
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

    /// [`Series::fails`], unless the verdict would not affect a `check` of the cell.
    pub(super) fn counts(&self, cell: usize) -> Option<bool> {
        if self.excused.contains(&cell) {
            Some(false)
        } else {
            self.fails(cell)
        }
    }
}

/// Three-valued disjunction.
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
