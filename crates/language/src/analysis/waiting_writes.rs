//! Finds writes that wait on the instant network and cannot be checked exactly.

use crate::program::{Expr, Instruction, Literal, Program, ThreadId, Type};

/// Whether the rest of a client can change what a thread's write is checked against while it waits on the instant network.
/// Only a message in flight remembers the grant and the read that it was issued with.
pub fn has_disturbed_write(program: &Program, thread: ThreadId) -> bool {
    let siblings = program.siblings(thread);
    let others = || {
        siblings
            .clone()
            .filter(|it| *it != thread)
            .flat_map(|it| &program.thread_code(it).lines)
            .chain(program.handler_lines(thread))
    };
    let disturbs = |line: &Instruction| match line {
        Instruction::StopThread(it) => siblings.start + *it == thread,
        Instruction::Want(_) => true,
        Instruction::Call(call) | Instruction::Send(call) => {
            may_begin_grant(&program.codes[usize::from(program.callee(call).code)].lines)
        }
        _ => false,
    };
    let is_read_by_handler = |data| {
        program.handler_lines(thread).any(|line| matches!(line, Instruction::Call(call) | Instruction::Send(call) if program.callee(call).can_read.contains(&data)))
    };
    program.thread_code(thread).lines.iter().any(|line| {
        let Instruction::Call(call) = line else {
            return false;
        };
        let operation = program.callee(call);
        operation.waits
            && program.network.delay(call.service).is_none()
            && operation.can_write.iter().any(|&data| {
                others().any(disturbs)
                    || program.uses_reads_of_siblings(thread, data)
                    || is_read_by_handler(data)
            })
    })
}

/// Whether an operation grants a lock and is not a plain renewal, which tests for the caller and not for nobody.
pub(crate) fn may_begin_grant(lines: &[Instruction]) -> bool {
    let tests_for = |who: Expr| {
        lines.iter().flat_map(Instruction::expressions).any(|expr| {
            matches!(expr, Expr::Is(a, b) if **b == who
                && matches!(&**a, Expr::Load(place) if matches!(place.ty, Type::Grant(_))))
        })
    };
    lines
        .iter()
        .any(|line| matches!(line, Instruction::Grant { .. }))
        && (!tests_for(Expr::Caller) || tests_for(Expr::Value(Literal::None)))
}
