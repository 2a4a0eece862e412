//! Tree-walking evaluator of the IR.
//!
//! A command's choices are enumerated depth first by replay, as in stateless model checking (VeriSoft): the
//! body runs once per path, from a fresh copy of the source state. That order is the order of transitions.

use std::sync::atomic::{AtomicBool, Ordering};

use fencepost_language::program::Program;
use fencepost_semantics::cancel;
use fencepost_semantics::interpreter::cutoff::{Cutoff, Cutoffs};
use fencepost_semantics::interpreter::observation::Observation;
use fencepost_semantics::next_state::TransitionLabel;
use fencepost_semantics::property::{CheckSet, note_cutoffs};

use super::fold::selected;
use super::{Command, Event, Expr, MAX_CHOICES, MAX_LINES, Procedure, Query, Stmt, System, Var};
use crate::coverage::Coverage;

/// What evaluation records besides successor states. It only grows, and all search threads share it.
#[derive(Debug)]
pub(crate) struct Findings {
    pub(crate) coverage: Coverage,
    pub(crate) cutoffs: Cutoffs,
    /// For each counter class, whether [`Stmt::Lag`] was executed.
    pub(crate) inexact_ranks: Vec<AtomicBool>,
    /// Whether a derived slot differed from its definition.
    pub(crate) underived: AtomicBool,
}

impl Findings {
    pub(crate) fn new(program: &Program) -> Findings {
        Findings {
            coverage: Coverage::new(program),
            cutoffs: Cutoffs::default(),
            inexact_ranks: program.classes.iter().map(|_| false.into()).collect(),
            underived: false.into(),
        }
    }
}

/// Why a block was left before its end.
enum Exit<'a> {
    Goto(usize),
    Discard,
    Fail(&'a str),
}

pub(crate) struct Evaluator<'a> {
    system: &'a System,
    findings: &'a Findings,
    source: &'a [u16],
    /// The state being written. Empty in a query, which reads `source`.
    target: &'a mut [u16],
    /// The scratch variables, then the locals of each active procedure.
    stack: Vec<i32>,
    frame: usize,
    /// The alternative taken at each choice so far, and the number of alternatives.
    path: Vec<(i32, i32)>,
    choices: usize,
    lines: u32,
    kind: TransitionLabel,
    violated: u16,
}

impl<'a> Evaluator<'a> {
    pub(crate) fn new(
        system: &'a System,
        findings: &'a Findings,
        source: &'a [u16],
        target: &'a mut [u16],
    ) -> Self {
        Evaluator {
            system,
            findings,
            source,
            target,
            stack: Vec::new(),
            frame: 0,
            path: Vec::new(),
            choices: 0,
            lines: 0,
            kind: TransitionLabel::default(),
            violated: 0,
        }
    }

    /// Evaluates a condition in the source state.
    #[inline]
    pub(crate) fn holds(&mut self, query: &'a Query) -> Result<bool, &'a str> {
        if query.locals > 0 || !query.prelude.is_empty() {
            self.enter(query.locals);
            if let Err(Exit::Fail(error)) = self.block(&query.prelude) {
                return Err(error);
            }
        }
        Ok(self.value(&query.value) != 0)
    }

    /// Applies a deterministic update to the target state.
    pub(crate) fn update(&mut self, update: &'a Procedure) {
        self.enter(update.locals);
        // Only a condition can fail here. The next command that evaluates it reports the error.
        let _ = self.run(update);
        if let Some((slot, _)) = self.system.violated {
            self.target[usize::from(slot)] |= self.violated;
        }
    }

    /// Visits the transitions of an enabled command. Returns whether a fault-free one was discarded.
    pub(crate) fn fire(
        &mut self,
        command: &'a Command,
        visit: &mut dyn FnMut(TransitionLabel, &[u16]),
    ) -> Result<bool, &'a str> {
        let mut discarded = false;
        self.stack.reserve(128);
        for count in 0.. {
            cancel::checkpoint_growing(count, size_of_val(self.source));
            self.target.copy_from_slice(self.source);
            self.system.derive(self.target);
            self.enter(command.body.locals);
            (self.choices, self.lines, self.violated) = (0, 0, 0);
            self.kind = TransitionLabel {
                faults: 0,
                marks: command.marks,
            };
            match self.run(&command.body) {
                Ok(()) => {
                    if let Some((slot, _)) = self.system.violated {
                        self.target[usize::from(slot)] = self.violated;
                    }
                    let mut derived = self.system.derived.iter();
                    if derived.any(|it| self.target[usize::from(it.slot)] != it.value(self.target))
                    {
                        self.findings.underived.store(true, Ordering::Relaxed);
                    }
                    visit(self.kind, self.target);
                }
                Err(Exit::Fail(error)) => return Err(error),
                Err(_) => discarded |= self.kind.faults == 0,
            }
            while self
                .path
                .pop_if(|(taken, count)| *taken + 1 >= *count)
                .is_some()
            {}
            match self.path.last_mut() {
                Some((taken, _)) => *taken += 1,
                None => break,
            }
        }
        Ok(discarded)
    }

