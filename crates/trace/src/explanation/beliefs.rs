//! Explains `belief-overlap`: two clients act as holder of one lock at the same time.

use fencepost_language::program::{ClientId, LockId};
use fencepost_semantics::interpreter::Observation;

use super::client_history::story;
use crate::phrase::{self, interval, paragraph};
use crate::{LeaseInterval, Trace};

pub(super) fn overlap(trace: &Trace, position: usize) -> Option<String> {
    let step = &trace.steps[position];
    let (newcomer, lock) = step.seen.iter().find_map(|seen| match seen {
        Observation::Held { client, lock, .. }
        | Observation::Believes {
            client,
            lock,
            now: true,
        } => Some((*client, *lock)),
        _ => None,
    })?;
    let other = trace.client_ids().find(|client| {
        *client != newcomer && step.after.believes[usize::from(*client)][usize::from(lock)]
    })?;
    let name = |client| phrase::name(trace.program(), client);
    let both = format!(
        "From tick {} on {} acts as holder of {}, and {} still does.",
        step.tick,
        name(newcomer),
        phrase::lock(trace.program(), lock),
        name(other)
    );
    Some(paragraph(
        [story(trace, other, position), both]
            .into_iter()
            .chain(promise(trace, other, lock, position)),
    ))
}

/// Says whether the client's latest lease was still live.
fn promise(trace: &Trace, client: ClientId, lock: LockId, position: usize) -> Option<String> {
    let tick = trace.steps[position].tick;
    let of = |lease: &&LeaseInterval| (lease.lock, lease.client) == (lock, client);
    let lease = trace.leases.iter().rfind(of)?;
    let name = phrase::name(trace.program(), client);
    match lease.end {
        Some(end) if end <= tick => {
            let mut steps = trace.steps[..=position].iter();
            let has_acted =
                steps.any(|step| step.tick >= end && step.is_step_of(trace.program(), client));
            let why = if has_acted {
                format!("{name} has not given it up yet")
            } else {
                format!("nobody told {name}")
            };
            Some(format!(
                "The promise to {name} was {}, so it was over at tick {end}; {why}.",
                interval(lease.start, Some(end))
            ))
        }
        _ => Some(format!(
            "The promise to {name}, {}, was still live.",
            interval(lease.start, lease.end)
        )),
    }
}
