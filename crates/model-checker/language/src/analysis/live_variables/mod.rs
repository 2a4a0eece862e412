//! Finds the variables whose values no longer matter, so that the search can reset them and visit fewer states.
//!
//! A variable is *live* if some path reads it before assigning it, and *dead* otherwise. Dead values are reset (*forgotten*) at each
//! *yield point*, which is a line where a thread can be suspended; `Code::rests` lists these lines. States that differ only in dead
//! values then become equal, so a protocol that runs in a loop can return to the state in which it started.
//!
//! Starting a thread reads the client's variables that are live at the thread's beginning, so a stopped thread does not keep any of
//! them alive. Two things that the checker remembers are treated like variables:
//!
//! - A thread's *basis* for a protected value is its last read, from which its next write is computed. The basis is live if the
//!   thread, or a thread that it starts, can use it before the next read.
//! - A *grant* is the acquisition of a lock under which a client works. It is live if a write that the lock guards can happen
//!   before a new grant is certain.
//!
//! A *belief* is the time in which a client acts as a lock's holder, which the timer of `hold while` can limit. A *kind* is the code
//! that several copies of a client share. The analysis over-approximates: anything uncertain is live.

mod belief_timers;
mod dataflow;
mod operation;
mod supersedes;

use std::collections::BTreeSet;

use crate::program::{
    ClientKind, Code, CodeId, DataId, DeadVariables, Instruction, LockId, Machine, Pc, Program,
    ThreadId,
};
use dataflow::{Live, live_sets};
use operation::Effect;

/// Fills in the dead variables of every yield point.
pub(crate) fn fill(program: &mut Program) {
    let effects = operation::effects(program);
    let mut dead_sets: Vec<(CodeId, Vec<DeadVariables>)> = Vec::new();
    for kind in 0..program.kinds.len() {
        dead_sets.extend(of_kind(program, kind, &effects));
    }
    for service in &program.services {
        for operation in &service.operations {
            let number = operation.code;
            let code = &program.codes[number];
            if code.rests.is_empty() {
                continue;
            }
            let live_sets = live_sets(code, program, &effects, None, &[]);
            let dead_at = |pc: Pc| DeadVariables {
                locals: dead(
                    code.locals.len(),
                    &live_sets.at_yield_point(code, pc).locals,
                ),
                ..DeadVariables::default()
            };
            let of_code = code.rests.iter().map(|point| dead_at(point.pc)).collect();
            dead_sets.push((number, of_code));
        }
    }
    for (code, of_code) in dead_sets {
        let points = &mut program.codes[code].rests;
        for (point, forget) in points.iter_mut().zip(of_code) {
            point.forget = forget;
        }
    }
}

/// For each thread of a kind of client, its routine and the dead values at each of its yield points.
fn of_kind(
    program: &Program,
    kind: usize,
    effects: &[Vec<Effect>],
) -> Vec<(CodeId, Vec<DeadVariables>)> {
    let known = &program.kinds[kind];
    let code_of = |number: CodeId| &program.codes[number];
    let threads: Vec<&Code> = known.threads.iter().map(|one| code_of(one.code)).collect();
    let handlers: Vec<&Code> = known.handlers.iter().map(|one| code_of(one.code)).collect();
    let others = known.other_codes().map(code_of);
    let all: Vec<&Code> = threads.iter().copied().chain(others).collect();
    let inherited = live_at_start(program, known, effects);
    // `always` collects what is live at every yield point. That includes what the handlers use, because they can run at any time.
    let mut always = Live::default();
    for handler in &handlers {
        let live_sets = live_sets(handler, program, effects, None, &inherited);
        always.add(&live_sets.at(0));
        always.state.extend(belief_timers::timers_of(handler));
    }
    // Only durable state survives a restart, and any code may read it.
    if let Some(code) = known.on_restart {
        always.state.extend(belief_timers::timers_of(code_of(code)));
    }
    let variables = (0..known.state.len()).filter_map(|variable| u16::try_from(variable).ok());
    let kind_number = u8::try_from(kind).unwrap_or(u8::MAX);
    always
        .state
        .extend(variables.filter(|variable| program.outlasts_restarts(kind_number, *variable)));
    for (number, thread) in threads.iter().enumerate() {
        let stopped = any_instruction(&all, |line| controls_thread(line, number, false));
        always
            .state
            .extend(belief_timers::outliving(thread, stopped));
    }
    // A client is still under its old grant after a restart, until it gets a new one.
    if can_restart(program, kind_number) {
        for code in &all {
            always
                .grants
                .extend(live_sets(code, program, effects, None, &[]).at(0).grants);
        }
    }
    // Other clients on the node can take its grants, or be found to write without them.
    let mut clients = program.clients.iter().filter(|it| it.kind == kind_number);
    if clients.any(|it| program.inhabitants(it.node).count() > 1) {
        always.grants.extend(program.locks.keys());
    }
    always.locals.clear();
    always.reads.clear();
    let mut dead_sets = Vec::new();
    for (number, thread) in threads.iter().enumerate() {
        let started = any_instruction(&all, |line| controls_thread(line, number, true));
        let stopped = any_instruction(&all, |line| controls_thread(line, number, false));
        let live_sets = live_sets(thread, program, effects, started.then_some(0), &inherited);
        let beliefs = belief_timers::analyse(thread);
        let of_thread = thread.rests.iter().map(|point| {
            let mut live = live_sets.at_yield_point(thread, point.pc);
            live.add(&always);
            if started && stopped {
                // It can be stopped here, and started again at its beginning.
                live.grants.extend(live_sets.at(0).grants);
            }
            beliefs.add_to(point.pc, &mut live);
            DeadVariables {
                locals: dead(thread.locals.len(), &live.locals),
                state: dead(known.state.len(), &live.state),
                reads: (0..program.data.len())
                    .filter_map(|data| u8::try_from(data).map(DataId).ok())
                    .filter(|data| !live.reads.contains(data))
                    .collect(),
                grants: (0..program.locks.len())
                    .filter_map(|lock| u8::try_from(lock).map(LockId).ok())
                    .filter(|lock| !live.grants.contains(lock))
                    .collect(),
            }
        });
        let code = known.threads[number].code;
        dead_sets.push((code, of_thread.collect()));
    }
    dead_sets
}

