//! Before format 7, a proof in ticks had to hold only in lockstep.

use fencepost_language::pace::measures_time;
use fencepost_loader::Model;
use fencepost_search::Verdict;

pub(crate) fn was_enough(model: &Model) -> bool {
    model.format.number < 7
}

/// Whether this verdict with faster steps is only a warning. The file may have meant lockstep, unless it has a
/// counterexample and nothing that measures time.
pub(crate) fn only_warns(model: &Model, verdict: &Verdict, was_interrupted: bool) -> bool {
    was_enough(model)
        && match verdict {
            Verdict::Violated(_) => measures_time(&model.program),
            _ => !was_interrupted,
        }
}
