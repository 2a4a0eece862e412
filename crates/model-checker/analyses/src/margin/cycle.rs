//! Finds the cycle of difference constraints that first becomes contradictory when one duration changes.
//!
//! A difference constraint limits the time between two events. A set of these constraints has no solution exactly if some of them
//! form a cycle whose limits contradict each other.

use fencepost_document::fraction::Fraction;
use fencepost_search::Constraint;

/// The constraints that set a limit to a change.
pub(super) struct Cycle {
    /// The positions of the cycle's constraints in the list of all constraints, in order.
    pub(super) members: Vec<usize>,
    /// The largest change of the duration that these constraints allow, with its sign.
    pub(super) room: i64,
}

/// The constraints must have a solution. Each distance grows by its slope times the change, which goes from 0 to
/// `furthest`. `None` if they have a solution all the way.
///
/// This is Newton's method: a contradictory cycle gives a smaller change, until there is none.
pub(super) fn limiting(
    constraints: &[Constraint],
    slopes: &[Fraction],
    furthest: i64,
) -> Option<Cycle> {
    // Rounding down never makes a contradiction.
    let weight = |at: usize, change: i64| {
        let (numerator, denominator) = slopes[at].terms();
        let growth = (i128::from(change) * i128::from(numerator)).div_euclid(denominator.into());
        i128::from(constraints[at].distance) + i128::from(constraints[at].is_strict) + growth
    };
    let (mut change, mut found) = (furthest, None);
    while change != 0 {
        let weights = Vec::from_iter((0..constraints.len()).map(|it| weight(it, change)));
        let Some(members) = positive_cycle(constraints, &weights) else {
            break;
        };
        let mut room = 0_i64;
        while room.abs_diff(change) > 1 {
            let middle = room.midpoint(change);
            if members.iter().map(|it| weight(*it, middle)).sum::<i128>() > 0 {
                change = middle;
            } else {
                room = middle;
            }
        }
        (change, found) = (room, Some(Cycle { members, room }));
    }
    found
}

/// Bellman-Ford for longest paths. A cycle among the predecessors has a positive weight.
fn positive_cycle(constraints: &[Constraint], weights: &[i128]) -> Option<Vec<usize>> {
    let events = constraints
        .iter()
        .map(|it| it.earlier.max(it.later))
        .max()?
        + 1;
    let (mut times, mut causes) = (vec![0; events], vec![None; events]);
    loop {
        let mut is_stable = true;
        for at in (0..weights.len()).chain((0..weights.len()).rev()) {
            let Constraint { earlier, later, .. } = constraints[at];
            if times[earlier] + weights[at] > times[later] {
                times[later] = times[earlier] + weights[at];
                (causes[later], is_stable) = (Some(at), false);
            }
        }
        if is_stable {
            return None;
        }
        let mut walks = vec![None; events];
        for start in (0..events).rev() {
            let (mut event, mut path) = (start, Vec::new());
            while let (None, Some(cause)) = (walks[event], causes[event]) {
                walks[event] = Some((start, path.len()));
                path.push(cause);
                event = constraints[cause].earlier;
            }
            if let Some((_, first)) = walks[event].filter(|it| it.0 == start) {
                let mut members = path.split_off(first);
                members.sort_unstable();
                return Some(members);
            }
        }
    }
}
