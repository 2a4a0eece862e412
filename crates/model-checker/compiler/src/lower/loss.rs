//! Lowers message loss and duplication as a choice of the subset of messages that is spared.
//!
//! The first applicable rule is used. It costs one fault per transition, however many messages it hits.

use std::cmp::Reverse;

use fencepost_document::collections::OrderBy;
use fencepost_language::program::{LossKind, ServerId, ServiceId, ThreadId};
use fencepost_semantics::interpreter::observation::Observation;

use super::builder::{Builder, Scratch};
use crate::ir::{BinOp, Expr, FALSE, MAX_CHOICES, ZERO, sum};

impl Builder<'_> {
    /// `messages` has a server, and whether a message to or from it is at risk. Returns whether each is hit.
    pub(super) fn lose(
        &mut self,
        thread: ThreadId,
        service: ServiceId,
        operation: &Expr,
        what: LossKind,
        messages: &[(ServerId, Expr)],
    ) -> Vec<Expr> {
        let rules = self.program.adversary.losses.iter().enumerate();
        let rules: Vec<_> = rules
            .filter(|(_, it)| it.service == service && it.what == what && it.budget != Some(0))
            .collect();
        let count = sum(messages.iter().map(|it| &it.1));
        if rules.is_empty() || count == ZERO {
            return vec![FALSE; messages.len()];
        }
        let count = self.save(&count);
        let applicable = rules.iter().map(|(index, rule)| {
            let affordable = self
                .scratch(Scratch::LossCharged(*index))
                .get()
                .or(self.has_budget(self.layout.loss_budgets[*index]));
            count
                .gt(0)
                .and(rule.operation.map_or(true.into(), |it| operation.is(it)))
                .and(affordable)
        });
        let applicable: Vec<_> = applicable.collect();
        let tables: Vec<_> = (0..=messages.len()).map(spared_subsets).collect();
        let choice = self.variable(0);
        self.first_match(&applicable, &mut |b, position| {
            let Some((rule, _)) = position.map(|it| rules[it]) else {
                return;
            };
            let chosen = b.choose(count.select(tables.iter().map(Vec::len)));
            b.assign(choice, &chosen);
            let charged = b.scratch(Scratch::LossCharged(rule));
            b.when(chosen.gt(0).and(charged.get().not()), |b| {
                b.assign(charged, true);
                b.charge(b.layout.loss_budgets[rule]);
            });
        });
        let spared = self.save(&count.select(tables.into_iter().map(|it| choice.get().select(it))));
        let mut position = ZERO;
        let is_hit = |(server, at_risk): &(ServerId, Expr)| {
            let hit = self.save(
                &choice
                    .get()
                    .gt(0)
                    .and(at_risk)
                    .and(spared.binary(BinOp::Bit, &position).not()),
            );
            position = position.plus(at_risk);
            let lost = Observation::Lost {
                thread,
                server: *server,
                answer: what == LossKind::Answer,
            };
            self.when(hit.and(what != LossKind::Nothing), |b| b.observe(lost));
            hit
        };
        messages.iter().map(is_hit).collect()
    }
}

/// The subsets of `count` messages that can be spared, as bit masks, largest first. Of several messages at
/// least one is spared. A count with too many subsets yields just enough of them for the choice to fail.
fn spared_subsets(count: usize) -> Vec<i32> {
    let bits = count.min((MAX_CHOICES + 1).ilog2() as usize + 1);
    let mut subsets: Vec<i32> = (i32::from(count > 1)..1 << bits).collect();
    subsets.order_by(|it| Reverse(it.count_ones()));
    subsets
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn subsets_are_all_listed_or_exceed_the_choice_limit() {
        for count in 2..=64 {
            let listed = crate::ir::to_i32(spared_subsets(count).len());
            assert!(
                listed > MAX_CHOICES || listed == (1 << count) - 1,
                "{count}"
            );
        }
    }
}
