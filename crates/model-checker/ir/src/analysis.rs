//! Finds the slots that a piece of the intermediate representation (IR) may read and write, as LTSmin's dependency matrix does.
//!
//! A *slot* is one integer of a model's state. The search caches the transitions of a command by the values of the slots that the
//! command reads, so a smaller read set gives more cache hits. A *derived* slot is not stored, but computed from a *key* slot and a
//! *source* slot. The *monitors* are the code that checks the properties.
//!
//! The method is forward abstract interpretation with a worklist: it runs the code on sets of possible values instead of single
//! values. It narrows these sets at branches, skips branches that cannot be taken, and analyses a callee at each call.
//!
//! The result guarantees that in two states that agree on the read set, the code takes the same paths and writes the same
//! values. A slot therefore does not count as read if it was overwritten on every path, or if the expression that contains it
//! has only one possible value. A derived slot is read through the slots that define it.

use std::collections::{BTreeMap, BTreeSet};

use fencepost_semantics::cancel;

use super::domain::Values;
use super::{BinOp, Derived, Event, Expr, Procedure, Query, Stmt, System, Var, to_i32};

/// Calls nested deeper than this are analysed without their context, as recursive calls are.
const MAX_CONTEXT: usize = 8;

/// Sorted read and write sets.
#[derive(Clone, Debug, Default)]
pub struct Footprint {
    pub reads: Vec<u16>,
    pub writes: Vec<u16>,
    /// The reads in the order of the code, with repetitions.
    pub ordered_reads: Vec<u16>,
    /// Whether the guard can hold.
    pub is_enabled: bool,
    /// An upper bound on the alternatives of the first choice that is not [forced](Restriction::choices), or 0 without such a choice.
    pub alternatives: i32,
}

/// What code needs to know about a slot that it reads.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Need {
    Value,
    /// The slot is a timer, and all its positive values have the same effect.
    WhetherItRuns,
}

/// A subset of a command's transitions.
#[derive(Clone, Debug, Default)]
pub struct Restriction {
    /// Pairs of a slot and the value that it has in the state before the transition.
    pub slots: Vec<(u16, u16)>,
    /// The first choices, in the order of execution.
    pub choices: Vec<u8>,
}

/// Adds slots to a sorted set.
pub fn unite(set: &mut Vec<u16>, slots: &[u16]) {
    set.extend_from_slice(slots);
    set.sort_unstable();
    set.dedup();
}

/// Three value sets for each slot, scratch variable and local, indexed by the constants below. Plain words
/// make copying and comparing fast in unoptimised builds too.
type State = Vec<[u64; 3]>;
/// The values that the variable can have at this point of the code.
const NOW: usize = 0;
/// The values that the variable can have had before the transition.
const OLD: usize = 1;
/// Whether the variable has been written. The set contains both true and false if it has been written on only some paths.
const WRITTEN: usize = 2;

/// The possible values of the slots at the end of a command.
pub struct Exit(State);

impl Exit {
    pub fn can_be(&self, slot: u16, value: u16) -> bool {
        let Exit(state) = self;
        Values(state[usize::from(slot)][NOW]).contains(value.into())
    }

    pub fn is_always_written(&self, slot: u16) -> bool {
        let Exit(state) = self;
        state[usize::from(slot)][WRITTEN] == Values::TRUE.0
    }
}

/// Joins `other` into `state`, where `None` is unreachable. Returns whether `state` grew.
fn join(state: &mut Option<State>, other: Option<State>) -> bool {
    let Some(other) = other else { return false };
    match state {
        Some(state) => join_words(state.as_flattened_mut(), other.as_flattened()),
        None => state.replace(other).is_none(),
    }
}

/// Adds the bits of `other` to `words`, and returns whether any bit is new. It bisects, because two states differ in few words.
/// The length at which the bisection stops is a tuning choice.
fn join_words(words: &mut [u64], other: &[u64]) -> bool {
    if words.len() > 12 {
        let half = words.len() / 2;
        return words != other
            && join_words(&mut words[..half], &other[..half])
                | join_words(&mut words[half..], &other[half..]);
    }
    let mut added = 0;
    for (word, other) in words.iter_mut().zip(other) {
        added |= other & !*word;
        *word |= other;
    }
    added != 0
}

