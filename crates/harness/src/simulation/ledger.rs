//! Derives grants and writes from the keys of the servers, so that no script has to be understood.
//!
//! The lock's key belongs to the worker whose request created it, or replaced an entry that its owner wrote. A worker
//! has a grant while it owns the key on a majority of the servers.

use fencepost_audit::{FOREVER, Op};

use super::node::{Entries, Key, Keys};
use super::record::{Record, nanos};
use super::resp;
use crate::schedule::{Millis, worker_name};

pub(super) const DATA_KEY: &[u8] = b"data";
const NEVER: Millis = Millis::MAX;

/// What made a server's keys change.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Origin {
    Request(usize),
    /// Time, a restart, or a closed connection.
    Server,
}

struct Promise {
    owner: usize,
    key: Key,
    /// The entries that the owner wrote. Waiters may keep others in the same key.
    written: Entries,
    /// When the owner last changed the key, or anyone its expiry.
    since: Millis,
}

impl Promise {
    /// What a key stands for after a step.
    fn after(
        old: Option<&Promise>,
        key: &Key,
        requester: Option<usize>,
        now: Millis,
    ) -> Option<Promise> {
        let is_new = |entry: &&[u8; 40]| old.is_none_or(|it| !it.key.entries.contains(*entry));
        let added: Entries = key.entries.iter().filter(is_new).copied().collect();
        let (owner, written, is_unchanged) = match old {
            Some(old) if requester == Some(old.owner) => (
                old.owner,
                &(&old.written & &key.entries) | &added,
                old.key == *key,
            ),
            Some(old) if added.is_empty() || old.written.is_subset(&key.entries) => (
                old.owner,
                old.written.clone(),
                old.key.expires == key.expires,
            ),
            _ => (requester?, added, false),
        };
        Some(Promise {
            owner,
            key: key.clone(),
            written,
            since: old.filter(|_| is_unchanged).map_or(now, |it| it.since),
        })
    }
}

pub(super) struct Ledger {
    lock_key: Option<Vec<u8>>,
    /// The time of the clocks at the start of the run.
    start: Millis,
    lease: Millis,
    /// For each lock server.
    promises: Vec<Option<Promise>>,
    /// When each worker's current grant ends.
    grants: [Option<Millis>; 3],
    has_had_grant: [bool; 3],
    /// Each value that the data has had, from the empty one on.
    versions: Vec<Vec<u8>>,
}

impl Ledger {
    pub(super) fn new(
        lock_key: Option<Vec<u8>>,
        nodes: usize,
        start: Millis,
        lease: Millis,
    ) -> Ledger {
        Ledger {
            lock_key,
            start,
            lease,
            promises: (0..nodes).map(|_| None).collect(),
            grants: [None; 3],
            has_had_grant: [false; 3],
            versions: vec![Vec::new()],
        }
    }

    pub(super) fn has_had_grant(&self, worker: usize) -> bool {
        self.has_had_grant[worker]
    }

    /// A lease that the servers have lost still counts, until it expires or its worker stops acting as holder.
    pub(super) fn observe_drop(&self, worker: usize, record: &mut Record) {
        if self.has_had_grant[worker] && self.grants[worker].is_none() {
            record.event(Op::Release, worker);
        }
    }

    /// What distinguishes one stage of a run from another.
    pub(super) fn stage(&self) -> ([bool; 3], usize) {
        (self.grants.map(|it| it.is_some()), self.versions.len())
    }

    /// Returns whether the worker's request has changed the data.
    pub(super) fn observe_data(&mut self, keys: &Keys, worker: usize, record: &mut Record) -> bool {
        let value = keys
            .get(DATA_KEY)
            .map(|it| it.value.clone())
            .unwrap_or_default();
        if self.versions.last() == Some(&value) {
            return false;
        }
        // Workers append, so a value was computed from its longest earlier prefix.
        let earlier = self.versions.iter().enumerate();
        let prefixes = earlier.filter(|(_, it)| value.starts_with(it) && it.len() < value.len());
        let basis = prefixes.max_by_key(|(_, it)| it.len()).map_or(0, |it| it.0);
        let version = self.versions.len();
        let shown = resp::word(&value);
        record.note(
            None,
            format!("data is {shown}: version {version}, based on version {basis}"),
        );
        let event = record.event(Op::Write, worker);
        event.version = Some(version.to_string().into());
        event.based_on = Some(basis.to_string().into());
        record.workers[worker].has_written = true;
        self.versions.push(value);
        true
    }

