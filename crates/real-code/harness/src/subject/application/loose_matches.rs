//! Makes sure that a server file has hidden no failure by ignoring a write, as `PING` would `INCR SHIPPING`.
//!
//! Nothing shows what a request does on such a server, so a second search gives faults to every loose match. The first
//! cannot, because that would change the numbers of the requests in stored schedules.

use fencepost_document::wording::counted;

use super::ApplicationTest;
use crate::error::{Error, Result};
use crate::expectations::Expected;
use crate::findings::Findings;
use crate::partition::Partition;
use crate::report::rules::Rules;
use crate::runner::pool::Pool;
use crate::runner::search::Search;

pub(super) fn search_again(
    test: &ApplicationTest,
    pool: &mut Pool<'_>,
    findings: &mut Findings,
) -> Result<()> {
    if findings.loose_matches.is_empty() || test.options.schedule.is_some() {
        findings.warn_of_loose_matches(
            "These requests are not numbered, and the timeline leaves \
             them out",
        );
        return Ok(());
    }
    let (mut subject, mut second) = (test.clone(), Findings::default());
    subject.faults_loose_matches = true;
    subject.can_lengthen_recovery = false;
    subject.reordered.clear();
    subject.planned.clear();
    // A check that has failed as expected is not hidden.
    for class in findings.examples.keys() {
        let expected = &mut subject.options.expectations.properties;
        expected.insert(class.property, (Expected::Violated, 0));
    }
    let mut search = Search {
        subject: &mut subject,
        pool,
        findings: &mut second,
        ends_at_failure: true,
        // The other parts may have seen no loose match.
        partition: Partition::WHOLE,
    };
    search.explore()?;
    let failures = Rules::new(&subject.options, &second).unnamed_failures();
    if let Some(example) = failures.first() {
        return Err(Error::new(format!(
            "a server file hides a failure of the check `{}`: {}\n  Ignored:  {}\n  With faults at those requests too: {}\n  \
             Remove the entry that matches them from `ignored-requests` or `ignored-patterns`, and test again.",
            example.violation.property.name(),
            example.violation.message,
            findings.shown_loose_matches(),
            example.failure.as_ref().map_or("", |it| &it.cause),
        )));
    }
    let schedules = counted(second.schedules.iter().sum::<usize>(), "schedule");
    findings.warn_of_loose_matches(&format!(
        "A second search of {schedules} therefore injected faults at these requests"
    ));
    findings.unconfirmed.extend(second.unconfirmed);
    findings.cut_short.extend(second.cut_short);
    Ok(())
}
