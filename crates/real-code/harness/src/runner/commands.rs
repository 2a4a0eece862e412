//! The named pipe through which the test sends commands to a *worker*, which is a program that uses the lock library under test.
//!
//! A command is the name of a kind of fault on one line, such as `cancel`, which the worker then carries out itself. A worker gets
//! only the commands that it has opted in to.

use std::fs::File;
use std::io::{self, Write};
use std::os::unix::fs::OpenOptionsExt;
use std::path::PathBuf;

use nix::libc::O_NONBLOCK;
use nix::sys::stat::Mode;
use nix::unistd::mkfifo;

use crate::fault_kind::Kind;
use crate::names::name_of;

pub(crate) struct Commands {
    pub(crate) path: PathBuf,
    /// The pipe is open for both reading and writing, so a worker never blocks when it opens the pipe, and never reads an end of
    /// file.
    pipe: File,
}

impl Commands {
    pub(crate) fn create(path: PathBuf) -> io::Result<Commands> {
        if !path.exists() {
            mkfifo(&path, Mode::S_IRUSR | Mode::S_IWUSR)?;
        }
        let pipe = File::options()
            .read(true)
            .write(true)
            .custom_flags(O_NONBLOCK)
            .open(&path)?;
        Ok(Commands { path, pipe })
    }

    pub(crate) fn send(&mut self, command: Kind) -> io::Result<()> {
        self.pipe.write_all((name_of(&command) + "\n").as_bytes())
    }

    /// Discards what the worker of the last run has not read.
    pub(crate) fn clear(&mut self) {
        let _ = io::copy(&mut self.pipe, &mut io::sink()); // Ends with `WouldBlock`.
    }
}
