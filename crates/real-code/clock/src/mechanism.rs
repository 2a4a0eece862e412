//! The two ways in which a command can get the virtual clock.

/// How a command gets the virtual clock.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Mechanism {
    /// The preloaded library replaces functions of glibc.
    Library,
    /// A thread of the harness intercepts system calls.
    Tracer,
}
