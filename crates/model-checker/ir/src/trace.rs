//! [`Trace`]: a record of what one transition has done.
//!
//! A *transition* is one run of a *command* of the compiled model, and leads from one state to the next. At a *choice*, the
//! command can continue in several ways, and each way gives another transition. The *monitors* are the code that checks the
//! properties. The search stores a counter as its *rank*, which is its position among the counters of its *class*, the counters
//! that it can be compared with.

use fencepost_language::program::{ClassId, CodeId, Pc};
use fencepost_semantics::interpreter::Choices;
use fencepost_semantics::interpreter::cutoff::Cutoffs;
use fencepost_semantics::interpreter::observation::Observation;
use fencepost_semantics::interpreter::signal::Signal;

/// What a transition has done, apart from its writes. While the evaluator records a trace, it does not run the monitors
/// and adds nothing to its [`Findings`](crate::Findings).
#[derive(Debug, Default)]
pub struct Trace {
    /// The alternative that the transition took at each choice that had several alternatives.
    pub choices: Choices,
    /// The source lines that the transition executed, in order. Each is a routine and an index into its lines.
    pub lines: Vec<(CodeId, Pc)>,
    /// The result of each source branch.
    pub branches: Vec<(CodeId, Pc, bool)>,
    /// What the transition reports to the monitors, in order.
    pub inputs: Vec<Input>,
    /// The classes of counters whose ranks the transition has made inexact.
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

/// The lengths of a trace's lists at a choice, in the order of the fields of `Trace`.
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

    /// Discards everything that was recorded after the mark, so that the next alternative of the choice can be recorded.
    pub(super) fn return_to(&mut self, Mark([choices, lines, branches, inputs, lagged]): Mark) {
        self.choices.truncate(choices);
        self.lines.truncate(lines);
        self.branches.truncate(branches);
        self.inputs.truncate(inputs);
        self.lagged.truncate(lagged);
    }
}
