//! The names and readings of a model's clocks, for printed counterexamples. These clocks can drift or jump, and so can differ
//! from *true time*, the time of a perfect clock. A `Frame` is the state between two steps of the counterexample.

use fencepost_language::program::Program;
use fencepost_language::program::clocks::ClockOwner;

use crate::{Frame, Trace, time};

/// The name of the clock with this index, such as "A's clock" or "the clock of lock 2".
pub(super) fn clock(program: &Program, number: u8) -> String {
    let clock = &program.adversary.clocks.all[usize::from(number)];
    match clock.of {
        ClockOwner::Node(_) => format!("{}'s clock", clock.name),
        ClockOwner::Server(..) | ClockOwner::Shared(_) => format!("the clock of {}", clock.name),
    }
}

/// The name and reading of each modelled clock.
pub(super) fn shown(program: &Program, now: &Frame) -> Vec<(String, String)> {
    let clocks = (0..=u8::MAX).zip(&now.clocks);
    clocks
        .map(|(number, shown)| (clock(program, number), time::short(program, *shown)))
        .collect()
}

/// The indices of the clocks that differ from true time somewhere in the trace.
pub(super) fn skewed(trace: &Trace) -> Vec<usize> {
    let differs = |clock: &usize| {
        let mut steps = trace.steps.iter();
        steps.any(|step| i128::from(step.after.clocks[*clock]) != i128::from(step.seen_at()))
    };
    let clocks = 0..trace.program().adversary.clocks.all.len();
    clocks.filter(differs).collect()
}
