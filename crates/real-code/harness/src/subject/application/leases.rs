//! Explains a failure of an application by its lock: finds a key that a copy has lost during its work, or a key that it has left
//! behind.
//!
//! A *copy* is one running instance of the application under test, and a *lone* copy runs without the other copies. The other copies
//! are its *rivals*. A *claim* is a write that may require its key to be free, such as `SET NX`. An *exchange* is a request with its
//! reply. The *pattern* of a request is the part of its text that it shares with its repetitions. A `Fact` is one observation for the
//! report, with a sentence and a remark for the timeline.

use std::collections::BTreeSet;

use fencepost_document::wording::counted;

use super::fact::Fact;
use super::writes::{Targets, Write, place, quoted};
use crate::fault::Fault;
use crate::fault_kind::Kind;
use crate::names::worker_name;
use crate::runner::record::{Expiry, Record};
use crate::server::codec::text::without_identifiers;
use crate::time::shown_duration;

/// The options, commands and scripts with which a write can require that its key is free.
const CONDITIONS: [&str; 8] = [
    "NX", "SETNX", "HSETNX", "EVAL", "EVALSHA", "FCALL", "CREATE", "TXN",
];

/// Finds a key that has expired before the step with the index `harm`, while its holder was affected by a fault or was still working.
///
/// The `usual` keys expire in passing runs too, so they count only if a rival then writes them. The flag in the result says whether the
/// key is a lease, which means that a rival has claimed it. A heartbeat or a cached value is not a lease.
pub(super) fn expired(
    record: &Record,
    writes: &[Write],
    usual: &BTreeSet<String>,
    harm: usize,
) -> Option<(Fact, bool)> {
    let writes = &writes[..writes.partition_point(|it| it.position() <= harm)];
    // If an expiry matters, returns whether its key is usual, the key's last writer, and the rival's write that follows.
    let candidate = |expiry: &Expiry| {
        let (before, after) = writes.split_at(writes.partition_point(|it| it.point.at < expiry.at));
        let is_of_key = |it: &&Write| it.names(expiry.node, &expiry.key);
        // A script need not name its keys.
        let holder = before.iter().rfind(is_of_key).map(|it| it.point.worker);
        let rival = after
            .iter()
            .find(is_of_key)
            .filter(|it| holder.is_some_and(|holder| holder != it.point.worker));
        let is_struck = record
            .faults()
            .any(|it| it.from < expiry.at && holder.is_none_or(|holder| holder == it.fault.worker));
        // The holder is still working if its next write is to another key.
        let is_at_work = after
            .iter()
            .find(|it| Some(it.point.worker) == holder)
            .is_some_and(|it| !is_of_key(&it));
        let is_unusual = !usual.contains(&without_identifiers(&expiry.key));
        let matters = match rival {
            Some(_) => is_struck || is_at_work,
            None => is_struck && is_unusual,
        };
        matters.then_some((!is_unusual, holder, rival))
    };
    let earlier = record.expiries.iter().filter(|it| it.at.step < harm);
    let (expiry, (_, holder, rival)) = earlier
        .filter_map(|it| Some((it, candidate(it)?)))
        .min_by_key(|(_, (is_usual, holder, rival))| {
            // Prefer a key that a rival has claimed, then an unusual key, then a key that a rival has written, then a known holder.
            (
                !rival.is_some_and(is_claim),
                *is_usual,
                rival.is_none(),
                holder.is_none(),
            )
        })?;
    let is_lease = rival.is_some_and(is_claim);
    let (noun, verb) = if is_lease {
        ("lease on", "takes")
    } else {
        ("key", "writes")
    };
    let key = match holder {
        Some(holder) => format!("{}'s {noun} {}", worker_name(holder), quoted(&expiry.key)),
        None => format!("The key {}", quoted(&expiry.key)),
    };
    let takeover = rival.map(|it| format!(", and {} {verb} it", place(it.point)));
    let mut targets = Targets::default();
    targets.add(expiry.node, [expiry.key.clone()]);
    let fact = Fact {
        position: expiry.at.step,
        targets,
        remark: format!("expired: {}", key.trim_start_matches("The ")),
        sentence: format!(
            "{key} expires at {}{}.",
            shown_duration(expiry.at.time),
            takeover.unwrap_or_default()
        ),
    };
    Some((fact, is_lease))
}

fn is_claim(write: &Write) -> bool {
    let text = write.access.text.to_uppercase();
    text.split(' ').any(|it| CONDITIONS.contains(&it))
}

