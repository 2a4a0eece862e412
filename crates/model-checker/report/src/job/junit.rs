//! The JUnit suite of a file of jobs.
//!
//! A *job* is the user's code, described in one line such as `on request: lock; write row; unlock`.
//! A *harm* is a property of jobs, such as `lost-update`. An *omission* is something that the jobs
//! must still state before the check can pass.

use std::slice;

use fencepost_check::job::JobCheck;
use fencepost_check::{Conclusion, Status};
use fencepost_loader::origin::is_built_in;
use fencepost_output::test_suite::{Case, Suite};
use fencepost_trace::escape::printable;

use super::{JobCase, summary, table, verdicts, warning};
use crate::formats::parts::junit::{class, empty_check, of_warnings, omitted};
use crate::{Invocation, Results};

/// Builds one test case for each configuration and property. A check that has failed does not have
/// a test case for the properties that it has left unknown.
pub(crate) fn suite(name: String, checks: &[JobCheck], invocation: &Invocation) -> Suite {
    let (mut cases, time) = (Vec::new(), |check: &JobCheck| check.searches[0].time);
    for check in checks {
        let (plan, own, all) = (
            &check.plan,
            Results::of_jobs(slice::from_ref(check)),
            check.verdicts(),
        );
        let case = |case: &str, time, outcome| Case {
            class: class(&name, plan.variant.as_deref(), &plan.overrides),
            name: case.to_owned(),
            time,
            outcome,
        };
        // One search decides all properties, so its time is divided equally among them.
        let share = time(check) / u32::try_from(all.len().max(1)).unwrap_or(1);
        for verdict in all
            .iter()
            .filter(|verdict| verdict.status != Status::Unknown || check.failures().is_empty())
        {
            let block = verdicts::block(check, verdict, invocation);
            let evidence = (block.conclusion != Conclusion::Holds).then(|| {
                let line = if let Status::Unexpected(expected) = verdict.status {
                    format!(":{}", expected.line)
                } else {
                    String::new()
                };
                let timeline = JobCase::of(check, verdict.harm).map(|case| case.timeline());
                let origin = &plan.file.origin;
                let place =
                    (!is_built_in(origin)).then(|| format!("{}{line}\n\n", printable(origin)));
                place.unwrap_or_default() + &timeline.unwrap_or_default()
            });
            cases.push(case(
                verdict.harm.name(),
                Some(share),
                block.outcome(verdict.verdict.word(), &evidence.unwrap_or_default()),
            ));
        }
        let warnings = of_warnings(
            warning::all(check).map(|warning| warning.located()),
            summary::tally(check).has_denied_warnings.then_some(own),
        );
        let others = [
            ("omissions", omitted(own)),
            ("warnings", warnings),
            ("model", verdicts::empty_check(check).map(empty_check)),
        ];
        cases.extend(
            others
                .into_iter()
                .filter_map(|(name, outcome)| Some(case(name, None, outcome?))),
        );
    }
    Suite {
        output: checks
            .iter()
            .filter_map(table::of)
            .map(|table| table.text())
            .reduce(|all, next| all + &next),
        name,
        time: checks.iter().map(time).sum(),
        cases,
    }
}
