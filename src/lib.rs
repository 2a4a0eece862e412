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
//! The items documented here are the supported API, as are `fencepost-checker` and `fencepost-actors`. The other
//! `fencepost-*` crates are internal; do not depend on them.

mod atomic_file;
mod cli;
mod explain;
mod pages;
mod resolve;

// Only a benchmark uses this dependency, which Cargo would report as unused.
#[cfg(feature = "benchmarks")]
use divan as _;
use fencepost_check::LoadError;
use resolve::resolve;

/// For the tests only.
#[doc(hidden)]
pub use cli::command_line_definition;
/// For `main.rs` only.
#[doc(hidden)]
pub use cli::run_command_line;
#[doc(inline)]
pub use fencepost_actors as actors;
#[doc(inline)]
pub use fencepost_checker::{
    Checker, Clients, Counterexample, Error, ErrorKind, Level, Property, PropertyId, Report,
    TraceFormat, Verdict,
};

/// Runs the manual's Rust samples as doctests.
#[cfg(doctest)]
#[doc = include_str!("../docs/reference/rust-api.md")]
struct Manual;
