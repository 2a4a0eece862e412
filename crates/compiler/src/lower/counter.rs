//! Lowers `raise` under the rank abstraction, which keeps only the order of a class of counters.
//!
//! A raised counter gets a value above every rank. That is exact only if it was the maximum of its class,
//! which is checked at run time unless it holds by construction.

use std::sync::Arc;

use fencepost_language::program::{ClassId, Place, Type};
use fencepost_semantics::next_state::SlotType;

use super::builder::{Builder, Key};
use super::scope::{Cells, Scope};
use super::value::Value;
use crate::ir::{Expr, Stmt, Var, any};
use crate::layout::MAX_RAISES;

impl Builder<'_> {
    pub(super) fn raise(&mut self, scope: &Scope, place: &Place) {
        let Type::Counter(class) = place.ty else {
            return self.fail("`raise` needs a counter");
        };
        let address = self.address(scope, place);
        if !self.program.classes[usize::from(class)].ranks {
            let raised = self.load(&address).number_or(0).plus(1);
            return self.store(&address, &Value::number(raised, 1, i32::MAX));
        }
        let fresh = self.layout.shapes(self.program).fresh_counter(class);
        let last = fresh + i32::from(MAX_RAISES) - 1;
        self.with_target(&address, &mut |b, counter| {
            let value = b.load(counter).number_or(-1);
            let slot = matches!(counter.cells, Cells::Slots).then_some(counter.offset);
            b.out.raised.entry(class).or_default().insert(slot);
            b.defer_to_interpreter_if(value.is(last));
            let raised = value.lt(fresh).if_else(fresh, value.plus(1));
            if let Some(slot) = slot {
                let procedure = b.define(&Key::CheckLag(class, slot), |_| Vec::new());
                b.emit(Stmt::call(procedure));
                b.assign(Var::Slot(slot), raised.plus(1));
            } else {
                b.check_ranks(class, &value);
                b.store(counter, &Value::number(raised, fresh, last));
            }
        });
    }

    /// Fills in the checks, once all code is lowered. None is needed if only one counter of a class is
    /// raised and nothing else writes it: all others are then copies of it.
    pub(super) fn define_rank_checks(&mut self) {
        for (class, counters) in std::mem::take(&mut self.out.raised) {
            for &slot in counters.iter().flatten() {
                if counters.len() > 1 || self.out.assigned.contains(&slot) {
                    let (index, _) = self.out.memo[&Key::CheckLag(class, slot)];
                    self.out.procedures[index] =
                        self.procedure(|b| b.check_ranks(class, &b.get(slot).minus(1)));
                }
            }
        }
    }

    fn check_ranks(&mut self, class: ClassId, value: &Expr) {
        let higher = (0..)
            .zip(&self.layout.slots)
            .filter_map(|(slot, it)| match it.meaning {
                SlotType::Rank(of, offset) | SlotType::WeakRank(of, offset) if of == class => Some(
                    Expr::Old(Arc::new(self.get(slot)))
                        .plus(1)
                        .minus(offset)
                        .gt(value.max(0)),
                ),
                _ => None,
            });
        self.when(any(higher), |b| b.emit(Stmt::Lag(class)));
    }
}
