//! Formats the values of a model's data for a printed counterexample.
//!
//! A *protected value* is data whose reads and writes are checked. The model does not say what it contains, so a trace represents
//! it as the list of its writers: each write appends its client to the value that the client had read. A long value is
//! *abridged*, which means that a part is replaced by "…". A *run* is a series of consecutive writes by one client. A *timed*
//! trace has real durations instead of ticks.

use fencepost_language::program::{ClientId, DataId, Program, ThreadId};

use super::{DataValue, Trace};

/// A value with more writers than this is abridged.
const SHOWN_WHOLE: usize = 12;
/// The number of writers that are shown at each end of an abridged value.
const SHOWN_AT_AN_END: usize = 4;

/// A timed trace keeps at most this many consecutive writes by one client. Keeping all of them would take quadratic memory.
const LONGEST_RUN: usize = 4;

/// The text after the number of writes in an abridged value. A timeline keeps this text on the same line as that number.
pub(super) const APPENDED: &str = " appended";

/// The value that a client writes: the value that it has read (`memory`), if any, with the client appended.
pub(super) fn appended(
    program: &Program,
    memory: Option<&DataValue>,
    client: ClientId,
) -> DataValue {
    let mut value = memory.cloned().unwrap_or_default();
    if program.timing.is_none() || !value.ends_with(&[client; LONGEST_RUN]) {
        value.push(client);
    }
    value
}

/// Whether the value ends in a run of the maximum length, from which further writes may have been left out.
fn ends_with_full_run(program: &Program, value: &[ClientId]) -> bool {
    program.timing.is_some()
        && value
            .last()
            .is_some_and(|it| value.ends_with(&[*it; LONGEST_RUN]))
}

impl Trace {
    /// The value that the thread writes, or would write, in a step.
    #[must_use]
    pub fn written(&self, position: usize, thread: ThreadId, data: DataId) -> DataValue {
        let client = self.program().client_of(thread);
        appended(
            self.program(),
            self.memory_before(position, thread, data),
            client,
        )
    }

    /// Formats a value as `'AB'`, or `'w1+w2'` if client names are longer. Long values lose their
    /// middle and gain their length.
    #[must_use]
    pub fn show(&self, value: &[ClientId]) -> String {
        show(self.program(), value)
    }
}

pub(super) fn show(program: &Program, value: &[ClientId]) -> String {
    if value.len() <= SHOWN_WHOLE {
        return format!("'{}'", joined(program, value));
    }
    let begin = joined(program, &value[..SHOWN_AT_AN_END]);
    let end = joined(program, &value[value.len() - SHOWN_AT_AN_END..]);
    // A timed trace shortens its runs, so the length of the list is not the number of writes.
    match program.timing {
        Some(_) => format!("'{begin}…{end}'"),
        None => format!("'{begin}…{end}' ({}{APPENDED})", value.len()),
    }
}

pub(super) fn is_abridged(program: &Program, value: &[ClientId]) -> bool {
    value.len() > SHOWN_WHOLE || ends_with_full_run(program, value)
}

/// The names of the writers in order. The last writer of a run of the maximum length is shown as "…".
fn joined(program: &Program, value: &[ClientId]) -> String {
    let one_letter_each = program
        .clients
        .iter()
        .all(|client| client.name.chars().count() == 1);
    let names: Vec<_> = value
        .iter()
        .enumerate()
        .map(|(at, client)| {
            if ends_with_full_run(program, &value[..=at]) {
                "…".to_string()
            } else {
                super::phrase::name(program, *client)
            }
        })
        .collect();
    names.join(if one_letter_each { "" } else { "+" })
}
