//! The two [subjects](Subject) of a test: the workers of a lock library, and an application.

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

/// How often a search starts again with a longer recovery.
const MOST_RESTARTS: usize = 3;

/// Sets the `recovery` of the options, if an application needs a longer one than the default.
pub(crate) fn test(
    options: &mut Options,
    stop: &Arc<AtomicBool>,
    show: &mut dyn FnMut(Update),
) -> Result<Findings> {
    let Some(application) = options.application else {
        let subject = Workers::new(options);
        return search(settings(options, &subject), subject, stop, show);
    };
    // A longer recovery lengthens the pauses too, so all parts of a search must have the same.
    let is_open = options.stated_recovery().is_none() && !options.is_part();
    let (began, mut restarts, mut reason) = (Instant::now(), 0, None);
    let mut can_import_late = true;
    loop {
        let can_lengthen = is_open && restarts < MOST_RESTARTS;
        let subject = ApplicationTest::new(application, options, can_lengthen, can_import_late);
        let mut settings = settings(options, &subject);
        settings.timeout = options.timeout.map(|it| it.saturating_sub(began.elapsed()));
        settings.ends_without_fault =
            options.ends_at_failure_without_fault && options.expect.is_none();
        let mut findings = search(settings, subject, stop, show)?;
        if findings.rejects_late_imports {
            can_import_late = false;
            continue;
        }
        if findings.longer_recovery.is_none() || findings.was_stopped && findings.error.is_none() {
            findings.slow_recovery = reason;
            return Ok(findings);
        }
        (options.recovery, reason) = (findings.longer_recovery, findings.slow_recovery);
        restarts += 1;
    }
}

fn settings(options: &Options, subject: &impl Subject) -> Settings {
    Settings {
        layout: subject.layout(),
        lease: options.lease,
        horizon: options.horizon * options.lease,
        schedule: options.schedule.clone(),
        most_faults: options.faults.into(),
        budget: options.budget().div_ceil(options.partition().count),
        partition: options.partition(),
        ends_at_failure: options.fail_fast,
        ends_without_fault: false,
        fewest_workers: options.permits() + 1,
        threads: options.schedule.as_ref().map_or(options.threads(), |_| 1),
        timeout: options.timeout,
    }
}
