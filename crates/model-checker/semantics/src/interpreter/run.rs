//! The execution context of one event, and its run-time errors.
//!
//! `execute` creates a [`Run`], dispatches the event, and reads the new state and the [`Output`]. The other modules of
//! the interpreter implement instructions and faults as methods of `Run`.
//!
//! - An *event* is one atomic transition of the model, such as a thread's step or a delivery.
//! - *Observations* and *signals* report what happens to the *monitors*, which check the properties.
//! - A variable is *dead* if no code can read its value any more. It is reset, so that states that differ only in it are equal.
//! - A *class* is a set of counters that can be compared with each other. States store *ranks* 1, 2, 3, … in place of their values.

use std::borrow::Cow;
use std::ops::{Deref, DerefMut};
use std::sync::{Arc, OnceLock};

use fencepost_language::program::{
    ClassId, ClientId, CodeId, DataId, DeadVariables, LockId, Pc, Program, ServiceId, ThreadId,
};
use fencepost_language::syntax::ast::Span;
use fencepost_language::transform::notifications::NotificationQueue;

use super::chooser::Chooser;
use super::cutoff::Cutoff;
use super::journal::Entry;
use super::signal::{Agent, Signal};
use super::state::Value;
use super::{Choices, Interpreter, Observation, State};

/// A run-time error in a model, such as a number out of bounds.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ModelError {
    /// The error message.
    pub message: String,
    /// The failing instruction.
    pub at: Option<(CodeId, Pc)>,
    /// A suggested fix.
    pub way_out: Option<&'static str>,
}

impl ModelError {
    /// The source span of the failing instruction.
    #[must_use]
    pub fn span(&self, program: &Program) -> Option<Span> {
        let (code, pc) = self.at?;
        program.codes[code].spans.get(usize::from(pc)).cloned()
    }
}

impl std::fmt::Display for ModelError {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(&self.message)
    }
}

impl std::error::Error for ModelError {}

/// What was executed in an event, in order.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ExecutedCode {
    /// The executed instructions, in order.
    pub lines: Vec<(CodeId, Pc)>,
    /// The result of each branch condition.
    pub branches: Vec<(CodeId, Pc, bool)>,
}

pub(super) type Fallible<T> = Result<T, ModelError>;

/// A state that is copied when it is first changed, so that a condition needs no copy.
pub(super) struct CopyOnWrite<'a>(pub(super) Cow<'a, State>);

impl Deref for CopyOnWrite<'_> {
    type Target = State;

    fn deref(&self) -> &State {
        &self.0
    }
}

impl DerefMut for CopyOnWrite<'_> {
    #[inline]
    fn deref_mut(&mut self) -> &mut State {
        match self.0 {
            Cow::Owned(ref mut state) => state,
            Cow::Borrowed(_) => self.0.to_mut(),
        }
    }
}

/// One execution of one event.
pub(super) struct Run<'a> {
    program: &'a Program,
    /// Disables the reset of dead variables.
    pub(super) keeps_everything: bool,
    /// A cache of [`Program::forget_when_stopped`] for each thread, or empty.
    pub(super) dead_when_stopped: &'a [DeadVariables],
    /// A cache of [`Program::notice_queue`] for each client and notice, or empty.
    pub(super) notice_queues: &'a [OnceLock<Arc<NotificationQueue>>],
    /// The state when the event began.
    pub(super) before: &'a State,
    /// The highest counter of each class when the event began.
    pub(super) highest: &'a [u16],
    /// The state so far.
    pub(super) state: CopyOnWrite<'a>,
    /// Supplies the event's nondeterministic choices.
    pub(super) chooser: Chooser,
    pub(super) output: Output,
    pub(super) scratch: Scratch,
}

/// What an event produces besides the next state.
#[derive(Default)]
pub(super) struct Output {
    /// The input of the property monitors.
    pub(super) observations: Vec<Observation>,
    /// The signals, which are further input for the monitors. Each signal is paired with the number of observations before it.
    pub(super) signals: Vec<(usize, Signal)>,
    /// The number of faults that happened.
    pub(super) faults: u32,
    /// A class in which a counter below the highest was raised, so that ranks cannot replace its values.
    pub(super) inexact_class: Option<ClassId>,
    /// Whether the event exceeded a bound and must be discarded.
    pub(super) is_pruned: bool,
    /// The first exceeded bound that a verdict has to report.
    pub(super) cutoff: Option<Cutoff>,
    pub(super) executed: ExecutedCode,
    /// The reads and writes of variables, if the caller has asked for them.
    pub(super) journal: Option<Vec<Entry>>,
}

/// What the instructions of an event keep for its later instructions.
#[derive(Default)]
pub(super) struct Scratch {
    /// The instruction at which an error is reported.
    pub(super) at: Option<(CodeId, Pc)>,
    /// The current nesting of sends.
    pub(super) send_depth: u32,
    /// The loss rules whose budget this event has used.
    pub(super) charged_losses: Vec<usize>,
    /// The number of the latest id that was created.
    pub(super) latest_id: u16,
    /// Protected values that were written since the snapshots in the caller's locals were last marked outdated.
    pub(super) written: Vec<DataId>,
}

