//! The earliest times for the edges of a path, as the least solution of its difference constraints.
//!
//! A *difference constraint* says that one event happens at least some time after another event. Each timer gives such constraints:
//! the edge that waits for it cannot come too early, and no edge can come after its deadline. A deadline is *lifted* (ignored)
//! while its thread is in a busy loop, such as polling. A *repetition* is one edge that stands for many rounds of such loops. A
//! *half-open* timer, such as a lease, expires before all other events of the same instant.

use fencepost_language::program::clocks::Rate;
use fencepost_language::program::timing::Nanos;
use fencepost_semantics::interpreter::timed::Site;

use super::automaton::{Automaton, INITIAL};
use super::edge::EdgeId;
use crate::hints::{Clocks, Loops};

/// The margins that are tried for a strict inequality, in nanoseconds. Large margins give readable times.
pub(super) const GAPS: [Nanos; 3] = [1_000_000, 1_000, 1];

/// The solver gives up after this many passes in each direction.
const MAX_PASSES: usize = 300;

/// Constraints on times. Time 0 is the start, and time `n` is that of the `n`th edge.
#[derive(Clone)]
pub(super) struct Constraints {
    times: usize,
    pub(super) all: Vec<Constraint>,
    /// For each timer of the last location, the number of the event at which it has started.
    pub(super) starts: Vec<usize>,
}

/// `time[later] ≥ time[earlier] + distance`. The distance may be negative.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Constraint {
    /// The number of the earlier event, or 0 for the start.
    pub earlier: usize,
    /// The number of the later event, or 0 for the start.
    pub later: usize,
    /// The least distance between the two events, in true time.
    pub distance: Nanos,
    /// Whether equality is excluded.
    pub is_strict: bool,
    /// The distance on the clock of the timer that causes it.
    pub local: Nanos,
    /// The rate of that clock.
    pub rate: Rate,
}

impl Constraint {
    fn new(earlier: usize, later: usize, distance: Nanos) -> Constraint {
        Constraint {
            earlier,
            later,
            distance,
            is_strict: false,
            local: distance,
            rate: Rate::TRUE,
        }
    }
}

impl Constraints {
    /// The constraints of a path at whose start all timers are new, without the deadlines that `loops` lifts.
    pub(super) fn of(
        automaton: &mut Automaton,
        path: &[EdgeId],
        clocks: &Clocks,
        loops: Loops,
    ) -> Constraints {
        let mut constraints = Constraints {
            times: path.len() + 1,
            all: Vec::new(),
            starts: Vec::new(),
        };
        let first = path.first().map_or(INITIAL, |it| automaton.edges[*it].from);
        let mut starts = vec![0; automaton.timers(first).len()];
        for (now, id) in (1..).zip(path) {
            let (at, guard) = (automaton.edges[*id].from, automaton.edges[*id].guard);
            let mut may_wait = automaton.may_wait(at);
            let ends_lease = guard.is_some_and(|it| automaton.timers(at)[it].site.is_half_open());
            // The time of a repetition is that of its end.
            let repetition = automaton.edges[*id].event.as_repetition();
            constraints.at_least(now - 1, now, repetition.unwrap_or(0));
            for (number, start) in starts.iter_mut().enumerate() {
                if automaton.is_lifted(at, number, loops) {
                    *start = now;
                    continue;
                }
                let timer = &automaton.timers(at)[number];
                let (min, max) = timer.bounds(&clocks.rates);
                if let Some(length) = repetition.filter(|_| timer.site.is_step()) {
                    constraints.at_least(now, *start, -length);
                    continue;
                }
                if let Site::Response(_) = timer.site {
                    // The response is late exactly if its timer expires.
                    if guard == Some(number) {
                        constraints.all.push(Constraint {
                            is_strict: true,
                            ..Constraint::new(*start, now, min)
                        });
                    } else {
                        constraints.at_least(now, *start, -min);
                    }
                    continue;
                }
                let rate = timer
                    .clock
                    .map_or(Rate::TRUE, |it| clocks.rates[usize::from(it)]);
                let local = |length: Nanos| (length + timer.back - timer.ahead).max(0);
                if guard == Some(number) {
                    constraints.all.push(Constraint {
                        local: local(timer.least),
                        rate,
                        ..Constraint::new(*start, now, min)
                    });
                }
                if clocks.jumps_expire
                    && timer.ahead > 0
                    && expires(automaton, &path[now - 1..], number)
                {
                    may_wait = false;
                } else {
                    let is_strict =
                        timer.site.is_half_open() && !ends_lease || repetition.is_some();
                    constraints.all.push(Constraint {
                        is_strict,
                        local: -local(timer.most),
                        rate,
                        ..Constraint::new(now, *start, -max)
                    });
                }
            }
            if !may_wait {
                constraints.at_least(now, now - 1, 0);
            }
            starts = automaton.edges[*id]
                .origins()
                .map(|it| it.map_or(now, |old| starts[old]))
                .collect();
        }
        constraints.starts = starts;
        constraints
    }

