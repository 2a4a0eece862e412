//! The successors of a zone, under a chosen over-approximation.

use std::borrow::Cow;

use fencepost_language::program::clocks::Rate;
use fencepost_semantics::interpreter::timed::{Site, Timer, true_time};
use smallvec::SmallVec;

use super::acceleration::Loops;
use super::automaton::{Automaton, Edge, EdgeId, INITIAL, LocationId};
use super::dbm::{Window, Zone};

/// The behaviour that a search adds to the model's.
#[derive(Clone, Debug)]
pub(super) struct Abstraction {
    pub(super) loops: Loops,
    /// The rate of each clock. With `None`, each timer runs at any rate in its clock's range.
    pub(super) rates: Option<Vec<Rate>>,
}

impl Abstraction {
    pub(super) fn new(loops: Loops) -> Abstraction {
        Abstraction { loops, rates: None }
    }

    /// When a timer can end. A jump of its clock may have covered any part of its distance.
    fn window(&self, automaton: &Automaton, timer: &Timer) -> Window {
        let (min, max) = match (timer.clock.map(usize::from), &self.rates) {
            (None, _) => (timer.least, timer.most),
            (Some(clock), Some(rates)) => (
                timer.bounds(rates).0,
                true_time(timer.most + timer.back, rates[clock]).1,
            ),
            (Some(clock), None) => {
                let phases = automaton.program().adversary.clocks.all[clock].beats.iter();
                phases.fold((i64::MAX, 0), |(min, max), it| {
                    (
                        min.min(true_time(timer.least - timer.ahead, it.rate).0),
                        max.max(true_time(timer.most + timer.back, it.rate).1),
                    )
                })
            }
        };
        Window {
            min,
            is_awaited: min > 0 || timer.site.is_ghost(),
            max: Some(max),
        }
    }

    pub(super) fn windows(&self, automaton: &Automaton, at: LocationId) -> SmallVec<[Window; 16]> {
        automaton
            .timers(at)
            .iter()
            .map(|it| self.window(automaton, it))
            .collect()
    }

    /// The initial zone. It has `extra` clocks after the timers, which are never reset.
    pub(super) fn initial(&self, automaton: &mut Automaton, extra: usize) -> Zone {
        let zone = Zone::zero(automaton.timers(INITIAL).len() + extra);
        self.wait(automaton, INITIAL, zone)
    }

    /// The part of a zone in which an action is enabled.
    pub(super) fn enable<'a>(
        &self,
        automaton: &Automaton,
        at: LocationId,
        guard: Option<usize>,
        zone: &'a Zone,
    ) -> Option<Cow<'a, Zone>> {
        let timers = automaton.timers(at);
        let mut zone = Cow::Borrowed(zone);
        if let Some(guard) = guard {
            if let Site::Response(_) = timers[guard].site {
                zone = Zone::above(zone, guard, timers[guard].least)?;
            }
            zone = Zone::at_least(zone, guard, self.window(automaton, &timers[guard]).min)?;
            if timers[guard].site.is_half_open() {
                return Some(zone);
            }
        }
        let mut leases = timers
            .iter()
            .enumerate()
            .filter(|it| it.1.site.is_half_open());
        leases.try_fold(zone, |zone, (clock, timer)| {
            Zone::below(zone, clock, self.window(automaton, timer).max?)
        })
    }

    /// The zone after an edge and any delay, given the zone in which the edge is enabled.
    pub(super) fn follow(&self, automaton: &mut Automaton, edge: EdgeId, enabled: &Zone) -> Zone {
        let edge = &automaton.edges[edge];
        let extra = automaton.timers(edge.from).len()..enabled.clocks();
        let (to, zone) = (
            edge.to,
            enabled.assign(edge.origins().chain(extra.map(Some))),
        );
        self.wait(automaton, to, zone)
    }

    fn wait(&self, automaton: &mut Automaton, at: LocationId, mut zone: Zone) -> Zone {
        if !automaton.location(at).may_wait {
            return zone;
        }
        let mut limits = SmallVec::<[_; 16]>::new();
        for (clock, window) in self.windows(automaton, at).into_iter().enumerate() {
            limits.push(
                window
                    .max
                    .filter(|_| !automaton.is_lifted(at, clock, self.loops)),
            );
        }
        zone.delay(&limits);
        // A thread in a busy loop may just have taken a step.
        (0..limits.len())
            .filter(|it| limits[*it].is_none())
            .for_each(|it| zone.reset(it));
        zone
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
        // Following an edge may execute actions of other locations, so all of this one's come first.
        let mut enabled = SmallVec::<[_; 16]>::new();
        for action in 0..automaton.location(at).actions.len() {
            let guard = automaton.location(at).actions[action].guard;
            if let Some(zone) = self.enable(automaton, at, guard, zone) {
                enabled.push((automaton.take(at, action), zone));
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
        successors
    }
}
