//! Translates the statements and procedures of the compiled model (the IR) to Promela, the language of the model checker SPIN.
//!
//! Promela does not have procedure calls. A procedure is either inlined or becomes a *subroutine*, which is entered by `goto` and
//! returns by branching on its call site. There is one copy of a subroutine for each call depth.
//!
//! - A *frame* is the Promela array that holds a procedure's local variables. Procedures at the same call depth share a frame.
//! - A *label* is the target of a `goto`. Labels are numbers here.
//! - A *cutoff* is a reason why a transition cannot be followed, such as a counter that exceeds its bound. A *discarded* transition
//!   is left out of the search.
//!
//! Invariant: a transition is discarded only if it exceeds a bound or its choices are inconsistent. Every other cutoff fails an
//! assertion.

use std::collections::BTreeMap;
use std::ops::Range;

use fencepost_compiler::ir::{self, Expr, MAX_CHOICES, MAX_LINES, Procedure, Query, System, Var};
use fencepost_semantics::interpreter::cutoff::Cutoff;

use crate::calls::CallGraph;
use crate::expression::{Expressions, Frame, Temp};
use crate::monitors::Monitors;
use crate::syntax::{Block, Stmt, assertion, for_range, if_else, not, print, set, unknown};

/// Recursion is unrolled to this call depth.
const MAX_DEPTH: usize = 16;
/// The label at the end of every transition.
pub(crate) const EPILOGUE: usize = 0;

/// Translates the code of one model, and collects the frames and subroutines that the generated code needs.
pub(crate) struct Translator<'a> {
    system: &'a System,
    monitors: &'a Monitors<'a>,
    calls: CallGraph,
    pub(crate) expressions: Expressions<'a>,
    /// The length of each array of locals.
    pub(crate) frames: BTreeMap<Frame, usize>,
    /// The subroutines generated so far. The key is the index of the procedure and the call depth.
    subroutines: BTreeMap<(usize, usize), Subroutine>,
    last_label: usize,
    /// Whether any transition can be discarded.
    pub(crate) discards: bool,
}

/// The copy of a procedure for one call depth.
struct Subroutine {
    /// The label to which a call jumps.
    entry: usize,
    body: Block,
    /// The labels after its call sites.
    returns: Vec<usize>,
}

/// The position of a statement in its procedure, which determines the statement's local variables and jump targets.
#[derive(Clone, Copy, Default)]
struct Scope {
    frame: Frame,
    /// The label of the procedure's block 0. The labels of the other blocks follow it.
    first_label: usize,
    /// The index of the IR block that contains the statement.
    block: usize,
    /// The label at which a discarded transition continues.
    abort: usize,
}

impl<'a> Translator<'a> {
    pub(crate) fn new(
        system: &'a System,
        monitors: &'a Monitors<'a>,
        expressions: Expressions<'a>,
    ) -> Self {
        Translator {
            system,
            monitors,
            calls: CallGraph::new(system),
            expressions,
            frames: BTreeMap::new(),
            subroutines: BTreeMap::new(),
            last_label: EPILOGUE,
            discards: false,
        }
    }

    /// An expression for the value of a query in the source state.
    pub(crate) fn query(&mut self, query: &Query) -> String {
        let scope = Scope::default();
        let value = self.expressions.print(&query.value, scope.frame);
        if query.prelude.is_empty() && query.locals == 0 {
            return value;
        }
        let mut block = self.enter(scope.frame, query.locals, Vec::new());
        block.extend(self.block(&query.prelude, scope));
        let temp = Temp::Query(self.labels(1));
        self.expressions
            .precomputed(temp, |temp| [block, vec![set(temp, value)]].concat())
    }

    /// Translates the body of a command, or one of the updates that advance time by a tick. An error in an update fails immediately,
    /// whereas Fencepost's own search reports it in the next state.
    pub(crate) fn action(&mut self, procedure: &Procedure) -> Block {
        let frame = Frame {
            depth: 0,
            is_saved: self.calls.chooses(procedure),
        };
        let abort = self.labels(1);
        let mut block = self.enter(frame, procedure.locals, Vec::new());
        block.extend(self.body(procedure, frame, abort));
        block.push(Stmt::Label(abort));
        block
    }

    /// Returns the code of the subroutines that have been called so far. Each ends with a jump back to its call site, so control
    /// never falls through to the next subroutine.
    pub(crate) fn take_subroutines(&mut self) -> Block {
        let mut block = Vec::new();
        for ((_, depth), subroutine) in std::mem::take(&mut self.subroutines) {
            let site = self.expressions.temp(Temp::Return(depth));
            let others = subroutine.returns[1..]
                .iter()
                .map(|it| (format!("({site} == {it})"), vec![Stmt::Goto(*it)]));
            block.push(Stmt::Label(subroutine.entry));
            block.extend(subroutine.body);
            block.push(Stmt::If(
                others.collect(),
                vec![Stmt::Goto(subroutine.returns[0])],
            ));
        }
        block
    }

