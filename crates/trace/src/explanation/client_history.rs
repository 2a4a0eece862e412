//! Summarises in one sentence what a client did under one grant, and how its lease ended.

use std::collections::BTreeSet;

use fencepost_language::program::{ClientId, PauseTarget, ServerId, ServiceId, ThreadId};
use fencepost_semantics::interpreter::{ClearedBy, Event, Observation, Response};

use crate::describe::clients_of;
use crate::phrase::{self, interval, listed};
use crate::step_summary::{AcquireFailure, StepSummary, acquire_failure};
use crate::{Grant, LeaseEnd, LeaseInterval, Trace, clocks, crash, messages, partition};

/// The client's history before step `until`: "A acquired the lock at tick 0 (token 1, lease [0,
/// 10)) and read '' at tick 1; its lease expired at tick 10."
pub(super) fn story(trace: &Trace, client: ClientId, until: usize) -> String {
    history(trace, client, trace.grant_of(client, until), until)
}

/// The history of the thread that acts in step `until`, or that sent the message delivered there.
pub(super) fn story_behind(trace: &Trace, thread: ThreadId, until: usize) -> String {
    let grant = trace.grant_behind(thread, until);
    history(trace, trace.client_of(thread), grant, until)
}

/// Like [`story_behind`], but includes step `last`, which may have ended the grant.
pub(super) fn story_with(trace: &Trace, thread: ThreadId, last: usize) -> String {
    let grant = trace.grant_behind(thread, last);
    history(trace, trace.client_of(thread), grant, last + 1)
}

fn history(trace: &Trace, client: ClientId, grant: Option<&Grant>, until: usize) -> String {
    let begin = grant.map_or_else(
        || begin_without_grant(trace, client, until),
        |grant| grant.step,
    );
    let mut parts = Vec::new();
    parts.extend(grant.map(|grant| {
        format!(
            "acquired {}{} {}",
            phrase::lock(trace.program(), grant.lock),
            again(trace, grant, grant.step),
            terms(trace, grant)
        )
    }));
    if grant.is_none() {
        parts.extend(without_grant(trace, client, begin));
    }
    let first = if grant.is_some() || !parts.is_empty() {
        begin + 1
    } else {
        begin
    };
    for position in first..until {
        parts.extend(clause(trace, client, position, until));
    }
    if parts.is_empty() {
        parts.push("had done nothing before".to_string());
    }
    let name = phrase::name(trace.program(), client);
    let fate = grant.and_then(|grant| fate(trace, grant));
    let fate = fate.map_or(String::new(), |fate| format!("; {fate}"));
    format!("{name} {}{fate}.", listed(&parts))
}

/// Where a history without a grant starts: at the latest denial, release or crash, or else the
/// first step.
fn begin_without_grant(trace: &Trace, client: ClientId, until: usize) -> usize {
    let marks = |position: &usize| without_grant(trace, client, *position).is_some();
    let first =
        (0..until).find(|position| trace.steps[*position].is_step_of(trace.program(), client));
    (0..until).rev().find(marks).or(first).unwrap_or(until)
}

/// How the client lost or failed to get its grant in this step.
fn without_grant(trace: &Trace, client: ClientId, position: usize) -> Option<String> {
    let step = trace.steps.get(position)?;
    if let Some(crashed) = crashed(trace, client, position) {
        return Some(crashed);
    }
    if !step.is_step_of(trace.program(), client) {
        return None;
    }
    let tick = step.tick;
    let gave_back = |seen: &Observation| {
        matches!(seen, Observation::Cleared { client: whose, by: ClearedBy::Client(by), .. }
            if *whose == client && *by == client)
    };
    let dropped =
        |seen: &Observation| matches!(seen, Observation::Dropped(who, _) if *who == client);
    let asked = |seen: &Observation| match seen {
        Observation::Wanted(who, lock) if *who == client => Some(*lock),
        _ => None,
    };
    let began = step.began.iter().any(|grant| grant.client == client);
    if step.seen.iter().any(gave_back) && step.seen.iter().find_map(asked).is_none() {
        Some(format!("released the lock at tick {tick}"))
    } else if step.seen.iter().any(dropped) {
        Some(format!("stopped acting as holder at tick {tick}"))
    } else if !began && let Some(lock) = step.seen.iter().find_map(asked) {
        let own = trace.program().clients[usize::from(client)].threads.start;
        let thread = step.thread().unwrap_or(own);
        Some(match acquire_failure(trace.program(), step, thread, lock) {
            Some(AcquireFailure::Refusal) => format!("was denied the lock at tick {tick}"),
            Some(AcquireFailure::Nothing) => {
                format!("had no answer when it asked for the lock at tick {tick}")
            }
            None => format!("wanted the lock at tick {tick}"),
        })
    } else {
        None
    }
}

