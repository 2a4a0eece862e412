//! The budgets of the searches that `margin` runs after its bisection. With a smaller budget, the report may miss a remedy or an
//! explanation, but no verdict changes.
//!
//! The *bisection* is the binary search for the value of one setting, the *key*, at which the
//! verdict changes. A *remedy* is a change of other settings that makes a violated configuration
//! safe. An *inequality* is the condition on durations under which a counterexample is possible. A
//! *zone* is what a search stores in place of a state if the model has real durations. The numbers
//! are tuning choices.

use super::trials::Effort;

/// The budget for each stage of `--tolerate`, which the user has asked for.
pub(super) const TOLERATE: Effort = Effort {
    checks: 24,
    states: usize::MAX,
};

/// The budget for each kind of remedy.
pub(super) const REMEDY: Effort = Effort {
    checks: 12,
    states: 10_000,
};

/// The budget for each fault. Only a counterexample matters here, and most counterexamples are found early.
pub(super) const FAULT: Effort = Effort {
    checks: 1,
    states: 7_000,
};

/// The number of zones for the second bisection, which considers only the properties about damaged
/// data. Like the first bisection, it needs proofs.
pub(super) const DATA_ZONES: usize = 300_000;

/// The limit that replaces `DATA_ZONES` if a value is already proved safe for all properties, because the answer then adds less.
pub(super) const FURTHER_DATA_ZONES: usize = 30_000;

/// The budget for the inequality of a remedy. Each further counterexample may add only one step to the inequality.
pub(super) const INEQUALITY: Effort = Effort {
    checks: 16,
    states: 20_000,
};

/// The budget for the inequality of the margin's key. These checks are like the checks of the bisection.
pub(super) const EDGE: Effort = Effort {
    checks: 4,
    states: usize::MAX,
};