    /// Reserves consecutive labels and returns the first.
    fn labels(&mut self, count: usize) -> usize {
        self.last_label += count;
        self.last_label + 1 - count
    }

    /// Initialises a frame with `locals` variables. The first variables get the arguments, and the others get 0.
    fn enter(&mut self, frame: Frame, locals: usize, args: Vec<String>) -> Block {
        if locals > 0 {
            let length = self.frames.entry(frame).or_default();
            *length = locals.max(*length);
        }
        let mut block: Block = (0..)
            .zip(&args)
            .map(|(at, arg)| set(frame.local(at), arg))
            .collect();
        // Fewer than eight variables are cleared one by one, and more are cleared in a loop. Both forms have the same effect.
        match locals - args.len() {
            ..8 => block.extend((args.len()..locals).map(|at| set(frame.local(at), 0))),
            _ => block.extend(for_range(
                args.len(),
                locals,
                vec![set(frame.array() + "[i_]", 0)],
            )),
        }
        block
    }

    /// Translates the blocks of a procedure in order. A block that does not end with a jump leaves the procedure, and a discarded
    /// transition jumps to the label `abort`.
    fn body(&mut self, procedure: &Procedure, frame: Frame, abort: usize) -> Block {
        let first_label = self.labels(procedure.blocks.len() + 1);
        let exit = first_label + procedure.blocks.len();
        let mut out = vec![Stmt::Label(first_label)];
        for (block, stmts) in procedure.blocks.iter().enumerate() {
            out.extend(self.block(
                stmts,
                Scope {
                    frame,
                    first_label,
                    block,
                    abort,
                },
            ));
            if falls_through(&out) {
                out.push(Stmt::Goto(exit));
            }
            let next = first_label + block + 1;
            remove_final_jumps(&mut out, next);
            out.push(Stmt::Label(next));
        }
        out
    }

    /// Translates a list of statements, leaving out the statements that an earlier jump makes unreachable.
    fn block(&mut self, block: &[ir::Stmt], scope: Scope) -> Block {
        let mut out = Vec::new();
        for stmt in block {
            if falls_through(&out) {
                out.extend(self.statement(stmt, scope));
            }
        }
        out
    }

    fn statement(&mut self, stmt: &ir::Stmt, scope: Scope) -> Block {
        let mut expr = |it: &Expr| self.expressions.print(it, scope.frame);
        match stmt {
            ir::Stmt::Assign(variable, value) => {
                vec![set(expr(&Expr::Var(*variable)), expr(value))]
            }
            ir::Stmt::SetTimer(timer, value) => {
                // A timer is stored as the remaining time plus the constant `base`.
                let value = match (value, timer.base) {
                    (_, 0) => expr(value),
                    (Expr::Const(value), base) => (value + i32::from(base)).to_string(),
                    (_, base) => format!("{} + {base}", expr(value)),
                };
                vec![set(expr(&Expr::Var(Var::Slot(timer.slot))), value)]
            }
            ir::Stmt::If(condition, then, otherwise) => match &then[..] {
                [ir::Stmt::Fail(error)] => [
                    vec![assertion(&not(&expr(condition)), error)],
                    self.block(otherwise, scope),
                ]
                .concat(),
                _ => if_else(
                    &expr(condition),
                    self.block(then, scope),
                    self.block(otherwise, scope),
                ),
            },
            ir::Stmt::Switch(index, cases) => {
                let index = expr(index);
                let branches = (0..)
                    .zip(cases)
                    .map(|(at, case)| (format!("({index} == {at})"), self.block(case, scope)));
                let branches: Vec<_> = branches.filter(|it| !it.1.is_empty()).collect();
                Vec::from_iter((!branches.is_empty()).then(|| Stmt::If(branches, Vec::new())))
            }
            ir::Stmt::While(condition, body) => {
                vec![Stmt::While(expr(condition), self.block(body, scope))]
            }
            ir::Stmt::Goto(block) if *block > scope.block => {
                vec![Stmt::Goto(scope.first_label + block)]
            }
            // A backward jump can form an endless loop, so these jumps are counted and limited.
            ir::Stmt::Goto(block) => {
                let jumps = self.expressions.temp(Temp::BackwardJumps);
                vec![
                    set(&jumps, format!("{jumps} + 1")),
                    assertion(
                        &format!("{jumps} <= {MAX_LINES}"),
                        "the step does not terminate",
                    ),
                    Stmt::Goto(scope.first_label + block),
                ]
            }
            // A small, constant number of alternatives is listed. Any other number uses the loop below.
            ir::Stmt::Choose(variable, Expr::Const(count @ ..=8)) => {
                let variable = expr(&Expr::Var(*variable));
                vec![Stmt::Choice(
                    (0..*count).map(|it| vec![set(&variable, it)]).collect(),
                )]
            }
            // The variable gets the index of any condition that holds, or the number of conditions if none holds.
            ir::Stmt::Pick(variable, conditions) => {
                let variable = expr(&Expr::Var(*variable));
                let mut guards: Vec<_> = conditions
                    .iter()
                    .map(|it| format!("({})", expr(it)))
                    .collect();
                guards.push(
                    guards
                        .iter()
                        .fold("true".to_owned(), |none, it| format!("{none} && !{it}")),
                );
                let option = |(index, guard)| vec![Stmt::Simple(guard), set(&variable, index)];
                vec![Stmt::Choice(
                    guards.into_iter().enumerate().map(option).collect(),
                )]
            }
            // The variable counts down from `count - 1`, and the countdown can stop at any value.
            ir::Stmt::Choose(variable, count) => {
                let (variable, count) = (expr(&Expr::Var(*variable)), expr(count));
                let again = self.labels(1);
                vec![
                    set(&variable, count),
                    assertion(
                        &format!("{variable} <= {MAX_CHOICES}"),
                        "too many alternatives",
                    ),
                    Stmt::Label(again),
                    set(&variable, format!("{variable} - 1")),
                    Stmt::Choice(vec![
                        vec![Stmt::Simple(format!("({variable} > 0)")), Stmt::Goto(again)],
                        vec![Stmt::Simple("skip".to_owned())],
                    ]),
                ]
            }
            ir::Stmt::Call {
                procedure,
                args,
                results,
            } => {
                let args = args.iter().map(expr).collect();
                self.call(*procedure, args, results.clone(), scope)
            }
            ir::Stmt::Observe(event) => self.monitors.observe(event, expr),
            ir::Stmt::Violate(property) => self.monitors.violate_user_property(*property),
            ir::Stmt::Fail(error) => vec![assertion("false", error)],
            ir::Stmt::Discard(None) => self.discard("inconsistent choices", scope),
            ir::Stmt::Discard(Some(Cutoff::CounterBound)) => {
                self.discard("bound on a counter", scope)
            }
            ir::Stmt::Discard(Some(Cutoff::InFlightBound)) => {
                self.discard("bound on messages in flight", scope)
            }
            ir::Stmt::Discard(Some(Cutoff::LiveIds)) => {
                unknown("one step creates too many ids or counter values for the export")
            }
            ir::Stmt::Discard(Some(cutoff)) => unknown(cutoff.reason()),
            ir::Stmt::Lag(_) => {
                unknown("a counter cannot be stored as a rank; export with --bound-counters")
            }
            // These statements only count faults and record code coverage, which the export does not need.
            ir::Stmt::CountFault | ir::Stmt::Line(..) | ir::Stmt::Side(..) => Vec::new(),
        }
    }

