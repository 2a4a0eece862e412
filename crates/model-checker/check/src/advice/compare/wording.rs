//! Says in English where a replay first differs from the counterexample, as in "A's write at tick 12 is refused".
//!
//! The *replay* follows the steps of the original counterexample (the *schedule*) in another configuration, for example with a fix. A
//! step's *narration* is its text in the timeline. Its *facts* are the parts of its outcome that both configurations can express. The
//! `expected` facts belong to the original step, and the `actual` facts to the replay.
//!
//! The text is part of a sentence. It names a newly rejected request if there is such a request. Otherwise it quotes the steps that
//! differ, or says why the original step cannot happen.

use fencepost_language::program::{ClientId, LockId};
use fencepost_schedule::without_outcome;
use fencepost_semantics::interpreter::timed::Site;
use fencepost_semantics::interpreter::{Event, Response, TimeEvent, runs_action, runs_rule};
use fencepost_trace::Trace;
use fencepost_trace::requests::{self, Request, Stage, has_quorum, hindrance};
use fencepost_trace::time::instant;

use super::actor::{Actor, thread_name};
use super::difference::{Difference, Kind};
use super::facts::{self, Fact, FactOutcome, Topic};
use super::narration::narration;

pub(super) fn clause(original: &Trace, replay: &Trace, difference: &Difference) -> String {
    let at = difference.original;
    let (before, expected) = (narration(original, at), facts::of_step(original, at));
    let length = difference
        .kind
        .position()
        .map_or(replay.steps.len(), |it| it + 1);
    let time = instant(replay.program(), replay.time_before(length));
    match &difference.kind {
        Kind::Changed(position) => {
            let (after, actual) = (
                narration(replay, *position),
                facts::of_step(replay, *position),
            );
            match refusal(replay, *position, &expected, &time) {
                Some(refusal) => refusal,
                None if after == before => implied(&expected, &actual, &before, &time),
                None if actual.is_empty()
                    && replay.steps[*position].thread().is_some()
                    && !expected.is_empty() =>
                {
                    format!("\"{before}\" does not happen at {time}: the step leaves it out")
                }
                None => format!("\"{before}\" becomes \"{after}\" at {time}"),
            }
        }
        Kind::Added(position) => match (
            refusal(replay, *position, &[], &time),
            narration(replay, *position),
        ) {
            (Some(refusal), _) => refusal,
            (_, step) if replay.steps[*position].event.duration() > 0 => {
                format!("{} at {time}", step.replace("; ", " and "))
            }
            (_, step) if step.contains([':', ';']) => {
                format!("there is a new step at {time}: \"{step}\"")
            }
            (_, step) => format!("{step} at {time}"),
        },
        Kind::Omitted(_, fact) => lasting(replay, length, fact).map_or_else(
            || format!("\"{before}\" does not happen at {time}"),
            |it| format!("{it} at {time}"),
        ),
        Kind::Impossible => {
            let step = &original.steps[at];
            let name = without_outcome(&step.event, &before);
            // A fault or a client's step that would end a lease has an obstacle of its own.
            let is_expiry =
                runs_rule(original.program(), &step.event) || step.event.as_time().is_some();
            match expected
                .iter()
                .find_map(|it| lasting(replay, length, it).filter(|_| is_expiry))
            {
                Some(lasting) if step.event.as_time().is_some() => {
                    format!("{lasting} at {time}, where the replay stops")
                }
                Some(lasting) => format!("\"{name}\" cannot happen at {time}: {lasting}"),
                None => format!(
                    "\"{name}\" cannot happen at {time}: {}",
                    obstacle(original, at, replay)
                ),
            }
        }
        Kind::Reordered => format!(
            "\"{before}\" cannot happen at {time}: further steps take time, which changes the \
             order of the events"
        ),
        Kind::Exhausted => {
            format!("no outcome differs up to {time}, where the replay reaches its limit")
        }
    }
}

/// Describes the difference between two steps with the same narration. Such steps can differ because the narration of acquiring a lock
/// implies `hold`, and the narration of releasing it implies `drop`.
fn implied(expected: &[Fact], actual: &[Fact], step: &str, time: &str) -> String {
    // Each fact is paired with `true` if it happens only in the replay, and with `false` if it happens only in the original.
    let new = facts::missing(actual, expected)
        .into_iter()
        .map(|it| (it, true));
    let lacking = facts::missing(expected, actual)
        .into_iter()
        .map(|it| (it, false));
    let change = new.chain(lacking).find_map(|(fact, happens)| {
        if fact.outcome == FactOutcome::Blocked {
            let verb = if happens {
                "blocks"
            } else {
                "no longer blocks"
            };
            return Some(format!("a call {verb}"));
        }
        let verb = match (fact.topic, happens) {
            (Topic::Hold, true) => "also begins to believe",
            (Topic::Hold, false) => "does not begin to believe",
            (Topic::HoldEnd, true) => "also stops believing",
            (Topic::HoldEnd, false) => "does not stop believing",
            _ => return None,
        };
        Some(format!("{} {verb} that it holds the lock", fact.client?))
    });
    let change = change.unwrap_or("the outcome differs".to_owned());
    format!("{change} in \"{step}\" at {time}")
}

