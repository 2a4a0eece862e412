//! A model checker for distributed locks.
//!
//! Fencepost explores every interleaving of a lock service, its clients and the resource they protect, under the
//! pauses, crashes and network faults that the model allows. It proves each [`Property`] or finds a
//! [`Counterexample`]. This library runs the checks of the `fencepost` command from Rust, typically in a test:
//!
//! ```
//! use fencepost::{Checker, Property};
//!
//! let checker = Checker::from_file("models/study-guide.toml")?;
//! let report = checker.set("resource.fencing", "reads").run()?;
//! report.assert_proved(Property::LostUpdate);
//! # Ok::<(), fencepost::Error>(())
//! ```
//!
//! [`Checker`] and its types come from [`fencepost_checker`], and [`actors`] is `fencepost-actors`.
//! A test that depends on one of those two crates compiles sooner.
//!
//! # Stability
//!
//! The items documented here are the supported API. The module paths of version 0.1.0 still compile, but are
//! hidden. `fencepost-checker` and `fencepost-actors` are supported too. The other `fencepost-*`
//! crates are internal; do not depend on them.

mod atomic_file;
mod cli;
mod compat;
mod explain;
mod resolve;

#[doc(hidden)]
pub use cli::run_command_line;
#[doc(hidden)]
pub use compat::*;
#[doc(inline)]
pub use fencepost_actors as actors;
#[doc(hidden)]
pub use fencepost_check::LoadError;
#[doc(inline)]
pub use fencepost_checker::{
    Checker, Clients, Counterexample, Error, ErrorKind, Level, Property, PropertyId, Report,
    TraceFormat, Verdict,
};
#[doc(hidden)]
pub use resolve::{model_paths, resolve, resolve_each};

/// Runs the manual's Rust samples as doctests.
#[cfg(doctest)]
#[doc = include_str!("../docs/reference/rust-api.md")]
struct Manual;
