//! Reads the table `[adversary]` of a short-form model, which says what faults can happen.
//!
//! Only the pauses are read here: their number, their length, and the shortest gap between them. A
//! count or a length of `None` means that there is no limit.

use fencepost_document::Errors;
use fencepost_document::fields::Field;
use fencepost_document::node::{Entry, Node, Value};
use fencepost_language::settings::range;

use crate::short::keys;
use crate::short::shape::Pauses;
use crate::times::Times;

pub(super) fn read(node: &Node, times: &mut Times, errors: &mut Errors) -> Option<Pauses> {
    // Any other table has the crash rules for one client or service. Only its keys are checked
    // here, and the reader of the long form checks the values.
    let is_named = |it: &mut Entry| it.key != "pauses" && it.node.table().is_some();
    let mut general = node.clone();
    if let Some(table) = general.table_mut().filter(|it| it.get("pauses").is_some()) {
        for named in table.entries.extract_if(.., is_named) {
            errors.fields(
                format!("adversary.{}", named.key),
                "",
                &named.node,
                keys::CRASHES,
            );
        }
    }
    let fields = errors.fields("adversary", "", &general, keys::ADVERSARY)?;
    let field = errors.take(fields.required("pauses"))?;
    match &field.node.value {
        Value::Text(word) if word == "any" || word == "none" => Some(Pauses {
            count: (word == "none").then_some(0),
            length: None,
            gap: 0,
        }),
        Value::Table(_) => bounded(&field, times, errors),
        _ => {
            errors.push(
                field.must_be("`any`, `none` or a table such as `{ count = 1, length = 14 }`"),
            );
            None
        }
    }
}

/// Reads the table form of `pauses`. The empty slices are the parameters that a time could refer
/// to, which a short-form model does not have.
fn bounded(field: &Field<'_>, times: &mut Times, errors: &mut Errors) -> Option<Pauses> {
    let fields = errors.fields(field.path.clone(), "", field.node, keys::PAUSES)?;
    let count = errors.take(
        fields
            .required("count")
            .and_then(|field| field.bound(range::PAUSE_COUNT)),
    );
    let length = errors.take(
        fields
            .required("length")
            .and_then(|field| times.bound(&field, range::PAUSE_LENGTH, &mut [])),
    );
    let gap = errors.take(times.pause_gap(&fields, &mut []));
    Some(Pauses {
        count: count?,
        length: length?,
        gap: gap?,
    })
}
