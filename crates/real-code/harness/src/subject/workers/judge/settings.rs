//! The judge's settings, and its thresholds with their reasons.
//!
//! The *judge* finds the violations in the record of a run. Its *evidence* says who is to blame. A *round* is one acquisition of the
//! lock, the work and the release. An *instant* is all that happens at one value of the virtual clock. The *horizon* is how long a run
//! goes on after its faults. A *support file* is the code from `fencepost new` that runs a worker's rounds and reports its exceptions.
//! A *grant* is a time in which the servers show that the worker owns the lock. Grants are visible only if the lock's key is known.

use crate::names::MOST_WORKERS;
use crate::options::Options;
use crate::runner::record::Moment;
use crate::schedule::Schedule;
use crate::time::Millis;

/// A waiter that adds connections in this many instants is tested again with a longer wait. Short work leaves no time for more polls.
pub(super) const SUSPECT_GROWTH: usize = 3;
/// Adding connections in this many instants of the longer wait is a leak. A correct client may open three: for requests, a subscription
/// and a heartbeat.
pub(super) const LEAKING_GROWTH: usize = 4;

/// The shortest silence that may end a session. It is only half of the measured timeout, because that was measured once, and includes
/// the rival's polling and jitter.
pub(super) fn shortest_timeout(measured: Millis) -> Millis {
    measured / 2
}

/// The options on which evidence may depend. What is accepted or expected is not among them.
#[derive(Clone, Copy)]
pub(crate) struct Settings {
    pub(super) lease: Millis,
    /// The length of the horizon, in leases.
    pub(super) horizon: u64,
    pub(super) rounds: usize,
    pub(super) permits: usize,
    pub(super) nodes: u8,
    pub(super) relies_on_keepalives: bool,
    /// Whether a server file hides some requests from the record.
    pub(super) ignores_requests: bool,
    /// If only the last round is judged: when it begins, for each worker that no fault excuses.
    pub(super) last_round: Option<[Option<Moment>; MOST_WORKERS]>,
}

impl Settings {
    pub(crate) fn new(options: &Options, schedule: &Schedule) -> Settings {
        Settings {
            lease: options.lease,
            last_round: None,
            horizon: options.horizon,
            rounds: options.rounds_in(schedule),
            permits: options.permits(),
            nodes: options.nodes,
            relies_on_keepalives: options.server.relies_on_keepalives(),
            ignores_requests: options
                .server
                .file()
                .is_some_and(|it| !it.ignored.names().is_empty()),
        }
    }

    pub(crate) fn for_last_round(
        self,
        rounds: usize,
        starts: [Option<Moment>; MOST_WORKERS],
    ) -> Settings {
        Settings {
            rounds,
            last_round: Some(starts),
            ..self
        }
    }

    /// How long a worker may take to act on what it knows: two turns of a loop that polls as the support files do.
    pub(super) fn reaction_time(self) -> Millis {
        self.lease / 4
    }

    /// How long a holder may take to notice a loss: it must ask once in each lease, and then react.
    pub(super) fn detection_time(self) -> Millis {
        self.lease + self.reaction_time()
    }

    /// How long a lease can last without a renewal, since servers look for expired leases only at intervals.
    pub(super) fn longest_lease(self) -> Millis {
        self.lease * 11 / 10
    }

    /// A key that was written this recently is being renewed, even by a library that renews late.
    pub(super) fn renewal_window(self) -> Millis {
        self.lease * 3 / 2
    }

    /// The part of a lease that no margin for clock drift takes away. Within it, a holder has no reason to stop, or to skip the
    /// release.
    pub(super) fn fresh_lease(self) -> Millis {
        self.lease / 2
    }

    /// A wait that is longer than this counts as waiting for a lease to expire. A waiter that sleeps until the end of the lease of a
    /// holder with short work loses 0.7 leases.
    pub(super) fn most_of_lease(self) -> Millis {
        self.lease * 2 / 3
    }

    /// How much sooner than planned work may end, if a worker sleeps in slices.
    pub(super) fn work_tolerance(self) -> Millis {
        self.lease / 20
    }

    /// A very short time. A renewal that would fail if it took this long has no safety margin.
    pub(super) fn instant(self) -> Millis {
        self.lease.div_ceil(20)
    }

    /// Two times this close count as equal, since expiries and sleeps are each rounded to milliseconds.
    pub(super) fn rounding(self) -> Millis {
        self.lease.div_ceil(200)
    }

    /// The number of leases after which a state counts as permanent. The other half of the horizon is for getting into that state.
    pub(super) fn lasting_leases(self) -> u64 {
        self.horizon / 2
    }

    /// The number of leases without a holder after which a waiter was right to give up. One lease may pass before a grant expires.
    pub(super) fn futile_leases(self) -> u64 {
        (self.horizon / 3).max(2)
    }
}
