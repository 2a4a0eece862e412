//! The system calls that the tracer intercepts to give a process virtual time, and the tracer's responses to the calls that do not wait.
//!
//! The *tracer* is the thread that controls the process with `ptrace`, and a *tracee* is a traced thread. A seccomp *filter* selects
//! the calls at which a tracee stops. A *server* is a lock service or database, as opposed to a process under test. With a *seed*, a
//! process gets a repeatable sequence in place of random bytes.

use std::os::unix::fs::{FileTypeExt, MetadataExt};

use nix::libc;
use nix::sys::signal::Signal;
use seccompiler::{BpfProgram, SeccompAction, SeccompCmpOp};

use super::go::POLLED_EVENTS;
use super::page::SECOND;
use super::state::State;
use super::tracee::{Action, Call, Format, Outcome, Tracee, int};
use super::waits::{TIMED_CALLS, is_processor_clock};
use super::{container, files, frequency};
use crate::filter;

/// `/dev/random` and `/dev/urandom`.
const RANDOM_DEVICES: [u64; 2] = [libc::makedev(1, 8), libc::makedev(1, 9)];
/// A request for more bytes gets a short read, as it would from the kernel.
const MOST_RANDOM_BYTES: u64 = 32 << 20;
/// Where `itimerval` and `itimerspec` have the first expiry, after the interval.
const VALUE: u64 = 16;

/// Builds the seccomp filter. Each rule is a system call with an optional condition `(argument index, comparison, value)`.
pub(super) fn filter(is_server: bool, logs_files: bool, is_in_container: bool) -> BpfProgram {
    let always = [
        libc::SYS_clock_gettime,
        libc::SYS_gettimeofday,
        libc::SYS_time,
        libc::SYS_alarm,
        libc::SYS_setitimer,
        libc::SYS_timer_settime,
        libc::SYS_timerfd_settime,
        libc::SYS_getrandom,
        libc::SYS_connect,
        libc::SYS_setsockopt,
        libc::SYS_getsockopt,
        libc::SYS_restart_syscall,
    ];
    // A traced server has no seed and, being written in Go, no socket timeouts and no Abseil.
    let input = [
        libc::SYS_open,
        libc::SYS_openat,
        libc::SYS_read,
        libc::SYS_readv,
        libc::SYS_recvfrom,
        libc::SYS_recvmsg,
    ];
    let input = input.into_iter().filter(|_| !is_server);
    let timed = TIMED_CALLS
        .iter()
        .map(|it| (it.number, Some((it.argument, SeccompCmpOp::Ne, 0))));
    // For these calls, a timeout of zero means "do not wait", whereas for the other calls it means "no timeout". Go's scheduler
    // calls `epoll_pwait` too often to be stopped for it, and is recognised by its number of events.
    let is_not_go = (2, SeccompCmpOp::Ne, POLLED_EVENTS.cast_unsigned().into());
    let zero_waits = [
        (libc::SYS_poll, Some((2, SeccompCmpOp::Eq, 0))),
        (libc::SYS_epoll_wait, Some((3, SeccompCmpOp::Eq, 0))),
        (libc::SYS_epoll_pwait, Some(is_not_go)),
    ];
    let rules = always
        .into_iter()
        .chain(input)
        .chain(files::calls().filter(|_| logs_files))
        .map(|it| (it, None))
        .chain(container::rules().into_iter().filter(|_| is_in_container))
        .chain(timed)
        .chain(zero_waits);
    filter::compile(rules.collect(), SeccompAction::Trace(0))
}

