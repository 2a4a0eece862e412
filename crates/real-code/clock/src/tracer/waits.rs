//! Makes the timeouts of system calls run in virtual time.
//!
//! When a traced thread (a *tracee*) makes a call with a timeout, the tracer records the deadline as a timer of the virtual clock,
//! and lets the thread make the same call without a timeout. When virtual time reaches the deadline, the *harness*, which moves the
//! clock, interrupts the thread with `WAKE_SIGNAL`. The tracer then turns that interruption into the call's result for a timeout.
//!
//! A *zero wait* is a call whose timeout is zero or has already passed. The module `zero_waits` counts them.

use nix::libc::{self, c_long};

use super::WAKE_SIGNAL;
use super::page::MILLISECOND;
use super::state::{State, Wait};
use super::tracee::Format::{self, Timespec, Timeval};
use super::tracee::{Action, Call, Outcome, Tracee, int};

/// The kernel turns this result into `EINTR` if a signal handler runs, and otherwise calls `restart_syscall`.
const ERESTART_RESTARTBLOCK: i64 = 516;
/// The first of the kernel's results for an interrupted call.
const ERESTARTSYS: i64 = 512;

pub(super) struct TimedCall {
    pub(super) number: c_long,
    /// Which argument is the timeout.
    pub(super) argument: u8,
    /// The structure that the timeout argument points to, or `None` if the argument is a number of milliseconds.
    format: Option<Format>,
    /// The error for a timeout, or 0.
    error: i32,
}

const fn timed(number: c_long, argument: u8, format: Option<Format>, error: i32) -> TimedCall {
    TimedCall {
        number,
        argument,
        format,
        error,
    }
}

pub(super) const TIMED_CALLS: &[TimedCall] = &[
    timed(libc::SYS_nanosleep, 0, Some(Timespec), 0),
    timed(libc::SYS_clock_nanosleep, 2, Some(Timespec), 0),
    timed(libc::SYS_futex, 3, Some(Timespec), libc::ETIMEDOUT),
    timed(libc::SYS_poll, 2, None, 0),
    timed(libc::SYS_ppoll, 2, Some(Timespec), 0),
    timed(libc::SYS_select, 4, Some(Timeval), 0),
    timed(libc::SYS_pselect6, 4, Some(Timespec), 0),
    timed(libc::SYS_epoll_wait, 3, None, 0),
    timed(libc::SYS_epoll_pwait, 3, None, 0),
    timed(libc::SYS_epoll_pwait2, 3, Some(Timespec), 0),
    timed(libc::SYS_rt_sigtimedwait, 2, Some(Timespec), libc::EAGAIN),
    timed(libc::SYS_semtimedop, 3, Some(Timespec), libc::EAGAIN),
];

/// Whether the clock measures processor time, which is not made virtual. Negative ids include the processor clocks of other
/// processes and threads.
pub(super) fn is_processor_clock(clock: libc::clockid_t) -> bool {
    matches!(
        clock,
        ..0 | libc::CLOCK_PROCESS_CPUTIME_ID | libc::CLOCK_THREAD_CPUTIME_ID
    )
}

/// What a call's timeout counts from.
enum Base {
    Now,
    OriginOf(libc::clockid_t),
}

/// `None` if this use of the call does not wait for the virtual clock.
fn base(call: Call) -> Option<Base> {
    let [clock, flags, ..] = call.arguments.map(int);
    match call.number {
        libc::SYS_clock_nanosleep if is_processor_clock(clock) => None,
        libc::SYS_clock_nanosleep if flags & libc::TIMER_ABSTIME != 0 => {
            Some(Base::OriginOf(clock))
        }
        libc::SYS_futex => match (
            flags & libc::FUTEX_CMD_MASK,
            flags & libc::FUTEX_CLOCK_REALTIME,
        ) {
            (libc::FUTEX_WAIT, _) => Some(Base::Now),
            (libc::FUTEX_WAIT_BITSET, 0) => Some(Base::OriginOf(libc::CLOCK_MONOTONIC)),
            (libc::FUTEX_WAIT_BITSET, _) => Some(Base::OriginOf(libc::CLOCK_REALTIME)),
            _ => None,
        },
        _ => Some(Base::Now),
    }
}

fn runs_jvm(tracee: Tracee) -> bool {
    std::fs::read_to_string(format!("/proc/{}/maps", tracee.0))
        .is_ok_and(|it| it.contains("/libjvm.so"))
}