/// "at tick 0 (token 1, lease [0, 10))", with the servers if not all of them granted.
pub(super) fn terms(trace: &Trace, grant: &Grant) -> String {
    let leases = trace.leases_of(grant);
    let end = leases.first().and_then(|lease| lease.at_first);
    let lease = interval(grant.tick, end);
    let servers = promised_by(trace, grant);
    let all = phrase::servers_of(trace.program(), grant.lock);
    let on = if servers.len() == usize::from(all) {
        String::new()
    } else {
        format!(
            " on {}",
            phrase::servers(trace.program(), grant.lock, &servers)
        )
    };
    let token = grant
        .token
        .map_or(String::new(), |token| format!("token {token}, "));
    format!("at tick {} ({token}lease {lease}{on})", grant.tick)
}

/// The servers of a grant, including those that granted later in the same tick.
fn promised_by(trace: &Trace, grant: &Grant) -> Vec<ServerId> {
    let is_of_it = |lease: &&LeaseInterval| {
        (lease.lock, lease.client) == (grant.lock, grant.client) && lease.covers(grant.tick)
    };
    let leases = trace.leases.iter().filter(is_of_it);
    let own = grant.servers.iter().map(|(server, _)| *server);
    let all: BTreeSet<ServerId> = own.chain(leases.map(|lease| lease.server)).collect();
    all.into_iter().collect()
}

/// " again", if the client had been granted this lock before the step at this position.
pub(super) fn again(trace: &Trace, grant: &Grant, position: usize) -> &'static str {
    let is_earlier = |earlier: &Grant| {
        (earlier.lock, earlier.client) == (grant.lock, grant.client) && earlier.step < position
    };
    match trace.grants().any(is_earlier) {
        true => " again",
        false => "",
    }
}

/// "restarted at tick 3", if the client's node did in this step.
fn crashed(trace: &Trace, client: ClientId, position: usize) -> Option<String> {
    let step = &trace.steps[position];
    let (machine, _) = crash::of(&step.event)?;
    let is_its = crash::clients_of(trace.program(), machine).contains(&client);
    let does = match step.event {
        Event::Crash(_) => "crashed",
        Event::Restart { .. } => "restarted",
        _ => "came back",
    };
    is_its.then(|| format!("{does} at tick {}", step.tick))
}

/// The clause for one step, if it involves the client.
fn clause(trace: &Trace, client: ClientId, position: usize, until: usize) -> Option<String> {
    let program = trace.program();
    let step = &trace.steps[position];
    if let Some(crashed) = crashed(trace, client, position) {
        return Some(crashed);
    }
    if let Some(parted) = partition::part(program, step, client) {
        return Some(parted);
    }
    match &step.event {
        Event::Pause(of) if clients_of(program, *of).contains(&client) => {
            Some(paused(trace, *of, position, until))
        }
        Event::Act { thread, .. } if trace.client_of(*thread) == client => {
            did(trace, *thread, position, until)
        }
        Event::Deliver {
            letter: message_id, ..
        } if trace.client_of(*message_id) == client => {
            let text = arrived(trace, position)?;
            Some(match trace.is_duplicate(position, *message_id) {
                true => text.replacen(" at tick", " once more at tick", 1),
                false => text,
            })
        }
        Event::Proceed { thread, .. } if trace.client_of(*thread) == client => {
            proceeded(trace, *thread, position)
        }
        Event::Jump { .. } if step.client(program) == Some(client) => {
            let name = phrase::name(program, client);
            let what = clocks::describe(program, &step.seen);
            let what = what.replacen(&format!("{name}'s clock jumps"), "had its clock jump", 1);
            Some(format!("{what} at tick {}", step.tick))
        }
        _ => None,
    }
}

