//! Turns a procedure without loops, calls or choices into a *circuit*: a list of operations that each run on many states at once.
//!
//! The search uses a circuit to evaluate a user's invariant in a batch of states. A state is a vector of integers called *slots*.
//! A *gate* is one operation, a *wire* is the result of a gate, and a *lane* is the position of one state in the batch.
//!
//! Both sides of every branch are computed, and each assignment selects its new or its old value. That is safe, because
//! expressions have no side effects and cannot fail. Equal subexpressions are computed once, which helps with nested quantifiers.

use std::collections::BTreeMap;

use super::{BinOp, Expr, Procedure, Stmt, System, Var, to_i32};

/// The number of states on which a circuit runs at once.
pub const LANES: usize = 64;

/// One value for each of the states on which a circuit runs.
pub type Lanes = [i32; LANES];

/// The greatest number of gates in a circuit. Every thread keeps the results of all gates, which takes 16 MB for this many.
const MAX_GATES: usize = 1 << 16;

/// The result of a gate, as an index into [`Circuit::gates`].
type Wire = usize;

/// One operation. Its operands are the results of earlier gates.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Gate {
    Const(i32),
    /// The value of a slot before the procedure runs.
    Slot(u16),
    Binary(BinOp, Wire, Wire),
    /// 1 if neither operand is 0.
    And(Wire, Wire),
    /// 1 unless both operands are 0.
    Or(Wire, Wire),
    /// The second operand if the first is not 0, and otherwise the third.
    If(Wire, Wire, Wire),
}

/// The form of a procedure that runs on [`LANES`] states at once.
#[derive(Debug)]
pub struct Circuit {
    gates: Vec<Gate>,
    /// The final value of each slot that the procedure assigns.
    writes: Vec<(u16, Wire)>,
    violated: Wire,
    stops: Wire,
}

/// What a procedure has done in each state.
pub struct Effects<'a> {
    circuit: &'a Circuit,
    wires: &'a [Lanes],
}

impl Circuit {
    /// Builds the circuit of a procedure. Returns `None` if the procedure does more than branch, assign variables, report violations
    /// and stop, or if it is very large.
    pub fn of(system: &System, procedure: &Procedure) -> Option<Circuit> {
        let mut builder = Builder::new(system);
        let always = builder.gate(Gate::Const(1));
        builder.block(procedure.blocks.first()?, always)?;
        (builder.gates.len() <= MAX_GATES).then(|| Circuit {
            gates: builder.gates,
            writes: builder.slots.into_iter().collect(),
            violated: builder.violated,
            stops: builder.stops,
        })
    }

    /// The slots on which the effects can depend.
    pub fn reads(&self) -> impl Iterator<Item = u16> {
        self.gates.iter().filter_map(|gate| match gate {
            Gate::Slot(slot) => Some(*slot),
            _ => None,
        })
    }

    /// Runs the procedure. `load` writes the values that a slot has in the states, and `wires` is a buffer.
    pub fn run<'a>(
        &'a self,
        wires: &'a mut Vec<Lanes>,
        load: &mut dyn FnMut(u16, &mut Lanes),
    ) -> Effects<'a> {
        wires.resize(self.gates.len(), [0; LANES]);
        for (wire, gate) in self.gates.iter().enumerate() {
            let (earlier, rest) = wires.split_at_mut(wire);
            let out = &mut rest[0];
            match *gate {
                Gate::Const(value) => out.fill(value),
                Gate::Slot(slot) => load(slot, out),
                Gate::Binary(op, a, b) => binary(op, &earlier[a], &earlier[b], out),
                Gate::And(a, b) => each_lane(&earlier[a], &earlier[b], out, |a, b| {
                    i32::from((a != 0) & (b != 0))
                }),
                Gate::Or(a, b) => {
                    each_lane(&earlier[a], &earlier[b], out, |a, b| i32::from(a | b != 0));
                }
                Gate::If(test, then, otherwise) => {
                    select(&earlier[test], &earlier[then], &earlier[otherwise], out);
                }
            }
        }
        Effects {
            circuit: self,
            wires,
        }
    }
}

impl<'a> Effects<'a> {
    /// Each slot that the procedure can assign, with its final values.
    #[inline]
    pub fn writes(&self) -> impl Iterator<Item = (u16, &'a Lanes)> {
        let writes = self.circuit.writes.iter();
        writes.map(|(slot, wire)| (*slot, &self.wires[*wire]))
    }

