//! Running timers, and the countdowns that refer to them, in a program with real durations.
//!
//! A *countdown* is a number in the state that stands for a wait, a lease or a `timer` variable. It holds 0 if nothing runs. If it
//! has just started, it holds the index of a duration, or an [`interval`] between two durations. Afterwards it holds a *handle*,
//! which refers to a timer by its position in the state's list.
//!
//! *True time* is the time of a clock that neither drifts nor jumps. The *monitors* detect violations of the properties, and their
//! *ledger* records the leases. A *promise* is one server's lease to one client.

use std::hash::{Hash, Hasher};

use fencepost_language::program::clocks::Rate;
use fencepost_language::program::timing::{MAX_DURATIONS, Nanos};
use fencepost_language::program::{
    ClientId, LockId, PauseTarget, ServerId, ServiceId, ThreadId, Ticks,
};
use smallvec::SmallVec;

/// A running timer.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Timer {
    /// What the timer measures. If the timer is shared, this is the first of its uses.
    pub site: Site,
    /// The timer's shortest duration, measured on its own clock.
    pub least: Nanos,
    /// The timer's longest duration, measured on its own clock.
    pub most: Nanos,
    /// The drifting or jumping clock that drives it; `None` for true time.
    pub clock: Option<u8>,
    /// How far that clock has jumped forwards since the start.
    pub ahead: Nanos,
    /// How far it has jumped backwards.
    pub back: Nanos,
    /// The true time by which a search may postpone its end, because that only wakes a thread up.
    pub slack: Nanos,
    /// The true time since the start.
    pub age: Nanos,
    /// The leases of the monitors' ledger that are live while it runs.
    pub(super) promises: SmallVec<(LockId, ServerId, ClientId), 2>,
}

// Every edge of a search hashes its timers, and one word is much faster than a dozen.
impl Hash for Timer {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        let times = [self.most, self.ahead, self.back, self.slack, self.age];
        let mixed = times
            .iter()
            .fold(self.least, |all, it| all.rotate_left(11) ^ it);
        let promises = self.promises.iter().fold(0_u32, |all, it| {
            all.rotate_left(7) ^ u32::from_le_bytes([it.0.into(), it.1, it.2.into(), 1])
        });
        (self.site, self.clock, promises, mixed).hash(hasher);
    }
}

/// What a timer measures.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum Site {
    /// A `grant` field, by its position among the state's timer variables and grants.
    Lease(u16),
    /// A `timer` variable, by its position among the state's timer variables and grants, or a thread's wait or timeout that
    /// ends with that variable.
    Variable(u16),
    /// The wait or timeout of a thread.
    Wait(ThreadId),
    /// The wait of an operation that a thread has called at a server.
    Operation(ThreadId, ServerId),
    /// The delay of a message to or from a thread.
    Message(ThreadId),
    /// The delay of a notification.
    Notification(ClientId),
    /// The deadline of a `when … within`.
    Action(ServiceId),
    /// The longest duration of a pause.
    Pause(PauseTarget),
    /// The longest duration of a partition.
    Partition,
    /// The time until a clock has reached a threshold of a stored reading.
    Threshold {
        /// The reading, by its position among the stored ones.
        reading: u16,
        /// The clock, as an index into the program's settings.
        setting: u8,
        /// An index into the program's thresholds.
        threshold: u8,
    },
    /// The time until another timer has only so much left.
    Remainder {
        /// The position of that timer.
        of: u16,
        /// An index into the program's remainders.
        left: u8,
    },
    /// The deadline of a ready thread's next step. It is 0 at a label that takes no time.
    Step(ThreadId),
    /// The deadline of a client's handler for a notification.
    Handler(ClientId, u8),
    /// The time after a pause in which its threads are not paused again.
    PauseGap(PauseTarget),
    /// A promise that does not end together with a `grant` field. Only the monitors see it.
    Promise,
    /// The `within` of a pending instance of the selected property. It expires when that time has been exceeded.
    Response(usize),
    /// A dead `timer` variable that is not reset. It expires during a delay.
    Dead,
}