impl State {
    pub(super) fn on_timed_call(&mut self, tracee: Tracee, call: Call) -> Outcome<Action> {
        let kind = TIMED_CALLS.iter().find(|it| it.number == call.number);
        let Some((kind, base)) = kind.zip(base(call)) else {
            return Ok(Action::Run);
        };
        let mut untimed = call;
        let argument = &mut untimed.arguments[usize::from(kind.argument)];
        let timeout = match kind.format {
            Some(format) => tracee.read_time(std::mem::take(argument), format)?,
            None => i64::from(int(std::mem::replace(argument, u64::MAX))) * MILLISECOND,
        };
        let now = self.clock.now()?;
        let duration = match base {
            Base::Now if timeout < 0 => {
                self.thread(tracee).zero_waits.repeats = 0;
                return Ok(Action::Run);
            }
            Base::Now => timeout,
            Base::OriginOf(clock) => timeout - self.clock.origin(clock)? - now,
        };
        let is_sleep = [libc::SYS_nanosleep, libc::SYS_clock_nanosleep].contains(&call.number);
        let yields = Action::Replace(Call {
            number: libc::SYS_sched_yield,
            ..call
        });
        let Some(duration) = self.timer_for(tracee, call, duration)? else {
            return Ok(match base {
                // The kernel extends a sleep of zero by its timer slack, which would be a wait in real time.
                Base::Now if is_sleep => yields,
                Base::Now => Action::Run,
                Base::OriginOf(_) => Action::Answer((-kind.error).into()),
            });
        };
        if is_sleep {
            if self.only_yields(tracee, duration)? {
                return Ok(yields);
            }
            untimed.number = libc::SYS_pause;
        }
        let wait = Wait {
            call,
            untimed,
            error: kind.error,
            duration,
            deadline: now + duration,
        };
        self.start_wait(tracee, wait)
    }

    /// The duration of the timer for a wait with this timeout, or `None` if the wait returns immediately.
    fn timer_for(&mut self, tracee: Tracee, call: Call, timeout: i64) -> Outcome<Option<i64>> {
        if timeout > 0 {
            self.thread(tracee).zero_waits.repeats = 0;
            return Ok(Some(timeout));
        }
        self.clock.note_call(call.number)?;
        // Which thread runs a goroutine varies, so a count of one thread's zero waits would differ between runs.
        if self.thread(tracee).runs_go(tracee) || self.clock.is_server()? {
            return Ok(None);
        }
        let now = self.clock.now()?;
        Ok(self.thread(tracee).zero_waits.count(now))
    }

    /// Whether a sleep waits for another thread, and not for the clock.
    fn only_yields(&mut self, tracee: Tracee, duration: i64) -> Outcome<bool> {
        Ok(duration < MILLISECOND
            && if self.thread(tracee).runs_go(tracee) {
                self.on_go_sleep(tracee, duration)?
            } else {
                self.clock.is_server()? || runs_jvm(tracee)
            })
    }

    pub(super) fn wait_for_input(
        &mut self,
        tracee: Tracee,
        call: Call,
        duration: i64,
    ) -> Outcome<Action> {
        let wait = Wait {
            call,
            untimed: call,
            error: libc::EAGAIN,
            duration,
            deadline: self.clock.now()? + duration,
        };
        self.start_wait(tracee, wait)
    }

    /// A traced thread is interrupted even by the signals that it ignores. Its wait goes on, with the same deadline.
    pub(super) fn restart_wait(&mut self, tracee: Tracee, call: Call) -> Outcome<Action> {
        match self.thread(tracee).interrupted.take() {
            Some(wait) if wait.call.arguments == call.arguments => self.start_wait(tracee, wait),
            _ => Ok(Action::Run),
        }
    }

    fn start_wait(&mut self, tracee: Tracee, wait: Wait) -> Outcome<Action> {
        self.clock
            .start_timer(tracee.0, WAKE_SIGNAL, wait.deadline)?;
        self.thread(tracee).wait = Some(wait);
        Ok(Action::Replace(wait.untimed))
    }

    /// Translates the result of the call without a timeout.
    pub(super) fn end_wait(&mut self, tracee: Tracee, wait: Wait, result: i64) -> Outcome<i64> {
        let deadline = self.clock.stop_timer(tracee.0, WAKE_SIGNAL)?;
        let was_signalled = -result == i64::from(libc::EINTR)
            || (ERESTARTSYS..=ERESTART_RESTARTBLOCK).contains(&-result);
        let has_timed_out = was_signalled && deadline.is_none();
        let is_interrupted = was_signalled && !has_timed_out;

        let left = (wait.deadline - self.clock.now()?).max(0);
        // Some calls report the time that is left. For the other calls, the address is null and nothing is written.
        let arguments = wait.call.arguments;
        let (address, format) = match (wait.call.number, base(wait.call)) {
            (libc::SYS_nanosleep, _) if is_interrupted => (arguments[1], Timespec),
            (libc::SYS_clock_nanosleep, Some(Base::Now)) if is_interrupted => {
                (arguments[3], Timespec)
            }
            (libc::SYS_ppoll, _) => (arguments[2], Timespec),
            (libc::SYS_pselect6, _) => (arguments[4], Timespec),
            (libc::SYS_select, _) => (arguments[4], Timeval),
            _ => (0, Timespec),
        };
        let _ = tracee.write_time(address, format, left); // The kernel, too, accepts a timeout in read-only memory.

        if is_interrupted {
            self.thread(tracee).interrupted = Some(wait);
            return Ok(-ERESTART_RESTARTBLOCK);
        }
        if !has_timed_out {
            return Ok(result);
        }
        // After a timeout, `select` returns its three sets of descriptors empty.
        if [libc::SYS_select, libc::SYS_pselect6].contains(&wait.call.number) {
            let empty = vec![0; int(arguments[0]).cast_unsigned().div_ceil(8) as usize];
            arguments[1..=3]
                .iter()
                .try_for_each(|set| tracee.write_optional(*set, &empty))?;
        }
        Ok((-wait.error).into())
    }
}
