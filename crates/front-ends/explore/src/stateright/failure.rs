//! Reports failures from stateright's threads, and stops these threads.
//!
//! When its checker thread dies, stateright shows "Done" and "Safety holds". The failure is recorded
//! before the thread ends, so the server never passes that verdict on.

use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};
use std::sync::{Arc, OnceLock};

use fencepost_memory::Exhausted;

/// The first failure of any of stateright's threads, or `None` if they were stopped before one.
#[derive(Clone, Debug, Default)]
pub(super) struct Failure(Arc<OnceLock<Option<String>>>);

impl Failure {
    pub(super) fn get(&self) -> Option<&str> {
        self.0.get()?.as_deref()
    }

    /// Makes each thread unwind at its next [`Failure::guard`].
    pub(super) fn stop(&self) {
        self.0.get_or_init(|| None);
    }

    /// Records the reason and unwinds the calling thread.
    pub(super) fn raise(&self, reason: &str) -> ! {
        self.0
            .get_or_init(|| Some(format!("stateright's Explorer stopped: {reason}")));
        resume_unwind(Box::new(()))
    }

    /// Runs `work` and raises its panic, if any, as a failure. An answer that is too large is only refused.
    pub(super) fn guard<T>(&self, work: impl FnOnce() -> T) -> T {
        if self.0.get() == Some(&None) {
            resume_unwind(Box::new(()));
        }
        catch_unwind(AssertUnwindSafe(work)).unwrap_or_else(|panic| {
            if panic.is::<Exhausted>() {
                resume_unwind(panic);
            }
            let text = panic.downcast_ref::<String>().map(String::as_str);
            let text = text.or_else(|| panic.downcast_ref::<&str>().copied());
            self.raise(&format!(
                "{}\n  run the command again; if it fails again, please report it with the model",
                text.unwrap_or("it panicked")
            ))
        })
    }
}
