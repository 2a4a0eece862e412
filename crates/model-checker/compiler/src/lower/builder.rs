//! The builder of the compiler's intermediate representation (IR). It emits structured statements into the current procedure, and
//! generates each shared procedure only once.
//!
//! The methods here do not run the model. They emit code that the search runs later, so `self.when(condition, ...)` emits an `if`. That
//! code has three kinds of variables: *slots*, which make up the state, *locals* of one procedure, and *scratch* variables, which last
//! for one transition. The *monitors* are the code that checks the properties. The generated code reports *observations* and *signals*
//! to them. A *belief* is a client's assumption that it holds a lock.
//!
//! Branches on constants are resolved here, so code for absent features is never generated. An [`Expr`] is evaluated where it is used,
//! so an expression whose value must survive a write has to go through [`Builder::save`].

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::sync::OnceLock;

use fencepost_language::program::{Base, ClassId, ClientId, CodeId, DataId, Pc, Program, ThreadId};
use fencepost_semantics::cancel;
use fencepost_semantics::interpreter::cutoff::Cutoff;
use fencepost_semantics::interpreter::observation::Observation;
use fencepost_semantics::interpreter::signal::Signal;
use fencepost_semantics::next_state::Group;
use fencepost_semantics::property::Monitors;

use super::scope::Actor;
use super::value::Value;
use crate::Options;
use crate::ir::{Block, Command, Event, Expr, FALSE, Procedure, Query, Stmt, Timer, Urgent, Var};
use crate::layout::Layout;

/// Identifies a procedure that is generated once and shared.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Key {
    /// Server code, with who runs it, the line at which it resumes, and the encoding of each constant argument.
    Operation(CodeId, Actor, Option<Pc>, Vec<Option<i32>>),
    Step(ThreadId, Pc),
    Handler(ClientId, CodeId, Option<u8>),
    IsReady(ThreadId),
    Stop(ThreadId),
    /// Resets the variables that can no longer be read. It names the thread that has moved, or `None` for all threads of the client.
    ResetDead(ClientId, Option<ThreadId>),
    UpdateBeliefs,
    RemoveMessage(ThreadId),
    IsActionUrgent,
    UpdateDeadline(u16),
    UpdateStatuses,
    CheckLag(ClassId, u16),
    FinishEvent,
}

/// Identifies a scratch variable.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Scratch {
    /// The number of ids created.
    FreshIds,
    /// The nesting depth of sends between servers.
    SendDepth,
    /// Whether a protected value has been written since a client's latest call began.
    Wrote(DataId),
    /// Whether a loss rule has been charged.
    LossCharged(usize),
    /// For a belief's slot: what this transition has last reported of its timer (see `holds.rs`).
    LastReport(u16),
}

/// Identifies a local that records what an operation has done.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Flag {
    Read(DataId),
    Wrote,
}

/// The label of a procedure's last block.
pub(super) const EXIT: usize = usize::MAX;

/// A procedure under construction.
#[derive(Default)]
pub(super) struct Frame {
    pub(super) locals: usize,
    /// The block being emitted.
    pub(super) block: Block,
    /// The finished blocks with their labels, entry first.
    pub(super) blocks: Vec<(usize, Block)>,
    /// The number of gotos to each label.
    pub(super) jumps: BTreeMap<usize, usize>,
    /// Labels that have no block yet.
    pub(super) pending: BTreeSet<usize>,
    pub(super) flags: BTreeMap<Flag, Var>,
}

pub(super) struct Builder<'a> {
    pub(super) program: &'a Program,
    pub(super) layout: &'a Layout,
    pub(super) monitors: &'a Monitors,
    pub(super) options: Options,
    /// For each service, how many servers each of its servers represents, after servers that always agree have been merged.
    pub(super) weights: &'a [u8],
    /// For each service, the variables in which nothing is stored.
    pub(super) unread: Vec<Vec<Base>>,
    pub(super) frame: Frame,
    pub(super) out: Output,
}

/// What has been generated so far.
#[derive(Default)]
pub(super) struct Output {
    pub(super) procedures: Vec<Procedure>,
    /// The index of each procedure, and its results once it is complete.
    pub(super) memo: BTreeMap<Key, (usize, Vec<Value>)>,
    pub(super) scratch: BTreeMap<Scratch, Var>,
    pub(super) commands: Vec<Command>,
    pub(super) groups: Vec<Group>,
    pub(super) urgent: Vec<Urgent>,
    /// The commands that run a rule which is due.
    pub(super) due_rules: Vec<usize>,
    /// The counters of each class that `raise` increments. Each pair is the key of the counter's entry and the counter's slot, which is
    /// `None` for a local.
    pub(super) raised: BTreeMap<ClassId, BTreeSet<(u16, Option<u16>)>>,
    /// The slots of counters that are written other than by `raise`.
    pub(super) assigned: BTreeSet<u16>,
}

