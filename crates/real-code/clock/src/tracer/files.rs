//! Logs which files a traced process reads, writes or inspects, if its clock has a file log.
//!
//! The tables list the system calls that name a file. A *tracee* is a traced thread, whose memory has the paths.

use std::ffi::OsString;
use std::fs;
use std::os::unix::ffi::OsStringExt;
use std::path::PathBuf;

use nix::libc::{self, c_long};
use nix::unistd::Pid;

use self::Kind::{Inspect, Open, Touch, Write};
use super::state::State;
use super::tracee::{Call, Outcome, Tracee, int};
use crate::FileUse;

const PAGE: u64 = 4096;
const WRITING: i32 = libc::O_WRONLY | libc::O_RDWR | libc::O_CREAT | libc::O_TRUNC;

#[derive(Clone, Copy)]
enum Kind {
    Inspect,
    Write,
    /// The argument after the path has its flags.
    Open,
    /// The argument after the path is null for the present time.
    Touch,
}

/// The system calls whose paths are relative to the working directory. Each entry has the call's number, its kind, and the indices
/// of the arguments that are paths.
const PLAIN_CALLS: &[(c_long, Kind, &[usize])] = &[
    (libc::SYS_access, Inspect, &[0]),
    (libc::SYS_chdir, Inspect, &[0]),
    (libc::SYS_lstat, Inspect, &[0]),
    (libc::SYS_readlink, Inspect, &[0]),
    (libc::SYS_stat, Inspect, &[0]),
    (libc::SYS_open, Open, &[0]),
    (libc::SYS_chmod, Write, &[0]),
    (libc::SYS_creat, Write, &[0]),
    (libc::SYS_mkdir, Write, &[0]),
    (libc::SYS_rename, Write, &[0, 1]),
    (libc::SYS_rmdir, Write, &[0]),
    (libc::SYS_truncate, Write, &[0]),
    (libc::SYS_unlink, Write, &[0]),
];

/// The system calls in which the argument before each path is its directory. The entries have the same form as in `PLAIN_CALLS`.
const AT_CALLS: &[(c_long, Kind, &[usize])] = &[
    (libc::SYS_faccessat, Inspect, &[1]),
    (libc::SYS_faccessat2, Inspect, &[1]),
    (libc::SYS_newfstatat, Inspect, &[1]),
    (libc::SYS_readlinkat, Inspect, &[1]),
    (libc::SYS_statx, Inspect, &[1]),
    (libc::SYS_openat, Open, &[1]),
    (libc::SYS_utimensat, Touch, &[1]),
    (libc::SYS_fchmodat, Write, &[1]),
    (libc::SYS_fchmodat2, Write, &[1]),
    (libc::SYS_mkdirat, Write, &[1]),
    (libc::SYS_renameat, Write, &[1, 3]),
    (libc::SYS_renameat2, Write, &[1, 3]),
    (libc::SYS_unlinkat, Write, &[1]),
];

/// The system calls that are logged as `FileUse::Other`, without a path.
const OTHER_CALLS: &[c_long] = &[
    libc::SYS_chown,
    libc::SYS_fchown,
    libc::SYS_fchownat,
    libc::SYS_fsetxattr,
    libc::SYS_futimesat,
    libc::SYS_lchown,
    libc::SYS_link,
    libc::SYS_linkat,
    libc::SYS_lsetxattr,
    libc::SYS_mknod,
    libc::SYS_mknodat,
    libc::SYS_mount,
    libc::SYS_mq_open,
    libc::SYS_mq_unlink,
    libc::SYS_msgget,
    libc::SYS_openat2,
    libc::SYS_semget,
    libc::SYS_setxattr,
    libc::SYS_shmget,
    libc::SYS_symlink,
    libc::SYS_symlinkat,
    libc::SYS_utime,
    libc::SYS_utimes,
];

/// The system calls that the tracer intercepts only in order to log the use of files.
pub(super) fn calls() -> impl Iterator<Item = c_long> {
    let with_paths = PLAIN_CALLS.iter().chain(AT_CALLS).map(|it| it.0);
    with_paths
        .chain(OTHER_CALLS.iter().copied())
        .chain([libc::SYS_fchmod, libc::SYS_kill])
}

