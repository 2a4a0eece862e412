//! Moves the events of an execution to nearby times that have fewer digits.
//!
//! This makes the timeline of a counterexample easier to read. The *constraints* say how far apart
//! the events must be, and every result still satisfies them. A *gap* is the margin by which a
//! strict inequality must hold.

use fencepost_language::program::timing::Nanos;

use super::times::{Constraints, GAPS};

const MILLISECOND: Nanos = 1_000_000;

/// The units to which a time is rounded up, in milliseconds.
const UNITS: [Nanos; 4] = [1_000, 100, 10, 1];

/// Rounding lengthens a delay by at most a millisecond or the delay divided by this number,
/// whichever is more.
const MAX_STRETCH: Nanos = 20;

/// Limits the work: the number of attempts to round a time, multiplied by the number of
/// constraints, is at most this number.
const BUDGET: usize = 400_000;

/// Returns the time of each event in a solution that is close to the earliest solution, or `None`
/// if no solution was found.
pub(super) fn round_times(constraints: &Constraints) -> Option<Vec<Nanos>> {
    let solve = |gap| Some((gap, constraints.solve_with(gap)?));
    let (gap, mut times) = GAPS.into_iter().find_map(solve)?;
    let mut attempts = 0..BUDGET / constraints.all.len().max(1);
    for event in 1..times.len() {
        let (time, delay) = (times[event], times[event] - times[event - 1]);
        let units = UNITS.into_iter().map(|it| it * MILLISECOND);
        let shifts = units.map(|unit| (-time).rem_euclid(unit));
        let allowed = 1..=MILLISECOND.max(delay / MAX_STRETCH);
        let shifts = shifts.filter(|it| delay > 0 && allowed.contains(it));
        // Try the largest unit first. Moving one event can move other events, so a change is kept
        // only if the total number of digits falls.
        let rounded = shifts.zip(&mut attempts).find_map(|(shift, _)| {
            let mut later = times.clone();
            later[event] += shift;
            let later = constraints.solve_from(later, gap)?;
            (digits(&later) < digits(&times)).then_some(later)
        });
        times = rounded.unwrap_or(times);
    }
    Some(times)
}

/// The digits of all distinct times. Whole seconds count as one digit.
fn digits(times: &[Nanos]) -> usize {
    let decimals = |time: Nanos| (1..=9).filter(|it| time % 10_i64.pow(*it) != 0).count();
    let instants = times.chunk_by(|a, b| a == b);
    instants.map(|it| 1 + decimals(it[0])).sum()
}
