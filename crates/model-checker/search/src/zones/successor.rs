//! The successors of a zone, under a chosen over-approximation.
//!
//! A *zone* is a set of possible values of the running timers in one location of the automaton.
//!
//! A *location* is a state of the model without the ages of its timers, and an *edge* is a step from one location to the next. An
//! *action* is an event before its choices are made, and each way of making them gives an edge. An action's *guard* is the timer
//! whose end it waits for. A timer's *window* is the range of ages at which the timer can end. A *half-open* timer, such as a
//! lease, expires before all other events of the same instant. In this file, a *clock* of a zone is the age of one timer. A thread
//! in a *busy loop*, such as polling, can have its deadline for the next step *lifted* (ignored).

use std::borrow::Cow;
use std::ops::Range;
use std::rc::Rc;

use fencepost_semantics::interpreter::Event;
use smallvec::SmallVec;

use super::abstraction::Abstraction;
use super::automaton::{Action, Automaton, INITIAL};
use super::dbm::{Kind, Window, Zone};
use super::edge::{Edge, EdgeId, LocationId};
use super::rates::Rates;

impl Abstraction {
    pub(super) fn windows(&self, automaton: &Automaton, at: LocationId) -> Rc<[Window]> {
        automaton.windows(at, &self.rates).into_owned()
    }

    /// The initial zone. It has `extra` clocks after the timers, which are never reset.
    pub(super) fn initial(&self, automaton: &mut Automaton, extra: usize) -> Zone {
        self.starting(automaton, INITIAL, extra)
    }

    /// The zone of a location whose timers all start now. The zone has `extra` clocks after the timers, which are never reset.
    pub(super) fn starting(&self, automaton: &mut Automaton, at: LocationId, extra: usize) -> Zone {
        let zone = Zone::zero(automaton.timers(at).len() + extra);
        self.wait(automaton, at, zone)
    }

