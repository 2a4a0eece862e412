//! Starts the search of `fencepost test` for one of the two kinds of program under test, which are called [subjects](Subject).
//!
//! *Workers* are small programs that use a lock library. An *application* is the user's own program, of which several *copies* run
//! together, and whose result the user's *checks* examine. A *search* runs the subject many times, each time under another
//! *schedule* of faults.
//!
//! Workers need only one search. The search of an application can end early and start again, for two reasons:
//!
//! The first reason is the *recovery*, which is the time that the copies get after the last fault before the checks run. If a check
//! fails but passes when the run goes on for longer, the application is only slow, and the search starts again with a longer
//! recovery.
//!
//! The second reason is *late imports*. With `--fork`, a Python program is imported once and forked for each start. To save more
//! time, the modules that it would import only later are also imported before the fork. If that turns out to change a result, the
//! search starts again without importing them in advance.

mod application;
mod workers;

use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use std::time::Instant;

use self::application::ApplicationTest;
use self::workers::Workers;
use crate::error::Result;
use crate::findings::{Findings, Update};
use crate::options::Options;
use crate::runner::search::search;
use crate::runner::settings::Settings;
use crate::runner::subject::Subject;

/// The most times that a search starts again with a longer recovery. In the search after that, the recovery is fixed.
const MOST_RESTARTS: usize = 3;

/// Runs the whole test, and returns the findings of its last search. Setting `stop` ends the test early, and `show` receives its
/// progress.
///
/// If an application needs a longer recovery than the default, this function stores that recovery in `options`, so that the report
/// and its commands for repeating a run use it.
pub(crate) fn test(
    options: &mut Options,
    stop: &Arc<AtomicBool>,
    show: &mut dyn FnMut(Update),
) -> Result<Findings> {
    let Some(application) = options.application else {
        let subject = Workers::new(options);
        return search(settings(options, &subject), subject, stop, show);
    };
    // `is_open` says whether the test may choose the recovery. It may not if the user has given the recovery, or if this is one part
    // of a search that `--partition` divides. A longer recovery lengthens the pauses too, so all parts must use the same recovery.
    let is_open = options.stated_recovery().is_none() && !options.is_part();
    // `reason` is the schedule that last made the recovery longer, with the time that the copies needed in it. The report mentions
    // both.
    let (began, mut restarts, mut reason) = (Instant::now(), 0, None);
    // Whether the late imports may be made before the fork.
    let mut can_import_late = true;
    loop {
        let can_lengthen = is_open && restarts < MOST_RESTARTS;
        let subject = ApplicationTest::new(application, options, can_lengthen, can_import_late);
        let mut settings = settings(options, &subject);
        // All searches together must stay within `--timeout`.
        settings.timeout = options.timeout.map(|it| it.saturating_sub(began.elapsed()));
        settings.ends_without_fault =
            options.ends_at_failure_without_fault && options.expect.is_none();
        let mut findings = search(settings, subject, stop, show)?;
        // The late imports have changed a result, so these findings are discarded. This restart does not count towards
        // `MOST_RESTARTS`.
        if findings.rejects_late_imports {
            can_import_late = false;
            continue;
        }
        // The findings are final if the recovery was long enough. They are also final if the search was stopped without an error, by
        // the user or by the timeout.
        if findings.longer_recovery.is_none() || findings.was_stopped && findings.error.is_none() {
            findings.slow_recovery = reason;
            return Ok(findings);
        }
        (options.recovery, reason) = (findings.longer_recovery, findings.slow_recovery);
        restarts += 1;
    }
}

/// The settings for one search of `subject`.
fn settings(options: &Options, subject: &impl Subject) -> Settings {
    Settings {
        layout: subject.layout(),
        lease: options.lease,
        // `--horizon` says in leases how long a run goes on after its last fault.
        horizon: options.horizon * options.lease,
        schedule: options.schedule.clone(),
        most_faults: options.faults.into(),
        // The budget limits the schedules with two faults, and each part of a divided search gets an equal share.
        budget: options.budget().div_ceil(options.partition().count),
        partition: options.partition(),
        ends_at_failure: options.fail_fast,
        ends_without_fault: false,
        // With fewer workers, no worker would have to wait for the lock.
        fewest_workers: options.permits() + 1,
        threads: options.schedule.as_ref().map_or(options.threads(), |_| 1),
        timeout: options.timeout,
    }
}
