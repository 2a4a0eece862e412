//! Anti-dependences: writes that come too late for a read. No step depends on them, but their order is often the bug.

use fencepost_language::program::{ServiceId, ThreadId};
use fencepost_semantics::interpreter::journal::{Entry, Location, Scope};
use fencepost_semantics::interpreter::{Event, Observation};

use crate::{Trace, changes, variables};

/// A thread, and the operation that it calls.
type Reader = (ThreadId, Option<(ServiceId, u8)>);

/// A reader's last read of a location, and the first change of it by another thread or a rule.
pub(crate) struct Race {
    pub read: usize,
    pub write: usize,
    pub location: Location,
    /// Whether the thread has read the location since, through another operation.
    pub is_read_again: bool,
    reader: Reader,
}

/// The races of the first `length` steps, in the order of their writes.
pub(super) fn of(trace: &Trace, length: usize) -> Vec<Race> {
    let program = trace.program();
    let (mut races, mut reads) = (Vec::<Race>::new(), Vec::<(Reader, usize, Location)>::new());
    for (position, step) in trace.steps[..length].iter().enumerate() {
        let thread = match step.event {
            Event::Deliver { message, .. } => Some(program.sender(message)),
            _ => step.thread(),
        };
        let operation = step.seen.iter().find_map(|seen| match *seen {
            Observation::Called {
                service, operation, ..
            } => Some((service, operation)),
            _ => None,
        });
        let mut written: Vec<Location> = Vec::new();
        for entry in trace.journal(position) {
            match (entry, thread) {
                (Entry::Load(location), Some(thread))
                    if matches!(location.scope, Scope::State(_))
                        && variables::is_declared(changes::declaration(program, &location)) =>
                {
                    let reader = (thread, operation);
                    races.retain_mut(|it| {
                        let is_same = it.reader.0 == thread && it.location.overlaps(&location);
                        it.is_read_again |= is_same;
                        !is_same || it.reader != reader
                    });
                    reads.retain(|it| it.0.0 != thread || !it.2.overlaps(&location));
                    reads.push((reader, position, location));
                }
                (
                    Entry::Store {
                        location, old, new, ..
                    },
                    _,
                ) if old != new => written.push(location),
                _ => {}
            }
        }
        for location in written {
            let outdated = reads.extract_if(.., |it| it.2.overlaps(&location));
            for (reader, read, _) in outdated.filter(|it| Some(it.0.0) != thread) {
                races.push(Race {
                    read,
                    write: position,
                    location: location.clone(),
                    is_read_again: false,
                    reader,
                });
            }
        }
    }
    races
}
