//! Runs Linux processes in virtual time, with seeded random numbers and only the ports that they are given.
//!
//! A [`Process`] reads the time from the file of its [`Clock`], through the library in `preload` or through a tracer. The
//! caller waits for [`quiescence`], moves the clock, and ends a [`Timer`]. On other platforms, this crate is empty.
//!
//! Linux keeps a file's reads and writes coherent with its mappings, so this side needs no mapping of its own.
//!
//! The file of a clock is an array of 64-bit *words* that is shared with the processes, and most constants below are indexes into that
//! array. A *timer* is an entry for a thread that waits with a timeout. *Quiescence* is the state in which all threads are blocked. A
//! *worker* is a process under test, as opposed to a server. The *vDSO* is the code that Linux maps into each process so that it can
//! read the time without a system call.

#![cfg(virtual_time)]

mod busy_wait;
mod choice;
mod container;
mod file_use;
mod filter;
mod linking;
mod mechanism;
mod process;
pub mod quiescence;
mod real_time;
mod sys;
mod thread_files;
#[cfg_attr(not(target_arch = "x86_64"), path = "no_tracer.rs")]
mod tracer;
mod vdso;

use std::collections::BTreeSet;
use std::fs::File;
use std::io::{Error, Result};
use std::net::{Ipv6Addr, SocketAddr};
use std::os::unix::fs::FileExt;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::{Arc, Mutex};

use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;

pub use self::busy_wait::BusyWait;
pub use self::container::host_name;
pub use self::file_use::FileUse;
pub use self::mechanism::Mechanism;
pub use self::process::Process;
use self::quiescence::Tree;
pub use self::real_time::let_expired_wait_end;
pub use self::thread_files::ThreadFiles;

type Millis = u64;

/// The library to preload.
pub const LIBRARY: &[u8] = include_bytes!(concat!(env!("OUT_DIR"), "/clock.so"));
/// The length of a clock's file.
pub const SIZE: usize = (FIRST_TIMER + TIMERS * TIMER_WORDS) * WORD;

/// The bytes in a word.
const WORD: usize = 8;
/// The nanoseconds in a millisecond.
const NANOSECONDS: u64 = 1_000_000;
// What the wall clock and the monotonic clock show at virtual time zero, in nanoseconds. `preload/clock.c` has the same values.
const REALTIME_ORIGIN: i64 = 1_800_000_000 * 1_000_000_000;
const MONOTONIC_ORIGIN: i64 = 100_000 * 1_000_000_000;
/// 25 years. The library works out from the size of a deadline which clock it refers to, so the two clocks must stay far apart.
const LARGEST_OFFSET: Millis = 25 * 365 * 86_400_000;

// The indexes of the words in the file. They must match `struct page` in `preload/shared.h`.
const NOW: usize = 0;
const RANDOM_STATE: usize = 1;
const DEATH_SIGNAL: usize = 2;
const IS_SERVER: usize = 3;
const REFUSED_PORT: usize = 4;
const RAN_OUT_OF_TIMERS: usize = 5;
const WALL_OFFSET: usize = 6;
/// Nanoseconds that a worker's clock is ahead. Each expiry adds one, because Ruby, for example, waits until the time is
/// later than its deadline. The first value depends on the seed, because Java seeds `Random` from the time.
const LEAD: usize = 7;
const REAL_TIMER: usize = 8;
/// The first of two words that hold the last refused address, as an IPv6 address.
const REFUSED_HOST: usize = 9;
/// A bit for each call that a busy wait may repeat.
const CALLS: usize = 11;
/// The number of a simulated container, or zero.
const CONTAINER: usize = 12;
/// The real ids of the container's processes.
const FIRST_PROCESS: usize = 13;
const FIRST_PORT: usize = FIRST_PROCESS + PROCESSES;
const FIRST_CLOSED_PORT: usize = FIRST_PORT + PORTS;
const FIRST_TIMED_SOCKET: usize = FIRST_CLOSED_PORT + PORTS;
const FIRST_TIMER: usize = FIRST_TIMED_SOCKET + 2 * SOCKETS;
const PROCESSES: usize = 64;
const SOCKETS: usize = 32;
const PORTS: usize = 64;
const TIMERS: usize = 128;

// The indexes of the words within one timer. They must match `struct timer` in `preload/shared.h`.
const THREAD: usize = 0;
const DEADLINE: usize = 1;
const SIGNAL: usize = 2;
const TIMEOUT: usize = 3;
const TIMER_WORDS: usize = 5;

/// A timed wait or an alarm. Timers are ordered by deadline, then by the age of their threads.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Timer {
    /// In milliseconds of its clock.
    pub deadline: Millis,
    thread: Pid,
    is_alarm: bool,
    first_word: usize,
}

impl Timer {
    fn is_wait_of(&self, thread: Pid) -> bool {
        self.thread == thread && !self.is_alarm
    }
}

/// The clock of one process and its descendants.
pub struct Clock {
    file: File,
    path: PathBuf,
    library: PathBuf,
    vdsos: Arc<Mutex<Vec<vdso::Vdso>>>,
    file_log: Option<Arc<Mutex<BTreeSet<FileUse>>>>,
}