    fn discard(&mut self, reason: &'static str, scope: Scope) -> Block {
        self.discards = true;
        vec![
            print("discarded", reason),
            set("cut_off_", 1),
            Stmt::Goto(scope.abort),
        ]
    }

    /// Translates a call of the procedure with index `id`. `results` is the range of the caller's locals that get the returned
    /// values.
    fn call(
        &mut self,
        id: usize,
        args: Vec<String>,
        results: Range<usize>,
        caller: Scope,
    ) -> Block {
        let (procedure, depth) = (&self.system.procedures[id], caller.frame.depth + 1);
        if depth > MAX_DEPTH {
            return unknown(
                "sends between servers nest too deeply for the export; give the service a `delay`",
            );
        }
        let frame = Frame {
            depth,
            is_saved: self.calls.chooses(procedure),
        };
        let mut block = self.enter(frame, procedure.locals, args);
        if self.calls.inlines(id) {
            block.extend(self.body(procedure, frame, caller.abort));
        } else {
            let mut subroutine =
                self.subroutines
                    .remove(&(id, depth))
                    .unwrap_or_else(|| Subroutine {
                        entry: self.labels(1),
                        body: self.body(procedure, frame, EPILOGUE),
                        returns: Vec::new(),
                    });
            let site = self.labels(1);
            subroutine.returns.push(site);
            block.extend([
                set(self.expressions.temp(Temp::Return(depth)), site),
                Stmt::Goto(subroutine.entry),
                Stmt::Label(site),
            ]);
            self.subroutines.insert((id, depth), subroutine);
        }
        for (local, result) in results.zip(&procedure.results) {
            block.push(set(
                caller.frame.local(local),
                self.expressions.print(result, frame),
            ));
        }
        block
    }
}

/// Whether execution can reach the end of the block, and so continue with the statement after it.
fn falls_through(block: &[Stmt]) -> bool {
    match block.last() {
        Some(Stmt::Goto(_)) => false,
        Some(Stmt::If(branches, otherwise)) => {
            falls_through(otherwise) || branches.iter().any(|it| falls_through(&it.1))
        }
        _ => true,
    }
}

/// Removes the jumps from the end of a block to the label that follows it.
fn remove_final_jumps(block: &mut Block, next: usize) {
    match block.last_mut() {
        Some(Stmt::Goto(label)) if *label == next => drop(block.pop()),
        Some(last @ Stmt::If(..)) => last
            .blocks_mut()
            .into_iter()
            .for_each(|it| remove_final_jumps(it, next)),
        _ => {}
    }
}
