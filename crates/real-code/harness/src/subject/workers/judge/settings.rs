//! The judge's settings, and its thresholds with their reasons.

use crate::names::MOST_WORKERS;
use crate::options::Options;
use crate::runner::record::Moment;
use crate::schedule::Schedule;
use crate::time::Millis;

/// A waiter that adds connections in this many instants gets a longer wait. Short work leaves time for no more polls.
pub(super) const SUSPECT_GROWTH: usize = 3;
/// This many in that wait are a leak. A client may open one each for requests, a subscription and a heartbeat.
pub(super) const LEAKING_GROWTH: usize = 4;

/// The least silence that may end a session. Its timeout was measured once, with the rival's polling and jitter.
pub(super) fn shortest_timeout(measured: Millis) -> Millis {
    measured / 2
}

/// The options on which evidence may depend. What is accepted or expected is not among them.
#[derive(Clone, Copy)]
pub(crate) struct Settings {
    pub(super) lease: Millis,
    /// In leases.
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

    /// How long a lease can last without a renewal, since servers look for expired ones only at intervals.
    pub(super) fn longest_lease(self) -> Millis {
        self.lease * 11 / 10
    }

    /// A key that was written this recently is being renewed, even by a library that renews late.
    pub(super) fn renewal_window(self) -> Millis {
        self.lease * 3 / 2
    }

    /// The part of a lease that no margin for drift takes away. Within it, a holder has no reason to stop or not to release.
    pub(super) fn fresh_lease(self) -> Millis {
        self.lease / 2
    }

    /// A longer wait is one for a lease. A waiter that sleeps until the end of a short holder's lease loses 0.7 of it.
    pub(super) fn most_of_lease(self) -> Millis {
        self.lease * 2 / 3
    }

    /// How much sooner than planned work may end, if a worker sleeps in slices.
    pub(super) fn work_tolerance(self) -> Millis {
        self.lease / 20
    }

    /// A renewal that cannot take this long has no margin.
    pub(super) fn instant(self) -> Millis {
        self.lease.div_ceil(20)
    }

    /// Two times this close count as equal, since expiries and sleeps are each rounded to milliseconds.
    pub(super) fn rounding(self) -> Millis {
        self.lease.div_ceil(200)
    }

    /// The leases after which a state counts as permanent. The other half of the horizon is for getting into it.
    pub(super) fn lasting_leases(self) -> u64 {
        self.horizon / 2
    }

    /// The leases without a holder after which a waiter was right to give up. One may pass before a grant expires.
    pub(super) fn futile_leases(self) -> u64 {
        (self.horizon / 3).max(2)
    }
}
