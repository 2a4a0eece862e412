//! Study guide 6.2: a tick-by-tick table of the baseline run, and the arithmetic behind its lease intervals.
//!
//! In the *baseline run*, client A acquires the lock and pauses until its lease has expired. Client B acquires the lock and writes,
//! and then A's late write overwrites B's value. A *tick* is the unit of time. A *claim* is a statement of the guide, together with
//! whether the run confirms it.

use fencepost_language::program::{ClientId, LockId};
use fencepost_schedule::Execution;
use fencepost_semantics::interpreter::Event;
use fencepost_trace::{Trace, describe_event};

use super::StudyError;
use super::body::Body;
use super::experiment::{A, B, Experiment};
use super::table::{lease_of, paragraph, table};

pub(super) fn render() -> Result<Body, StudyError> {
    let execution = Experiment::guide()?.run()?;
    let ticks = table(
        &["tick", "what happens", "the lock is held by"],
        by_tick(&execution),
    );
    let sums = table(&["what", "how", "so"], sums(&execution)?);
    let commentary = format!(
        "At the tick in which A's write arrives, the lock is held by {}. The value is not \
         corrupted by a second holder, but by a client that has lost the lock. The lock service \
         would have said so, but nobody asked it.",
        holder(&execution, written(&execution, A)?)
    );
    let text = format!("{ticks}\n{sums}\n{}", paragraph(&commentary));
    let holders = execution
        .trace
        .holders_at(LockId(0), written(&execution, A)?);
    Ok(Body::new(text).claim(
        "Nobody holds the lock when the late write lands",
        holders.is_empty(),
    ))
}

fn by_tick(execution: &Execution) -> Vec<Vec<String>> {
    let end = execution.lease(A).and_then(|lease| lease.end);
    let is_shown = |tick: u64| Some(tick) == end || Some(tick + 1) == end;
    (0..=execution.trace.last_tick())
        .filter(|tick| is_shown(*tick) || !events(&execution.trace, *tick).is_empty())
        .map(|tick| {
            let mut events = events(&execution.trace, tick);
            if events.is_empty() {
                events.push("the last tick of A's lease".to_string());
            }
            let events = events.join("; ");
            vec![tick.to_string(), events, holder(execution, tick)]
        })
        .collect()
}

fn events(trace: &Trace, tick: u64) -> Vec<String> {
    let described = trace
        .steps
        .iter()
        .enumerate()
        .filter_map(|(position, step)| {
            let describe = || describe_event(trace, position);
            match &step.event {
                Event::Act { .. } if step.tick == tick => Some(describe()),
                // A tick is described as in "a tick passes; A's lease expires". Only the part after the semicolon is shown.
                Event::Tick if step.seen_at() == tick => describe()
                    .split_once("; ")
                    .map(|(_, rest)| rest.to_string()),
                _ => None,
            }
        });
    described.collect()
}

pub(super) fn holder(execution: &Execution, tick: u64) -> String {
    let holders = execution.trace.holders_at(LockId(0), tick);
    let names = holders
        .iter()
        .map(|client| execution.model.client_name(*client).to_string());
    match names.collect::<Vec<_>>() {
        names if names.is_empty() => "nobody".to_string(),
        names => names.join(", "),
    }
}

/// Returns the tick of the client's write.
fn written(execution: &Execution, client: ClientId) -> Result<u64, StudyError> {
    let write = execution.wrote_at(client);
    write
        .map(|(tick, _)| tick)
        .ok_or_else(|| StudyError::defect("a write is missing"))
}

fn sums(execution: &Execution) -> Result<Vec<Vec<String>>, StudyError> {
    let none = || StudyError::defect("a lease is missing");
    let (a, b) = (
        execution.lease(A).ok_or_else(none)?,
        execution.lease(B).ok_or_else(none)?,
    );
    let a_end = a.end.ok_or_else(none)?;
    let promised = b.promised.ok_or_else(none)?;
    let ttl = execution.model.ttl();
    let servers = execution.model.servers();
    let (a_writes, b_writes) = (written(execution, A)?, written(execution, B)?);
    let token = |client| execution.token(client).unwrap_or(0);
    let row = |what: &str, how: String, so: String| vec![what.to_string(), how, so];
    Ok(vec![
        row(
            "A's lease",
            format!("{} + {ttl}", a.start),
            lease_of(execution, A),
        ),
        row(
            "a majority",
            format!("{servers} / 2, rounded down, + 1"),
            format!("{} of {servers}", execution.model.quorum()),
        ),
        row(
            "B's lease as promised",
            format!("{} + {ttl}", b.start),
            format!("[{}, {promised})", b.start),
        ),
        row(
            "B's lease after its release",
            "ends at the release".to_string(),
            lease_of(execution, B),
        ),
        row(
            "ticks between the leases",
            format!("{} - {a_end}", b.start),
            (b.start - a_end).to_string(),
        ),
        row(
            "ticks from A's expiry to its write",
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
