//! Checks whether the verdicts depend on log lines that `--map` does not translate.
//!
//! An *unmapped* line has an event name that the audit does not know, but also has a lease, a lock or a token, so it may be a call
//! to the lock. The history is judged in several *readings*: without these lines, with them as acquisitions or renewals, and with
//! them as the ends of grants. To *doubt* a finding is to make it only *possible*, because the readings disagree about it. A `Judge`
//! is the function that checks one reading.
//!
//! The unmapped lines are indexed after the events, so an index from `history.len()` on is an unmapped line.

use std::collections::HashMap;

use super::comparison::{Judge, Reading, doubt_differences, doubt_findings, has_findings};
use crate::error::Error;
use crate::event::{Op, Outcome};
use crate::history::History;
use crate::property::Property;
use crate::report::{Finding, Report, Verdict};

/// What an unmapped line may have done.
#[derive(Clone, Copy, Default)]
struct Role {
    /// Whether its client already had the lock, so that the line would be a renewal.
    is_holder: bool,
    /// Whether no mapped event continues or ends that grant, so that the line may have ended it.
    may_release: bool,
}

pub(super) fn check(history: &History, judge: Judge<'_>) -> Result<Report, Error> {
    let mut report = judge(history)?;
    if history.unmapped.is_empty() {
        return Ok(report);
    }
    let roles = roles(history);
    let may_be_explained = has_findings(&report);
    let has_calls = history.records.iter().any(|event| event.op == Op::Acquire);
    let has_holds = history.records.iter().any(|event| event.op == Op::Hold);
    let (start, renewal) = if has_holds && !has_calls {
        (Op::Hold, Op::Hold)
    } else {
        (Op::Acquire, Op::Renew)
    };
    let mut other = with_lines(history, &roles, |role| {
        Some(if role.is_holder { renewal } else { start })
    });
    other.unmapped.clear();
    doubt_differences(&mut report, judge(&other)?, |reading, finding| {
        let mut lines = finding.events.iter();
        let shown = lines.find_map(|event| event.checked_sub(history.len()));
        let line = shown.or_else(|| line_of(history, finding, |_| true));
        let line = line.unwrap_or(0);
        let (verb, op) = match (reading, roles[line].is_holder) {
            (Reading::Assumed, false) => ("does not take", start),
            (Reading::Assumed, true) => ("does not renew", renewal),
            (Reading::Other, false) => ("takes", start),
            (Reading::Other, true) => ("renews", renewal),
        };
        condition(history, line, verb, op.name())
    });
    if may_be_explained && let Some(first) = roles.iter().position(|role| role.may_release) {
        let other = with_lines(history, &roles, |role| role.may_release.then_some(Op::Lost));
        doubt_findings(&mut report, judge(&other)?, |finding| {
            let line = line_of(history, finding, |line| roles[line].may_release);
            condition(
                history,
                line.unwrap_or(first),
                "does not release",
                "release",
            )
        });
    }
    Ok(report)
}

/// A rejected write shows that an overlap did no harm only if the log has no other late write. Any line that was left
/// out may be such a write, whatever its fields are.
pub(super) fn doubt_fences(history: &History, report: &mut Report) {
    let Some(advice) = &history.advice_on_other_lines else {
        return;
    };
    let results = report.properties.iter_mut();
    for result in results.filter(|it| it.is_note && it.property != Property::UnlockedWrite) {
        (result.is_note, result.verdict) = (false, Verdict::Possible);
        result.possible += std::mem::take(&mut result.violations);
        for finding in &mut result.findings {
            finding.message += &format!(
                ". The store rejected a late write, but a line that was left out may be a late \
                 write that it accepted. {advice}"
            );
        }
    }
}

fn condition(history: &History, line: usize, verb: &str, op: &str) -> String {
    let (word, place) = (&history.unmapped[line].word, &history.unmapped[line].place);
    format!(
        "the unmapped event `{word}` at {place} {verb} the lock. Say what the event means, as in \
         `--map {op}={word},ok={word}`, or leave it out with `--map skip={word}`"
    )
}

/// The first unmapped line that `fits`, and whose client takes part in the finding.
fn line_of(history: &History, finding: &Finding, fits: impl Fn(usize) -> bool) -> Option<usize> {
    (0..history.unmapped.len()).find(|&line| {
        let client = history.unmapped[line].record.client;
        let mut events = finding.events.iter();
        fits(line) && events.any(|event| history.record(*event).client == client)
    })
}

/// The history with each unmapped line that gets an `op`. If all lines do, they keep their indexes.
fn with_lines(history: &History, roles: &[Role], op: impl Fn(Role) -> Option<Op>) -> History {
    let mut other = history.clone();
    // These lines need not state their host, and must not bring a new clock into the history.
    let events = history.records.iter();
    let calls = events.filter(|event| !event.op.accesses_data());
    let hosts = HashMap::<_, _>::from_iter(calls.map(|event| (event.client, event.host)));
    let first_host = history.records.first().and_then(|event| event.host);
    for (index, role) in (history.len()..).zip(roles) {
        if let Some(op) = op(*role) {
            let copy = other.push_copy(&history.place(index), history.record(index).clone());
            let record = &mut other.records[copy];
            record.op = op;
            record.host = hosts.get(&record.client).copied().unwrap_or(first_host);
        }
    }
    other
}

/// The role of each unmapped line, which follows from the events of its client before and after it.
fn roles(history: &History) -> Vec<Role> {
    let only_lock = history.only_lock();
    let holder = |index: &usize| {
        let record = history.record(*index);
        (record.client, record.lock.or(only_lock))
    };
    let mut order = Vec::from_iter(0..history.len() + history.unmapped.len());
    order.sort_by_key(|index| (holder(index), history.record(*index).start));
    let mut roles = vec![Role::default(); history.unmapped.len()];
    for of_holder in order.chunk_by(|one, next| holder(one) == holder(next)) {
        let (mut is_holder, mut possible_ends) = (false, Vec::new());
        for &index in of_holder {
            let record = history.record(index);
            if let Some(line) = index.checked_sub(history.len()) {
                roles[line].is_holder = is_holder;
                if is_holder && record.ttl().is_none() {
                    roles[line].may_release = true;
                    possible_ends.push(line);
                }
                continue;
            }
            match (record.op, record.result) {
                (Op::Acquire | Op::Hold, Outcome::Ok) => {
                    is_holder = true;
                    possible_ends.clear();
                }
                (Op::Renew | Op::Release | Op::Lost | Op::Drop, _) => {
                    is_holder &= record.op == Op::Renew;
                    for line in possible_ends.drain(..) {
                        roles[line].may_release = false;
                    }
                }
                _ => {}
            }
        }
    }
    roles
}
