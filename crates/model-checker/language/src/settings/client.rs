//! Validation of `[[name]]` table arrays and of client names.

use fencepost_document::SpecError;
use fencepost_document::fields::Field;
use fencepost_document::help::Help;
use fencepost_document::node::{Node, Value};

/// The maximum number of clients, limited by the initials and lanes available in traces.
pub const MAX_CLIENTS: usize = 8;

/// The maximum length of a client name, which heads a narrow lane in diagrams.
pub const MAX_NAME_LEN: usize = 12;

/// The tables of a list that is written as `[[name]]`.
pub fn tables<'a>(field: &Field<'a>, name: &str) -> Result<&'a [Node], SpecError> {
    match field.node.value {
        Value::List(ref list) => Ok(list),
        Value::Table(_) => Err(field.must_be("a list of tables").help([Help::replace(
            "write `{}` in double brackets",
            &[&format!("[[{name}]]")],
        )])),
        _ => Err(field.must_be("a list of tables")),
    }
}

/// The name of a client.
pub fn client_name<'a>(field: &Field<'a>) -> Result<&'a str, SpecError> {
    let name = field.text()?;
    let valid_start = name.starts_with(|c: char| c.is_ascii_alphabetic());
    let valid_chars = name
        .chars()
        .all(|c| c.is_ascii_alphanumeric() || c == '_' || c == '-');
    if valid_start && valid_chars && name.len() <= MAX_NAME_LEN {
        Ok(name)
    } else {
        Err(field.must_be(&format!(
            "a letter followed by up to {} letters, digits, `_` or `-`",
            MAX_NAME_LEN - 1
        )))
    }
}
