//! Gives each planned fault a priority, so that a search tries the most revealing faults first and is useful even if it is stopped
//! early.
//!
//! A `FaultPoint` is a request at which a fault can be injected. A worker's requests are numbered from 1, and a request
//! `is_of_holder` if its worker believes that it holds the lock. `STORE` is the server with the protected data. The variants of
//! `Priority` are declared in the order in which they run.

use crate::fault_kind::Kind;
use crate::runner::record::FaultPoint;
use crate::runner::trial::{Extension, Priority};
use crate::server::node::STORE;

/// Adds a priority to each fault that can be added to one run. Each kind of fault gets a high priority at its best request.
/// `setup_requests` is the number of requests that a worker sends before it tries to acquire the lock.
pub(super) fn prioritised(
    faults: &[(FaultPoint, Kind)],
    setup_requests: usize,
) -> impl Iterator<Item = Extension> {
    let is_setup = move |it: &FaultPoint| (1..=setup_requests).contains(&(it.request as usize));
    // A lower rank is a better place for a fault. The best place is a holder's first renewal, then its write, and then the
    // acquisition. The number of a request to the store is negated, so that the write ranks before the read that precedes it.
    let rank = move |it: &FaultPoint| {
        let (is_store, request) = (it.node == STORE, i64::from(it.request));
        (
            !it.is_of_holder,
            is_setup(it),
            it.worker,
            is_store,
            if is_store { -request } else { request },
        )
    };
    // A late response to the acquisition reveals the most common bug, which no fault of a holder shows. So that fault gets a high
    // priority too. The acquisition is taken to be the request just before the holder's first request.
    let first_of_holder = faults.iter().find(|it| it.0.is_of_holder);
    let late_grant = first_of_holder.map(|it| (it.0.worker, it.0.request - 1, Kind::DelayReply));
    faults.iter().map(move |&(point, kind)| {
        let mut same_kind = faults.iter().filter(|it| it.1 == kind);
        let stops_holder = point.is_of_holder && (kind.is_pause() || kind == Kind::Crash);
        let priority = if late_grant == Some((point.worker, point.request, kind))
            || same_kind.all(|it| rank(&point) <= rank(&it.0))
        {
            // The argument does not matter here. This only asks whether the fault is a wrong clock.
            match kind.clock_shift(0) {
                Some(_) => Priority::FirstWrongClock,
                None if stops_holder => Priority::FirstStop,
                None => Priority::FirstOfKind,
            }
        } else if stops_holder {
            Priority::Stop
        } else if is_setup(&point) {
            Priority::Setup
        } else {
            Priority::Other
        };
        (point, kind, priority)
    })
}

#[cfg(test)]
mod tests {
    use super::Priority::{FirstOfKind, Other, Setup};
    use super::*;

    #[test]
    fn pauses_and_crashes_of_a_holder_precede_wrong_clocks() {
        use Kind::{ClockAhead, ClockJump, Crash, Pause, Reset};
        let start = FaultPoint::start(0);
        let [first, second] = [2, 3].map(|request| FaultPoint {
            request,
            node: 1,
            is_of_holder: true,
            ..start
        });
        let faults = [
            (start, ClockAhead),
            (first, ClockJump),
            (first, Reset),
            (first, Pause),
            (first, Crash),
            (second, Pause),
        ];
        let mut faults: Vec<_> = prioritised(&faults, 0).collect();
        faults.sort_by_key(|it| it.2);
        assert_eq!(
            Vec::from_iter(faults.iter().map(|it| it.1)),
            [Pause, Crash, Reset, Pause, ClockAhead, ClockJump]
        );
    }

    #[test]
    fn each_kind_strikes_a_holder_first_and_the_setup_last() {
        let point = |request, node, is_of_holder| FaultPoint {
            request,
            node,
            is_of_holder,
            ..FaultPoint::start(0)
        };
        let [ping, take] = [1, 2].map(|it| point(it, 1, false));
        let [read, write] = [3, 6].map(|it| point(it, STORE, true));
        let [renew, renew_again] = [4, 5].map(|it| point(it, 1, true));
        let priorities = |points: &[FaultPoint]| {
            let faults: Vec<_> = points.iter().map(|it| (*it, Kind::Reset)).collect();
            prioritised(&faults, 1).map(|it| it.2).collect::<Vec<_>>()
        };
        assert_eq!(priorities(&[ping, take]), [Setup, FirstOfKind]);
        assert_eq!(
            priorities(&[take, read, write]),
            [Other, Other, FirstOfKind]
        );
        assert_eq!(
            priorities(&[renew, renew_again, write]),
            [FirstOfKind, Other, Other]
        );
    }
}
