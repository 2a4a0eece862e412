//! Chooses the mechanism by which a command gets the virtual clock.
//!
//! There are two mechanisms. The *library* is preloaded into the program and replaces functions of glibc, so it works only for
//! programs that are linked dynamically with glibc. The *tracer* intercepts system calls with `ptrace`, so it also works for Go and
//! static programs, but a machine can forbid it. An *obstacle* is the reason why tracing is not possible.

use std::ffi::OsStr;
use std::io::{Error, Result};
use std::path::Path;

use super::linking::Linking;
use super::mechanism::Mechanism;
use super::tracer;

const VARIABLE: &str = "FENCEPOST_TRACE";
const SHELLS: [&str; 5] = ["sh", "bash", "dash", "ksh", "zsh"];

impl Mechanism {
    /// Chooses the mechanism for a program and its arguments, unless `FENCEPOST_TRACE` decides.
    pub fn for_command(words: &[String]) -> Result<Mechanism> {
        let setting = std::env::var_os(VARIABLE).unwrap_or_default();
        match setting.to_str() {
            // Where tracing is impossible, the library still serves what a shell or a static launcher starts.
            Some("")
                if words.iter().any(|it| may_need_tracer(it)) && tracer::obstacle().is_none() =>
            {
                Ok(Mechanism::Tracer)
            }
            Some("" | "0") => Ok(Mechanism::Library),
            Some("1") => Mechanism::tracer(&format!("{VARIABLE} is 1")),
            _ => Err(Error::other(format!("{VARIABLE} must be 0 or 1"))),
        }
    }

    /// Chooses the mechanism for a shell script that runs in `directory`.
    pub fn for_script(script: &str, directory: &Path) -> Result<Mechanism> {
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

    /// Whether the machine and `FENCEPOST_TRACE` allow the tracer.
    pub fn can_trace() -> bool {
        std::env::var_os(VARIABLE).is_none_or(|it| it != "0") && tracer::obstacle().is_none()
    }

    /// The tracer. If this machine forbids it, the error starts with `need`.
    pub fn tracer(need: &str) -> Result<Mechanism> {
        match tracer::obstacle() {
            None => Ok(Mechanism::Tracer),
            Some(obstacle) => Err(Error::other(format!("{need}, but {obstacle}"))),
        }
    }

    /// Whether a word of the script names a program on `path` that cannot preload the library. `expand` replaces variables.
    pub fn must_trace(script: &str, path: &OsStr, expand: impl Fn(&str) -> String) -> bool {
        words(script).any(|it| bypasses_library(&expand(&it), path))
    }

    /// What to do about a program that gets past this mechanism.
    pub fn advice(self) -> String {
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