    /// The part of a zone in which an action is enabled.
    pub(super) fn enable<'a>(
        &self,
        automaton: &Automaton,
        at: LocationId,
        guard: Option<usize>,
        zone: &'a Zone,
    ) -> Option<Cow<'a, Zone>> {
        let windows = automaton.windows(at, &self.rates);
        let mut zone = Cow::Borrowed(zone);
        if let Some(guard) = guard {
            if windows[guard].kind == Kind::Response {
                zone = Zone::above(zone, guard, windows[guard].min)?;
            }
            zone = Zone::at_least(zone, guard, windows[guard].min)?;
            if windows[guard].kind == Kind::HalfOpen {
                return Some(zone);
            }
        }
        let mut leases = (0..windows.len()).filter(|it| windows[*it].kind == Kind::HalfOpen);
        leases.try_fold(zone, |zone, clock| {
            let timer = || &automaton.timers(at)[clock];
            let end = match &self.rates {
                // A lease that a whole jump has overtaken expires before anything else happens.
                Rates::Fixed(rates) => timer().bounds(rates).1,
                // An event at a whole nanosecond before the rounded end is before the exact end too.
                Rates::RelativeTo(own) if timer().clock == Some(*own) => {
                    timer().most + timer().back
                }
                _ => windows[clock].max?,
            };
            Zone::below(zone, clock, end)
        })
    }

    /// The zone after an edge and any delay, given the zone in which the edge is enabled.
    pub(super) fn follow(&self, automaton: &mut Automaton, edge: EdgeId, enabled: &Zone) -> Zone {
        let renamed = self.renamed(automaton, edge);
        let edge = &automaton.edges[edge];
        let extra = automaton.windows(edge.from, &Rates::Any).len()..enabled.clocks();
        let (to, zone) = (
            edge.to,
            enabled.assign(edge.origins().chain(extra.map(Some))),
        );
        renamed.wait(automaton, to, zone)
    }

    /// The zone at the end of a path, if the timers allow it.
    pub(super) fn follow_path(
        &self,
        automaton: &mut Automaton,
        path: &[EdgeId],
        zone: Zone,
    ) -> Option<Zone> {
        path.iter().try_fold(zone, |zone, id| {
            let edge = &automaton.edges[*id];
            let enabled = self.enable(automaton, edge.from, edge.guard, &zone)?;
            Some(self.follow(automaton, *id, &enabled))
        })
    }

    /// This abstraction as it applies in the target of an edge. The edge may have renamed the clock that time is measured on.
    pub(super) fn renamed(&self, automaton: &Automaton, edge: EdgeId) -> Cow<'_, Abstraction> {
        let (Some(clock), Some(symmetry)) = (self.rates.reference(), &automaton.symmetry) else {
            return Cow::Borrowed(self);
        };
        let clock = symmetry.clock(&automaton.edges[edge].permutation, clock);
        Cow::Owned(self.measured_on(clock))
    }

    pub(super) fn measured_on(&self, clock: u8) -> Abstraction {
        Abstraction {
            rates: Rates::RelativeTo(clock),
            ..*self
        }
    }

    /// A zone after any delay.
    pub(super) fn wait(&self, automaton: &mut Automaton, at: LocationId, mut zone: Zone) -> Zone {
        if !automaton.may_wait(at) {
            return zone;
        }
        let mut limits = SmallVec::<_, 16>::new();
        let windows = self.windows(automaton, at);
        for window in &*windows {
            limits.push(
                window
                    .max
                    .filter(|_| !automaton.lifts(at, window.kind, self.loops)),
            );
        }
        zone.delay(&limits);
        // A thread in a busy loop may just have taken a step, or just have become ready for it.
        for clock in (0..limits.len()).filter(|it| limits[*it].is_none()) {
            match windows[clock] {
                Window { min: 0, .. } => zone.reset(clock, 0),
                window => zone = hold(&zone, clock, window),
            }
        }
        zone
    }

    /// All actions of a location, or the delivery that comes first.
    fn tried_actions(&self, automaton: &Automaton, at: LocationId, zone: &Zone) -> Range<usize> {
        let actions = automaton.actions(at);
        let is_delivery = |it: &Action| {
            matches!(it.event, Event::Deliver { .. })
                && it.guard.is_some()
                && self.enable(automaton, at, it.guard, zone).is_some()
        };
        let first = self
            .delivers_first
            .then(|| actions.iter().position(is_delivery));
        first.flatten().map_or(0..actions.len(), |it| it..it + 1)
    }

    /// The edges that are enabled somewhere in a zone and that `allows` accepts, each with its successor.
    pub(super) fn successors(
        &self,
        automaton: &mut Automaton,
        at: LocationId,
        zone: &Zone,
        allows: &dyn Fn(EdgeId, &Edge) -> bool,
    ) -> Vec<(EdgeId, Zone)> {
        crate::cancel::checkpoint();
        automaton.note_growth();
        // Most actions need the part of the zone in which no lease has ended, and can share this copy of it.
        let before_expiries = self.enable(automaton, at, None, zone);
        // Following an edge may execute actions of other locations, so all actions of this location are executed first.
        let mut enabled = SmallVec::<_, 16>::new();
        for action in self.tried_actions(automaton, at, zone) {
            let guard = automaton.actions(at)[action].guard;
            let known = automaton.taken_edges(at, action);
            if known.is_some_and(|mut edges| !edges.any(|it| allows(it, &automaton.edges[it]))) {
                continue;
            }
            let zone = if guard
                .is_some_and(|it| automaton.windows(at, &Rates::Any)[it].kind == Kind::HalfOpen)
            {
                Some(zone)
            } else {
                before_expiries.as_deref()
            };
            if let Some(zone) = zone.and_then(|it| self.enable(automaton, at, guard, it)) {
                let edges = automaton.take(at, action);
                automaton.prefetch_targets(edges.clone());
                enabled.push((edges, zone));
            }
        }
        let mut successors = Vec::with_capacity(enabled.len());
        for (edges, zone) in enabled {
            for edge in edges {
                if allows(edge, &automaton.edges[edge]) {
                    successors.push((edge, self.follow(automaton, edge, &zone)));
                }
            }
        }
        crate::meter::count(1, successors.len() as u64);
        successors
    }
}

/// The part of a zone in which a clock is within its window, joined with the part in which it has stopped at its start.
fn hold(zone: &Zone, clock: usize, window: Window) -> Zone {
    let running = window
        .max
        .and_then(|max| Zone::at_most(Cow::Borrowed(zone), clock, max));
    let mut all = running.unwrap_or(Cow::Borrowed(zone)).into_owned();
    if let Some(stopped) = Zone::at_least(Cow::Borrowed(zone), clock, window.min) {
        let mut stopped = stopped.into_owned();
        stopped.reset(clock, window.min);
        all.join(&stopped);
    }
    all
}
