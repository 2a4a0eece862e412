//! The messages of a trace: who has sent each, and where it arrived.

use std::collections::BTreeMap;

use fencepost_language::program::{ClientId, Program, ServerId, ServiceId, ThreadId};
use fencepost_semantics::interpreter::{DeliveryStage, Event, Observation, Response, State};

use super::Trace;

/// A request, or an answer.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Message {
    /// The client that asks, or is answered, or on whose behalf a server sends it.
    pub client: ClientId,
    /// The server that sends it, with its service, if one does.
    pub from: Option<(ServiceId, ServerId)>,
    pub service: ServiceId,
    pub server: ServerId,
    pub is_answer: bool,
    /// The position of the step in which it was sent.
    pub sent: usize,
    /// The position of the step in which it arrived, or was lost.
    pub ended: usize,
    pub is_lost: bool,
    /// Whether the server said no.
    pub is_refused: bool,
}

/// The messages that have come to their end, in the order in which they did. Answers for which nobody waits
/// any more are none.
pub(super) fn of(trace: &Trace) -> Vec<Message> {
    let program = trace.program();
    let mut under_way: BTreeMap<ThreadId, Message> = BTreeMap::new();
    let mut messages = Vec::new();
    for (position, step) in trace.steps.iter().enumerate() {
        let mut arrived = None;
        if let Event::Deliver { letter, .. } = step.event {
            arrived = under_way.get(&letter).cloned();
            let lost = |seen: &Observation| matches!(seen, Observation::Lost { .. });
            let refused = |seen: &Observation| {
                let no = Response::No;
                matches!(seen, Observation::Called { thread, answer, .. }
                    if (*thread, answer) == (letter, &no))
            };
            let ended = under_way.remove(&letter).map(|message| Message {
                ended: position,
                is_lost: step.seen.iter().any(lost),
                is_refused: step.seen.iter().any(refused),
                ..message
            });
            messages.extend(ended);
            if is_answered(program, &step.after.node.state, letter) {
                under_way.extend(message(program, letter, true, position));
            }
        }
        for seen in &step.seen {
            match *seen {
                Observation::Sent { letter, .. } => {
                    under_way.extend(message(program, letter, false, position));
                }
                Observation::Doubled { copy, .. } => {
                    under_way.extend(arrived.take().map(|message| (copy, message)));
                }
                Observation::Gone(letter) => {
                    under_way.remove(&letter);
                }
                Observation::Renumbered { from, to } => {
                    let moved = under_way.remove(&from);
                    under_way.extend(moved.map(|message| (to, message)));
                }
                _ => {}
            }
        }
    }
    messages
}

/// Whether the answer to a letter is under way.
fn is_answered(program: &Program, state: &State, letter: ThreadId) -> bool {
    let place = program.network.link_of(letter).and_then(|at| {
        let number = usize::from(letter - program.network.links[at].first);
        state.letters[at].get(number)
    });
    place.is_some_and(|letter| matches!(letter.way, DeliveryStage::Answers { .. }))
}

/// A message that is sent in the step at this position, by the number of its letter.
fn message(
    program: &Program,
    letter: ThreadId,
    is_answer: bool,
    position: usize,
) -> Option<(ThreadId, Message)> {
    let link = program.network.links[program.network.link_of(letter)?];
    let message = Message {
        client: program.client_of(link.from.thread),
        from: link.from.server,
        service: link.service,
        server: link.server,
        is_answer,
        sent: position,
        ended: position,
        is_lost: false,
        is_refused: false,
    };
    Some((letter, message))
}
