//! Turns paths and cycles of the automaton into executions with concrete times, which the interpreter replays.

use std::collections::BTreeSet;

use fencepost_language::program::clocks::Rate;
use fencepost_language::program::timing::Nanos;
use fencepost_semantics::exact_rates;
use fencepost_semantics::interpreter::timed::TimeEvent;
use fencepost_semantics::interpreter::{Event, ModelError, ProductState};

use super::automaton::{Automaton, INITIAL};
use super::busy_waits::BusyWait;
use super::edge::{EdgeId, LocationId, Repetition};
use super::repetition::SHOWN_ROUNDS;
use super::times::Constraints;
use super::unroll::Accelerated;
use super::{rounding, shrink};
use crate::Counterexample;
use crate::hints::{Clocks, Loops, Origin, Outline};

/// How many rounds of a cycle are unrolled to find one that can repeat.
const ROUNDS: usize = 4;

/// How many periods are tried for a cycle.
const MAX_PERIODS: usize = 16;

/// Shrinking a path costs less than inserting this many edges of busy loops.
const MANY_EDGES: u64 = 1_000;

impl Origin {
    fn new(automaton: &Automaton, path: &[EdgeId], clocks: &Clocks, loops: Loops) -> Origin {
        let events = path.iter().map(|it| automaton.edges[*it].event.clone());
        Origin {
            events: events.collect(),
            outline: Outline::of(automaton, path),
            loops,
            clocks: clocks.clone(),
        }
    }

    /// Its edges in an automaton without reductions; `None` if that cannot take the events.
    pub(super) fn path(&self, automaton: &mut Automaton) -> Option<Vec<EdgeId>> {
        let (mut at, mut path) = (INITIAL, Vec::new());
        for event in &self.events {
            let listed = [event, &event.without_choices()];
            let action = automaton
                .actions(at)
                .iter()
                .position(|it| listed.contains(&&it.event))?;
            let edge = automaton
                .take(at, action)
                .find(|it| automaton.edges[*it].event == *event)?;
            path.push(edge);
            at = automaton.edges[edge].to;
        }
        Some(path)
    }
}

/// A concrete execution.
pub(super) struct Witness {
    pub(super) choices: Vec<usize>,
    pub(super) faults: u32,
    loop_from: Option<usize>,
    /// Its first event, which may set the clocks.
    pub(super) first: Option<Event>,
    /// The number of its events that take no time.
    pub(super) events: u64,
    /// They replace the rates that the first edge chooses.
    pub(super) rates: Vec<Rate>,
    end: ProductState,
    pub(super) origin: Option<Origin>,
    pub(super) is_shrunk: bool,
    /// The model error that its last event raises.
    pub(super) error: Option<ModelError>,
}

impl From<Witness> for Counterexample {
    fn from(witness: Witness) -> Counterexample {
        Counterexample {
            choices: witness.choices,
            loop_from: witness.loop_from,
        }
    }
}

impl Witness {
    fn new(automaton: &Automaton, clocks: &Clocks) -> Witness {
        Witness {
            choices: Vec::new(),
            end: automaton.product.initial(),
            origin: None,
            is_shrunk: automaton.is_shrinking,
            faults: 0,
            loop_from: None,
            rates: clocks.rates.clone(),
            first: None,
            events: 0,
            error: None,
        }
    }

    /// Executes an event; `None` if it is not enabled.
    fn push(&mut self, automaton: &Automaton, event: &Event) -> Option<()> {
        let event = &exact_rates::with_rates(automaton.program(), event, &self.rates);
        self.events += u64::from(event.duration() == 0);
        self.first.get_or_insert_with(|| event.clone());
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

/// An execution that follows an accelerated path with these clocks.
pub(super) fn with_clocks(
    automaton: &mut Automaton,
    path: &[EdgeId],
    clocks: &Clocks,
    loops: Loops,
    is_goal: &dyn Fn(&Automaton, LocationId) -> bool,
) -> Option<Witness> {
    let accelerated = Accelerated {
        path,
        loops,
        anchors: &[],
        is_goal,
    };
    let (exact, _) = accelerated.unroll(automaton, clocks)?;
    let constraints = Constraints::of(automaton, &exact, clocks, Loops::None);
    let mut witness = Witness::new(automaton, clocks);
    witness.extend(automaton, &exact, &solve(automaton, &constraints)?)?;
    witness.origin = Some(Origin::new(automaton, path, clocks, loops));
    Some(witness)
}

fn solve(automaton: &Automaton, constraints: &Constraints) -> Option<Vec<Nanos>> {
    match automaton.is_shrinking {
        true => rounding::round_times(constraints),
        false => constraints.solve(),
    }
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
            let mut witness = with_clocks(automaton, stem, clocks, loops, is_goal)?;
            witness.loop_from = Some(witness.choices.len());
            witness.push(automaton, &TimeEvent::Delay(step).into())?;
            return Some(witness);
        }
        let accelerated = Accelerated {
            path: &[stem, &rounds].concat(),
            loops,
            anchors: &Vec::from_iter((0..ROUNDS).map(|it| stem.len() + it * cycle.len())),
            is_goal,
        };
        let (path, mut starts) = accelerated.unroll(automaton, clocks)?;
        starts.push(path.len());
        starts.windows(2).find_map(|round| {
            let (stem, cycle) = path[..round[1]].split_at(round[0]);
            accepts(automaton, cycle).then(|| {
                [step, 1]
                    .into_iter()
                    .find_map(|shortest| periodic(automaton, stem, cycle, clocks, shortest))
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
fn periodic(
    automaton: &mut Automaton,
    stem: &[EdgeId],
    cycle: &[EdgeId],
    clocks: &Clocks,
    shortest: Nanos,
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
            let times = solve(automaton, &constraints)?;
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
