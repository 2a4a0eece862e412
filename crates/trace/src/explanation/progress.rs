//! Explains liveness counterexamples: `stuck-lock`, `work-done` and `belief-without-end`.
//! Throughout, `from` is the first step of the lasso's cycle.

use fencepost_language::program::{ClientId, LockId};
use fencepost_semantics::interpreter::{Event, Observation, Response};

use super::client_history::{story, terms};
use super::failed_release;
use crate::phrase::{self, paragraph};
use crate::queries::holders;
use crate::{Trace, crash, variables};

pub(super) fn stuck_lock(trace: &Trace) -> String {
    let Some(from) = loop_of(trace) else {
        return "This trace is finite, so it does not show a stuck lock.".to_string();
    };
    let lock = wanted(trace, from).unwrap_or(0);
    let holders = holders(trace.program(), trace.before(from), lock);
    let mut parts = Vec::new();
    if holders.is_empty() {
        parts.push(nobody(trace, lock));
    }
    for holder in &holders {
        parts.extend(holding(trace, *holder, from));
        parts.push(never_ends(trace, *holder, lock, from));
    }
    parts.push(askers(trace, lock, from));
    paragraph(parts)
}

fn loop_of(trace: &Trace) -> Option<usize> {
    trace.loop_from.filter(|from| *from < trace.steps.len())
}

/// A lock requested but never granted in the cycle, preferably one whose holder is stuck too.
fn wanted(trace: &Trace, from: usize) -> Option<LockId> {
    let program = trace.program();
    let is_stuck = |lock: &LockId| {
        let is_granted = trace
            .grants()
            .any(|grant| grant.step >= from && grant.lock == *lock);
        !is_granted
            && trace
                .client_ids()
                .any(|client| asks(trace, client, *lock, from))
    };
    let has_busy_holder = |lock: &LockId| {
        holders(program, trace.before(from), *lock)
            .iter()
            .any(|holder| acts(trace, *holder, from))
    };
    (0..)
        .take(program.locks.len())
        .filter(is_stuck)
        .min_by_key(has_busy_holder)
}

fn acts(trace: &Trace, client: ClientId, from: usize) -> bool {
    trace.steps[from..].iter().any(|step| {
        matches!(step.event, Event::Act { .. }) && step.client(trace.program()) == Some(client)
    })
}

fn wants_again(trace: &Trace, client: ClientId, lock: LockId, from: usize) -> bool {
    trace.steps[from..]
        .iter()
        .any(|step| step.seen.contains(&Observation::Wanted(client, lock)))
}

/// Whether a client requests the lock in the cycle: by `want`, `retry` or an open attempt.
fn asks(trace: &Trace, client: ClientId, lock: LockId, from: usize) -> bool {
    let program = trace.program();
    let retries = program.retries_of(lock).into_iter().any(|(thread, call)| {
        let line = (program.threads[usize::from(thread)].code, call);
        trace.steps[from..]
            .iter()
            .any(|step| step.client(program) == Some(client) && step.lines.contains(&line))
    });
    let granted = trace
        .grants()
        .filter(|grant| (grant.client, grant.lock) == (client, lock))
        .last();
    let since = trace.steps[granted.map_or(0, |grant| grant.step + 1)..]
        .iter()
        .flat_map(|step| &step.seen);
    let is_open = since.rev().find_map(|seen| match *seen {
        Observation::Wanted(who, it) if (who, it) == (client, lock) => Some(true),
        Observation::Held {
            client: who,
            lock: it,
            ..
        }
        | Observation::Dropped(who, it)
            if (who, it) == (client, lock) =>
        {
            Some(false)
        }
        Observation::Rests(who) if who == client => Some(false),
        _ => None,
    });
    wants_again(trace, client, lock, from)
        || retries
        || is_open == Some(true) && !trace.before(from).is_paused(program, client)
}

