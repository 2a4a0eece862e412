//! The named pipe from which a worker reads the commands that it has opted in to.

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
    /// Both ends stay open, so a worker neither waits to open the pipe nor reads its end.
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
