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
//! A [`Checker`] holds the model and options, and returns a [`Report`] with a [`Verdict`] for each property.
//! `fencepost new NAME` writes a model file to start from. To check stateright actors instead, see [`actors`].
//!
//! # Inspecting a counterexample
//!
//! ```
//! use fencepost::{Checker, Property, TraceFormat};
//!
//! let checker = Checker::from_catalogue("study-guide")?;
//! let report = checker.set("resource.fencing", "off").run()?;
//! let counterexample = report.assert_violated(Property::LostUpdate);
//! assert_eq!(counterexample.faults(), "1 pause");
//! assert!(counterexample.render(TraceFormat::Svg)?.contains("<svg"));
//! println!("{counterexample}");
//! # Ok::<(), fencepost::Error>(())
//! ```
//!
//! # Checking the expected verdicts of every variant
//!
//! ```
//! for report in fencepost::Checker::from_catalogue("no-expiry")?.run_variants()? {
//!     report.assert_passed();
//! }
//! # Ok::<(), fencepost::Error>(())
//! ```
//!
//! # Speed
//!
//! Cargo builds tests without optimisation. For larger models, add this to your `Cargo.toml`:
//!
//! ```toml
//! [profile.dev.package."*"]
//! opt-level = 2
//! ```
//!
//! # Stability
//!
//! The items documented here are the supported API. The module paths of version 0.1.0 still compile, but are
//! hidden. `fencepost-actors` is supported too. The other `fencepost-*` crates are internal; do not depend on them.

mod api;
mod atomic_file;
mod cli;
mod compat;
mod explain;
mod resolve;

pub use api::checker::Checker;
pub use api::clients::Clients;
pub use api::counterexample::Counterexample;
pub use api::error::{Error, ErrorKind};
pub use api::report::Report;
pub use api::verdict::Verdict;
#[doc(hidden)]
pub use cli::run_command_line;
#[doc(hidden)]
pub use compat::*;
#[doc(inline)]
pub use fencepost_actors as actors;
#[doc(hidden)]
pub use fencepost_check::LoadError;
#[doc(inline)]
pub use fencepost_report::TraceFormat;
#[doc(inline)]
pub use fencepost_semantics::property::{Level, Property, PropertyId};
#[doc(hidden)]
pub use resolve::{model_paths, resolve, resolve_each};

/// Runs the manual's Rust samples as doctests.
#[cfg(doctest)]
#[doc = include_str!("../docs/reference/rust-api.md")]
struct Manual;