/// The analysis of one system, which can be reused for many pieces of its code.
pub struct Analysis<'a> {
    system: &'a System,
    derived: Vec<Option<&'a Derived>>,
    /// Whether each slot is the key of a derived slot.
    is_key: Vec<bool>,
    /// The abstract state in which the analysis begins. Its last variable counts the choices that have been made so far.
    entry: State,
    /// The alternatives that the first choices must take.
    forced: Vec<u8>,
    found: Footprint,
    /// The slots that have been read so far.
    reads: Vec<(u16, Need)>,
    /// The position of the current procedure's first local in a `State`.
    frame: usize,
    /// The gotos taken since the current block began.
    jumps: Vec<(usize, State)>,
    /// The procedures on the current call stack.
    active: Vec<usize>,
    /// The procedures that have been analysed without context.
    summarised: BTreeSet<usize>,
}

impl<'a> Analysis<'a> {
    /// Creates an analysis in which the slots that `derived` does not list are treated as stored.
    pub fn new(system: &'a System, derived: &'a [Derived]) -> Self {
        let maxima = system
            .slots
            .iter()
            .map(|slot| slot.most)
            .chain(vec![0; system.scratch + 1]);
        let ranges = maxima.map(|max| Values::range(0, max.into()).0);
        let mut analysis = Analysis {
            system,
            derived: vec![None; system.slots.len()],
            is_key: vec![false; system.slots.len()],
            entry: ranges.map(|it| [it, it, Values::FALSE.0]).collect(),
            found: Footprint::default(),
            reads: Vec::new(),
            frame: system.slots.len() + system.scratch + 1,
            forced: Vec::new(),
            jumps: Vec::new(),
            active: Vec::new(),
            summarised: BTreeSet::new(),
        };
        for it in derived {
            analysis.derived[usize::from(it.slot)] = Some(it);
            analysis.is_key[usize::from(it.key.0)] = true;
        }
        analysis
    }

    /// Creates an analysis that considers only the transitions which satisfy a restriction.
    pub fn restricted(system: &'a System, restriction: &Restriction) -> Self {
        let mut analysis = Analysis::new(system, &system.derived);
        for (slot, value) in &restriction.slots {
            analysis.entry[usize::from(*slot)][NOW..=OLD].fill(Values::of((*value).into()).0);
        }
        analysis.forced.clone_from(&restriction.choices);
        analysis
    }

    pub fn reads(&mut self, query: &Query) -> Vec<u16> {
        self.footprint(Some(query), None).reads
    }

    /// The footprint of evaluating a guard and, where it holds, running a body.
    pub fn footprint(&mut self, guard: Option<&Query>, body: Option<&Procedure>) -> Footprint {
        let reads = self.run(guard, body).into_iter();
        self.found.reads.extend(reads.map(|(slot, _)| slot));
        self.found.ordered_reads.clone_from(&self.found.reads);
        // Adding nothing sorts each set and removes its duplicates.
        unite(&mut self.found.reads, &[]);
        unite(&mut self.found.writes, &[]);
        std::mem::take(&mut self.found)
    }

    /// The timers that a command reads only to test whether they run.
    pub fn tested_timers(&mut self, guard: &Query, body: &Procedure) -> Vec<u16> {
        let reads = self.run(Some(guard), Some(body));
        self.found = Footprint::default();
        let mut tested = Vec::new();
        for (slot, need) in &reads {
            if *need == Need::WhetherItRuns && !tested.contains(slot) {
                tested.push(*slot);
            }
        }
        tested.retain(|slot| !reads.contains(&(*slot, Need::Value)));
        tested
    }

    /// Returns the reads, and leaves the rest of the footprint in `found`.
    fn run(&mut self, guard: Option<&Query>, body: Option<&Procedure>) -> Vec<(u16, Need)> {
        cancel::checkpoint_now();
        let state = match guard {
            Some(guard) => self.guard(guard),
            None => Some(self.entry.clone()),
        };
        self.found.is_enabled = state.is_some();
        if let (Some(state), Some(body)) = (state, body) {
            self.procedure(body, &[], state);
        }
        self.summarised.clear();
        std::mem::take(&mut self.reads)
    }

