//! `fencepost test`: runs lock clients and applications against real servers, under schedules of faults and in virtual time.
//!
//! `docs/reference/test.md` is the manual. `simulation` runs and judges the schedules, `report` decides and words the
//! result, and [`server`] starts the servers.

#![cfg_attr(
    not(virtual_time),
    allow(dead_code, reason = "without a virtual clock, nothing is run")
)]

mod application;
mod defect;
mod error;
mod expectations;
mod findings;
mod ignored_requests;
mod options;
mod policy;
mod property;
mod report;
mod runtime;
mod schedule;
#[cfg(unix)]
pub mod server;
mod server_file;
mod server_kind;
#[cfg(virtual_time)]
mod simulation;
mod template;

use std::sync::Arc;
use std::sync::atomic::AtomicBool;

pub use application::APPLICATION_TEMPLATE;
pub use defect::{DefectText, defects};
pub use error::{Error, Result};
pub use findings::Action;
pub use options::Options;
pub use report::closing::Diagnosis;
pub use report::rows::Row;
pub use report::{Case, Report, Status};
pub use runtime::Runtime;
pub use server_file::SERVER_TEMPLATE;
pub use template::Template;

/// How far a test is.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Progress {
    /// The schedules that have run.
    pub done: usize,
    /// Those known so far. It grows, because a run shows where the next faults can go.
    pub planned: usize,
    /// The defects and properties that fail the test so far.
    pub violated: usize,
}

/// Runs a test. Setting `stop` ends it early, with the findings so far. No process outlives the call.
///
/// # Errors
/// If the options or the expectations are invalid, a server does not start, or a worker breaks its contract.
pub fn run(
    options: &Options,
    stop: &Arc<AtomicBool>,
    progress: &mut dyn FnMut(Progress),
) -> Result<Report> {
    options.validate()?;
    let (policy, expectations) = options
        .expect
        .as_deref()
        .map(|it| expectations::read(it, &options.properties()))
        .transpose()?
        .unzip();
    let mut options = options.clone();
    // No older format has described an application.
    options.policy = policy
        .filter(|_| options.application.is_none())
        .unwrap_or(options.policy);
    let expectations = expectations.unwrap_or_default();
    Ok(Report {
        findings: search(&options, &expectations, stop, progress)?,
        options,
        expectations,
    })
}

#[cfg(virtual_time)]
use simulation::search;

#[cfg(not(virtual_time))]
fn search(
    _: &Options,
    _: &expectations::Expectations,
    _: &Arc<AtomicBool>,
    _: &mut dyn FnMut(Progress),
) -> Result<findings::Findings> {
    Err(Error::new(
        "`fencepost test` needs Linux with glibc 2.30 or later on x86-64 or AArch64, because it preloads a virtual clock \
         and reads /proc; run it in a container such as `rust:1-bookworm`",
    ))
}
