//! Accesses the registers, memory and files of a *tracee*, which is a thread that the tracer has stopped with `ptrace`.
//!
//! The code is for x86-64. There, `orig_rax` has the number of a system call, `rax` its result, and six other registers its
//! arguments.

use std::fs::{self, Metadata};
use std::io::{Error, IoSlice, IoSliceMut};

use nix::errno::Errno;
use nix::libc::user_regs_struct;
use nix::sys::ptrace;
use nix::sys::uio::{RemoteIoVec, process_vm_readv, process_vm_writev};
use nix::unistd::Pid;

use super::page::{NEVER, SECOND};
pub(super) use crate::quiescence::SystemCall as Call;
use crate::quiescence::status_field;

pub(super) type Outcome<T> = Result<T, Failure>;

pub(super) enum Failure {
    /// The thread is gone, or has passed a bad argument.
    Tracee(Errno),
    /// An operation of the tracer itself has failed, such as an access to the clock's file.
    Harness(Error),
}

impl From<Errno> for Failure {
    fn from(error: Errno) -> Failure {
        Failure::Tracee(error)
    }
}

impl From<Error> for Failure {
    fn from(error: Error) -> Failure {
        Failure::Harness(error)
    }
}

/// An argument of type `int`, whose upper half is undefined.
#[expect(clippy::cast_possible_truncation, reason = "the kernel does the same")]
pub(super) fn int(argument: u64) -> i32 {
    argument as i32
}

/// The two C structures for a time. Each value is the number of nanoseconds in one unit of the structure's second field.
#[derive(Clone, Copy)]
pub(super) enum Format {
    Timespec = 1,
    Timeval = 1000,
}

pub(super) struct Registers(user_regs_struct);

impl Registers {
    pub(super) fn call(&self) -> Call {
        let it = &self.0;
        Call {
            number: it.orig_rax.cast_signed(),
            arguments: [it.rdi, it.rsi, it.rdx, it.r10, it.r8, it.r9],
        }
    }

    pub(super) fn set_call(&mut self, call: Call) -> &Registers {
        let it = &mut self.0;
        it.orig_rax = call.number.cast_unsigned();
        [it.rdi, it.rsi, it.rdx, it.r10, it.r8, it.r9] = call.arguments;
        self
    }

    pub(super) fn result(&self) -> i64 {
        self.0.rax.cast_signed()
    }

    pub(super) fn set_result(&mut self, result: i64) -> &Registers {
        self.0.rax = result.cast_unsigned();
        self
    }

    /// Makes the call that is about to start return `result` immediately, without running.
    pub(super) fn skip(&mut self, result: i64) -> &Registers {
        self.0.orig_rax = u64::MAX;
        self.set_result(result)
    }

    /// Makes the thread repeat the call that has just returned, by going back to its instruction, which has two bytes.
    pub(super) fn repeat(&mut self) -> &Registers {
        self.0.rip -= 2;
        self.0.rax = self.0.orig_rax;
        self
    }

    pub(super) fn stack(&self) -> u64 {
        self.0.rsp
    }
}

#[derive(Clone, Copy)]
pub(super) struct Tracee(pub(super) Pid);

impl Tracee {
    pub(super) fn registers(self) -> Outcome<Registers> {
        Ok(Registers(ptrace::getregs(self.0)?))
    }

    pub(super) fn set_registers(self, registers: &Registers) -> Outcome<()> {
        Ok(ptrace::setregs(self.0, registers.0)?)
    }

    pub(super) fn process(self) -> Outcome<Pid> {
        Ok(Pid::from_raw(
            status_field(self.0, "Tgid").ok_or(Errno::ESRCH)?,
        ))
    }

    pub(super) fn file(self, descriptor: u64) -> Option<Metadata> {
        fs::metadata(format!("/proc/{}/fd/{}", self.0, int(descriptor))).ok()
    }

    pub(super) fn read(self, address: u64, bytes: &mut [u8]) -> Outcome<()> {
        transfer(address, bytes.len(), |remote| {
            process_vm_readv(self.0, &mut [IoSliceMut::new(bytes)], remote)
        })
    }

    pub(super) fn write(self, address: u64, bytes: &[u8]) -> Outcome<()> {
        transfer(address, bytes.len(), |remote| {
            process_vm_writev(self.0, &[IoSlice::new(bytes)], remote)
        })
    }

    /// Writes a result that the caller may decline with a null pointer.
    pub(super) fn write_optional(self, address: u64, bytes: &[u8]) -> Outcome<()> {
        match address {
            0 => Ok(()),
            _ => self.write(address, bytes),
        }
    }

    pub(super) fn read_words<const N: usize>(self, address: u64) -> Outcome<[i64; N]> {
        let mut words = [[0; 8]; N];
        self.read(address, words.as_flattened_mut())?;
        Ok(words.map(i64::from_ne_bytes))
    }

    /// Reads a time structure, and returns it in nanoseconds.
    pub(super) fn read_time(self, address: u64, format: Format) -> Outcome<i64> {
        let [seconds, fraction] = self.read_words(address)?;
        if seconds < 0 || fraction < 0 {
            return Err(Errno::EINVAL.into());
        }
        let fraction = fraction.saturating_mul(format as i64);
        Ok(seconds
            .saturating_mul(SECOND)
            .saturating_add(fraction)
            .min(NEVER))
    }

    pub(super) fn write_time(self, address: u64, format: Format, time: i64) -> Outcome<()> {
        let words = [time / SECOND, time % SECOND / format as i64];
        self.write_optional(address, words.map(i64::to_ne_bytes).as_flattened())
    }
}

fn transfer(
    address: u64,
    len: usize,
    copy: impl FnOnce(&[RemoteIoVec]) -> nix::Result<usize>,
) -> Outcome<()> {
    let base = usize::try_from(address).map_err(|_| Errno::EFAULT)?;
    if copy(&[RemoteIoVec { base, len }])? == len {
        Ok(())
    } else {
        Err(Errno::EFAULT.into())
    }
}

/// What to do with an intercepted system call.
pub(super) enum Action {
    Run,
    /// Skips the call, with this result.
    Answer(i64),
    /// Makes this call instead, and stops when it returns.
    Replace(Call),
}
