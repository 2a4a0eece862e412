//! Parses a schedule's `happens` list of timed faults and deliveries. Only execution validates the events.

use fencepost_language::document::fields::{Field, must_be};
use fencepost_language::document::node::Node;
use fencepost_language::document::{Errors, Location, SpecError};

use super::plan::ScheduledEvent;
use super::step::MAX_SCHEDULED_TICK;

pub(super) fn read_all(field: &Field<'_>, errors: &mut Errors) -> Vec<(ScheduledEvent, Location)> {
    let nodes = errors.take(field.list("events, as in `[\"3 store crashes\"]`"));
    let nodes = nodes.unwrap_or_default().iter();
    let read = nodes.filter_map(|node| Some((errors.take(read(node))?, node.place.clone())));
    read.collect()
}

fn read(node: &Node) -> Result<ScheduledEvent, SpecError> {
    let nothing = || {
        let example = "a tick and an event, as in `\"3 store crashes\"`";
        must_be("an event", example, node)
    };
    let text = node.text().ok_or_else(nothing)?;
    let (tick, what) = text.trim().split_once(' ').ok_or_else(nothing)?;
    let tick: u64 = tick.parse().map_err(|_| nothing())?;
    if tick > u64::from(MAX_SCHEDULED_TICK) {
        let title =
            format!("a tick must be a whole number from 0 to {MAX_SCHEDULED_TICK}, not {tick}");
        return Err(SpecError::at(&node.place, title, ""));
    }
    let what = what.trim().to_string();
    Ok(ScheduledEvent { tick, what })
}