    /// What a command can leave in the slots, unless it never completes.
    pub fn exit(&mut self, guard: &Query, body: &Procedure) -> Option<Exit> {
        self.summarised.clear();
        let state = self.guard(guard)?;
        self.procedure(body, &[], state)
            .map(|(state, _)| Exit(state))
    }

    /// The abstract state in which a guard holds, or `None` if the guard can never hold.
    fn guard(&mut self, guard: &Query) -> Option<State> {
        let mut state = self.entry.clone();
        state.resize(self.frame + guard.locals, [Values::FALSE.0; 3]);
        let mut state = self.block(&guard.prelude, state)?;
        let feasible = self.expr(&guard.value, &state, NOW).contains(1);
        (feasible && self.assume(&guard.value, Values::TRUE, &mut state)).then_some(state)
    }

    /// Analyses a procedure, and returns the state and the results at its end. `None` means that the procedure never returns.
    fn procedure(
        &mut self,
        procedure: &Procedure,
        args: &[Values],
        mut state: State,
    ) -> Option<(State, Vec<Values>)> {
        let caller = (self.frame, std::mem::take(&mut self.jumps));
        self.frame = state.len();
        state.extend(args.iter().map(|it| [it.0; 3]));
        state.resize(self.frame + procedure.locals, [Values::FALSE.0; 3]);
        let mut exit = self.block(&procedure.blocks[0], state);
        let (mut entries, mut worklist) = (BTreeMap::new(), BTreeSet::new());
        loop {
            for (block, state) in self.jumps.drain(..) {
                if join(entries.entry(block).or_default(), Some(state)) {
                    worklist.insert(block);
                }
            }
            let Some(block) = worklist.pop_first() else {
                break;
            };
            let entry = entries[&block].clone();
            join(
                &mut exit,
                entry.and_then(|it| self.block(&procedure.blocks[block], it)),
            );
        }
        let returned = exit.map(|mut state| {
            let results = procedure
                .results
                .iter()
                .map(|it| self.expr(it, &state, NOW))
                .collect();
            state.truncate(self.frame);
            (state, results)
        });
        (self.frame, self.jumps) = caller;
        returned
    }

    fn call(
        &mut self,
        index: usize,
        args: &[Values],
        mut state: State,
    ) -> Option<(State, Vec<Values>)> {
        let procedure = &self.system.procedures[index];
        if self.active.len() < MAX_CONTEXT && !self.active.contains(&index) {
            self.active.push(index);
            let returned = self.procedure(procedure, args, state);
            self.active.pop();
            return returned;
        }
        // The call is recursive or nested too deeply. Analyse the callee once with unknown inputs to find its reads and writes, and
        // assume that it may have written any value to any global variable.
        if self.summarised.insert(index) {
            let unknown = vec![[Values::ANY.0, Values::ANY.0, Values::BOOLEAN.0]; self.entry.len()];
            self.procedure(procedure, &vec![Values::ANY; args.len()], unknown);
        }
        for global in &mut state[..self.entry.len()] {
            global[NOW] = Values::ANY.0;
            global[WRITTEN] |= Values::TRUE.0;
        }
        Some((state, vec![Values::ANY; procedure.results.len()]))
    }

