//! Estimates what makes a state space large, and which smaller configurations would shrink it most.
//!
//! A *slot* is one variable of the compiled model's state. The estimate counts the values that each
//! slot takes in random walks through the model.

use std::collections::HashMap;
use std::sync::Arc;

use fencepost_compiler::{Compiled, Options};
use fencepost_document::collections::OrderBy;
use fencepost_language::program::Program;
use fencepost_semantics::next_state::NextState;
use fencepost_semantics::property::CheckSet;
use web_time::Instant;

use crate::cancel::Deadline;
use crate::parallel::slot_values;
use crate::{Limits, Task};

/// The variables of a model, by the number of values that they take.
#[derive(Clone, Debug)]
pub struct Size {
    /// Each variable that changes, with its estimated number of values. The largest come first.
    pub variables: Vec<(String, usize)>,
    asked: CheckSet,
}

impl Size {
    /// Samples this many states. `None` if the model cannot be compiled within the limits.
    pub fn estimate(task: &Task, states: usize, limits: &Limits) -> Option<Size> {
        let system: Arc<dyn NextState> = Arc::new(compile(&task.program, task.asked, limits)?);
        // This slot only records which properties were violated, and is not a variable of the
        // model.
        let violated = system.violated().map(usize::from);
        let slots = system
            .slots()
            .iter()
            .zip(slot_values(&system, states, limits));
        let mut variables: Vec<_> = slots
            .enumerate()
            .filter(|(slot, (_, values))| *values > 1 && Some(*slot) != violated)
            .map(|(_, (slot, values))| (slot.name.clone(), values))
            .collect();
        variables.order_by(|(_, values)| std::cmp::Reverse(*values));
        Some(Size {
            variables,
            asked: system.checks().asked,
        })
    }

    /// The bits per state that another configuration of the model saves, because it removes variables or narrows them.
    #[allow(
        clippy::cast_precision_loss,
        reason = "a slot has at most 65,536 values"
    )]
    pub fn saving(&self, smaller: &Arc<Program>, limits: &Limits) -> Option<f64> {
        let compiled = compile(smaller, self.asked, limits)?;
        let slots = compiled.slots().iter();
        let ranges: HashMap<_, _> = slots
            .map(|it| (&it.name, usize::from(it.most) + 1))
            .collect();
        let saved = self.variables.iter().map(|(name, values)| {
            let left = ranges.get(name).map_or(1, |range| *range.min(values));
            (*values as f64 / left as f64).log2()
        });
        Some(saved.sum())
    }
}

fn compile(program: &Arc<Program>, asked: CheckSet, limits: &Limits) -> Option<Compiled> {
    let compile = || Compiled::new(program, asked, Options::default()).ok();
    Deadline::new(limits, Instant::now()).run(compile).ok()?
}
