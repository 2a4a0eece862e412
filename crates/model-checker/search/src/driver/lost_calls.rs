//! Makes a lost call fail immediately if nobody can observe when it fails. This is used in the proofs of [`super::pauses`].
//!
//! A *lost call* is a request to a server that gets no response because of a fault. A *yield point* is a place at which a thread's step
//! ends, so that other threads can run and time can pass. A *monitor* is the extra state with which a search watches a property, and
//! a *signal* is an event that the monitors see. A *mark* is a flag on a transition, which only the liveness (*progress*) properties
//! read. On the *instant network*, messages have no delay.
//!
//! A thread can wait at a lost call, or fail immediately. Each such place to wait multiplies the states. The wait is not needed if the
//! thread only tests and sets its own local variables between the failure and its next yield point. An execution that waits at the call
//! is then imitated by an execution that fails immediately, and spends the time at that yield point:
//!
//! - The thread can be late there, because it runs at any pace or has unlimited pauses.
//! - A `wait` that begins earlier is over no later, unless a clock jumps.
//! - No other code reads the thread's local variables. If the thread is stopped in between, they are reset either way.
//!
//! The monitors see these differences, and no others:
//!
//! | What comes earlier | Why no verdict changes |
//! |---|---|
//! | `CallEnds` | Without an answer it only frees the request's row, as `stop` would |
//! | `Answered`, `PassesMark` | For a failed call they mark a transition, and change no state |
//! | The thread's position | Only progress reads it, and only while the thread is not paused |
//!
//! Marks and positions matter only on the loop of a liveness counterexample. Such a loop has no fault, so it [loses no
//! call](forgets_timeout), and a thread that stays at a lost call there is paused.
//!
//! Every other call keeps its wait: a call of several servers, some of which may have answered; a line with any other signal, such as
//! `under` or the beginning of a request; and a call that is followed by `wait any`, which gives up an attempt.

use fencepost_language::failed_calls::{fails_at_any_time, forgets_timeout};
use fencepost_language::program::control_flow::successors;
use fencepost_language::program::{
    Base, Call, Expr, Instruction, Literal, Pc, Place, Program, ReplyMode, ThreadId, Type,
};
use fencepost_semantics::interpreter::signal::{Agent, Signal};

/// Removes the timeout of each call whose failure nobody can observe. On the instant network, the call then cannot wait.
pub(super) fn fail_at_once(program: &mut Program) {
    if !program.adversary.clocks.jumps.is_empty() {
        return;
    }
    for thread in program.threads.keys() {
        let code = program.threads[thread].code;
        for line in 0..program.codes[code].lines.len() {
            if fails_unobserved(program, thread, line)
                && let Instruction::Call(call) = &mut program.codes[code].lines[line]
            {
                call.within = None;
            }
        }
    }
}

/// Whether the line is a call after whose failure every path to the next yield point only tests and sets private variables.
fn fails_unobserved(program: &Program, thread: ThreadId, line: usize) -> bool {
    let lines = &program.thread_code(thread).lines;
    let Instruction::Call(call) = &lines[line] else {
        return false;
    };
    if !is_candidate(program, call) || has_signal(program, thread, line) {
        return false;
    }
    let (mut waiting, mut seen) = (vec![line + 1], Vec::new());
    while let Some(line) = waiting.pop() {
        if seen.contains(&line) {
            continue;
        }
        seen.push(line);
        match lines.get(line) {
            _ if has_signal(program, thread, line) => return false,
            Some(
                Instruction::Step
                | Instruction::NextTick
                | Instruction::Wait {
                    least: Expr::Value(_),
                    most: Some(Expr::Value(_)),
                },
            ) => {}
            Some(Instruction::Jump(_) | Instruction::Either(_)) => {
                waiting.extend(successors(lines, line));
            }
            Some(Instruction::Branch(test, otherwise)) => match value_after_failure(test, call) {
                Some(true) => waiting.push(line + 1),
                Some(false) => waiting.push(usize::from(*otherwise)),
                None => return false,
            },
            Some(Instruction::Set(place, Expr::Value(_)))
                if is_private(place)
                    && call.destinations().all(|result| result.base != place.base) =>
            {
                waiting.push(line + 1);
            }
            _ => return false,
        }
    }
    true
}

/// Whether the call waits only if it has no answer at all, and then stores nothing that is shared.
fn is_candidate(program: &Program, call: &Call) -> bool {
    matches!(call.within, Some(Expr::Value(_)))
        && call.destinations().all(is_private)
        && program.network.delay(call.service).is_none()
        && program.services[call.service].servers == 1
        && fails_at_any_time(program, call)
        && forgets_timeout(program, call)
        && !call.waits_for_all()
}

/// Whether a place is a whole local variable that only its thread reads. Timers are excluded, because a `hold` can depend on a local
/// timer.
fn is_private(place: &Place) -> bool {
    matches!(place.base, Base::Local(_))
        && place.path.is_empty()
        && !matches!(place.ty, Type::Timer(_))
}

/// Whether reaching the line changes the state of a monitor.
fn has_signal(program: &Program, thread: ThreadId, line: usize) -> bool {
    let code = program.threads[thread].code;
    Pc::try_from(line).map_or(true, |pc| {
        let mut signals = Agent::Thread(thread).signals_at(program, code, pc);
        signals.any(|signal| !matches!(signal, Signal::PassesMark(..)))
            || program.annotations.requests.can_begin_at(code, pc)
    })
}

/// Returns the value of a test after the call has failed, or `None` if the test depends on more than that failure.
fn value_after_failure(test: &Expr, call: &Call) -> Option<bool> {
    let is_result = |expr: &Expr| match expr {
        Expr::Load(place) => {
            place.path.is_empty() && call.results.iter().any(|result| result.base == place.base)
        }
        _ => false,
    };
    match (test, &call.answer) {
        (Expr::Value(Literal::YesNo(value)), _) => Some(*value),
        (Expr::Not(inner), _) => Some(!value_after_failure(inner, call)?),
        (_, ReplyMode::YesNo) => is_result(test).then_some(false),
        (Expr::Is(left, right), _) => {
            (is_result(left) && **right == Expr::Value(Literal::None)).then_some(true)
        }
        _ => None,
    }
}
