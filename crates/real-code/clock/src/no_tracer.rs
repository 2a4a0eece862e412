//! A stub that takes the place of the tracer on processors other than x86-64.
//!
//! The *tracer* gives a program virtual time by intercepting its system calls, for which it must know the processor's registers.

use std::io;
use std::io::Result;
use std::process::{Command, ExitStatus};

use nix::unistd::Pid;

use super::Clock;
use crate::quiescence::Tree;

const OBSTACLE: &str = "tracing needs an x86-64 processor";

/// The reason why tracing is not possible.
pub(super) fn obstacle() -> Option<&'static str> {
    Some(OBSTACLE)
}

/// This type has no values, because `spawn` always fails. Its other methods can therefore never be called.
pub enum Tracer {}

impl Tracer {
    pub(super) fn spawn(_: Command, _: &Clock) -> Result<Tracer> {
        Err(io::Error::other(OBSTACLE))
    }

    pub(super) fn root(&self) -> Pid {
        match *self {}
    }

    pub(super) fn try_wait(&mut self) -> Result<Option<ExitStatus>> {
        match *self {}
    }

    pub(super) fn idle_monitors(&self, _: &Tree) -> Vec<Pid> {
        match *self {}
    }

    pub(super) fn allow_preemption(&self) -> Result<bool> {
        match *self {}
    }
}
