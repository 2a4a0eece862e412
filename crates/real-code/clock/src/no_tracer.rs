//! Takes the place of the tracer on processors whose registers it does not know.

use std::io;
use std::io::Result;
use std::process::{Command, ExitStatus};

use nix::unistd::Pid;

use super::Clock;
use crate::quiescence::Tree;

const OBSTACLE: &str = "tracing needs an x86-64 processor";

pub(super) fn obstacle() -> Option<&'static str> {
    Some(OBSTACLE)
}

/// Never exists.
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