fn nobody(trace: &Trace, lock: LockId) -> String {
    match phrase::servers_of(trace.program(), lock) {
        1 => format!("No client holds {}.", phrase::lock(trace.program(), lock)),
        _ => "No client holds a majority of the lock servers.".to_string(),
    }
}

/// The holder's history, or only its acquisition if it has dropped the grant.
fn holding(trace: &Trace, holder: ClientId, from: usize) -> Option<String> {
    // Describe only the stem.
    let trace = &trace.until(from.checked_sub(1)?);
    if trace.grant_of(holder, from).is_some() {
        return Some(story(trace, holder, from));
    }
    let grant = trace
        .grants()
        .filter(|grant| grant.client == holder && grant.step < from)
        .last()?;
    let name = phrase::name(trace.program(), holder);
    Some(format!(
        "{name} acquired {} {}.",
        phrase::lock(trace.program(), grant.lock),
        terms(trace, grant)
    ))
}

fn never_ends(trace: &Trace, holder: ClientId, lock: LockId, from: usize) -> String {
    let name = phrase::name(trace.program(), holder);
    let ends = trace.steps[from..]
        .iter()
        .flat_map(|step| &step.seen)
        .any(|seen| match seen {
            Observation::Expired { client, .. } | Observation::Cleared { client, .. } => {
                *client == holder
            }
            _ => false,
        });
    if ends {
        return format!("The lease of {name} ends in the part that repeats.");
    }
    let renews = trace.steps[from..]
        .iter()
        .flat_map(|step| &step.seen)
        .any(|seen| matches!(seen, Observation::Granted { client, .. } if *client == holder));
    if renews {
        return format!("{name} renews its lease again and again, for ever.");
    }
    let lease = trace
        .leases
        .iter()
        .rfind(|lease| (lease.lock, lease.client) == (lock, holder) && lease.ended.is_none());
    let promised = lease.and_then(|lease| lease.promised);
    let why = match promised {
        Some(end) => {
            format!("The lease was to end at tick {end}, but the lock service does not end it")
        }
        None => format!("The lease does not end by itself: only a release by {name} would end it"),
    };
    let asked = failed_release::release(trace, holder, lock, from);
    let asked = asked.unwrap_or_else(|| no_release(trace, holder, from, &name));
    format!("{why}, and {asked}.")
}

fn no_release(trace: &Trace, holder: ClientId, from: usize, name: &str) -> String {
    let program = trace.program();
    let is_starved = |lock: &LockId| {
        asks(trace, holder, *lock, from)
            && !trace
                .grants()
                .any(|it| it.step >= from && (it.client, it.lock) == (holder, *lock))
    };
    if program.locks.len() > 1
        && let Some(lock) = (0..).take(program.locks.len()).find(is_starved)
    {
        return format!(
            "{name} itself asks for {} for ever",
            phrase::lock(program, lock)
        );
    }
    let now = trace.before(from);
    let mut threads = program.clients[usize::from(holder)].threads.clone();
    if acts(trace, holder, from) {
        return format!("{name} goes on without releasing it");
    }
    if now.is_paused(program, holder) {
        return format!("{name} stays paused for ever");
    }
    if crash::down(program, now).contains(&holder) {
        return format!("{name} has crashed and never comes back");
    }
    if threads.all(|thread| variables::is_stopped(now, thread)) {
        return format!("{name} has finished without releasing it");
    }
    let mut threads = program.clients[usize::from(holder)].threads.clone();
    if threads.any(|thread| variables::is_idle(program, now, thread)) {
        return format!("{name} ended its round without releasing it");
    }
    format!("{name} never gets that far")
}

