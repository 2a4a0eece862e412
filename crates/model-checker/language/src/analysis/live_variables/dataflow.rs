//! Backward live-variable data flow over one routine, iterated to a fixed point.
//!
//! A value is *live* at a line if the code can still use it from there, and *dead* otherwise. Besides variables, the analysis
//! tracks whether the thread can still use its grant of a lock.
//!
//! A *grant* is one acquisition of a lock, and the checker remembers under which grant a client works. A *protected value* is data
//! whose reads and writes the checker tracks, and a thread's *basis* for it is the last read, from which the next write is computed.
//! A call *supersedes* a grant if its success replaces that grant with a new grant. `want` is the annotation with which a thread asks
//! for a lock. A *yield point* is a line at which a thread can be suspended. An `Effect` summarises what an operation reads and uses.

use std::collections::BTreeSet;

use super::operation::Effect;
use super::supersedes::supersedes;
use crate::program::control_flow::successors;
use crate::program::operands::{Access, Operand};
use crate::program::{
    Base, Call, Code, DataId, Expr, Instruction, Literal, LockId, Pc, Place, Program, ReplyMode,
    Snapshot,
};

/// The values that are live at one point of a routine.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Live {
    pub locals: BTreeSet<u16>,
    /// Variables of the client.
    pub state: BTreeSet<u16>,
    /// Protected values whose basis is live.
    pub reads: BTreeSet<DataId>,
    /// Locks whose grant is live.
    pub grants: BTreeSet<LockId>,
}

impl Live {
    pub(super) fn add(&mut self, other: &Live) {
        self.locals.extend(&other.locals);
        self.state.extend(&other.state);
        self.reads.extend(&other.reads);
        self.grants.extend(&other.grants);
    }

    /// Adds the variables that these operands read. Reading a filter's bound variable is not a use.
    fn add_reads<'a>(&mut self, operands: impl Iterator<Item = Operand<'a>>) {
        let mut binders = Vec::new();
        for operand in operands {
            match operand {
                Operand::Binder(local) => binders.push(Base::Local(local)),
                Operand::Place(place, Access::Read | Access::Update) => {
                    if !binders.contains(&place.base) {
                        self.use_base(place.base);
                    }
                }
                Operand::Place(_, Access::Overwrite)
                | Operand::Expr(_)
                | Operand::Data(_)
                | Operand::Target(_) => {}
            }
        }
    }

    pub(super) fn use_base(&mut self, base: Base) {
        match base {
            Base::Local(local) => {
                self.locals.insert(local);
            }
            Base::Client(variable) => {
                self.state.insert(variable);
            }
            Base::Server(_) | Base::Shared(_) | Base::Node(_) => {}
        }
    }

    /// Makes a variable dead if it is assigned as a whole.
    fn set(&mut self, place: &Place) {
        if !place.path.is_empty() {
            return;
        }
        match place.base {
            Base::Local(local) => {
                self.locals.remove(&local);
            }
            Base::Client(variable) => {
                self.state.remove(&variable);
            }
            Base::Server(_) | Base::Shared(_) | Base::Node(_) => {}
        }
    }
}

/// What is live before each instruction of a routine.
pub(super) struct LiveSets<'c> {
    lines: Vec<Live>,
    flow: Flow<'c>,
}

struct Flow<'c> {
    code: &'c Code,
    program: &'c Program,
    effects: &'c [Vec<Effect>],
    /// The entry point, if the thread can be started again.
    restart_entry: Option<usize>,
    /// For each thread of the client, what is live at its beginning.
    inherited: &'c [Live],
    /// The locks that can be granted to the client without this thread noticing, so that the thread goes on using an older grant.
    missable: BTreeSet<LockId>,
    /// The locks whose current grant is assumed not to be used after a `want`, and is therefore dead before the `want`.
    ended_by_want: BTreeSet<LockId>,
}

