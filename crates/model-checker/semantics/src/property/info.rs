//! [`PropertyInfo`]: the name, sentences and verdict words that reports use for a property.
//!
//! A search looks for a *path*, an execution that leads to a certain kind of state. For most properties, a path is a violation. A
//! *goal* is a property that asks whether some state can be reached, so a path to it is a success.

use fencepost_language::program::Program;
use fencepost_language::program::mode::UnlockedWrites;

use super::{CheckId, Property, PropertyId};

/// A property of a particular program.
#[derive(Clone, Copy, Debug)]
pub struct PropertyInfo<'a> {
    /// Which property it is.
    pub id: PropertyId,
    program: &'a Program,
}

impl<'a> PropertyInfo<'a> {
    /// The property with this identifier.
    pub fn new(program: &'a Program, id: PropertyId) -> PropertyInfo<'a> {
        PropertyInfo { id, program }
    }

    /// The property that a search or a trace of this program identifies by `check`.
    pub fn of(program: &'a Program, check: impl Into<CheckId>) -> PropertyInfo<'a> {
        PropertyInfo::new(program, check.into().id(program))
    }

    /// The property's name.
    pub fn name(self) -> &'static str {
        self.id.name()
    }

    /// Whether the property is a reachability goal.
    pub fn is_goal(self) -> bool {
        self.id.is_goal(self.program)
    }

    /// Whether a path to the property is an example, and not a violation. This is the case for goals, and for `unlocked-write`
    /// unless that property is required.
    pub fn has_examples(self) -> bool {
        self.is_goal()
            || self.id == Property::UnlockedWrite.into()
                && self.program.mode.unlocked_writes == UnlockedWrites::Tolerated
    }

    /// See [`PropertyId::promise`].
    pub fn promise(self) -> String {
        self.id.promise(self.program)
    }

    /// See [`PropertyId::violation`].
    pub fn violation(self) -> String {
        self.id.violation(self.program)
    }

    /// The sentence that says what the result of a search means. `has_path` is true if the search found a path, and false if it
    /// proved that there is no path.
    pub fn meaning(self, has_path: bool) -> String {
        if has_path == self.is_goal() {
            self.promise()
        } else {
            self.violation()
        }
    }

    /// Translates the search's word for a verdict into the word that reports print. The search treats a goal like any state to
    /// avoid, and so calls a reached goal "violated".
    pub fn word(self, verdict: &'static str) -> &'static str {
        match verdict {
            "violated" if self.has_examples() => "reached",
            "proved" if self.is_goal() => "unreachable",
            "proved within bounds" if self.is_goal() => "unreachable within bounds",
            word => word,
        }
    }
}
