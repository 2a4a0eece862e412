//! Chooses how a command gets the virtual clock.

use std::path::{Path, PathBuf};

use super::linking::Linking;
use super::mechanism::Mechanism;
use super::tracer;
use crate::error::{Error, Result};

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

    pub(crate) fn for_go_server(name: &str) -> Result<Mechanism> {
        match tracer::obstacle() {
            None => Ok(Mechanism::Tracer),
            Some(obstacle) => Err(Error::new(format!(
                "{name} is written in Go and must be traced, but {obstacle}"
            ))),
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

/// Any word of a command may name the program, as after `env`. A shell may start anything.
fn may_need_tracer(word: &str) -> bool {
    let is_shell = word.ends_with(".sh") || SHELLS.iter().any(|it| Path::new(word).ends_with(it));
    is_shell
        || find(word)
            .and_then(|it| Linking::of(&it))
            .is_some_and(|it| it != Linking::Glibc)
}

fn find(program: &str) -> Option<PathBuf> {
    let directories = match program.contains('/') {
        true => ".".into(),
        false => std::env::var_os("PATH")?,
    };
    std::env::split_paths(&directories)
        .map(|it| it.join(program))
        .find(|it| it.is_file())
}
