//! A command that runs on a clock, by either mechanism.

use std::io;
use std::os::unix::process::CommandExt;
use std::process::{Child, Command, ExitStatus};

use nix::sys::signal::{Signal, kill, killpg};
use nix::unistd::Pid;

use super::tracer::Tracer;
use super::{Clock, Mechanism, Timer, filter, sys};
use crate::quiescence::Tree;

/// Dropping it kills the command and its descendants.
pub enum Process {
    /// With [`Mechanism::Library`].
    Preloaded(Child),
    /// With [`Mechanism::Tracer`].
    Traced(Tracer),
}

impl Process {
    /// Starts the command in a process group of its own.
    pub fn spawn(mut command: Command, clock: &Clock, mechanism: Mechanism) -> io::Result<Process> {
        command.process_group(0);
        match mechanism {
            Mechanism::Library => {
                clock.attach(&mut command);
                sys::confine(&mut command, mechanism, vec![filter::guard(mechanism)]);
                command.spawn().map(Process::Preloaded)
            }
            Mechanism::Tracer => Tracer::spawn(command, clock).map(Process::Traced),
        }
    }

    /// The process of the command itself.
    pub fn id(&self) -> Pid {
        match self {
            Process::Preloaded(child) => Pid::from_raw(child.id().cast_signed()),
            Process::Traced(tracer) => tracer.root(),
        }
    }

    /// How it has ended, if it has.
    pub fn try_wait(&mut self) -> io::Result<Option<ExitStatus>> {
        match self {
            Process::Preloaded(child) => child.try_wait(),
            Process::Traced(tracer) => tracer.try_wait(),
        }
    }

    /// Lets Go preempt a goroutine that spins. Call it while waiting for quiescence. Returns whether it woke a thread.
    pub fn allow_preemption(&self) -> io::Result<bool> {
        match self {
            Process::Preloaded(_) => Ok(false),
            Process::Traced(tracer) => tracer.allow_preemption(),
        }
    }

    /// The first of these timers whose end can have an effect.
    pub fn next_timer(&self, tree: &Tree, timers: &[Timer]) -> Option<Timer> {
        let idle = match self {
            Process::Preloaded(_) => Vec::new(),
            Process::Traced(tracer) => tracer.idle_monitors(tree),
        };
        timers
            .iter()
            .copied()
            .filter(|it| !idle.contains(&it.thread))
            .min()
    }

    /// Kills all of its tree but the command itself.
    pub fn kill_descendants(&self) {
        for process in &Tree::of(self.id()).processes[1..] {
            let _ = kill(*process, Signal::SIGKILL); // It may have ended.
        }
    }
}

impl Drop for Process {
    fn drop(&mut self) {
        if let Ok(None) = self.try_wait() {
            self.kill_descendants();
        }
        let _ = killpg(self.id(), Signal::SIGKILL);
        if let Process::Preloaded(child) = self {
            let _ = child.wait();
        }
    }
}
