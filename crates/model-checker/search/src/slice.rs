//! [`Slice`]: the program [without timing](Program::without_timing), and the properties that it can prove.
//!
//! The *slice* is a simplified copy of the model without most of its timers, and without the
//! threads that only serve timers. It has every execution of the model but far fewer states, so it
//! can prove safety properties cheaply. A violation in the slice does not prove anything.
//!
//! A *hold* is the time in which a client believes that it holds the lock. An *attempt* is one try
//! to acquire the lock, and a *grant* is a period in which the lock service has given the lock to a
//! client. A *gap* is code that never ran.

use std::collections::BTreeSet;
use std::sync::Arc;

use fencepost_language::program::{CodeId, Program};
use fencepost_semantics::coverage::Coverage;
use fencepost_semantics::property::{CheckSet, Monitors};

use crate::driver::pauses;

pub(crate) struct Slice {
    pub(crate) program: Arc<Program>,
    /// The properties that hold in the model if they hold in the slice.
    pub(crate) can_prove: CheckSet,
    omitted: BTreeSet<CodeId>,
}

impl Slice {
    /// Returns `None` if the slice cannot prove any of the properties.
    pub(crate) fn of(model: &Program, asked: CheckSet) -> Option<Slice> {
        let mut untimed = model.without_timing()?;
        // In the model, the timer of a hold and the responses to an omitted thread can end an
        // attempt, which then does not take a newer grant. If the slice has removed either, it
        // cannot prove the properties that depend on attempts.
        let keeps_attempts = !untimed.has_longer_holds && untimed.omitted.is_empty();
        let can_prove = asked.filter(|id| {
            let monitors = || Monitors::new(model, CheckSet::from_iter([id]));
            !id.is_liveness() && (keeps_attempts || !monitors().tracks_attempts())
        });
        if model.timing.is_none() {
            // If the code is unchanged, the slice only lets threads run at any pace, which is not
            // smaller than the other reductions.
            (untimed.program.codes != model.codes).then_some(())?;
            pauses::forget_timeouts(&mut untimed.program);
        }
        (!can_prove.is_empty()).then(|| Slice {
            program: Arc::new(untimed.program),
            can_prove,
            omitted: untimed.omitted,
        })
    }

    /// Removes the gaps that are in code that the slice omits. The remaining gaps are gaps of the
    /// model too.
    pub(crate) fn translate(&self, coverage: &mut Coverage) {
        coverage
            .never
            .retain(|gap| !self.omitted.contains(&gap.code));
    }
}
