//! Classifies a failed call on a delayed network by the replies that its thread has received.

use fencepost_language::program::{Instruction, ThreadId};
use fencepost_semantics::interpreter::{DeliveryStage, Message};

use super::{Trace, phrase, variables};

/// The operation and "refused", "no answer" or "too few". `None` if no reply is awaited or a quorum
/// agreed.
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
    let messages = own.flat_map(|(_, messages)| messages);
    let awaited: Vec<&Message> = messages.filter(|message| message.is_awaited).collect();
    let count =
        |test: fn(&DeliveryStage) -> bool| awaited.iter().filter(|it| test(&it.way)).count();
    let yes = count(|stage| matches!(stage, DeliveryStage::Answered(Some(_))));
    let no = count(|stage| matches!(stage, DeliveryStage::Answered(None)));
    let how = match (yes, no) {
        _ if awaited.is_empty() || yes >= usize::from(call.enough) => return None,
        (0, 0) => "no answer",
        (0, _) => "refused",
        _ => "too few",
    };
    let operation = phrase::operation(program, call.service, call.operation);
    Some((operation, how))
}
