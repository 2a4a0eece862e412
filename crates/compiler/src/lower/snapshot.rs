//! Reports the snapshots that a reply or notice carries.

use std::collections::BTreeMap;

use fencepost_language::program::Type;
use fencepost_semantics::interpreter::signal::{Signal, SnapshotOf};

use super::builder::Builder;
use super::value::Value;
use crate::ir::{Expr, FALSE, TRUE};

impl Builder<'_> {
    /// Emits a signal for each kind of snapshot in some values, outdated ones first.
    pub(super) fn signal_snapshots<'v>(
        &mut self,
        values: impl IntoIterator<Item = (&'v Type, &'v Value)>,
        signal: impl Fn(SnapshotOf) -> Signal,
    ) {
        let mut found = BTreeMap::new();
        for (ty, value) in values {
            find(ty, value, &TRUE, &mut found);
        }
        for (snapshot, occurs) in found {
            self.when(occurs, |b| b.signal(signal(snapshot)));
        }
    }
}

/// Adds the conditions under which a value contains each kind of snapshot.
fn find(ty: &Type, value: &Value, exists: &Expr, found: &mut BTreeMap<SnapshotOf, Expr>) {
    if let Type::Copy(data) = *ty {
        for is_current in [false, true] {
            let occurs = found
                .entry(SnapshotOf { is_current, data })
                .or_insert(FALSE);
            *occurs = occurs.or(exists.and(value.number_or(-1).is(i32::from(is_current))));
        }
    }
    for (index, (has_item, item)) in value.items().iter().enumerate() {
        let ty = match ty {
            Type::Record(fields) => &fields[index].1,
            Type::Queue(member, _) | Type::Set(member, _) | Type::Table(_, member) => member,
            _ => return,
        };
        find(
            ty,
            item,
            &exists.and(value.is_none().not()).and(has_item),
            found,
        );
    }
}
