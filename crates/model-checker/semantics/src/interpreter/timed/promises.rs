//! Ends the leases of the monitors' ledger in continuous time.
//!
//! The ledger sees no ticks, so its countdown only says whether a lease can expire. A lease stays live while some
//! timer lists it. That is the timer of its `grant` field where the two agree.

use fencepost_language::program::timing::Timing;

use super::{Site, Timer};
use crate::interpreter::Observation;
use crate::property::Monitors;

/// Ends the leases whose last timer has expired since the list `before`.
pub(in crate::interpreter) fn end_promises(
    timers: &[Timer],
    before: &[Timer],
    monitors: &Monitors,
    memory: &mut [u16],
) {
    for promise in before.iter().flat_map(|it| &it.promises) {
        if !timers.iter().any(|it| it.promises.contains(promise))
            && let Some((runs, Some(left))) = monitors.promise(promise.0, promise.1, promise.2)
        {
            (memory[usize::from(runs)], memory[usize::from(left)]) = (0, 0);
        }
    }
}

/// Follows an observation that the ledger has just recorded.
pub(in crate::interpreter) fn track_promises(
    timers: &mut Vec<Timer>,
    timing: &Timing,
    monitors: &Monitors,
    memory: &[u16],
    seen: &Observation,
) {
    match *seen {
        Observation::Granted {
            lock,
            server,
            client,
            lease: Some(length @ 1..),
            ..
        } => {
            let (promise, length) = ((lock, server, client), timing.duration(length));
            for timer in timers.iter_mut().filter(|it| it.most <= length) {
                timer.promises.retain(|it| *it != promise);
            }
            let agrees = |it: &Timer| {
                matches!(it.site, Site::Lease(_) | Site::Promise)
                    && (it.age, it.most, it.clock) == (0, length, None)
            };
            let at = timers.iter().position(agrees).unwrap_or_else(|| {
                timers.push(Timer::new(Site::Promise, length, length, None));
                timers.len() - 1
            });
            timers[at].promises.push(promise);
        }
        Observation::Joined {
            lock,
            server,
            client,
        } => {
            for timer in &mut *timers {
                if timer
                    .promises
                    .iter()
                    .any(|it| (it.0, it.2) == (lock, client))
                {
                    timer.promises.push((lock, server, client));
                }
            }
        }
        _ if timers.iter().all(|it| it.promises.is_empty()) => return,
        _ => {}
    }
    for timer in &mut *timers {
        timer.promises.retain(|it| matches!(monitors.promise(it.0, it.1, it.2), Some((_, Some(left))) if memory[usize::from(left)] > 0));
        timer.promises.sort_unstable();
        timer.promises.dedup();
    }
    timers.retain(|it| it.site != Site::Promise || !it.promises.is_empty());
    let first = timers.partition_point(|it| !it.site.is_ghost());
    sort_ghosts(&mut timers[first..]);
}

/// Puts the timers that only the monitors see into their standard order.
pub(super) fn sort_ghosts(ghosts: &mut [Timer]) {
    ghosts.sort_by(|a, b| (&a.promises, a.most).cmp(&(&b.promises, b.most)));
}
