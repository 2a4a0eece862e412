//! Tracks the files outside the test's own directories on which a command depends, such as its code and its configuration.
//!
//! The test can reuse what an earlier run of a command has done only if these *inputs* are unchanged, and if the command has no
//! effect outside the test. To find that out, the command runs once under a tracer, which reports each system call on a file as a
//! `FileUse`. A *lane* is the set of servers and programs that one thread of the test uses, and it has a directory of its own.

use std::collections::BTreeSet;
use std::os::unix::fs::MetadataExt;
use std::path::{Component, Path};

use fencepost_clock::FileUse;

use super::environment::all_files;
use crate::runner::lane::Lane;

/// A value that changes whenever the file at a path changes. The first entry is for the path itself, and the second is for the
/// target if the path is a link. Each entry has the inode, the mode, and the seconds and nanoseconds of the last change, or is
/// `None` if the file does not exist.
type Version = [Option<[i64; 4]>; 2];

/// The files outside the test that a command looks at, each with its version at the time of the trace.
#[derive(Default)]
pub(super) struct Inputs(Vec<(FileUse, Version)>);

fn version(file_use: &FileUse) -> Version {
    let (FileUse::Inspect(path) | FileUse::Read(path) | FileUse::Connect(path)) = file_use else {
        return Version::default();
    };
    [path.symlink_metadata(), path.metadata()].map(|file| {
        let file = file.ok()?;
        // The entries of a directory matter only if it is listed.
        let time = if file.is_dir() && !matches!(file_use, FileUse::Read(_)) {
            [0, 0]
        } else {
            [file.ctime(), file.ctime_nsec()]
        };
        let [inode, mode] = [file.ino().cast_signed(), file.mode().into()];
        Some([inode, mode, time[0], time[1]])
    })
}

fn is_within(path: &Path, directory: &Path) -> bool {
    path.starts_with(directory) && !path.components().any(|it| it == Component::ParentDir)
}

/// Whether the path names a device, or a file that describes the machine or a process.
fn is_virtual(path: &Path) -> bool {
    let is_in = |directory: &str| is_within(path, directory.as_ref());
    is_in("/proc") || is_in("/sys") || is_in("/dev") && !is_in("/dev/shm")
}

/// Whether the path goes through a link of a process, as `/proc/self/cwd/f` and `/dev/fd/3/f` do. The trace does not show the target
/// of such a link.
fn is_indirect(path: &Path) -> bool {
    let is_link = |it: &Path| {
        it.ends_with("cwd")
            || it.ends_with("root")
            || it.parent().is_some_and(|it| it.ends_with("fd"))
    };
    is_virtual(path) && path.ancestors().skip(1).any(is_link)
}

/// Whether writing to the path is harmless. The data is then discarded, is the command's output, or only keeps libuuid from
/// repeating an identifier.
fn is_sink(path: &Path) -> bool {
    let devices = ["/dev/null", "/dev/stderr", "/dev/stdout", "/dev/tty"];
    // A conda environment has its own libuuid, with the file under its prefix.
    devices.iter().any(|device| path == Path::new(device))
        || path.ends_with("var/lib/libuuid/clock.txt")
}

impl Inputs {
    /// Collects the inputs from a trace. Returns `None` if the command has an effect outside `FENCEPOST_DIR` and `TMPDIR`, or reads
    /// a file that cannot be identified.
    pub(super) fn of(uses: BTreeSet<FileUse>, lane: &Lane) -> Option<Inputs> {
        let (own, lane) = (&all_files(lane), lane.directory.path());
        let mut inputs = Vec::new();
        for file_use in uses {
            let version = version(&file_use);
            match &file_use {
                FileUse::Write(path) if is_within(path, own) || is_sink(path) => {}
                // The file through which the command shares the virtual clock is in the lane's directory.
                FileUse::Write(path) if path.parent() == Some(lane) => {}
                FileUse::Inspect(path) | FileUse::Read(path) if !is_indirect(path) => {
                    if !is_within(path, lane) && !is_virtual(path) {
                        inputs.push((file_use, version));
                    }
                }
                // A connection to a socket that does not exist is harmless. glibc tries such a connection to the cache of the name
                // service.
                FileUse::Connect(_) if version == [None; 2] => inputs.push((file_use, version)),
                _ => return None,
            }
        }
        Some(Inputs(inputs))
    }

    pub(super) fn are_unchanged(&self) -> bool {
        self.0.iter().all(|(it, then)| version(it) == *then)
    }
}
