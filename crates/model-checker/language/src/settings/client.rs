//! Validation of `[[name]]` table arrays and of client names.

use fencepost_document::SpecError;
use fencepost_document::fields::Field;
use fencepost_document::help::Help;
use fencepost_document::node::{Node, Value};

/// The maximum number of clients. It is limited by the initials and the columns that are available in the timeline of a
/// counterexample.
pub const MAX_CLIENTS: usize = 8;

/// The maximum length of a client's name, which is the heading of a narrow column in diagrams.
pub const MAX_NAME_LEN: usize = 12;

/// Returns the tables of a list that is written as `[[name]]`, or an error if the field is not a list.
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

/// Returns the field's text, or an error if the text is not a valid name for a client.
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
