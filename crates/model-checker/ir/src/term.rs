//! Expressions in the form that the evaluator runs, which is faster to evaluate than the tree of an `Expr`.
//!
//! A variable carries the constant that is added to it, a comparison with a constant is one range test, and nested sums and
//! conditions are flattened. Most operands and conditions can therefore be evaluated without a recursive call. A *slot* is one
//! integer of the model's state, and a *scratch* variable is a global that lasts for one transition.

use super::fold::selected;
use super::{BinOp, Expr, FALSE, TRUE, Var};

/// An expression. The simplest forms are stored inline, and all other forms are a `Node`.
#[derive(Debug, PartialEq)]
pub(super) enum Term {
    Const(i32),
    /// A slot plus a constant.
    Slot(u16, i32),
    /// A local plus a constant.
    Local(usize, i32),
    Node(Box<Node>),
}

#[derive(Debug, PartialEq)]
pub(super) enum Node {
    Scratch(usize),
    Test(Test),
    Decision(Decision),
    /// A constant, plus terms, plus the number of tests that hold.
    Sum(i32, Vec<Term>, Vec<Test>),
    Binary(BinOp, Term, Term),
    /// An index, and the alternatives among which it selects.
    Select(Term, Vec<Term>),
    /// The value of a term in the state before the transition.
    Old(Term),
}

/// Whether a term is in a range. The range may wrap around from the highest integer to the lowest, so the range from 1 to -1
/// means "not 0".
#[derive(Debug, PartialEq)]
pub(super) struct Test {
    term: Term,
    first: i32,
    /// The distance to the last value.
    span: u32,
}

/// A condition as a branching program: each test says which test to evaluate next, until a result is reached.
#[derive(Debug, Default, PartialEq)]
pub(super) struct Decision {
    /// Each entry is a test, the position to continue at if the test holds, and the position to continue at if it does not.
    tests: Vec<(Test, usize, usize)>,
    /// The position at which the evaluation starts.
    first: usize,
}

impl Decision {
    /// The positions that stand for a result.
    const TRUE: usize = usize::MAX;
    const FALSE: usize = usize::MAX - 1;

    fn new(condition: &Expr) -> Decision {
        let mut decision = Decision::default();
        decision.first = decision.add(condition, Decision::TRUE, Decision::FALSE);
        decision
    }

    /// Adds the tests of a condition, and returns the position of its first test. Evaluation continues at `then` if the condition
    /// holds, and at `otherwise` if it does not.
    fn add(&mut self, condition: &Expr, then: usize, otherwise: usize) -> usize {
        match condition {
            Expr::Not(inner) => self.add(inner, otherwise, then),
            Expr::All(all) => all
                .iter()
                .rfold(then, |rest, it| self.add(it, rest, otherwise)),
            Expr::Any(all) => all
                .iter()
                .rfold(otherwise, |rest, it| self.add(it, then, rest)),
            _ => {
                // A nested quantifier repeats a test for each inner member. If the next test equals this test, its result is already
                // known, so the jump goes directly to its successor.
                let test = Test::new(condition);
                let same = |at: usize| self.tests.get(at).filter(|it| it.0 == test);
                let then = same(then).map_or(then, |it| it.1);
                let otherwise = same(otherwise).map_or(otherwise, |it| it.2);
                self.tests.push((test, then, otherwise));
                self.tests.len() - 1
            }
        }
    }
}

impl Term {
    pub(super) fn new(expr: &Expr) -> Term {
        Term::Node(Box::new(match expr {
            Expr::Const(value) => return Term::Const(*value),
            Expr::Var(Var::Slot(slot)) => return Term::Slot(*slot, 0),
            Expr::Var(Var::Local(index)) => return Term::Local(*index, 0),
            Expr::Remaining(timer) => return Term::Slot(timer.slot, -i32::from(timer.base)),
            Expr::Binary(BinOp::Add, _) => return Term::sum(expr),
            Expr::Var(Var::Scratch(index)) => Node::Scratch(*index),
            Expr::Not(_) => Node::Test(Test::new(expr)),
            Expr::Binary(op, pair) => match range(expr) {
                Some(_) => Node::Test(Test::new(expr)),
                None => Node::Binary(*op, Term::new(&pair[0]), Term::new(&pair[1])),
            },
            Expr::All(_) | Expr::Any(_) => Node::Decision(Decision::new(expr)),
            Expr::Select(index, all) => Node::Select(Term::new(index), Term::all(all)),
            Expr::Old(inner) => Node::Old(Term::new(inner)),
            Expr::Changed(inner) => return Term::new(&inner.is(Expr::Old(inner.clone())).not()),
        }))
    }

    pub(super) fn all(exprs: &[Expr]) -> Vec<Term> {
        exprs.iter().map(Term::new).collect()
    }

    fn sum(expr: &Expr) -> Term {
        let (mut constant, mut terms, mut tests) = (0_i32, Vec::new(), Vec::new());
        let mut addends = vec![expr];
        while let Some(addend) = addends.pop() {
            match addend {
                Expr::Binary(BinOp::Add, pair) => addends.extend(&**pair),
                Expr::Const(value) => constant = constant.wrapping_add(*value),
                Expr::Select(condition, values) if **values == [FALSE, TRUE] => {
                    tests.push(Test::new(condition));
                }
                _ if range(addend).is_some() => tests.push(Test::new(addend)),
                _ => terms.push(Term::new(addend)),
            }
        }
        match (&terms[..], &tests[..]) {
            ([Term::Slot(slot, own)], []) => Term::Slot(*slot, own.wrapping_add(constant)),
            ([Term::Local(index, own)], []) => Term::Local(*index, own.wrapping_add(constant)),
            _ => Term::Node(Box::new(Node::Sum(constant, terms, tests))),
        }
    }
}