/// "A's write at tick 12 is refused: its token is 1, and the store has seen 2", if the step has a new refusal at every server that it asks.
fn refusal(trace: &Trace, position: usize, expected: &[Fact], time: &str) -> Option<String> {
    let is_refused = |it: &Request| it.stage == Stage::Executed(Response::No);
    let (program, requests) = (trace.program(), requests::of_step(trace, position));
    let first = requests.iter().find(|it| is_refused(it))?;
    let operation = &first.operation;
    let same = Vec::from_iter(requests.iter().filter(|it| it.operation == *operation));
    let topic = Topic::Call(operation.clone(), first.server.clone());
    let was_refused = expected
        .iter()
        .any(|it| it.topic == topic && it.is_refusal());
    if was_refused || !same.iter().all(|it| is_refused(it)) {
        return None;
    }
    let is_write = |all: &[Fact]| all.iter().any(|it| it.topic == Topic::Write);
    let what = match operation.as_str() {
        "read" | "write" => operation.clone(),
        _ if is_write(expected) && is_write(&facts::of_step(trace, position)) => {
            format!("write (`{operation}`)")
        }
        _ => format!("`{operation}`"),
    };
    let server = (same.len() == 1 && first.is_replicated).then(|| format!(" by {}", first.server));
    let reason = first.reason.as_ref().map(|it| format!(": {it}"));
    Some(format!(
        "{}'s {what} at {time} is rejected{}{}",
        program.clients[first.client].name,
        server.unwrap_or_default(),
        reason.unwrap_or_else(|| other_holder(trace, position, first.client))
    ))
}

/// Returns " while B holds the lock" if the model has one lock and another client holds it, and otherwise an empty string.
fn other_holder(trace: &Trace, position: usize, client: ClientId) -> String {
    let program = trace.program();
    let holds = |it| program.locks.len() == 1 && has_quorum(trace, position, it, LockId(0));
    let mut clients = program.clients.iter_enumerated();
    let holder = clients.find(|it| it.0 != client && holds(it.0));
    holder.map_or_else(String::new, |it| {
        format!(" while {} holds the lock", it.1.name)
    })
}

/// Returns a text such as "A's lease has not ended", if the schedule has this `ending` but the lease, or the client's belief that it
/// holds the lock, still exists before this position of the replay.
fn lasting(trace: &Trace, position: usize, ending: &Fact) -> Option<String> {
    let (name, now) = (ending.client.as_ref()?, trace.before(position));
    let client = client_named(trace, name)?;
    match ending.topic {
        Topic::LeaseEnd if now.holders.iter().flatten().any(|it| *it == Some(client)) => {
            Some(match trace.program().locks.len() {
                1 => format!("{name}'s lease has not ended"),
                _ => format!("a lease of {name} has not ended"),
            })
        }
        Topic::HoldEnd if now.believes[usize::from(client)].contains(&true) => {
            Some(format!("{name} still believes that it holds the lock"))
        }
        _ => None,
    }
}

fn client_named(trace: &Trace, name: &str) -> Option<ClientId> {
    let mut clients = trace.program().clients.iter_enumerated();
    clients.find(|it| it.1.name == name).map(|it| it.0)
}

/// Why the step at this position of the schedule cannot follow the replay.
fn obstacle(original: &Trace, at: usize, replay: &Trace) -> String {
    let (step, program, end) = (&original.steps[at], replay.program(), replay.steps.len());
    let state = &original.before(at).node.state;
    let actor = Actor::of(original.program(), state, &step.event);
    if let Some(client) = &actor.client
        && client_named(replay, client).is_none()
    {
        return format!("there is no client {client}");
    }
    let of_thread = |thread, is_call: bool| {
        let name = thread_name(original.program(), thread);
        let mut threads = program.threads.keys();
        match threads.find(|it| thread_name(program, *it) == name) {
            Some(thread)
                if is_call && replay.before(end).node.state.threads[thread].call.is_some() =>
            {
                let holder = other_holder(replay, end, program.client_of(thread));
                Some(format!("the call is still blocked{holder}"))
            }
            Some(_) if is_call => Some("there is no such call".to_owned()),
            Some(thread) => hindrance(replay, end, thread),
            None => Some("there is no such thread".to_owned()),
        }
    };
    let reason = match step.event {
        Event::Time(TimeEvent::Expiry(timer)) => match state.timers[timer].site {
            Site::Lease(_) => "the lease does not expire then",
            _ => "the timer does not end then",
        },
        Event::Tick | Event::Time(_) => "the model does not let time pass",
        Event::Act { thread, .. } | Event::Proceed { thread, .. } => {
            let is_call = matches!(step.event, Event::Proceed { .. });
            return of_thread(thread, is_call)
                .unwrap_or("the thread cannot take a step then".to_owned());
        }
        Event::Deliver { .. } | Event::Arrive { .. } | Event::Handle { .. } => {
            "no such message can arrive then"
        }
        Event::Serve { .. } if runs_action(original.program(), &step.event) => {
            "the action is not enabled then"
        }
        Event::Serve { .. } => "no such rule is enabled then",
        Event::Resume(_) | Event::Recover { .. } | Event::Heal => "no such fault can end then",
        Event::Begin { .. } => "the configuration has no such choice",
        _ => "the configuration allows no such fault then",
    };
    reason.to_owned()
}
