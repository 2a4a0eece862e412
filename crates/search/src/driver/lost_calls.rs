//! A lost call whose failure nobody can observe fails at once, in the proofs of [`super::pauses`].
//!
//! A thread can wait at a lost call, or fail at once. Each such place to wait multiplies the
//! states. It is not needed if the thread only tests and sets its own locals between the failure
//! and its next yield point. An execution that waits at the call is then imitated by one that
//! fails at once, and spends the time at that yield point:
//!
//! - The thread can be late there, because it has any pace or unlimited pauses. A `wait` that
//!   begins earlier is over no later, unless a clock jumps.
//! - No other code reads its locals. If it is stopped in between, they are reset either way.
//!
//! The monitors see these differences, and no others:
//!
//! | What comes earlier | Why no verdict changes |
//! |---|---|
//! | `CallEnds` | Without an answer it only frees the request's row, as `stop` would |
//! | `Answered`, `PassesMark` | For a failed call they mark a transition, and change no state |
//! | The thread's position | Only progress reads it, and only while the thread is not paused |
//!
//! Marks and positions matter only on a loop. A loop has no fault, so it [loses no
//! call](forgets_timeout), and a thread that stays at a lost call there is paused.
//!
//! Everything else keeps its wait: a call of several servers, some of which may have answered; a
//! line with any other signal, such as `under` or the beginning of a request; and `wait any`, which gives up an attempt.
//!
//! In the [slice without timing](crate::slice), a call also fails at once if only its request can be lost, and its step has
//! done nothing before it that others can observe. The thread then waits before that step instead.

use fencepost_language::failed_calls::{fails_at_any_time, forgets_timeout};
use fencepost_language::program::control_flow::successors;
use fencepost_language::program::operands::Operand;
use fencepost_language::program::{
    Base, Call, Expr, Instruction, Literal, LossKind, Pc, Place, Program, ReplyMode, ThreadId, Type,
};
use fencepost_semantics::interpreter::signal::{Agent, Signal};

/// Removes the timeout of each such call. On the instant network it then cannot wait.
pub(super) fn fail_at_once(program: &mut Program) {
    if program.adversary.clocks.jumps.is_empty() {
        remove_timeouts(program, fails_unobserved);
    }
}

/// Likewise for each call that can as well be made later, in a program whose timers nothing observes.
pub(crate) fn lose_late(program: &mut Program) {
    remove_timeouts(program, can_be_postponed);
}

fn remove_timeouts(program: &mut Program, is_needless: fn(&Program, ThreadId, usize) -> bool) {
    for thread in (0..).take(program.threads.len()) {
        let code = usize::from(program.threads[usize::from(thread)].code);
        for line in 0..program.codes[code].lines.len() {
            if is_needless(program, thread, line)
                && let Instruction::Call(call) = &mut program.codes[code].lines[line]
            {
                call.within = None;
            }
        }
    }
}

fn can_be_postponed(program: &Program, thread: ThreadId, line: usize) -> bool {
    let lines = &program.thread_code(thread).lines;
    let Instruction::Call(call) = &lines[line] else {
        return false;
    };
    // A thread that is stopped in between would keep what its step has assigned.
    let has_any_time = program.can_step_again(thread, None) && !program.can_be_stopped(thread);
    if !has_any_time || !loses_only_requests(program, call) || has_signal(program, thread, line) {
        return false;
    }
    let (mut waiting, mut seen) = (vec![line], Vec::new());
    while let Some(line) = waiting.pop() {
        for before in (0..lines.len()).filter(|before| successors(lines, *before).contains(&line)) {
            match &lines[before] {
                _ if has_signal(program, thread, before) => return false,
                Instruction::Step | Instruction::NextTick => {}
                other if !is_unobserved(program, thread, other) => return false,
                _ if seen.contains(&before) => {}
                _ => {
                    seen.push(before);
                    waiting.push(before);
                }
            }
        }
    }
    true
}

/// Whether a call that has no answer has had no effect, either on its server or on the monitors of data.
fn loses_only_requests(program: &Program, call: &Call) -> bool {
    let (callee, adversary) = (program.callee(call), &program.adversary);
    let mut losses = adversary.losses.iter();
    is_lossy_and_instant(program, call)
        && (callee.can_read.is_empty() && callee.can_write.is_empty())
        && !(program.codes[usize::from(callee.code)].lines).contains(&Instruction::NoAnswer)
        && !losses.any(|rule| rule.what == LossKind::Answer && rule.budget != Some(0))
        && adversary.crashes.is_empty()
        && !program.can_be_cut_off(call.service)
}

/// Whether a line only tests and sets timers, and variables that no other code uses.
fn is_unobserved(program: &Program, thread: ThreadId, line: &Instruction) -> bool {
    let own = program.threads[usize::from(thread)].code;
    let is_used_elsewhere = |base: Base| {
        let others = (program.codes_of(program.client_of(thread))).filter(|code| *code != own);
        let lines = others.flat_map(|code| &program.codes[usize::from(code)].lines);
        (lines.flat_map(Instruction::operands))
            .any(|operand| matches!(operand, Operand::Place(place, _) if place.base == base))
    };
    let is_own = |operand: Operand<'_>| match operand {
        Operand::Place(place, _) => match (place.base, &place.ty) {
            (_, Type::Instant { .. }) => false,
            (Base::Local(_), _) | (_, Type::Timer(_)) => true,
            (base @ Base::Client(_), _) => !is_used_elsewhere(base),
            _ => false,
        },
        Operand::Expr(expr) => !matches!(expr, Expr::Now | Expr::IsStopped(_) | Expr::FreshId),
        Operand::Data(_) | Operand::Binder(_) | Operand::Target(_) => true,
    };
    matches!(
        line,
        Instruction::Jump(_)
            | Instruction::Branch(..)
            | Instruction::Set(..)
            | Instruction::StartTimer(..)
    ) && line.operands().all(is_own)
}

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
        && is_lossy_and_instant(program, call)
        && call.destinations().all(is_private)
}

fn is_lossy_and_instant(program: &Program, call: &Call) -> bool {
    program.network.delay(call.service).is_none()
        && program.services[usize::from(call.service)].servers == 1
        && fails_at_any_time(program, call)
        && forgets_timeout(program, call)
        && !call.waits_for_all()
}

/// A hold can depend on a local timer.
fn is_private(place: &Place) -> bool {
    matches!(place.base, Base::Local(_))
        && place.path.is_empty()
        && !matches!(place.ty, Type::Timer(_))
}

/// Whether reaching the line changes the state of a monitor.
fn has_signal(program: &Program, thread: ThreadId, line: usize) -> bool {
    let code = program.threads[usize::from(thread)].code;
    Pc::try_from(line).map_or(true, |pc| {
        let mut signals = Agent::Thread(thread).signals_at(program, code, pc);
        signals.any(|signal| !matches!(signal, Signal::PassesMark(..)))
            || program.annotations.requests.can_begin_at(code, pc)
    })
}

/// `None` if the test depends on more than the failure of the call.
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
