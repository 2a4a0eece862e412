//! What a thread has heard that goes on after a call whose answers travel, if that was not what it wanted.

use fencepost_language::program::{Instruction, ThreadId};
use fencepost_semantics::interpreter::{DeliveryStage, Message};

use super::{Trace, phrase, variables};

/// The operation, and "refused", "no answer" or "too few"; nothing if the thread has waited for none, or has heard
/// enough.
pub(super) fn refusal(
    trace: &Trace,
    position: usize,
    thread: ThreadId,
) -> Option<(String, &'static str)> {
    let (program, before) = (trace.program(), trace.before(position));
    let Some(Instruction::Call(call)) = variables::line(program, before, thread) else {
        return None;
    };
    let links = program.network.links.iter().zip(&before.node.state.letters);
    let own = links.filter(|(link, _)| (link.from.thread, link.service) == (thread, call.service));
    let letters = own.flat_map(|(_, letters)| letters);
    let awaited: Vec<&Message> = letters.filter(|letter| letter.is_awaited).collect();
    let count =
        |is_so: fn(&DeliveryStage) -> bool| awaited.iter().filter(|it| is_so(&it.way)).count();
    let yes = count(|way| matches!(way, DeliveryStage::Answered(Some(_))));
    let no = count(|way| matches!(way, DeliveryStage::Answered(None)));
    let how = match (yes, no) {
        _ if awaited.is_empty() || yes >= usize::from(call.enough) => return None,
        (0, 0) => "no answer",
        (0, _) => "refused",
        _ => "too few",
    };
    let operation = phrase::operation(program, call.service, call.operation);
    Some((operation, how))
}
