//! Decides whether a set of locations is reachable, with more precision each time a path turns out to be spurious.
//!
//! A *location* is a state of a model with real durations, without the ages of its timers, and a *zone* is a set of such ages.
//! The *over-approximation* has every reachable location and possibly more. A path in it is *spurious* if no times make it an
//! execution of the model, and a *witness* is a real execution. `Distances` to the goal guide the search for paths.
//!
//! - `Loops` says which busy loops, such as polling, are *accelerated*, so that a thread may stay in them for any time. Accelerating
//!   fewer loops is slower but more precise.
//! - `Join::Hull` merges the zones of a location, which adds behaviour. `Join::Union` keeps them exact.
//! - *Merged wake-ups* combine the end of a thread's wait with its next step. Together with symmetry, they are the *reductions* of an
//!   automaton.

use std::collections::BTreeSet;

use fencepost_document::collections::IntoTree;
use fencepost_semantics::interpreter::timed::Interchangeable;
use fencepost_semantics::property::CheckId;

use super::Answer;
use super::abstraction::Abstraction;
use super::automaton::{Automaton, INITIAL};
use super::concretise;
use super::edge::{Edge, EdgeId, LocationId};
use super::guided::{Distances, Guided, Order};
use super::rates::{self, Rates};
use super::reach::{Join, Reach};
use super::symmetry;
use super::witness::{self, Witness};
use crate::hints::{Loops, Outline};

/// An attempt gives up after this many spurious paths.
const MAX_SPURIOUS: usize = 8;

/// The zones that a search for the fewest faults may use. After that, any counterexample will do.
pub(super) const BUDGET: usize = 40_000;

/// With merged wake-ups, the search for any counterexample may use this multiple of the over-approximation's zones. Exact zones can
/// be fifty times as many, and a search without merging often does not reach any violation at all.
const MERGED_BUDGET_FACTOR: usize = 5;

/// A set of locations that the over-approximation has reached.
pub(super) struct Goal<'a> {
    pub(super) contains: &'a dyn Fn(&Automaton, LocationId) -> bool,
    pub(super) distances: Distances,
    /// A lower bound on the number of faults that it takes to reach the set.
    pub(super) faults: u32,
}

/// An execution that violates a property, if such an execution is easy to find along the distances. `faults` is a lower bound on its
/// faults, and `levels` are the levels of acceleration to try.
pub(super) fn refute(
    automaton: &mut Automaton,
    property: CheckId,
    distances: Distances,
    faults: u32,
    levels: &[Loops],
) -> Option<Witness> {
    let goal = Goal {
        contains: &|automaton, at| automaton.violated(at).contains(property),
        distances,
        faults,
    };
    levels
        .iter()
        .find_map(|loops| match goal.probe(automaton, *loops) {
            Answer::Found(witness, _) => Some(witness),
            Answer::Impossible | Answer::Undecided => None,
        })
}

