//! Carries a counterexample over to the same model with other durations.

use std::sync::Arc;

use fencepost_language::program::Program;
use fencepost_semantics::interpreter::timed::Interchangeable;
use fencepost_semantics::interpreter::{Event, Product};
use fencepost_semantics::property::{Property, PropertySet};

use super::acceleration::Loops;
use super::automaton::{Automaton, EdgeId, INITIAL, LocationId};
use super::outline::Outline;
use super::times::Constraints;
use super::witness::{self, Witness};

/// The events of a timed counterexample, without its times and the rounds of its busy loops.
#[derive(Debug)]
pub struct Sketch {
    pub(super) property: Property,
    /// Some events end a timer of their monitors.
    asked: PropertySet,
    loops: Loops,
    events: Vec<Event>,
    outline: Outline,
    pub(super) is_from_large_search: bool,
}

impl Sketch {
    /// Takes the sketch from a counterexample to a built-in property.
    pub(super) fn of(
        witness: &mut Witness,
        property: Property,
        product: &Product,
        is_from_large_search: bool,
    ) -> Option<Sketch> {
        let (events, outline, loops) = witness.origin.take()?;
        let is_built_in = product.world.program.properties.selected.is_none();
        is_built_in.then_some(Sketch {
            property,
            asked: product.asked,
            loops,
            events,
            outline,
            is_from_large_search,
        })
    }

    /// Whether the events seem to violate the property in a program. This is quick, and no verdict.
    #[must_use]
    pub fn fits(&self, program: &Arc<Program>) -> bool {
        self.follow(program).is_some_and(|(mut automaton, path)| {
            let mut choices = witness::clock_choices(&mut automaton, &path).into_iter();
            choices.any(|(path, clocks)| {
                let constraints = Constraints::of(&mut automaton, &path, &clocks, self.loops);
                constraints.solve_with(1).is_some()
            })
        })
    }

    /// An execution of a product with this outline that violates the property.
    pub(super) fn witness(&self, product: &Product) -> Option<Witness> {
        let product = Product::new(&product.world.program, product.asked);
        let mut automaton = Automaton::new(product, &Interchangeable::default());
        let is_goal = |automaton: &Automaton, at| self.is_goal(automaton, at);
        let witness = self.outline.witness(&mut automaton, self.loops, &is_goal);
        witness.filter(|_| automaton.inexact_ranks.is_none())
    }

    fn is_goal(&self, automaton: &Automaton, at: LocationId) -> bool {
        automaton
            .states
            .remainder(at)
            .violated
            .contains(self.property)
    }

    fn follow(&self, program: &Arc<Program>) -> Option<(Automaton, Vec<EdgeId>)> {
        let product = Product::new(program, self.asked);
        let mut automaton = Automaton::new(product, &Interchangeable::default());
        let (mut at, mut path) = (INITIAL, Vec::new());
        for event in &self.events {
            let edge = (0..automaton.actions(at).len()).find_map(|action| {
                automaton
                    .take(at, action)
                    .find(|it| automaton.edges[*it].event == *event)
            })?;
            path.push(edge);
            at = automaton.edges[edge].to;
        }
        self.is_goal(&automaton, at).then_some((automaton, path))
    }
}
