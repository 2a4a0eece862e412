//! Finds out which process keeps running, and which calls it repeats, when the programs under test never block.
//!
//! Virtual time advances only when all threads are blocked (*at rest*), so a busy wait stops a test. A *tree* is a process with all
//! its descendants. `CALLS` is a word in the clock's shared file, in which the preloaded library or the tracer sets one bit for each
//! kind of call that it sees.

use std::io::Result;
use std::time::Duration;

use nix::unistd::Pid;

use super::{CALLS, Clock};
use crate::quiescence::{Tree, processor_time};

/// The name for each bit of `CALLS`, in the order of `enum call` in `preload/shared.h`. Each name also stands for the variants of
/// its call, as `poll` does for `ppoll`.
const NAMES: [&str; 9] = [
    "poll",
    "select",
    "epoll_wait",
    "nanosleep",
    "futex",
    "sched_yield",
    "read",
    "recv",
    "clock_gettime",
];
/// The processor time that a process must use to count as running. It is also the length of each sleep between two measurements.
const SAMPLE: Duration = Duration::from_millis(50);
/// The most sleeps before the search for a running process gives up.
const MOST_NAPS: usize = 100;

/// What a tree of processes does instead of blocking.
pub struct BusyWait {
    /// The command line of the process that runs most.
    pub command: Vec<String>,
    /// The calls of the tree that wait with a zero timeout, or that read input or the clock.
    pub calls: Vec<&'static str>,
}

impl Clock {
    /// Watches the tree of `root` for a moment. `None` if none of its processes runs.
    pub fn busy_wait(&self, root: Pid) -> Result<Option<BusyWait>> {
        self.write(CALLS, 0)?;
        let processes = Tree::of(root).processes.into_iter();
        let before = Vec::from_iter(processes.map(|it| (it, processor_time(it))));
        let busiest = (0..MOST_NAPS).find_map(|_| {
            std::thread::sleep(SAMPLE);
            let used = |&(id, time)| (processor_time(id).saturating_sub(time), id);
            before.iter().map(used).max().filter(|it| it.0 >= SAMPLE)
        });
        let line = busiest.and_then(|(_, id)| std::fs::read(format!("/proc/{id}/cmdline")).ok());
        let bits = self.get(CALLS)?;
        let made = (0..NAMES.len()).filter(|it| bits & (1 << it) != 0);
        Ok(line.map(|line| BusyWait {
            command: String::from_utf8_lossy(&line)
                .split('\0')
                .filter(|it| !it.is_empty())
                .map(String::from)
                .collect(),
            calls: made.map(|it| NAMES[it]).collect(),
        }))
    }

    /// Sets the bit in `CALLS` for the system call with this number. The tracer calls this, as the library calls `note_call` in
    /// `preload/clock.c`.
    #[cfg(target_arch = "x86_64")]
    pub(super) fn note_call(&self, number: nix::libc::c_long) -> Result<()> {
        use nix::libc;
        let name = match number {
            libc::SYS_poll | libc::SYS_ppoll => "poll",
            libc::SYS_select | libc::SYS_pselect6 => "select",
            libc::SYS_epoll_wait | libc::SYS_epoll_pwait | libc::SYS_epoll_pwait2 => "epoll_wait",
            libc::SYS_nanosleep | libc::SYS_clock_nanosleep => "nanosleep",
            libc::SYS_futex => "futex",
            libc::SYS_read | libc::SYS_readv => "read",
            libc::SYS_recvfrom | libc::SYS_recvmsg => "recv",
            libc::SYS_clock_gettime => "clock_gettime",
            _ => return Ok(()),
        };
        let bit = 1
            << NAMES
                .iter()
                .position(|it| *it == name)
                .expect("it is listed");
        match self.get(CALLS)? {
            bits if bits & bit == 0 => self.write(CALLS, bits | bit),
            _ => Ok(()),
        }
    }
}
