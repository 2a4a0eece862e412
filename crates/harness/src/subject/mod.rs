//! The two [subjects](Subject) of a test: the workers of a lock library, and an application.

mod application;
mod workers;

use std::sync::Arc;
use std::sync::atomic::AtomicBool;

use self::application::ApplicationTest;
use self::workers::Workers;
use crate::error::Result;
use crate::findings::{Findings, Progress};
use crate::options::Options;
use crate::runner::search::search;
use crate::runner::settings::Settings;
use crate::runner::subject::Subject;

pub(crate) fn test(
    options: &Options,
    stop: &Arc<AtomicBool>,
    progress: &mut dyn FnMut(Progress),
) -> Result<Findings> {
    if let Some(application) = options.application {
        let subject = ApplicationTest::new(application, options);
        search(settings(options, &subject), subject, stop, progress)
    } else {
        let subject = Workers::new(options);
        search(settings(options, &subject), subject, stop, progress)
    }
}

fn settings(options: &Options, subject: &impl Subject) -> Settings {
    Settings {
        layout: subject.layout(),
        lease: options.lease,
        horizon: options.horizon * options.lease,
        schedule: options.schedule.clone(),
        most_faults: options.faults.into(),
        budget: options.budget(),
        fewest_workers: options.permits() + 1,
        policy: options.policy,
        threads: options.schedule.as_ref().map_or(options.threads(), |_| 1),
        timeout: options.timeout,
    }
}
