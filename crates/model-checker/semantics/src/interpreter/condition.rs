//! Evaluates the conditions of user properties in a state, and signals the labels that they refer to.
//!
//! A condition is compiled like a routine that reads only its local variables. A *probe* says which part of the global state is
//! copied into one of those variables first. A *history variable* (`Ghost`) is a Boolean that depends on the past of the
//! execution, such as whether a thread is at a label. The property's *monitor* keeps the history variables up to date from the
//! *signals* that the interpreter emits. A property has one *instance* for each value of its `for-each`.

use fencepost_language::program::properties::{Condition, Ghost, Probe};
use fencepost_language::program::{Pc, Program, ThreadId};

use super::run::{Executor, Frame, ModelError, Run};
use super::signal::Signal;
use super::state::{State, Value, initials};

impl State {
    /// The value of a condition for each instance, given the values of the history variables.
    ///
    /// # Errors
    /// If it is undefined in this state, for example because it orders `none`.
    pub fn satisfies(
        &self,
        program: &Program,
        condition: &Condition,
        ghost: &dyn Fn(&Ghost) -> bool,
    ) -> Result<Vec<bool>, ModelError> {
        let values: Result<_, _> = self.with_probes(program, condition, ghost, |run, frame| {
            condition
                .exprs
                .iter()
                .map(|it| run.is_true(frame, it))
                .collect()
        });
        values.map_err(|error| ModelError {
            way_out: Some(
                "a condition is evaluated in every state; guard the value, as in `x is not none and …`",
            ),
            ..error
        })
    }

    /// Runs `evaluate` in a frame that has the values of a condition's probes.
    pub(super) fn with_probes<T>(
        &self,
        program: &Program,
        condition: &Condition,
        ghost: &dyn Fn(&Ghost) -> bool,
        evaluate: impl FnOnce(&mut Run<'_>, &mut Frame) -> T,
    ) -> T {
        let mut frame = Frame {
            code: condition.code,
            locals: initials(program, &program.codes[condition.code].locals),
            executor: Executor::Thread(ThreadId(0)), // Unused: a condition reads only locals.
        };
        for (local, probe) in &condition.probes {
            frame.locals[usize::from(*local)] = match probe {
                Probe::Variable(owner, index) => self.of(*owner)[usize::from(*index)].clone(),
                Probe::Local(thread, index) => {
                    self.threads[*thread].locals[usize::from(*index)].clone()
                }
                Probe::Up(machine) => Value::YesNo(self.is_up(*machine)),
                Probe::Ghost(it) => Value::YesNo(ghost(it)),
            };
        }
        let mut run = Run::for_condition(program, self);
        run.scratch.at = Some((condition.code, 0));
        evaluate(&mut run, &mut frame)
    }
}

impl Run<'_> {
    /// Signals that a thread enters the label of the step at `pc`, if the step has a label. Only a user property needs this
    /// signal.
    pub(super) fn enter_label(&mut self, thread: ThreadId, pc: Pc) {
        if self.program().selected_property().is_some()
            && let Some(label) = self.program().thread_code(thread).label_of_step(pc)
        {
            self.signal(Signal::Label(thread, Some(label.to_owned())));
        }
    }

    /// Signals that a thread is no longer at a label. Only a user property needs this signal.
    pub(super) fn leave_label(&mut self, thread: Option<ThreadId>) {
        if self.program().selected_property().is_some()
            && let Some(thread) = thread
        {
            self.signal(Signal::Label(thread, None));
        }
    }
}
