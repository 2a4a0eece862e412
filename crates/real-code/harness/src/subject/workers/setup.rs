//! The settings for one run of a lock library's workers, apart from the faults of its schedule.
//!
//! A *hold* is a period in which a worker believes that it has the lock. The worker prints `hold` at its start and `drop` at its
//! end. A *round* is one acquisition with its work and its release, and a *rest* is the sleep between two rounds. A *rival* is
//! another worker that wants the lock. A *control run* is a further run with one thing changed, to compare with. The *horizon* is
//! how long a run goes on after its last fault.

use crate::names::MOST_WORKERS;
use crate::time::Millis;

/// A worker that sends this many requests while the clock stands still is assumed to poll without sleeping. See
/// [`BURST`](crate::runner::run::Driver::BURST).
pub(super) const BURST: usize = 100;

/// Where a control run cuts a holder off from the lock servers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Silence {
    /// The holder is cut off permanently when it prints `hold`. The number is the index of that hold in the run.
    AtHold(usize),
    /// The holder is cut off permanently when it prints `drop`, so that its release never arrives. The number is the index of the
    /// hold.
    AtDrop(usize),
    /// The holder is cut off until just after the time `until`, and its rivals pause up to that time. `after` has, for each worker,
    /// the time after which that worker stops.
    Until {
        holder: usize,
        after: [Option<Millis>; MOST_WORKERS],
        until: Millis,
    },
}

/// Which of a worker's connections to the lock servers break when a fault hits that worker.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Reset {
    /// All connections except the connection of the request at which the fault happens.
    Others,
    All,
}

#[derive(Clone, Copy)]
pub(super) struct Setup<'a> {
    /// The key that shows who has the lock, if it is known.
    pub(super) lock_key: Option<&'a [u8]>,
    /// The only worker that runs, or `None` if all workers run.
    pub(super) alone: Option<usize>,
    pub(super) rounds: usize,
    /// Whether the workers are known to keep running after their last round.
    pub(super) lingers: bool,
    pub(super) silence: Option<Silence>,
    /// Whether the run tests the `reset` command of a server file. Such a run starts within the lease of the previous run, and ends
    /// at its first `hold`.
    pub(super) is_checking_reset: bool,
    /// The time at which the workers start for which no permit is left, if they do not start immediately. Such a run waits for their
    /// `hold` for up to two horizons, which is longer than any schedule lets a holder be silent. It ends at that `hold`, unless its
    /// schedule gives the workers equal clocks.
    pub(super) rivals_start: Option<Millis>,
    /// What each worker adds to the schedule's rest between its rounds.
    pub(super) extra_rests: [Millis; MOST_WORKERS],
    /// Whether the workers have the same process id and different host names.
    pub(super) is_in_containers: bool,
    /// When a fault strikes a worker, these connections between that worker and the lock servers break too.
    pub(super) reset_at_fault: Option<Reset>,
}

impl Setup<'_> {
    pub(super) const ONE_ROUND: Self = Setup {
        lock_key: None,
        alone: None,
        rounds: 1,
        lingers: false,
        silence: None,
        is_checking_reset: false,
        rivals_start: None,
        extra_rests: [0; MOST_WORKERS],
        is_in_containers: false,
        reset_at_fault: None,
    };

    pub(super) fn alone(worker: usize) -> Self {
        Setup {
            alone: Some(worker),
            ..Setup::ONE_ROUND
        }
    }
}
