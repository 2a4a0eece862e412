//! Runs the checks of the `fencepost` command from Rust, typically in a test:
//!
//! ```
//! use fencepost_checker::{Checker, Property};
//!
//! let checker = Checker::from_catalogue("study-guide")?;
//! let report = checker.set("resource.fencing", "reads").run()?;
//! report.assert_proved(Property::LostUpdate);
//! # Ok::<(), fencepost_checker::Error>(())
//! ```
//!
//! A [`Checker`] holds the model and options, and returns a [`Report`] with a [`Verdict`] for each
//! property. `fencepost new NAME` writes a model file for [`Checker::from_file`].
//!
//! # Inspecting a counterexample
//!
//! ```
//! use fencepost_checker::{Checker, Property, TraceFormat};
//!
//! let checker = Checker::from_catalogue("study-guide")?;
//! let report = checker.set("resource.fencing", "off").run()?;
//! let counterexample = report.assert_violated(Property::LostUpdate);
//! assert_eq!(counterexample.faults(), "1 pause");
//! assert!(counterexample.render(TraceFormat::Svg)?.contains("<svg"));
//! println!("{counterexample}");
//! # Ok::<(), fencepost_checker::Error>(())
//! ```
//!
//! # Checking the expected verdicts of every variant
//!
//! ```
//! for report in fencepost_checker::Checker::from_catalogue("no-expiry")?.run_variants()? {
//!     report.assert_passed();
//! }
//! # Ok::<(), fencepost_checker::Error>(())
//! ```
//!
//! # Speed
//!
//! Cargo builds tests without optimisation. For larger models, add this to the `Cargo.toml` at the
//! root of your workspace. It adds a few minutes to the first build.
//!
//! ```toml
//! [profile.dev.package]
//! fencepost-ir = { opt-level = 2, codegen-units = 1, debug-assertions = false }
//! fencepost-job = { opt-level = 2, codegen-units = 1, debug-assertions = false }
//! fencepost-search = { opt-level = 2, codegen-units = 1, debug-assertions = false }
//! fencepost-semantics = { opt-level = 2, codegen-units = 1, debug-assertions = false }
//! ```

mod checker;
mod clients;
mod counterexample;
mod error;
mod report;
mod subject;
mod verdict;

pub use checker::Checker;
pub use clients::Clients;
pub use counterexample::Counterexample;
pub use error::{Error, ErrorKind};
#[doc(inline)]
pub use fencepost_report::TraceFormat;
#[doc(inline)]
pub use fencepost_semantics::property::{Level, Property, PropertyId};
pub use report::Report;
pub use verdict::Verdict;
