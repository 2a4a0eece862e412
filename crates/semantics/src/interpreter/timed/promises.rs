//! Ends the leases of the monitors' ledger in continuous time.
//!
//! The ledger sees no ticks, so its countdown only says whether a lease can expire. A lease stays live while some
//! timer lists it. That is the timer of its `grant` field where the two agree.

use fencepost_language::program::timing::Timing;

use super::{Site, Timer};
use crate::interpreter::{Observation, State};
use crate::property::Monitors;

impl State {
    /// Ends the leases whose last timer has expired since the state `before`.
    pub(in crate::interpreter) fn end_promises(
        &self,
        before: &State,
        monitors: &Monitors,
        memory: &mut [u16],
    ) {
        for promise in before.timers.iter().flat_map(|it| &it.promises) {
            if !self.timers.iter().any(|it| it.promises.contains(promise))
                && let Some((runs, Some(left))) = monitors.promise(promise.0, promise.1, promise.2)
            {
                (memory[usize::from(runs)], memory[usize::from(left)]) = (0, 0);
            }
        }
    }

    /// Follows an observation that the ledger has just recorded.
    pub(in crate::interpreter) fn track_promises(
        &mut self,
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
                for timer in self.timers.iter_mut().filter(|it| it.most <= length) {
                    timer.promises.retain(|it| *it != promise);
                }
                let agrees = |it: &Timer| {
                    matches!(it.site, Site::Lease(_) | Site::Promise)
                        && (it.age, it.most, it.clock) == (0, length, None)
                };
                let at = self.timers.iter().position(agrees).unwrap_or_else(|| {
                    self.timers
                        .push(Timer::new(Site::Promise, length, length, None));
                    self.timers.len() - 1
                });
                self.timers[at].promises.push(promise);
            }
            Observation::Joined {
                lock,
                server,
                client,
            } => {
                for timer in &mut self.timers {
                    if timer
                        .promises
                        .iter()
                        .any(|it| (it.0, it.2) == (lock, client))
                    {
                        timer.promises.push((lock, server, client));
                    }
                }
            }
            _ => {}
        }
        for timer in &mut self.timers {
            timer.promises.retain(|it| matches!(monitors.promise(it.0, it.1, it.2), Some((_, Some(left))) if memory[usize::from(left)] > 0));
            timer.promises.sort_unstable();
            timer.promises.dedup();
        }
        self.timers
            .retain(|it| it.site != Site::Promise || !it.promises.is_empty());
        let first = self.timers.partition_point(|it| !it.site.is_ghost());
        self.timers[first..].sort_by(|a, b| (&a.promises, a.most).cmp(&(&b.promises, b.most)));
    }
}
