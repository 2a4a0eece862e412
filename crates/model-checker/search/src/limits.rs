//! Resource limits of a search, and its progress.
//!
//! The *frontier* is the set of states that have been found but not yet expanded. The *cheapest* path to a state has the fewest faults,
//! and then the fewest steps.

use std::fmt;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use fencepost_document::wording::counted;
use serde::{Deserialize, Serialize};
use web_time::Instant;

/// Resource limits of a search. `None` means unlimited.
#[derive(Clone, Debug, Default)]
pub struct Limits {
    /// Maximum number of distinct states.
    pub states: Option<usize>,
    /// Maximum memory of this process, in bytes.
    pub memory: Option<usize>,
    /// Timeout.
    pub time: Option<Duration>,
    /// Set this flag to stop the search.
    pub interrupt: Option<Arc<AtomicBool>>,
    /// Receives progress updates.
    pub watch: Option<Arc<ProgressHandle>>,
    /// What earlier searches have used of these limits.
    pub spent: SharedUsage,
}

/// Resources used by searches that share their limits.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct SharedUsage {
    /// Start of the first search; `None` counts from the start of the next.
    pub since: Option<Instant>,
    /// Distinct states found.
    pub states: usize,
}

/// Progress counters that another thread can read.
#[derive(Debug, Default)]
pub struct ProgressHandle {
    /// Distinct states found so far.
    pub states: AtomicUsize,
    /// Transitions on the cheapest path to the state that is explored now.
    pub depth: AtomicUsize,
    /// Size of the frontier.
    pub waiting: AtomicUsize,
}

/// A callback for each update of a [`ProgressHandle`], for a program that has no other thread to read the updates.
pub static PROGRESS_OBSERVER: OnceLock<fn(Progress)> = OnceLock::new();

impl ProgressHandle {
    pub(crate) fn publish(&self, progress: Progress) {
        self.states.store(progress.states, Ordering::Relaxed);
        self.depth.store(progress.depth, Ordering::Relaxed);
        self.waiting.store(progress.waiting, Ordering::Relaxed);
        if let Some(observe) = PROGRESS_OBSERVER.get() {
            observe(progress);
        }
    }
}

/// A snapshot of a search's progress.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Progress {
    /// Distinct states found so far.
    pub states: usize,
    /// Transitions on the cheapest path to the state that is explored now.
    pub depth: usize,
    /// Size of the frontier. The parallel search may count duplicates.
    pub waiting: usize,
}

impl Limits {
    /// Starts the timeout, unless it is running, so that several searches can share it.
    #[must_use]
    pub fn begun(&self) -> Limits {
        let since = self.spent.since.unwrap_or_else(Instant::now);
        let mut begun = self.clone();
        begun.spent.since = Some(since);
        begun
    }

    /// Publishes progress and checks every limit but memory, which each engine tracks itself.
    pub fn exceeded(&self, begin: Instant, progress: Progress) -> Option<Limit> {
        if let Some(watch) = &self.watch {
            watch.publish(progress);
        }
        self.too_many(progress.states)
            .or_else(|| self.is_over(begin))
    }

    /// The state limit, if `states` exceeds what is left of it.
    pub fn too_many(&self, states: usize) -> Option<Limit> {
        let all = self.spent.states.saturating_add(states);
        self.states.filter(|max| all > *max).map(Limit::States)
    }

    /// Checks for a timeout or an interrupt.
    pub fn is_over(&self, begin: Instant) -> Option<Limit> {
        let interrupted = self.interrupt.as_ref();
        if interrupted.is_some_and(|flag| flag.load(Ordering::Relaxed)) {
            return Some(Limit::Interrupted);
        }
        let begin = self.spent.since.unwrap_or(begin);
        let time = self.time.filter(|max| begin.elapsed() > *max);
        time.map(Limit::Time)
    }
}

/// A limit that stopped a search.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Limit {
    /// There are more states than this.
    States(usize),
    /// More than this many bytes were needed.
    Memory(usize),
    /// The system has no more memory for this process.
    NoMemory,
    /// The timeout expired.
    Time(Duration),
    /// The interrupt flag was set.
    Interrupted,
}

impl Limit {
    /// Whether this is a limit on size, within which a smaller search may still fit.
    pub(crate) fn is_size(self) -> bool {
        matches!(self, Limit::States(_) | Limit::Memory(_) | Limit::NoMemory)
    }
}

impl fmt::Display for Limit {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Limit::States(max) => write!(f, "the limit of {}", counted(max, "state")),
            Limit::Memory(bytes) => write!(f, "the limit of {} MiB of memory", bytes >> 20),
            Limit::NoMemory => f.write_str("a lack of memory"),
            Limit::Time(max) => write!(f, "the limit of {} s", max.as_secs_f64()),
            Limit::Interrupted => f.write_str("an interruption"),
        }
    }
}
