//! Decides when a call that gets no response fails, and which rejections show that a lock holder does not get any work done.
//!
//! A call is *lost* once the responses that may still arrive cannot decide it. A lost call fails at any time up to its `within`
//! timeout. Without a timeout, it fails immediately on a network without delay, and at any time or never on a network with a
//! delay.
//!
//! A *protected value* is a `data` field of a service. The *instant network* is a network without message delay. A *handler* is client
//! code that runs when a notification arrives.

use std::collections::BTreeMap;

use crate::program::control_flow::reach_from;
use crate::program::{
    Call, ClientKind, Code, DataId, Instruction, LossKind, Machine, Program, ServiceId,
};

/// Groups the values that a lock protects. For each group, the calls must not all fail. The first group has all values, and the
/// further groups separate the values from each other. Values with the same operations stay together, as the rows of a table do,
/// because a call is rejected as a whole.
#[must_use]
pub fn value_groups(program: &Program, values: Vec<DataId>) -> Vec<Vec<DataId>> {
    let mut groups = BTreeMap::<_, Vec<_>>::new();
    for &data in &values {
        groups
            .entry(program.operations_with(data))
            .or_default()
            .push(data);
    }
    if groups.len() < 2 {
        groups.clear();
    }
    [values].into_iter().chain(groups.into_values()).collect()
}

/// How to recognise that the calls of an operation fail, during a period in which none of the given protected values is written.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FailedWrite {
    /// The operation always writes before it responds positively, so every call in that period has failed.
    AnyCall,
    /// The operation can succeed without writing. Its calls count as failed if none of them gets a positive response.
    Unacknowledged,
    /// The operation can succeed without writing, and a client uses it with `send`. A `send` does not receive a response, so only
    /// a rejection shows a failure.
    Refused,
}

/// The operations that can write one of these values.
#[must_use]
pub fn writing_operations(
    program: &Program,
    values: &[DataId],
) -> BTreeMap<(ServiceId, u8), FailedWrite> {
    let failure = |(service, operation): (ServiceId, u8)| {
        let code = program.services[service].operations[usize::from(operation)].code;
        let lines = &program.codes[code].lines;
        let writes = |at: usize| match &lines[at] {
            Instruction::Write(place, _) => {
                let written = place.values(&program.data);
                written.iter().all(|data| values.contains(data))
            }
            _ => false,
        };
        let mut unwritten = lines.iter().zip(reach_from(lines, vec![0], &writes));
        let can_skip = unwritten.any(|(line, is_reached)| {
            is_reached && matches!(line, Instruction::Return(_) | Instruction::End)
        });
        let sends = |line: &Instruction| matches!(line, Instruction::Send(call) if program.callee(call).code == code);
        let codes = program.kinds.iter().flat_map(ClientKind::codes);
        let mut of_clients = codes.flat_map(|code| &program.codes[code].lines);
        if !can_skip {
            FailedWrite::AnyCall
        } else if of_clients.any(sends) {
            FailedWrite::Refused
        } else {
            FailedWrite::Unacknowledged
        }
    };
    let all = values
        .iter()
        .flat_map(|data| program.operations_with(*data));
    all.filter(|(_, writes)| *writes)
        .map(|(called, _)| (called, failure(called)))
        .collect()
}

/// Whether a leader whose reads are all refused violates `work-done`.
#[must_use]
pub fn counts_refused_reads(program: &Program) -> bool {
    let mut operations = program
        .services
        .iter()
        .flat_map(|service| &service.operations);
    let refuses = |line: &Instruction| matches!(line, Instruction::Refuse | Instruction::NoAnswer);
    operations.any(|operation| {
        let lines = &program.codes[operation.code].lines;
        !operation.can_read.is_empty() && lines.iter().any(refuses)
    })
}

/// Whether a thread's call can be lost, and the search then chooses when it fails.
#[must_use]
pub fn fails_at_any_time(program: &Program, call: &Call) -> bool {
    let lines = &program.codes[program.callee(call).code].lines;
    (call.within.is_some() || program.network.delay(call.service).is_some())
        && (can_lose_reply(program, call) || lines.contains(&Instruction::NoAnswer))
}

/// Whether [`forgets_timeouts`](crate::program::mode::SearchMode::forgets_timeouts) applies to a call on the instant network. Pauses are faults, so they
/// cannot stand for timeouts that recur without a fault.
#[must_use]
pub fn forgets_timeout(program: &Program, call: &Call) -> bool {
    let (callee, adversary) = (program.callee(call), &program.adversary);
    let needs_a_loss = || {
        let lines = &program.codes[callee.code].lines;
        adversary.crashes.is_empty()
            && !program.can_be_cut_off(call.service)
            && !lines.contains(&Instruction::NoAnswer)
    };
    program.mode.forgets_timeouts
        && !callee.waits
        && (adversary.pauses.is_empty() || needs_a_loss())
}

/// All calls that [fail at any time](fails_at_any_time).
pub fn lossy_calls(program: &Program) -> impl Iterator<Item = &Call> {
    let threads = program.threads.keys();
    let lines = threads.flat_map(|thread| &program.thread_code(thread).lines);
    lines.filter_map(|line| match line {
        Instruction::Call(call) if fails_at_any_time(program, call) => Some(call),
        _ => None,
    })
}

/// The first call of a handler that could last until its timeout, with the index of its line. A handler cannot wait, so the search
/// would let that call fail immediately.
#[must_use]
pub fn timeout_in_handler(program: &Program) -> Option<(&Code, usize)> {
    let can_wait = |line: &Instruction| match line {
        Instruction::Call(call) => fails_at_any_time(program, call),
        _ => false,
    };
    let mut handlers = program.kinds.iter().flat_map(|kind| &kind.handlers);
    handlers.find_map(|handler| {
        let code = &program.codes[handler.code];
        Some((code, code.lines.iter().position(can_wait)?))
    })
}

/// Whether a fault can prevent the reply.
pub(crate) fn can_lose_reply(program: &Program, call: &Call) -> bool {
    let adversary = &program.adversary;
    let is_lossy = adversary.losses.iter().any(|rule| {
        rule.service == call.service
            && rule.operation.is_none_or(|one| one == call.operation)
            && rule.what != LossKind::Nothing
            && rule.budget != Some(0)
    });
    let waits = program.callee(call).waits;
    let may_be_gone = |server| {
        let server = Machine::Server(call.service, server);
        adversary.can_be_down(server) || waits && adversary.can_restart(server)
    };
    is_lossy
        || (0..program.services[call.service].servers).any(may_be_gone)
        || program.can_be_cut_off(call.service)
}
