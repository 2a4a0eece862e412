//! Keeps Go's scheduler working while the clock stands still.
//!
//! Go preempts a goroutine when its *monitor* thread, sysmon, has seen it run for 10 ms. The garbage collector repeats a request to
//! stop after 100 µs. Neither wait would end while the virtual clock stands still. If a process keeps computing at one virtual
//! instant (it *spins*), this module ends those two waits, and shows a later time only to the threads that were waiting. The
//! constants come from Go's `runtime/proc.go`.

use std::io::Result;
use std::path::Path;
use std::time::Duration;

use nix::libc;
use nix::unistd::Pid;

use super::WAKE_SIGNAL;
use super::page::{MICROSECOND, MILLISECOND};
use super::state::{Monitor, State, Thread};
use super::tracee::{Call, Outcome, Tracee, int};
use crate::linking::Linking;
use crate::quiescence::{Tree, processor_time};
use crate::sys::signal_thread;

const MONITOR_FIRST_SLEEP: i64 = 20 * MICROSECOND;
const TIME_SLICE: i64 = 10 * MILLISECOND;
const COLLECTOR_WAIT: i64 = 100 * MICROSECOND;
/// The number of events that Go's network poller asks `epoll_pwait` for. It identifies the calls of Go's scheduler.
pub(super) const POLLED_EVENTS: i32 = 128;
/// A process spins if it has used this much processor time at one instant.
const PATIENCE: Duration = Duration::from_millis(100);

impl Monitor {
    fn sees_spinning(&mut self, now: i64) -> bool {
        let used = processor_time(self.process);
        // `self.limit` is a virtual instant, with the processor time beyond which the process spins at that instant.
        let limit = self.limit.filter(|it| it.0 == now).map(|it| it.1);
        let is_spinning = limit.is_some_and(|it| used > it);
        if is_spinning || limit.is_none() {
            self.limit = Some((now, used + PATIENCE));
        }
        is_spinning
    }
}

/// Whether a thread is parked, or polls the network, as Go does it and glibc does not.
fn is_scheduler_wait(call: &Call) -> bool {
    let [_, second, third, ..] = call.arguments.map(int);
    match call.number {
        libc::SYS_futex => (second, third) == (libc::FUTEX_WAIT | libc::FUTEX_PRIVATE_FLAG, 0),
        libc::SYS_epoll_pwait => third == POLLED_EVENTS,
        _ => false,
    }
}

impl Thread {
    pub(super) fn runs_go(&mut self, tracee: Tracee) -> bool {
        *self.is_go.get_or_insert_with(|| {
            Linking::of(Path::new(&format!("/proc/{}/exe", tracee.0))) == Some(Linking::Go)
        })
    }

    pub(super) fn take_earliest_reading(&mut self) -> i64 {
        match &self.monitor {
            Some(monitor) => monitor.time,
            None => std::mem::take(&mut self.next_reading),
        }
    }
}

impl State {
    /// Recognises the monitor by the length of its first sleep. Returns whether this sleep is one of the scheduler's shorter sleeps,
    /// which only yield to other threads.
    pub(super) fn on_go_sleep(&mut self, tracee: Tracee, duration: i64) -> Outcome<bool> {
        let thread = self.thread(tracee);
        if duration == MONITOR_FIRST_SLEEP && thread.monitor.is_none() {
            thread.monitor = Some(Monitor {
                process: tracee.process()?,
                time: 0,
                limit: None,
            });
        }
        Ok(duration < MONITOR_FIRST_SLEEP)
    }

    /// The monitors that need not wake. While nothing runs, their only job is to take the processor from a goroutine
    /// that is blocked in a system call.
    pub(super) fn idle_monitors(&self, tree: &Tree) -> Vec<Pid> {
        let monitors = self.threads.iter().filter(|it| it.1.monitor.is_some());
        let monitors: Vec<_> = monitors.map(|it| *it.0).collect();
        let is_idle =
            |(thread, call): &(Pid, Call)| monitors.contains(thread) || is_scheduler_wait(call);
        if tree.calls.len() == tree.threads.len() && tree.calls.iter().all(is_idle) {
            monitors
        } else {
            Vec::new()
        }
    }

    /// Ends the waits of the monitor and the garbage collector in each process that spins. Returns whether it woke a thread.
    pub(super) fn allow_preemption(&mut self) -> Result<bool> {
        let now = self.clock.now()?;
        let monitors = self
            .threads
            .values_mut()
            .filter_map(|it| it.monitor.as_mut());
        let spinning: Vec<_> = monitors
            .filter_map(|it| it.sees_spinning(now).then_some(it.process))
            .collect();
        if spinning.is_empty() {
            return Ok(false);
        }
        let mut has_woken = false;
        for (id, thread) in &mut self.threads {
            let process = Tracee(*id)
                .process()
                .ok()
                .filter(|it| spinning.contains(it));
            let Some((wait, process)) = thread.wait.zip(process) else {
                continue;
            };
            let is_futex = wait.call.number == libc::SYS_futex;
            match &mut thread.monitor {
                // In an idle process, the monitor waits on a futex for the next timer.
                Some(monitor) if !is_futex || wait.deadline <= now => {
                    monitor.time = monitor.time.max(now) + TIME_SLICE;
                    self.clock.suspend_vdso(process, monitor.time)?;
                }
                None if is_futex && wait.duration == COLLECTOR_WAIT => {
                    thread.next_reading = wait.deadline;
                    self.clock.suspend_vdso(process, wait.deadline)?;
                }
                _ => continue,
            }
            self.clock.stop_timer(*id, WAKE_SIGNAL)?;
            has_woken |= signal_thread(*id, WAKE_SIGNAL).is_ok();
        }
        Ok(has_woken)
    }
}
