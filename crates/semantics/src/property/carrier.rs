//! How a selected property passes through the engines, which only know [`Property`].
//!
//! In a program with a [`Selection`], one built-in property is the *carrier*: its bit, its
//! counterexample and its vacuity stand for those of the selected property. Never print its name.

use fencepost_language::program::Program;
use fencepost_language::program::properties::{PropertyKind, Selection};

use super::{Property, PropertySet, marks};
use crate::next_state::AcceptanceCondition;

/// The carrier of a program's selected property, if it has one.
pub fn of(program: &Program) -> Option<Property> {
    let kind = program.selected_property().map(|it| it.kind);
    Some(match (program.properties.selected?, kind) {
        (Selection::Starvation | Selection::LeakedLock, _) => Property::StuckLock,
        (_, Some(PropertyKind::Response(None))) => Property::BeliefWithoutEnd,
        _ => Property::GrantOverlap,
    })
}

/// What to ask an engine in order to check the selected property.
pub fn asked(program: &Program) -> PropertySet {
    of(program).into_iter().collect()
}

/// The carrier, if the selected property is one that the model states.
pub fn of_user_property(program: &Program) -> Option<Property> {
    of(program).filter(|_| !program.checks_starvation() && !program.checks_leaks())
}

/// The asked properties that the built-in monitors check.
pub fn built_in(program: &Program, asked: PropertySet) -> PropertySet {
    asked
        .iter()
        .filter(|it| Some(*it) != of_user_property(program))
        .collect()
}

/// The acceptance conditions of a selected response property without a deadline: time passes while
/// an instance stays pending. Instance `i` is pending in the states with fact `first_fact + i`.
pub fn response_loops(
    program: &Program,
    asked: PropertySet,
    first_fact: usize,
) -> Vec<AcceptanceCondition> {
    let carrier = of(program).filter(|it| it.is_about_loops() && asked.contains(*it));
    let Some((property, selected)) = carrier.zip(program.selected_property()) else {
        return Vec::new();
    };
    (first_fact..)
        .take(selected.instances.len())
        .map(|bit| AcceptanceCondition {
            property,
            with: 1 << bit,
            without: 0,
            never: 0,
            each: vec![marks::TICK],
            fair: Vec::new(),
        })
        .collect()
}
