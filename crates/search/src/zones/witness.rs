//! Turns paths and cycles of the automaton into executions with concrete times, which the interpreter replays.

use std::collections::BTreeSet;

use fencepost_language::program::timing::Nanos;
use fencepost_semantics::interpreter::timed::TimeEvent;
use fencepost_semantics::interpreter::{Event, ModelError, ProductState};

use super::acceleration::Loops;
use super::automaton::{Automaton, INITIAL};
use super::edge::{EdgeId, LocationId, Repetition};
use super::outline::Outline;
use super::repetition::SHOWN_ROUNDS;
use super::times::{Clocks, Constraints};
use super::unroll::Accelerated;
use crate::Counterexample;

/// How many rounds of a cycle are unrolled to find one that can repeat.
const ROUNDS: usize = 4;

/// How many periods are tried for a cycle.
const MAX_PERIODS: usize = 16;

/// The accelerated path from which an execution was made.
#[derive(Debug)]
pub(super) struct Origin {
    pub(super) events: Vec<Event>,
    pub(super) outline: Outline,
    pub(super) loops: Loops,
    pub(super) clocks: Clocks,
}

/// A concrete execution.
pub(super) struct Witness {
    pub(super) choices: Vec<usize>,
    pub(super) faults: u32,
    end: ProductState,
    pub(super) origin: Option<Origin>,
    /// The model error that its last event raises.
    pub(super) error: Option<ModelError>,
}

impl From<Witness> for Counterexample {
    fn from(witness: Witness) -> Counterexample {
        Counterexample {
            choices: witness.choices,
            loop_from: None,
        }
    }
}

impl Witness {
    fn new(automaton: &Automaton) -> Witness {
        Witness {
            choices: Vec::new(),
            end: automaton.product.initial(),
            origin: None,
            faults: 0,
            error: None,
        }
    }

    /// Executes an event; `None` if it is not enabled.
    fn push(&mut self, automaton: &Automaton, event: &Event) -> Option<()> {
        self.choices
            .push(automaton.product.choice(&self.end, event)?);
        match automaton.product.told(&self.end, event) {
            Ok(next) => (self.end, self.faults) = (next.node, self.faults + next.faults),
            Err(error) => (self.error, self.end.is_mistake) = (Some(error), true),
        }
        Some(())
    }

    /// Executes the first and the last rounds, and one event for all others.
    fn repeat(&mut self, automaton: &Automaton, repetition: &Repetition) -> Option<()> {
        let Repetition { round, times, .. } = repetition;
        (0..SHOWN_ROUNDS).try_for_each(|_| self.extend(automaton, round, times))?;
        let others = repetition.length() - 2 * SHOWN_ROUNDS * repetition.period();
        self.push(automaton, &TimeEvent::Repeat(others).into())?;
        (0..SHOWN_ROUNDS).try_for_each(|_| self.extend(automaton, round, times))
    }

    /// Executes edges. `times` has the current time, then that of each edge.
    fn extend(&mut self, automaton: &Automaton, path: &[EdgeId], times: &[Nanos]) -> Option<()> {
        let mut now = times[0];
        for (number, edge) in (1..).zip(path) {
            crate::cancel::checkpoint();
            if let Some(repetition) = automaton.repetitions.get(edge) {
                let start = times[number] - repetition.length();
                if start > now {
                    self.push(automaton, &TimeEvent::Delay(start - now).into())?;
                }
                self.repeat(automaton, repetition)?;
                now = times[number];
                continue;
            }
            let edge = &automaton.edges[*edge];
            let is_ghost = edge
                .guard
                .is_some_and(|it| automaton.timers(edge.from)[it].site.is_ghost());
            if times[number] > now && (!is_ghost || number == path.len()) {
                self.push(automaton, &TimeEvent::Delay(times[number] - now).into())?;
                now = times[number];
            }
            if !is_ghost {
                self.push(automaton, &edge.event)?;
            }
        }
        Some(())
    }
}

