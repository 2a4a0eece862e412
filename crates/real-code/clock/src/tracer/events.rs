//! The tracer's loop: handles each stop of a thread, and resumes it.
//!
//! The tracer controls each thread (a *tracee*) with `ptrace`. A thread stops when it enters a system call that the seccomp filter
//! selects. The tracer then lets the call run, answers it itself, or replaces it. After a replaced call, the thread stops again so
//! that the tracer can translate the result. `WAKE_SIGNAL` only interrupts a wait, and is never delivered. The *vDSO* is the code
//! that Linux maps into each process so that it can read the time without a system call.

use std::io::{Error, Result};
use std::os::unix::process::ExitStatusExt;
use std::process::ExitStatus;
use std::sync::Mutex;

use nix::errno::Errno;
use nix::libc;
use nix::sys::ptrace::{self, Options};
use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;

use super::state::{State, Thread};
use super::tracee::{Action, Failure, Outcome, Tracee};
use super::{WAKE_SIGNAL, frequency, lock};
use crate::sys::tracing::{deliver, next_event};

const OPTIONS: Options = Options::PTRACE_O_EXITKILL
    .union(Options::PTRACE_O_TRACESECCOMP)
    .union(Options::PTRACE_O_TRACESYSGOOD)
    .union(Options::PTRACE_O_TRACEEXEC)
    .union(Options::PTRACE_O_TRACECLONE)
    .union(Options::PTRACE_O_TRACEFORK)
    .union(Options::PTRACE_O_TRACEVFORK);
/// The signal of a stop at the end of a system call.
const RETURN: i32 = libc::SIGTRAP | 0x80;

/// Returns when `root` and its descendants have ended.
pub(super) fn trace(root: Pid, state: &Mutex<State>) -> Result<ExitStatus> {
    let mut outcome = None;
    loop {
        let (thread, status) = match next_event() {
            Ok(event) => event,
            Err(Errno::EINTR) => continue,
            Err(error) => return outcome.unwrap_or_else(|| Err(Error::other(error))),
        };
        let mut state = lock(state);
        if libc::WIFSTOPPED(status) {
            match state.on_stop(Tracee(thread), status) {
                // A thread can be killed while it is stopped.
                Ok(()) | Err(Failure::Tracee(Errno::ESRCH)) => {}
                Err(Failure::Tracee(error)) => {
                    outcome = Some(Err(Error::other(format!(
                        "cannot trace a process: {error}"
                    ))));
                }
                Err(Failure::Harness(error)) => outcome = Some(Err(error)),
            }
        } else {
            state.threads.remove(&thread);
            if thread == root {
                outcome.get_or_insert(Ok(ExitStatus::from_raw(status)));
            }
        }
        if outcome.is_some() {
            for thread in state.threads.keys() {
                let _ = kill(*thread, Signal::SIGKILL); // It may be ending.
            }
        }
    }
}

impl State {
    fn on_stop(&mut self, tracee: Tracee, status: i32) -> Outcome<()> {
        let is_first = self.threads.is_empty();
        self.threads.entry(tracee.0).or_default();
        // The upper bits of the status have the ptrace event, which is 0 for an ordinary signal.
        match (status >> 16, libc::WSTOPSIG(status)) {
            (0, libc::SIGTRAP) if is_first => {
                ptrace::setoptions(tracee.0, OPTIONS)?;
                self.on_exec(tracee)?;
            }
            (libc::PTRACE_EVENT_EXEC, _) => {
                // The thread that called exec has taken the id of its process.
                let former = ptrace::getevent(tracee.0)?;
                self.threads
                    .retain(|id, _| i64::from(id.as_raw()) != former);
                self.threads.insert(tracee.0, Thread::default());
                self.on_exec(tracee)?;
            }
            (libc::PTRACE_EVENT_SECCOMP, _) => return self.on_entry(tracee),
            (0, RETURN) => self.on_return(tracee)?,
            (0, signal) if signal != WAKE_SIGNAL as i32 => return Ok(deliver(tracee.0, signal)?),
            _ => {}
        }
        Ok(ptrace::cont(tracee.0, None)?)
    }

    fn on_entry(&mut self, tracee: Tracee) -> Outcome<()> {
        let mut registers = tracee.registers()?;
        let call = registers.call();
        let action = match self.on_call(tracee, call) {
            Err(Failure::Tracee(error @ (Errno::EFAULT | Errno::EINVAL))) => {
                Action::Answer(-(error as i64))
            }
            other => other?,
        };
        match action {
            Action::Run => {}
            Action::Answer(result) => tracee.set_registers(registers.skip(result))?,
            Action::Replace(replacement) => {
                self.thread(tracee).replaced = Some(call);
                tracee.set_registers(registers.set_call(replacement))?;
                return Ok(ptrace::syscall(tracee.0, None)?);
            }
        }
        Ok(ptrace::cont(tracee.0, None)?)
    }

    fn on_return(&mut self, tracee: Tracee) -> Outcome<()> {
        let Some(call) = self.thread(tracee).replaced.take() else {
            return Ok(());
        };
        let mut registers = tracee.registers()?;
        let result = registers.result();
        // Programs rely on the kernel to preserve the arguments.
        registers.set_call(call);
        let result = match self.thread(tracee).wait.take() {
            Some(wait) => Some(self.end_wait(tracee, wait, result)?),
            None if call.number == libc::SYS_connect => {
                self.check_connect(tracee, call, result == 0)?
            }
            None if [libc::SYS_open, libc::SYS_openat].contains(&call.number) => {
                frequency::fill(tracee, result);
                Some(result)
            }
            None if call.number == libc::SYS_uname && result == 0 => {
                self.rename_host(tracee, call.arguments[0])?;
                Some(result)
            }
            None => Some(result),
        };
        // `None` means that the thread must make the call again.
        tracee.set_registers(match result {
            Some(result) => registers.set_result(result),
            None => registers.repeat(),
        })
    }

    /// Edits the auxiliary vector. Without the kernel's vDSO, a program reads the time and random bytes by system calls.
    fn on_exec(&mut self, tracee: Tracee) -> Outcome<()> {
        self.log_program(tracee)?;
        let stack = tracee.registers()?.stack();
        let [arguments] = tracee.read_words(stack)?;
        // The stack has the number of arguments, a pointer to each argument, a null pointer, the environment's pointers, another
        // null pointer, and then the auxiliary vector, whose entries are pairs of 8-byte words.
        let mut address = stack + 8 * (arguments.cast_unsigned() + 2);
        // Skips the environment.
        while tracee.read_words(address)? != [0] {
            address += 8;
        }
        for entry in (address + 8..).step_by(16) {
            match tracee.read_words(entry)?.map(i64::cast_unsigned) {
                [libc::AT_NULL, _] => break,
                [libc::AT_SYSINFO_EHDR, vdso] => {
                    let is_replaced = self.thread(tracee).runs_go(tracee)
                        && self.clock.install_vdso(tracee.0, vdso)?;
                    if !is_replaced {
                        tracee.write(entry, &libc::AT_IGNORE.to_ne_bytes())?;
                    }
                }
                [libc::AT_RANDOM, bytes] => _ = self.fill_randomly(tracee, bytes, 16)?,
                _ => {}
            }
        }
        Ok(())
    }
}
