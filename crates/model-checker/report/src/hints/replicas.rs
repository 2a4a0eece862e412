//! Gives advice on a counterexample with several servers that may be caused only by the way in which the model describes replication.
//!
//! A *replica* is one server's copy of a value. A *witness* is the evidence for a violation that the oracle, an independent check,
//! finds in the counterexample. Its `Action` is a write: `issued` is the index of the step that sent the write, and `step` is the index
//! of the step that executed it. A *snapshot* is a client's copy of a value that it has read. A `(CodeId, Pc)` is a block of code and
//! the index of an instruction in it.

use fencepost_language::program::{CodeId, DataId, Instruction, Pc, Program, Type};
use fencepost_loader::Model;
use fencepost_oracle::{Action, Witness};
use fencepost_semantics::interpreter::Observation;
use fencepost_trace::Trace;

use crate::hints::evidence::statement;

/// Returns the advice for this witness, without a full stop.
pub(crate) fn advice(model: &Model, trace: &Trace, witness: &Witness) -> Option<String> {
    let program = &model.program;
    match witness {
        Witness::Diverged(data, [missed, _]) => {
            split_write(model, trace, *data, missed).or_else(|| {
                Some(
                    "If the servers store unrelated data, declare each server as a separate \
                     service"
                        .to_owned(),
                )
            })
        }
        Witness::LostUpdate(lost) if program.replicas(lost.data).len() > 1 => {
            let missed = lost.missed.last()?;
            if !lost.misses_only_failed_calls {
                return split_write(model, trace, lost.data, missed);
            }
            let (code, pc) = writing_call(program, trace, lost.data, missed.issued)?;
            Some(format!(
                "The lost write was never acknowledged, but a server has accepted it. \
                 To complete it before the next holder reads, `retry` the call at {}",
                statement(model, code, pc)
            ))
        }
        Witness::FalseRejection(data, write) => redirection(model, trace, *data, write),
        _ => None,
    }
}

/// Gives advice on a lost write whose client has also written another replica, in another call.
fn split_write(model: &Model, trace: &Trace, data: DataId, missed: &Action) -> Option<String> {
    let program = &model.program;
    let replicas = program.replicas(data);
    let written = |step: usize| {
        trace.steps[step].seen.iter().filter_map(|it| match *it {
            Observation::Wrote { thread, data, .. }
                if program.client_of(thread) == missed.client && replicas.contains(&data) =>
            {
                Some(data)
            }
            _ => None,
        })
    };
    let is_elsewhere = |data| written(missed.step).all(|it| it != data);
    let first = (0..missed.issued).rfind(|it| written(*it).any(is_elsewhere))?;
    let (code, pc) = writing_call(program, trace, data, missed.issued)?;
    let mut between = trace.steps[first + 1..missed.issued]
        .iter()
        .filter(|it| it.thread() == trace.steps[missed.issued].thread())
        .flat_map(|it| &it.lines);
    let takes_snapshot = |it: &Instruction| {
        it.request().is_some() && it.written_places().any(|it| matches!(it.ty, Type::Copy(_)))
    };
    if let Some(read) = between.rfind(|it| line(program, **it).is_some_and(takes_snapshot)) {
        return Some(format!(
            "{} counts as a second update, on top of the value that was read back. If it only copies that value, \
             remove {}, so that both writes get the same snapshot and count as one",
            statement(model, code, pc),
            statement(model, read.0, read.1)
        ));
    }
    Some(format!(
        "{} counts as a new write. If it only copies the previous write to another replica, make \
         one call `to all`, or pass the same snapshot to one operation that writes `from` that \
         snapshot",
        statement(model, code, pc)
    ))
}

/// Gives advice on a write that one of several servers has rejected, perhaps only to redirect the client.
fn redirection(model: &Model, trace: &Trace, data: DataId, write: &Action) -> Option<String> {
    let program = &model.program;
    let service = &program.services[program.data[data].service];
    let writes = |code| {
        service
            .operations
            .iter()
            .any(|it| it.code == code && it.can_write.contains(&data))
    };
    let mut lines = trace.steps[write.step].lines.iter().copied();
    let (code, pc) = lines.find(|it| {
        service.servers > 1
            && writes(it.0)
            && matches!(
                line(program, *it),
                Some(Instruction::Refuse | Instruction::NoAnswer)
            )
    })?;
    Some(format!(
        "A rejection by one server counts even if another server accepts the write. If {} only \
         sends the client to another server, write `return redirected` there and `return stored` \
         after the write, or leave `false-rejection` out of `require`",
        statement(model, code, pc)
    ))
}

/// The last call in a step that can write a value.
fn writing_call(
    program: &Program,
    trace: &Trace,
    data: DataId,
    step: usize,
) -> Option<(CodeId, Pc)> {
    let mut lines = trace.steps[step].lines.iter().copied();
    lines.rfind(|it| matches!(line(program, *it), Some(Instruction::Call(call)) if program.callee(call).can_write.contains(&data)))
}

fn line(program: &Program, (code, pc): (CodeId, Pc)) -> Option<&Instruction> {
    program.codes[code].lines.get(usize::from(pc))
}
