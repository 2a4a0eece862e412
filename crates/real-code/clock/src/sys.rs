//! All unsafe Rust of Fencepost: the calls for which `nix` and `std` have no safe form.

#![allow(unsafe_code, reason = "each block says why it is sound")]

use std::io;
use std::os::unix::process::CommandExt;
use std::process::Command;

use nix::errno::Errno;
use nix::libc;
use nix::sys::signal::Signal;
use nix::sys::{prctl, ptrace};
use nix::unistd::Pid;
use seccompiler::{BpfProgram, apply_filter};

use super::Mechanism;

/// Makes the child process install the seccomp `filters` before it runs its program, and makes it die with the thread that has
/// spawned it. Under the tracer, that thread also traces the child with `ptrace`.
pub(super) fn confine(command: &mut Command, mechanism: Mechanism, filters: Vec<BpfProgram>) {
    let is_traced = mechanism == Mechanism::Tracer;
    let prepare = move || {
        prctl::set_pdeathsig(Signal::SIGKILL)?;
        // A background job ignores SIGINT. Python would inherit that, and lose a library's `KeyboardInterrupt`.
        // SAFETY: The default action runs no code of this process.
        unsafe { libc::signal(libc::SIGINT, libc::SIG_DFL) };
        if is_traced {
            ptrace::traceme()?;
        }
        for filter in &filters {
            // Emulators do not support seccomp. Only the tracer depends on the filters, because the preloaded library checks
            // connections itself.
            if apply_filter(filter).is_err() && is_traced {
                return Err(io::Error::last_os_error());
            }
        }
        Ok(())
    };
    // SAFETY: Between fork and exec, `prepare` only makes system calls. It neither allocates nor locks.
    unsafe { command.pre_exec(prepare) };
}

/// Sends a signal to one particular thread, so that no other thread of its process can receive the signal.
pub(super) fn signal_thread(thread: Pid, signal: Signal) -> nix::Result<()> {
    // SAFETY: The call takes two integers.
    Errno::result(unsafe { libc::syscall(libc::SYS_tkill, thread.as_raw(), signal as i32) })
        .map(drop)
}

/// The calls for a *tracee*, which is a thread that is traced with `ptrace`. The versions in `nix` cannot report or pass on the
/// real-time signals that glibc and Java use.
#[cfg(target_arch = "x86_64")]
pub(super) mod tracing {
    use nix::errno::Errno;
    use nix::libc::{self, c_long};
    use nix::unistd::Pid;

    /// Waits until a tracee of this thread stops or ends. Returns it with its raw status.
    pub(crate) fn next_event() -> nix::Result<(Pid, i32)> {
        let mut status = 0;
        // SAFETY: The pointer is to a live integer.
        let thread =
            unsafe { libc::waitpid(-1, &raw mut status, libc::__WALL | libc::__WNOTHREAD) };
        Ok((Pid::from_raw(Errno::result(thread)?), status))
    }

    /// Resumes a tracee with `signal`.
    pub(crate) fn deliver(thread: Pid, signal: i32) -> nix::Result<()> {
        // SAFETY: This request treats no argument as a pointer.
        Errno::result(unsafe {
            libc::ptrace(
                libc::PTRACE_CONT,
                thread.as_raw(),
                0_usize,
                c_long::from(signal),
            )
        })
        .map(drop)
    }
}
