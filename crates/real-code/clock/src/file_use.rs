//! What a traced command does with files.

use std::path::PathBuf;

/// One system call, whether or not it succeeds. Paths are absolute.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum FileUse {
    /// It reads the metadata of a file or a directory.
    Inspect(PathBuf),
    /// It reads a file, or lists a directory.
    Read(PathBuf),
    /// It creates, writes, renames or removes one, sets its permissions, or sets its times to the present.
    Write(PathBuf),
    /// It connects to a Unix socket.
    Connect(PathBuf),
    /// It has another effect that outlasts the command, such as a link, a new owner, or a signal to a foreign process.
    Other,
}