    /// The bits that the procedure adds to the slot [`System::violated`].
    #[inline]
    pub fn violated(&self) -> &'a Lanes {
        &self.wires[self.circuit.violated]
    }

    /// Not 0 where the procedure fails, discards the transition or records a lagging counter. The other effects are
    /// then meaningless, and the [`Evaluator`](crate::Evaluator) must run the procedure.
    #[inline]
    pub fn stops(&self) -> &'a Lanes {
        &self.wires[self.circuit.stops]
    }
}

/// The operator is a constant in each loop, so that the optimiser vectorises the loop.
#[inline(never)]
fn binary(op: BinOp, a: &Lanes, b: &Lanes, out: &mut Lanes) {
    match op {
        BinOp::Add => each_lane(a, b, out, |a, b| BinOp::Add.apply(a, b)),
        BinOp::Sub => each_lane(a, b, out, |a, b| BinOp::Sub.apply(a, b)),
        BinOp::Eq => each_lane(a, b, out, |a, b| BinOp::Eq.apply(a, b)),
        BinOp::Lt => each_lane(a, b, out, |a, b| BinOp::Lt.apply(a, b)),
        BinOp::Min | BinOp::Max | BinOp::BitOr | BinOp::Bit => {
            each_lane(a, b, out, |a, b| op.apply(a, b));
        }
    }
}

#[inline(never)]
fn each_lane(a: &Lanes, b: &Lanes, out: &mut Lanes, op: impl Fn(i32, i32) -> i32) {
    for lane in 0..LANES {
        out[lane] = op(a[lane], b[lane]);
    }
}

#[inline(never)]
fn select(test: &Lanes, then: &Lanes, otherwise: &Lanes, out: &mut Lanes) {
    for lane in 0..LANES {
        let mask = i32::from(test[lane] != 0).wrapping_neg();
        out[lane] = then[lane] & mask | otherwise[lane] & !mask;
    }
}

/// Executes a procedure symbolically.
struct Builder<'a> {
    system: &'a System,
    gates: Vec<Gate>,
    /// The wire of each gate that exists, so that an equal gate is not added again.
    known: BTreeMap<Gate, Wire>,
    /// The current value of each slot and each local that has been assigned.
    slots: BTreeMap<u16, Wire>,
    locals: BTreeMap<usize, Wire>,
    violated: Wire,
    stops: Wire,
}

/// The first gate of every circuit is the constant 0.
const ZERO: Wire = 0;

