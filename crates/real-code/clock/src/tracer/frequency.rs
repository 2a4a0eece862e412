//! Supplies the file with the frequency of the cycle counter. `preload/frequency.c` has the reason.

use std::ffi::CStr;
use std::fs;

use nix::libc;
use nix::unistd::{AccessFlags, access};

use super::tracee::{Action, Call, Tracee};

const FILE: &CStr = c"/sys/devices/system/cpu/cpu0/tsc_freq_khz";
const KILOHERTZ: &str = "2000000\n";

/// Makes the thread create a file in memory instead, if `path` is the address of that file's name.
pub(super) fn on_open(tracee: Tracee, path: u64) -> Action {
    let mut name = [0; FILE.count_bytes() + 1];
    // A shorter name can end just before unmapped memory.
    let is_named = tracee.read(path, &mut name).is_ok() && name == FILE.to_bytes_with_nul();
    if !is_named || access(FILE, AccessFlags::F_OK).is_ok() {
        return Action::Run;
    }
    Action::Replace(Call {
        number: libc::SYS_memfd_create,
        arguments: [path, libc::MFD_CLOEXEC.into(), 0, 0, 0, 0],
    })
}

/// Fills the file that the thread has created. If the thread has none, or was killed, it will not read one either.
pub(super) fn fill(tracee: Tracee, descriptor: i64) {
    let _ = fs::write(format!("/proc/{}/fd/{descriptor}", tracee.0), KILOHERTZ);
}
