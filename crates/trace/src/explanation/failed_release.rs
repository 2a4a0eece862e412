//! A release that its client asked for in vain.

use fencepost_language::program::{ClientId, LockId, ServiceId};
use fencepost_semantics::interpreter::{Event, Observation, Response};

use crate::{Trace, lost_requests, phrase};

/// "A's release at tick 3 was lost": the last call before the step at `until` that was to give the client's
/// lock back, if nothing came of it.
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

/// The operation that was to free the lock in this step, and what became of it.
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

/// What the client asked for in vain because its request was lost in this step, on its way or at once.
fn lost_in(trace: &Trace, client: ClientId, position: usize) -> Vec<(ServiceId, u8)> {
    let program = trace.program();
    let step = &trace.steps[position];
    let is_lost = |seen: &Observation| matches!(seen, Observation::Lost { answer: false, .. });
    match step.event {
        Event::Act { thread, .. } if program.client_of(thread) == client => {
            lost_requests::calls(program, step, thread)
        }
        Event::Deliver { letter, .. }
            if program.client_of(letter) == client && step.seen.iter().any(is_lost) =>
        {
            let letters = &trace.before(position).node.state.letters;
            let asked = program.network.link_of(letter).and_then(|at| {
                let link = program.network.links[at];
                let letter = letters[at].get(usize::from(letter - link.first))?;
                Some((link.service, letter.operation))
            });
            asked.into_iter().collect()
        }
        _ => Vec::new(),
    }
}
