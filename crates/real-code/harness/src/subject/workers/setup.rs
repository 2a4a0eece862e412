//! How workers run a schedule, apart from its faults.

use crate::names::MOST_WORKERS;
use crate::time::Millis;

/// The [burst](crate::runner::run::Driver::BURST) from which on a worker is taken to spin.
pub(super) const BURST: usize = 100;

/// Where a control run cuts a holder off from the lock servers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Silence {
    /// For ever. The number is that of its hold in the run.
    AtHold(usize),
    AtDrop(usize),
    /// Until just after a time, up to which its rivals pause. Each stops `after` its own instant.
    Until {
        holder: usize,
        after: [Option<Millis>; MOST_WORKERS],
        until: Millis,
    },
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Reset {
    /// All except the connection of the fault's request.
    Others,
    All,
}

#[derive(Clone, Copy)]
pub(super) struct Setup<'a> {
    pub(super) lock_key: Option<&'a [u8]>,
    pub(super) alone: Option<usize>,
    pub(super) rounds: usize,
    /// Whether the workers are known to linger.
    pub(super) lingers: bool,
    pub(super) silence: Option<Silence>,
    /// Whether the run starts within the lease of the last one, and ends at its first `hold`.
    pub(super) is_checking_reset: bool,
    /// When the workers start that find no permit left, if not at once. Such a run waits for their
    /// `hold`, for up to two horizons, which is longer than any schedule lets a holder be silent.
    /// It ends at that `hold`, unless its schedule has equal clocks.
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
