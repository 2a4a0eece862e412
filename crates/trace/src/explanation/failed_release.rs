//! Finds a release that was lost, refused or unanswered, to explain a stuck lock.

use fencepost_language::program::{ClientId, LockId, ServiceId};
use fencepost_semantics::interpreter::{Event, Observation, Response};

use crate::{Trace, lost_requests, phrase};

/// The client's last failed release before step `until`: "A's release at tick 3 was lost".
pub(super) fn release(
    trace: &Trace,
    client: ClientId,
    lock: LockId,
    until: usize,
) -> Option<String> {
    let grants = trace.grants().filter(|grant| grant.step < until);
    let grant = grants
        .filter(|grant| (grant.client, grant.lock) == (client, lock))
        .last()?;
    (grant.step..until).rev().find_map(|position| {
        let (service, operation, how) = at(trace, client, lock, position)?;
        let name = phrase::name(trace.program(), client);
        let operation = phrase::operation(trace.program(), service, operation);
        let tick = trace.steps[position].tick;
        Some(format!("{name}'s {operation} at tick {tick} {how}"))
    })
}

/// The failed release in this step, and how it failed.
fn at(
    trace: &Trace,
    client: ClientId,
    lock: LockId,
    position: usize,
) -> Option<(ServiceId, u8, &'static str)> {
    let program = trace.program();
    let step = &trace.steps[position];
    let frees = |(service, operation): (ServiceId, u8)| {
        let service = &program.services[usize::from(service)];
        let operation = service.operations.get(usize::from(operation));
        operation.is_some_and(|operation| operation.can_clear.contains(&lock))
    };
    let lost = lost_in(trace, client, position).into_iter();
    let lost = lost.map(|(service, operation)| (service, operation, "was lost"));
    let answered = step.seen.iter().filter_map(|seen| match seen {
        Observation::Called {
            thread,
            service,
            operation,
            answer,
            ..
        } if program.client_of(*thread) == client => {
            let how = match answer {
                Response::No => "was refused",
                Response::Silence => "had no answer",
                Response::Yes | Response::Later => return None,
            };
            Some((*service, *operation, how))
        }
        _ => None,
    });
    let mut all = lost.chain(answered);
    all.find(|(service, operation, _)| frees((*service, *operation)))
}

/// The client's requests that were lost in this step.
fn lost_in(trace: &Trace, client: ClientId, position: usize) -> Vec<(ServiceId, u8)> {
    let program = trace.program();
    let step = &trace.steps[position];
    let is_lost = |seen: &Observation| matches!(seen, Observation::Lost { answer: false, .. });
    match step.event {
        Event::Act { thread, .. } if program.client_of(thread) == client => {
            lost_requests::calls(program, step, thread)
        }
        Event::Deliver {
            letter: message_id, ..
        } if program.client_of(message_id) == client && step.seen.iter().any(is_lost) => {
            let messages = &trace.before(position).node.state.letters;
            let asked = program.network.link_of(message_id).and_then(|at| {
                let link = program.network.links[at];
                let message_id = messages[at].get(usize::from(message_id - link.first))?;
                Some((link.service, message_id.operation))
            });
            asked.into_iter().collect()
        }
        _ => Vec::new(),
    }
}
