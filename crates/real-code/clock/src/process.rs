//! Starts and ends a command that runs on a virtual clock.
//!
//! The command gets the clock by one of two *mechanisms*: a preloaded library, or a tracer that intercepts its system calls. Its
//! *tree* is the command's process with all descendants. *Quiescence* is the state in which all their threads are blocked. A *timer*
//! stands for a thread that waits with a timeout in virtual time.

use std::os::unix::process::CommandExt;
use std::process::{Child, Command, ExitStatus};
use std::time::{Duration, Instant};
use std::{fs, io};

use nix::sys::signal::{Signal, kill, killpg};
use nix::unistd::{Pid, getpgid};

use super::tracer::Tracer;
use super::{Clock, Mechanism, Timer, filter, sys};
use crate::quiescence::{REAL_TIME_LIMIT, Tree};

const NAP: Duration = Duration::from_micros(200);

/// A running command. Dropping this value immediately kills the command and its descendants, and waits until they have closed their
/// files.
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

    /// Returns the command's exit status, if it has ended.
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

    /// Returns the earliest of these timers whose end can have an effect. The timers of Go's idle monitor threads have none.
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

    /// Kills all of its tree but the command itself, and waits until those processes have closed their files.
    pub fn kill_descendants(&self) {
        self.end(&Tree::of(self.id()).processes[1..]);
    }

    /// Kills the processes and waits for their end. Parents must come before their children.
    fn end(&self, processes: &[Pid]) {
        // Stop all processes first, or one process could react to the end of another. The tracer uses SIGSTOP for its own purposes.
        if let Process::Preloaded(_) = self {
            signal_all(processes, Signal::SIGSTOP);
        }
        wait_for_end(&signal_all(processes, Signal::SIGKILL));
    }
}

impl Drop for Process {
    fn drop(&mut self) {
        let group = self.id();
        let tree = match self.try_wait() {
            Ok(None) => Tree::of(group).processes,
            _ => Vec::new(),
        };
        let _ = killpg(group, Signal::SIGKILL); // It may be empty.
        self.end(&tree);
        if let Process::Preloaded(child) = self {
            let _ = child.wait();
            // A process whose parent has exited is no longer in the tree.
            if killpg(group, None).is_ok() {
                self.end(&members(group));
            }
        }
    }
}

/// Returns the processes that got the signal. The other processes have ended, or belong to another user.
fn signal_all(processes: &[Pid], signal: Signal) -> Vec<Pid> {
    let reached = processes.iter().filter(|it| kill(**it, signal).is_ok());
    reached.copied().collect()
}

fn members(group: Pid) -> Vec<Pid> {
    let entries = fs::read_dir("/proc").into_iter().flatten().flatten();
    let processes = entries.filter_map(|it| it.file_name().to_str()?.parse().ok());
    let processes = processes.map(Pid::from_raw);
    processes
        .filter(|it| getpgid(Some(*it)) == Ok(group))
        .collect()
}

/// A process closes its files after it has freed its memory, and before its last thread becomes a zombie.
fn wait_for_end(processes: &[Pid]) {
    let start = Instant::now();
    for process in processes {
        while fs::read_to_string(format!("/proc/{process}/status"))
            .is_ok_and(|it| !(it.contains("\nState:\tZ") && it.contains("\nThreads:\t1\n")))
            && start.elapsed() < REAL_TIME_LIMIT
        {
            std::thread::sleep(NAP);
        }
    }
}
