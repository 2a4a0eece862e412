//! Subsumption of zones, given what the future can ask of each clock.
//!
//! A *zone* is a set of possible clock values, stored as a difference-bound matrix (DBM). One zone *subsumes* another if it
//! allows everything that the other zone allows, so that the other zone does not need to be explored.

pub(super) use fencepost_dbm::Zone;
use fencepost_dbm::add;
use fencepost_language::program::ThreadId;
use fencepost_language::program::timing::Nanos;

/// The constraints that the future puts on a clock.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Window {
    /// The largest value that it must reach.
    pub(super) min: Nanos,
    /// Whether any event has to wait for it.
    pub(super) is_awaited: bool,
    /// The value that it must not exceed.
    pub(super) max: Option<Nanos>,
    pub(super) kind: Kind,
}

/// What a search must know of a clock's timer. This saves it from reading the timer itself, which
/// is much larger.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Kind {
    /// The timer includes the deadline of this thread's next step. The search lifts that deadline if the thread is in a busy
    /// loop.
    Step(ThreadId),
    /// The timer of a response property, which ends only after its time has been exceeded.
    Response,
    /// The timer ends before all other events of the same instant.
    HalfOpen,
    Other,
}

impl Window {
    /// For a clock that has to reach a value, and has no deadline.
    pub(super) fn until(min: Nanos) -> Window {
        Window {
            min,
            is_awaited: true,
            max: None,
            kind: Kind::Other,
        }
    }
}

/// Whether every behaviour from `other` is possible from `zone`. This is the LU-simulation test of
/// Herbreteau, Srivathsan and Walukiewicz, "Better abstractions for timed automata", for clocks
/// within their upper bounds.
pub(super) fn subsumes(zone: &Zone, other: &Zone, windows: &[Window]) -> bool {
    difference(zone, other, windows).is_none()
}

/// An entry because of which `zone` does not subsume `other`.
fn difference(zone: &Zone, other: &Zone, windows: &[Window]) -> Option<(usize, usize)> {
    let mut rows = (0..zone.clocks() + 1).filter(|y| *y == 0 || windows[y - 1].is_awaited);
    rows.find_map(|y| {
        let mut pairs = zone.row(y).iter().zip(other.row(y)).enumerate();
        let found = pairs
            .find(|(x, (own, theirs))| own < theirs && excludes(zone, other, windows, (y, *x)));
        found.map(|(x, _)| (y, x))
    })
}

/// Whether an entry in the row of an awaited clock, or in row 0, excludes some behaviour of
/// `other`.
#[inline]
fn excludes(zone: &Zone, other: &Zone, windows: &[Window], (y, x): (usize, usize)) -> bool {
    let min = y.checked_sub(1).map_or(0, |clock| windows[clock].min);
    zone.at(y, x) < other.at(y, x)
        && (x == 0 || windows[x - 1].max.is_some())
        && add(zone.at(y, x), -2 * min) < other.at(0, x)
}

/// [`subsumes`] for many pairs of one location. It first tries the entry in which the last pair
/// differed.
pub(super) fn subsumption(windows: &[Window]) -> impl FnMut(&Zone, &Zone) -> bool {
    let mut last = (0, 0);
    move |one, other| {
        !excludes(one, other, windows, last)
            && difference(one, other, windows)
                .inspect(|it| last = *it)
                .is_none()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_last_difference_changes_no_result() {
        let windows = [2, 5].map(|min| Window {
            max: Some(6),
            ..Window::until(min)
        });
        let zone = |number: Nanos| {
            let mut zone = Zone::zero(2);
            zone.delay(&[Some(number % 3)]);
            zone.reset(1, number / 3 % 3);
            zone.delay(&[Some(2 + number / 9), Some(6)]);
            zone
        };
        let (zones, mut subsumes) = (Vec::from_iter((0..36).map(zone)), subsumption(&windows));
        let mut counts = [0; 2];
        for (one, other) in zones
            .iter()
            .flat_map(|one| zones.iter().map(move |it| (one, it)))
        {
            let expected = super::subsumes(one, other, &windows);
            assert_eq!(subsumes(one, other), expected);
            counts[usize::from(expected)] += 1;
        }
        assert!(counts.iter().all(|it| *it > zones.len()), "{counts:?}");
    }
}
