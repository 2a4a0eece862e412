//! Builds an execution from an outline.
//!
//! A search orders expiries, wake-ups and `when` rules arbitrarily where they do not matter, and an arbitrary order often
//! needs rates that are not listed. Here they go wherever their timing fits.
//!
//! An *outline* lists the events of a path without the *movable* events, which are the expiries, wake-ups and rules named above. A
//! *witness* is a concrete execution with times. A *location* is a state of the model without the ages of its timers, and an *edge*
//! is a step from one location to the next. A *zone* is a set of possible ages of the timers. A *busy loop* is a cycle that one
//! thread can run alone, such as polling, and a *round* is one pass through that cycle.

use std::cmp::Reverse;

use fencepost_document::collections::IntoTree;

use super::abstraction::Abstraction;
use super::automaton::{Automaton, INITIAL};
use super::concretise;
use super::dbm::Zone;
use super::edge::{EdgeId, Effect, LocationId};
use super::outline::{is_automatic, is_movable};
use super::paths::{Paths, Visited};
use super::rates::Rates;
use super::witness::{self, Witness};
use crate::hints::{Entry, Loops, Outline};

/// The zones that one search may use for each event of an outline.
const ZONES_PER_EVENT: usize = 100;

impl Outline {
    /// Finds an execution that reaches a goal in an automaton without reductions. The first attempt requires each event to run the
    /// same code as in the outline, which leaves the search few choices. The second attempt drops that requirement, because a test
    /// of a timer may need the other result.
    pub(super) fn witness(
        &self,
        automaton: &mut Automaton,
        loops: Loops,
        is_goal: &dyn Fn(&Automaton, LocationId) -> bool,
    ) -> Option<Witness> {
        self.at_some_rates(automaton, loops, is_goal).or_else(|| {
            let mut events = Outline(self.0.clone());
            events.0.iter_mut().for_each(|it| it.code = None);
            events.at_some_rates(automaton, loops, is_goal)
        })
    }

    fn at_some_rates(
        &self,
        automaton: &mut Automaton,
        loops: Loops,
        is_goal: &dyn Fn(&Automaton, LocationId) -> bool,
    ) -> Option<Witness> {
        let is_end = &|automaton: &Automaton, at, _| is_goal(automaton, at);
        let path = self.complete(automaton, &Abstraction::new(loops), is_end)?;
        concretise::finite(automaton, &path, loops, is_goal).or_else(|| {
            let mut choices = witness::clock_choices(automaton, &path[..path.len().min(1)]);
            choices.dedup_by(|a, b| a.1.rates == b.1.rates);
            choices.into_iter().find_map(|(_, clocks)| {
                let fixed = Abstraction::with_rates(loops, Rates::Fixed(clocks.rates));
                let other = self.complete(automaton, &fixed, is_end);
                concretise::finite(automaton, &other.filter(|it| *it != path)?, loops, is_goal)
            })
        })
    }

    /// A path with all the events, in an automaton without reductions.
    pub(super) fn path(&self, automaton: &mut Automaton, loops: Loops) -> Option<Vec<EdgeId>> {
        let is_end = &|_: &Automaton, _, events| events == self.0.len();
        self.complete(automaton, &Abstraction::new(loops), is_end)
    }

    /// A path to a goal, depth first. `is_end` also gets the number of events taken. Acceleration lets a thread in a busy
    /// loop be anywhere in its round, so it may begin another round as a last resort.
    fn complete(
        &self,
        automaton: &mut Automaton,
        abstraction: &Abstraction,
        is_end: &dyn Fn(&Automaton, LocationId, usize) -> bool,
    ) -> Option<Vec<EdgeId>> {
        let mut paths = Paths::default();
        // The queue prefers the fewest rounds begun, then the most events taken, and then the oldest node.
        let mut waiting = [(
            (0, Reverse(0), paths.add(None)),
            (INITIAL, abstraction.initial(automaton, 0)),
        )]
        .into_map();
        let mut visited = Visited::default();
        while paths.len() <= ZONES_PER_EVENT * (self.0.len() + 1) {
            let ((rounds, Reverse(position), node), (at, zone)) = waiting.pop_first()?;
            if is_end(automaton, at, position) {
                return Some(paths.to(node));
            }
            let next = moves(automaton, abstraction, at, &zone, self.0.get(position));
            let mut all = Vec::new();
            for (edge, zone) in next {
                let position = position + usize::from(!is_movable(automaton, edge));
                all.push((rounds, position, vec![edge], zone));
            }
            let begun = begin_rounds(automaton, abstraction, at, &zone).into_iter();
            all.extend(begun.map(|(edges, zone)| (rounds + 1, position, edges, zone)));
            for (rounds, position, edges, zone) in all {
                let to = automaton.edges[*edges.last()?].to;
                if visited.insert((position, to), &zone, &abstraction.windows(automaton, to)) {
                    let node = edges
                        .iter()
                        .fold(node, |it, edge| paths.add(Some((it, *edge))));
                    waiting.insert((rounds, Reverse(position), node), (to, zone));
                }
            }
        }
        None
    }
}

/// The enabled edges that are movable or have the `next` event, each with its successor.
fn moves(
    automaton: &mut Automaton,
    abstraction: &Abstraction,
    at: LocationId,
    zone: &Zone,
    next: Option<&Entry>,
) -> Vec<(EdgeId, Zone)> {
    crate::cancel::checkpoint();
    let (mut moves, unchosen) = (Vec::new(), next.map(|it| it.event.without_choices()));
    for number in 0..automaton.actions(at).len() {
        let action = &automaton.actions(at)[number];
        let may_move = action.guard.is_some() || is_automatic(automaton, &action.event);
        if (may_move || Some(&action.event) == unchosen.as_ref())
            && let Some(enabled) = abstraction.enable(automaton, at, action.guard, zone)
        {
            for edge in automaton.take(at, number) {
                let Effect { event, code, .. } = &*automaton.edges[edge];
                let is_next = next
                    .is_some_and(|it| it.event == *event && it.code.is_none_or(|it| it == *code));
                if is_next || is_movable(automaton, edge) {
                    moves.push((edge, abstraction.follow(automaton, edge, &enabled)));
                }
            }
        }
    }
    moves
}

/// For each ready thread in a busy loop, a round up to its last wake-up, and the zone after that.
fn begin_rounds(
    automaton: &mut Automaton,
    abstraction: &Abstraction,
    at: LocationId,
    zone: &Zone,
) -> Vec<(Vec<EdgeId>, Zone)> {
    let begin = |timer: usize| {
        let site = automaton.timers(at)[timer].site;
        let is_busy = automaton.is_lifted(at, timer, abstraction.loops);
        let thread = site.thread().filter(|_| is_busy)?;
        let mut round = automaton.busy_loop(at, thread, abstraction.loops)?;
        round.pop_if(|it| is_movable(automaton, *it))?;
        let zone = abstraction.follow_path(automaton, &round, zone.clone())?;
        (!round.is_empty()).then_some((round, zone))
    };
    (0..zone.clocks()).filter_map(begin).collect()
}
