//! Cancellation inside long computations, such as a step with millions of outcomes.
//!
//! An engine runs its work under a [`Deadline`], and long loops call [`checkpoint`]. At a limit the checkpoint
//! unwinds to the nearest [`catch`], so a partial list of successors is never mistaken for a complete one.
//! Without a deadline, checkpoints do nothing.
//!
//! WebAssembly, and any build with `panic = "abort"`, cannot unwind. There the work goes on until a loop that can leave
//! its result open asks [`is_pending`], and [`catch`] then returns the limit.

use std::any::Any;
use std::cell::{Cell, RefCell};
use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};
use std::sync::{Arc, OnceLock};
use std::time::Duration;

pub(crate) use fencepost_semantics::cancel::{MEMORY_STRIDE, checkpoint, checkpoint_growing};
use fencepost_semantics::cancel::{Poll, set_handler};
use web_time::Instant;

use super::{Limit, Limits, memory};

/// How long work that is nearly done may continue after a timeout.
pub(super) const GRACE: Duration = Duration::from_secs(1);

/// An interrupt shortens every grace period to this length. Up to three periods follow each other: for the paths, for
/// the loops and for the confirmation. The command must still end within two seconds.
const GRACE_AFTER_INTERRUPT: Duration = Duration::from_millis(400);

/// Rebuilding counterexamples may also exceed a timeout by the timeout divided by this number.
const OVERRUN: u32 = 10;

thread_local! {
    static CURRENT: RefCell<Option<Deadline>> = const { RefCell::new(None) };
    /// In a build that cannot unwind, the limit at which the work would have been cancelled.
    static PENDING: Cell<Option<Limit>> = const { Cell::new(None) };
}

/// The unwinding payload.
struct Cancelled(Limit);

/// The limits that checkpoints enforce. Clones share one grace period.
#[derive(Clone, Debug)]
pub(super) struct Deadline {
    limits: Limits,
    begin: Instant,
    /// If there is a grace period: its length, and when the limit was first noticed.
    grace: Option<(Duration, Arc<OnceLock<Instant>>)>,
    /// Whether [`charge`] applies.
    pub(super) counts_work: bool,
}

/// Restores the enclosing deadline when dropped.
pub(super) struct Scope(Option<Deadline>);

impl Drop for Scope {
    fn drop(&mut self) {
        CURRENT.set(self.0.take());
    }
}

impl Deadline {
    pub(super) fn new(limits: &Limits, begin: Instant) -> Deadline {
        Deadline {
            limits: limits.clone(),
            begin,
            grace: None,
            counts_work: false,
        }
    }

    /// Returns this deadline, extended by a grace period.
    pub(super) fn with_grace(self, length: Duration) -> Deadline {
        Deadline {
            grace: Some((length, Arc::default())),
            ..self
        }
    }

    /// The deadline for rebuilding the paths to violations that a search has found.
    ///
    /// Rebuilding expands the search's states up to twice more, so its grace period grows with the timeout.
    pub(super) fn for_counterexamples(self) -> Deadline {
        let extra = self.limits.time.unwrap_or_default() / OVERRUN;
        self.with_grace(GRACE + extra)
    }

    /// This thread's deadline, to hand to threads that it starts.
    pub(super) fn current() -> Option<Deadline> {
        CURRENT.with_borrow(Clone::clone)
    }

    /// Applies the deadline to this thread until the scope is dropped.
    pub(super) fn enter(&self) -> Scope {
        set_handler(cancel_at_limit);
        Scope(CURRENT.replace(Some(self.clone())))
    }

    /// Runs `work` under this deadline.
    pub(super) fn run<T>(&self, work: impl FnOnce() -> T) -> Result<T, Limit> {
        let _scope = self.enter();
        catch(work)
    }

    fn expired(&self) -> Option<Limit> {
        let limit = self.limits.is_over(self.begin)?;
        let has_grace_left = self.grace.as_ref().is_some_and(|(length, noticed)| {
            let length = match limit {
                Limit::Interrupted => GRACE_AFTER_INTERRUPT,
                _ => *length,
            };
            noticed.get_or_init(Instant::now).elapsed() < length
        });
        (!has_grace_left).then_some(limit)
    }
}