impl Builder<'_> {
    pub(super) fn is_timed(&self) -> bool {
        self.program.timing.is_some()
    }

    pub(super) fn emit(&mut self, stmt: Stmt) {
        self.frame.block.push(stmt);
    }

    pub(super) fn event(&mut self, event: Event) {
        self.track_belief(&event);
        self.emit(Stmt::Observe(Box::new(event)));
    }

    pub(super) fn observe(&mut self, observation: Observation) {
        self.event(Event::Fixed(observation));
    }

    /// Emits the signals that mean something to the monitors.
    pub(super) fn signal_all(&mut self, signals: impl IntoIterator<Item = Signal>) {
        signals.into_iter().for_each(|it| self.signal(it));
    }

    /// Emits a signal, if it means something to the monitors.
    pub(super) fn signal(&mut self, signal: Signal) {
        if self.monitors.signal_footprint(&signal).is_some() {
            self.event(Event::Signal(signal));
        }
    }

    pub(super) fn fail(&mut self, error: impl ToString) {
        self.emit(Stmt::Fail(error.to_string()));
    }

    pub(super) fn fail_if(&mut self, condition: Expr, error: impl ToString) {
        self.when(condition, |b| b.fail(error));
    }

    /// Discards the transition if the condition shows that a limit of the slot encoding is exceeded. The search then restarts with the
    /// interpreter, which has no such limit.
    pub(super) fn defer_to_interpreter_if(&mut self, condition: Expr) {
        self.when(condition, |b| b.emit(Stmt::Discard(Some(Cutoff::LiveIds))));
    }

    fn timer(&self, slot: u16) -> Option<Timer> {
        self.layout.timers.get(&slot).map(|it| it.timer)
    }

    /// The content of a slot.
    pub(super) fn get(&self, slot: u16) -> Expr {
        match self.timer(slot) {
            Some(timer) => Expr::Remaining(timer).plus(timer.base),
            None => Var::Slot(slot).get(),
        }
    }

    /// Whether a slot is 0, or does not exist.
    pub(super) fn is_zero(&self, slot: Option<u16>) -> Expr {
        slot.map_or(true.into(), |slot| self.get(slot).is(0))
    }

    /// Sets the content of a slot, if it exists.
    pub(super) fn set(&mut self, slot: impl Into<Option<u16>>, value: impl Into<Expr>) {
        let Some(slot) = slot.into() else { return };
        if self.layout.is_rank(slot) {
            self.out.assigned.insert(slot);
        }
        match self.timer(slot) {
            Some(timer) => self.emit(Stmt::SetTimer(timer, value.into().minus(timer.base))),
            None => self.assign(Var::Slot(slot), value),
        }
    }

    /// Restores the initial content of slots.
    pub(super) fn reset(&mut self, slots: impl IntoIterator<Item = u16>) {
        for slot in slots {
            self.set(slot, self.layout.initial[usize::from(slot)]);
        }
    }

    pub(super) fn copy(&mut self, from: impl Iterator<Item = u16>, to: impl Iterator<Item = u16>) {
        from.zip(to)
            .for_each(|(from, to)| self.set(to, self.get(from)));
    }

    pub(super) fn assign(&mut self, var: Var, value: impl Into<Expr>) {
        self.emit(Stmt::Assign(var, value.into()));
    }

    pub(super) fn increment(&mut self, var: Var, by: i32) {
        self.assign(var, var.get().plus(by));
    }

    /// A new local, which is 0 when the procedure is entered.
    pub(super) fn local(&mut self) -> Var {
        self.frame.locals += 1;
        Var::Local(self.frame.locals - 1)
    }

    /// A new local, assigned here.
    pub(super) fn variable(&mut self, value: impl Into<Expr>) -> Var {
        let var = self.local();
        self.assign(var, value);
        var
    }

    /// Evaluates an expression here.
    pub(super) fn save(&mut self, expr: &Expr) -> Expr {
        match expr {
            Expr::Const(_) => expr.clone(),
            _ => self.variable(expr).get(),
        }
    }

    pub(super) fn save_value(&mut self, value: &Value) -> Value {
        value.map(&mut |it| self.save(it))
    }

    pub(super) fn scratch(&mut self, name: Scratch) -> Var {
        let next = Var::Scratch(self.out.scratch.len());
        *self.out.scratch.entry(name).or_insert(next)
    }

    pub(super) fn set_flag(&mut self, flag: Flag) {
        let var = self
            .frame
            .flags
            .get(&flag)
            .copied()
            .unwrap_or_else(|| self.local());
        self.frame.flags.insert(flag, var);
        self.assign(var, true);
    }

    pub(super) fn flag(&self, flag: Flag) -> Expr {
        self.frame.flags.get(&flag).map_or(FALSE, |it| it.get())
    }

    /// A nondeterministic value in `0..count`.
    pub(super) fn choose(&mut self, count: impl Into<Expr>) -> Expr {
        match count.into() {
            Expr::Const(..=0) => self.fail("a choice has no alternatives"),
            Expr::Const(1) => {}
            count => {
                let choice = self.local();
                self.emit(Stmt::Choose(choice, count));
                return choice.get();
            }
        }
        0.into()
    }

    pub(super) fn block(&mut self, body: impl FnOnce(&mut Self)) -> Block {
        cancel::checkpoint();
        let outer = std::mem::take(&mut self.frame.block);
        body(self);
        std::mem::replace(&mut self.frame.block, outer)
    }

    pub(super) fn branch(
        &mut self,
        condition: Expr,
        then: impl FnOnce(&mut Self),
        otherwise: impl FnOnce(&mut Self),
    ) {
        match condition {
            Expr::Const(0) => otherwise(self),
            Expr::Const(_) => then(self),
            _ => {
                let (then, otherwise) = (self.block(then), self.block(otherwise));
                if !then.is_empty() || !otherwise.is_empty() {
                    self.emit(Stmt::If(condition, then, otherwise));
                }
            }
        }
    }

    /// Emits `body` under a condition. Its result is meaningful only where the condition held.
    pub(super) fn when<R>(
        &mut self,
        condition: Expr,
        body: impl FnOnce(&mut Self) -> R,
    ) -> Option<R> {
        let mut result = None;
        self.branch(condition, |b| result = Some(body(b)), |_| {});
        result
    }

    /// Short-circuit conjunction: the statements of `second` run only if `first` holds.
    pub(super) fn and_then(&mut self, first: Expr, second: impl FnOnce(&mut Self) -> Expr) -> Expr {
        first.and(self.when(first.clone(), second).unwrap_or(FALSE))
    }

    /// Short-circuit disjunction.
    pub(super) fn or_else(&mut self, first: Expr, second: impl FnOnce(&mut Self) -> Expr) -> Expr {
        first.or(self.when(first.not(), second).unwrap_or(FALSE))
    }

    /// Emits `body` for the case at a run-time index, or nothing if the index is out of range.
    pub(super) fn switch<T>(
        &mut self,
        index: Expr,
        cases: impl IntoIterator<Item = T>,
        mut body: impl FnMut(&mut Self, T),
    ) {
        let mut cases = cases.into_iter();
        if let Expr::Const(index) = index {
            let case = usize::try_from(index)
                .ok()
                .and_then(|index| cases.nth(index));
            return case.into_iter().for_each(|case| body(self, case));
        }
        let blocks: Vec<Block> = cases.map(|case| self.block(|b| body(b, case))).collect();
        if blocks.iter().any(|it| !it.is_empty()) {
            self.emit(Stmt::Switch(index, blocks));
        }
    }

    /// Emits `body` for the first position whose condition holds, or for `None`.
    pub(super) fn first_match(
        &mut self,
        conditions: &[Expr],
        body: &mut dyn FnMut(&mut Self, Option<usize>),
    ) {
        let certain = conditions.iter().position(|it| it.constant() == Some(1));
        let mut chain = self.block(|b| body(b, certain));
        for index in (0..certain.unwrap_or(conditions.len())).rev() {
            let rest = |b: &mut Self| b.frame.block.extend(chain);
            chain =
                self.block(|b| b.branch(conditions[index].clone(), |b| body(b, Some(index)), rest));
        }
        self.frame.block.extend(chain);
    }

    pub(super) fn repeat_while(&mut self, condition: Expr, body: impl FnOnce(&mut Self)) {
        let body = self.block(body);
        self.emit(Stmt::While(condition, body));
    }

    pub(super) fn goto(&mut self, label: usize) {
        let count = self.frame.jumps.entry(label).or_default();
        if *count == 0 && label != EXIT {
            self.frame.pending.insert(label);
        }
        *count += 1;
        self.emit(Stmt::Goto(label));
    }

    pub(super) fn procedure(&mut self, body: impl FnOnce(&mut Self)) -> Procedure {
        let outer = std::mem::take(&mut self.frame);
        body(self);
        std::mem::replace(&mut self.frame, outer).link()
    }

    /// Builds a condition that can be evaluated alone: the statements that `body` emits, and the expression that it returns.
    pub(super) fn query(&mut self, body: impl FnOnce(&mut Self) -> Expr) -> Query {
        let outer = std::mem::take(&mut self.frame);
        let value = body(self);
        let frame = std::mem::replace(&mut self.frame, outer);
        Query {
            locals: frame.locals,
            prelude: frame.block,
            value,
            code: OnceLock::new(),
        }
    }

    /// The index of a shared procedure, which is generated on first use.
    pub(super) fn define(
        &mut self,
        key: &Key,
        body: impl FnOnce(&mut Self) -> Vec<Value>,
    ) -> usize {
        if let Some((index, _)) = self.out.memo.get(key) {
            return *index;
        }
        let (index, mut results) = (self.out.procedures.len(), Vec::new());
        self.out.procedures.push(Procedure::default());
        self.out.memo.insert(key.clone(), (index, Vec::new()));
        let mut procedure = self.procedure(|b| results = body(b));
        for result in &results {
            result.map(&mut |it| {
                procedure.results.push(it.clone());
                it.clone()
            });
        }
        self.out.procedures[index] = procedure;
        self.out.memo.insert(key.clone(), (index, results));
        index
    }

    /// Emits a call of a shared procedure, and returns its results. A procedure without statements is inlined. A recursive call has no
    /// results.
    pub(super) fn call(
        &mut self,
        key: &Key,
        args: Vec<Expr>,
        body: impl FnOnce(&mut Self) -> Vec<Value>,
    ) -> Vec<Value> {
        let procedure = self.define(key, body);
        let (callee, values) = (
            &self.out.procedures[procedure],
            self.out.memo[key].1.clone(),
        );
        if callee.locals == 0 && matches!(&callee.blocks[..], [block] if block.is_empty()) {
            return values;
        }
        let first = self.frame.locals;
        let values = values
            .iter()
            .map(|it| it.map(&mut |_| self.local().get()))
            .collect();
        let results = first..self.frame.locals;
        self.emit(Stmt::Call {
            procedure,
            args,
            results,
        });
        values
    }

    /// [`Builder::call`] without arguments or results.
    pub(super) fn shared(&mut self, key: &Key, body: impl FnOnce(&mut Self)) {
        self.call(key, Vec::new(), |b| {
            body(b);
            Vec::new()
        });
    }

    /// [`Builder::call`] for a condition.
    pub(super) fn shared_condition(
        &mut self,
        key: &Key,
        body: impl FnOnce(&mut Self) -> Expr,
    ) -> Expr {
        self.call(key, Vec::new(), |b| vec![Value::boolean(body(b))])[0].is_true()
    }
}