impl Clock {
    /// Opens a clock. `path` is a file of [`SIZE`] zeros, and the file `library` has the bytes of [`LIBRARY`].
    pub fn open(path: PathBuf, library: PathBuf, death_signal: Signal) -> Result<Clock> {
        if library.to_string_lossy().contains([' ', ':', '"', '\\']) {
            return Err(Error::other(
                "LD_PRELOAD cannot name a file in TMPDIR; set TMPDIR to a path without spaces, \
                 colons or quotes",
            ));
        }
        let file = File::options().read(true).write(true).open(&path)?;
        let clock = Clock {
            file,
            path,
            library,
            vdsos: Arc::default(),
            file_log: None,
        };
        clock.write(DEATH_SIGNAL, death_signal as u64)?;
        Ok(clock)
    }

    fn write(&self, word: usize, value: u64) -> Result<()> {
        let offset = (word * WORD) as u64;
        self.file.write_all_at(&value.to_ne_bytes(), offset)?;
        match word {
            NOW | LEAD | WALL_OFFSET => self.update_vdsos(),
            _ => Ok(()),
        }
    }

    fn get(&self, word: usize) -> Result<u64> {
        let mut bytes = [0; WORD];
        self.file.read_exact_at(&mut bytes, (word * WORD) as u64)?;
        Ok(u64::from_ne_bytes(bytes))
    }

    fn read(&self) -> Result<[u8; SIZE]> {
        let mut page = [0; SIZE];
        self.file.read_exact_at(&mut page, 0)?;
        Ok(page)
    }

    /// Makes the command preload the library.
    pub fn attach(&self, command: &mut Command) {
        command
            .env("LD_PRELOAD", &self.library)
            .env("FENCEPOST_CLOCK", &self.path);
    }

    /// Whether the process has loaded the library. True if it has ended, or hides its mappings.
    pub fn is_attached(&self, process: Pid) -> bool {
        let maps = std::fs::read_to_string(format!("/proc/{process}/maps")).unwrap_or_default();
        let name = self.path.file_name().map(Path::new);
        maps.is_empty()
            || name.is_some_and(|it| maps.lines().any(|line| Path::new(line).ends_with(it)))
    }

    /// Makes the tracer log what the commands that start from now on do with files.
    pub fn log_files(&mut self) {
        self.file_log = Some(Arc::default());
    }

    /// See [`Clock::log_files`].
    pub fn file_uses(&self) -> BTreeSet<FileUse> {
        let log = self.file_log.as_ref();
        log.map(|it| it.lock().expect("the tracer does not panic").clone())
            .unwrap_or_default()
    }

    /// Lets its processes reach any loopback port, and keeps their time exact.
    pub fn mark_as_server(&self) -> Result<()> {
        self.write(IS_SERVER, 1)
    }

    /// Lets its processes connect to these loopback ports, and to nothing else.
    pub fn allow_ports(&self, ports: &[u16]) -> Result<()> {
        self.write_ports(FIRST_PORT, ports)
    }

    /// Makes new connections to these allowed ports fail, as if nothing listened there. Replaces the last list.
    pub fn refuse_ports(&self, ports: &[u16]) -> Result<()> {
        self.write_ports(FIRST_CLOSED_PORT, ports)
    }

    fn write_ports(&self, first_word: usize, ports: &[u16]) -> Result<()> {
        if ports.len() > PORTS {
            return Err(Error::other(format!(
                "a test can have at most {} servers",
                PORTS - 1
            )));
        }
        let port = |index: usize| ports.get(index).copied().map_or(0, u64::from);
        let bytes = Vec::from_iter((0..PORTS).flat_map(|it| port(it).to_ne_bytes()));
        self.file.write_all_at(&bytes, (first_word * WORD) as u64)
    }

    /// The last port that a worker tried to connect to and was not given.
    pub fn refused_port(&self) -> Option<u64> {
        let page = self.read().ok()?;
        Some(word(&page, REFUSED_PORT)).filter(|port| *port != 0)
    }

    /// The last address to which a process was not allowed to connect, since the previous call.
    pub fn take_refused_address(&self) -> Result<Option<SocketAddr>> {
        let Ok(port @ 1..) = u16::try_from(self.get(REFUSED_PORT)?) else {
            return Ok(None);
        };
        let mut host = [0; 16];
        self.file
            .read_exact_at(&mut host, (REFUSED_HOST * WORD) as u64)?;
        self.write(REFUSED_PORT, 0)?;
        Ok(Some(SocketAddr::new(
            Ipv6Addr::from(host).to_canonical(),
            port,
        )))
    }

    /// Moves the clock, without ending any wait.
    pub fn set(&self, now: Millis) -> Result<()> {
        self.write(NOW, now * NANOSECONDS)
    }