impl Builder<'_> {
    fn new(system: &System) -> Builder<'_> {
        Builder {
            system,
            gates: vec![Gate::Const(0)],
            known: [(Gate::Const(0), ZERO)].into(),
            slots: BTreeMap::new(),
            locals: BTreeMap::new(),
            violated: ZERO,
            stops: ZERO,
        }
    }

    fn gate(&mut self, gate: Gate) -> Wire {
        *self.known.entry(gate).or_insert_with(|| {
            self.gates.push(gate);
            self.gates.len() - 1
        })
    }

    fn with_constant(&mut self, op: BinOp, operand: Wire, constant: i32) -> Wire {
        let constant = self.gate(Gate::Const(constant));
        self.gate(Gate::Binary(op, operand, constant))
    }

    fn select(&mut self, test: Wire, then: Wire, otherwise: Wire) -> Wire {
        match self.gates[test] {
            Gate::Const(0) => otherwise,
            Gate::Const(_) => then,
            _ => self.gate(Gate::If(test, then, otherwise)),
        }
    }

    /// Adds a block that runs where `runs` is not 0.
    fn block(&mut self, block: &[Stmt], runs: Wire) -> Option<()> {
        block.iter().try_for_each(|stmt| self.statement(stmt, runs))
    }

    fn branch(&mut self, block: &[Stmt], runs: Wire, test: Wire) -> Option<()> {
        if block.is_empty() {
            return Some(());
        }
        let runs = self.gate(Gate::And(runs, test));
        self.block(block, runs)
    }

    fn statement(&mut self, stmt: &Stmt, runs: Wire) -> Option<()> {
        match stmt {
            Stmt::Assign(var, expr) => {
                let (new, old) = (self.expr(expr)?, self.variable(*var)?);
                let value = self.select(runs, new, old);
                match *var {
                    Var::Slot(slot) => self.slots.insert(slot, value),
                    Var::Local(local) => self.locals.insert(local, value),
                    Var::Scratch(_) => return None,
                };
            }
            Stmt::If(condition, then, otherwise) => {
                let holds = self.expr(condition)?;
                self.branch(then, runs, holds)?;
                if !otherwise.is_empty() {
                    let fails = self.with_constant(BinOp::Eq, holds, 0);
                    self.branch(otherwise, runs, fails)?;
                }
            }
            Stmt::Switch(index, cases) => {
                let index = self.expr(index)?;
                for (value, case) in (0..).zip(cases) {
                    let is_selected = self.with_constant(BinOp::Eq, index, value);
                    self.branch(case, runs, is_selected)?;
                }
            }
            Stmt::Violate(property) => {
                let mut asked = self.system.violated.iter().flat_map(|(_, all)| all);
                if let Some(bit) = asked.position(|it| it == property) {
                    let with_bit = self.with_constant(BinOp::BitOr, self.violated, 1 << bit);
                    self.violated = self.select(runs, with_bit, self.violated);
                }
            }
            Stmt::Fail(_) | Stmt::Discard(_) | Stmt::Lag(_) => {
                self.stops = self.gate(Gate::Or(self.stops, runs));
            }
            Stmt::SetTimer(..)
            | Stmt::While(..)
            | Stmt::Goto(_)
            | Stmt::Choose(..)
            | Stmt::Pick(..)
            | Stmt::Call { .. }
            | Stmt::Observe(_)
            | Stmt::CountFault
            | Stmt::Line(..)
            | Stmt::Side(..) => return None,
        }
        Some(())
    }

    fn variable(&mut self, var: Var) -> Option<Wire> {
        match var {
            Var::Slot(slot) => {
                let assigned = self.slots.get(&slot).copied();
                Some(assigned.unwrap_or_else(|| self.gate(Gate::Slot(slot))))
            }
            Var::Local(local) => Some(self.locals.get(&local).copied().unwrap_or(ZERO)),
            Var::Scratch(_) => None,
        }
    }

    fn expr(&mut self, expr: &Expr) -> Option<Wire> {
        Some(match expr {
            Expr::Const(value) => self.gate(Gate::Const(*value)),
            Expr::Var(var) => self.variable(*var)?,
            Expr::Remaining(timer) => {
                let content = self.variable(Var::Slot(timer.slot))?;
                self.with_constant(BinOp::Sub, content, timer.base.into())
            }
            Expr::Not(inner) => {
                let inner = self.expr(inner)?;
                self.with_constant(BinOp::Eq, inner, 0)
            }
            Expr::Binary(op, pair) => {
                let (left, right) = (self.expr(&pair[0])?, self.expr(&pair[1])?);
                self.gate(Gate::Binary(*op, left, right))
            }
            Expr::All(all) => self.connect(all, 1, Gate::And)?,
            Expr::Any(all) => self.connect(all, 0, Gate::Or)?,
            Expr::Select(index, all) => {
                let (index, (last, others)) = (self.expr(index)?, all.split_last()?);
                let mut result = self.expr(last)?;
                for (position, alternative) in others.iter().enumerate() {
                    let value = self.expr(alternative)?;
                    // The index itself serves as the test here, because `select` takes its last operand if the test is 0.
                    result = if position == 0 {
                        self.select(index, result, value)
                    } else {
                        let is_selected = self.with_constant(BinOp::Eq, index, to_i32(position));
                        self.select(is_selected, value, result)
                    };
                }
                result
            }
            Expr::Old(_) | Expr::Changed(_) => return None,
        })
    }

    /// A conjunction or disjunction, which has the value `neutral` if it has no operands.
    fn connect(
        &mut self,
        all: &[Expr],
        neutral: i32,
        gate: fn(Wire, Wire) -> Gate,
    ) -> Option<Wire> {
        let (mut result, rest) = match all {
            [first, _, ..] => (self.expr(first)?, &all[1..]),
            _ => (self.gate(Gate::Const(neutral)), all),
        };
        for operand in rest {
            let operand = self.expr(operand)?;
            result = self.gate(gate(result, operand));
        }
        Some(result)
    }
}
