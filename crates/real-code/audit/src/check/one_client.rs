//! Some rules compare only different clients, so a history with one name cannot pass them.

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
    // A history that answers no question is reported as such.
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
    // A client that only reads is no rival.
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
