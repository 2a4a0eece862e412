//! The execution context of one event: the state being changed, scripted nondeterministic choices,
//! emitted observations, and run-time errors.

use std::borrow::Cow;
use std::ops::{Deref, DerefMut};

use fencepost_language::program::{ClassId, CodeId, DeadVariables, LockId, Pc, Program, ThreadId};
use fencepost_language::syntax::ast::Span;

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
        program.codes[usize::from(code)]
            .spans
            .get(usize::from(pc))
            .cloned()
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

/// Replays a script of choices and records the alternatives, for depth-first enumeration.
#[derive(Debug, Default)]
pub(super) struct Chooser {
    /// The choices to make; 0 beyond its end.
    pub(super) script: Choices,
    /// What was chosen.
    pub(super) chosen: Choices,
    /// The number of alternatives at each choice.
    pub(super) among: Choices,
}

impl Chooser {
    /// Chooses an index. A single alternative is not recorded.
    fn choose(&mut self, among: usize) -> usize {
        if among <= 1 {
            return 0;
        }
        let choice = self.script.get(self.chosen.len()).copied().unwrap_or(0);
        self.chosen.push(choice);
        self.among.push(u8::try_from(among).unwrap_or(u8::MAX));
        usize::from(choice)
    }

    /// The choices that come next, depth first; `None` after the last.
    pub(super) fn next(&self) -> Option<Choices> {
        let last = (0..self.chosen.len())
            .rev()
            .find(|at| self.chosen[*at] + 1 < self.among[*at])?;
        let mut script: Choices = self.chosen[..=last].into();
        script[last] += 1;
        Some(script)
    }
}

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

pub(super) struct Run<'a> {
    program: &'a Program,
    pub(super) keeps_everything: bool,
    /// The state when the event began.
    pub(super) before: &'a State,
    pub(super) state: CopyOnWrite<'a>,
    pub(super) seen: Vec<Observation>,
    pub(super) chooser: Chooser,
    /// The highest number of each class when the event began.
    pub(super) highest: &'a [u16],
    /// [`Program::forget_when_stopped`] for each thread, or empty if the caller has not kept that.
    pub(super) dead_when_stopped: &'a [DeadVariables],
    pub(super) faults: u32,
    pub(super) inexact_class: Option<ClassId>,
    /// Whether the event exceeded a bound and must be discarded.
    pub(super) is_pruned: bool,
    pub(super) taken: ExecutedCode,
    /// The line at which an error is reported.
    pub(super) at: Option<(CodeId, Pc)>,
    /// The current nesting of sends.
    pub(super) depth: u32,
    /// The loss rules already charged in this event.
    pub(super) lost: Vec<usize>,
    /// The number of the latest id that was made in this event.
    pub(super) latest_id: u16,
    /// The guard that has removed the event, if one has.
    pub(super) cutoff: Option<Cutoff>,
    /// Values that were written since the snapshots in the caller's locals were last marked outdated.
    pub(super) written: Vec<fencepost_language::program::DataId>,
    /// Signals, each with the number of observations before it.
    pub(super) signals: Vec<(usize, Signal)>,
    /// `None` unless accesses are recorded.
    pub(super) journal: Option<Vec<Entry>>,
}

/// An activation record.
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
        service: u8,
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
            seen: Vec::new(),
            chooser: Chooser::default(),
            highest: &[],
            dead_when_stopped: &[],
            faults: 0,
            inexact_class: None,
            is_pruned: false,
            taken: ExecutedCode::default(),
            depth: 0,
            lost: Vec::new(),
            latest_id: 0,
            cutoff: None,
            written: Vec::new(),
            signals: Vec::new(),
            journal: None,
            at: None,
        }
    }

    pub(super) fn program(&self) -> &'a Program {
        self.program
    }

    /// Chooses among at most 255 alternatives.
    pub(super) fn choose(&mut self, among: usize) -> Fallible<usize> {
        if among > usize::from(u8::MAX) {
            return Err(self.error(format!(
                "a free choice among {among} is too much: at most 255"
            )));
        }
        Ok(self.chooser.choose(among))
    }

    pub(super) fn emit(&mut self, observation: Observation) {
        self.seen.push(observation);
    }

    /// Removes the event from the search.
    pub(super) fn cut(&mut self, cutoff: Cutoff) {
        self.is_pruned = true;
        self.cutoff.get_or_insert(cutoff);
    }

    pub(super) fn signal(&mut self, signal: Signal) {
        self.signals.push((self.seen.len(), signal));
    }

    pub(super) fn signal_all(&mut self, signals: impl IntoIterator<Item = Signal>) {
        signals.into_iter().for_each(|it| self.signal(it));
    }

    /// The thread or handler that executes a frame; `None` for a server.
    pub(super) fn agent(&self, frame: &Frame) -> Option<Agent> {
        let Executor::Thread(thread) = frame.executor else {
            return None;
        };
        let known = &self.program.threads[usize::from(thread)];
        Some(match known.code == frame.code {
            true => Agent::Thread(thread),
            false => Agent::Handler(known.client),
        })
    }

    pub(super) fn note_line(&mut self, code: CodeId, pc: Pc) -> Fallible<()> {
        self.at = Some((code, pc));
        self.taken.lines.push((code, pc));
        if self.taken.lines.len() > MAX_INSTRUCTIONS {
            return Err(self.error(format!(
                "a step that does not end: more than {MAX_INSTRUCTIONS} lines"
            )));
        }
        Ok(())
    }

    /// A model error at the current instruction.
    pub(super) fn error(&self, message: impl Into<String>) -> ModelError {
        let at = self.at;
        let place = at.map(|(code, _)| &self.program().codes[usize::from(code)].name);
        let message = message.into();
        ModelError {
            message: place.map_or(message.clone(), |place| format!("in `{place}`: {message}")),
            at,
            way_out: None,
        }
    }

    /// The client that executes this code, or on whose behalf it is executed.
    pub(super) fn client_of(&self, executor: Executor) -> Option<u8> {
        let thread = match executor {
            Executor::Thread(thread) => Some(thread),
            Executor::Server { thread, .. } => thread,
        }?;
        Some(self.program().client_of(thread))
    }

    pub(super) fn locks(&self) -> impl Iterator<Item = LockId> + use<> {
        (0..).take(self.program().locks.len())
    }
}

/// A step that executes more instructions is reported as non-terminating.
const MAX_INSTRUCTIONS: usize = 10_000;
