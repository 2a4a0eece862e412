//! Prose explanations of counterexamples, dispatched by property. Every statement must follow from
//! the trace.

mod accepted_write;
mod beliefs;
mod client_history;
mod effects;
mod failed_release;
mod grants;
mod progress;
mod user;

use fencepost_semantics::property::Property;

use super::phrase::{capital, paragraph};
use super::{Trace, crash, initial_state, partition};

/// Explains in one paragraph how the trace violates the property.
#[must_use]
pub fn explain(trace: &Trace, property: Property) -> String {
    paragraph(
        [violated(trace, property)]
            .into_iter()
            .chain(initial_state::sentence(trace)),
    )
}

fn violated(trace: &Trace, property: Property) -> String {
    if let Some(evidence) = trace.evidence() {
        return user::conclusion(trace, &evidence);
    }
    match property {
        Property::StuckLock => return progress::stuck_lock(trace),
        Property::WorkDone => return progress::no_work_done(trace),
        Property::BeliefWithoutEnd => return progress::belief_without_end(trace),
        _ => {}
    }
    let Some(position) = trace.violation(property) else {
        return format!("Nothing in this trace violates {}.", property.name());
    };
    // Later steps must not affect the explanation.
    let trace = &trace.until(position);
    let text = match property {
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
    let text = text.unwrap_or_else(|| {
        let tick = trace.steps[position].tick;
        format!("{} (tick {tick}).", capital(property.violation()))
    });
    paragraph(
        [text]
            .into_iter()
            .chain(crash::of_servers(trace))
            .chain(partition::of_servers(trace)),
    )
}
