//! Finds and describes requests lost on the instant network, where a loss is part of the caller's
//! step rather than a separate event.

use fencepost_language::program::{Instruction, LossKind, Program, ServiceId, ThreadId};
use fencepost_semantics::interpreter::Observation;

use super::{Step, phrase};

/// The `(service, operation)` of each call in the step that reached no server.
pub(super) fn calls(program: &Program, step: &Step, thread: ThreadId) -> Vec<(ServiceId, u8)> {
    let is_lost = |seen: &Observation| matches!(seen, Observation::Lost { answer: false, .. });
    let Some(own) = program.threads.get(usize::from(thread)) else {
        return Vec::new();
    };
    if !step.seen.iter().any(is_lost) {
        return Vec::new();
    }
    let own_lines = step.lines.iter().filter(|(code, _)| *code == own.code);
    let called = own_lines.filter_map(|(code, pc)| {
        let lines = &program.codes[usize::from(*code)].lines;
        match lines.get(usize::from(*pc)) {
            Some(Instruction::Call(call)) => Some((call.service, call.operation)),
            _ => None,
        }
    });
    let mut lost: Vec<(ServiceId, u8)> = called
        .filter(|call| can_be_lost(program, *call) && !arrived(&step.seen, *call))
        .collect();
    lost.dedup();
    lost
}

fn can_be_lost(program: &Program, (service, operation): (ServiceId, u8)) -> bool {
    let mut rules = program.adversary.losses.iter();
    let is_instant = program.network.delay(service).is_none();
    is_instant
        && rules.any(|rule| {
            (rule.service, rule.what) == (service, LossKind::Request)
                && rule.operation.is_none_or(|of| of == operation)
        })
}

fn arrived(seen: &[Observation], call: (ServiceId, u8)) -> bool {
    seen.iter().any(|seen| match seen {
        Observation::Called {
            service, operation, ..
        } => (*service, *operation) == call,
        _ => false,
    })
}

/// "A's release: lost", for each of [`calls`].
pub(super) fn describe(
    program: &Program,
    step: &Step,
    thread: ThreadId,
) -> Vec<(ServiceId, String)> {
    let name = phrase::name(program, program.client_of(thread));
    let lost = calls(program, step, thread).into_iter();
    lost.map(|(service, operation)| {
        let operation = phrase::operation(program, service, operation);
        (service, format!("{name}'s {operation}: lost"))
    })
    .collect()
}
