//! Formats protected values as the list of their writers, abridging long ones.

use fencepost_language::program::{ClientId, DataId, Program, ThreadId};

use super::{DataValue, Trace};

/// Longer values are abridged.
const SHOWN_WHOLE: usize = 12;
/// Writers kept at each end of an abridged value.
const SHOWN_AT_AN_END: usize = 4;

/// A timed trace keeps this many consecutive writes by one client. Keeping all would take quadratic memory.
const LONGEST_RUN: usize = 4;

/// Follows the number of writes in an abridged value. A timeline keeps it on the line of that number.
pub(super) const APPENDED: &str = " appended";

/// The value that a client writes: its copy, if any, with itself appended.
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
    match program.timing {
        Some(_) => format!("'{begin}…{end}'"),
        None => format!("'{begin}…{end}' ({}{APPENDED})", value.len()),
    }
}

pub(super) fn is_abridged(program: &Program, value: &[ClientId]) -> bool {
    value.len() > SHOWN_WHOLE || ends_with_full_run(program, value)
}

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
