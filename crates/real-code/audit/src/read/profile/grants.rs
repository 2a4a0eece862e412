//! Finds the grants in the log of a lock service, whose renewals and releases need not name their client.
//!
//! The requests are replayed in order of time, to follow who holds each lock. A *grant* is a client's acquisition of a lock. A
//! *mark* is a line that a rule of the profile has matched, and setting its meaning to `Skip` removes its event. An *account* is the
//! identity under which a request was sent. A *rival* is a client other than the current holder.

use std::collections::{BTreeMap, BTreeSet};

use super::Meaning;
use super::log::{Mark, StoredTtl};
use crate::event::{Op, Outcome};
use crate::history::{History, Name, Record};
use crate::time::{FOREVER, Nanos};

/// The last acquisition or renewal of a lock.
#[derive(Clone, Copy)]
struct Grant {
    client: Name,
    account: Option<Name>,
    version: Option<Name>,
    expiry: Nanos,
    /// Whether its request is known to have succeeded.
    is_certain: bool,
}

#[derive(Default)]
struct Lock {
    grant: Option<Grant>,
    ttl: Option<Nanos>,
    /// The successful acquisitions that may still wait for a release: their ends, and the indexes of their marks.
    pending: BTreeSet<(Nanos, usize)>,
}

/// Completes the events of a server's log. An acquisition by the holder is a renewal, unless it repeats the last version. A line
/// without a client belongs to the holder, unless another account has sent it.
pub(super) fn follow(history: &mut History, marks: &mut [Mark]) {
    history.is_server_log = true;
    marks.sort_by_key(|it| history.records[it.record].start);
    let mut locks = BTreeMap::<Option<Name>, Lock>::new();
    let mut events = Vec::new();
    for index in 0..marks.len() {
        let record = history.records[marks[index].record].clone();
        let Some(prefix) = released_prefix(history, &record) else {
            locks
                .entry(record.lock)
                .or_default()
                .receive(history, marks, index);
            continue;
        };
        marks[index].meaning = Meaning::Skip;
        let place = history.place(marks[index].record);
        for (&name, lock) in &mut locks {
            if name.is_some_and(|it| history.text(it).starts_with(&prefix)) {
                lock.apply_pending(history, marks, record.start);
                let mut copy = record.clone();
                copy.lock = name;
                if lock.update(&mut copy, &marks[index]) {
                    events.push(history.push_copy(&place, copy));
                }
            }
        }
    }
    for lock in locks.values_mut() {
        lock.apply_pending(history, marks, Nanos::MAX);
    }
    events.extend(
        marks
            .iter()
            .filter(|it| it.meaning != Meaning::Skip)
            .map(|it| it.record),
    );
    warn(history, &events);
}

/// A release of `a/*` is for all locks whose names begin with `a/`.
fn released_prefix(history: &History, record: &Record) -> Option<String> {
    let name = history.text(record.lock.filter(|_| record.op == Op::Release)?);
    name.strip_suffix("/*").map(|it| format!("{it}/"))
}

/// Names the lines that could hide an overlap.
fn warn(history: &mut History, events: &[usize]) {
    let select = |op, result| {
        let records = &history.records;
        Vec::from_iter(
            events
                .iter()
                .copied()
                .filter(|it| (records[*it].op, records[*it].result) == (op, result)),
        )
    };
    let [acquisitions, releases] =
        [Op::Acquire, Op::Release].map(|it| select(it, Outcome::Unknown));
    history.warn(
        "acquisitions with an unknown outcome",
        &acquisitions,
        "The client counts as the holder only from its first renewal",
    );
    history.warn(
        "releases with an unknown outcome",
        &releases,
        "The audit assumes that each of these releases freed the lock",
    );
}

impl Lock {
    /// Requests need not take effect in the order of their arrival. A rival's acquisition takes effect as late as it can.
    fn receive(&mut self, history: &mut History, marks: &mut [Mark], index: usize) {
        let record = history.records[marks[index].record].clone();
        self.apply_pending(history, marks, record.start);
        let is_rival = self.grant.is_none_or(|it| it.client != record.client);
        if (record.op, record.result) == (Op::Acquire, Outcome::Ok) && is_rival {
            self.pending.insert((record.end, index));
            return;
        }
        // A server can log the end of an acquisition after its client has sent the next request.
        if matches!(record.op, Op::Release | Op::Renew)
            && self.is_free(record.start)
            && let Some((_, first)) = self.pending.pop_first()
        {
            self.apply(history, &mut marks[first]);
        }
        self.apply(history, &mut marks[index]);
    }

    fn is_free(&self, time: Nanos) -> bool {
        self.grant
            .is_none_or(|it| !it.is_certain || it.expiry <= time)
    }

    fn apply_pending(&mut self, history: &mut History, marks: &mut [Mark], until: Nanos) {
        while let Some(&(_, index)) = self.pending.first().filter(|(end, _)| *end <= until) {
            self.pending.pop_first();
            self.apply(history, &mut marks[index]);
        }
    }

    fn apply(&mut self, history: &mut History, mark: &mut Mark) {
        if !self.update(&mut history.records[mark.record], mark) {
            mark.meaning = Meaning::Skip;
        }
    }

    /// Completes the record of a request, and returns whether it is an event.
    fn update(&mut self, record: &mut Record, mark: &Mark) -> bool {
        let (is_ok, may_grant) = (
            record.result == Outcome::Ok,
            matches!(record.op, Op::Acquire | Op::Renew),
        );
        match mark.ttl {
            StoredTtl::Unchanged if may_grant => record.set_ttl(self.ttl),
            StoredTtl::Replaced(ttl) if is_ok => self.ttl = ttl,
            // The shorter duration is guaranteed with either outcome.
            StoredTtl::Replaced(Some(ttl)) if record.result == Outcome::Unknown => {
                self.ttl = Some(self.ttl.map_or(ttl, |it| it.min(ttl)));
            }
            _ => {}
        }
        let account = record.owner.take();
        let version = record.version.take_if(|_| record.op == Op::Acquire);
        let own = self.grant.filter(|it| {
            if mark.has_client {
                it.client == record.client
            } else {
                it.account == account
            }
        });
        let held = own.filter(|it| it.is_certain);
        let is_repeated = version.is_some() && held.is_some_and(|it| it.version == version);
        if is_repeated || own.is_none() && !mark.has_client {
            return false;
        }
        record.client = own.map_or(record.client, |it| it.client);
        let grant = Grant {
            client: record.client,
            account,
            version,
            expiry: record.start.saturating_add(record.ttl().unwrap_or(FOREVER)),
            is_certain: is_ok,
        };
        match (record.op, record.result) {
            (_, Outcome::Refused) => {}
            (Op::Release, _) => self.grant = None,
            (Op::Lost, _) if own.is_some() => self.grant = None,
            (Op::Renew, _) if own.is_none() => {}
            (Op::Acquire | Op::Renew, _) => {
                record.op = held.map_or(Op::Acquire, |_| Op::Renew);
                if is_ok || held.is_none() && self.is_free(record.end) {
                    self.grant = Some(grant);
                }
            }
            _ => {}
        }
        true
    }
}
