//! A sufficient condition for `when` rules to come to rest, so that they cannot stop time.
//!
//! Each rule needs a variable to be set, or a collection to have a member, and resets or removes that on every path. No
//! rule sets it again. So between two other events, the rules run finitely often.

use std::collections::BTreeSet;

use crate::program::control_flow::{ends, reach_from};
use crate::program::{CodeId, Expr, Instruction, InternalAction, Literal, Program};

impl Program {
    pub(crate) fn rules(&self) -> impl Iterator<Item = &InternalAction> {
        let all = self.services.iter().flat_map(|service| &service.acts);
        all.filter(|action| !action.is_optional)
    }

    /// The code of all rules, and of the operations that they send to.
    pub(crate) fn rule_codes(&self) -> BTreeSet<CodeId> {
        self.with_callees(self.rules().map(|rule| rule.code).collect())
    }

    pub(crate) fn rules_terminate(&self) -> bool {
        let codes = self.rule_codes().into_iter();
        let lines = codes.flat_map(|code| &self.codes[code].lines);
        let others = lines.filter(|line| falsified_test(line).is_none());
        let set = Vec::from_iter(others.flat_map(Instruction::written_places));
        self.rules().all(|rule| {
            let lines = &self.codes[rule.code].lines;
            conjuncts(&rule.condition).into_iter().any(|test| {
                let falsifies = |at: usize| falsified_test(&lines[at]).as_ref() == Some(test);
                let mut before_reset = lines.iter().zip(reach_from(lines, vec![0], &falsifies));
                !before_reset.any(|(line, is_reached)| is_reached && ends(line))
                    && (test.places()).all(|read| set.iter().all(|place| place.base != read.base))
            })
        })
    }
}

fn conjuncts(condition: &Expr) -> Vec<&Expr> {
    match condition {
        Expr::And(left, right) => [conjuncts(left), conjuncts(right)].concat(),
        _ => vec![condition],
    }
}

/// The test that a line brings closer to being false, if the line only resets or removes something.
fn falsified_test(line: &Instruction) -> Option<Expr> {
    Some(match line {
        Instruction::Set(place, Expr::Value(Literal::YesNo(false))) => Expr::Load(place.clone()),
        Instruction::Set(place, Expr::Value(Literal::None))
        | Instruction::Clear(place)
        | Instruction::Revoke(place) => {
            let (value, none) = (Expr::Load(place.clone()), Expr::Value(Literal::None));
            Expr::Not(Expr::Is(value.into(), none.into()).into())
        }
        Instruction::Remove(place, member) => Expr::In(member.clone().into(), place.clone()),
        _ => return None,
    })
}