impl State {
    pub(super) fn on_call(&mut self, tracee: Tracee, call: Call) -> Outcome<Action> {
        self.log_call(tracee, call)?;
        let [first, second, third, ..] = call.arguments;
        match call.number {
            libc::SYS_clock_gettime if is_processor_clock(int(first)) => Ok(Action::Run),
            libc::SYS_clock_gettime => {
                tracee.write_time(second, Format::Timespec, self.reading(tracee, int(first))?)?;
                Ok(Action::Answer(0))
            }
            libc::SYS_gettimeofday => {
                let time = self.reading(tracee, libc::CLOCK_REALTIME)?;
                tracee.write_time(first, Format::Timeval, time)?;
                tracee.write_optional(second, &[0; 8])?;
                Ok(Action::Answer(0))
            }
            libc::SYS_time => {
                let seconds = self.reading(tracee, libc::CLOCK_REALTIME)? / SECOND;
                tracee.write_optional(first, &seconds.to_ne_bytes())?;
                Ok(Action::Answer(seconds))
            }
            libc::SYS_alarm => {
                let left =
                    self.set_alarm(tracee, i64::from(int(first).cast_unsigned()) * SECOND)?;
                Ok(Action::Answer((left + SECOND - 1) / SECOND))
            }
            libc::SYS_setitimer if int(first) == libc::ITIMER_REAL && second != 0 => {
                self.set_interval_timer(tracee, second, third)
            }
            libc::SYS_timer_settime | libc::SYS_timerfd_settime => {
                let [_, _, value @ ..] = tracee.read_words::<4>(third)?;
                self.clock.note_real_timer(call.number, value != [0, 0])?;
                Ok(Action::Run)
            }
            libc::SYS_getrandom => self.fill_randomly(tracee, first, second),
            libc::SYS_getpid => self.on_getpid(tracee),
            libc::SYS_uname => Ok(Action::Replace(call)),
            libc::SYS_kill | libc::SYS_tgkill if self.clock.container()?.is_some() => {
                self.on_signal(call)
            }
            libc::SYS_connect => self.on_connect(tracee, call),
            libc::SYS_setsockopt | libc::SYS_getsockopt => self.on_socket_option(tracee, call),
            libc::SYS_read | libc::SYS_readv | libc::SYS_recvfrom | libc::SYS_recvmsg => {
                self.on_input(tracee, call)
            }
            libc::SYS_open => Ok(frequency::on_open(tracee, first)),
            libc::SYS_openat => Ok(frequency::on_open(tracee, second)),
            libc::SYS_restart_syscall => self.restart_wait(tracee, call),
            _ => self.on_timed_call(tracee, call),
        }
    }

    /// Returns the virtual time that the thread sees on `clock`, in nanoseconds.
    fn reading(&mut self, tracee: Tracee, clock: libc::clockid_t) -> Outcome<i64> {
        self.clock.note_call(libc::SYS_clock_gettime)?;
        self.thread(tracee).zero_waits.has_read_clock = true;
        let earliest = self.thread(tracee).take_earliest_reading();
        Ok(self.clock.origin(clock)? + self.clock.now()?.max(earliest))
    }

    /// Returns what was left of the previous alarm.
    fn set_alarm(&self, tracee: Tracee, duration: i64) -> Outcome<i64> {
        let (process, now) = (tracee.process()?, self.clock.now()?);
        let previous = self.clock.stop_timer(process, Signal::SIGALRM)?;
        if duration > 0 {
            self.clock
                .start_timer(process, Signal::SIGALRM, now + duration)?;
        }
        Ok(previous.map_or(0, |it| (it - now).max(0)))
    }

    /// Handles `setitimer`. A repeating timer is not simulated: it is only noted, which stops the test.
    fn set_interval_timer(&self, tracee: Tracee, new: u64, old: u64) -> Outcome<Action> {
        let interval = tracee.read_time(new, Format::Timeval)?;
        let duration = tracee.read_time(new + VALUE, Format::Timeval)?;
        self.clock
            .note_real_timer(libc::SYS_setitimer, interval > 0 && duration > 0)?;
        let left = self.set_alarm(tracee, duration)?;
        if old != 0 {
            tracee.write_time(old, Format::Timeval, 0)?;
            tracee.write_time(old + VALUE, Format::Timeval, left)?;
        }
        Ok(Action::Answer(0))
    }

    pub(super) fn fill_randomly(
        &self,
        tracee: Tracee,
        address: u64,
        length: u64,
    ) -> Outcome<Action> {
        let length = length.min(MOST_RANDOM_BYTES);
        let Some(bytes) = self.clock.random_bytes(length)? else {
            return Ok(Action::Run);
        };
        tracee.write(address, &bytes)?;
        Ok(Action::Answer(length.cast_signed()))
    }

    fn on_input(&mut self, tracee: Tracee, call: Call) -> Outcome<Action> {
        self.clock.note_call(call.number)?;
        let [descriptor, buffer, length, ..] = call.arguments;
        let Some(file) = tracee.file(descriptor) else {
            return Ok(Action::Run);
        };
        let kind = file.file_type();
        if call.number == libc::SYS_read
            && kind.is_char_device()
            && RANDOM_DEVICES.contains(&file.rdev())
        {
            return self.fill_randomly(tracee, buffer, length);
        }
        match self.receive_timeouts.get(&file.ino()) {
            Some(&duration @ 1..) if kind.is_socket() => {
                self.wait_for_input(tracee, call, duration)
            }
            _ => Ok(Action::Run),
        }
    }
}