/// Names the clients that retry for ever.
fn askers(trace: &Trace, lock: LockId, from: usize) -> String {
    let asks = |client: &ClientId| wants_again(trace, *client, lock, from);
    let askers: Vec<_> = trace.client_ids().filter(asks).collect();
    if askers.is_empty() {
        return waiters(trace, lock, from);
    }
    let (ask, are, they) = match askers.len() {
        1 => ("asks", "is", "it"),
        _ => ("ask", "are", "they"),
    };
    let (tick, names) = (
        trace.steps[from].tick,
        phrase::names(trace.program(), &askers),
    );
    if is_unanswered(trace, from) {
        return format!(
            "From tick {tick} on {names} {ask} again and again and nobody answers, for ever."
        );
    }
    format!(
        "From tick {tick} on {names} {ask} again and again and {are} denied each time {they} {ask}, for ever."
    )
}

/// Whether no call in the cycle gets a reply.
fn is_unanswered(trace: &Trace, from: usize) -> bool {
    let mut seen = trace.steps[from..].iter().flat_map(|step| &step.seen);
    let says = |seen: &Observation| matches!(seen, Observation::Called { answer, .. } if *answer != Response::Silence);
    !seen.any(says)
}

/// Names the clients that are blocked for ever.
fn waiters(trace: &Trace, lock: LockId, from: usize) -> String {
    let has_asked = |client: &ClientId| asks(trace, *client, lock, from);
    let waiters: Vec<_> = trace.client_ids().filter(has_asked).collect();
    if waiters.is_empty() {
        return "Nobody asks for it in the part that repeats.".to_string();
    }
    let wait = if waiters.len() == 1 { "waits" } else { "wait" };
    format!(
        "From tick {} on {} {wait} for it, for ever.",
        trace.steps[from].tick,
        phrase::names(trace.program(), &waiters)
    )
}

pub(super) fn no_work_done(trace: &Trace) -> String {
    let Some(from) = loop_of(trace) else {
        return "This trace is finite, so it does not show that no work is done.".to_string();
    };
    let wants = |client: &ClientId| {
        trace.steps[from..].iter().any(|step| {
            step.seen
                .iter()
                .any(|seen| matches!(seen, Observation::Wanted(who, _) if who == client))
        })
    };
    let who: Vec<_> = trace.client_ids().filter(wants).collect();
    let refused = trace.steps[from..]
        .iter()
        .flat_map(|step| &step.seen)
        .any(|seen| matches!(seen, Observation::WriteRefused(..)));
    let (who, want) = match who.len() {
        0 if wanted(trace, from).is_some() => {
            return paragraph([stuck_lock(trace), "No write is accepted again.".to_string()]);
        }
        0 => ("a client".to_string(), "asks for"),
        1 => (phrase::names(trace.program(), &who), "wants"),
        _ => (phrase::names(trace.program(), &who), "want"),
    };
    let first = format!(
        "From tick {} on {who} {want} the lock again and again.",
        trace.steps[from].tick
    );
    let second = if refused {
        "Every write in the part that repeats is refused, and none is ever accepted."
    } else {
        "Nothing is written in the part that repeats."
    };
    paragraph([first, second.to_string()])
}

pub(super) fn belief_without_end(trace: &Trace) -> String {
    let Some(from) = loop_of(trace) else {
        return "This trace is finite, so it does not show a belief without end.".to_string();
    };
    let program = trace.program();
    let tick = trace.steps[from].tick;
    let now = trace.before(from);
    let astray = trace.client_ids().find_map(|client| {
        let lock = (0..)
            .zip(&now.believes[usize::from(client)])
            .find(|(_, believes)| **believes);
        let lock: LockId = lock?.0;
        let promised = trace
            .leases
            .iter()
            .any(|lease| (lease.lock, lease.client) == (lock, client) && lease.covers(tick));
        (!promised && !now.is_paused(program, client)).then_some((client, lock))
    });
    let Some((client, lock)) = astray else {
        return "In the part that repeats a client acts as holder and no promise to it runs."
            .to_string();
    };
    let name = phrase::name(program, client);
    paragraph([
        story(trace, client, from),
        format!(
            "From tick {tick} on {name} acts as holder of {} for ever, and no promise to it runs.",
            phrase::lock(program, lock)
        ),
    ])
}
