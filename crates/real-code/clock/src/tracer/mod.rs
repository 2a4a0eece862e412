//! The virtual clock at the level of system calls, for programs that cannot preload the library.
//!
//! The *library* is the other way to give a program virtual time: it replaces functions of glibc. The *harness* is the code of
//! `fencepost test` that starts the programs and moves the clock.
//!
//! A thread of the harness starts the command and traces it and its descendants with `ptrace`. A seccomp filter stops only the
//! [`calls`] that concern time, randomness and [`sockets`]. The tracer maintains the same [`page`] (the clock's shared file) as the
//! library, so the rest of the harness does not need to distinguish the two mechanisms.

mod calls;
mod container;
mod events;
mod files;
mod frequency;
mod go;
mod page;
mod sockets;
mod state;
mod tracee;
mod waits;
mod zero_waits;

use std::io;
use std::io::Result;
use std::process::{Command, ExitStatus};
use std::sync::{Arc, LazyLock, Mutex, MutexGuard, mpsc};
use std::thread::JoinHandle;

use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;
use seccompiler::BpfProgram;

use self::state::State;
use super::{Clock, Mechanism, filter, sys};
use crate::quiescence::Tree;

/// Interrupts a wait. No thread can block it, and the tracer never delivers it.
const WAKE_SIGNAL: Signal = Signal::SIGSTOP;

/// Returns the reason why this machine forbids tracing, or `None` if tracing works.
pub(super) fn obstacle() -> Option<&'static str> {
    static OBSTACLE: LazyLock<Option<String>> = LazyLock::new(|| {
        // A child that gets as far as looking for this program has been traced and filtered.
        let error = confined(
            Command::new("/dev/null/none"),
            calls::filter(false, false, false),
        )
        .status()
        .err()?;
        (error.kind() != io::ErrorKind::NotADirectory).then(|| {
            format!(
                "tracing is forbidden here: {error}. It needs `ptrace` and `seccomp`, \
             kernel.yama.ptrace_scope below 2, and no debugger that follows children"
            )
        })
    });
    OBSTACLE.as_deref()
}

fn confined(mut command: Command, traced_calls: BpfProgram) -> Command {
    let filters = vec![filter::guard(Mechanism::Tracer), traced_calls];
    sys::confine(&mut command, Mechanism::Tracer, filters);
    command
}

/// A traced command. Its descendants end with it, and dropping this kills it.
pub struct Tracer {
    root: Pid,
    state: Arc<Mutex<State>>,
    thread: Option<JoinHandle<Result<ExitStatus>>>,
    outcome: Option<Result<ExitStatus>>,
}

impl Tracer {
    pub(super) fn spawn(command: Command, clock: &Clock) -> Result<Tracer> {
        let state = Arc::new(Mutex::new(State::new(clock.try_clone()?)));
        let is_in_container = clock.container()?.is_some();
        let calls = calls::filter(
            clock.is_server()?,
            clock.file_log.is_some(),
            is_in_container,
        );
        let (sender, receiver) = mpsc::channel();
        let shared = Arc::clone(&state);
        let thread = std::thread::Builder::new().spawn(move || {
            let root = Pid::from_raw(confined(command, calls).spawn()?.id().cast_signed());
            sender.send(root).expect("the caller waits");
            events::trace(root, &shared)
        })?;
        match receiver.recv() {
            Ok(root) => Ok(Tracer {
                root,
                state,
                thread: Some(thread),
                outcome: None,
            }),
            Err(_) => Err(join(thread).expect_err("the command did not start")),
        }
    }

    pub(super) fn root(&self) -> Pid {
        self.root
    }

    pub(super) fn try_wait(&mut self) -> Result<Option<ExitStatus>> {
        let has_ended =
            |thread: &mut JoinHandle<_>| thread.is_finished() || kill(self.root, None).is_err();
        if let Some(thread) = self.thread.take_if(has_ended) {
            self.outcome = Some(join(thread));
        }
        match &self.outcome {
            Some(Ok(status)) => Ok(Some(*status)),
            Some(Err(error)) => Err(io::Error::other(error.to_string())),
            None => Ok(None),
        }
    }

    pub(super) fn idle_monitors(&self, tree: &Tree) -> Vec<Pid> {
        lock(&self.state).idle_monitors(tree)
    }

    pub(super) fn allow_preemption(&self) -> Result<bool> {
        lock(&self.state).allow_preemption()
    }
}

impl Drop for Tracer {
    fn drop(&mut self) {
        if let Some(thread) = self.thread.take() {
            let _ = kill(self.root, Signal::SIGKILL); // It may have ended.
            let _ = thread.join();
        }
    }
}

fn join(thread: JoinHandle<Result<ExitStatus>>) -> Result<ExitStatus> {
    thread.join().expect("the tracer does not panic")
}

fn lock(state: &Mutex<State>) -> MutexGuard<'_, State> {
    state.lock().expect("the tracer does not panic")
}
