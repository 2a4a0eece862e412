//! [`Slice`]: the program [without timing](Program::without_timing), and the properties that it can prove.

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
    /// `None` if it can prove none of the properties.
    pub(crate) fn of(model: &Program, asked: CheckSet) -> Option<Slice> {
        let mut untimed = model.without_timing()?;
        // The timer of a hold and the answers to an omitted thread can end an attempt, which then takes no newer grant.
        let keeps_attempts = !untimed.has_longer_holds && untimed.omitted.is_empty();
        let can_prove = asked.filter(|id| {
            let monitors = || Monitors::new(model, CheckSet::from_iter([id]));
            !id.is_liveness() && (keeps_attempts || !monitors().tracks_attempts())
        });
        if model.timing.is_none() {
            // Any pace alone is no smaller than the other reductions.
            (untimed.program.codes != model.codes).then_some(())?;
            pauses::forget_timeouts(&mut untimed.program);
        }
        (!can_prove.is_empty()).then(|| Slice {
            program: Arc::new(untimed.program),
            can_prove,
            omitted: untimed.omitted,
        })
    }

    /// Removes the gaps in the code that the slice omits. The others are gaps of the model too.
    pub(crate) fn translate(&self, coverage: &mut Coverage) {
        coverage
            .never
            .retain(|gap| !self.omitted.contains(&gap.code));
    }
}
