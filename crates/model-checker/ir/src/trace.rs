//! [`Trace`]: a record of what one transition has done.

use fencepost_language::program::{ClassId, CodeId, Pc};
use fencepost_semantics::interpreter::Choices;
use fencepost_semantics::interpreter::cutoff::Cutoffs;
use fencepost_semantics::interpreter::observation::Observation;
use fencepost_semantics::interpreter::signal::Signal;

/// What a transition has done, apart from its writes. While the evaluator records a trace, it does not run the monitors
/// and adds nothing to its [`Findings`](crate::Findings).
#[derive(Debug, Default)]
pub struct Trace {
    /// The alternative that it took at each choice that had several.
    pub choices: Choices,
    /// The source lines that it executed, in order.
    pub lines: Vec<(CodeId, Pc)>,
    /// The result of each source branch.
    pub branches: Vec<(CodeId, Pc, bool)>,
    /// What it reports to the monitors, in order.
    pub inputs: Vec<Input>,
    /// The counter classes whose ranks it has made inexact.
    pub lagged: Vec<ClassId>,
    /// The bounds at which any transition of the command was discarded.
    pub cutoffs: Cutoffs,
}

/// An input of the monitors.
#[derive(Debug)]
pub enum Input {
    Signal(Signal),
    /// An observation, and whether it is a new grant.
    Observation(Observation, bool),
}

/// The lengths of a trace's lists at a choice.
#[derive(Clone, Copy, Default)]
pub(super) struct Mark([usize; 5]);

impl Trace {
    pub(super) fn mark(&self) -> Mark {
        Mark([
            self.choices.len(),
            self.lines.len(),
            self.branches.len(),
            self.inputs.len(),
            self.lagged.len(),
        ])
    }

    pub(super) fn return_to(&mut self, Mark([choices, lines, branches, inputs, lagged]): Mark) {
        self.choices.truncate(choices);
        self.lines.truncate(lines);
        self.branches.truncate(branches);
        self.inputs.truncate(inputs);
        self.lagged.truncate(lagged);
    }
}
