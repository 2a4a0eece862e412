//! Says what the proofs assume about the *pace* of clients, which is how long a step of a thread
//! can take.
//!
//! A model counts time in *ticks*, unless it has real durations (`timing`). In *lockstep*, every
//! thread that is ready takes exactly one step per tick. A thread *can stall* if it can be delayed
//! for any time before each step. A *handler* is client code that runs when a notification arrives.

use fencepost_check::{CheckResult, PropertyResult};
use fencepost_document::duration;
use fencepost_language::program::{Instruction, Program, ThreadId};
use fencepost_search::Steps;
use fencepost_semantics::fairness::idle_handlers_fact;
use indexmap::IndexSet;

/// The sentence that `sweep` prints for a model that asks for lockstep.
pub const ASSUMES_LOCKSTEP: &str =
    "The model assumes lockstep: every thread that is ready takes exactly one step per tick.";

/// The bounds on the length of a step that the proofs need, as phrases.
pub(crate) fn assumed(check: &CheckResult) -> Vec<String> {
    // Proofs are made in the version of the model in which a step may take less than a tick, unless
    // the model asks for lockstep.
    let program = &Steps::Faster.of(&check.plan.model.program);
    let threads = || program.threads.keys();
    let bounds = IndexSet::<_>::from_iter(threads().map(|it| step_bound(program, it)));
    let mut phrases = Vec::from_iter(bounds.iter().flatten().map(|bound| {
        let bounded = threads().filter(|it| step_bound(program, *it).as_ref() == Some(bound));
        let names = Vec::from_iter(bounded.map(|it| program.thread_name(it)));
        match bounds.len() {
            1 => format!("a step takes {bound}"),
            _ => format!("a step of {} takes {bound}", names.join(" or ")),
        }
    }));
    if program.timing.is_none() && threads().any(|it| reacts_at_once(program, it)) {
        phrases.push("a thread continues without delay after a wait".to_owned());
    }
    let proves_progress =
        |row: &PropertyResult| row.check().is_liveness() && row.verdict.is_proof();
    if idle_handlers_fact(program).is_some() && check.properties().any(proves_progress) {
        phrases.push(
            "in proofs of progress, handlers eventually process all their notifications".to_owned(),
        );
    }
    phrases
}

/// How long a step of the thread takes, such as "at most one tick". `None` if the thread can have
/// any pace.
fn step_bound(program: &Program, thread: ThreadId) -> Option<String> {
    let can_stall = program.can_stall(thread);
    if let Some(timing) = &program.timing {
        return (!can_stall).then(|| format!("at most {}", duration::format(timing.step)));
    }
    // The first flag says whether the thread can take several steps in one tick.
    let bound = match (program.can_step_again(thread, None), can_stall) {
        (true, false) => "at most one tick",
        (false, false) => "exactly one tick (lockstep)",
        (false, true) if program.measures_time() => "at least one tick",
        (_, true) => return None,
    };
    Some(bound.to_owned())
}

/// Whether a thread waits for something, and cannot be delayed once the wait is over.
fn reacts_at_once(program: &Program, thread: ThreadId) -> bool {
    let waits = |line: &Instruction| match line {
        Instruction::Wait { most, .. } => most.is_some(),
        Instruction::WaitUntil(_) | Instruction::Await { .. } => true,
        Instruction::Call(call) => {
            program.callee(call).waits || program.network.delay(call.service).is_some()
        }
        _ => false,
    };
    !program.can_stall(thread)
        && (program.thread_code(thread).lines.iter().any(waits)
            || !program.kind_of_thread(thread).handlers.is_empty())
}
