//! Supplies the file with the frequency of the processor's cycle counter, if the kernel does not have that file.
//!
//! Without the file, Abseil (and so gRPC and Node) sleeps until two measurements of the frequency agree, which takes a random amount
//! of virtual time. `preload/frequency.c` does the same for the preloaded library. A *tracee* is a thread whose system calls are
//! intercepted.

use std::ffi::CStr;
use std::fs;

use nix::libc;
use nix::unistd::{AccessFlags, access};

use super::tracee::{Action, Call, Tracee};

const FILE: &CStr = c"/sys/devices/system/cpu/cpu0/tsc_freq_khz";
const KILOHERTZ: &str = "2000000\n";

/// Handles a call that opens a file. `path` is the address of the file's name in the thread's memory. If the name is `FILE` and that
/// file does not exist, the thread creates a file in memory instead.
pub(super) fn on_open(tracee: Tracee, path: u64) -> Action {
    let mut name = [0; FILE.count_bytes() + 1];
    // The read can fail for a shorter name, which can end just before unmapped memory.
    let is_named = tracee.read(path, &mut name).is_ok() && name == FILE.to_bytes_with_nul();
    if !is_named || access(FILE, AccessFlags::F_OK).is_ok() {
        return Action::Run;
    }
    Action::Replace(Call {
        number: libc::SYS_memfd_create,
        arguments: [path, libc::MFD_CLOEXEC.into(), 0, 0, 0, 0],
    })
}

/// Fills the file that the thread has created. An error is ignored: if the thread does not have the file, or was killed, it will not
/// read the file either.
pub(super) fn fill(tracee: Tracee, descriptor: i64) {
    let _ = fs::write(format!("/proc/{}/fd/{descriptor}", tracee.0), KILOHERTZ);
}