impl State {
    fn log(&self, uses: impl FnOnce() -> Outcome<Vec<FileUse>>) -> Outcome<()> {
        if let Some(log) = &self.clock.file_log {
            let uses = uses()?;
            log.lock().expect("no reader panics").extend(uses);
        }
        Ok(())
    }

    pub(super) fn log_call(&self, tracee: Tracee, call: Call) -> Outcome<()> {
        self.log(|| self.file_uses(tracee, call))
    }

    /// Logs the program that a thread has just started. The filter cannot stop `execve`, because the first `execve` comes before the
    /// tracer is ready.
    pub(super) fn log_program(&self, tracee: Tracee) -> Outcome<()> {
        let program = || fs::read_link(format!("/proc/{}/exe", tracee.0));
        self.log(|| Ok(vec![program().map_or(FileUse::Other, FileUse::Read)]))
    }

    fn file_uses(&self, tracee: Tracee, call: Call) -> Outcome<Vec<FileUse>> {
        let [first, second, ..] = call.arguments;
        let find = |calls: &'static [(c_long, Kind, &[usize])]| {
            calls.iter().find(|it| it.0 == call.number)
        };
        let (&(_, kind, positions), has_directory) = match call.number {
            libc::SYS_connect => return unix_socket(tracee, second),
            libc::SYS_fchmod => return Ok(vec![FileUse::Write(path(tracee, int(first), 0)?)]),
            libc::SYS_kill if self.threads.contains_key(&Pid::from_raw(int(first))) => {
                return Ok(Vec::new());
            }
            _ => match (find(PLAIN_CALLS), find(AT_CALLS)) {
                (Some(entry), _) => (entry, false),
                (_, Some(entry)) => (entry, true),
                _ if calls().any(|it| it == call.number) => return Ok(vec![FileUse::Other]),
                _ => return Ok(Vec::new()),
            },
        };
        let file_use = |&position: &usize| {
            let directory = if has_directory {
                int(call.arguments[position - 1])
            } else {
                libc::AT_FDCWD
            };
            let path = path(tracee, directory, call.arguments[position])?;
            let next = call.arguments[position + 1];
            Ok(match kind {
                Inspect => FileUse::Inspect(path),
                Open if int(next) & WRITING != 0 => FileUse::Write(path),
                Open => FileUse::Read(path),
                Touch if next != 0 => FileUse::Other,
                Write | Touch => FileUse::Write(path),
            })
        };
        positions.iter().map(file_use).collect()
    }
}

/// Resolves the name at `address` against the directory `descriptor`. If `address` is null, returns the descriptor's own file.
fn path(tracee: Tracee, descriptor: i32, address: u64) -> Outcome<PathBuf> {
    let link = match descriptor {
        libc::AT_FDCWD => format!("/proc/{}/cwd", tracee.0),
        _ => format!("/proc/{}/fd/{descriptor}", tracee.0),
    };
    // A pipe or a socket has no absolute path.
    let directory = fs::read_link(&link).ok().filter(|it| it.is_absolute());
    let directory = directory.unwrap_or(link.into());
    let name = match address {
        0 => OsString::new(),
        _ => text(tracee, address)?,
    };
    Ok(directory.join(name).components().collect())
}

/// Reads a C string from the thread's memory, without touching the page after its terminating zero.
fn text(tracee: Tracee, address: u64) -> Outcome<OsString> {
    let mut bytes = Vec::new();
    loop {
        let next = address + bytes.len() as u64;
        let mut part = Vec::from_iter((next % PAGE..PAGE).map(|_| 0));
        tracee.read(next, &mut part)?;
        let end = part.iter().position(|it| *it == 0);
        bytes.extend(&part[..end.unwrap_or(part.len())]);
        if end.is_some() {
            return Ok(OsString::from_vec(bytes));
        }
    }
}

fn unix_socket(tracee: Tracee, address: u64) -> Outcome<Vec<FileUse>> {
    let mut start = [0; 3];
    tracee.read(address, &mut start)?;
    let [low, high, first_letter] = start;
    Ok(
        match (u16::from_ne_bytes([low, high]).into(), first_letter) {
            // An abstract socket has no file.
            (libc::AF_UNIX, 0) => vec![FileUse::Other],
            (libc::AF_UNIX, _) => {
                vec![FileUse::Connect(path(tracee, libc::AT_FDCWD, address + 2)?)]
            }
            _ => Vec::new(),
        },
    )
}
