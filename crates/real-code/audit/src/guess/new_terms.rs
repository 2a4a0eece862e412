//! Checks whether a repeated `hold` event could be the start of a new term, and not the continuation of the old term.
//!
//! A *term* is one period in which a client acts as the holder, which `hold` begins and `drop` ends. A leader that crashes does not
//! log an end before its next election. Its two terms then look like one long term, which overlaps the term of the leader in
//! between.
//!
//! The history is therefore judged in two *readings*: as it is, and with a new term at each such `hold`. A finding that depends on
//! the reading is only *possible*. A `Judge` is the function that checks one reading.

use std::collections::HashMap;

use super::comparison::{Judge, doubt_findings, has_findings, prefer_violations};
use crate::error::Error;
use crate::event::{Op, Outcome};
use crate::history::{Begins, History, Name, Record};
use crate::report::Report;

/// A holder that repeats its `hold` this many times, without another client in between, is taken to log the line periodically.
const PERIODIC: usize = 2;

/// A hold without a logged end.
struct OpenHold {
    token: Option<u64>,
    /// The index of the client's last acquisition, if it follows the client's last `hold`.
    acquisition: Option<usize>,
    /// How often in a row the client has repeated its `hold`.
    repeats: usize,
}

pub(super) fn check(history: &History, judge: Judge<'_>) -> Result<Report, Error> {
    let mut report = judge(history)?;
    let may_start = |record| may_start_term(history, record);
    if !has_findings(&report) || !history.records.iter().any(may_start) {
        return Ok(report);
    }
    let starts = possible_starts(history);
    let Some(first) = starts.first() else {
        return Ok(report);
    };
    let mut other = history.clone();
    for &start in &starts {
        other.records[start].begins = Begins::NewHold;
    }
    let mut other = judge(&other)?;
    // The table of holders shows only what is certain in both readings.
    report.terms = std::mem::take(&mut other.terms);
    prefer_violations(&mut report, &other);
    let advice = if history.has_possible_extents {
        "use `--restart=PATTERN` to name a line that the process logs only when it starts"
    } else {
        "log a `drop` after its last line, or name a field that differs after a restart with \
         `--map client=NAME`"
    };
    doubt_findings(&mut report, other, |finding| {
        let shown = starts.iter().find(|start| {
            let start = history.record(**start);
            let mut events = finding.events.iter().map(|event| history.record(*event));
            start.start >= history.record(finding.culprit).start
                && events.any(|event| event.client == start.client)
        });
        let start = *shown.unwrap_or(first);
        format!(
            "{} held the lock without a break until {}. If it had crashed and got the lock again \
             there, {advice}",
            history.text(history.record(start).client),
            history.place(start)
        )
    });
    Ok(report)
}

fn may_start_term(history: &History, record: &Record) -> bool {
    record.op == Op::Hold && (!history.marks_starts || record.begins == Begins::PossibleHold)
}

/// The events that may start a new term of their client, although its previous term has no end. Another client must have
/// held the lock in between.
fn possible_starts(history: &History) -> Vec<usize> {
    let (records, only_lock) = (&history.records, history.only_lock());
    // Each candidate start is collected with a flag that says whether the other client had logged the end of its hold.
    let has_calls = records.iter().any(|record| record.op == Op::Acquire);
    let mut order = Vec::from_iter(records.iter().enumerate());
    order.sort_by_key(|(_, record)| record.start);
    let mut open = HashMap::<(Option<Name>, Name), OpenHold>::new();
    // The last `hold`, `drop` or `lost` of each lock.
    let mut latest = HashMap::<Option<Name>, &Record>::new();
    let (mut starts, mut is_periodic) = (Vec::new(), false);
    for (index, record) in order {
        let lock = record.lock.or(only_lock);
        let holder = (lock, record.client);
        if (record.op, record.result) == (Op::Acquire, Outcome::Ok)
            && let Some(hold) = open.get_mut(&holder)
        {
            hold.acquisition = Some(index);
        }
        if record.op.is_call() {
            continue;
        }
        let (previous, old) = (latest.insert(lock, record), open.remove(&holder));
        if record.op != Op::Hold {
            continue;
        }
        let (token, mut repeats) = (record.token(), 0);
        if let Some((previous, old)) = previous.zip(old)
            && may_start_term(history, record)
            && (token.is_none() || token != old.token)
        {
            if previous.client == record.client {
                repeats = old.repeats + usize::from(previous.start < record.start);
                is_periodic |= repeats >= PERIODIC;
            } else if let Some(start) = old.acquisition.or((!has_calls).then_some(index)) {
                starts.push((start, previous.op != Op::Hold));
            }
        }
        let hold = OpenHold {
            token,
            acquisition: None,
            repeats,
        };
        open.insert(holder, hold);
    }
    // If the line is periodic and two clients log it in turn, both really act as the holder, so these lines do not start new terms.
    starts.retain(|(_, has_rival_ended)| *has_rival_ended || !is_periodic);
    Vec::from_iter(starts.into_iter().map(|(start, _)| start))
}
