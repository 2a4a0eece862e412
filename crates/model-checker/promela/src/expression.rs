//! Prints the expressions of the compiled model (the IR) as Promela, and allocates the temporary variables that they refer to.
//!
//! SPIN's *state vector* has the variables that it stores for each state. A *slot* is one variable of the IR. The *source state* is
//! the state before a transition. A *monitor* checks a property, and has variables of its own. A *class* is a group of counters
//! that are stored as *ranks*, which only give their order, and a class can be split into *keys* that are ranked separately.
//!
//! Invariant: a temporary that can be live across a choice is in the state vector, so that SPIN restores it when it
//! backtracks. All others are `hidden`.

use std::collections::BTreeMap;

use fencepost_compiler::ir::{BinOp, Expr, System, Var};
use fencepost_language::program::ClassId;
use fencepost_semantics::next_state::SlotType;

use crate::normalise::{Class, classify};
use crate::syntax::{Block, all, any, not, set, set_max, ternary};
use crate::variables::Variables;

/// The array that holds a procedure's locals. Procedures at the same call depth share it.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Frame {
    pub(crate) depth: usize,
    /// Whether it is in the state vector.
    pub(crate) is_saved: bool,
}

impl Frame {
    pub(crate) fn array(self) -> String {
        format!(
            "{}{}_",
            if self.is_saved { "saved" } else { "local" },
            self.depth
        )
    }

    pub(crate) fn local(self, index: usize) -> String {
        format!("{}[{index}]", self.array())
    }
}

/// What an element of `temp_` holds.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Temp {
    Scratch(usize),
    /// The value that this expression had in the source state.
    Old(String),
    /// The highest counter of a class and key that the monitors hold in the source state.
    Highest(ClassId, u16),
    /// The result of a query, by a unique number.
    Query(usize),
    /// The call site to which the subroutine at a depth returns.
    Return(usize),
    BackwardJumps,
}

pub(crate) struct Expressions<'a> {
    system: &'a System,
    /// The model's variables, then the monitors'.
    variables: &'a Variables,
    /// The identifiers of the model's slots.
    slots: &'a BTreeMap<u16, String>,
    pub(crate) temps: BTreeMap<Temp, usize>,
    /// The code that runs in the source state of every transition.
    pub(crate) prologue: Block,
}

impl<'a> Expressions<'a> {
    pub(crate) fn new(
        system: &'a System,
        variables: &'a Variables,
        slots: &'a BTreeMap<u16, String>,
    ) -> Self {
        Expressions {
            system,
            variables,
            slots,
            temps: BTreeMap::new(),
            prologue: Vec::new(),
        }
    }

    pub(crate) fn temp(&mut self, temp: Temp) -> String {
        self.precomputed(temp, |_| Vec::new())
    }

    /// A temporary that `compute` sets in the prologue.
    pub(crate) fn precomputed(
        &mut self,
        temp: Temp,
        compute: impl FnOnce(&str) -> Block,
    ) -> String {
        let next = self.temps.len();
        let index = *self.temps.entry(temp).or_insert(next);
        let name = format!("temp_[{index}]");
        if index == next {
            self.prologue.extend(compute(&name));
        }
        name
    }

    pub(crate) fn variable(&mut self, variable: Var, frame: Frame) -> String {
        match variable {
            Var::Slot(slot) => self
                .slots
                .get(&slot)
                .cloned()
                .unwrap_or_else(|| self.monitor_slot(slot)),
            Var::Scratch(index) => self.temp(Temp::Scratch(index)),
            Var::Local(index) => frame.local(index),
        }
    }

    /// The IR reads the checker's monitors only to find the highest counter of a class in the source state, so the
    /// highest one in the exported monitors can stand in for each slot. If the class has keys, its slots stand for
    /// them in turn: each key that the monitors can hold has slots of its own, so there are enough.
    fn monitor_slot(&mut self, slot: u16) -> String {
        let meaning = self.system.slots[usize::from(slot)].meaning;
        let (SlotType::Rank(class, lowest) | SlotType::WeakRank(class, lowest)) = meaning else {
            unreachable!("the IR reads no monitor slot other than a rank");
        };
        let ghosts = self.variables.all[self.slots.len()..]
            .iter()
            .filter_map(classify);
        let members = ghosts.filter(|it| it.0 == Class::Counter(class));
        let earlier = (0..slot).filter(|it| !self.slots.contains_key(it));
        let earlier = earlier.filter(|it| self.system.slots[usize::from(*it)].meaning == meaning);
        let position: u16 = earlier.map(|_| 1).sum();
        let key = position % self.system.program.counter_keys(class);
        let end = self.system.key_strides.get(&class).map(|it| (key + 1) * it);
        let of_key = |value: String| match end {
            Some(end) => format!("({value} < {end} -> {value} : 0)"),
            None => value,
        };
        let highest = self.precomputed(Temp::Highest(class, key), |temp| {
            members
                .map(|it| set_max(temp, &of_key(it.1.value())))
                .collect()
        });
        format!("({highest} + {})", lowest - 1)
    }

