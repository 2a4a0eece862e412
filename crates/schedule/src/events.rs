//! Parses a schedule's `happens` list of timed faults and deliveries. Only execution validates the events.

use fencepost_language::document::fields::Field;
use fencepost_language::document::node::Node;
use fencepost_language::document::{Errors, Location, SpecError};
use fencepost_language::program::Program;

use super::plan::ScheduledEvent;
use super::time;

pub(super) fn read_all(
    field: &Field<'_>,
    program: &Program,
    errors: &mut Errors,
) -> Vec<(ScheduledEvent, Location)> {
    let nodes = errors.take(field.list("events, as in `[\"3 store crashes\"]`"));
    let nodes = nodes.unwrap_or_default().iter();
    let read =
        nodes.filter_map(|node| Some((errors.take(read(node, program))?, node.place.clone())));
    read.collect()
}

fn read(node: &Node, program: &Program) -> Result<ScheduledEvent, SpecError> {
    let (tick, what) = time::entry(node, "an event", "3 store crashes", program)?;
    Ok(ScheduledEvent { tick, what })
}