    /// The state at the end of a block, if that is reachable.
    fn block(&mut self, block: &[Stmt], mut state: State) -> Option<State> {
        for stmt in block {
            match stmt {
                Stmt::Assign(var, expr) => {
                    let values = self.expr(expr, &state, NOW);
                    self.write(*var, values, &mut state);
                }
                Stmt::SetTimer(timer, expr) => {
                    let values = self.expr(expr, &state, NOW).shift(timer.base.into());
                    self.write(Var::Slot(timer.slot), values, &mut state);
                }
                Stmt::If(condition, then, otherwise) => {
                    state = self.cases(
                        condition,
                        &[(Values::TRUE, then), (Values::FALSE, otherwise)],
                        state,
                    )?;
                }
                Stmt::Switch(index, blocks) => {
                    let mut cases: Vec<_> = (0..)
                        .map(Values::of)
                        .zip(blocks.iter().map(Vec::as_slice))
                        .collect();
                    let covered = Values(cases.iter().fold(0, |all, (values, _)| all | values.0));
                    cases.push((covered.complement(), &[]));
                    state = self.cases(index, &cases, state)?;
                }
                Stmt::While(condition, body) => {
                    let mut head = Some(state);
                    loop {
                        let next = self.cases(condition, &[(Values::TRUE, body)], head.clone()?);
                        if !join(&mut head, next) {
                            break;
                        }
                    }
                    state = head?;
                }
                Stmt::Goto(block) => {
                    self.jumps.push((*block, state));
                    return None;
                }
                Stmt::Choose(var, count) => {
                    let count = self.expr(count, &state, NOW).max().max(1);
                    self.choose(*var, count, &mut state)?;
                }
                Stmt::Pick(var, conditions) => {
                    let none = to_i32(conditions.len());
                    let taken = self.choose(*var, none + 1, &mut state)?;
                    for (index, condition) in (0..).zip(conditions) {
                        if taken.contains(index) || taken.contains(none) {
                            self.expr(condition, &state, NOW);
                        }
                    }
                }
                Stmt::Call {
                    procedure,
                    args,
                    results,
                } => {
                    let args: Vec<_> = args.iter().map(|it| self.expr(it, &state, NOW)).collect();
                    let values;
                    (state, values) = self.call(*procedure, &args, state)?;
                    for (local, values) in results.clone().zip(values) {
                        self.write(Var::Local(local), values, &mut state);
                    }
                }
                Stmt::Observe(event) => self.observe(event, &mut state),
                Stmt::Violate(_) => self
                    .found
                    .writes
                    .extend(self.system.violated.as_ref().map(|it| it.0)),
                Stmt::Fail(_) | Stmt::Discard(_) => return None,
                Stmt::CountFault | Stmt::Lag(_) | Stmt::Line(..) | Stmt::Side(..) => {}
            }
        }
        Some(state)
    }

    /// Counts a choice, and assigns the alternatives that it can take, if there are any.
    fn choose(&mut self, var: Var, count: i32, state: &mut State) -> Option<Values> {
        // The counter holds how many choices can have come before this choice. It stops counting after the first unforced choice.
        let counter = &mut state[self.entry.len() - 1][NOW];
        let (before, first_free) = (Values(*counter), to_i32(self.forced.len()));
        *counter = Values::binary(BinOp::Min, before.shift(1), Values::of(first_free + 1)).0;
        if before.contains(first_free) {
            self.found.alternatives = self.found.alternatives.max(count);
        }
        let mut taken = Values::range(0, count - 1);
        if before.max() < first_free {
            let forced = (0..).zip(&self.forced).filter(|it| before.contains(it.0));
            taken.0 &= forced.fold(0, |all, (_, it)| all | Values::of((*it).into()).0);
        }
        self.write(var, taken, state);
        (taken != Values::EMPTY).then_some(taken)
    }

    /// Joins the ends of the blocks that the values of `index` can select.
    fn cases(&mut self, index: &Expr, cases: &[(Values, &[Stmt])], state: State) -> Option<State> {
        cancel::checkpoint();
        let possible = self.expr(index, &state, NOW);
        let mut end = None;
        for (values, block) in cases {
            if values.0 & possible.0 == 0 {
                continue;
            }
            if possible.is_constant() {
                return self.block(block, state);
            }
            let mut state = state.clone();
            if self.assume(index, *values, &mut state) {
                join(&mut end, self.block(block, state));
            }
        }
        end
    }