/// The clause for a delivery.
fn arrived(trace: &Trace, position: usize) -> Option<String> {
    let step = &trace.steps[position];
    let tick = step.tick;
    let value = |data: u8| trace.show(&step.after.values[usize::from(data)]);
    let sent = || {
        let mut requests = messages::of(trace).into_iter();
        let sent = requests.find(|message| !message.is_reply && message.ended == position);
        sent.map_or(String::new(), |message| {
            format!(" (sent at {})", trace.steps[message.sent].tick)
        })
    };
    step.seen.iter().find_map(|seen| match seen {
        Observation::Read(_, data) => {
            Some(format!("read {} at tick {tick}{}", value(*data), sent()))
        }
        Observation::Wrote { data, .. } => {
            Some(format!("wrote {} at tick {tick}{}", value(*data), sent()))
        }
        Observation::WriteRefused(..) => {
            Some(format!("was refused a write at tick {tick}{}", sent()))
        }
        Observation::Lost { answer: false, .. } => {
            Some(format!("had a message lost at tick {tick}"))
        }
        Observation::Lost { answer: true, .. } => {
            Some(format!("had an answer to it lost at tick {tick}"))
        }
        _ => None,
    })
}

/// Whether a message sent in this step is described at its delivery instead.
fn is_described_later(trace: &Trace, position: usize, service: ServiceId, until: usize) -> bool {
    let touches_value = |seen: &Observation| {
        matches!(
            seen,
            Observation::Read(..) | Observation::Wrote { .. } | Observation::WriteRefused(..)
        )
    };
    let mut messages = messages::of(trace).into_iter();
    messages.any(|message| {
        !message.is_reply
            && (message.sent, message.service) == (position, service)
            && message.ended < until
            && trace.steps[message.ended].seen.iter().any(touches_value)
    })
}

/// The clause for a blocked call that resumes.
fn proceeded(trace: &Trace, thread: ThreadId, position: usize) -> Option<String> {
    let step = &trace.steps[position];
    let tick = step.tick;
    let wrote = |seen: &Observation| matches!(seen, Observation::Wrote { .. });
    if step.seen.iter().any(wrote) {
        return Some(format!("had its write take effect at tick {tick}"));
    }
    step.seen.iter().find_map(|seen| match seen {
        Observation::Called {
            thread: whose,
            service,
            operation,
            answer,
            ..
        } if *whose == thread => {
            let it = &trace.program().services[usize::from(*service)];
            let name = phrase::plain(&it.operations[usize::from(*operation)].name);
            match answer {
                Response::Yes => Some(format!("had {name} answered at tick {tick}")),
                Response::No => Some(format!("was refused {name} at tick {tick}")),
                Response::Silence => Some(format!("had no answer to {name} at tick {tick}")),
                Response::Later => None,
            }
        }
        _ => None,
    })
}

/// The clause for a thread's own step.
fn did(trace: &Trace, thread: ThreadId, position: usize, until: usize) -> Option<String> {
    let program = trace.program();
    let step = &trace.steps[position];
    let tick = step.tick;
    let value = |data: u8| trace.show(&step.after.values[usize::from(data)]);
    let operation = |service: u8, operation: u8| {
        let it = &program.services[usize::from(service)];
        phrase::plain(&it.operations[usize::from(operation)].name)
    };
    Some(match StepSummary::of(trace, position, thread) {
        StepSummary::Read {
            data,
            accepted: true,
        } => format!("read {} at tick {tick}", value(data)),
        StepSummary::Read { .. } => format!("was refused a read at tick {tick}"),
        StepSummary::Write {
            data,
            accepted: true,
        } => format!("wrote {} at tick {tick}", value(data)),
        StepSummary::Write { .. } => format!("was refused a write at tick {tick}"),
        StepSummary::Renewed { .. } => format!("renewed its lease at tick {tick}"),
        StepSummary::Checked {
            service,
            operation,
            yes,
        } if trace.program().asks_for_the_holder(service, operation) => {
            let learned = if yes { "held" } else { "had lost" };
            format!("learned at tick {tick} that it {learned} the lock")
        }
        StepSummary::Checked {
            service,
            operation: number,
            yes,
        } => {
            let answer = if yes { "yes" } else { "no" };
            format!(
                "asked at tick {tick} ({}: {answer})",
                operation(service, number)
            )
        }
        StepSummary::LookedAtTimer { runs: true } => {
            format!("saw on its clock at tick {tick} that it was in time")
        }
        StepSummary::LookedAtTimer { runs: false } => {
            format!("saw on its clock at tick {tick} that it was too late")
        }
        StepSummary::Promised { lock, servers } => format!(
            "was promised {} by {} of {} servers at tick {tick}",
            phrase::lock(program, lock),
            servers.len(),
            phrase::servers_of(program, lock)
        ),
        StepSummary::Released { .. } => format!("released at tick {tick}"),
        StepSummary::Called {
            service,
            operation: number,
            answer,
            ..
        } => {
            let name = operation(service, number);
            match (name.as_str(), answer) {
                ("seal", Response::Yes) => format!("raised the bar at tick {tick}"),
                ("seal", _) => format!("could not raise the bar at tick {tick}"),
                (_, Response::Yes | Response::Later) => format!("called {name} at tick {tick}"),
                (_, Response::No) => format!("was refused {name} at tick {tick}"),
                (_, Response::Silence) => format!("had no answer to {name} at tick {tick}"),
            }
        }
        StepSummary::Sent { service, .. }
            if is_described_later(trace, position, service, until) =>
        {
            return None;
        }
        StepSummary::Sent {
            service,
            operation: number,
            ..
        } => format!("sent {} at tick {tick}", operation(service, number)),
        StepSummary::Effect { effect } => {
            let effect = phrase::plain(&program.effects[usize::from(effect)]);
            format!("did {effect} at tick {tick}")
        }
        StepSummary::Served { .. } => format!("served what it had read at tick {tick}"),
        StepSummary::Acquired { .. }
        | StepSummary::Denied { .. }
        | StepSummary::Unanswered(_)
        | StepSummary::Waits { .. }
        | StepSummary::Held(_)
        | StepSummary::Dropped(_)
        | StepSummary::Wants(_)
        | StepSummary::Continued => return None,
    })
}

