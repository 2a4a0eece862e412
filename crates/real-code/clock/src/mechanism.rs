//! The two ways in which a program under test can get the virtual clock, which is a clock that only `fencepost test` advances.

/// How a command gets the virtual clock.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Mechanism {
    /// A library that is loaded with `LD_PRELOAD` replaces functions of glibc.
    Library,
    /// A thread of `fencepost test` intercepts the program's system calls with `ptrace`.
    Tracer,
}
