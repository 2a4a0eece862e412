//! Turns paths of the automaton into executions with concrete times, which the interpreter replays.
//!
//! The search of a timed model works on a *timed automaton*, whose *locations* are states without the ages of their timers, and
//! whose *edges* are events. A path of edges therefore says what happens, but not when. A *witness* is the path with a concrete time
//! for each event and a concrete rate for each clock.
//!
//! - A *busy loop* is a loop, such as polling, that a thread can run without changing the location. A *round* is one iteration.
//! - An *accelerated* path leaves out the rounds of busy loops. *Unrolling* puts them back, and gives an *exact* path.
//! - A *ghost* timer exists only for the code that checks the properties. Its expiry is not an event of the execution.

use fencepost_language::program::clocks::Rate;
use fencepost_language::program::timing::Nanos;
use fencepost_semantics::choice::Choice;
use fencepost_semantics::exact_rates;
use fencepost_semantics::interpreter::{Event, ModelError, ProductState, TimeEvent};

use super::automaton::{Automaton, INITIAL};
use super::edge::{EdgeId, LocationId, Repetition};
use super::repetition::SHOWN_ROUNDS;
use super::rounding;
use super::times::Constraints;
use super::unroll::Accelerated;
use crate::Counterexample;
use crate::hints::{Clocks, Loops, Origin, Outline};

impl Origin {
    pub(super) fn new(
        automaton: &Automaton,
        path: &[EdgeId],
        clocks: &Clocks,
        loops: Loops,
    ) -> Origin {
        let events = path.iter().map(|it| automaton.edges[*it].event.clone());
        Origin {
            events: events.collect(),
            outline: Outline::of(automaton, path),
            loops,
            clocks: clocks.clone(),
        }
    }

    /// The edges that the events take in an automaton without reductions, or `None` if the automaton cannot take the events.
    pub(super) fn path(&self, automaton: &mut Automaton) -> Option<Vec<EdgeId>> {
        let (mut at, mut path) = (INITIAL, Vec::new());
        for event in &self.events {
            let edge = edge_of(automaton, at, event)?;
            path.push(edge);
            at = automaton.edges[edge].to;
        }
        Some(path)
    }
}

/// The edge of an event in an automaton without reductions.
pub(super) fn edge_of(automaton: &mut Automaton, at: LocationId, event: &Event) -> Option<EdgeId> {
    let listed = [event, &event.without_choices()];
    let action = automaton
        .actions(at)
        .iter()
        .position(|action| listed.contains(&&action.event))?;
    automaton
        .take(at, action)
        .find(|edge| automaton.edges[*edge].event == *event)
}

/// Chooses the times of an exact path.
pub(super) type Solve = fn(&Automaton, &[EdgeId], &Constraints) -> Option<Vec<Nanos>>;

/// A concrete execution.
pub(super) struct Witness {
    pub(super) choices: Vec<Choice>,
    pub(super) faults: u32,
    pub(super) loop_from: Option<usize>,
    /// The first event of the execution, which may set the clocks.
    pub(super) first: Option<Event>,
    /// The number of events in the execution that take no time.
    pub(super) events: u64,
    /// The rates of the clocks, which replace the rates that the first edge chooses.
    pub(super) rates: Vec<Rate>,
    pub(super) end: ProductState,
    pub(super) origin: Option<Origin>,
    pub(super) is_shrunk: bool,
    /// The model error that the last event raises.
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
    pub(super) fn new(automaton: &Automaton, clocks: &Clocks) -> Witness {
        Witness {
            choices: Vec::new(),
            end: automaton.product.initial(),
            origin: None,
            is_shrunk: automaton.options.is_shrinking,
            faults: 0,
            loop_from: None,
            rates: clocks.rates.clone(),
            first: None,
            events: 0,
            error: None,
        }
    }

    /// Executes an event; `None` if it is not enabled.
    pub(super) fn push(&mut self, automaton: &Automaton, event: &Event) -> Option<()> {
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

    /// Makes the execution infinite by ending it with a loop in which only time passes, `step` at a time.
    pub(super) fn waiting_for_ever(
        mut self,
        automaton: &Automaton,
        step: Nanos,
    ) -> Option<Witness> {
        self.loop_from = Some(self.choices.len());
        self.push(automaton, &Event::Time(TimeEvent::Delay(step)))?;
        Some(self)
    }

    /// Executes the first and the last `SHOWN_ROUNDS` rounds of a repetition, with a single event that stands for all rounds between
    /// them.
    fn repeat(&mut self, automaton: &Automaton, repetition: &Repetition) -> Option<()> {
        let Repetition { round, times, .. } = repetition;
        (0..SHOWN_ROUNDS).try_for_each(|_| self.extend(automaton, round, times))?;
        let others = repetition.length() - 2 * SHOWN_ROUNDS * repetition.period();
        self.push(automaton, &Event::Time(TimeEvent::Repeat(others)))?;
        (0..SHOWN_ROUNDS).try_for_each(|_| self.extend(automaton, round, times))
    }

    /// Executes edges, with a delay before each edge that needs it. `times[0]` is the current time, and `times[n]` is the time of the
    /// `n`th edge, counted from 1. For a repetition, that is the time at which the repetition ends.
    pub(super) fn extend(
        &mut self,
        automaton: &Automaton,
        path: &[EdgeId],
        times: &[Nanos],
    ) -> Option<()> {
        let mut now = times[0];
        for (number, edge) in (1..).zip(path) {
            crate::cancel::checkpoint();
            if let Some(repetition) = automaton.repetitions.get(edge) {
                let start = times[number] - repetition.length();
                if start > now {
                    self.push(automaton, &Event::Time(TimeEvent::Delay(start - now)))?;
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
                self.push(
                    automaton,
                    &Event::Time(TimeEvent::Delay(times[number] - now)),
                )?;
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
        // If a clock jumps forwards, the timers that it overtakes may also be required to expire at the instant of the jump.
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

/// An execution that follows an accelerated path with these clocks.
pub(super) fn with_clocks(
    automaton: &mut Automaton,
    path: &[EdgeId],
    clocks: &Clocks,
    loops: Loops,
    is_goal: &dyn Fn(&Automaton, LocationId) -> bool,
) -> Option<Witness> {
    with_times(automaton, path, clocks, loops, is_goal, solve)
}

/// Builds an execution like [`with_clocks`], but at the times that `solve` chooses.
pub(super) fn with_times(
    automaton: &mut Automaton,
    path: &[EdgeId],
    clocks: &Clocks,
    loops: Loops,
    is_goal: &dyn Fn(&Automaton, LocationId) -> bool,
    solve: Solve,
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
    witness.extend(automaton, &exact, &solve(automaton, &exact, &constraints)?)?;
    witness.origin = Some(Origin::new(automaton, path, clocks, loops));
    Some(witness)
}

pub(super) fn solve(
    automaton: &Automaton,
    _: &[EdgeId],
    constraints: &Constraints,
) -> Option<Vec<Nanos>> {
    if automaton.options.is_shrinking {
        rounding::round_times(constraints)
    } else {
        constraints.solve()
    }
}