/// One running routine, with its local variables.
#[derive(Clone, Debug)]
pub(super) struct Frame {
    pub(super) code: CodeId,
    pub(super) locals: Vec<Value>,
    pub(super) executor: Executor,
}

/// Who executes code.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Executor {
    /// A thread, or a handler of its client.
    Thread(ThreadId),
    /// A server, on behalf of a thread.
    Server {
        service: ServiceId,
        server: u8,
        /// The caller; `None` for internal actions, faults and restarts.
        thread: Option<ThreadId>,
    },
}

impl<'a> Run<'a> {
    pub(super) fn new(
        interpreter: &'a Interpreter,
        before: &'a State,
        script: Choices,
        highest: &'a [u16],
    ) -> Run<'a> {
        let mut run = Run::for_condition(&interpreter.program, before);
        run.keeps_everything = interpreter.keeps_everything;
        (run.chooser.script, run.highest) = (script, highest);
        run
    }

    /// As [`Run::new`], for evaluating a condition only.
    #[inline]
    pub(super) fn for_condition(program: &'a Program, before: &'a State) -> Run<'a> {
        Run {
            program,
            keeps_everything: false,
            before,
            state: CopyOnWrite(Cow::Borrowed(before)),
            chooser: Chooser::default(),
            highest: &[],
            dead_when_stopped: &[],
            notice_queues: &[],
            output: Output::default(),
            scratch: Scratch::default(),
        }
    }

    pub(super) fn program(&self) -> &'a Program {
        self.program
    }

    pub(super) fn notice_queue(&self, client: ClientId, notice: u8) -> Arc<NotificationQueue> {
        let compute = || Arc::new(self.program.notice_queue(client, notice));
        let at = usize::from(client) * self.program.notices.len() + usize::from(notice);
        self.notice_queues
            .get(at)
            .map_or_else(compute, |it| Arc::clone(it.get_or_init(compute)))
    }

    /// Chooses among at most 255 alternatives.
    pub(super) fn choose(&mut self, among: usize) -> Fallible<usize> {
        if among > usize::from(u8::MAX) {
            return Err(self.error(
                "a choice has at most 255 alternatives: use a smaller range, fewer branches, \
                 or fewer servers for a call that can be lost",
            ));
        }
        Ok(self.chooser.choose(among))
    }

    pub(super) fn emit(&mut self, observation: Observation) {
        self.output.observations.push(observation);
    }

    /// Removes the event from the search.
    pub(super) fn cut(&mut self, cutoff: Cutoff) {
        self.output.is_pruned = true;
        self.output.cutoff.get_or_insert(cutoff);
    }

    pub(super) fn signal(&mut self, signal: Signal) {
        self.output
            .signals
            .push((self.output.observations.len(), signal));
    }

    pub(super) fn signal_all(&mut self, signals: impl IntoIterator<Item = Signal>) {
        signals.into_iter().for_each(|it| self.signal(it));
    }

    /// The thread or handler that executes a frame; `None` for a server.
    pub(super) fn agent(&self, frame: &Frame) -> Option<Agent> {
        let Executor::Thread(thread) = frame.executor else {
            return None;
        };
        let known = &self.program.threads[thread];
        Some(if known.code == frame.code {
            Agent::Thread(thread)
        } else {
            Agent::Handler(known.client)
        })
    }

    /// Records that an instruction is about to execute. Fails if the step seems not to end.
    pub(super) fn note_line(&mut self, code: CodeId, pc: Pc) -> Fallible<()> {
        self.scratch.at = Some((code, pc));
        if self.output.executed.lines.is_empty() {
            self.output.executed.lines.reserve(32);
        }
        self.output.executed.lines.push((code, pc));
        if self.output.executed.lines.len() > MAX_INSTRUCTIONS {
            return Err(self.error(format!(
                "a step does not end: it has run more than {MAX_INSTRUCTIONS} lines"
            )));
        }
        Ok(())
    }

    /// A model error at the current instruction.
    pub(super) fn error(&self, message: impl Into<String>) -> ModelError {
        let at = self.scratch.at;
        let place = at.map(|(code, _)| &self.program().codes[code].name);
        let message = message.into();
        ModelError {
            message: place.map_or(message.clone(), |place| format!("in `{place}`: {message}")),
            at,
            way_out: None,
        }
    }

    /// The client that executes this code, or on whose behalf it is executed.
    pub(super) fn client_of(&self, executor: Executor) -> Option<ClientId> {
        Some(self.program().client_of(thread_of(executor)?))
    }

    pub(super) fn locks(&self) -> impl Iterator<Item = LockId> + use<> {
        self.program().locks.keys()
    }
}

/// A step that executes more instructions is reported as non-terminating.
const MAX_INSTRUCTIONS: usize = 10_000;

/// The thread that executes this, or on whose behalf it is executed.
pub(super) fn thread_of(executor: Executor) -> Option<ThreadId> {
    match executor {
        Executor::Thread(thread) => Some(thread),
        Executor::Server { thread, .. } => thread,
    }
}
