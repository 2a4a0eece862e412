//! `fencepost test`: runs lock clients and applications against real servers, under schedules of faults and in virtual time.
//!
//! `docs/reference/test.md` is the manual. Each of these modules uses those before it: [`server`] starts the servers and
//! reads their protocols, `runner` runs schedules, and `subject` plans and judges them. `report` decides and words the result.

#![cfg_attr(
    not(virtual_time),
    allow(dead_code, reason = "without a virtual clock, nothing is run")
)]

mod application;
mod clue;
mod defect;
mod error;
mod expectations;
mod fault;
mod fault_kind;
mod findings;
mod fork;
pub mod formats;
mod ignored_requests;
mod names;
mod options;
mod partition;
mod property;
mod report;
#[cfg(virtual_time)]
mod runner;
mod runtime;
mod schedule;
#[cfg(unix)]
pub mod server;
mod server_file;
mod server_kind;
#[cfg(test)]
mod stored_files;
#[cfg(virtual_time)]
mod subject;
mod time;
mod workload;

use std::sync::Arc;
use std::sync::atomic::AtomicBool;

pub use application::APPLICATION_TEMPLATE;
pub use defect::{DefectText, defects};
pub use error::{Error, Result};
pub use expectations::is_expectations;
pub use findings::{Action, Progress, Update};
pub use options::Options;
pub use report::closing::Diagnosis;
pub use report::rows::Row;
pub use report::{Case, Report, Status};
pub use runtime::Runtime;
pub use server_file::SERVER_TEMPLATE;

/// Runs a test, and calls `show` with its progress and with each failure when it is found.
///
/// Setting `stop` ends it early, with the findings so far. No process outlives the call.
///
/// # Errors
/// If the options or the expectations are invalid, a server does not start, or a worker breaks its contract.
/// An error after a confirmed failure is a warning in the report instead.
pub fn run(
    options: &Options,
    stop: &Arc<AtomicBool>,
    show: &mut dyn FnMut(Update),
) -> Result<Report> {
    options.validate()?;
    let mut options = options.clone();
    if let Some(file) = &options.expect {
        options.expectations = expectations::read(file, &options.properties())?;
    }
    let findings = test(&mut options, stop, show)?;
    Report { options, findings }.unless_aborted()
}

#[cfg(virtual_time)]
use subject::test;

#[cfg(not(virtual_time))]
fn test(
    _: &mut Options,
    _: &Arc<AtomicBool>,
    _: &mut dyn FnMut(Update),
) -> Result<findings::Findings> {
    Err(Error::new(
        "this build does not have the virtual clock of `fencepost test`. The clock needs Linux \
         with glibc 2.30 or later on x86-64 or AArch64, and a compiler for C23: use a released \
         binary for Linux, or build Fencepost there with GCC 16 as `cc`",
    ))
}
