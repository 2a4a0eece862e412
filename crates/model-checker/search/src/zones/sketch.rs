//! Carries a counterexample over to the same model with other durations.
//!
//! A *sketch* has the events of a counterexample without their times. Trying these events with
//! other durations is much faster than a new search, which `margin` uses when it checks many values
//! of one duration.
//!
//! The *outline* is the list of the events without the events that happen by themselves, such as
//! expiries. A *witness* is a concrete execution with times. A *product* is the model together with
//! the monitors that detect violations, and its *automaton* is the graph that is searched. A *busy
//! loop* is a cycle that one thread can run alone, such as polling. A clock's *rate* is its speed.

use std::sync::Arc;

use fencepost_language::program::Program;
use fencepost_semantics::interpreter::Product;
use fencepost_semantics::interpreter::timed::Interchangeable;
use fencepost_semantics::property::CheckId;

use super::automaton::{Automaton, INITIAL};
use super::edge::{EdgeId, LocationId};
use super::times::{Constraint, Constraints};
use super::witness::{self, Witness};
use crate::hints::Sketch;

impl Sketch {
    /// Takes the sketch from a counterexample to a built-in property.
    pub(super) fn of(
        witness: &mut Witness,
        property: CheckId,
        product: &Product,
        is_from_large_search: bool,
    ) -> Option<Sketch> {
        let origin = witness.origin.take()?;
        Some(Sketch {
            property: property.built_in()?,
            asked: product.asked,
            origin,
            is_from_large_search,
        })
    }

    /// Whether the events seem to violate the property in a program. This test is quick, but its
    /// result is not a verdict.
    #[must_use]
    pub fn fits(&self, program: &Arc<Program>) -> bool {
        self.follow(program).is_some_and(|(mut automaton, path)| {
            let mut choices = witness::clock_choices(&mut automaton, &path).into_iter();
            choices.any(|(path, clocks)| {
                let constraints =
                    Constraints::of(&mut automaton, &path, &clocks, self.origin.loops);
                // A strict inequality has to hold by only 1 nanosecond.
                constraints.solve_with(1).is_some()
            })
        })
    }

    /// The constraints on the times of the events, at the rates of the counterexample. Threads in busy loops have no
    /// deadlines. `None` if the program cannot take these events.
    #[must_use]
    pub fn constraints(&self, program: &Arc<Program>) -> Option<Vec<Constraint>> {
        let (mut automaton, path) = self.follow(program)?;
        Some(
            Constraints::of(
                &mut automaton,
                &path,
                &self.origin.clocks,
                self.origin.loops,
            )
            .all,
        )
    }

    /// Whether a program has an execution with this outline that violates the property.
    #[must_use]
    pub fn replays(&self, program: &Arc<Program>) -> bool {
        self.witness(&Product::new(program, self.asked)).is_some()
    }

    /// An execution of a product with this outline that violates the property.
    pub(super) fn witness(&self, product: &Product) -> Option<Witness> {
        let product = Product::new(&product.world.program, product.asked);
        let mut automaton = Automaton::new(product, &Interchangeable::default());
        let is_goal = |automaton: &Automaton, at| self.is_goal(automaton, at);
        let witness = self
            .origin
            .outline
            .witness(&mut automaton, self.origin.loops, &is_goal);
        // The automaton keeps only the order of counters instead of their values. If that has
        // turned out to be inexact, the execution may not be real.
        witness.filter(|_| automaton.inexact_ranks.is_none())
    }

    fn is_goal(&self, automaton: &Automaton, at: LocationId) -> bool {
        automaton.violated(at).contains(self.property)
    }

    /// Follows the sketch's events in `program`. Returns the path only if it ends in a violation of
    /// the property.
    fn follow(&self, program: &Arc<Program>) -> Option<(Automaton, Vec<EdgeId>)> {
        let product = Product::new(program, self.asked);
        let mut automaton = Automaton::new(product, &Interchangeable::default());
        let path = self.origin.path(&mut automaton)?;
        let at = path.last().map_or(INITIAL, |it| automaton.edges[*it].to);
        self.is_goal(&automaton, at).then_some((automaton, path))
    }
}
