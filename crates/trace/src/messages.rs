//! Pairs each message's send with its delivery or loss, following its id through renumbering and
//! duplication.

use std::collections::BTreeMap;

use fencepost_language::program::{ClientId, Program, ServerId, ServiceId, ThreadId};
use fencepost_semantics::interpreter::{DeliveryStage, Event, Observation, Response, State};

use super::Trace;

/// A request or reply.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Message {
    /// The client whose call caused it.
    pub client: ClientId,
    /// The sender, if it is a server.
    pub from: Option<(ServiceId, ServerId)>,
    pub service: ServiceId,
    pub server: ServerId,
    pub is_reply: bool,
    /// Position of the sending step.
    pub sent: usize,
    /// Position of the delivery or loss.
    pub ended: usize,
    pub is_lost: bool,
    pub is_refused: bool,
}

/// Messages in order of delivery or loss. Replies that are no longer awaited are omitted.
pub(super) fn of(trace: &Trace) -> Vec<Message> {
    let program = trace.program();
    let mut in_flight: BTreeMap<ThreadId, Message> = BTreeMap::new();
    let mut messages = Vec::new();
    for (position, step) in trace.steps.iter().enumerate() {
        let mut arrived = None;
        if let Event::Deliver {
            letter: message_id, ..
        } = step.event
        {
            arrived = in_flight.get(&message_id).cloned();
            let lost = |seen: &Observation| matches!(seen, Observation::Lost { .. });
            let refused = |seen: &Observation| {
                let no = Response::No;
                matches!(seen, Observation::Called { thread, answer, .. }
                    if (*thread, answer) == (message_id, &no))
            };
            let ended = in_flight.remove(&message_id).map(|message| Message {
                ended: position,
                is_lost: step.seen.iter().any(lost),
                is_refused: step.seen.iter().any(refused),
                ..message
            });
            messages.extend(ended);
            if has_reply_in_flight(program, &step.after.node.state, message_id) {
                in_flight.extend(message(program, message_id, true, position));
            }
        }
        for seen in &step.seen {
            match *seen {
                Observation::Sent {
                    letter: message_id, ..
                } => {
                    in_flight.extend(message(program, message_id, false, position));
                }
                Observation::Doubled { copy, .. } => {
                    in_flight.extend(arrived.take().map(|message| (copy, message)));
                }
                Observation::Gone(message_id) => {
                    in_flight.remove(&message_id);
                }
                Observation::Renumbered { from, to } => {
                    let moved = in_flight.remove(&from);
                    in_flight.extend(moved.map(|message| (to, message)));
                }
                _ => {}
            }
        }
    }
    messages
}

/// Whether the reply to this message is in flight.
fn has_reply_in_flight(program: &Program, state: &State, message_id: ThreadId) -> bool {
    let place = program.network.link_of(message_id).and_then(|at| {
        let number = usize::from(message_id - program.network.links[at].first);
        state.letters[at].get(number)
    });
    place.is_some_and(|message_id| matches!(message_id.way, DeliveryStage::Answers { .. }))
}

fn message(
    program: &Program,
    message_id: ThreadId,
    is_reply: bool,
    position: usize,
) -> Option<(ThreadId, Message)> {
    let link = program.network.links[program.network.link_of(message_id)?];
    let message = Message {
        client: program.client_of(link.from.thread),
        from: link.from.server,
        service: link.service,
        server: link.server,
        is_reply,
        sent: position,
        ended: position,
        is_lost: false,
        is_refused: false,
    };
    Some((message_id, message))
}