    /// Shifts the wall clock until the next call. Monotonic time and the waits that have begun are unaffected.
    pub fn set_wall_offset(&self, offset_ms: i64) -> Result<()> {
        if offset_ms.unsigned_abs() > LARGEST_OFFSET {
            return Err(Error::other(
                "a wall clock can be wrong by at most 25 years",
            ));
        }
        self.write(
            WALL_OFFSET,
            (offset_ms * NANOSECONDS.cast_signed()).cast_unsigned(),
        )
    }

    /// Restarts the random numbers of its processes.
    pub fn seed(&self, seed: u32) -> Result<()> {
        self.write(LEAD, (seed % 997).into())?;
        self.write(RANDOM_STATE, seed.into())
    }

    /// Undoes the effect of [`Clock::seed`] on the time.
    pub fn remove_lead(&self) -> Result<()> {
        self.write(LEAD, 0)
    }

    /// Frees all timers, after their process has ended.
    pub fn clear_timers(&self) -> Result<()> {
        self.write(REAL_TIMER, 0)?;
        let zeros = [0; TIMERS * TIMER_WORDS * WORD];
        self.file.write_all_at(&zeros, (FIRST_TIMER * WORD) as u64)
    }

    /// The timers of a tree that is quiescent. Frees those of threads that have ended.
    pub fn timers(&self, tree: &Tree) -> Result<Vec<Timer>> {
        let page = self.read()?;
        if word(&page, RAN_OUT_OF_TIMERS) != 0 {
            return Err(too_many_timers());
        }
        let mut timers = Vec::new();
        for first_word in timer_slots() {
            let thread = word(&page, first_word + THREAD);
            if thread == 0 {
                continue;
            }
            match tree
                .threads
                .iter()
                .find(|it| u64::try_from(it.as_raw()) == Ok(thread))
            {
                None => self.write(first_word + THREAD, 0)?,
                // It has expired, but its thread still waits for the mutex of a condition variable.
                Some(_) if word(&page, first_word + TIMEOUT) == 0 => {}
                Some(&thread) => timers.push(Timer {
                    deadline: word(&page, first_word + DEADLINE).div_ceil(NANOSECONDS),
                    thread,
                    is_alarm: word(&page, first_word + SIGNAL) == Signal::SIGALRM as u64,
                    first_word,
                }),
            }
        }
        Ok(timers)
    }

    /// Whether the thread has a timed wait or an alarm.
    pub fn has_timer(&self, thread: u32) -> Result<bool> {
        let page = self.read()?;
        Ok(timer_slots().any(|it| word(&page, it + THREAD) == u64::from(thread)))
    }

    /// Ends every timed wait early, without moving the clock.
    pub fn end_waits(&self) -> Result<()> {
        let page = self.read()?;
        for first_word in timer_slots() {
            if let Ok(thread @ 1..) = i32::try_from(word(&page, first_word + THREAD))
                && word(&page, first_word + SIGNAL) != Signal::SIGALRM as u64
            {
                self.write(first_word + TIMEOUT, 0)?;
                self.signal(Pid::from_raw(thread), first_word)?;
            }
        }
        Ok(())
    }

    /// Ends the timer's wait if its deadline has come, and returns whether it did.
    pub fn expire_if_due(&self, timer: Option<Timer>, now: Millis) -> Result<bool> {
        let Some(timer) = timer.filter(|it| it.deadline <= now) else {
            return Ok(false);
        };
        if self.get(IS_SERVER)? == 0 {
            self.write(LEAD, self.get(LEAD)? + 1)?;
        }
        let word = if timer.is_alarm { THREAD } else { TIMEOUT };
        self.write(timer.first_word + word, 0)?;
        self.signal(timer.thread, timer.first_word)?;
        Ok(true)
    }

    /// Sends a timer's signal. The signal of a wait goes to the waiting thread itself, because the wait would never end if another
    /// thread took the signal.
    fn signal(&self, thread: Pid, first_word: usize) -> Result<()> {
        let number = i32::try_from(self.get(first_word + SIGNAL)?).ok();
        // A thread that has just been killed needs no signal.
        let _ = match number.and_then(|it| Signal::try_from(it).ok()) {
            Some(Signal::SIGALRM) => kill(thread, Signal::SIGALRM),
            Some(signal) => sys::signal_thread(thread, signal),
            None => Ok(()),
        };
        Ok(())
    }
}

/// The first word of each timer.
fn timer_slots() -> impl Iterator<Item = usize> {
    (FIRST_TIMER..SIZE / WORD).step_by(TIMER_WORDS)
}

fn too_many_timers() -> Error {
    Error::other(format!(
        "more than {TIMERS} threads of a process wait with a timeout"
    ))
}

/// The word that has the inode of this descriptor, if it is a socket with a timeout.
fn timed_socket_word(descriptor: u64, is_sending: bool) -> usize {
    FIRST_TIMED_SOCKET
        + usize::from(is_sending) * SOCKETS
        + usize::from(descriptor.to_le_bytes()[0]) % SOCKETS
}

fn word(page: &[u8; SIZE], index: usize) -> u64 {
    u64::from_ne_bytes(page.as_chunks().0[index])
}
