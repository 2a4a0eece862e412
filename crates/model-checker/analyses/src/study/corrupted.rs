//! Study guide 6.1: the baseline run, in which a paused client overwrites a newer holder's write.
//!
//! The study guide is the essay about leases and fencing tokens whose claims `fencepost study`
//! checks. This section replays one fixed execution without fencing, and does not search.

use fencepost_report::ReportOptions;
use fencepost_semantics::property::Property;
use fencepost_trace::explanation;

use super::StudyError;
use super::body::Body;
use super::experiment::Experiment;
use super::table::{paragraph, timeline_of};

pub(super) fn render(options: &ReportOptions) -> Result<Body, StudyError> {
    let execution = Experiment::guide()?.run()?;
    let story = explanation::explain(&execution.trace, Property::StaleOverwrite);
    let commentary = format!(
        "The value ends as {}: a client without the lock has overwritten the work of a client \
         that had the lock. The list of leases shows that the lock service did nothing wrong, \
         because it never promised the lock to two clients at the same time.",
        execution.value()
    );
    let text = format!(
        "{}\n{}\n{}",
        // `true` adds the legend to the timeline.
        timeline_of(&execution, options.color, true),
        paragraph(&story),
        paragraph(&commentary)
    );
    let is_stale = execution.violations().contains(Property::StaleOverwrite);
    Ok(Body::new(text).claim(
        "A pause corrupts the value, although no leases overlap",
        is_stale && execution.trace.leases_are_disjoint(),
    ))
}
