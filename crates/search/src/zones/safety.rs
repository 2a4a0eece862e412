//! Decides whether a set of locations is reachable, with more precision each time a path turns out to be spurious.

use super::Answer;
use super::automaton::{Automaton, LocationId};
use super::loops::Loops;
use super::reach::{Reach, Strategy};
use super::successor::Abstraction;
use super::witness::{self, Witness};

/// How many spurious paths end an attempt.
const MAX_SPURIOUS: usize = 8;

/// Paths with more faults than this are looked for with the loops of faults accelerated, so not cheapest first.
const MAX_FAULTS: u32 = 24;

/// An execution that reaches a goal, and whether it has the fewest faults.
pub(super) fn decide(
    automaton: &mut Automaton,
    is_goal: &dyn Fn(&Automaton, LocationId) -> bool,
) -> Answer<(Witness, bool)> {
    let mut spurious = Vec::new();
    let attempts = [
        (Loops::WithoutFaults, MAX_FAULTS),
        (Loops::All, u32::MAX),
        (Loops::WithoutWaits, u32::MAX),
        (Loops::None, u32::MAX),
    ];
    for (loops, max_faults) in attempts {
        if loops == Loops::All && !spurious.is_empty() {
            continue;
        }
        match attempt(
            automaton,
            Abstraction::new(loops),
            max_faults,
            is_goal,
            &mut spurious,
        ) {
            Answer::Undecided => {}
            answer => return answer,
        }
        // A path may need one clock at two rates. Fixed rates can refute the property, but not prove it.
        let choices = witness::clock_choices(automaton, &spurious[..spurious.len().min(1)]);
        for (_, clocks) in choices
            .iter()
            .filter(|_| choices.len() > 1 && loops == Loops::WithoutFaults)
        {
            let fixed = Abstraction {
                loops,
                rates: Some(clocks.rates.clone()),
            };
            if let Answer::Found((witness, _)) =
                attempt(automaton, fixed, max_faults, is_goal, &mut Vec::new())
            {
                return Answer::Found((witness, false));
            }
        }
    }
    Answer::Undecided
}

/// Leaves the last spurious path in `spurious`.
fn attempt(
    automaton: &mut Automaton,
    abstraction: Abstraction,
    max_faults: u32,
    is_goal: &dyn Fn(&Automaton, LocationId) -> bool,
    spurious: &mut Vec<usize>,
) -> Answer<(Witness, bool)> {
    let loops = abstraction.loops;
    let mut reach = Reach::new(automaton, abstraction, Strategy::Cheapest);
    let (mut failures, mut fewest) = (0, None);
    while let Some(visit) = reach.next(automaton, &|_| true) {
        // A spurious path may have subsumed a real one of the same cost.
        let is_costlier = fewest.is_some_and(|it| it < reach.faults);
        if failures == MAX_SPURIOUS || reach.faults > max_faults {
            return Answer::Undecided;
        }
        if is_goal(automaton, visit.location) {
            let path = reach.paths.to(visit.node);
            if let Some(witness) = witness::finite(automaton, &path, loops, is_goal) {
                return Answer::Found((witness, loops != Loops::All && !is_costlier));
            }
            fewest.get_or_insert(reach.faults);
            (failures, *spurious) = (failures + 1, path);
        }
    }
    if failures == 0 {
        Answer::Impossible
    } else {
        Answer::Undecided
    }
}
