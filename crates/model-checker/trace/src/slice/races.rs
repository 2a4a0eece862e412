//! Finds the *races* of a counterexample: a thread reads a variable, and another thread or a service's rule changes the variable
//! afterwards. Such a pair is also known as an anti-dependence. No step depends on the write, because it comes too late for the
//! read, but the order of the two is often the bug.
//!
//! A *position* is the index of a step. A step's *journal* lists its reads (`Load`) and writes (`Store`), and a *location* is a
//! variable or a part of a variable.

use fencepost_language::program::{ServiceId, ThreadId};
use fencepost_semantics::interpreter::journal::{Entry, Location, Scope};
use fencepost_semantics::interpreter::{Event, Observation};

use crate::{Trace, changes, variables};

/// The thread that reads, and the operation through which it reads, if any. The operation is a service and an index into its
/// operations.
type Reader = (ThreadId, Option<(ServiceId, u8)>);

/// A reader's last read of a location, and the first change of that location by another thread or a rule. `read` and `write` are
/// the positions of the two steps.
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
    // `reads` has each thread's latest read of each location that has not changed since, as the reader, the position and the
    // location.
    let (mut races, mut reads) = (Vec::<Race>::new(), Vec::<(Reader, usize, Location)>::new());
    for (position, step) in trace.steps[..length].iter().enumerate() {
        // The delivery of a request counts as a step of the thread that sent it.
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
                    // The thread reads the location again. Its earlier race on the location is dropped if it reads through the
                    // same operation, and is otherwise marked as read again.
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
            // The write makes all reads of the location out of date. Each of them is a race, unless the writing thread made the
            // read itself.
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