    /// Records the reads and writes of an event for the monitors. The monitors are not IR, so they declare their own footprints.
    fn observe(&mut self, event: &Event, state: &mut State) {
        let monitors = &self.system.monitors;
        let operand = |expr: &Expr| {
            self.expr(expr, state, NOW);
            1 // The footprint does not depend on the values of operands.
        };
        let both = |slots: Vec<u16>| (slots.clone(), slots);
        let (reads, writes) = match event {
            Event::Tick(part) => both(monitors.parts().swap_remove(*part).slots),
            Event::Signal(signal) => {
                let footprint = monitors.signal_footprint(signal).unwrap_or_default();
                (footprint.reads, footprint.writes)
            }
            _ => {
                let (observation, _) = event
                    .observation(operand)
                    .expect("other events are observations");
                let footprint = monitors.touches(&observation);
                (footprint.reads, footprint.writes)
            }
        };
        let first = self.system.monitor_slots.start;
        for slot in reads {
            self.read(first + slot, state, NOW);
        }
        for slot in writes {
            self.write(Var::Slot(first + slot), Values::ANY, state);
        }
    }

    fn index(&self, var: Var) -> usize {
        match var {
            Var::Slot(slot) => slot.into(),
            Var::Scratch(index) => self.system.slots.len() + index,
            Var::Local(index) => self.frame + index,
        }
    }

    fn write(&mut self, var: Var, values: Values, state: &mut State) {
        if let Var::Slot(slot) = var {
            self.found.writes.push(slot);
            if self.is_key[usize::from(slot)] {
                // Whether the derived slots still match their definition depends on the old key.
                self.reads.push((slot, Need::Value));
            }
        }
        let cell = &mut state[self.index(var)];
        (cell[NOW], cell[WRITTEN]) = (values.0, Values::TRUE.0);
    }

    /// The possible values of a slot at `time`, which is `NOW` or `OLD`. The read is recorded unless it can only see a value that the
    /// code itself has written.
    fn read(&mut self, slot: u16, state: &State, time: usize) -> Values {
        let cell = &state[usize::from(slot)];
        if time == OLD || cell[WRITTEN] != Values::TRUE.0 {
            match self.derived[usize::from(slot)] {
                None => self.reads.push((slot, Need::Value)),
                // `key` is a slot and a value. The derived slot copies `source` only while that slot has that value.
                Some(Derived { key, source, .. }) => {
                    if self.read(key.0, state, OLD).contains(key.1.into()) {
                        self.reads
                            .extend(source.map(|source| (source, Need::Value)));
                    }
                }
            }
        }
        Values(cell[time])
    }

    /// The possible values of an expression at `time`, which is [`NOW`] or [`OLD`]. Records its reads.
    fn expr(&mut self, expr: &Expr, state: &State, time: usize) -> Values {
        let recorded = self.reads.len();
        let values = match expr {
            Expr::Const(value) => return Values::of(*value),
            Expr::Var(Var::Slot(slot)) => self.read(*slot, state, time),
            Expr::Var(var) => return Values(state[self.index(*var)][NOW]),
            Expr::Remaining(timer) => self
                .read(timer.slot, state, time)
                .shift(-i32::from(timer.base)),
            Expr::Not(inner) => {
                Values::binary(BinOp::Eq, self.expr(inner, state, time), Values::FALSE)
            }
            Expr::Binary(op, pair) => Values::binary(
                *op,
                self.expr(&pair[0], state, time),
                self.expr(&pair[1], state, time),
            ),
            Expr::All(operands) | Expr::Any(operands) => {
                let neutral = i32::from(matches!(expr, Expr::All(_)));
                let mut result = Values::of(neutral);
                for operand in operands.iter() {
                    let values = self.expr(operand, state, time);
                    if !values.contains(neutral) {
                        result = Values::of(1 - neutral);
                        break;
                    }
                    result.0 |= values.0 & Values::BOOLEAN.0;
                }
                result
            }
            Expr::Select(index, alternatives) => {
                let index = self.expr(index, state, time);
                let mut result = Values::EMPTY;
                for (selectors, alternative) in selectors(alternatives) {
                    if selectors.0 & index.0 != 0 {
                        result.0 |= self.expr(alternative, state, time).0;
                    }
                }
                result
            }
            Expr::Old(inner) => self.expr(inner, state, OLD),
            Expr::Changed(inner) => {
                let old = self.expr(inner, state, OLD);
                let now = self.expr(inner, state, NOW);
                let can_differ = Values::binary(BinOp::Eq, old, now).contains(0);
                Values::boolean(can_differ && may_be_written(inner, state), true)
            }
        };
        // An expression with only one possible value does not depend on the slots in it, so their reads are taken back.
        if values.is_constant() {
            self.reads.truncate(recorded);
        } else if ignores_remaining_time(expr) {
            for (_, need) in &mut self.reads[recorded..] {
                *need = Need::WhetherItRuns;
            }
        }
        values
    }

