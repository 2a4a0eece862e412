//! Chooses the times that a person would draw: distinct, round, and with pauses that clearly outlast the lease.
//!
//! This only makes a counterexample easier to read. It starts from the earliest times that satisfy the path's constraints, and adds
//! further constraints wherever they can still be met. Event 0 is the start, and event `n` is the `n`th edge of the path. A *main*
//! step is a step that a reader follows: it concerns the lock, the data or a fault. `step` is the model's `time.step`, and `unit`
//! is that duration rounded down to a power of ten.

use fencepost_language::program::timing::Nanos;
use fencepost_semantics::interpreter::{Event, Observation};

use super::automaton::Automaton;
use super::edge::EdgeId;
use super::times::{Constraints, GAPS};

/// This budget, divided by the number of constraints, gives the number of attempts for each distance.
const BUDGET: usize = 200_000;

/// A long wait in which a lease ends is lengthened by at least one part in this many.
const MARGIN: Nanos = 10;

/// A wait is long if it takes more than this many steps.
const LONG_WAIT: Nanos = 20;

/// Constraints with their earliest solution.
struct Solution {
    constraints: Constraints,
    times: Vec<Nanos>,
    /// The margin by which strict inequalities hold.
    gap: Nanos,
}

/// Times for an exact path; `None` if none were found.
pub(super) fn spaced_times(
    automaton: &Automaton,
    path: &[EdgeId],
    constraints: &Constraints,
) -> Option<Vec<Nanos>> {
    let solve = |gap| Some((gap, constraints.solve_with(gap)?));
    let (gap, times) = GAPS.into_iter().find_map(solve)?;
    let mut solution = Solution {
        constraints: constraints.clone(),
        times,
        gap,
    };
    let step = automaton.program().timing.as_ref()?.step;
    let unit = Nanos::pow(10, step.max(1).ilog10());
    let (mut steps, mut main_steps) = (Vec::new(), Vec::new());
    for (number, edge) in (1..).zip(path) {
        let (seen, edge) = (automaton.observations(*edge), &automaton.edges[*edge]);
        let is_main = edge.faults > 0
            || number == path.len()
            || seen.iter().any(|seen| is_main(automaton, seen));
        let is_silent = edge.event.as_time().is_some() || matches!(edge.event, Event::Begin { .. });
        main_steps.extend(is_main.then_some(number));
        steps.extend((is_main || !is_silent).then_some(number));
    }
    let attempts = BUDGET / constraints.all.len().max(1);
    // Several events can share one deadline, so all get a short distance before any gets a longer one.
    for (events, distance) in [
        (&main_steps, unit / 10),
        (&steps, unit / 10),
        (&main_steps, unit / 2),
        (&main_steps, unit),
    ] {
        for &[one, next] in events.array_windows().take(attempts) {
            solution.require(one, next, distance, one);
        }
    }
    let is_of_client = |number: &usize| {
        let event = &automaton.edges[path[number - 1]].event;
        matches!(
            event,
            Event::Act { .. } | Event::Pause(_) | Event::Resume(_)
        )
    };
    let has_expiry = |between: &[usize]| {
        let mut events = between
            .iter()
            .map(|number| &automaton.edges[path[number - 1]].event);
        events.any(|event| event.as_time().is_some() || matches!(event, Event::Serve { .. }))
    };
    let own =
        Vec::from_iter((0..main_steps.len()).filter(|index| is_of_client(&main_steps[*index])));
    for &[one, next] in own.array_windows().take(attempts) {
        if has_expiry(&main_steps[one..next]) {
            solution.outlast(main_steps[one], main_steps[next], step);
        }
    }
    let mut previous = 0;
    for number in steps.into_iter().take(attempts) {
        let is_main = main_steps.contains(&number);
        let units: &[Nanos] = if is_main && is_of_client(&number) {
            &[100 * unit, 10 * unit, unit, unit / 10]
        } else if is_main {
            &[unit, unit / 10]
        } else {
            &[unit / 10]
        };
        solution.round(number, previous, units, unit);
        previous = if is_main { number } else { previous };
    }
    Some(solution.times)
}

fn round_up(time: Nanos, unit: Nanos) -> Nanos {
    time + (-time).rem_euclid(unit)
}

impl Solution {
    /// Lengthens a long wait between two events, so that it does not seem to end with the lease by chance.
    fn outlast(&mut self, start: usize, end: usize, step: Nanos) {
        let length = self.times[end] - self.times[start];
        if length > LONG_WAIT * step {
            let margin = length / MARGIN;
            let power = Nanos::pow(10, (2 * margin).ilog10());
            let unit = if 2 * margin >= 5 * power {
                5 * power
            } else {
                power
            };
            self.require(0, end, round_up(self.times[end] + margin, unit), start);
        }
    }

    /// Rounds the time of an event up to the first unit that fits its distance from `previous`. Units above `fine` may
    /// change that distance only slightly.
    fn round(&mut self, event: usize, previous: usize, units: &[Nanos], fine: Nanos) {
        let distance = self.times[event] - self.times[previous];
        for &unit in units {
            let time = round_up(self.times[event], unit.max(1));
            let is_near = time - self.times[event] <= distance / LONG_WAIT
                || unit <= fine && (unit <= distance || previous == 0);
            if is_near && self.require(0, event, time, previous) {
                return;
            }
        }
    }

    /// Requires a minimum distance between two events, unless the event `fixed` would have to move. Returns whether the constraint
    /// was added.
    fn require(&mut self, earlier: usize, later: usize, distance: Nanos, fixed: usize) -> bool {
        self.constraints.at_least(earlier, later, distance);
        if self.times[later] - self.times[earlier] >= distance {
            return true;
        }
        let solved = self
            .constraints
            .solve_keeping(self.times.clone(), self.gap, fixed);
        let Some(times) = solved else {
            self.constraints.all.pop();
            return false;
        };
        self.times = times;
        true
    }
}

/// Whether a reader follows this part of a step: it concerns the lock, the data or a fault.
fn is_main(automaton: &Automaton, seen: &Observation) -> bool {
    use Observation::{
        Called, Cleared, Effect, Expired, Held, Read, ReadRefused, Restarted, Resumed, Served,
        WriteRefused, Wrote,
    };
    if let Called { service, .. } = seen {
        return automaton.program().storage == Some(*service);
    }
    matches!(
        seen,
        Held { .. }
            | Cleared { .. }
            | Expired { .. }
            | Read(..)
            | ReadRefused(..)
            | Wrote { .. }
            | WriteRefused(..)
            | Served(..)
            | Effect { .. }
            | Resumed(_)
            | Restarted(_)
    )
}
