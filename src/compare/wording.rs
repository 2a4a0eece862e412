//! Words a [`Difference`] as a clause, from the narration of its steps.

use fencepost_semantics::interpreter::timed::{Site, TimeEvent};
use fencepost_semantics::interpreter::{Event, Observation, Response};
use fencepost_trace::requests::{self, Progress, Request, hindrance};
use fencepost_trace::time::instant;
use fencepost_trace::{Trace, describe_event};

use super::actor::{Actor, thread_name};
use super::facts::{self, Fact, Topic};
use super::replay::{Difference, Kind};

pub(super) fn clause(original: &Trace, replay: &Trace, difference: &Difference) -> String {
    let at = difference.original;
    let time = |position: usize| instant(replay.program(), replay.time_before(position + 1));
    let end = instant(replay.program(), replay.last_tick());
    let before = narration(original, at);
    match difference.kind {
        Kind::Changed(position) | Kind::Added(position) => {
            let (time, after) = (time(position), narration(replay, position));
            let expected = facts::of_step(original, at);
            refusal(replay, position, &expected, &time).unwrap_or_else(|| match difference.kind {
                Kind::Changed(_) => format!("\"{before}\" becomes \"{after}\" at {time}"),
                _ => format!("there is a new step at {time}: \"{after}\""),
            })
        }
        Kind::Omitted(position, ref fact) => {
            let (client, time) = (fact.client.as_deref().unwrap_or_default(), time(position));
            match fact.topic {
                Topic::LeaseEnd => lasting_lease(replay, position + 1, client),
                Topic::HoldEnd if is_holder(replay, position + 1, client) => {
                    Some(format!("{client} still acts as holder at {time}"))
                }
                _ => None,
            }
            .unwrap_or_else(|| format!("\"{before}\" does not happen at {time}"))
        }
        Kind::Impossible => {
            let why = obstacle(original, at, replay);
            format!("\"{before}\" cannot happen at {end}: {why}")
        }
        Kind::Exhausted => {
            format!("no outcome differs up to {end}, where the replay reaches its limit")
        }
    }
}

/// The summary of a step, without the passing of time if more happens, and with the value that it reads.
fn narration(trace: &Trace, position: usize) -> String {
    let (step, summary) = (&trace.steps[position], describe_event(trace, position));
    let read = step.seen.iter().find_map(|it| match it {
        Observation::Read(_, data) => Some(trace.show(trace.value_before(position, *data))),
        _ => None,
    });
    match (summary.split_once("; "), read) {
        (Some((_, rest)), _) if step.event.duration() > 0 => rest.to_owned(),
        (_, Some(value)) if !summary.contains(&value) => {
            summary.replacen(" reads", &format!(" reads {value}"), 1)
        }
        _ => summary,
    }
}

/// "A's write at tick 12 is refused: token 1 < bar 2", if the step has a new refusal at every server that it asks.
fn refusal(trace: &Trace, position: usize, expected: &[Fact], time: &str) -> Option<String> {
    let is_refused = |it: &Request| it.progress == Progress::Executed(Response::No);
    let requests = requests::of_step(trace, position);
    let first = requests.iter().find(|it| is_refused(it))?;
    let same = Vec::from_iter(requests.iter().filter(|it| it.operation == first.operation));
    let topic = Topic::Call(first.operation.clone(), first.server.clone());
    let was_refused = expected
        .iter()
        .any(|it| it.topic == topic && it.is_setback());
    if was_refused || !same.iter().all(|it| is_refused(it)) {
        return None;
    }
    let client = &trace.program().clients[usize::from(first.client)].name;
    let is_one_of_several =
        same.len() == 1 && first.server.ends_with(|it: char| it.is_ascii_digit());
    let server = is_one_of_several.then(|| format!(" by {}", first.server));
    let reason = first.reason.as_ref().map(|it| format!(" ({it})"));
    Some(format!(
        "{client}'s `{}` at {time} is refused{}{}",
        first.operation,
        server.unwrap_or_default(),
        reason.unwrap_or_default()
    ))
}

fn client_named(trace: &Trace, name: &str) -> Option<u8> {
    let mut clients = (0..).zip(&trace.program().clients);
    clients.find(|it| it.1.name == name).map(|it| it.0)
}

fn is_holder(trace: &Trace, position: usize, name: &str) -> bool {
    let believes = &trace.before(position).believes;
    client_named(trace, name).is_some_and(|it| believes[usize::from(it)].contains(&true))
}

/// "A's lease has not ended at tick 10", if a server records it before this position.
fn lasting_lease(trace: &Trace, position: usize, name: &str) -> Option<String> {
    let client = client_named(trace, name)?;
    let mut holders = trace.before(position).holders.iter().flatten();
    let time = instant(trace.program(), trace.time_before(position));
    holders
        .any(|it| *it == Some(client))
        .then(|| format!("{name}'s lease has not ended at {time}"))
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
    let of_thread = |thread| {
        let name = thread_name(original.program(), thread);
        let mut threads = (0..).take(program.threads.len());
        match threads.find(|it| thread_name(program, *it) == name) {
            Some(thread) => hindrance(replay, end, thread),
            None => Some("there is no such thread".to_owned()),
        }
    };
    let reason = match (&step.event, step.event.as_time()) {
        (_, Some(TimeEvent::Expiry(timer))) => match state.timers[timer].site {
            Site::Lease(_) => "the lease does not expire then",
            _ => "the timer does not end then",
        },
        _ if step.event.duration() > 0 => "the model lets no time pass",
        (Event::Act { thread, .. }, _) => {
            return of_thread(*thread).unwrap_or("another step must come first".to_owned());
        }
        (Event::Deliver { .. } | Event::Arrive { .. } | Event::Handle { .. }, _) => {
            "no such message can arrive then"
        }
        (Event::Proceed { .. }, _) => "no such call can go on then",
        (Event::Serve { .. }, _) => "no such rule is enabled then",
        (Event::Resume(_) | Event::Recover { .. } | Event::Heal, _) => "no such fault can end then",
        (Event::Begin { .. }, _) => "the configuration has no such choice",
        _ => "the configuration allows no such fault then",
    };
    reason.to_owned()
}
