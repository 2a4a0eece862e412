//! Formats protected values as the list of their writers, abridging long ones.

use fencepost_language::program::{ClientId, Program};

use super::Trace;

/// Longer values are abridged.
const SHOWN_WHOLE: usize = 12;
/// Writers kept at each end of an abridged value.
const SHOWN_AT_AN_END: usize = 4;

impl Trace {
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
    format!("'{begin}…{end}' ({} appended)", value.len())
}

pub(super) fn is_abridged(value: &[ClientId]) -> bool {
    value.len() > SHOWN_WHOLE
}

fn joined(program: &Program, value: &[ClientId]) -> String {
    let one_letter_each = program
        .clients
        .iter()
        .all(|client| client.name.chars().count() == 1);
    let names: Vec<_> = value
        .iter()
        .map(|client| super::phrase::name(program, *client))
        .collect();
    names.join(if one_letter_each { "" } else { "+" })
}
