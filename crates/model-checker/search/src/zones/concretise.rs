//! Finds a small concrete execution for a path or a lasso of the automaton.
//!
//! A path of the automaton has no times, so this module chooses the time of each step and the rates of the clocks. The result is a
//! *witness*. A *lasso* is a counterexample to liveness: a path, the *stem*, followed by a cycle that repeats forever. A *busy
//! loop* is a cycle that one thread can run alone, such as polling, and a *round* is one pass through that cycle. An *accelerated*
//! path leaves those rounds out: it *lifts* (ignores) the deadline for the thread's next step instead. To *unroll* a path is to
//! insert the rounds again, and to *shrink* it is to remove the faults and steps that it does not need.

use std::collections::BTreeSet;

use fencepost_document::collections::IntoTree;
use fencepost_language::program::timing::Nanos;

use super::automaton::{Automaton, INITIAL};
use super::busy_waits::BusyWait;
use super::edge::{EdgeId, LocationId};
use super::shrink;
use super::times::Constraints;
use super::unroll::Accelerated;
use super::witness::{Solve, Witness, clock_choices, solve, with_clocks};
use crate::Counterexample;
use crate::hints::{Clocks, Loops, Origin};

/// How many rounds of a cycle are unrolled to find one that can repeat.
const ROUNDS: usize = 4;

/// How many periods are tried for a cycle.
const MAX_PERIODS: usize = 16;

/// Shrinking a path costs less than inserting this many edges of busy loops.
const MANY_EDGES: u64 = 1_000;

/// An execution that follows an accelerated path to a goal. A path with long busy waits is shrunk first.
pub(super) fn finite(
    automaton: &mut Automaton,
    path: &[EdgeId],
    loops: Loops,
    is_goal: &dyn Fn(&Automaton, LocationId) -> bool,
) -> Option<Witness> {
    let mut may_shrink = true;
    let mut choices = clock_choices(automaton, path).into_iter();
    choices.find_map(|(path, clocks)| {
        let times = Constraints::of(automaton, &path, &clocks, loops).solve_with(1)?;
        let waits = BusyWait::all(automaton, &path, loops);
        let edges: u64 = waits.iter().map(|it| it.cost(&times).1).sum();
        if edges >= MANY_EDGES && std::mem::take(&mut may_shrink) {
            let origin = Origin::new(automaton, &path, &clocks, loops);
            if let Some(shrunk) = shrink::finite(&automaton.product, &origin, is_goal) {
                return Some(shrunk);
            }
        }
        with_clocks(automaton, &path, &clocks, loops, is_goal)
    })
}

/// An execution that follows `stem`, or a shrunk one, and then repeats `cycle` for ever, with the same delays in every
/// round. The cycle ends every timer that runs at its start. `accepts` judges it again after unrolling.
pub(super) fn lasso(
    automaton: &mut Automaton,
    stem: &[EdgeId],
    cycle: &[EdgeId],
    loops: Loops,
    accepts: &dyn Fn(&Automaton, &[EdgeId]) -> bool,
) -> Option<Counterexample> {
    let entry = stem.last().map_or(INITIAL, |it| automaton.edges[*it].to);
    let is_goal = &|_: &Automaton, at| at == entry;
    let step = automaton.program().timing.as_ref()?.step;
    let rounds = cycle.repeat(ROUNDS);
    let build = |automaton: &mut Automaton, stem: &[EdgeId], clocks: &Clocks| {
        if cycle.is_empty() {
            return with_clocks(automaton, stem, clocks, loops, is_goal)?
                .waiting_for_ever(automaton, step);
        }
        let accelerated = Accelerated {
            path: &[stem, &rounds].concat(),
            loops,
            anchors: &Vec::from_iter((0..ROUNDS).map(|it| stem.len() + it * cycle.len())),
            is_goal,
        };
        let (path, mut starts) = accelerated.unroll(automaton, clocks)?;
        starts.push(path.len());
        starts.array_windows().find_map(|&[start, end]| {
            let (stem, cycle) = path[..end].split_at(start);
            accepts(automaton, cycle).then(|| {
                [step, 1]
                    .into_iter()
                    .find_map(|shortest| periodic(automaton, stem, cycle, clocks, shortest, solve))
            })?
        })
    };
    let mut choices = clock_choices(automaton, &[stem, &rounds].concat()).into_iter();
    choices.find_map(|(path, clocks)| {
        let stem = &path[..stem.len()];
        let found = build(automaton, stem, &clocks)?;
        let shrunk = shrink::smallest(automaton, stem, &clocks, loops, is_goal, &build);
        // The caller may know that the stem has the fewest faults.
        let shrunk = shrunk.filter(|it| it.faults <= found.faults);
        Some(shrink::better(&automaton.product, found, shrunk).into())
    })
}

/// Looks for times at which an exact cycle repeats with a fixed period of at least `shortest`.
pub(super) fn periodic(
    automaton: &mut Automaton,
    stem: &[EdgeId],
    cycle: &[EdgeId],
    clocks: &Clocks,
    shortest: Nanos,
    solve: Solve,
) -> Option<Witness> {
    let (path, length) = ([stem, &cycle.repeat(3)].concat(), cycle.len());
    let repeated = stem.len() + 1..=path.len() - length;
    let mut constraints = Constraints::of(automaton, &path, clocks, Loops::None);
    repeated
        .clone()
        .for_each(|it| constraints.at_least(it, it + length, shortest));
    // The distances in the earliest solution are the candidates for the period.
    let times = constraints.solve()?;
    let periods: BTreeSet<Nanos> = repeated
        .clone()
        .map(|it| times[it + length] - times[it])
        .into_set();
    let (longest, shortest) = (periods.iter().rev(), periods.iter());
    shortest
        .take(MAX_PERIODS)
        .chain(longest.take(periods.len().saturating_sub(MAX_PERIODS).min(MAX_PERIODS)))
        .find_map(|period| {
            let mut constraints = constraints.clone();
            for it in repeated.clone() {
                constraints.at_least(it, it + length, *period);
                constraints.at_least(it + length, it, -period);
            }
            let times = solve(automaton, &path, &constraints)?;
            let mut witness = Witness::new(automaton, clocks);
            witness.extend(automaton, stem, &times)?;
            for start in (stem.len()..path.len()).step_by(length) {
                let (entry, loop_from) = (witness.end.clone(), Some(witness.choices.len()));
                witness.extend(automaton, cycle, &times[start..])?;
                if witness.end == entry && times[start + length] > times[start] {
                    return Some(Witness {
                        loop_from,
                        ..witness
                    });
                }
            }
            None
        })
}
