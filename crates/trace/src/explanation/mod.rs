//! What went wrong, in a few sentences that follow from the trace and claim nothing else.

mod accepted_write;
mod beliefs;
mod client_history;
mod effects;
mod failed_release;
mod grants;
mod progress;

use fencepost_semantics::property::Property;

use super::phrase::{capital, paragraph};
use super::{Trace, crash, initial_state, partition};

/// How the trace violates the property: who held the lock and when, what happened to the lease, who was
/// paused, and what was written from which value. Full sentences in one paragraph.
#[must_use]
pub fn explain(trace: &Trace, property: Property) -> String {
    paragraph(
        [violated(trace, property)]
            .into_iter()
            .chain(initial_state::sentence(trace)),
    )
}

fn violated(trace: &Trace, property: Property) -> String {
    match property {
        Property::StuckLock => return progress::stuck_lock(trace),
        Property::WorkDone => return progress::no_work_done(trace),
        Property::BeliefWithoutEnd => return progress::belief_without_end(trace),
        _ => {}
    }
    let Some(position) = trace.violation(property) else {
        return format!("Nothing in this trace violates {}.", property.name());
    };
    // What comes later has no part in the story, and must not colour it.
    let trace = &trace.until(position);
    let told = match property {
        Property::GrantOverlap => grants::overlap(trace, position),
        Property::DoubleGrant => grants::double(trace, position),
        Property::TokenOrder => grants::token_order(trace, position),
        Property::StaleOverwrite => effects::stale_overwrite(trace, position),
        Property::LostUpdate => effects::lost_update(trace, position),
        Property::FalseRejection => effects::false_rejection(trace, position),
        Property::UnlockedWrite => effects::unlocked_write(trace, position),
        Property::ForeignRelease => grants::foreign_release(trace, position),
        Property::BeliefOverlap => beliefs::overlap(trace, position),
        Property::StaleRead => effects::stale_read(trace, position),
        Property::DuplicateEffect => effects::duplicate(trace, position),
        Property::StuckLock | Property::WorkDone | Property::BeliefWithoutEnd => None,
    };
    let told = told.unwrap_or_else(|| {
        let tick = trace.steps[position].tick;
        format!("{} (tick {tick}).", capital(property.violation()))
    });
    paragraph(
        [told]
            .into_iter()
            .chain(crash::of_servers(trace))
            .chain(partition::of_servers(trace)),
    )
}