    fn enter(&mut self, locals: usize) {
        self.frame = self.system.scratch;
        self.stack.clear();
        self.stack.resize(self.frame + locals, 0);
    }

    fn run(&mut self, procedure: &'a Procedure) -> Result<(), Exit<'a>> {
        let mut block = 0;
        loop {
            match self.block(&procedure.blocks[block]) {
                Err(Exit::Goto(next)) => block = next,
                end => return end,
            }
        }
    }

    fn block(&mut self, block: &'a [Stmt]) -> Result<(), Exit<'a>> {
        for stmt in block {
            match stmt {
                Stmt::Assign(var, expr) => self.assign(*var, self.value(expr)),
                Stmt::SetTimer(timer, expr) => {
                    self.assign(
                        Var::Slot(timer.slot),
                        self.value(expr) + i32::from(timer.base),
                    );
                }
                Stmt::If(condition, then, otherwise) => {
                    let taken = if self.value(condition) != 0 {
                        then
                    } else {
                        otherwise
                    };
                    if !taken.is_empty() {
                        self.block(taken)?;
                    }
                }
                Stmt::Switch(index, cases) => {
                    if let Some(case) = cases.get(self.value(index).cast_unsigned() as usize) {
                        self.block(case)?;
                    }
                }
                Stmt::While(condition, body) => {
                    while self.value(condition) != 0 {
                        self.block(body)?;
                    }
                }
                Stmt::Goto(block) => return Err(Exit::Goto(*block)),
                Stmt::Choose(var, count) => {
                    let count = self.value(count);
                    if count > MAX_CHOICES {
                        return Err(Exit::Fail("a choice has more than 255 alternatives"));
                    }
                    if self.choices == self.path.len() {
                        self.path.push((0, count));
                    }
                    self.assign(*var, self.path[self.choices].0);
                    self.choices += 1;
                }
                Stmt::Call {
                    procedure,
                    args,
                    results,
                } => {
                    let procedure = &self.system.procedures[*procedure];
                    let (caller, callee) = (self.frame, self.stack.len());
                    for arg in args {
                        self.stack.push(self.value(arg));
                    }
                    self.stack.resize(callee + procedure.locals, 0);
                    self.frame = callee;
                    self.run(procedure)?;
                    for (local, result) in results.clone().zip(&procedure.results) {
                        self.stack[caller + local] = self.value(result);
                    }
                    self.stack.truncate(callee);
                    self.frame = caller;
                }
                Stmt::Observe(event) => self.observe(event),
                Stmt::Violate(property) => self.violate([*property].into_iter().collect()),
                Stmt::CountFault => self.kind.faults += 1,
                Stmt::Fail(error) => return Err(Exit::Fail(error)),
                Stmt::Discard(cutoff) => {
                    cutoff.iter().for_each(|it| self.findings.cutoffs.note(*it));
                    return Err(Exit::Discard);
                }
                Stmt::Lag(class) => {
                    self.findings.inexact_ranks[usize::from(*class)].store(true, Ordering::Relaxed);
                }
                Stmt::Line(code, pc) => {
                    self.lines += 1;
                    if self.lines > MAX_LINES {
                        return Err(Exit::Fail("a step does not terminate"));
                    }
                    self.findings.coverage.line(*code, *pc);
                }
                Stmt::Side(code, pc, side) => self.findings.coverage.side(*code, *pc, *side),
            }
        }
        Ok(())
    }

    #[inline]
    fn assign(&mut self, var: Var, value: i32) {
        match var {
            Var::Slot(slot) => self.target[usize::from(slot)] = narrow(value),
            Var::Scratch(index) => self.stack[index] = value,
            Var::Local(index) => self.stack[self.frame + index] = value,
        }
    }

    #[inline]
    fn value(&self, expr: &Expr) -> i32 {
        self.expr(
            expr,
            if self.target.is_empty() {
                self.source
            } else {
                self.target
            },
        )
    }

    /// Handles the most frequent leaves without a call.
    #[inline(always)]
    fn expr(&self, expr: &Expr, state: &[u16]) -> i32 {
        match expr {
            Expr::Const(value) => *value,
            Expr::Var(Var::Slot(slot)) => state[*slot as usize].into(),
            _ => self.node(expr, state),
        }
    }

    fn node(&self, expr: &Expr, state: &[u16]) -> i32 {
        match expr {
            Expr::Const(_) | Expr::Var(Var::Slot(_)) => self.expr(expr, state),
            Expr::Var(Var::Scratch(index)) => self.stack[*index],
            Expr::Var(Var::Local(index)) => self.stack[self.frame + index],
            Expr::Remaining(timer) => {
                i32::from(state[usize::from(timer.slot)]) - i32::from(timer.base)
            }
            Expr::Not(inner) => (self.expr(inner, state) == 0).into(),
            Expr::Binary(op, pair) => {
                op.apply(self.expr(&pair[0], state), self.expr(&pair[1], state))
            }
            Expr::All(operands) => operands.iter().all(|it| self.expr(it, state) != 0).into(),
            Expr::Any(operands) => operands.iter().any(|it| self.expr(it, state) != 0).into(),
            Expr::Select(index, from) => {
                self.expr(&from[selected(self.expr(index, state), from.len())], state)
            }
            Expr::Old(inner) => self.node(inner, self.source),
            Expr::Changed(inner) => {
                (self.node(inner, state) != self.node(inner, self.source)).into()
            }
        }
    }

    fn monitor_state(&mut self) -> &mut [u16] {
        let slots = &self.system.monitor_slots;
        &mut self.target[usize::from(slots.start)..usize::from(slots.end)]
    }

    fn observe(&mut self, event: &Event) {
        let monitors = &self.system.monitors;
        match event {
            Event::Fixed(observation) => self.run_monitors(observation, false),
            Event::Tick(part) => monitors.tick_part(*part, self.monitor_state()),
            Event::Signal(signal) => {
                let output = monitors.observe_signal(self.monitor_state(), signal);
                self.kind.marks |= output.marks;
                self.violate(output.violated.checks());
                output
                    .cutoffs()
                    .for_each(|it| self.findings.cutoffs.note(it));
            }
            _ => {
                if let Some((observation, is_new)) = event.observation(|it| self.value(it)) {
                    self.run_monitors(&observation, is_new);
                }
            }
        }
    }

    fn run_monitors(&mut self, observation: &Observation, is_new: bool) {
        let (monitors, cutoffs) = (&self.system.monitors, &self.findings.cutoffs);
        note_cutoffs(monitors, self.monitor_state(), observation, cutoffs);
        let verdict = self
            .system
            .monitors
            .observe_with(self.monitor_state(), observation, is_new);
        self.kind.marks |= verdict.marks;
        if verdict.is_full {
            self.findings.cutoffs.note(Cutoff::Jobs);
        }
        self.violate(verdict.violated.checks());
    }

    fn violate(&mut self, violated: CheckSet) {
        if !violated.is_empty()
            && let Some((_, properties)) = &self.system.violated
        {
            for (bit, property) in properties.iter().enumerate() {
                self.violated |= u16::from(violated.contains(*property)) << bit;
            }
        }
    }
}

impl Event {
    /// The observation, if this is one, given the values of its operands; and whether it is a new grant.
    pub(super) fn observation(
        &self,
        mut value: impl FnMut(&Expr) -> i32,
    ) -> Option<(Observation, bool)> {
        Some(match *self {
            Event::Fixed(ref observation) => (observation.clone(), false),
            Event::Granted {
                lock,
                server,
                client,
                thread,
                ref lease,
                ref is_new,
            } => {
                let lease = lease.as_ref().map(|it| narrow(value(it)));
                (
                    Observation::Granted {
                        lock,
                        server,
                        client,
                        lease,
                        thread,
                    },
                    value(is_new) != 0,
                )
            }
            Event::Held {
                client,
                lock,
                ref token,
                ref now,
            } => {
                let (token, now) = (u16::try_from(value(token)).ok(), value(now) != 0);
                (
                    Observation::Held {
                        client,
                        lock,
                        token,
                        now,
                    },
                    false,
                )
            }
            Event::Effect {
                thread,
                effect,
                ref job,
                sort,
            } => {
                let job = sort.show(value(job));
                (
                    Observation::Effect {
                        thread,
                        effect,
                        job,
                    },
                    false,
                )
            }
            Event::Signal(_) | Event::Tick(_) => {
                return None;
            }
        })
    }
}

#[inline]
fn narrow(value: i32) -> u16 {
    u16::try_from(value).expect("lowering checks the range of every stored value")
}
