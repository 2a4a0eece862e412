//! The check pipeline: from model files to verdicts and an exit code.
//!
//! 1. A [`Request`] expands a model file into one [`CheckPlan`] per configuration (a variant plus overrides).
//! 2. A [`Budget`] runs each [`Query`] of the plans under shared limits. [`Query::search`] calls the driver, and has the
//!    oracle confirm the counterexamples.
//! 3. A [`CheckResult`] holds a [`PropertyResult`] for each property, with its verdict and [`Status`].
//! 4. If the plan asks for any number of clients, `any_clients` extends or refutes its proofs.
//! 5. For a model in ticks, `pace` repeats these steps for the proofs of safety, without lockstep.
//! 6. If a report will print a fix, `fix` checks the candidates and adds its advice to the result.
//! 7. On request, `try_faults` checks a passing configuration again with each further fault.

mod annotations;
mod any_clients;
pub(crate) mod arguments;
mod budget;
mod clients;
mod compared;
mod decided;
mod fault_table;
pub(crate) mod faults;
mod fix;
mod local_reset;
mod pace;
mod place;
mod plan;
mod plan_error;
mod released;
mod remedy;
mod request;
mod result;
mod runtime_error;
mod search;
mod status;
mod try_faults;
mod waivers;
mod warnings;

pub(crate) use annotations::is_progress;
pub use budget::Budget;
pub(crate) use budget::limited;
pub(crate) use clients::{AbstractionFailure, ClientScope};
pub(crate) use fault_table::{FaultOutcome, FaultRow};
pub(crate) use fix::{Assessment, Candidate, CheckedFix, WantedFixes, advise};
pub(crate) use place::place;
pub use plan::CheckPlan;
pub(crate) use plan::Criterion;
pub use plan_error::{PlanError, RequestError, rendered};
pub use released::*;
pub(crate) use remedy::{Fix, Verdicts};
pub use request::Request;
pub(crate) use result::harm_first;
pub use result::{Answer, CheckResult, PropertyResult};
pub use runtime_error::RuntimeError;
pub use search::{Query, Search};
pub use status::{Conclusion, Status};
pub(crate) use try_faults::try_faults;
pub(crate) use waivers::Waiver;
pub(crate) use warnings::Warning;