pub(super) fn live_sets<'c>(
    code: &'c Code,
    program: &'c Program,
    effects: &'c [Vec<Effect>],
    restart_entry: Option<usize>,
    inherited: &'c [Live],
) -> LiveSets<'c> {
    let is_own = |it| std::ptr::eq(&program.codes[it], code);
    let client = program
        .clients
        .keys()
        .find(|it| program.codes_of(*it).any(is_own));
    let locks = program.locks.keys();
    let flow = Flow {
        code,
        program,
        effects,
        restart_entry,
        inherited,
        missable: locks
            .clone()
            .filter(|lock| client.is_some_and(|it| program.can_miss_grants(it, *lock)))
            .collect(),
        ended_by_want: locks
            .filter(|lock| client.is_some_and(|it| program.grant_dies_at_want(it, *lock)))
            .collect(),
    };
    let mut lines = vec![Live::default(); code.lines.len()];
    let mut changed = true;
    while changed {
        changed = false;
        for at in (0..lines.len()).rev() {
            let live = flow.before(at, &lines);
            if live != lines[at] {
                lines[at] = live;
                changed = true;
            }
        }
    }
    LiveSets { lines, flow }
}

impl LiveSets<'_> {
    pub(super) fn at(&self, line: usize) -> Live {
        self.lines.get(line).cloned().unwrap_or_default()
    }

    /// What is live while a thread or operation is suspended at a line.
    pub(super) fn at_yield_point(&self, code: &Code, pc: Pc) -> Live {
        let at = usize::from(pc);
        match &code.lines[at] {
            // The duration has already been evaluated.
            Instruction::Wait { .. } => self.flow.after(at, &self.lines),
            // The arguments are already sent. Reads and grants stay live until the reply.
            Instruction::Call(call) => {
                let (positive, negative) = self.flow.outcomes(at, call, &self.lines);
                let mut live = positive;
                live.add(&negative);
                call.destinations().for_each(|place| live.set(place));
                // The indices of the results are evaluated when the reply arrives.
                let results = call.results.iter();
                live.add_reads(
                    results.flat_map(|it| Operand::Place(it, Access::Overwrite).subtree()),
                );
                let before = &self.lines[at];
                live.reads.extend(&before.reads);
                live.grants.extend(&before.grants);
                let program = self.flow.program;
                // Everything that is live before the call stays live if the call has a timeout and its reply can come in a later step.
                // The same holds at the routine's first yield point, where the call may not have been made yet.
                let can_be_answered =
                    program.network.delay(call.service).is_some() || program.callee(call).waits;
                if call.within.is_some() && can_be_answered || pc == code.rests_first() {
                    live.add(before);
                }
                live
            }
            _ => self.at(at),
        }
    }
}

