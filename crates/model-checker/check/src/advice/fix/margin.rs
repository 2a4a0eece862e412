//! Chooses the duration for which a report suggests running `fencepost margin`, the command that
//! finds the value of a setting at which a violation disappears.

use std::collections::BTreeSet;

use fencepost_language::program::timing::Nanos;
use fencepost_loader::Tunable;
use fencepost_semantics::interpreter::TimeEvent;
use fencepost_semantics::property::PropertyId;
use fencepost_trace::Trace;

use super::candidates;
use crate::verdict::searched::Searched;
use crate::verdict::status::Status;

/// Returns the key of the setting to vary. This is `pause` if the counterexample has a pause.
/// Otherwise it is the longest duration among the system's settings whose timer expires in the
/// counterexample.
pub(super) fn key(check: &Searched, violated: PropertyId) -> Option<String> {
    let row = &check.properties[&violated];
    let (plan, file) = (&row.plan, check.plan.file.as_ref()?);
    let timing = plan.model.program.timing.as_ref()?;
    let trace = (row.status == Status::Violated).then(|| row.trace())??;
    let (variant, overrides) = (plan.variant.as_deref(), &plan.overrides);
    if trace.faults().pauses > 0 && Tunable::new(file, variant, overrides, "pause").is_ok() {
        return Some("pause".to_owned());
    }
    let ended = ended_timers(&trace);
    // The compiled program no longer knows that a duration such as `ttl / 3` comes from `ttl`. To
    // find out, load the model with a value that is 10% higher, and see whether the length of an
    // expired timer disappears from the program.
    let is_source = |duration: &Tunable, value: Nanos| {
        let changed = file.model(variant, &duration.overrides(value + value / 10));
        let changed = changed.ok().and_then(|model| model.program.timing.clone());
        changed.is_some_and(|changed| {
            (ended.iter()).any(|length| {
                timing.durations.contains(length) && !changed.durations.contains(length)
            })
        })
    };
    let settings = file.settings(variant, overrides).ok()?;
    let mut durations = Tunable::durations(file, variant, overrides).ok()?;
    durations.retain(|duration| candidates::is_of_system(&duration.key, &settings));
    durations.sort_by_key(|duration| duration.configured);
    let longest = durations.into_iter().rfind(|duration| {
        (duration.configured)
            .is_some_and(|value| ended.contains(&value) || is_source(duration, value))
    });
    Some(longest?.key)
}

/// The shortest and the longest duration of each lease, timer and wait that ends in a trace.
fn ended_timers(trace: &Trace) -> BTreeSet<Nanos> {
    let mut lengths = BTreeSet::new();
    for (position, step) in trace.steps.iter().enumerate() {
        if let Some(TimeEvent::Expiry(index)) = step.event.as_time() {
            let timer = &trace.before(position).node.state.timers[index];
            lengths.extend([timer.least, timer.most]);
        }
    }
    lengths
}
