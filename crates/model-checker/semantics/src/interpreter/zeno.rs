//! Zeno detection for the interpreter: a static test for cycles within a tick, and the error and
//! path for a state in a [trap](crate::trap).
//!
//! A *Zeno* execution takes infinitely many steps without letting time pass. A *trap* is a set of states in which time cannot pass,
//! and which only a fault can leave. A model that has a trap is reported as a model error. A *node* is a state of the program
//! together with its monitors.

use fencepost_language::program::{CodeId, Instruction, Pc, Program};
use indexmap::IndexSet;

use super::cutoff::Cutoffs;
use super::event::Event;
use super::product::{Product, ProductState};
use super::run::ModelError;
use crate::cancel;
use crate::choice::Choice;
use crate::trap::{MESSAGE, Traps};

const REMEDY: &str =
    "make one of the repeated steps end the cycle, or let the cycle wait for at least one tick";

/// Whether a program can have a fault-free cycle that keeps the tick from ending. A cycle of `action`s does not count, because an
/// action need never happen.
///
/// A thread need not step twice in a tick, and a message travels for at least one. That leaves `when` rules, handlers
/// that can cause another notification, and operations that wait in a loop.
pub fn may_stop_time(program: &Program) -> bool {
    let mut internal = program.services.iter().flat_map(|it| &it.acts);
    internal.any(|it| !it.is_optional)
        || program
            .lines_of_all_handlers()
            .any(|it| matches!(it, Instruction::Notify { .. }))
        || !program.only_rules_can_stop_time()
}

/// Whether an event rules out that its source state is in a trap.
pub fn is_progress(event: &Event) -> bool {
    event.duration() > 0 || matches!(event, Event::Act { .. })
}

/// A cycle that time cannot get out of.
#[derive(Debug)]
pub struct StoppedTime {
    /// The error, placed at the first line that the cycle executes.
    pub error: ModelError,
    /// The choices from the trapped state up to the first repeated state.
    pub choices: Vec<Choice>,
    /// The position in `choices` at which the cycle starts.
    pub loop_from: usize,
}

/// A fault-free transition within a tick.
struct Step {
    choice: usize,
    line: Option<(CodeId, Pc)>,
    node: ProductState,
}

impl Product {
    /// Whether a node is in a trap, as [`crate::trap`] defines it.
    pub fn is_trapped(&self, node: &ProductState, traps: &Traps<ProductState>) -> bool {
        let successors = |node: &ProductState| {
            let steps = self.zero_time_steps(node)?;
            Some(steps.into_iter().map(|step| step.node).collect())
        };
        traps.find(node, successors).is_some()
    }

    /// Describes the trap that results from always taking the first fault-free transition from a node.
    pub fn stopped_time(&self, node: &ProductState) -> Option<StoppedTime> {
        let mut visited = IndexSet::from([node.clone()]);
        let (mut choices, mut lines) = (Vec::new(), Vec::new());
        let loop_from = loop {
            let step = self.zero_time_steps(visited.last()?)?.into_iter().next()?;
            choices.push(step.choice as Choice);
            lines.push(step.line);
            if let (repeated, false) = visited.insert_full(step.node) {
                break repeated;
            }
        };
        let at = *lines[loop_from..].iter().flatten().next()?;
        let name = &self.world.program.codes[at.0].name;
        let error = ModelError {
            message: format!("in `{name}`: {MESSAGE}"),
            at: Some(at),
            way_out: Some(REMEDY),
        };
        let is_trapped = self.is_trapped(&visited[loop_from], &Traps::default());
        is_trapped.then_some(StoppedTime {
            error,
            choices,
            loop_from,
        })
    }

    /// The fault-free transitions of a node; `None` if it cannot be in a trap.
    fn zero_time_steps(&self, node: &ProductState) -> Option<Vec<Step>> {
        let (events, is_cut) =
            self.world
                .guarded_events(&node.state, &self.highest(node), &Cutoffs::default());
        if is_cut || events.iter().any(is_progress) {
            return None;
        }
        let mut steps = Vec::new();
        for (choice, event) in events.iter().enumerate() {
            cancel::checkpoint_growing(choice, size_of::<Step>());
            let observed = self
                .told(node, event)
                .ok()
                .filter(|it| it.lagged.is_none())?;
            if observed.faults == 0 {
                steps.push(Step {
                    choice,
                    line: observed.lines.first().copied(),
                    node: observed.node,
                });
            }
        }
        Some(steps)
    }
}