    pub(super) fn observe_lock(
        &mut self,
        node: usize,
        keys: &Keys,
        origin: Origin,
        record: &mut Record,
    ) {
        let Some(lock_key) = &self.lock_key else {
            return;
        };
        let (old, new) = (self.promises[node].take(), keys.get(lock_key));
        let requester = match origin {
            Origin::Request(worker) => Some(worker),
            Origin::Server => None,
        };
        self.promises[node] =
            new.and_then(|key| Promise::after(old.as_ref(), key, requester, record.now));
        let owner = self.promises[node].as_ref().map(|it| it.owner);

        let mut yields = requester;
        if let (Some(old), Some(requester)) = (&old, requester)
            && old.owner != requester
        {
            record.has_holder_without_key |=
                new.is_some() && owner != Some(old.owner) && record.workers[old.owner].holds;
            // The end of a lease may be written in the value, for the next worker to enforce.
            let is_overdue = old.since + self.lease <= record.now;
            if is_overdue || new.is_some() && old.key.expires.is_none() {
                yields = Some(old.owner);
            } else if new.is_none() {
                record.note(
                    None,
                    format!(
                        "{}'s request deletes {}'s key",
                        worker_name(requester),
                        worker_name(old.owner)
                    ),
                );
                record.event(Op::Release, requester).owner = Some(worker_name(old.owner).into());
            }
        }
        // A grant ends before the one that replaces it begins.
        let others = (0..self.grants.len()).filter(|it| Some(*it) != requester);
        for worker in others.chain(requester) {
            let end = match yields == Some(worker) {
                true if requester == Some(worker) => End::Released,
                true => End::TakenOver,
                false => End::Lapsed,
            };
            self.update_grant(worker, end, record);
        }
    }

    /// The lock's key, if a worker acts as holder under a grant that has ended, and another has one now.
    pub(super) fn key_of_successor(&self, worker: usize, record: &Record) -> Option<String> {
        let is_replaced = record.workers[worker].holds
            && self.has_had_grant[worker]
            && self.grants[worker].is_none()
            && self.grants.iter().any(Option::is_some);
        let key = self.lock_key.as_ref().filter(|_| is_replaced)?;
        Some(String::from_utf8_lossy(key).into_owned())
    }

    /// Such a worker has written the key. A renewal in the instant of the owner's leaves even the expiry as it was.
    pub(super) fn observe_late_write(
        &self,
        node: usize,
        keys: &Keys,
        worker: usize,
        record: &mut Record,
    ) {
        let new = self.lock_key.as_ref().and_then(|it| keys.get(it));
        if let (Some(old), Some(new)) = (&self.promises[node], new)
            && old.owner != worker
            && old.key.entries == new.entries
            && new.expires.is_some()
            && new.expires >= old.key.expires
        {
            let (name, owner) = (worker_name(worker), worker_name(old.owner));
            let message = format!("{name} renews {owner}'s key");
            record.note(None, &message);
            record
                .foreign_renewal
                .get_or_insert((message, record.steps.len()));
        }
    }

    /// The time until which the worker owns a majority.
    fn grant_end(&self, worker: usize) -> Option<Millis> {
        let owned = self
            .promises
            .iter()
            .flatten()
            .filter(|it| it.owner == worker);
        let mut ends: Vec<_> = owned
            .map(|it| it.key.expires.map_or(NEVER, |it| it - self.start))
            .collect();
        ends.sort_by(|a, b| b.cmp(a));
        ends.get(self.promises.len() / 2).copied()
    }

    fn update_grant(&mut self, worker: usize, end: End, record: &mut Record) {
        let (name, now) = (worker_name(worker), record.now);
        let new = self.grant_end(worker);
        let ttl = |end: Millis| {
            if end == NEVER {
                FOREVER
            } else {
                nanos(end.saturating_sub(now))
            }
        };
        match (std::mem::replace(&mut self.grants[worker], new), new) {
            (None, Some(new)) => {
                record.note(None, format!("{name} has the lock"));
                record.event(Op::Acquire, worker).ttl = Some(ttl(new));
                record.workers[worker].lapsed_since = None;
                self.has_had_grant[worker] = true;
            }
            (Some(old), Some(new)) if new > old => {
                record.event(Op::Renew, worker).ttl = Some(ttl(new));
                record.workers[worker].has_renewed |= record.workers[worker].holds;
            }
            // An expiry that is set after the key, or a release that has reached only some servers.
            (Some(old), Some(new)) if new < old => {
                let own = record.events.iter_mut().filter(|it| it.client == name);
                for event in own.filter(|it| it.ttl.is_some()) {
                    event.ttl = event.ttl.min(Some(nanos(new) - event.start));
                }
            }
            (Some(_), None) if end == End::Released => {
                record.note(None, format!("{name} has released the lock"));
                record.event(Op::Release, worker).owner = Some(name.into());
                let conduct = &mut record.workers[worker];
                (conduct.lapsed_since, conduct.released_before_drop) = (Some(now), conduct.holds);
            }
            (Some(old), None) => {
                let has_expired = old <= now;
                record.note(
                    None,
                    format!(
                        "{name}'s lease {}",
                        if has_expired { "expires" } else { "is gone" }
                    ),
                );
                let conduct = &record.workers[worker];
                let has_left = conduct.has_dropped || conduct.status.is_some();
                if end == End::TakenOver || has_left && !has_expired {
                    record.event(Op::Release, worker);
                }
                record.workers[worker].lapsed_since = Some(now);
                if (has_expired || end == End::TakenOver) && !has_left {
                    record.first_lapse.get_or_insert(record.steps.len());
                }
            }
            _ => {}
        }
    }
}

/// How a grant ends, if the latest change ends it.
#[derive(Clone, Copy, PartialEq, Eq)]
enum End {
    Released,
    TakenOver,
    Lapsed,
}