    /// Refines the state, given that `expr` is in `values`. Returns false if that is impossible.
    fn assume(&self, expr: &Expr, values: Values, state: &mut State) -> bool {
        let holds = !values.contains(0);
        match expr {
            Expr::Var(var) => {
                let cell = &mut state[self.index(*var)];
                cell[NOW] &= values.0;
                if cell[WRITTEN] == Values::FALSE.0 {
                    cell[OLD] = cell[NOW];
                }
                cell[NOW] != 0
            }
            Expr::Remaining(timer) => self.assume(
                &Var::Slot(timer.slot).get(),
                values.shift(timer.base.into()),
                state,
            ),
            Expr::Binary(BinOp::Add, pair) => pair[1]
                .constant()
                .is_none_or(|by| self.assume(&pair[0], values.shift(-by), state)),
            // The remaining cases are conditions whose outcome is known.
            _ if values.contains(1) != holds => true,
            Expr::Not(inner) => self.assume(inner, Values::boolean(!holds, holds), state),
            Expr::All(operands) if holds => operands
                .iter()
                .all(|it| self.assume(it, Values::TRUE, state)),
            Expr::Any(operands) if !holds => operands
                .iter()
                .all(|it| self.assume(it, Values::FALSE, state)),
            Expr::Binary(op, pair) => {
                let (operand, satisfying) = match (op, &**pair) {
                    (BinOp::Eq, [operand, Expr::Const(value)]) => (operand, Values::of(*value)),
                    (BinOp::Lt, [operand, Expr::Const(bound)]) => {
                        (operand, Values::range(i32::MIN, bound - 1))
                    }
                    (BinOp::Lt, [Expr::Const(bound), operand]) => {
                        (operand, Values::range(bound + 1, i32::MAX))
                    }
                    _ => return true,
                };
                self.assume(
                    operand,
                    if holds {
                        satisfying
                    } else {
                        satisfying.complement()
                    },
                    state,
                )
            }
            _ => true,
        }
    }
}

/// Whether an expression compares a timer with a constant, and has one result as long as the timer runs.
fn ignores_remaining_time(expr: &Expr) -> bool {
    let Expr::Binary(op, pair) = expr else {
        return false;
    };
    matches!(
        (op, &**pair),
        (BinOp::Eq, [Expr::Remaining(_), Expr::Const(..=0)])
            | (BinOp::Lt, [Expr::Remaining(_), Expr::Const(..=1)])
            | (BinOp::Lt, [Expr::Const(..=0), Expr::Remaining(_)])
    )
}

/// Each alternative of an [`Expr::Select`], with the indices that select it.
fn selectors(alternatives: &[Expr]) -> impl Iterator<Item = (Values, &Expr)> {
    (0..)
        .zip(alternatives)
        .enumerate()
        .map(|(position, (index, alternative))| {
            if position + 1 == alternatives.len() {
                (Values::range(0, index - 1).complement(), alternative)
            } else {
                (Values::of(index), alternative)
            }
        })
}

fn may_be_written(expr: &Expr, state: &State) -> bool {
    match expr {
        Expr::Const(_) => false,
        Expr::Var(Var::Slot(slot)) | Expr::Remaining(super::Timer { slot, .. }) => {
            state[usize::from(*slot)][WRITTEN] != Values::FALSE.0
        }
        Expr::Binary(_, pair) => pair.iter().any(|it| may_be_written(it, state)),
        _ => true,
    }
}
