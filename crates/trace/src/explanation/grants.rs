//! Explains violations by the lock service: overlapping or double grants, foreign releases and
//! token order.

use fencepost_language::program::{ClientId, LockId, ServerId};
use fencepost_semantics::interpreter::{ClearedBy, Observation};

use super::client_history::{broken, story, terms};
use crate::phrase::{self, capital, interval, paragraph};
use crate::{Grant, LeaseEnd, LeaseInterval, Trace};

pub(super) fn overlap(trace: &Trace, position: usize) -> Option<String> {
    let granted = granted_in(trace, position);
    let (earlier, later) = granted.iter().find_map(|later| {
        let earlier = trace
            .leases
            .iter()
            .take_while(|lease| lease != later)
            .find(|lease| lease.overlaps(later))?;
        Some((earlier, *later))
    })?;
    let alike: Vec<_> = granted
        .iter()
        .filter(|other| {
            let mut twins = trace.leases.iter().filter(|lease| {
                (lease.lock, lease.server) == (other.lock, other.server)
                    && (lease.client, lease.start, lease.end)
                        == (earlier.client, earlier.start, earlier.end)
            });
            (other.client, other.start, other.end) == (later.client, later.start, later.end)
                && twins.any(|twin| twin.overlaps(other))
        })
        .map(|lease| lease.server)
        .collect();
    let name = |client| phrase::name(trace.program(), client);
    let (first, second) = (name(earlier.client), name(later.client));
    let which = capital(&phrase::servers(trace.program(), later.lock, &alike));
    let promised = format!(
        "{which} promised {} to {first} for {}{} and to {second} for {}{}.",
        phrase::lock(trace.program(), later.lock),
        interval(earlier.start, earlier.end),
        token(earlier),
        interval(later.start, later.end),
        token(later)
    );
    let end = shared_end(earlier, later);
    let shared = match end {
        Some(end) if end <= later.start => {
            format!(
                "The second was granted at tick {}, inside the first.",
                later.start
            )
        }
        Some(end) => format!("Both cover {}.", interval(later.start, Some(end))),
        None => format!("Both cover every tick from {} on.", later.start),
    };
    let how = earlier
        .ended
        .map(|end| capital(&broken(trace, end, &format!("{first}'s"))) + ".");
    Some(paragraph([promised, shared].into_iter().chain(how)))
}

/// " (token 2)".
fn token(lease: &LeaseInterval) -> String {
    lease
        .token
        .map_or(String::new(), |token| format!(" (token {token})"))
}

/// The end of the two leases' intersection.
fn shared_end(one: &LeaseInterval, other: &LeaseInterval) -> Option<u64> {
    match (one.end, other.end) {
        (Some(one), Some(other)) => Some(one.min(other)),
        (one, other) => one.or(other),
    }
}

fn granted_in(trace: &Trace, position: usize) -> Vec<&LeaseInterval> {
    // The trace ends with this step, so its leases are the last ones.
    let count = trace.steps[position]
        .seen
        .iter()
        .filter(|seen| matches!(seen, Observation::Granted { .. }))
        .count();
    let granted = trace.leases.iter().filter(|lease| !lease.is_copy);
    let granted: Vec<_> = granted.collect();
    granted[granted.len().saturating_sub(count)..].to_vec()
}

/// A call released another client's lease, or a newer lease of its own client.
pub(super) fn foreign_release(trace: &Trace, position: usize) -> Option<String> {
    let step = &trace.steps[position];
    let cleared = step.seen.iter().filter_map(|seen| match seen {
        Observation::Cleared {
            lock,
            server,
            client,
            by: ClearedBy::Client(by),
            thread,
        } => Some((*lock, *server, *client, *by, *thread)),
        _ => None,
    });
    let is_foreign = |lease: &&LeaseInterval| {
        matches!(
            lease.ended,
            Some(LeaseEnd::FreedFor(..) | LeaseEnd::FreedLate(_))
        )
    };
    let mut foreign = cleared.filter_map(|(lock, server, whose, by, thread)| {
        let mut leases = trace.leases.iter();
        let lease = leases
            .rfind(|lease| (lease.lock, lease.server, lease.client) == (lock, server, whose))
            .filter(is_foreign)?;
        Some((lease, by, thread))
    });
    let (lease, by, thread) = foreign.next()?;
    let whose = lease.client;
    let name = |client| phrase::name(trace.program(), client);
    let sent = thread.map_or(position, |thread| trace.sent_at(position, thread));
    let (from, anew) = match by == whose {
        true => (format!(" from tick {}", trace.steps[sent].tick), " anew"),
        false => (String::new(), ""),
    };
    let freed = format!(
        "At tick {} {}'s call{from} freed {} although it was promised to {}{anew} for {}.",
        step.tick,
        name(by),
        phrase::lock(trace.program(), lease.lock),
        name(whose),
        interval(lease.start, lease.promised)
    );
    let others = (by != whose).then_some(by);
    let stories = others
        .into_iter()
        .chain([whose])
        .filter(|client| trace.grant_of(*client, position).is_some());
    let stories = stories.map(|client| story(trace, client, position));
    Some(paragraph(stories.chain([freed]).collect::<Vec<_>>()))
}

