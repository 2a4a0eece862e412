//! How a selected property passes through the engines, which only know [`Property`].
//!
//! In a program with a [`Selection`], one built-in property is the *carrier*: its bit, its
//! counterexample and its vacuity stand for those of the selected property. Never print its name.

use fencepost_language::program::Program;
use fencepost_language::properties::{PropertyKind, Selection};

use super::{Property, PropertySet};

/// The carrier of a program's selected property, if it has one.
pub fn of(program: &Program) -> Option<Property> {
    let kind = program.selected_property().map(|it| it.kind);
    Some(match (program.properties.selected?, kind) {
        (Selection::Starvation, _) => Property::StuckLock,
        (_, Some(PropertyKind::Response(None))) => Property::BeliefWithoutEnd,
        _ => Property::GrantOverlap,
    })
}

/// What to ask an engine in order to check the selected property.
pub fn asked(program: &Program) -> PropertySet {
    of(program).into_iter().collect()
}
