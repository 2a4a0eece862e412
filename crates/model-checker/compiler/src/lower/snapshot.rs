//! Lowers what happens to snapshots: they are replaced, lose their marks, are served, and travel in replies and notices.
//!
//! A *protected value* is a `data` field of a service, and a *snapshot* is what a read of that value returns. A snapshot is *current*
//! until a write *replaces* its value. A thread *serves* a snapshot when it answers a request with it. A replaced snapshot has a
//! *mark* for each serving thread in whose present request it was still current, and that thread may still serve it. A *notice* is a
//! notification, and a *signal* is a report to the code that checks the properties.
//!
//! A snapshot is stored in one integer, its *cell*: 0 for `none`, 1 if it is replaced, and 2 if it is current. The bits from
//! `FIRST_MARK` upwards are the marks.

use std::collections::BTreeMap;

use fencepost_language::program::{Expr as Source, Snapshot, ThreadId, Type};
use fencepost_semantics::interpreter::observation::{Observation, Provenance, Window};
use fencepost_semantics::interpreter::signal::{Signal, SnapshotOf};

use super::builder::Builder;
use super::expression::type_of;
use super::scope::Scope;
use super::value::Value;
use crate::ir::{BinOp, Expr, FALSE, TRUE};
use crate::layout::{FIRST_MARK, Storage, just_replaced};

impl Builder<'_> {
    /// The cell of a snapshot after a write of its value.
    pub(super) fn outdated(&self, cell: &Expr) -> Expr {
        match just_replaced(self.program) {
            0 => cell.min(1),
            replaced => cell.is(2).if_else(replaced + 1, cell),
        }
    }

    /// Begins a request of a thread, which removes its mark from the snapshots that it can get.
    pub(super) fn begin_request(&mut self, scope: &Scope, thread: ThreadId) {
        self.signal(Signal::BeginsRequest(thread));
        let (layout, requests) = (self.layout, &self.program.annotations.requests);
        let Some(mark) = requests.mark(thread) else {
            return;
        };
        let bit = 1_i32 << (FIRST_MARK + mark);
        let unmarked = |cell: Expr| has_mark(&cell, Some(mark)).if_else(cell.minus(bit), &cell);
        let locals = layout.threads[thread].locals.iter().flatten();
        let own = Vec::from_iter(locals.flat_map(Storage::slots));
        for slot in layout.snapshots.values().flatten() {
            if requests.has_shared_marks() || own.contains(slot) {
                self.set(*slot, unmarked(self.get(*slot)));
            }
        }
        for (_, local) in scope.local_snapshots() {
            self.assign(local, unmarked(local.get()));
        }
    }

    pub(super) fn serve_value(&mut self, scope: &Scope, snapshot: &Snapshot) {
        let thread = scope.actor.thread(self.program);
        let served = |data, from, is_in_request| {
            let window = if is_in_request {
                Window::Request
            } else {
                Window::Now
            };
            Observation::Served(thread, data, from, window)
        };
        let copy = match snapshot {
            Snapshot::LastRead(data) => {
                let is_thread = scope.actor.thread.is_some();
                return self.observe(served(*data, Provenance::LastRead, is_thread));
            }
            Snapshot::Copy(copy) => copy,
        };
        let data = match (copy, type_of(copy)) {
            (Source::SnapshotOf(data), _) => data.first,
            (_, Some(Type::Copy(data))) => *data,
            _ => return self.fail("`serve` needs a snapshot"),
        };
        let requests = &self.program.annotations.requests;
        let mark = scope.actor.thread.and_then(|thread| requests.mark(thread));
        self.with_snapshot(scope, copy, mark, |b, from, is_marked| match from {
            Provenance::Nothing => b.fail("`serve` of a snapshot that is `none`"),
            Provenance::Kept(true) => b.observe(served(data, from, mark.is_some())),
            _ => b.observe(served(data, from, is_marked)),
        });
    }

    /// Splits on whether a snapshot is `none`, replaced or current, and on whether a replaced one has a mark.
    pub(super) fn with_snapshot(
        &mut self,
        scope: &Scope,
        snapshot: &Source,
        mark: Option<u8>,
        mut body: impl FnMut(&mut Self, Provenance, bool),
    ) {
        let cell = self.value(scope, snapshot, None).number_or(-1).plus(1);
        // The index selects one of the cases below: 0 is `none`, 1 is replaced, 2 is current, and 3 is replaced but marked.
        let index = match just_replaced(self.program) {
            0 => cell,
            _ => has_mark(&cell, mark).if_else(3, cell.gt(2).if_else(1, &cell)),
        };
        let unmarked = [
            Provenance::Nothing,
            Provenance::Kept(false),
            Provenance::Kept(true),
        ];
        let cases = unmarked.map(|from| (from, false)).into_iter();
        let marked = mark.map(|_| (Provenance::Kept(false), true));
        self.switch(
            index,
            Vec::from_iter(cases.chain(marked)),
            |b, (from, is_marked)| body(b, from, is_marked),
        );
    }

    /// Emits a signal for each kind of snapshot in some values that a thread takes. Outdated snapshots come first.
    pub(super) fn signal_snapshots<'v>(
        &mut self,
        thread: ThreadId,
        values: impl IntoIterator<Item = (&'v Type, &'v Value)>,
        signal: impl Fn(SnapshotOf) -> Signal,
    ) {
        let mut found = BTreeMap::new();
        let mark = self.program.annotations.requests.mark(thread);
        for (ty, value) in values {
            find(ty, value, mark, &TRUE, &mut found);
        }
        for (snapshot, occurs) in found {
            self.when(occurs, |b| b.signal(signal(snapshot)));
        }
    }
}

fn has_mark(cell: &Expr, mark: Option<u8>) -> Expr {
    mark.map_or(FALSE, |mark| cell.binary(BinOp::Bit, FIRST_MARK + mark))
}

/// Adds the conditions under which a value contains each kind of snapshot.
fn find(
    ty: &Type,
    value: &Value,
    mark: Option<u8>,
    exists: &Expr,
    found: &mut BTreeMap<SnapshotOf, Expr>,
) {
    if let Type::Copy(data) = *ty {
        let cell = value.number_or(-1).plus(1);
        let (is_replaced, is_marked) = (cell.binary(BinOp::Bit, 0), has_mark(&cell, mark));
        for (is_current, is_recent, condition) in [
            (false, false, is_replaced.and(is_marked.not())),
            (false, true, is_marked),
            (true, false, cell.is(2)),
        ] {
            let snapshot = SnapshotOf {
                is_current,
                is_recent,
                data,
            };
            let occurs = found.entry(snapshot).or_insert(FALSE);
            *occurs = occurs.or(exists.and(condition));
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
            mark,
            &exists.and(value.is_none().not()).and(has_item),
            found,
        );
    }
}
