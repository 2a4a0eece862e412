//! Generates the code that lets the network lose or duplicate messages.
//!
//! To *lower* is to translate into the compiler's intermediate representation: the methods here emit code that the search runs
//! later, and an `Expr` is a value that is computed then.
//!
//! A message is *at risk* if the fault can apply to it. It is *hit* if it is lost or duplicated, and otherwise it is *spared*. The
//! generated code chooses the subset of the messages at risk that is spared, and the search explores every choice.
//!
//! The model's *rules* say which messages can be hit, and a rule's *budget* limits how often that happens. The first applicable
//! rule is used. It costs one fault per transition, however many messages it hits.

use std::cmp::Reverse;

use fencepost_document::collections::OrderBy;
use fencepost_language::program::{LossKind, ServerId, ServiceId, ThreadId};
use fencepost_semantics::interpreter::observation::Observation;

use super::builder::{Builder, Scratch};
use crate::ir::{BinOp, Expr, FALSE, MAX_CHOICES, ZERO, sum};

impl Builder<'_> {
    /// Emits the choice of the messages that a fault hits. Returns, for each message, an expression that says whether it is hit.
    ///
    /// Each entry of `messages` has a server, and says whether the message to or from that server is at risk. `what` is the kind
    /// of fault, where `LossKind::Nothing` means that a request is duplicated.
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
        // The number of messages at risk.
        let count = sum(messages.iter().map(|it| &it.1));
        if rules.is_empty() || count == ZERO {
            return vec![FALSE; messages.len()];
        }
        let count = self.save(&count);
        let applicable = rules.iter().map(|(index, rule)| {
            // A rule that has already been charged in this transition can be used again, even if its budget is now exhausted.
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
        // The number of messages at risk is known only during the search, so prepare a list of subsets for every possible number.
        let tables: Vec<_> = (0..=messages.len()).map(spared_subsets).collect();
        // The position of the chosen subset in its list. Position 0 spares all messages, and so is not a fault.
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
        // The bit of `spared` that belongs to the next message. Only messages at risk have a bit.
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

/// Returns the subsets of `count` messages that can be spared, as bit masks, with the largest subset first.
///
/// If there are several messages, at least one of them is spared. If there would be more than `MAX_CHOICES` subsets, the result
/// has only enough subsets to exceed that limit, so that the choice fails.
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