/// For a comparison with a constant: the other operand, and the first and last value that satisfy it.
fn range(expr: &Expr) -> Option<(&Expr, i32, i32)> {
    match expr {
        Expr::Binary(op, pair) => match (op, &**pair) {
            (BinOp::Eq, [it, Expr::Const(value)]) => Some((it, *value, *value)),
            (BinOp::Lt, [it, Expr::Const(bound)]) => Some((it, i32::MIN, bound.checked_sub(1)?)),
            (BinOp::Lt, [Expr::Const(bound), it]) => Some((it, bound.checked_add(1)?, i32::MAX)),
            _ => None,
        },
        Expr::Not(inner) => {
            // The negation is the rest of the integers. An operand that is not a comparison is true from 1 around to -1.
            let (it, first, last) = range(inner).unwrap_or((inner, 1, -1));
            Some((it, last.wrapping_add(1), first.wrapping_sub(1)))
        }
        _ => None,
    }
}

impl Test {
    /// Whether an expression is not 0.
    pub(super) fn new(expr: &Expr) -> Test {
        let (operand, first, last) = range(expr).unwrap_or((expr, 1, -1));
        Test {
            term: Term::new(operand),
            first,
            span: last.wrapping_sub(first).cast_unsigned(),
        }
    }

    #[inline(always)]
    fn accepts(&self, value: i32) -> bool {
        value.wrapping_sub(self.first).cast_unsigned() <= self.span
    }
}

/// The variables that a term can read.
#[derive(Clone, Copy)]
pub(super) struct Variables<'a> {
    /// The slots, with the writes of the current transition.
    pub(super) state: &'a [u16],
    /// The slots before the transition.
    pub(super) source: &'a [u16],
    /// The scratch variables, then the locals of each active procedure.
    pub(super) stack: &'a [i32],
    /// The position of the first local.
    pub(super) frame: usize,
}

impl Variables<'_> {
    #[inline(always)]
    pub(super) fn value(self, term: &Term) -> i32 {
        self.leaf(term).unwrap_or_else(|node| { self }.node(node))
    }

    #[inline(always)]
    pub(super) fn holds(self, test: &Test) -> bool {
        test.accepts(self.value(&test.term))
    }

    /// The value of a term that does not need a recursive call. For any other term, it returns the node to evaluate.
    #[inline(always)]
    fn leaf<'t>(&self, term: &'t Term) -> Result<i32, &'t Node> {
        match term {
            Term::Const(value) => Ok(*value),
            Term::Slot(slot, plus) => Ok(i32::from(self.state[*slot as usize]).wrapping_add(*plus)),
            Term::Local(index, plus) => Ok(self.stack[self.frame + index].wrapping_add(*plus)),
            Term::Node(node) => Err(node),
        }
    }

    /// As [`Variables::value`], without a copy of `self`.
    #[inline(always)]
    fn operand(&self, term: &Term) -> i32 {
        self.leaf(term).unwrap_or_else(|node| self.node(node))
    }

    fn node(&self, node: &Node) -> i32 {
        match node {
            Node::Scratch(index) => self.stack[*index],
            Node::Test(it) => it.accepts(self.operand(&it.term)).into(),
            Node::Decision(decision) => {
                let mut at = decision.first;
                while let Some((test, then, otherwise)) = decision.tests.get(at) {
                    at = if test.accepts(self.operand(&test.term)) {
                        *then
                    } else {
                        *otherwise
                    };
                }
                (at == Decision::TRUE).into()
            }
            Node::Sum(constant, terms, tests) => {
                let mut sum = *constant;
                for term in terms {
                    sum = sum.wrapping_add(self.operand(term));
                }
                for test in tests {
                    sum = sum.wrapping_add(test.accepts(self.operand(&test.term)).into());
                }
                sum
            }
            Node::Binary(op, left, right) => op.apply(self.operand(left), self.operand(right)),
            Node::Select(index, all) => {
                self.operand(&all[selected(self.operand(index), all.len())])
            }
            Node::Old(inner) => Variables {
                state: self.source,
                ..*self
            }
            .operand(inner),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_repeated_test_keeps_the_result() {
        let [a, b, c] = [0, 1, 2].map(|it| Var::Slot(it).get().is(1));
        let term = Term::new(
            &a.and(&b)
                .not()
                .and(a.and(&c).not())
                .and(a.or(&b))
                .and(a.or(&c)),
        );
        for bits in 0..8 {
            let state = [0, 1, 2].map(|it| bits >> it & 1);
            let variables = Variables {
                state: &state,
                source: &[],
                stack: &[],
                frame: 0,
            };
            assert_eq!(
                variables.value(&term),
                i32::from(matches!(state, [1, 0, 0] | [0, 1, 1]))
            );
        }
    }

    #[test]
    fn range_tests_agree_with_comparisons_at_the_ends_of_the_integers() {
        let numbers = [i32::MIN, i32::MIN + 1, -1, 0, 1, i32::MAX - 1, i32::MAX];
        for (x, bound) in numbers.iter().flat_map(|x| numbers.map(|it| (*x, it))) {
            let variables = Variables {
                state: &[],
                source: &[],
                stack: &[x],
                frame: 0,
            };
            let local = Var::Local(0).get();
            for (expr, expected) in [
                (local.is(bound), x == bound),
                (local.lt(bound), x < bound),
                (local.gt(bound), x > bound),
            ] {
                assert_eq!(variables.value(&Term::new(&expr)), i32::from(expected));
                assert_eq!(variables.holds(&Test::new(&expr.not())), !expected);
            }
        }
    }
}