/// For each thread of a kind that some code starts, what is live at its beginning.
fn live_at_start(program: &Program, kind: &ClientKind, effects: &[Vec<Effect>]) -> Vec<Live> {
    let code_of = |number: CodeId| &program.codes[number];
    let threads = || kind.threads.iter().map(|it| code_of(it.code));
    let all = Vec::from_iter(threads().chain(kind.other_codes().map(code_of)));
    let mut inherited = vec![Live::default(); kind.threads.len()];
    loop {
        let mut next = inherited.clone();
        for (number, code) in threads().enumerate().rev() {
            if any_instruction(&all, |line| controls_thread(line, number, true)) {
                next[number] = live_sets(code, program, effects, None, &next).at(0);
            }
        }
        if next == inherited {
            return inherited;
        }
        inherited = next;
    }
}

fn can_restart(program: &Program, kind: u8) -> bool {
    let mut clients = program.clients.iter().filter(|client| client.kind == kind);
    clients.any(|client| program.adversary.can_restart(Machine::Node(client.node)))
}

impl Program {
    /// Whether a thread or handler can write or serve a value before it has a basis for it.
    pub fn uses_initial_basis(&self, data: DataId) -> bool {
        let effects = operation::effects(self);
        self.kinds.iter().any(|kind| {
            let inherited = live_at_start(self, kind, &effects);
            let threads = kind
                .threads
                .iter()
                .filter(|it| !it.stopped)
                .map(|it| it.code);
            threads.chain(kind.other_codes()).any(|code| {
                let code = &self.codes[code];
                live_sets(code, self, &effects, None, &inherited)
                    .at(0)
                    .reads
                    .contains(&data)
            })
        })
    }

    /// The dead variables at each yield point of a thread, followed by the variables that are dead while the thread is stopped.
    pub fn forgets_by_rest(&self, thread: ThreadId) -> Vec<DeadVariables> {
        let points = self.thread_code(thread).rests.iter();
        points
            .map(|point| point.forget.clone())
            .chain([self.forget_when_stopped(thread)])
            .collect()
    }

    /// What is dead, as far as a thread is concerned, while it is stopped.
    pub fn forget_when_stopped(&self, thread: ThreadId) -> DeadVariables {
        let number = self.clients[self.client_of(thread)].kind;
        let (kind, code) = (&self.kinds[usize::from(number)], self.thread_code(thread));
        let mut forget = DeadVariables {
            locals: Vec::new(),
            state: (0..).take(kind.state.len()).collect(),
            reads: self.data.keys().collect(),
            grants: self.locks.keys().collect(),
        };
        let observed = self.observed_variables(thread);
        forget.state.retain(|it| !observed.contains(it));
        // A hold outlives its thread, so the generated variables that record the hold stay live.
        for lock in self.locks.keys() {
            for (_, own) in self.contenders(self.client_of(thread), lock) {
                forget
                    .state
                    .retain(|it| ![own.depth, own.mode].contains(&usize::from(*it)));
            }
        }
        // Values needed by handlers, beliefs and restarts outlive the thread and are live at every
        // yield point of its client.
        if !kind.handlers.is_empty()
            || !belief_timers::timers_of(code).is_empty()
            || can_restart(self, number)
            || self.inhabitants(self.node_of(thread)).count() > 1
        {
            let points = || code.rests.iter().map(|point| &point.forget);
            let codes = kind.threads.iter().map(|it| &self.codes[it.code]);
            let of_client = codes.flat_map(|it| &it.rests);
            forget.state.retain(|it| {
                of_client
                    .clone()
                    .any(|point| point.forget.state.contains(it))
            });

            forget
                .grants
                .retain(|it| points().any(|dead| dead.grants.contains(it)));
        }
        if self.is_started(kind, self.threads[thread].number) {
            let first = code.rests.iter().find(|it| it.pc == code.rests_first());
            // `grant_dies_at_want` is a guess that is checked. Where that guess is made, the analysis of the code that starts
            // the thread keeps the grant live if necessary.
            let is_dead = |lock: &LockId| {
                first.is_some_and(|it| it.forget.grants.contains(lock))
                    || self.grant_dies_at_want(self.client_of(thread), *lock)
            };
            forget.grants = self.locks.keys().filter(is_dead).collect();
        }
        forget
    }
}

fn any_instruction(codes: &[&Code], is: impl Fn(&Instruction) -> bool) -> bool {
    codes.iter().any(|code| code.lines.iter().any(&is))
}

/// Whether a line starts (if `starts` is true) or stops (if it is false) this thread of its client.
fn controls_thread(line: &Instruction, thread: usize, starts: bool) -> bool {
    match line {
        Instruction::StartThread(number) => starts && usize::from(*number) == thread,
        Instruction::StopThread(number) => !starts && usize::from(*number) == thread,
        _ => false,
    }
}

/// The variables in `0..count` that are not live.
fn dead(count: usize, live: &BTreeSet<u16>) -> Vec<u16> {
    (0..count)
        .filter_map(|variable| u16::try_from(variable).ok())
        .filter(|variable| !live.contains(variable))
        .collect()
}
