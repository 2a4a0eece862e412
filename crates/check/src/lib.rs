//! The steps of a check, which `fencepost_pipeline::check` runs in order.
//!
//! 1. [`Options::plan`] expands model files into one [`CheckPlan`] per configuration (a variant plus overrides).
//! 2. A [`Session`] runs each [`Query`] of the plans within a [`Budget`]. [`Query::search`] calls the driver, and has the
//!    oracle confirm the counterexamples.
//! 3. A [`CheckResult`] holds a [`PropertyResult`] for each property. `passing` gives each verdict its [`Status`].
//! 4. `order` adds the further searches: a storage without the lock, any number of clients, and omitted properties.
//! 5. [`examine_acceptance`], [`ask_of_storage`], [`advise`], [`check_compared`] and [`try_faults()`] add to the result,
//!    and change no verdict. `derived` runs their checks of changed models.

#![allow(missing_docs, reason = "internal; some names need no comment")]

mod acceptable;
mod acceptance;
mod advice;
mod any_clients;
pub mod arguments;
mod budget;
mod clients;
pub mod compare;
mod compared;
mod decided;
mod derived;
pub mod expectations;
mod fault_table;
pub mod faults;
pub mod fix;
mod named_properties;
mod notice;
pub mod omitted;
mod options;
mod order;
mod passing;
mod place;
mod plan;
mod plan_error;
mod request;
mod result;
mod runtime_error;
mod search;
mod session;
mod status;
mod storage;
mod try_faults;
mod unrun_writes;
pub mod verdict_words;
mod warnings;

pub use acceptable::{acceptable, is_lone_refusal};
pub use acceptance::examine_acceptance;
pub use advice::{Advice, Assessment, BlindWrite, Candidate, CheckedFix};
pub use budget::Budget;
pub use clients::{AbstractionFailure, ClientScope};
pub use compared::check_compared;
pub use fault_table::{FaultOutcome, FaultRow};
pub use fix::advise;
pub use notice::Notice;
pub use options::{Mode, Options, Plans, WantedFixes};
pub use place::place;
pub use plan::CheckPlan;
pub use plan_error::{LoadError, PlanError, RequestError, rendered};
pub use request::Request;
pub use result::{Answer, CheckResult, PropertyResult, harm_first, is_harm};
pub use runtime_error::{RuntimeError, describe_path};
pub use search::{Query, Search, is_progress};
pub use session::{Backend, SearchError, Session};
pub use status::{Conclusion, Status};
pub use storage::answer::{Cell, StorageAnswer, StorageRow, WithoutLock};
pub use storage::table::{announce_storage_table, ask_of_storage, prove_rule_first};
pub use try_faults::{can_try_faults, try_faults};
pub use unrun_writes::{UnrunWrite, unrun_writes};
pub use warnings::Warning;

/// The internal methods of released types. As inherent methods, they would be public in `fencepost` too.
pub mod prelude {
    pub use crate::plan::CheckPlanExt;
    pub use crate::result::CheckResultExt;
    pub use crate::search::{QueryExt, SearchExt};
    pub use crate::status::StatusExt;
    pub use crate::warnings::Warnings;
}