/// Runs `work` and returns the limit that cancelled it, if one did. Panics pass through.
#[inline]
pub(super) fn catch<T>(work: impl FnOnce() -> T) -> Result<T, Limit> {
    if cfg!(panic = "abort") {
        let enclosing = PENDING.take();
        let result = work();
        return PENDING.replace(enclosing).map_or(Ok(result), Err);
    }
    catch_unwind(AssertUnwindSafe(work)).map_err(|payload| match payload.downcast::<Cancelled>() {
        Ok(cancelled) => cancelled.0,
        Err(panic) => resume_unwind(panic),
    })
}

/// Whether the work is cancelled, in a build that cannot unwind.
pub(super) fn is_pending() -> bool {
    cfg!(panic = "abort") && PENDING.get().is_some()
}

/// For code that catches panics: returns a panic's payload, and lets a cancellation unwind further.
pub(super) fn pass_through(payload: Box<dyn Any + Send>) -> Box<dyn Any + Send> {
    if payload.is::<Cancelled>() {
        resume_unwind(payload)
    } else {
        payload
    }
}

/// A checkpoint that also publishes progress and enforces the limit on states, and optionally that on memory.
pub(super) fn report(progress: crate::Progress, checks_memory: bool) {
    cancel_if(|it| it.limits.exceeded(it.begin, progress));
    if checks_memory {
        reserve(0);
    }
}

/// Enforces the limit on states for work that stores few states, but costs as much as `states` states would.
pub(super) fn charge(states: usize) {
    cancel_if(|deadline| {
        deadline
            .limits
            .too_many(states)
            .filter(|_| deadline.counts_work)
    });
}

/// Cancels the current work unless there is room for `bytes` more.
pub(super) fn reserve(bytes: usize) {
    cancel_if(|deadline| memory::lacks(&deadline.limits, bytes));
}

#[cold]
fn cancel_at_limit(poll: Poll) {
    cancel_if(|deadline| match poll {
        Poll::Time => deadline.expired(),
        Poll::Memory(bytes) => memory::lacks(&deadline.limits, bytes),
    });
}

fn cancel_if(reached: impl FnOnce(&Deadline) -> Option<Limit>) {
    match CURRENT.with_borrow(|it| it.as_ref().and_then(reached)) {
        Some(limit) if cfg!(panic = "unwind") => resume_unwind(Box::new(Cancelled(limit))),
        Some(limit) if !is_pending() => PENDING.set(Some(limit)),
        _ => {}
    }
}

#[cfg(test)]
mod tests {
    use fencepost_semantics::cancel::CLOCK_STRIDE;

    use super::*;
    use crate::{plain_search, threads};

    #[test]
    fn work_counts_as_states_only_on_request() {
        let limits = Limits {
            states: Some(10),
            ..Limits::default()
        };
        let mut deadline = Deadline::new(&limits, Instant::now());
        assert_eq!(deadline.run(|| charge(11)), Ok(()));
        deadline.counts_work = true;
        assert_eq!(deadline.run(|| charge(11)), Err(Limit::States(10)));
    }

    /// Without the shorter grace period, this test would run for a tenth of the timeout.
    #[test]
    fn an_interrupt_ends_the_rebuilding_of_counterexamples_at_any_timeout() {
        for time in [None, Some(Duration::from_hours(1_000))] {
            let limits = Limits {
                time,
                interrupt: Some(Arc::new(true.into())),
                ..Limits::default()
            };
            let deadline = Deadline::new(&limits, Instant::now()).for_counterexamples();
            let rebuilt: Result<(), _> = deadline.run(|| {
                loop {
                    checkpoint();
                }
            });
            assert_eq!(rebuilt, Err(Limit::Interrupted));
        }
    }

    #[test]
    fn cancellation_crosses_threads_and_panic_guards_and_ends_with_its_scope() {
        let limits = Limits {
            interrupt: Some(Arc::new(true.into())),
            ..Limits::default()
        };
        let long = || (0..CLOCK_STRIDE).for_each(|_| checkpoint());
        let work = || {
            threads::each(0..4, |_| {
                catch(|| plain_search::guarded(long, Vec::new).is_ok())
            })
        };
        let results = Deadline::new(&limits, Instant::now()).run(work);
        assert_eq!(results, Ok(vec![Err(Limit::Interrupted); 4]));
        assert_eq!(work(), [Ok(true); 4]);
    }
}
