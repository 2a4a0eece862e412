//! [`PropertyInfo`]: the name, sentences and verdict words that reports use for a property.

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

    /// The property that has this key in a search or trace of the program.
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

    /// Whether a path to it is an example, not a violation. This is so for goals, and for `unlocked-write` unless it is required.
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

    /// What it means that a search found a path, or proved that there is none.
    pub fn meaning(self, has_path: bool) -> String {
        if has_path == self.is_goal() {
            self.promise()
        } else {
            self.violation()
        }
    }

    /// Translates the word for a search's verdict, which treats a goal as a state to avoid.
    pub fn word(self, verdict: &'static str) -> &'static str {
        match verdict {
            "violated" if self.has_examples() => "reached",
            "proved" if self.is_goal() => "unreachable",
            "proved within bounds" if self.is_goal() => "unreachable within bounds",
            word => word,
        }
    }
}
