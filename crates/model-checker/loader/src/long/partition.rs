//! Reads the key `partition` of `[network]`, which lets the network split.
//!
//! The value is either a *budget*, which says how often the network can split, or a table with
//! `between`, `times` and `length`. By default any machines can be separated, for any length of
//! time. A `Bound` of `None` means that there is no limit.

use fencepost_document::SpecError;
use fencepost_document::fields::Field;
use fencepost_document::node::{Entry, Value};
use fencepost_document::wording::{did_you_mean, listed, quoted};
use fencepost_language::program::Bound;
use fencepost_language::resolve::declaration::PartitionDecl;

use super::adversary::machines;
use super::reader::Reader;
use crate::keys;

pub(super) const KEY: &str = "partition";

pub(super) fn read(reader: &mut Reader<'_>, entry: &Entry) {
    let (path, node) = (format!("network.{KEY}"), &entry.node);
    let field = Field { path, node };
    let place = reader.place(&entry.key_place);
    let rule = match &node.value {
        Value::Table(_) => table(reader, &field),
        _ => reader
            .budget(field.path, node)
            .map(|count| (Vec::new(), count, None)),
    };
    if let Some((between, count, length)) = rule.filter(|(_, count, _)| *count != Some(0)) {
        reader.decl.adversary.partition = Some(PartitionDecl {
            between,
            count,
            length,
            place,
        });
    }
}

/// The error for a `partition` key in the table of one service.
pub(super) fn not_here(entry: &Entry, service: &str) -> SpecError {
    let title = format!(
        "{} applies to the whole network, and cannot be set for one service",
        quoted(KEY)
    );
    SpecError::at(&entry.key_place, title, "").help(Some(format!(
        "move it to `[network]`, as in `partition = {{ between = [\"{service}\", …], times = 1 }}`"
    )))
}

/// Reads the table form. Returns the machines that can be separated (empty for all machines), the
/// largest number of partitions, and their longest length. Returns `None` after an error.
fn table(reader: &mut Reader<'_>, field: &Field<'_>) -> Option<(Vec<String>, Bound, Bound)> {
    let fields = reader.fields(&field.path, field.node, keys::PARTITION)?;
    let times = reader.errors.take(fields.required("times"))?;
    let count = reader.budget(times.path, times.node)?;
    let length = match fields.optional("length") {
        None => None,
        Some(field) => {
            let length = reader.length(&field, keys::PARTITION_LENGTH);
            reader.errors.take(length)?
        }
    };
    let between = match fields.optional("between") {
        None => Vec::new(),
        Some(field) => names(reader, &field)?,
    };
    Some((between, count, length))
}

fn names(reader: &mut Reader<'_>, field: &Field<'_>) -> Option<Vec<String>> {
    let Value::List(list) = &field.node.value else {
        let error = field.must_be("a list of names such as `[\"worker\", \"lock\"]`");
        reader.errors.push(error);
        return None;
    };
    let mut names = Vec::new();
    for node in list {
        let path = field.path.clone();
        let word = Field { path, node }.text();
        let word = reader.errors.take(word)?;
        let known = machines(reader);
        if !known.contains(&word) {
            let title = format!(
                "there is nothing named {} that a partition could separate",
                quoted(word)
            );
            let label = format!("a partition can separate {}", listed(&known, "and"));
            let error = SpecError::at(&node.place, title, label).help(did_you_mean(word, known));
            reader.errors.push(error);
            return None;
        }
        names.push(word.to_string());
    }
    Some(names)
}
