//! The parts of an accelerated path that a thread spends in a busy loop, and times that keep them short.
//!
//! A *busy loop* is a cycle that one thread can run alone, such as polling, and a *round* is one pass through that cycle. An
//! *accelerated* path leaves those rounds out: it *lifts* (ignores) the deadline for the thread's next step instead. A real
//! execution has to fill that time with rounds, so shorter waits give a shorter counterexample.

use fencepost_document::collections::OrderBy;
use fencepost_language::program::ThreadId;
use fencepost_language::program::timing::Nanos;
use fencepost_semantics::interpreter::timed::Site;

use super::automaton::Automaton;
use super::edge::EdgeId;
use super::times::Constraints;
use crate::hints::{Clocks, Loops};

/// At most this many waits of a path are shortened.
const MAX_SHORTENED: usize = 16;

/// An interval between two events in which a thread has no step deadline. Rounds of its loop have to fill it.
pub(super) struct BusyWait {
    pub(super) thread: ThreadId,
    start: usize,
    end: usize,
    /// The time that can pass without a round.
    deadline: Nanos,
    /// The longest duration of a round.
    period: Nanos,
    round_faults: u64,
    round_edges: u64,
}

impl BusyWait {
    pub(super) fn all(automaton: &mut Automaton, path: &[EdgeId], loops: Loops) -> Vec<BusyWait> {
        let mut all: Vec<BusyWait> = Vec::new();
        for (position, edge) in path.iter().enumerate() {
            let at = automaton.edges[*edge].from;
            for timer in 0..automaton.timers(at).len() {
                let Site::Step(thread) = automaton.timers(at)[timer].site else {
                    continue;
                };
                if !automaton.is_lifted(at, timer, loops) {
                    continue;
                }
                let round = automaton.cheapest_loop(at, thread, loops);
                let faults = round.iter().map(|it| automaton.edges[*it].faults);
                let round_faults = faults.map(u64::from).sum();
                match all.iter_mut().rfind(|it| it.thread == thread) {
                    Some(last) if (last.end, last.round_faults) == (position, round_faults) => {
                        last.end += 1;
                    }
                    _ => all.push(BusyWait {
                        thread,
                        start: position,
                        end: position + 1,
                        deadline: automaton.timers(at)[timer].most,
                        period: round.iter().map(|it| longest_delay(automaton, *it)).sum(),
                        round_faults,
                        round_edges: round.len() as u64,
                    }),
                }
            }
        }
        all
    }

    /// Estimates the number of faults and the number of edges in the rounds that fill this wait, in that order.
    pub(super) fn cost(&self, times: &[Nanos]) -> (u64, u64) {
        let excess = (times[self.end] - times[self.start] - self.deadline).max(0);
        let period = self.period.max(self.deadline);
        let rounds = excess.unsigned_abs().div_ceil(period.unsigned_abs());
        let rounds = rounds.min(u32::MAX.into());
        (rounds * self.round_faults, rounds * self.round_edges)
    }
}

/// The longest duration of the timer that an edge waits for, or else of the shortest timer that the edge ends.
fn longest_delay(automaton: &Automaton, edge: EdgeId) -> Nanos {
    let edge = &automaton.edges[edge];
    let timers = automaton.timers(edge.from);
    let ended = (0..timers.len()).filter(|it| edge.carry(*it).is_none());
    let timer = edge.guard.or(ended.min_by_key(|it| timers[*it].most));
    timer.map_or(0, |it| timers[it].most)
}

/// The earliest times at which the waits are as short as they can be. The most expensive wait is shortened first.
pub(super) fn shortest_times(
    automaton: &mut Automaton,
    path: &[EdgeId],
    clocks: &Clocks,
    loops: Loops,
) -> Option<Vec<Nanos>> {
    let mut constraints = Constraints::of(automaton, path, clocks, loops);
    let mut times = constraints.solve_with(1)?;
    let mut waits = BusyWait::all(automaton, path, loops);
    for _ in 0..MAX_SHORTENED {
        waits.order_by(|it| it.cost(&times));
        let Some(wait) = waits.pop_if(|it| it.cost(&times) > (0, 0)) else {
            break;
        };
        let length = constraints.least_distance(wait.start, wait.end)?;
        constraints.at_least(wait.end, wait.start, -length.max(wait.deadline));
        times = constraints.solve_from(times, 1)?;
    }
    Some(times)
}