impl Frame {
    /// Appends each block to its only predecessor where it can, and replaces labels by block indices.
    fn link(mut self) -> Procedure {
        self.blocks.push((EXIT, self.block));
        let order: Vec<usize> = self.blocks.iter().map(|(label, _)| *label).collect();
        let mut unplaced: HashMap<usize, Block> = self.blocks.into_iter().collect();
        let (mut blocks, mut indices) = (Vec::new(), BTreeMap::new());
        for label in order {
            let Some(mut block) = unplaced.remove(&label) else {
                continue;
            };
            while let Some(Stmt::Goto(next)) = block.last()
                && self.jumps[next] == 1
                && let Some(next) = unplaced.remove(next)
            {
                block.pop();
                block.extend(next);
            }
            indices.insert(label, blocks.len());
            blocks.push(block);
        }
        blocks.iter_mut().for_each(|block| relabel(block, &indices));
        Procedure {
            locals: self.locals,
            blocks,
            ..Procedure::default()
        }
    }
}

fn relabel(block: &mut Block, indices: &BTreeMap<usize, usize>) {
    for stmt in block {
        match stmt {
            Stmt::Goto(label) => *label = indices[label],
            Stmt::If(_, then, otherwise) => {
                relabel(then, indices);
                relabel(otherwise, indices);
            }
            Stmt::Switch(_, cases) => cases.iter_mut().for_each(|it| relabel(it, indices)),
            _ => {}
        }
    }
}
