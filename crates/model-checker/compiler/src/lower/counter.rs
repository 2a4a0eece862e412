//! Compiles the `raise` statement under the rank abstraction, which replaces the values in a class of counters by their order.
//!
//! A raised counter gets a value above every rank. That is exact only if it was the maximum of its class,
//! which is checked at run time unless it holds by construction. In a class with
//! [keys](fencepost_language::transform::counter_keys) all this applies to each key alone.
//!
//! `raise` increments a counter, such as a fencing token. A *class* is a set of counters that are compared with one another, and a
//! counter's *rank* is its position in their order. A class *lags* if a counter that was not the maximum is raised. A *key* is a part
//! of a class, such as the tokens of one lock in a table, whose counters are only compared with each other. Each key has its own range
//! of `stride` values.

use std::sync::Arc;

use fencepost_language::program::{ClassId, Expr as Source, LockId, Place, Type};
use fencepost_language::transform::counter_keys::MIXED_KEYS;
use fencepost_semantics::next_state::SlotType;

use super::builder::{Builder, Key};
use super::scope::{Address, Cells, Scope};
use super::value::Value;
use crate::ir::{Expr, Stmt, Var, any, sum};

impl Builder<'_> {
    pub(super) fn raise(&mut self, scope: &Scope, place: &Place) {
        let Type::Counter(class) = place.ty else {
            return self.fail("`raise` needs a counter");
        };
        let address = self.address(scope, place);
        if !self.program.classes[class].ranks {
            let raised = self.load(&address).number_or(0).plus(1);
            return self.store(&address, &Value::number(raised, 1, i32::MAX));
        }
        let shapes = self.layout.shapes(self.program);
        let (fresh, stride) = (shapes.fresh_counter(class), shapes.key_stride(class));
        let keys = self.program.counter_keys(class);
        self.with_target(&address, &mut |b, counter| {
            let value = b.load(counter).number_or(-1);
            let key = if keys > 1 {
                entry(&address, counter)
            } else {
                0
            };
            let slot = matches!(counter.cells, Cells::Slots).then_some(counter.offset);
            b.out.raised.entry(class).or_default().insert((key, slot));
            let offset = b.raised_key_offset(class, &value, key);
            b.defer_to_interpreter_if(value.is(offset.plus(stride - 1)));
            let first = offset.plus(fresh);
            let raised = value.lt(&first).if_else(&first, value.plus(1));
            if let Some(slot) = slot {
                let procedure = b.define(&Key::CheckLag(class, slot), |_| Vec::new());
                b.emit(Stmt::call(procedure));
                b.assign(Var::Slot(slot), raised.plus(1));
            } else {
                b.check_ranks(class, &value, key);
                let last = i32::from(keys * stride) - 1;
                b.store(counter, &Value::number(raised, fresh, last));
            }
        });
    }

    /// Fills in the checks, once all code is lowered. No check is needed if only one counter of each key is raised and nothing
    /// else writes the raised counters, because all other counters are then copies of them.
    pub(super) fn define_rank_checks(&mut self) {
        for (class, counters) in std::mem::take(&mut self.out.raised) {
            let is_assigned =
                |slot: Option<u16>| slot.is_none_or(|it| self.out.assigned.contains(&it));
            // `counters` is a sorted set of pairs `(key, slot)`, so two raised counters with the same key are neighbours.
            let mut neighbours = counters.iter().zip(counters.iter().skip(1));
            if !neighbours.any(|(a, b)| a.0 == b.0) && !counters.iter().any(|it| is_assigned(it.1))
            {
                continue;
            }
            for &(key, slot) in &counters {
                if let Some(slot) = slot {
                    let (index, _) = self.out.memo[&Key::CheckLag(class, slot)];
                    self.out.procedures[index] =
                        self.procedure(|b| b.check_ranks(class, &b.get(slot).minus(1), key));
                }
            }
        }
    }

    /// Emits the test that reports a lag if some counter with the same key was higher than `value` before this transition.
    fn check_ranks(&mut self, class: ClassId, value: &Expr, entry: u16) {
        let first = self.raised_key_offset(class, value, entry);
        let end = first.plus(self.layout.shapes(self.program).key_stride(class));
        let has_one_key = self.program.counter_keys(class) == 1;
        let higher = (0..)
            .zip(&self.layout.slots)
            .filter_map(|(slot, it)| match it.meaning {
                SlotType::Rank(of, offset) | SlotType::WeakRank(of, offset) if of == class => {
                    let other = Expr::Old(Arc::new(self.get(slot))).plus(1).minus(offset);
                    let is_higher = other.gt(value.max(&first));
                    Some(if has_one_key {
                        is_higher
                    } else {
                        is_higher.and(other.lt(&end))
                    })
                }
                _ => None,
            });
        self.when(any(higher), |b| b.emit(Stmt::Lag(class)));
    }

    /// The part of a counter that encodes its key.
    fn key_offset(&self, class: ClassId, value: &Expr) -> Expr {
        let stride = self.layout.shapes(self.program).key_stride(class);
        let keys = 1..self.program.counter_keys(class);
        sum(keys.map(|key| value.gt(key * stride).if_else(stride, 0)))
    }

    /// The part of a counter that encodes its key after a `raise`. A counter that does not have a key yet takes the key of its
    /// table entry.
    fn raised_key_offset(&self, class: ClassId, value: &Expr, entry: u16) -> Expr {
        let own = self.key_offset(class, value);
        match entry * self.layout.shapes(self.program).key_stride(class) {
            0 => own,
            offset => value.gt(0).if_else(own, offset),
        }
    }

    fn keyed_class(&self, source: &Source) -> Option<ClassId> {
        source
            .counter_class()
            .filter(|it| self.program.counter_keys(*it) > 1)
    }

    /// Checks that the operands of a comparison have the same key, if they are raised counters.
    pub(super) fn check_keys(&mut self, first_operand: &Source, one: &Value, other: &Value) {
        if let Some(class) = self.keyed_class(first_operand) {
            let (one, other) = (one.number_or(-1), other.number_or(-1));
            let is_same = self
                .key_offset(class, &one)
                .is(self.key_offset(class, &other));
            self.reject_mixed_keys(class, one.gt(0).and(other.gt(0)).and(is_same.not()));
        }
    }

    /// The token of a `hold`, or -1 for none. A raised counter must have the key of the lock.
    pub(super) fn token(&mut self, scope: &Scope, lock: LockId, source: &Source) -> Expr {
        let token = self.value(scope, source, None).number_or(-1);
        if let Some(class) = self.keyed_class(source) {
            let stride = self.layout.shapes(self.program).key_stride(class);
            let offset = i32::from(self.program.token_key(class, lock)) * i32::from(stride);
            let is_same = self.key_offset(class, &token).is(offset);
            self.reject_mixed_keys(class, token.gt(0).and(is_same.not()));
        }
        token
    }

    fn reject_mixed_keys(&mut self, class: ClassId, are_mixed: Expr) {
        self.when(are_mixed, |b| {
            b.emit(Stmt::Lag(class));
            b.fail(MIXED_KEYS);
        });
    }
}

/// The position of `target` among the entries that `table` can refer to.
fn entry(table: &Address, target: &Address) -> u16 {
    let (mut entry, mut rest) = (0, target.offset - table.offset);
    for index in &table.indices {
        entry = entry * index.count + rest / index.stride;
        rest %= index.stride;
    }
    entry
}