impl Goal<'_> {
    /// Looks for an execution within a budget. The distances may cover only a part of the over-approximation.
    pub(super) fn probe(&self, automaton: &mut Automaton, loops: Loops) -> Answer<Witness> {
        let order = match loops {
            Loops::All => Order::Greedy,
            _ => Order::Cheapest {
                min: self.faults,
                max: self.faults,
            },
        };
        match self.attempt(automaton, Abstraction::new(loops), order, BUDGET, &mut None) {
            // The distances may be incomplete, so a failed search proves nothing.
            Answer::Impossible => Answer::Undecided,
            answer => answer,
        }
    }

    /// Looks for a witness with the fewest faults, and then for any witness with less and less acceleration. The distances must cover
    /// `reach`, the whole over-approximation.
    pub(super) fn decide(&self, automaton: &mut Automaton, reach: &mut Reach) -> Answer<Witness> {
        let cheapest = Order::Cheapest {
            min: self.faults,
            max: u32::MAX,
        };
        let greedy = [
            Loops::All,
            Loops::WithoutFaults,
            Loops::WithoutWaits,
            Loops::None,
        ]
        .map(|it| (it, Order::Greedy));
        let is_merged = automaton.options.merges_wakeups && automaton.is_reduced();
        for (loops, order) in [(Loops::WithoutFaults, cheapest)].into_iter().chain(greedy) {
            let mut spurious = None;
            let budget = if order != Order::Greedy {
                BUDGET
            } else if is_merged {
                BUDGET.max(MERGED_BUDGET_FACTOR * reach.zones)
            } else {
                usize::MAX
            };
            match self.attempt(
                automaton,
                Abstraction::new(loops),
                order,
                budget,
                &mut spurious,
            ) {
                Answer::Undecided => {}
                answer => return answer,
            }
            // Merged wake-ups are the usual cause, and the cheapest to remove.
            if loops == Loops::All && is_merged {
                return Answer::Undecided;
            }
            // A path may need one clock at two rates, or a part of a jump. Fixed rates can refute the property, but
            // not prove it.
            let can_jump = !automaton.program().adversary.clocks.jumps.is_empty();
            let choices = witness::clock_choices(automaton, spurious.as_slice());
            let tries_rates = (choices.len() > 1 || can_jump) && loops == Loops::All;
            // Fixed rates distinguish the clocks, so they cannot be used together with symmetry.
            if tries_rates && automaton.symmetry.is_some() {
                return if self.is_excluded_by_clocks(automaton, reach, &[Join::Hull]) {
                    Answer::Impossible
                } else {
                    Answer::Undecided
                };
            }
            for (_, clocks) in choices.iter().filter(|_| tries_rates) {
                let fixed = Abstraction::with_rates(loops, Rates::Fixed(clocks.rates.clone()));
                if let found @ Answer::Found(..) =
                    self.attempt(automaton, fixed, order, budget, &mut None)
                {
                    return found;
                }
            }
            if loops == Loops::All
                && self.is_excluded_by_clocks(automaton, reach, &[Join::Hull, Join::Union])
            {
                return Answer::Impossible;
            }
        }
        Answer::Undecided
    }

    /// Whether the goal turns out to be unreachable when time is measured on each drifting clock in turn. An execution takes only
    /// edges that are taken in the time of every clock, whatever the clock's name is there. The other edges are removed, and that is
    /// repeated until nothing changes, with each of the `joins`.
    fn is_excluded_by_clocks(
        &self,
        automaton: &mut Automaton,
        in_true_time: &mut Reach,
        joins: &[Join],
    ) -> bool {
        let clocks = rates::drifting(automaton.program());
        let reached = (0..automaton.locations()).filter(|it| in_true_time.has_reached(*it));
        let goals = Vec::from_iter(reached.filter(|it| (self.contains)(automaton, *it)));
        let mut edges = in_true_time.taken().into_set();
        let mut joins = joins.iter().peekable();
        while let Some(join) = joins.peek() {
            let distances = Distances::to(automaton, edges.iter().copied(), &goals);
            if !distances.is_finite(INITIAL) {
                return true;
            }
            // Exact zones are many, so they get only the edges towards the goal.
            let is_exact = **join == Join::Union;
            edges.retain(|it| !is_exact || distances.is_finite(automaton.edges[*it].to));
            let mut taken = BTreeSet::new();
            for clock in &clocks {
                let abstraction = Abstraction::with_rates(Loops::All, Rates::RelativeTo(*clock));
                let allows = |id, _: &Edge| edges.contains(&id);
                taken.append(
                    &mut Reach::complete(automaton, abstraction, **join, &allows).references,
                );
            }
            let before = edges.len();
            edges.retain(|edge| clocks.iter().all(|it| taken.contains(&(*edge, *it))));
            if !is_exact {
                // No execution takes the removed edges, so forgetting them may exclude the next goal too.
                in_true_time.keep_taken(&edges);
            }
            joins.next_if(|_| edges.len() == before);
        }
        false
    }

    /// Undoes the reductions of a path, and looks for its times.
    fn witness(&self, automaton: &mut Automaton, path: &[EdgeId], loops: Loops) -> Option<Witness> {
        if !automaton.is_reduced() {
            return concretise::finite(automaton, path, loops, self.contains)
                .or_else(|| Outline::of(automaton, path).witness(automaton, loops, self.contains));
        }
        let product = match automaton.symmetry {
            Some(_) => automaton.product.clone(),
            None => automaton.windows.applied_to(&automaton.product)?,
        };
        let mut full = Automaton::new(product, &Interchangeable::default());
        let witness = if automaton.symmetry.is_some() {
            full.options.merges_wakeups = automaton.options.merges_wakeups;
            full.windows.pause_length = automaton.windows.pause_length;
            let path = symmetry::lift(automaton, path, &mut full);
            debug_assert!(path.is_some(), "renaming commutes with every event");
            self.witness(&mut full, &path?, loops)
        } else {
            Outline::of(automaton, path).witness(&mut full, loops, self.contains)
        };
        automaton.inexact_ranks = automaton.inexact_ranks.or(full.inexact_ranks);
        witness
    }

    /// Tries the paths to the goal in the given order, within a budget of zones. If a path is spurious, its first edge is left in
    /// `spurious`.
    fn attempt(
        &self,
        automaton: &mut Automaton,
        abstraction: Abstraction,
        order: Order,
        budget: usize,
        spurious: &mut Option<EdgeId>,
    ) -> Answer<Witness> {
        let loops = abstraction.loops;
        let mut search = Guided::new(automaton, abstraction, &self.distances, order);
        let mut fewest = (order == Order::Greedy).then_some(self.faults);
        for failures in 0..MAX_SPURIOUS {
            let Some(arrival) = search.next(automaton, budget) else {
                return if failures == 0 && search.is_complete() {
                    Answer::Impossible
                } else {
                    Answer::Undecided
                };
            };
            let fewest = *fewest.get_or_insert(arrival.faults);
            if let Some(witness) = self.witness(automaton, &arrival.path, loops) {
                let is_cheapest = witness.faults <= fewest;
                return Answer::Found(witness, is_cheapest);
            }
            *spurious = arrival.path.first().copied();
        }
        Answer::Undecided
    }
}
