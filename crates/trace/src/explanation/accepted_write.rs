//! Explains why a write was accepted: which guard it passed, or that it had none.

use fencepost_language::program::{DataId, Instruction, ServiceId, ThreadId};
use fencepost_semantics::interpreter::{Observation, Response};

use crate::refusal::{Passed, passed};
use crate::{Trace, phrase};

/// The reason as a clause to follow "because".
pub(super) fn why(trace: &Trace, position: usize, thread: ThreadId, data: DataId) -> String {
    let service = trace.program().data[usize::from(data)].service;
    match passed(trace, position, service) {
        Some(Passed::Order {
            name,
            value,
            bar,
            bar_value,
            strictly,
        }) => by_order(
            trace, position, thread, data, &name, value, &bar, bar_value, strictly,
        ),
        Some(Passed::SameVersion) => "the value had not changed since it was read".to_string(),
        Some(Passed::Holder) => {
            let name = phrase::name(trace.program(), trace.client_of(thread));
            format!("{name} held the lock at that instant")
        }
        Some(Passed::Other) => found_nothing(trace, service),
        None => vouched(trace, position, thread).unwrap_or_else(|| {
            match can_refuse(trace, service, position) {
                true => found_nothing(trace, service),
                false => accepts_everything(trace, service, position),
            }
        }),
    }
}

fn found_nothing(trace: &Trace, service: ServiceId) -> String {
    let name = phrase::service(trace.program(), service);
    format!("the {name} found nothing wrong with it")
}

/// Whether an operation called in this step contains a `refuse`.
fn can_refuse(trace: &Trace, service: ServiceId, position: usize) -> bool {
    let program = trace.program();
    let refuses = |operation: u8| {
        let operation = &program.services[usize::from(service)].operations[usize::from(operation)];
        let mut lines = program.codes[usize::from(operation.code)].lines.iter();
        lines.any(|line| matches!(line, Instruction::Refuse))
    };
    trace.steps[position].seen.iter().any(|seen| match seen {
        Observation::Called {
            service: of,
            operation,
            ..
        } => *of == service && refuses(*operation),
        _ => false,
    })
}

fn accepts_everything(trace: &Trace, service: ServiceId, position: usize) -> String {
    let name = phrase::service(trace.program(), service);
    // The library's store receives the token even when it does not check it.
    let takes_token = trace.steps[position].seen.iter().any(|seen| {
        matches!(seen, Observation::Called { service: of, args, .. } if *of == service && !args.is_empty())
    });
    match name.as_str() {
        "resource" if takes_token => {
            "with fencing off the resource accepts every write".to_string()
        }
        "resource" => "the resource accepts every write".to_string(),
        _ => format!("{name} accepts every write"),
    }
}

#[allow(
    clippy::too_many_arguments,
    reason = "what a comparison has on both sides"
)]
fn by_order(
    trace: &Trace,
    position: usize,
    thread: ThreadId,
    data: DataId,
    name: &str,
    value: i64,
    bar: &str,
    bar_value: i64,
    strictly: bool,
) -> String {
    let comparison = if strictly { "above" } else { "not below" };
    let passed = format!("its {name} {value} was {comparison} the {bar}");
    let applied = highest_applied(trace, position, data).filter(|applied| *applied > bar_value);
    if let Some(applied) = applied {
        return format!("{passed}, which was at {bar_value} and should have been at {applied}");
    }
    match newer_without_write(trace, position, thread, data) {
        Some((newer, higher)) if i64::from(higher) > value => format!(
            "{passed}, which was still at {bar_value}: {} ({name} {higher}) had not written yet",
            phrase::name(trace.program(), newer)
        ),
        _ => format!("{passed}, which was at {bar_value}"),
    }
}

/// The highest token under which a write was applied before this position.
fn highest_applied(trace: &Trace, position: usize, data: DataId) -> Option<i64> {
    let writes = trace.accepted_writes();
    writes
        .take_while(|(write, ..)| *write < position)
        .filter(|(.., of)| *of == data)
        .filter_map(|(write, thread, _)| {
            let grant = trace.grant_of(trace.client_of(thread), write)?;
            grant.token.map(i64::from)
        })
        .max()
}

/// The client and token of the newest grant, if it belongs to another client that has not written
/// yet.
fn newer_without_write(
    trace: &Trace,
    position: usize,
    thread: ThreadId,
    data: DataId,
) -> Option<(u8, u16)> {
    let writer = trace.client_of(thread);
    let newest = trace
        .grants()
        .take_while(|grant| grant.step < position)
        .last()
        .filter(|grant| grant.client != writer)?;
    let has_written = trace.accepted_writes().any(|(write, thread, of)| {
        of == data
            && trace.client_of(thread) == newest.client
            && (newest.step..position).contains(&write)
    });
    (!has_written).then_some((newest.client, newest.token?))
}

/// Applies if the thread's previous step was a successful `vouch` call.
fn vouched(trace: &Trace, position: usize, thread: ThreadId) -> Option<String> {
    let program = trace.program();
    let asked = trace.steps[..position]
        .iter()
        .rfind(|step| step.thread() == Some(thread))?;
    let vouches = asked.seen.iter().any(|seen| match seen {
        Observation::Called {
            service,
            operation,
            answer: Response::Yes,
            ..
        } => {
            program.services[usize::from(*service)].operations[usize::from(*operation)].name
                == "vouch"
        }
        _ => false,
    });
    vouches.then(|| format!("the lock service had vouched for it at tick {}", asked.tick))
}