    /// Requires `later` to be at least `distance` after `earlier`. To state an upper bound, swap the events and negate the
    /// distance.
    pub(super) fn at_least(&mut self, earlier: usize, later: usize, distance: Nanos) {
        self.all.push(Constraint::new(earlier, later, distance));
    }

    /// The earliest times, as round as possible; `None` if none were found.
    pub(super) fn solve(&self) -> Option<Vec<Nanos>> {
        GAPS.into_iter().find_map(|gap| self.solve_with(gap))
    }

    /// The earliest times at which strict inequalities hold by at least `gap`.
    pub(super) fn solve_with(&self, gap: Nanos) -> Option<Vec<Nanos>> {
        self.solve_from(vec![0; self.times], gap)
    }

    /// The least time from one event to a later one in any solution.
    pub(super) fn least_distance(&self, earlier: usize, later: usize) -> Option<Nanos> {
        let mut times = vec![Nanos::MIN / 2; self.times];
        times[earlier] = 0;
        Some(self.solve_from(times, 1)?[later])
    }

    /// The earliest solution with no time before these.
    pub(super) fn solve_from(&self, times: Vec<Nanos>, gap: Nanos) -> Option<Vec<Nanos>> {
        // The only limit is that the start stays at time 0.
        self.solve_up_to(times, gap, (0, 0))
    }

    /// As [`Constraints::solve_from`], if the event `fixed` keeps its time.
    pub(super) fn solve_keeping(
        &self,
        times: Vec<Nanos>,
        gap: Nanos,
        fixed: usize,
    ) -> Option<Vec<Nanos>> {
        let limit = (fixed, times[fixed]);
        self.solve_up_to(times, gap, limit)
    }

    /// Bellman-Ford, with passes in alternating directions. It fails once an event is later than its limit, or the
    /// constraints that have last delayed each event form a cycle, which would delay them for ever.
    fn solve_up_to(
        &self,
        mut times: Vec<Nanos>,
        gap: Nanos,
        (event, limit): (usize, Nanos),
    ) -> Option<Vec<Nanos>> {
        let mut causes = vec![None; times.len()];
        for pass in 1..=MAX_PASSES {
            crate::cancel::checkpoint();
            let mut is_stable = true;
            for it in self.all.iter().chain(self.all.iter().rev()) {
                let min =
                    times[it.earlier].checked_add(it.distance + gap * Nanos::from(it.is_strict))?;
                if times[it.later] < min {
                    (is_stable, times[it.later], causes[it.later]) = (false, min, Some(it.earlier));
                }
            }
            if is_stable
                || times[0] > 0
                || times[event] > limit
                || pass % 4 == 0 && has_cycle(&causes)
            {
                return is_stable.then_some(times);
            }
        }
        None
    }
}

/// Whether following the predecessors from some position never ends.
fn has_cycle(predecessors: &[Option<usize>]) -> bool {
    // For each position, the start of the walk that has first visited it.
    let mut walks = vec![None; predecessors.len()];
    (0..predecessors.len()).any(|start| {
        let mut walk = std::iter::successors(Some(start), |it| predecessors[*it]);
        let visited = walk.find_map(|it| match walks[it] {
            None => walks[it].replace(start),
            earlier => earlier,
        });
        visited == Some(start)
    })
}

/// Whether a timer of a path's first location runs out on the path.
fn expires(automaton: &Automaton, path: &[EdgeId], mut timer: usize) -> bool {
    for edge in path.iter().map(|it| &automaton.edges[*it]) {
        match edge.carry(timer) {
            Some(next) => timer = next,
            None => return edge.guard == Some(timer),
        }
    }
    false
}