    pub(crate) fn print(&mut self, expr: &Expr, frame: Frame) -> String {
        let mut print = |expr: &Expr| self.print(expr, frame);
        match expr {
            // The magnitude of the lowest integer is not a valid literal.
            Expr::Const(i32::MIN) => format!("({} - 1)", i32::MIN + 1),
            Expr::Const(value @ ..0) => format!("({value})"),
            Expr::Const(value) => value.to_string(),
            Expr::Var(variable) => self.variable(*variable, frame),
            Expr::Remaining(timer) => match (&self.slots[&timer.slot], timer.base) {
                (slot, 0) => slot.clone(),
                (slot, base) => format!("({slot} - {base})"),
            },
            Expr::Not(operand) => match &**operand {
                Expr::Binary(BinOp::Eq, it) => format!("({} != {})", print(&it[0]), print(&it[1])),
                Expr::Binary(BinOp::Lt, it) => format!("({} >= {})", print(&it[0]), print(&it[1])),
                _ => not(&print(operand)),
            },
            Expr::All(operands) => all(operands.iter().map(print)),
            Expr::Any(operands) => any(operands.iter().map(print)),
            Expr::Binary(operator, operands) => {
                let mut infix =
                    |symbol| format!("({} {symbol} {})", print(&operands[0]), print(&operands[1]));
                match operator {
                    BinOp::Add => match operands[1] {
                        Expr::Const(value @ -65_535..0) => {
                            format!("({} - {})", print(&operands[0]), -value)
                        }
                        _ => infix("+"),
                    },
                    BinOp::Sub => infix("-"),
                    BinOp::Eq => infix("=="),
                    BinOp::Lt => infix("<"),
                    BinOp::BitOr => infix("|"),
                    BinOp::Bit => format!("({} & 1)", infix(">>")),
                    BinOp::Min => extremum("<", &flatten(*operator, expr, &mut print)),
                    BinOp::Max => extremum(">", &flatten(*operator, expr, &mut print)),
                }
            }
            Expr::Select(index, alternatives) => {
                let (last, others) = alternatives
                    .split_last()
                    .expect("a selection has alternatives");
                let index = print(index);
                if let [first] = others {
                    return ternary(&index, print(last), print(first));
                }
                others
                    .iter()
                    .enumerate()
                    .filter(|it| it.1 != last)
                    .rfold(print(last), |rest, (at, it)| {
                        ternary(&format!("{index} == {at}"), print(it), rest)
                    })
            }
            Expr::Old(operand) => {
                let value = print(operand);
                self.precomputed(Temp::Old(value.clone()), |temp| vec![set(temp, value)])
            }
            Expr::Changed(operand) => format!(
                "({} != {})",
                print(operand),
                print(&Expr::Old(operand.clone()))
            ),
        }
    }
}

/// Prints the operands of a chain of one associative operator.
fn flatten(operator: BinOp, expr: &Expr, print: &mut dyn FnMut(&Expr) -> String) -> Vec<String> {
    match expr {
        Expr::Binary(it, operands) if *it == operator => operands
            .iter()
            .flat_map(|it| flatten(operator, it, print))
            .collect(),
        _ => vec![print(expr)],
    }
}

/// The minimum or maximum. Its text is quadratic in the operands, where nested pairs would be exponential.
fn extremum(comparison: &str, operands: &[String]) -> String {
    let (first, rest) = (&operands[0], &operands[1..]);
    if rest.is_empty() {
        return first.clone();
    }
    let wins = all(rest.iter().map(|it| format!("({first} {comparison} {it})")));
    ternary(&wins, first, extremum(comparison, rest))
}