impl Flow<'_> {
    /// What is live after a line.
    fn after(&self, at: usize, lines: &[Live]) -> Live {
        let mut live = Live::default();
        for next in successors(&self.code.lines, at) {
            live.add(&lines[next]);
        }
        live
    }

    /// What is live before a line, given the current result for all lines.
    fn before(&self, at: usize, lines: &[Live]) -> Live {
        let line = &self.code.lines[at];
        let mut live = match line {
            Instruction::Call(call) => self.before_call(at, call, lines),
            Instruction::Stop => self.beginning(lines),
            _ => self.after(at, lines),
        };
        self.kill(line, &mut live);
        self.add_uses(line, &mut live);
        live
    }

    /// What is live when a thread stops and can be started again. Only its grants count, because the analysis of the code that
    /// starts the thread keeps everything else live.
    fn beginning(&self, lines: &[Live]) -> Live {
        let grants = self.restart_entry.map(|line| lines[line].grants.clone());
        Live {
            grants: grants.unwrap_or_default(),
            ..Live::default()
        }
    }

    /// Removes the values that a line overwrites.
    fn kill(&self, line: &Instruction, live: &mut Live) {
        for operand in Operand::of(line) {
            if let Operand::Place(place, Access::Overwrite) = operand {
                live.set(place);
            }
        }
        if let Instruction::Want(lock) = line
            && self.ended_by_want.contains(lock)
        {
            live.grants.remove(lock);
        }
    }

    /// Adds the values that a line uses.
    fn add_uses(&self, line: &Instruction, live: &mut Live) {
        live.add_reads(line.operands());
        match line {
            Instruction::Call(call) | Instruction::Send(call) => {
                let effect = self.effect(call);
                live.reads.extend(&effect.from_last_read);
                live.grants.extend(&effect.under);
                // A release is late if its thread has missed a newer grant, so a call that releases such a lock uses the thread's grant.
                if !self.missable.is_subset(&live.grants) {
                    let cleared = self.program.cleared_by(self.program.callee(call).code);
                    live.grants.extend(cleared.intersection(&self.missable));
                }
            }
            Instruction::Serve(Snapshot::LastRead(data)) => {
                live.reads.insert(*data);
            }
            Instruction::StartThread(number) => {
                if let Some(needed) = self.inherited.get(usize::from(*number)) {
                    live.reads.extend(&needed.reads);
                    live.state.extend(&needed.state);
                    let grants = needed.grants.intersection(&self.ended_by_want);
                    live.grants.extend(grants);
                }
            }
            Instruction::Refuse | Instruction::NoAnswer => {
                live.locals.extend(self.code.written_flag());
            }
            // The token is compared with those of earlier grants.
            Instruction::Hold {
                lock,
                with: Some(_),
                ..
            } => {
                live.grants.insert(*lock);
            }
            _ => {}
        }
    }

    fn effect(&self, call: &Call) -> &Effect {
        &self.effects[usize::from(call.service)][usize::from(call.operation)]
    }

    /// What is live before a call. A successful call replaces the basis of the values that it reads, and the grants that it
    /// supersedes, whereas a failed call replaces nothing.
    fn before_call(&self, at: usize, call: &Call, lines: &[Live]) -> Live {
        let effect = self.effect(call);
        let (mut positive, negative) = self.outcomes(at, call, lines);
        if call.enough >= 1 {
            positive.reads.retain(|data| !effect.reads.contains(data));
        }
        positive
            .grants
            .retain(|lock| !supersedes(self.program, call, *lock, self.missable.contains(lock)));
        positive.add(&negative);
        positive
    }

    /// The live sets after a successful and after a failed call.
    fn outcomes(&self, at: usize, call: &Call, lines: &[Live]) -> (Live, Live) {
        let has_delay = self.program.network.delay(call.service).is_some();
        // If the call cannot fail, nothing needs to be live for its failure.
        let always = self.effect(call).always_positive
            && !has_delay
            && !crate::failed_calls::can_lose_reply(self.program, call)
            && call.enough <= crate::analysis::capacity::min_targets(self.program, call);
        let never = Live::default;
        let Some(positive_if) = self.tested(at, call) else {
            let after = self.after(at, lines);
            let negative = if always { never() } else { after.clone() };
            return (after, negative);
        };
        let Instruction::Branch(_, otherwise) = &self.code.lines[at + 1] else {
            return (never(), never());
        };
        let (so, not_so) = (at + 2, usize::from(*otherwise));
        let (positive, negative) = if positive_if {
            (so, not_so)
        } else {
            (not_so, so)
        };
        let at_line = |line: usize| lines.get(line).cloned().unwrap_or_default();
        let (mut positive, negative) = (at_line(positive), at_line(negative));
        // A positive answer can carry `none`, and then takes the branch of a failure.
        if call.answer != ReplyMode::YesNo {
            positive.add(&negative);
        }
        (positive, if always { never() } else { negative })
    }

    /// If the next instruction branches on the call's success, returns the value that its condition has on success.
    fn tested(&self, at: usize, call: &Call) -> Option<bool> {
        let place = call.results.first()?;
        let Some(Instruction::Branch(condition, _)) = self.code.lines.get(at + 1) else {
            return None;
        };
        // The branch may have other predecessors.
        let only = (0..self.code.lines.len())
            .filter(|other| *other != at)
            .all(|other| !successors(&self.code.lines, other).contains(&(at + 1)));
        if !only {
            return None;
        }
        value_on_success(condition, place, &call.answer)
    }
}

/// If a condition tests exactly whether the call with the result `place` has succeeded, returns the condition's value on success.
fn value_on_success(condition: &Expr, place: &Place, answer: &ReplyMode) -> Option<bool> {
    match condition {
        Expr::Not(inner) => value_on_success(inner, place, answer).map(|so| !so),
        Expr::Load(loaded) if loaded == place && *answer == ReplyMode::YesNo => Some(true),
        Expr::Is(one, other) => {
            let is_place = |expr: &Expr| matches!(expr, Expr::Load(loaded) if loaded == place);
            let is_none = |expr: &Expr| *expr == Expr::Value(Literal::None);
            let asks = (is_place(one) && is_none(other)) || (is_none(one) && is_place(other));
            let brings_none = matches!(
                answer,
                ReplyMode::Value | ReplyMode::Highest | ReplyMode::Lowest
            );
            (asks && brings_none).then_some(false)
        }
        _ => None,
    }
}
