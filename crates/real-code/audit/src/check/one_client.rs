//! Keeps a log in which all lines have the same client name from passing the audit.
//!
//! Some properties compare only different clients, so their checks would not find anything in such a log, even if several processes
//! share the name. These properties get the verdict *possible* instead. A property is *asked* if the log has the fields that are
//! needed to check it.

use super::collector::{Collector, Evidence};
use crate::event::Op;
use crate::history::History;
use crate::property::Property;
use crate::report::Verdict;

/// The properties that only two clients can violate.
const BETWEEN_CLIENTS: [Property; 4] = [
    Property::GrantOverlap,
    Property::ForeignRelease,
    Property::RegrantWhileHolding,
    Property::BeliefOverlap,
];

/// Makes these properties *possible* if all lines have one client. Several processes may share its name.
pub(super) fn find(found: &mut Collector<'_>) {
    let timeline = found.timeline;
    // If no property at all could be checked, the report says so instead.
    let is_checked = Property::ALL
        .into_iter()
        .any(|property| found.is_asked(property));
    if !is_checked || !has_one_client(timeline.history) {
        return;
    }
    found.ask(Property::BeliefOverlap);
    for property in BETWEEN_CLIENTS {
        if found.is_asked(property) {
            found.add(property, Verdict::Possible, 0, || Evidence {
                message: format!(
                    "All lines belong to one client, {}, so the audit cannot detect an overlap. \
                     Give each process its own log and name, or name a field that distinguishes \
                     the processes with `--map client=NAME`",
                    timeline.client(0)
                ),
                events: Vec::new(),
                skew: None,
            });
        }
    }
}

fn has_one_client(history: &History) -> bool {
    // A client that only reads does not compete for the lock, so it is not counted. A further thread of a process is not counted
    // either.
    let rivals = history
        .records
        .iter()
        .filter(|record| record.op != Op::Read);
    let of_events = rivals.map(|record| &record.client);
    let mut clients = (history.clients_of_logs.iter().chain(of_events))
        .filter(|client| !history.further_threads.contains(client));
    let first = clients.next();
    clients.all(|client| Some(client) == first)
}
