//! The warnings of a check of jobs.
//!
//! A *job* is the user's code, described in one line such as `on request: lock; write row; unlock`.
//! The *named lock* is the model of a real lock that the user gives beside the jobs.

use fencepost_check::job::JobCheck;
use fencepost_job_line::Harm;
use fencepost_output::annotation::Place;

#[derive(PartialEq)]
pub(crate) struct Warning<'a> {
    pub place: Place<'a>,
    /// The text of the warning, without a full stop.
    pub message: String,
    /// The accepted violation that the warning is about, or `None` for a warning about the named
    /// lock.
    pub harm: Option<Harm>,
}

impl Warning<'_> {
    /// Formats the warning as "file:line: message".
    pub(crate) fn located(&self) -> String {
        format!("{}:{}: {}", self.place.0, self.place.1, self.message)
    }
}

/// The warnings about the named lock, and about accepted violations that need no fault.
pub(crate) fn all(check: &JobCheck) -> impl Iterator<Item = Warning<'_>> {
    let of_lock = check.plan.lock_warnings().iter().map(|own| Warning {
        place: (&own.origin, own.line, own.column),
        message: own.message.clone(),
        harm: None,
    });
    of_lock.chain(check.accepted_without_fault().iter().map(|harm| Warning {
        place: check.plan.place(),
        message: format!(
            "you accept {}, but it can happen without any fault, in normal operation; `--property \
             {0} --set only-fault=none` shows how",
            harm.name()
        ),
        harm: Some(harm),
    }))
}

/// The warnings of all checks, each with its check. A warning that several variants share is listed
/// only once.
pub(crate) fn distinct(checks: &[JobCheck]) -> Vec<(&JobCheck, Warning<'_>)> {
    let mut found = Vec::<(&JobCheck, Warning<'_>)>::new();
    for (check, warning) in checks
        .iter()
        .flat_map(|check| all(check).map(move |warning| (check, warning)))
    {
        if found.iter().all(|(_, known)| *known != warning) {
            found.push((check, warning));
        }
    }
    found
}