pub(super) fn double(trace: &Trace, position: usize) -> Option<String> {
    let tick = trace.steps[position].tick;
    let new = trace.steps[position].began.last()?;
    let (newcomer, lock) = (new.client, new.lock);
    let quorum = trace.program().locks[usize::from(lock)].quorum;
    let rival = trace
        .client_ids()
        .filter(|client| *client != newcomer)
        .find(|client| live(trace, lock, *client, tick).len() >= usize::from(quorum))?;
    let theirs = live(trace, lock, rival, tick);
    let first = theirs.first()?;
    let name = |client| phrase::name(trace.program(), client);
    let servers: Vec<_> = theirs.iter().map(|lease| lease.server).collect();
    let double = format!(
        "{} acquired {} {} while the lease {} of {} on {} was live.",
        name(newcomer),
        phrase::lock(trace.program(), lock),
        terms(trace, new),
        interval(first.start, first.end),
        name(rival),
        phrase::servers(trace.program(), lock, &servers)
    );
    let ended = theirs.iter().find_map(|lease| lease.ended);
    let how = match ended {
        Some(
            end @ (LeaseEnd::FreedFor(..)
            | LeaseEnd::FreedLate(_)
            | LeaseEnd::GrantedOver(..)
            | LeaseEnd::Forgotten(_)
            | LeaseEnd::TooEarly(_)),
        ) => {
            let whose = format!("{}'s", name(rival));
            Some(capital(&broken(trace, end, &whose)) + ".")
        }
        _ => no_shared_server(trace, new, &servers),
    };
    Some(paragraph([double].into_iter().chain(how)))
}

fn no_shared_server(trace: &Trace, new: &Grant, others: &[ServerId]) -> Option<String> {
    let shares = trace
        .leases_of(new)
        .iter()
        .any(|lease| others.contains(&lease.server));
    (!shares).then(|| {
        format!(
            "The two have no server in common, and {} enough to hold the lock.",
            match trace.program().locks[usize::from(new.lock)].quorum {
                1 => "one server was".to_string(),
                quorum => format!("{quorum} servers were"),
            }
        )
    })
}

/// The leases of a client that cover this tick, one for each server.
fn live(trace: &Trace, lock: LockId, client: ClientId, tick: u64) -> Vec<&LeaseInterval> {
    let mut live: Vec<&LeaseInterval> = Vec::new();
    for lease in &trace.leases {
        let is_new = live.iter().all(|other| other.server != lease.server);
        if (lease.lock, lease.client) == (lock, client) && lease.covers(tick) && is_new {
            live.push(lease);
        }
    }
    live
}

pub(super) fn token_order(trace: &Trace, position: usize) -> Option<String> {
    let client = trace.steps[position].client(trace.program())?;
    let new = trace.grant_of(client, position)?;
    let shown = |grant: &Grant| grant.token.unwrap_or(0);
    let old = trace
        .grants()
        .filter(|grant| grant.step < new.step && grant.lock == new.lock)
        .max_by_key(|grant| shown(grant))
        .filter(|grant| shown(grant) >= shown(new));
    let name = |client| phrase::name(trace.program(), client);
    let lock = phrase::lock(trace.program(), new.lock);
    let acquired = format!("{} acquired {lock} {}", name(client), terms(trace, new));
    let Some(old) = old else {
        return Some(format!(
            "{acquired}, and a token has to be higher than {} even for the first grant.",
            shown(new)
        ));
    };
    let who = if old.client == client {
        "it had acquired it itself".to_string()
    } else {
        format!("{} had acquired it", name(old.client))
    };
    let compared = if old.token == new.token {
        "the same token"
    } else {
        "a higher token"
    };
    let order = format!(
        "{acquired}, although {who} under {compared} before: {}.",
        terms(trace, old)
    );
    Some(paragraph([order].into_iter().chain(drift(trace, old, new))))
}

/// Notes that the older token came from servers outside the newer quorum.
fn drift(trace: &Trace, old: &Grant, new: &Grant) -> Option<String> {
    let newer: Vec<_> = new.servers.iter().map(|(server, _)| *server).collect();
    let source: Vec<_> = old
        .servers
        .iter()
        .filter(|(_, token)| *token == old.token)
        .map(|(server, _)| *server)
        .collect();
    let takes_part = source.iter().any(|server| newer.contains(server));
    (!takes_part && !source.is_empty()).then(|| {
        let source = phrase::servers(trace.program(), old.lock, &source);
        let newer = phrase::servers(trace.program(), new.lock, &newer);
        format!(
            "Every server counts its own grants: token {} was the count of {source}, and the newer \
             grant came from {newer}.",
            old.token.unwrap_or(0)
        )
    })
}