impl Site {
    /// Whether the timer ends by an event of its own. The others are deadlines for ordinary events.
    #[inline]
    pub fn expires(self) -> bool {
        self.is_half_open()
            || self.is_ghost()
            || matches!(
                self,
                Site::Variable(_) | Site::Wait(_) | Site::Operation(..) | Site::PauseGap(_)
            )
    }

    /// Whether the timer expires before all other events of the same instant.
    pub fn is_half_open(self) -> bool {
        self.is_comparison() || matches!(self, Site::Lease(_) | Site::Promise)
    }

    /// Whether the timer stands for the result of comparing an instant or `left of`.
    pub fn is_comparison(self) -> bool {
        matches!(self, Site::Threshold { .. } | Site::Remainder { .. })
    }

    /// Whether a timer with this site has to end before the next timer in the list, whatever the rate of their clock.
    pub(super) fn precedes(self, next: Site) -> bool {
        match (self, next) {
            (
                Site::Threshold {
                    reading, setting, ..
                },
                Site::Threshold {
                    reading: other,
                    setting: on,
                    ..
                },
            ) => (reading, setting) == (other, on),
            (Site::Remainder { of, .. }, Site::Remainder { of: other, .. }) => of == other,
            _ => false,
        }
    }

    /// Whether only the monitors see the timer. It expires during a delay, so that paths do not depend on them.
    pub fn is_ghost(self) -> bool {
        matches!(self, Site::Promise | Site::Response(_))
    }

    /// Whether it is the deadline of a thread's next step.
    pub fn is_step(self) -> bool {
        matches!(self, Site::Step(_))
    }

    /// The thread that waits for the timer.
    pub fn thread(self) -> Option<ThreadId> {
        match self {
            Site::Wait(it) | Site::Operation(it, _) | Site::Message(it) | Site::Step(it) => {
                Some(it)
            }
            _ => None,
        }
    }
}

impl Timer {
    pub(super) fn new(site: Site, min: Nanos, max: Nanos, clock: Option<u8>) -> Timer {
        Timer {
            site,
            least: min,
            most: max,
            clock,
            ahead: 0,
            back: 0,
            slack: 0,
            age: 0,
            promises: SmallVec::new(),
        }
    }

    /// The earliest and the latest age at which it ends, given the rate of each clock.
    pub fn bounds(&self, rates: &[Rate]) -> (Nanos, Nanos) {
        let rate = self.clock.map_or(Rate::TRUE, |it| rates[usize::from(it)]);
        let age = |own| true_time(own + self.back - self.ahead, rate).1;
        (age(self.least), age(self.most))
    }
}

/// How far a clock advances in a true time, rounded down.
pub(super) fn own_time(time: Nanos, rate: Rate) -> Nanos {
    let (own, of) = (rate.of, rate.own);
    true_time(time, Rate { own, of }).0
}

/// The true time in which a clock advances by `own`, rounded down and up. It is 0 if `own` is negative.
pub fn true_time(own: Nanos, rate: Rate) -> (Nanos, Nanos) {
    let (own, speed, per) = (own.max(0), Nanos::from(rate.own), Nanos::from(rate.of));
    let (whole, rest) = ((own / speed).saturating_mul(per), own % speed * per);
    (
        whole.saturating_add(rest / speed),
        whole.saturating_add((rest + speed - 1) / speed),
    )
}

/// The factor of the shortest duration in an [`interval`].
pub const RADIX: Ticks = MAX_DURATIONS + 1;

/// The countdown that refers to the first timer of a state. All lower countdowns have just started.
pub const FIRST_HANDLE: Ticks = RADIX * (RADIX + 1);

/// The countdown that starts a wait between two durations.
pub fn interval(min: Ticks, max: Ticks) -> Ticks {
    if min == max {
        max
    } else {
        (min + 1) * RADIX + max
    }
}

/// The countdown that refers to the timer at a position.
#[inline]
pub fn handle(timer: usize) -> Ticks {
    Ticks::try_from(usize::from(FIRST_HANDLE) + timer).expect("the size of a state is limited")
}

/// The position of the timer to which a countdown refers.
#[inline]
pub fn timer_of(countdown: Ticks) -> Option<usize> {
    countdown.checked_sub(FIRST_HANDLE).map(usize::from)
}
