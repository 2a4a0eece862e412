//! Reads the files in `/proc` that describe threads, and keeps them open, because opening such a file costs several times as much as
//! reading it.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::os::fd::{AsRawFd, RawFd};
use std::os::unix::fs::FileExt;
use std::sync::LazyLock;

use nix::sys::resource::{Resource, getrlimit};
use nix::unistd::Pid;

/// Half of the limit of open files. A file with a higher descriptor is not kept.
static HIGHEST_DESCRIPTOR: LazyLock<RawFd> = LazyLock::new(|| {
    let limit = getrlimit(Resource::RLIMIT_NOFILE).map_or(0, |(soft, _)| soft);
    RawFd::try_from(limit / 2).unwrap_or(RawFd::MAX)
});

/// The open files of one process and its descendants, by the id of the thread and the name of the file.
#[derive(Default)]
pub struct ThreadFiles(BTreeMap<(Pid, &'static str), File>);

impl ThreadFiles {
    /// `None` if the thread has vanished, or the file may not be read.
    pub(super) fn read(&mut self, thread: Pid, name: &'static str) -> Option<String> {
        let path = || format!("/proc/{thread}/task/{thread}/{name}");
        let mut bytes = [0; 1024];
        let length = match self.0.get(&(thread, name)) {
            Some(file) => file.read_at(&mut bytes, 0),
            None => File::open(path()).and_then(|file| {
                let length = file.read_at(&mut bytes, 0);
                if file.as_raw_fd() <= *HIGHEST_DESCRIPTOR {
                    self.0.insert((thread, name), file);
                }
                length
            }),
        };
        match length {
            // A full buffer means that the file may be longer, so it is read again as a whole.
            Ok(length) if length == bytes.len() => fs::read_to_string(path()).ok(),
            Ok(length) => Some(String::from_utf8_lossy(&bytes[..length]).into_owned()),
            Err(_) => {
                // Close all files of the thread, because a new thread may get the same id.
                self.0.retain(|it, _| it.0 != thread);
                None
            }
        }
    }

    /// Closes the files of all threads except `threads`.
    pub(super) fn retain(&mut self, threads: &[Pid]) {
        self.0.retain(|it, _| threads.contains(&it.0));
    }
}
