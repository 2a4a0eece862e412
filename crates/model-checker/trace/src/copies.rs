//! Follows the copy that a client sends with a write back to the read that made the copy.
//!
//! A *copy* is a variable that holds a value which the client has read from the storage. A client can keep several copies, so its
//! write is not always based on its latest read. A trace needs the right read in order to show the written value and to explain a
//! lost update.

use fencepost_language::program::{
    Base, ClientId, CodeId, DataId, Expr, Instruction, Pc, Place, Program, Type,
};
use fencepost_semantics::interpreter::Observation;

use crate::Step;

/// If a client sends a copy with a write when it executes `lines` after the steps `before`, returns the index of the step that
/// read the copy, and the data that was read. Only whole variables are followed, and not fields or table entries.
pub(crate) fn source_of_write(
    program: &Program,
    before: &[Step],
    client: ClientId,
    lines: &[(CodeId, Pc)],
) -> Option<(usize, DataId)> {
    let is_own = |code| program.codes_of(client).any(|own| own == code);
    let steps = before
        .iter()
        .enumerate()
        .filter(|(_, step)| step.is_step_of(program, client));
    // The instructions of the client's own code that it has executed, newest first, each with its step and its routine.
    let mut executed = steps
        .map(|(position, step)| (position, &step.lines[..]))
        .chain([(before.len(), lines)])
        .flat_map(|(position, lines)| lines.iter().map(move |&(code, pc)| (position, code, pc)))
        .filter_map(|(position, code, pc)| {
            let line = program.codes[code].lines.get(usize::from(pc))?;
            is_own(code).then_some((position, code, line))
        })
        .rev();
    // Find the write in the current step. `variable` holds the copy, and `owner` is the routine that uses this variable.
    let (mut owner, (mut variable, data)) = executed
        .by_ref()
        .take_while(|(position, ..)| *position == before.len())
        .find_map(|(_, code, line)| Some((code, sent_copy(program, line)?)))?;
    // Go back to the instruction that last wrote the variable. If it is an assignment from another variable, follow that variable
    // instead. If it is a call, the call has made the copy. Give up on any other instruction.
    for (position, code, line) in executed {
        let is_visible = code == owner || !matches!(variable.base, Base::Local(_));
        if !is_visible
            || line
                .written_places()
                .all(|place| place.base != variable.base)
        {
            continue;
        }
        match line {
            Instruction::Set(place, Expr::Load(source)) if place == variable => {
                (owner, variable) = (code, source);
            }
            Instruction::Call(call) if call.destinations().any(|place| place == variable) => {
                let reads = |seen: &Observation| match *seen {
                    Observation::Read(thread, read) => {
                        read == data && program.client_of(thread) == client
                    }
                    _ => false,
                };
                let mut earlier = before.get(..=position).unwrap_or(before).iter();
                return Some((earlier.rposition(|step| step.observes(reads))?, data));
            }
            _ => return None,
        }
    }
    None
}

/// If the instruction passes a copy to an operation that can write the copied data, returns the variable and the data. Replicated
/// data is left out.
fn sent_copy<'a>(program: &Program, line: &'a Instruction) -> Option<(&'a Place, DataId)> {
    let (Instruction::Call(call) | Instruction::Send(call)) = line else {
        return None;
    };
    call.args.iter().find_map(|argument| match argument {
        Expr::Load(
            place @ Place {
                ty: Type::Copy(data),
                ..
            },
        ) if program.callee(call).can_write.contains(data)
            && program.replicas(*data).len() == 1 =>
        {
            Some((place, *data))
        }
        _ => None,
    })
}