/// Finds a lock that a copy has taken before an error in its work, if the copy keeps running and nobody gets that lock again.
///
/// The acquisition is taken to be the copy's last request that got a `usual` reply, and that a rival repeats without success.
pub(super) fn kept_after_error(record: &Record, usual: &BTreeSet<String>) -> Option<Fact> {
    let error = record.faults().next_back()?;
    let Fault {
        worker,
        request,
        kind,
        ..
    } = error.fault;
    let is_error = matches!(
        kind,
        Kind::WorkError | Kind::ErrorReply | Kind::LoseRequest | Kind::LoseReply
    );
    if !is_error
        || record
            .exits
            .iter()
            .any(|exit| exit.copy == worker && exit.at > error.from)
    {
        return None;
    }
    let own = record
        .exchanges
        .iter()
        .filter(|exchange| exchange.point.worker == worker);
    let earlier = own
        .filter(|exchange| exchange.point.request < request && usual.contains(&exchange.pattern));
    let (taken, refused) = earlier.rev().find_map(|taken| {
        let later = record.exchanges.iter().filter(|other| {
            other.point.at > taken.point.at && other.operations == taken.operations
        });
        let refused = later.clone().rfind(|other| other.point.worker != worker)?;
        let is_in_vain = later
            .filter(|other| other.point.worker != worker)
            .all(|other| !usual.contains(&other.pattern));
        let lasts = refused.point.at.time > error.until || refused.completion.is_none();
        (is_in_vain && lasts).then_some((taken, refused))
    })?;
    // An error of the lock's own server may have struck the release.
    (kind == Kind::WorkError || error.node != taken.point.node).then(|| Fact {
        position: taken.point.at.step + 1,
        targets: Targets::of([taken]),
        remark: format!(
            "kept: {} does not free this lock after the error",
            worker_name(worker)
        ),
        sentence: format!(
            "{} keeps the lock that it took with #{}, {}, and {} never gets it.",
            worker_name(worker),
            taken.point.request,
            quoted(&taken.request),
            worker_name(refused.point.worker)
        ),
    })
}

/// Finds a write from before a fault that no copy ever changes, while requests for its data keep getting a reply that is not `usual`.
pub(super) fn left_behind<'a>(
    record: &Record,
    writes: &'a [Write],
    usual: &BTreeSet<String>,
) -> Option<(&'a Write, Fact)> {
    let fault = record.faults().next_back()?;
    writes
        .iter()
        .rev()
        .filter(|it| it.point.at <= fault.from)
        .find_map(|write| {
            let (node, [key]) = (write.point.node, &write.access.targets[..]) else {
                return None;
            };
            writes
                .iter()
                .rfind(|it| it.names(node, key))
                .filter(|it| std::ptr::eq(*it, write))?;
            let targets = Targets::of_write(write);
            let later = record
                .exchanges
                .iter()
                .filter(|it| it.point.at > fault.from && targets.has_any_of(it));
            let last = later
                .clone()
                .rfind(|it| !usual.contains(&it.pattern) && !it.reply.is_empty())?;
            let alike = Vec::from_iter(later.filter(|it| it.pattern == last.pattern));
            let has_expired = record
                .expiries
                .iter()
                .any(|it| it.at > write.point.at && write.names(it.node, &it.key));
            let (request, reply) = (&alike[0].request, &alike[0].reply);
            let sentence = format!(
                "No copy changes {} after {}, {write}. From {} on, {} gets {} {}. A copy that runs \
             alone never gets that reply.",
                quoted(key),
                place(write.point),
                place(alike[0].point),
                quoted(request),
                quoted(reply),
                counted(alike.len(), "time"),
            );
            let remark = format!("left: no copy changes {} again", quoted(key));
            (alike.len() > 1 && last.point.at.time > fault.until && !has_expired).then(|| {
                (
                    write,
                    Fact {
                        position: write.position(),
                        targets,
                        remark,
                        sentence,
                    },
                )
            })
        })
}

/// Whether the write is a Redis command that takes a free key without an expiry.
pub(super) fn claims_without_expiry(write: &Write) -> bool {
    let text = write.access.text.to_uppercase();
    // The options follow the first three words, `SET key value`.
    let has_option = |name| text.split(' ').skip(3).any(|it| it == name);
    text.starts_with("SETNX ")
        || text.starts_with("SET ")
            && has_option("NX")
            && !["EX", "PX", "EXAT", "PXAT"].into_iter().any(has_option)
}
