//! Study guide 6.1: the baseline run, in which a paused client overwrites a newer holder's write.

use fencepost_semantics::property::Property;
use fencepost_trace::explanation;

use super::StudyError;
use super::experiment::Experiment;
use super::table::{paragraph, timeline_of};
use crate::report::human::ReportOptions;

pub(super) fn tell(look: &ReportOptions) -> Result<String, StudyError> {
    let ran = Experiment::guide()?.run()?;
    let story = explanation::explain(&ran.trace, Property::StaleOverwrite);
    let said = format!(
        "The value ends as {}, the work of a client without a lock on top of the work of a client \
         with one. The list of leases is the defence of the lock service: it never promised the lock \
         to two clients at once.",
        ran.value()
    );
    Ok(format!(
        "{}\n{}\n{}",
        timeline_of(&ran, look.color, true),
        paragraph(&story),
        paragraph(&said)
    ))
}
