//! Output destinations of a sweep: an atomically replaced file, or standard output.

use std::fs::OpenOptions;
use std::path::{Path, PathBuf};
use std::{fmt, io};

use fencepost_document::harmless;
use fencepost_document::wording::for_a_shell;
use fencepost_report::formats::files::place;

use crate::atomic_file;

/// An output destination.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Target {
    /// Standard output, written `-`.
    Standard,
    /// This file.
    File(PathBuf),
}

/// A file that cannot be written.
#[derive(Debug)]
pub struct TargetError {
    path: PathBuf,
    reason: String,
}

impl fmt::Display for TargetError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let path = self.path.display().to_string();
        let path = harmless(&path);
        write!(f, "error: `{path}` cannot be written: {}", self.reason)
    }
}

impl std::error::Error for TargetError {}

impl Target {
    /// Interprets a command-line argument.
    #[must_use]
    pub fn named(word: &str) -> Target {
        match word {
            "-" => Target::Standard,
            path => Target::File(PathBuf::from(path)),
        }
    }

    /// Checks that all targets are distinct and writable.
    ///
    /// # Errors
    /// For the first target that is not.
    pub fn all_apart<'a>(targets: impl IntoIterator<Item = &'a Target>) -> Result<(), TargetError> {
        let place = |target: &Target| match target {
            Target::Standard => None,
            Target::File(path) => Some(place(path)),
        };
        let mut seen: Vec<Option<PathBuf>> = Vec::new();
        for target in targets {
            if seen.contains(&place(target)) {
                let path = match target {
                    Target::Standard => PathBuf::from("-"),
                    Target::File(path) => path.clone(),
                };
                let reason = "two outputs have this destination".to_owned();
                return Err(TargetError { path, reason });
            }
            target.probe()?;
            seen.push(place(target));
        }
        Ok(())
    }

    /// Checks that the target is writable, without changing it.
    ///
    /// # Errors
    /// If it is not.
    pub fn probe(&self) -> Result<(), TargetError> {
        self.with_file(atomic_file::probe)
    }

    /// Replaces a file atomically, or writes directly to a pipe or device. Standard output is left to the caller.
    ///
    /// # Errors
    /// If writing fails. An existing file is then unchanged.
    pub fn write(&self, content: &[u8]) -> Result<(), TargetError> {
        self.with_file(|path| atomic_file::write(path, content))
    }

    fn with_file(&self, action: impl FnOnce(&Path) -> io::Result<()>) -> Result<(), TargetError> {
        let Target::File(path) = self else {
            return Ok(());
        };
        check_path(path)
            .and_then(|()| action(path).map_err(reason))
            .map_err(|reason| TargetError {
                path: path.clone(),
                reason,
            })
    }
}

/// Rejects a read-only file, and a path at which none can be created.
fn check_path(path: &Path) -> Result<(), String> {
    let directory = atomic_file::directory_of(path);
    if path.is_file() {
        OpenOptions::new().append(true).open(path).map_err(reason)?;
    } else if !path.try_exists().map_err(reason)? {
        if path.file_name().is_none() {
            return Err(io::ErrorKind::InvalidFilename.to_string());
        }
        if !directory.exists() {
            let directory = directory.display().to_string();
            return Err(format!(
                "there is no directory `{}`\n  make it first: mkdir -p {}",
                harmless(&directory),
                harmless(&for_a_shell(&directory))
            ));
        }
    }
    Ok(())
}

/// Leaves out the name of the temporary file, which `tempfile` adds.
fn reason(error: io::Error) -> String {
    match error.get_ref() {
        Some(_) => error.kind().to_string(),
        None => error.to_string(),
    }
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::*;

    fn names(directory: &Path) -> Vec<String> {
        let entries = fs::read_dir(directory).unwrap();
        entries
            .map(|entry| entry.unwrap().file_name().into_string().unwrap())
            .collect()
    }

    #[test]
    fn a_write_check_leaves_no_file_and_a_write_leaves_one() {
        let directory = tempfile::tempdir().unwrap();
        let path = directory.path().join("a.csv");
        let target = Target::File(path.clone());
        target.probe().unwrap();
        assert_eq!(names(directory.path()), [""; 0]);
        target.write(b"one").unwrap();
        target.write(b"two").unwrap();
        target.probe().unwrap();
        assert_eq!(names(directory.path()), ["a.csv"]);
        assert_eq!(fs::read(&path).unwrap(), b"two");
    }

    #[test]
    fn write_errors_name_the_path() {
        let directory = tempfile::tempdir().unwrap();
        let missing = directory.path().join("missing").join("a.csv");
        for path in [directory.path().to_path_buf(), missing] {
            let target = Target::File(path.clone());
            let message = target.probe().unwrap_err().to_string();
            assert!(message.contains(&path.display().to_string()), "{message}");
            assert!(target.write(b"one").is_err());
        }
        assert_eq!(names(directory.path()), [""; 0]);
    }

    #[cfg(unix)]
    #[test]
    fn links_are_followed() {
        let directory = tempfile::tempdir().unwrap();
        let (file, link) = (directory.path().join("file"), directory.path().join("link"));
        fs::write(&file, "old").unwrap();
        std::os::unix::fs::symlink(&file, &link).unwrap();
        Target::File(link.clone()).write(b"new").unwrap();
        assert_eq!(fs::read(&file).unwrap(), b"new");
        assert!(fs::symlink_metadata(&link).unwrap().is_symlink());
    }

    #[cfg(unix)]
    #[test]
    fn a_pipe_is_written_to_and_not_replaced() {
        let directory = tempfile::tempdir().unwrap();
        let pipe = directory.path().join("pipe");
        let made = std::process::Command::new("mkfifo").arg(&pipe).status();
        assert!(made.unwrap().success());
        let target = Target::File(pipe.clone());
        target.probe().unwrap();
        let reader = std::thread::spawn({
            let pipe = pipe.clone();
            move || fs::read(pipe).unwrap()
        });
        target.write(b"new").unwrap();
        assert_eq!(reader.join().unwrap(), b"new");
        assert!(!fs::metadata(&pipe).unwrap().is_file());
    }
}