/// The path once for each way in which its first edge can set the clocks.
pub(super) fn clock_choices(
    automaton: &mut Automaton,
    path: &[EdgeId],
) -> Vec<(Vec<EdgeId>, Clocks)> {
    let initial = automaton.product.initial();
    let mut choices = vec![(path.to_vec(), initial.state.rates(automaton.program()))];
    if let (false, Some((first, rest))) = (initial.state.has_begun, path.split_first()) {
        let edges = automaton
            .edges_of(INITIAL, 0)
            .filter(|it| automaton.edges[*it].to == automaton.edges[*first].to);
        let each = edges.map(|edge| {
            let begun = automaton
                .product
                .step(&initial, &automaton.edges[edge].event);
            (
                [&[edge], rest].concat(),
                begun
                    .as_ref()
                    .unwrap_or(&initial)
                    .state
                    .rates(automaton.program()),
            )
        });
        choices = each.collect();
    }
    let has_jump = path.iter().any(|it| {
        automaton
            .timers(automaton.edges[*it].from)
            .iter()
            .any(|it| it.ahead > 0)
    });
    let each = choices.into_iter().flat_map(|(path, rates)| {
        let ways = [false].into_iter().chain(has_jump.then_some(true));
        ways.map(move |jumps_expire| {
            (
                path.clone(),
                Clocks {
                    rates: rates.clone(),
                    jumps_expire,
                },
            )
        })
    });
    each.collect()
}

/// An execution that follows an accelerated path to a goal.
pub(super) fn finite(
    automaton: &mut Automaton,
    path: &[EdgeId],
    loops: Loops,
    is_goal: &dyn Fn(&Automaton, LocationId) -> bool,
) -> Option<Witness> {
    clock_choices(automaton, path)
        .into_iter()
        .find_map(|(path, clocks)| {
            let events = path.iter().map(|it| automaton.edges[*it].event.clone());
            let origin = Some(Origin {
                events: events.collect(),
                outline: Outline::of(automaton, &path),
                loops,
                clocks: clocks.clone(),
            });
            let (path, _) = Accelerated {
                path: &path,
                loops,
                anchors: &[],
                is_goal,
            }
            .unroll(automaton, &clocks)?;
            let times = Constraints::of(automaton, &path, &clocks, Loops::None).solve()?;
            let mut witness = Witness::new(automaton);
            witness.extend(automaton, &path, &times)?;
            Some(Witness { origin, ..witness })
        })
}

/// An execution that follows `stem` and then repeats `cycle` for ever, with the same delays in every round. The
/// cycle ends every timer that runs at its start. `accepts` judges it again after unrolling.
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
    if cycle.is_empty() {
        let mut witness = finite(automaton, stem, loops, is_goal)?;
        let loop_from = Some(witness.choices.len());
        witness.push(automaton, &TimeEvent::Delay(step).into())?;
        return Some(Counterexample {
            choices: witness.choices,
            loop_from,
        });
    }
    let anchors: Vec<usize> = (0..ROUNDS)
        .map(|it| stem.len() + it * cycle.len())
        .collect();
    clock_choices(automaton, &[stem, &cycle.repeat(ROUNDS)].concat())
        .into_iter()
        .find_map(|(path, clocks)| {
            let (path, mut starts) = Accelerated {
                path: &path,
                loops,
                anchors: &anchors,
                is_goal,
            }
            .unroll(automaton, &clocks)?;
            starts.push(path.len());
            starts.windows(2).find_map(|round| {
                let (stem, cycle) = path[..round[1]].split_at(round[0]);
                accepts(automaton, cycle).then(|| {
                    [step, 1]
                        .into_iter()
                        .find_map(|shortest| periodic(automaton, stem, cycle, &clocks, shortest))
                })?
            })
        })
}

/// Looks for times at which an exact cycle repeats with a fixed period of at least `shortest`.
fn periodic(
    automaton: &mut Automaton,
    stem: &[EdgeId],
    cycle: &[EdgeId],
    clocks: &Clocks,
    shortest: Nanos,
) -> Option<Counterexample> {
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
        .collect();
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
            let times = constraints.solve()?;
            let mut witness = Witness::new(automaton);
            witness.extend(automaton, stem, &times)?;
            for start in (stem.len()..path.len()).step_by(length) {
                let (entry, loop_from) = (witness.end.clone(), Some(witness.choices.len()));
                witness.extend(automaton, cycle, &times[start..])?;
                if witness.end == entry && times[start + length] > times[start] {
                    return Some(Counterexample {
                        choices: witness.choices,
                        loop_from,
                    });
                }
            }
            None
        })
}
