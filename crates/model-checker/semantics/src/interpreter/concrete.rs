//! The interpreter's concrete mode: no renaming, no dead-variable reset, real counters, ids and versions, instants
//! of any age, and a pause possible between any two steps.
//!
//! Its state space is infinite. [`Product`](super::Product) is the finite abstraction of the same interpreter.
//!
//! Counterexamples are replayed in this mode, so that they show the values that a real system would have. An *observation* is
//! something that a step reports to the properties, such as a write or the grant of a lock.

use std::sync::Arc;

use fencepost_language::program::{CodeId, Machine, Pc, Program};

use super::signal::Signal;
use super::{Event, Interpreter, ModelError, Observation, State};

/// A concrete execution, which is extended step by step.
#[derive(Clone, Debug)]
pub struct Execution {
    interpreter: Interpreter,
    initial: State,
    /// The steps so far.
    pub steps: Vec<Step>,
}

/// One executed event.
#[derive(Clone, Debug)]
pub struct Step {
    /// The event.
    pub event: Event,
    /// The number of faults that the event costs.
    pub faults: u32,
    /// The observations that the event emitted.
    pub seen: Vec<Observation>,
    /// The signals that the event emitted, each with the number of observations before it.
    pub signals: Vec<(usize, Signal)>,
    /// The instructions that the event executed.
    pub lines: Vec<(CodeId, Pc)>,
    /// The resulting state.
    pub after: State,
    /// The most recent id that the execution has generated up to this step.
    latest_id: u16,
}

impl Execution {
    /// The empty execution of a program.
    pub fn new(program: &Program) -> Execution {
        Execution::of_concrete(program.concrete())
    }

    /// As [`Execution::new`], but an event that raises a bounded counter above its bound is not enabled, as in the search.
    pub fn within_counter_bounds(program: &Program) -> Execution {
        let mut concrete = program.concrete();
        let classes = concrete.classes.iter_mut().zip(&program.classes);
        for (class, searched) in classes.filter(|it| !it.1.ranks) {
            class.bound = searched.bound;
        }
        Execution::of_concrete(concrete)
    }

    fn of_concrete(program: Program) -> Execution {
        let interpreter = Interpreter {
            program: Arc::new(program),
            keeps_everything: true,
        };
        Execution {
            initial: interpreter.initial(),
            interpreter,
            steps: Vec::new(),
        }
    }

    /// The program as it is executed.
    pub fn program(&self) -> &Program {
        &self.interpreter.program
    }

    /// The initial state, then the state after each step.
    pub fn states(&self) -> impl Iterator<Item = &State> {
        [&self.initial]
            .into_iter()
            .chain(self.steps.iter().map(|it| &it.after))
    }

    fn state(&self) -> &State {
        self.steps.last().map_or(&self.initial, |step| &step.after)
    }

    /// The events that are enabled at the end of the execution.
    pub fn events(&self) -> Vec<Event> {
        let (state, program) = (self.state(), self.program());
        let mut events = self.interpreter.events(state, &[]);
        if !state.has_begun || state.has_to_arrive(program) {
            return events;
        }
        let rules = program.adversary.pauses.iter().zip(&state.pauses_left);
        for of in rules
            .filter(|(_, left)| **left != Some(0))
            .flat_map(|(rule, _)| &rule.of)
        {
            let node = program.node_of_pause(*of);
            let is_running =
                state.is_up(Machine::Node(node)) && state.paused.iter().all(|it| it.of != *of);
            if is_running
                && !state.is_in_pause_gap(program, *of)
                && !events.contains(&Event::Pause(*of))
            {
                events.push(Event::Pause(*of));
            }
        }
        events
    }

    /// Whether an event is enabled at the end of the execution. Not every possible delay is among the events.
    pub fn allows(&self, event: &Event) -> bool {
        self.state().allows(self.program(), &self.events(), event)
    }

    /// Executes an enabled event.
    pub fn push(&mut self, event: &Event) -> Result<(), ModelError> {
        let mut seen = Vec::new();
        let mut latest_id = self.steps.last().map_or(0, |step| step.latest_id);
        let (successor, signals) =
            self.interpreter
                .execute(self.state(), event, &[], &mut latest_id, &mut seen)?;
        self.steps.push(Step {
            event: event.clone(),
            faults: successor.faults,
            seen,
            signals,
            lines: successor.taken.lines,
            after: successor.state,
            latest_id,
        });
        Ok(())
    }
}
