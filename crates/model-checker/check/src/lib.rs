//! The steps of a check, which `fencepost_pipeline::check` runs in order.
//!
//! 1. [`plan`]: [`Options::plan`] expands model files into one [`CheckPlan`] per configuration (a variant plus overrides).
//! 2. [`run`]: a [`Session`] runs each [`Query`] of the plans within a [`Budget`], and the oracle confirms the counterexamples.
//! 3. [`verdict`]: the result is [`Searched`], with a [`PropertyResult`] for each property. It has no exit code.
//! 4. [`Session::decide`] runs the further checks that can keep it from passing. The result is [`Decided`], which has the exit code.
//! 5. [`advice`] borrows that result and returns its own. A [`CheckResult`] holds both for the reports.
//!
//! Jobs have a check of their own, in [`job`]. [`expectations`] saves the verdicts in the model file.

#![allow(missing_docs, reason = "internal; some names need no comment")]

pub mod advice;
mod decide;
mod derived;
pub mod expectations;
pub mod job;
mod place;
pub mod plan;
mod result;
pub mod run;
mod table;
pub mod verdict;

pub use advice::compare::variant::check_compared;
pub use advice::results::{Advice, Candidate, CheckedFix, StorageAdvice};
pub use advice::try_faults::table::{FaultOutcome, FaultRow, FaultTable};
pub use advice::try_faults::{can_try_faults, try_faults};
pub use decide::acceptance::BlindWrite;
pub use decide::data::{DataClaim, StorageClaim};
pub use decide::decided::Decided;
pub use decide::warnings::Warning;
pub use place::{place, source_line};
pub use plan::check_plan::CheckPlan;
pub use plan::clients::{AbstractionFailure, ClientScope};
pub use plan::error::{LoadError, PlanError, RequestError, rendered};
pub use plan::options::{Mode, Options, Plans, WantedFixes};
pub use plan::request::Request;
pub use result::{CheckResult, Kind, StorageCheck};
pub use run::budget::Budget;
pub use run::notice::Notice;
pub use run::preview::preview;
pub use run::search::{Query, Search, is_progress};
pub use run::session::{Backend, JobEngine, SearchError, Session};
pub use table::storage::answer::{Cell, EarlyTable, StorageRow, StorageTable, WithoutLock};
pub use table::storage::proof::Proof;
pub use table::storage::table::table_before_verdicts;
pub use verdict::assessment::Assessment;

pub use verdict::runtime_error::{RuntimeError, describe_path};
pub use verdict::searched::{Answer, PropertyResult, Searched, harm_first, is_harm};
pub use verdict::status::{Conclusion, Status};
