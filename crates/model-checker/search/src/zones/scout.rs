//! Looks ahead for violations while the over-approximation is still busy with the executions that have fewer faults.
//!
//! It follows all faults at once, but delivers each message before anything else happens, which leaves about as many
//! locations as an instant network has. It only finds counterexamples.

use std::collections::{BTreeMap, BTreeSet};

use fencepost_semantics::property::CheckId;

use super::abstraction::Abstraction;
use super::automaton::Automaton;
use super::edge::LocationId;
use super::guided::Distances;
use super::reach::{Join, Reach};
use super::safety;
use super::witness::Witness;
use crate::hints::Loops;

pub(super) struct Scout {
    reach: Reach,
    suspects: BTreeMap<CheckId, BTreeSet<LocationId>>,
}

impl Scout {
    pub(super) fn new(automaton: &mut Automaton) -> Scout {
        let mut reach = Reach::from_initial(automaton, Abstraction::new(Loops::All), Join::Hull);
        reach.abstraction.delivers_first = true;
        Scout {
            reach,
            suspects: BTreeMap::new(),
        }
    }

    /// Explores this many more locations, or explores them again.
    pub(super) fn advance(&mut self, automaton: &mut Automaton, steps: usize) {
        for _ in (0..steps).take_while(|_| !crate::cancel::is_pending()) {
            let Some(at) = self.reach.next(automaton, &|_, _| true) else {
                return;
            };
            for property in automaton.violated(at).iter() {
                self.suspects.entry(property).or_default().insert(at);
            }
        }
    }

    /// An execution that violates a property, among what has been explored.
    pub(super) fn refute(&self, automaton: &mut Automaton, property: CheckId) -> Option<Witness> {
        let suspects = Vec::from_iter(self.suspects.get(&property)?.iter().copied());
        let distances = Distances::to(automaton, self.reach.taken(), &suspects);
        safety::refute(automaton, property, distances, 0, &[Loops::All])
    }
}
