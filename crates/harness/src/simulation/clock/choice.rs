//! Chooses how a command gets the virtual clock.

use std::ffi::{OsStr, OsString};
use std::path::{Path, PathBuf};

use super::linking::Linking;
use super::mechanism::Mechanism;
use super::tracer;
use crate::error::{Error, Result};
use crate::server_file::ServerFile;

const VARIABLE: &str = "FENCEPOST_TRACE";
const SHELLS: [&str; 5] = ["sh", "bash", "dash", "ksh", "zsh"];

impl Mechanism {
    pub(crate) fn for_command(words: &[String]) -> Result<Mechanism> {
        let setting = std::env::var_os(VARIABLE).unwrap_or_default();
        match setting.to_str() {
            // Where tracing is impossible, the library still serves what a shell or a static launcher starts.
            Some("")
                if words.iter().any(|it| may_need_tracer(it)) && tracer::obstacle().is_none() =>
            {
                Ok(Mechanism::Tracer)
            }
            Some("" | "0") => Ok(Mechanism::Library),
            Some("1") => match tracer::obstacle() {
                None => Ok(Mechanism::Tracer),
                Some(obstacle) => Err(Error::new(format!("{VARIABLE} is 1, but {obstacle}"))),
            },
            _ => Err(Error::new(format!("{VARIABLE} must be 0 or 1"))),
        }
    }

    /// For a command of an application, which runs in `directory`.
    pub(crate) fn for_application(script: &str, directory: &Path) -> Result<Mechanism> {
        let program = |word: String| {
            let (first, rest) = word.split_at(word.find('/').unwrap_or(word.len()));
            let value = first
                .strip_prefix('$')
                .and_then(|it| std::env::var(it).ok());
            match value.unwrap_or_else(|| first.to_owned()) + rest {
                path if path.contains('/') => directory.join(path).display().to_string(),
                name => name,
            }
        };
        Mechanism::for_command(&Vec::from_iter(words(script).map(program)))
    }

    pub(crate) fn for_go_server(name: &str) -> Result<Mechanism> {
        match tracer::obstacle() {
            None => Ok(Mechanism::Tracer),
            Some(obstacle) => Err(Error::new(format!(
                "{name} is written in Go and must be traced, but {obstacle}"
            ))),
        }
    }

    /// For a command of a server file. Any word of it may name a program.
    pub(crate) fn for_script(file: &ServerFile, script: &str) -> Result<Mechanism> {
        let path = server_path();
        let directory = file.directory()?.display().to_string();
        if !file.trace
            && !words(script)
                .any(|it| bypasses_library(&it.replace("$FILE_DIR", &directory), &path))
        {
            return Ok(Mechanism::Library);
        }
        match tracer::obstacle() {
            None => Ok(Mechanism::Tracer),
            Some(obstacle) => {
                Err(file.error(&format!("its programs must be traced, but {obstacle}")))
            }
        }
    }

    /// What to do about a program that gets past this mechanism.
    pub(crate) fn advice(self) -> String {
        if self == Mechanism::Tracer {
            return "Use a sleep, a condition variable or `poll` instead".to_owned();
        }
        let need = "A program that makes its own system calls, as Go and static programs do, must be traced";
        match tracer::obstacle() {
            None => format!("{need}: set {VARIABLE}=1"),
            Some(obstacle) => format!("{need}, but {obstacle}"),
        }
    }
}

fn words(script: &str) -> impl Iterator<Item = String> {
    let words = script.split(|it: char| it.is_whitespace() || ";&|()`".contains(it));
    words.map(|it| it.replace(['"', '\'', '{', '}'], ""))
}

/// Any word of a command may name the program, as after `env`. A shell may start anything.
fn may_need_tracer(word: &str) -> bool {
    let is_shell = word.ends_with(".sh") || SHELLS.iter().any(|it| Path::new(word).ends_with(it));
    is_shell || bypasses_library(word, &std::env::var_os("PATH").unwrap_or_default())
}

fn bypasses_library(program: &str, path: &OsStr) -> bool {
    let directories = if program.contains('/') {
        ".".as_ref()
    } else {
        path
    };
    std::env::split_paths(directories)
        .map(|it| it.join(program))
        .find(|it| it.is_file())
        .and_then(|it| Linking::of(&it))
        .is_some_and(|it| it != Linking::Glibc)
}

/// `PATH` for commands that run in another directory. Debian puts servers in `/usr/sbin`, which most users' `PATH` lacks.
pub(crate) fn server_path() -> OsString {
    let path = std::env::var_os("PATH").unwrap_or_default();
    let directories = std::env::split_paths(&path).filter_map(|it| std::path::absolute(it).ok());
    std::env::join_paths(directories.chain([PathBuf::from("/usr/sbin")])).unwrap_or(path)
}
