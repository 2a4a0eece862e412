//! Detects the waits and timers that still run in real time, because neither the preloaded library nor the tracer has made them
//! virtual. A test run with such a wait says nothing about the lock library under test.
//!
//! A thread waits in real time if it is blocked in a system call with a timeout, but has no `Timer` on the virtual clock.

use std::fs;
use std::io::Result;
use std::os::unix::fs::MetadataExt;
use std::time::Duration;

use nix::libc;
use nix::unistd::Pid;

use super::{Clock, REAL_TIMER, Timer, timed_socket_word};
use crate::quiescence::{SystemCall, Tree};

const FUTEX: &str = "`futex`";

/// A thread whose virtual wait has ended calls `futex` with a deadline in the past, and can sleep there for a moment.
/// Waits that out, and returns whether it may have been the case.
pub fn let_expired_wait_end(real_wait: Option<&str>) -> bool {
    let may_have_expired = real_wait == Some(FUTEX);
    if may_have_expired {
        std::thread::sleep(Duration::from_millis(100));
    }
    may_have_expired
}

impl Clock {
    /// The timer of the kernel that is set, if any.
    pub fn real_timer(&self) -> Result<Option<&'static str>> {
        Ok(match self.get(REAL_TIMER)?.cast_signed() {
            libc::SYS_timerfd_settime => Some("`timerfd_settime`"),
            libc::SYS_timer_settime => Some("`timer_settime`"),
            libc::SYS_setitimer => Some("a repeating `setitimer`"),
            _ => None,
        })
    }

    /// The threads that wait in real time, each with the name of its call.
    pub fn real_waits(
        &self,
        tree: &Tree,
        timers: &[Timer],
    ) -> impl Iterator<Item = (Pid, &'static str)> {
        let calls = tree.calls.iter();
        calls
            .filter(|(thread, _)| !timers.iter().any(|it| it.is_wait_of(*thread)))
            .filter_map(|(thread, call)| Some((*thread, self.real_wait(*thread, call)?)))
    }

    /// The name of the call in which `thread` sleeps, if it ends after some real time.
    fn real_wait(&self, thread: Pid, call: &SystemCall) -> Option<&'static str> {
        // Each tests the timeout argument at `index`. A null pointer, or a negative number of milliseconds, means no timeout.
        let is_pointer = |index: usize| call.arguments[index] != 0;
        let is_milliseconds = |index: usize| call.arguments[index] & (1 << 31) == 0;
        let is_timed_socket = |is_sending| {
            let file = call.arguments[0];
            self.get(timed_socket_word(file, is_sending))
                .is_ok_and(|inode| {
                    inode != 0
                        && fs::metadata(format!("/proc/{thread}/fd/{file}"))
                            .is_ok_and(|it| it.ino() == inode)
                })
        };
        let (name, is_timed) = match call.number {
            libc::SYS_nanosleep | libc::SYS_clock_nanosleep => ("`nanosleep`", true),
            libc::SYS_futex | libc::SYS_futex_waitv => (FUTEX, is_pointer(3)),
            libc::SYS_ppoll => ("`ppoll`", is_pointer(2)),
            libc::SYS_pselect6 => ("`pselect`", is_pointer(4)),
            libc::SYS_epoll_pwait => ("`epoll_pwait`", is_milliseconds(3)),
            libc::SYS_epoll_pwait2 => ("`epoll_pwait2`", is_pointer(3)),
            libc::SYS_rt_sigtimedwait => ("`sigtimedwait`", is_pointer(2)),
            libc::SYS_semtimedop => ("`semtimedop`", is_pointer(3)),
            libc::SYS_mq_timedreceive | libc::SYS_mq_timedsend => {
                ("a message queue", is_pointer(4))
            }
            libc::SYS_read
            | libc::SYS_readv
            | libc::SYS_recvfrom
            | libc::SYS_recvmsg
            | libc::SYS_recvmmsg
            | libc::SYS_accept
            | libc::SYS_accept4 => ("a call with `SO_RCVTIMEO`", is_timed_socket(false)),
            libc::SYS_write
            | libc::SYS_writev
            | libc::SYS_sendto
            | libc::SYS_sendmsg
            | libc::SYS_sendmmsg
            | libc::SYS_connect => ("a call with `SO_SNDTIMEO`", is_timed_socket(true)),
            #[cfg(target_arch = "x86_64")]
            libc::SYS_epoll_wait => ("`epoll_wait`", is_milliseconds(3)),
            #[cfg(target_arch = "x86_64")]
            libc::SYS_poll => ("`poll`", is_milliseconds(2)),
            #[cfg(target_arch = "x86_64")]
            libc::SYS_select => ("`select`", is_pointer(4)),
            _ => return None,
        };
        is_timed.then_some(name)
    }
}
