//! Follows the copy that a client sends with a write back to the read that made it.

use fencepost_language::program::{
    Base, ClientId, CodeId, DataId, Expr, Instruction, Pc, Place, Program, Type,
};
use fencepost_semantics::interpreter::Observation;

use crate::Step;

/// The position of that read and its data, if a client executes `lines` after the steps `before`.
/// Only whole variables are followed.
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
    let mut executed = steps
        .map(|(position, step)| (position, &step.lines[..]))
        .chain([(before.len(), lines)])
        .flat_map(|(position, lines)| lines.iter().map(move |&(code, pc)| (position, code, pc)))
        .filter_map(|(position, code, pc)| {
            let line = program.codes[code].lines.get(usize::from(pc))?;
            is_own(code).then_some((position, code, line))
        })
        .rev();
    let (mut owner, (mut variable, data)) = executed
        .by_ref()
        .take_while(|(position, ..)| *position == before.len())
        .find_map(|(_, code, line)| Some((code, sent_copy(program, line)?)))?;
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

/// The variable whose copy of unreplicated data a line passes to an operation that writes the data.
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
