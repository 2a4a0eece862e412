//! Fills a long wait with one edge that repeats a round of the busy loops, so that a counterexample does not grow with it.
//!
//! A counterexample can repeat a *round*: events that lead back to the same state, except that all timers but the
//! step deadlines have run on. Only those timers can keep the round from happening again, so it can repeat until the
//! first of them ends. The oracle checks that such a round precedes each repetition, and judges the history without
//! the repeats.
//!
//! A *busy loop* is a cycle that one thread can run alone, such as polling. A *step deadline* is the timer within which a thread
//! must take its next step. An *accelerated* path ignores these deadlines in busy loops, and so has waits without any rounds. A
//! *zone* is a set of possible ages of the timers. The *oracle* is the independent check that replays every counterexample.

use std::borrow::Cow;
use std::collections::VecDeque;

use fencepost_language::program::timing::Nanos;
use fencepost_semantics::interpreter::timed::{Permutation, Site};
use fencepost_semantics::interpreter::{Event, TimeEvent};

use super::abstraction::Abstraction;
use super::automaton::Automaton;
use super::dbm::{Window, Zone};
use super::edge::{EdgeId, Effect, LocationId, Repetition};
use super::label::Label;
use super::paths::{Paths, Visited};
use super::rates::Rates;
use super::times::Constraints;
use crate::hints::{Clocks, Loops};

/// A wait that takes fewer edges than this is listed edge by edge, without a repetition.
const MIN_EDGES: Nanos = 4_000;

/// The threshold that replaces `MIN_EDGES` while a counterexample is being shrunk.
const MIN_SHRUNK_EDGES: Nanos = 32;

/// This many rounds are listed at each end of a repetition.
pub(super) const SHOWN_ROUNDS: Nanos = 3;

/// The search for a round gives up after this many zones.
const MAX_ZONES: usize = 20_000;

/// The repetitions to insert into an accelerated path, each with its position. With `aligns`, they leave the threads
/// time to get in step with each other.
pub(super) fn for_long_waits(
    automaton: &mut Automaton,
    path: &[EdgeId],
    times: &[Nanos],
    clocks: &Clocks,
    aligns: bool,
) -> Vec<(usize, EdgeId)> {
    let step = automaton.program().timing.as_ref().map_or(1, |it| it.step);
    let min_edges = if automaton.options.is_shrinking {
        MIN_SHRUNK_EDGES
    } else {
        MIN_EDGES
    };
    let for_wait = |position: usize| {
        let wait = times[position + 1] - times[position];
        let at = automaton.edges[path[position]].from;
        (wait / step >= min_edges).then_some(())?;
        let (round, times) = find_round(automaton, at, clocks)?;
        let period = times[round.len()];
        let count = wait / period - 2 - if aligns { period / step } else { 0 };
        let edges = count.saturating_mul(round.len().try_into().ok()?);
        (count > 2 * SHOWN_ROUNDS && edges >= min_edges).then(|| {
            let repetition = Repetition {
                round,
                times,
                count,
            };
            (position, add_edge(automaton, at, repetition))
        })
    };
    (0..path.len()).filter_map(for_wait).collect()
}

fn add_edge(automaton: &mut Automaton, at: LocationId, repetition: Repetition) -> EdgeId {
    let timers = (1..).zip(automaton.timers(at));
    let edges = repetition.round.iter().map(|it| &automaton.edges[*it]);
    let effect = Effect {
        wakes: None,
        then: None,
        code: 0,
        event: Event::Time(TimeEvent::Repeat(repetition.length())),
        guard: None,
        faults: 0,
        marks: edges.fold(0, |all, it| all | it.marks),
        permutation: Permutation::default(),
        origins: timers
            .map(|(number, it)| if it.site.is_step() { 0 } else { number })
            .collect(),
    };
    let edge = automaton.add_edge(at, at, effect);
    automaton.repetitions.insert(edge, repetition);
    edge
}

/// The zone after a repetition; `None` if a timer would end during it.
pub(super) fn end(
    automaton: &Automaton,
    abstraction: &Abstraction,
    at: LocationId,
    zone: &Zone,
    length: Nanos,
) -> Option<Zone> {
    let (mut zone, windows) = (zone.clone(), abstraction.windows(automaton, at));
    zone.shift(length);
    let mut running = (0..windows.len()).filter(|it| !automaton.timers(at)[*it].site.is_step());
    let end = running.try_fold(Cow::Owned(zone), |zone, it| {
        Zone::below(zone, it, windows[it].max?)
    });
    end.map(Cow::into_owned)
}

/// Returns the part of a zone in which no step deadline is older than `ago`.
pub(super) fn with_new_steps(
    automaton: &Automaton,
    at: LocationId,
    zone: Zone,
    ago: Nanos,
) -> Option<Zone> {
    let part =
        steps(automaton, at).try_fold(Cow::Owned(zone), |zone, it| Zone::at_most(zone, it, ago));
    part.map(Cow::into_owned)
}

fn steps(automaton: &Automaton, at: LocationId) -> impl Iterator<Item = usize> {
    let timers = automaton.timers(at);
    (0..timers.len()).filter(|it| timers[*it].site.is_step())
}

/// A round with few edges, and its times.
fn find_round(
    automaton: &mut Automaton,
    start: LocationId,
    clocks: &Clocks,
) -> Option<(Vec<EdgeId>, Vec<Nanos>)> {
    let mut labels = Vec::new();
    for timer in 0..automaton.timers(start).len() {
        if let Site::Step(thread) = automaton.timers(start)[timer].site {
            let edges = automaton.busy_loop(start, thread, Loops::WithoutFaults)?;
            labels.extend(edges.into_iter().map(|it| Label::of(automaton, it)));
        }
    }
    let exact = Abstraction::with_rates(Loops::None, Rates::Fixed(clocks.rates.clone()));
    // The extra clock is the time since the start.
    let mut paths = Paths::default();
    let mut waiting =
        VecDeque::from([(paths.add(None), start, exact.starting(automaton, start, 1))]);
    let mut visited = Visited::default();
    while paths.len() < MAX_ZONES {
        let (node, at, zone) = waiting.pop_front()?;
        if at == start
            && let Some(end) = with_new_steps(automaton, at, zone.clone(), 0)
            && let period @ 1.. = end.latest(end.clocks() - 1)
        {
            let round = paths.to(node);
            let mut constraints = Constraints::of(automaton, &round, clocks, Loops::None);
            constraints.at_least(0, round.len(), period);
            for timer in steps(automaton, at) {
                constraints.at_least(round.len(), constraints.starts[timer], 0);
            }
            return constraints.solve().map(|times| (round, times));
        }
        for (edge, zone) in exact.successors(automaton, at, &zone, &|_, it| it.faults == 0) {
            let to = automaton.edges[edge].to;
            let mut windows = exact.windows(automaton, to).to_vec();
            windows.push(Window::until(Nanos::MAX / 8));
            if labels.contains(&Label::of(automaton, edge)) && visited.insert(to, &zone, &windows) {
                waiting.push_back((paths.add(Some((node, edge))), to, zone));
            }
        }
    }
    None
}
