//! The pace of threads in a program that counts ticks.
//!
//! A program is loaded in *lockstep*: each ready thread takes exactly one step per tick, so none can overtake another.
//! [`without_lockstep`] gives the program in which a step takes at most one tick.

use std::collections::BTreeSet;

use crate::program::clocks::ClockOwner;
use crate::program::properties::PropertyKind;
use crate::program::{Expr, Instruction, Literal, Program, ThreadId};

/// Records the client types with `pace = "lockstep"`.
pub fn state_lockstep(program: &mut Program, client_types: BTreeSet<String>) {
    program.properties.annotations.lockstep = client_types;
}

/// Whether the thread's client has `pace = "lockstep"`.
#[must_use]
pub fn states_lockstep(program: &Program, thread: ThreadId) -> bool {
    let stated = &program.annotations().lockstep;
    stated.contains(&program.kind_of_thread(thread).name)
}

/// Whether the program is a result of [`without_lockstep`].
#[must_use]
#[inline]
pub fn has_fast_steps(program: &Program) -> bool {
    program.annotations().has_fast_steps
}

/// Whether a thread at this line can take another step in the same tick. A `wait` lasts at least until the next one.
#[must_use]
#[inline]
pub fn can_step_again(program: &Program, thread: ThreadId, line: Option<&Instruction>) -> bool {
    has_fast_steps(program)
        && !states_lockstep(program, thread)
        && !matches!(line, Some(Instruction::Wait { .. }))
}

/// Whether the state need not record that a thread has stepped in this tick, because it cannot become due anyway. `line`
/// is where it waits, unless it has stopped.
#[must_use]
#[inline]
pub fn forgets_step(program: &Program, thread: ThreadId, line: Option<&Instruction>) -> bool {
    can_step_again(program, thread, None)
        && match line {
            None | Some(Instruction::WaitAny) => true,
            // On a drifting clock, `wait 1` has no countdown.
            Some(Instruction::Wait { .. }) => {
                let node = ClockOwner::Node(program.node_of(thread));
                program.adversary.clocks.of(node).is_none()
            }
            Some(_) => program.kind_of_thread(thread).any_pace,
        }
}

/// The program in which a thread can take any number of steps in a tick. If nothing [measures time](measures_time),
/// threads and handlers can also be arbitrarily slow. It has every execution of the original.
#[must_use]
pub fn without_lockstep(program: &Program) -> Program {
    let mut fast = program.clone();
    fast.properties.annotations.has_fast_steps = true;
    if !measures_time(program) {
        fast.kinds.iter_mut().for_each(|it| it.any_pace = true);
        fast.properties.annotations.has_slow_handlers = true;
    }
    // If larger links do not fit, the old ones stay. A search that fills one reports that as a bound.
    let _ = fast.allocate_links();
    fast
}

/// Whether [`without_lockstep`] can have further executions, so that a proof needs it.
#[must_use]
pub fn could_be_faster(program: &Program) -> bool {
    let mut threads = (0..).take(program.threads.len());
    let mut kinds = program.kinds.iter();
    let has_any_pace =
        kinds.all(|kind| kind.any_pace && kind.handlers.is_empty()) && !measures_time(program);
    program.timing.is_none()
        && !has_fast_steps(program)
        && !has_any_pace
        && !threads.all(|thread| states_lockstep(program, thread))
}

/// Whether a thread can be delayed before each step for any time.
#[must_use]
pub fn can_stall(program: &Program, thread: ThreadId) -> bool {
    let rules = program.adversary.pauses.iter();
    let unlimited = rules.filter(|it| it.count.is_none() && it.length != Some(0));
    let (mut targets, own) = (
        unlimited.flat_map(|it| &it.of),
        program.pauses_of_thread(thread),
    );
    program.kind_of_thread(thread).any_pace
        || targets.any(|it| own.contains(it) && program.pause_gap(*it).is_none())
}

/// Whether the model states a duration or reads a clock, so that the length of a step has a meaning.
///
/// The length of a fault does not count: allowing one must not make any client faster.
#[must_use]
pub fn measures_time(program: &Program) -> bool {
    let mut rules = program.services.iter().flat_map(|it| &it.acts);
    let mut properties = program.properties.named.iter();
    let mut reads_clock = false;
    program.each_expression(&mut |_, it| reads_clock |= *it == Expr::Now);
    reads_clock
        || !program.annotations().lockstep.is_empty()
        || program
            .reachable_lines()
            .any(|it| has_duration(program, it))
        || rules.any(|it| it.within > 0)
        || program
            .network
            .delays
            .iter()
            .flatten()
            .any(|it| !it.endless)
        || properties.any(|it| matches!(it.kind, PropertyKind::Response(Some(_))))
}

fn has_duration(program: &Program, line: &Instruction) -> bool {
    match line {
        // A thread's `wait 0..any` is an optional `wait 1..any`.
        Instruction::Wait { least, most } => {
            most.is_some() || !matches!(least, Expr::Value(Literal::Number(..=1)))
        }
        Instruction::Grant {
            length, promised, ..
        } => length.is_some() || promised.is_some(),
        Instruction::StartTimer(..) => true,
        Instruction::Await { within, .. } => within.is_some(),
        Instruction::Notify { within, .. } => *within > 0,
        Instruction::Call(call) => program.can_time_out(call),
        _ => false,
    }
}
