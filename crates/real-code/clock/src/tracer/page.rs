//! Reads and writes the clock's shared page on behalf of a traced process, as the preloaded library does for other processes.
//!
//! The *page* is the clock's file, an array of 64-bit *words*. Constants such as `NOW` are indexes into it. A *timer* is a slot of
//! several words for a thread that waits until a deadline. Its `THREAD` word is zero if the slot is free, and its `TIMEOUT` word is
//! zero once the timer has expired. Times are in nanoseconds.

use std::io::Result;
use std::net::{IpAddr, Ipv4Addr, SocketAddr};

use nix::libc;
use nix::sys::signal::Signal;
use nix::unistd::Pid;

use crate::{
    Clock, DEADLINE, FIRST_CLOSED_PORT, FIRST_PORT, IS_SERVER, LEAD, MONOTONIC_ORIGIN, NOW, PORTS,
    RANDOM_STATE, REAL_TIMER, REALTIME_ORIGIN, REFUSED_HOST, REFUSED_PORT, SIGNAL, THREAD, TIMEOUT,
    WALL_OFFSET, timer_slots, too_many_timers, word,
};

pub(super) const MICROSECOND: i64 = 1000;
pub(super) const MILLISECOND: i64 = 1_000_000;
pub(super) const SECOND: i64 = 1_000_000_000;
// As in `preload/clock.c`.
pub(super) const NEVER: i64 = 4_000_000_000 * SECOND;

impl Clock {
    pub(super) fn try_clone(&self) -> Result<Clock> {
        Ok(Clock {
            file: self.file.try_clone()?,
            path: self.path.clone(),
            library: self.library.clone(),
            vdsos: self.vdsos.clone(),
            file_log: self.file_log.clone(),
        })
    }

    pub(super) fn now(&self) -> Result<i64> {
        self.get(NOW).map(u64::cast_signed)
    }

    pub(super) fn is_server(&self) -> Result<bool> {
        Ok(self.get(IS_SERVER)? != 0)
    }

    /// What `clock` shows when [`Clock::now`] is zero.
    pub(super) fn origin(&self, clock: libc::clockid_t) -> Result<i64> {
        let origin = match clock {
            libc::CLOCK_REALTIME | libc::CLOCK_REALTIME_COARSE | libc::CLOCK_TAI => {
                REALTIME_ORIGIN + self.get(WALL_OFFSET)?.cast_signed()
            }
            _ => MONOTONIC_ORIGIN,
        };
        Ok(origin + self.get(LEAD)?.cast_signed())
    }

    pub(super) fn start_timer(&self, thread: Pid, signal: Signal, deadline: i64) -> Result<()> {
        let page = self.read()?;
        let slot = timer_slots()
            .find(|it| word(&page, it + THREAD) == 0)
            .ok_or_else(too_many_timers)?;
        self.write(slot + DEADLINE, deadline.cast_unsigned())?;
        self.write(slot + SIGNAL, signal as u64)?;
        self.write(slot + TIMEOUT, 1)?;
        self.write(slot + THREAD, thread.as_raw().cast_unsigned().into())
    }

    /// Frees a timer. Returns its deadline, unless it has expired.
    pub(super) fn stop_timer(&self, thread: Pid, signal: Signal) -> Result<Option<i64>> {
        let page = self.read()?;
        let thread = u64::from(thread.as_raw().cast_unsigned());
        let is_wanted = |slot: &usize| {
            word(&page, slot + THREAD) == thread && word(&page, slot + SIGNAL) == signal as u64
        };
        let Some(slot) = timer_slots().find(is_wanted) else {
            return Ok(None);
        };
        self.write(slot + THREAD, 0)?;
        Ok((word(&page, slot + TIMEOUT) != 0).then(|| word(&page, slot + DEADLINE).cast_signed()))
    }

    pub(super) fn note_real_timer(&self, call: libc::c_long, is_set: bool) -> Result<()> {
        match is_set {
            true => self.write(REAL_TIMER, call.cast_unsigned()),
            false if self.get(REAL_TIMER)? == call.cast_unsigned() => self.write(REAL_TIMER, 0),
            false => Ok(()),
        }
    }

    /// Returns the next bytes of the same pseudo-random sequence as `preload/random.c`, or `None` if the process has no seed.
    pub(super) fn random_bytes(&self, length: u64) -> Result<Option<Vec<u8>>> {
        let mut state = self.get(RANDOM_STATE)?;
        if state == 0 {
            return Ok(None);
        }
        let next = |_| {
            let bits = (state ^ (state >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
            state = state.wrapping_add(0x9e37_79b9_7f4a_7c15);
            (bits ^ (bits >> 27))
                .wrapping_mul(0x94d0_49bb_1331_11eb)
                .to_be_bytes()[0]
        };
        let bytes = (0..length).map(next).collect();
        self.write(RANDOM_STATE, state)?;
        Ok(Some(bytes))
    }

    /// Whether the process may connect to this address. If the process was not given the address, this records it in the page.
    pub(super) fn admits(&self, address: SocketAddr) -> Result<bool> {
        if self.is_server()? {
            return Ok(address.ip().to_canonical().is_loopback());
        }
        let (page, port) = (self.read()?, u64::from(address.port()));
        let is_among = |first: usize| (first..first + PORTS).any(|it| word(&page, it) == port);
        let host = match address.ip() {
            IpAddr::V4(host) => host.to_ipv6_mapped(),
            IpAddr::V6(host) => host,
        };
        // A client of `localhost` may try ::1 first.
        if !is_among(FIRST_PORT)
            || !(host.is_loopback() || host.to_canonical() == Ipv4Addr::LOCALHOST)
        {
            for (index, bytes) in host.octets().as_chunks().0.iter().enumerate() {
                self.write(REFUSED_HOST + index, u64::from_ne_bytes(*bytes))?;
            }
            return self.write(REFUSED_PORT, port).map(|()| false);
        }
        Ok(address.ip().to_canonical() == Ipv4Addr::LOCALHOST && !is_among(FIRST_CLOSED_PORT))
    }
}
