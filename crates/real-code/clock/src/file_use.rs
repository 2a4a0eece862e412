//! Describes how a traced command uses files, with one value for each system call.

use std::path::PathBuf;

/// One system call, whether or not it succeeds. Paths are absolute.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum FileUse {
    /// The call reads the metadata of a file or a directory.
    Inspect(PathBuf),
    /// The call reads a file, or lists a directory.
    Read(PathBuf),
    /// The call creates, writes, renames or removes a file or a directory, sets its permissions, or sets its times to the present.
    Write(PathBuf),
    /// The call connects to a Unix socket.
    Connect(PathBuf),
    /// The call has another effect that outlasts the command, such as a link, a new owner, or a signal to a foreign process.
    Other,
}