fn paused(trace: &Trace, of: PauseTarget, position: usize, until: usize) -> String {
    let from = trace.steps[position].tick;
    let resumes = |seen: &Observation| *seen == Observation::Resumed(of);
    let was = match phrase::part_of(trace.program(), of) {
        Some(thread) => format!("had its {thread} paused"),
        None => "was paused".to_string(),
    };
    let resumed = trace.steps[position..until]
        .iter()
        .find(|step| step.seen.iter().any(resumes));
    match resumed {
        Some(step) => format!("{was} from tick {from} to tick {}", step.seen_at()),
        None => format!("{was} at tick {from}"),
    }
}

/// How a grant's leases ended, if they all ended the same way.
fn fate(trace: &Trace, grant: &Grant) -> Option<String> {
    let leases = trace.leases_of(grant);
    let last = *leases.iter().max_by_key(|lease| lease.end.is_none())?;
    let alike = |lease: &&LeaseInterval| lease.ended == last.ended && lease.end == last.end;
    if !leases.iter().all(alike) {
        return None;
    }
    ended(trace, last)
}

/// "its lease expired at tick 10".
fn ended(trace: &Trace, lease: &LeaseInterval) -> Option<String> {
    let over = lease.end.filter(|end| *end <= trace.last_tick());
    match (lease.ended, over) {
        (Some(LeaseEnd::Expired), Some(end)) => Some(format!("its lease expired at tick {end}")),
        (
            Some(
                end @ (LeaseEnd::FreedFor(..)
                | LeaseEnd::FreedLate(_)
                | LeaseEnd::GrantedOver(..)
                | LeaseEnd::TooEarly(_)),
            ),
            _,
        ) => Some(broken(trace, end, "its")),
        (None, Some(end)) => Some(format!(
            "its lease was over at tick {end}, but the lock service did not end it"
        )),
        (Some(LeaseEnd::Revoked), Some(end)) => {
            Some(format!("the service revoked its lease at tick {end}"))
        }
        (Some(LeaseEnd::Forgotten(tick)), _) => {
            Some(format!("the service forgot its lease at tick {tick}"))
        }
        (Some(_), _) | (None, None) => None,
    }
}

/// Describes how the service ended a lease. `whose` is a possessive.
pub(super) fn broken(trace: &Trace, end: LeaseEnd, whose: &str) -> String {
    match end {
        LeaseEnd::FreedFor(client, tick) => format!(
            "the lock service freed {whose} lease at tick {tick} because {} asked for a release",
            phrase::name(trace.program(), client)
        ),
        LeaseEnd::FreedLate(tick) => format!(
            "the lock service freed {whose} lease at tick {tick} because of an earlier call that was late"
        ),
        LeaseEnd::GrantedOver(client, tick) => format!(
            "the lock service granted to {} at tick {tick} although {whose} lease was live",
            phrase::name(trace.program(), client)
        ),
        LeaseEnd::Expired => format!("{whose} lease expired"),
        LeaseEnd::TooEarly(tick) => {
            format!("by the clock of the lock service {whose} lease was over at tick {tick}")
        }
        LeaseEnd::Released => format!("{whose} lease was released"),
        LeaseEnd::Revoked => format!("the service revoked {whose} lease"),
        LeaseEnd::Forgotten(tick) => format!("the service forgot {whose} lease at tick {tick}"),
    }
}
