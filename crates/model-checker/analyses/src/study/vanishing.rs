//! Study guide 6.6: stale writes vanish with fencing, and are merely hidden without contention.
//!
//! A *stale write* replaces the write of a later holder of the lock. The section uses the grid of
//! section 6.5, which has one run, or *cell*, for each combination of pause length and lease
//! length.

use fencepost_loader::Fencing;
use fencepost_report::ReportOptions;
use fencepost_schedule::Execution;
use fencepost_semantics::property::Property;

use super::StudyError;
use super::body::Body;
use super::experiment::Experiment;
use super::grid::{self, Outcome, count};
use super::table::{paragraph, timeline_of};

/// The tick at which B arrives in the run without contention, long after A has finished.
const LATE: u64 = 100;

/// The guide's run without contention: A still writes after its lease has expired, but B has not
/// arrived yet.
pub(super) fn idle() -> Result<Execution, StudyError> {
    Experiment::guide()?.b_arrives(LATE).run()
}

pub(super) fn render(options: &ReportOptions) -> Result<Body, StudyError> {
    let fenced = grid::written(Fencing::On)?;
    let stale = count(&fenced, Outcome::StaleOverwrite);
    let idle = idle()?;
    let unlocked = idle.violated_at(Property::UnlockedWrite);
    let lost = count(&fenced, Outcome::LostUpdate);
    let first = format!(
        "With fencing, {} of the {} cells of 6.5 have no stale write, whatever the pause and the \
         lease. An update is still lost in {lost} of them, and section 6.5 explains why.",
        fenced.len() - stale,
        fenced.len()
    );
    let at = unlocked.iter().map(ToString::to_string).collect::<Vec<_>>();
    let second = format!(
        "Without fencing, and with B arriving at tick {LATE}, the value ends as {}, which is \
         correct. The number of writes without the lock is still {}, at tick {}. The danger is \
         the same, but no other client was using the value at that time. A system that has worked \
         for years may only have been lucky in this way.",
        idle.value(),
        unlocked.len(),
        at.join(", ")
    );
    let text = format!(
        "{}\n{}\n{}",
        paragraph(&first),
        timeline_of(&idle, options.color, false),
        paragraph(&second)
    );
    let correction = format!(
        "updates are lost in {} of its {} runs; fence reads",
        stale + lost,
        fenced.len()
    );
    let harms = [Property::StaleOverwrite, Property::LostUpdate];
    let is_harmed = harms.iter().any(|it| idle.violations().contains(*it));
    Ok(Body::new(text)
        .claim("With fencing, no run has a stale write", stale == 0)
        .claim_or(
            "Fencing writes is enough to keep the value right",
            stale + lost == 0,
            &correction,
        )
        .claim(
            "Without a second client, the late write does no damage",
            !unlocked.is_empty() && !is_harmed,
        ))
}
