//! The one-line summary of a short-form model's settings, shown in reports.
//!
//! A *short-form* model has settings instead of code. A *round* is one run of a client's program. A
//! `Bound` of `None` means that there is no limit.

use fencepost_document::duration;
use fencepost_language::program::Bound;

use super::bounds::often;
use super::shape::{Arrival, ClientSetup, Expiry, Pauses, Reach, Short};
use crate::fencing::Fencing;
use crate::pace::Pace;
use crate::times::Times;

/// Builds the summary. `environment` has the phrases about crashes, clocks and the network.
pub(crate) fn line(short: &Short, environment: &[String]) -> String {
    let mut parts = vec![
        servers(short),
        clients(short),
        format!("fencing {}", short.fencing.name()),
        pauses(short.pauses, &short.times),
    ];
    parts.extend_from_slice(environment);
    parts.extend(short.times.summary());
    parts.extend(
        short
            .seeded_fault
            .map(|fault| format!("seeded fault {}", fault.name)),
    );
    parts.join("; ")
}

fn servers(short: &Short) -> String {
    let lock = &short.lock;
    let servers = match lock.servers {
        1 => "1 lock server".to_string(),
        servers => format!("{servers} lock servers, quorum {}", lock.servers / 2 + 1),
    };
    let lease = match (lock.expiry, lock.ttl) {
        (Expiry::Clock, Some(ttl)) => format!("leases of {}", short.times.described(ttl)),
        _ => "leases that never expire".to_string(),
    };
    let reach = match lock.reach {
        Reach::All => "",
        Reach::Any => ", of which an attempt can reach any subset",
    };
    let volatile = if lock.is_durable {
        ""
    } else {
        ", which a server forgets when it restarts"
    };
    format!("{servers}{reach}; {lease}{volatile}")
}

/// Describes the clients. Clients with the same description are listed together.
fn clients(short: &Short) -> String {
    let mut groups: Vec<(String, Vec<String>)> = Vec::new();
    for client in &short.clients {
        let does = client_line(client, short);
        match groups.iter_mut().find(|(other, _)| *other == does) {
            Some((_, names)) => names.push(client.name.clone()),
            None => groups.push((does, vec![client.name.clone()])),
        }
    }
    let described = groups
        .into_iter()
        .map(|(does, names)| match names.as_slice() {
            [name] => format!("client {name}: {does}"),
            names => format!("clients {}, each: {does}", names.join(", ")),
        });
    described.collect::<Vec<_>>().join("; ")
}

fn client_line(client: &ClientSetup, short: &Short) -> String {
    let steps: Vec<_> = client.program.iter().map(|step| step.name()).collect();
    let rounds = times(client.rounds, "for ever", "round");
    let attempts = match client.attempts {
        None => String::new(),
        bound => format!(", {}", times(bound, "", "attempt a round")),
    };
    let arrives = match client.arrives {
        Arrival::Any => String::new(),
        Arrival::At(tick) => format!(", arriving at {}", short.times.brief(tick)),
    };
    let pausable = if client.pausable {
        ""
    } else {
        ", never paused"
    };
    let pace = match client.pace {
        Some(Pace::Any) => ", at any pace",
        Some(Pace::Lockstep) => ", in lockstep",
        None => "",
    };
    let asks = if short.fencing == Fencing::Ask {
        " (write in two steps)"
    } else {
        ""
    };
    format!(
        "{}{asks}, {rounds}{attempts}{arrives}{pausable}{pace}",
        steps.join(" ")
    )
}

/// Describes a bound on a count, as in "up to 2 rounds". Returns `unbounded` if there is no bound.
fn times(bound: Bound, unbounded: &str, what: &str) -> String {
    match bound {
        None => unbounded.to_string(),
        Some(1) => format!("1 {what}"),
        Some(max) => format!("up to {}", often(max, what)),
    }
}

pub(crate) fn pauses(pauses: Pauses, times: &Times) -> String {
    let described = match (pauses.count, pauses.length) {
        (Some(0), _) => "no pauses".to_string(),
        (None, None) => "pauses of any number and length".to_string(),
        (None, Some(length)) => {
            format!("any number of pauses of up to {}", times.described(length))
        }
        (Some(1), None) => "1 pause of any length".to_string(),
        (Some(1), Some(length)) => format!("1 pause of up to {}", times.described(length)),
        (Some(count), None) => format!("up to {count} pauses of any length"),
        (Some(count), Some(length)) => {
            format!("up to {count} pauses of up to {}", times.described(length))
        }
    };
    match pauses.gap {
        0 => described,
        gap => format!(
            "{described} with gaps of at least {}",
            duration::format(gap)
        ),
    }
}
