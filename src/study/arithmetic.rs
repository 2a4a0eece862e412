//! Study guide 6.2: a tick-by-tick table of the baseline run, and the arithmetic behind its lease intervals.

use fencepost_language::program::ClientId;
use fencepost_semantics::interpreter::Event;
use fencepost_trace::{Trace, describe_event};

use super::StudyError;
use super::experiment::{A, B, Experiment};
use super::table::{lease_of, paragraph, table};
use crate::schedule::Execution;

pub(super) fn tell() -> Result<String, StudyError> {
    let ran = Experiment::guide()?.run()?;
    let ticks = table(
        &["tick", "what happens", "the lock is held by"],
        by_tick(&ran),
    );
    let sums = table(&["what", "how", "so"], sums(&ran)?);
    let said = format!(
        "At the tick in which A's write lands, the lock is held by {}. No rival corrupts the value, \
         but a client that the lock service would have turned away, had anybody asked.",
        holder(&ran, written(&ran, A)?)
    );
    Ok(format!("{ticks}\n{sums}\n{}", paragraph(&said)))
}

fn by_tick(ran: &Execution) -> Vec<Vec<String>> {
    let end = ran.lease(A).and_then(|lease| lease.end);
    let is_told = |tick: u64| Some(tick) == end || Some(tick + 1) == end;
    (0..=ran.trace.last_tick())
        .filter(|tick| is_told(*tick) || !deeds(&ran.trace, *tick).is_empty())
        .map(|tick| {
            let mut deeds = deeds(&ran.trace, tick);
            if deeds.is_empty() {
                deeds.push("the last tick of A's lease".to_string());
            }
            let deeds = deeds.join("; ");
            vec![tick.to_string(), deeds, holder(ran, tick)]
        })
        .collect()
}

fn deeds(trace: &Trace, tick: u64) -> Vec<String> {
    let told = trace
        .steps
        .iter()
        .enumerate()
        .filter_map(|(position, step)| {
            let deed = || describe_event(trace, position);
            match &step.event {
                Event::Act { .. } if step.tick == tick => Some(deed()),
                // "a tick passes; A's lease expires"
                Event::Tick if step.seen_at() == tick => {
                    deed().split_once("; ").map(|(_, rest)| rest.to_string())
                }
                _ => None,
            }
        });
    told.collect()
}

fn holder(ran: &Execution, tick: u64) -> String {
    let holders = ran.trace.holders_at(0, tick);
    let names = holders
        .iter()
        .map(|client| ran.model.client_name(*client).to_string());
    match names.collect::<Vec<_>>() {
        names if names.is_empty() => "nobody".to_string(),
        names => names.join(", "),
    }
}

fn written(ran: &Execution, client: ClientId) -> Result<u64, StudyError> {
    let write = ran.wrote_at(client);
    write
        .map(|(tick, _)| tick)
        .ok_or_else(|| StudyError::defect("a write is missing"))
}

fn sums(ran: &Execution) -> Result<Vec<Vec<String>>, StudyError> {
    let none = || StudyError::defect("a lease is missing");
    let (a, b) = (
        ran.lease(A).ok_or_else(none)?,
        ran.lease(B).ok_or_else(none)?,
    );
    let a_end = a.end.ok_or_else(none)?;
    let promised = b.promised.ok_or_else(none)?;
    let ttl = ran.model.ttl();
    let servers = ran.model.servers();
    let (a_writes, b_writes) = (written(ran, A)?, written(ran, B)?);
    let token = |client| ran.token(client).map_or(0, |token| token);
    let row = |what: &str, how: String, so: String| vec![what.to_string(), how, so];
    Ok(vec![
        row(
            "A's lease",
            format!("{} + {ttl}", a.start),
            lease_of(ran, A),
        ),
        row(
            "a majority",
            format!("{servers} / 2, rounded down, + 1"),
            format!("{} of {servers}", ran.model.quorum()),
        ),
        row(
            "B's lease as promised",
            format!("{} + {ttl}", b.start),
            format!("[{}, {promised})", b.start),
        ),
        row(
            "B's lease after its release",
            "cut off there".to_string(),
            lease_of(ran, B),
        ),
        row(
            "ticks between the leases",
            format!("{} - {a_end}", b.start),
            (b.start - a_end).to_string(),
        ),
        row(
            "ticks from its end to A's write",
            format!("{a_writes} - {a_end}"),
            (a_writes - a_end).to_string(),
        ),
        row(
            "tokens in the order of the writes",
            format!("B at {b_writes}, then A at {a_writes}"),
            format!("{}, then {}", token(B), token(A)),
        ),
    ])
}
