//! The *ledger* works out who owns the lock and who writes the data, by watching the servers' keys after each step of a run. The test
//! therefore does not need to understand the scripts or statements of a lock library.
//!
//! The lock's key belongs to the worker of its session. Without a session, the key belongs to the worker whose request created it, or
//! replaced an entry that its owner wrote. An *entry* is the key's value, or one item if the key is a collection.
//!
//! - A *claim* is the ownership of the key on one server. A worker has a *grant* while it has claims on a majority of the servers.
//! - A *hold* is a time in which a worker believes that it has the lock.
//! - A key's *life* is its time to live when it was set. Its *term* is the length of its lease on a server that does not show the expiry.
//! - The *history* is the list of events, such as acquisitions and writes, that the checker of `fencepost audit` later reads.
//!
//! In this file, `node` counts only the lock servers, from 0.

use std::collections::HashMap;

use fencepost_audit::{FOREVER, Op, Property as Audited, show_duration};

use super::owner_value::stored_word;
use crate::names::{MOST_WORKERS, worker_name};
use crate::property::Property;
use crate::runner::record::{Change, End, Grant, Hold, KeyViolation, Origin, Record, Write, nanos};
use crate::server::codec::Session;
use crate::server::codec::text::word;
use crate::server::service::{Entries, Key, Keys};
use crate::time::Millis;

const NEVER: Millis = Millis::MAX;

/// The shortest lease that the test accepts. A library may ask for a little less than the configured lease, to allow for clock drift.
pub(super) fn shortest_lease(lease: Millis) -> Millis {
    lease * 9 / 10
}

/// The lock's key on one server.
struct Claim {
    owner: usize,
    key: Key,
    /// The entries that the owner wrote. Waiters may keep others in the same key.
    written: Entries,
    /// The time of the owner's last change of the key, or of anyone's last change of its expiry. A lease may count from this time.
    since: Millis,
    /// The time from the request that set the key's expiry until that expiry.
    life: Millis,
}

impl Claim {
    /// The claim that a key represents after a step, or `None` if its owner is unknown. `session_owner` is the worker of the key's
    /// session.
    fn after(
        old: Option<&Claim>,
        key: &Key,
        session_owner: Option<usize>,
        origin: Origin,
        now: Millis,
    ) -> Option<Claim> {
        let (requester, sent) = origin.request().unzip();
        let added = old.map_or_else(|| key.entries.clone(), |it| &key.entries - &it.key.entries);
        let same_expiry = old.filter(|it| it.key.expires == key.expires || sent.is_none());
        // There are four cases, in this order: the key has a session, the owner has sent the request, something else has happened
        // that does not replace the owner's entries, or the requester has created or taken over the key.
        let (owner, written, is_unchanged) = match old {
            // Any request of a session is a sign of life.
            _ if key.session.is_some() => {
                let is_same = old.map(|it| it.owner) == session_owner;
                (session_owner?, added, is_same && requester != session_owner)
            }
            Some(old) if requester == Some(old.owner) => (
                old.owner,
                &(&old.written & &key.entries) | &added,
                old.key == *key,
            ),
            Some(old) if added.is_empty() || old.written.is_subset(&key.entries) => {
                (old.owner, old.written.clone(), same_expiry.is_some())
            }
            _ => (requester?, added, false),
        };
        let sent = sent.unwrap_or(now);
        // A deadline in the value may count from the sending. The server counts its own from now.
        let changed = if key.expires.is_none() && key.session.is_none() {
            sent
        } else {
            now
        };
        let life = key.expires.map_or(NEVER, |it| it.saturating_sub(sent + 1));
        Some(Claim {
            owner,
            key: key.clone(),
            written,
            since: old.filter(|_| is_unchanged).map_or(changed, |it| it.since),
            life: key.term.unwrap_or(
                same_expiry
                    .filter(|it| it.owner == owner)
                    .map_or(life, |it| it.life),
            ),
        })
    }
}

pub(super) struct Ledger {
    lock_key: Option<Vec<u8>>,
    lease: Millis,
    /// The worker of each session.
    pub(super) sessions: HashMap<Session, usize>,
    /// For each lock server.
    claims: Vec<Option<Claim>>,
    last_keys: Vec<Keys>,
    /// The entries of the lock's key, if a failover has brought it back after its release. It is then nobody's grant.
    restored: Option<Entries>,
    /// When each worker's current grant ends.
    grants: [Option<Millis>; MOST_WORKERS],
    /// Each value that the data has had, from the empty one on.
    versions: Vec<Vec<u8>>,
}

impl Ledger {
    pub(super) fn new(lock_key: Option<Vec<u8>>, nodes: usize, lease: Millis) -> Ledger {
        Ledger {
            lock_key,
            lease,
            sessions: HashMap::new(),
            claims: Vec::from_fn(nodes, |_| None),
            last_keys: vec![Keys::new(); nodes],
            restored: None,
            grants: [None; MOST_WORKERS],
            versions: vec![Vec::new()],
        }
    }

    /// What distinguishes one stage of a run from another: which workers have a grant, and how many values the data has had.
    pub(super) fn stage(&self) -> ([bool; MOST_WORKERS], usize) {
        (self.grants.map(|it| it.is_some()), self.versions.len())
    }

    /// Begins a hold now, under the worker's last grant. A grant that has already ended still counts, unless it was released or an earlier
    /// hold has used it.
    pub(super) fn observe_hold(&self, hold: Hold, record: &mut Record) {
        let worker = hold.worker;
        record.event(Op::Hold, worker).token = hold.token;
        if record.open_hold(worker, hold.is_second).is_some() {
            return;
        }
        let last = record.grants.iter().rposition(|it| it.worker == worker);
        let is_unused = record.holds.iter().all(|it| it.grant != last);
        let grant = last.filter(|it| {
            record.grants[*it]
                .end
                .is_none_or(|it| is_unused && it.1 != End::Released)
        });
        record.holds.push(Hold {
            from: record.moment(),
            grant,
            ..hold
        });
        record.workers[worker].has_given_up = false;
        self.check_life(worker, record);
    }

    /// Ends a thread's hold, if it has a hold. In the history, a lease that the servers have lost lasts until this moment.
    pub(super) fn observe_drop(&self, worker: usize, is_second: bool, record: &mut Record) {
        if let Some(hold) = record.open_hold(worker, is_second) {
            record.holds[hold].until = Some(record.moment());
            record.event(Op::Drop, worker);
            if self.has_lost_grant(worker, record) {
                record.event(Op::Release, worker);
            }
        }
    }

    fn has_lost_grant(&self, worker: usize, record: &Record) -> bool {
        self.grants[worker].is_none() && record.grants.iter().any(|it| it.worker == worker)
    }

    /// Returns whether the worker's request has changed the data.
    pub(super) fn observe_data(
        &mut self,
        value: Vec<u8>,
        worker: usize,
        hold: Option<usize>,
        record: &mut Record,
    ) -> bool {
        if self.versions.last() == Some(&value) {
            return false;
        }
        // Workers append, so a value was computed from its longest earlier prefix.
        let earlier = self.versions.iter().enumerate();
        let prefixes = earlier.filter(|(_, it)| value.starts_with(it) && it.len() < value.len());
        let basis = prefixes.max_by_key(|(_, it)| it.len()).map_or(0, |it| it.0);
        let (version, shown) = (self.versions.len(), word(&value));
        record.note(
            None,
            format!("data is {shown}: version {version}, based on version {basis}"),
        );
        record.writes.push(Write {
            worker,
            hold,
            event: record.events.len(),
        });
        let event = record.event(Op::Write, worker);
        event.version = Some(version.to_string().into());
        event.based_on = Some(basis.to_string().into());
        record.data.clone_from(&value);
        self.versions.push(value);
        true
    }

    fn session_owner(&self, key: &Key) -> Option<usize> {
        self.sessions.get(&key.session?).copied()
    }

    /// Records the changes of all keys, because the lock's key may be unknown.
    fn observe_any_keys(&mut self, node: usize, keys: &Keys, origin: Origin, record: &mut Record) {
        let now = record.moment();
        let mut old = std::mem::replace(&mut self.last_keys[node], keys.clone());
        if let Some((worker, sent)) = origin.request().filter(|_| old != *keys) {
            let is_of_lock = self
                .lock_key
                .as_ref()
                .is_some_and(|it| old.get(it) != keys.get(it));
            record.changes.push(Change {
                worker,
                sent,
                at: now,
                is_of_lock,
            });
            let is_extended = |(name, key): (&Vec<u8>, &Key)| {
                let before = old.get(name).and_then(|it| it.expires);
                before.is_some() && before < key.expires
            };
            if keys.iter().any(is_extended) {
                record.last_extension = Some((worker, now));
            }
        }
        for name in keys.keys().filter(|it| !old.contains_key(*it)) {
            record.key_creations.entry(name.clone()).or_insert(now);
        }
        if origin == Origin::Time {
            let persistent = old
                .iter()
                .filter(|(_, it)| it.expires.is_none() && it.session.is_none());
            let collected = persistent
                .map(|it| it.0)
                .filter(|it| !keys.contains_key(*it));
            record.collected_keys.extend(collected.cloned());
            old.retain(|name, _| !record.collected_keys.contains(name));
        }
        if old.len() > keys.len() {
            record.last_deletion = Some(now);
        }
        for (worker, conduct) in record.workers.iter_mut().enumerate() {
            let has_key = keys
                .values()
                .any(|it| self.session_owner(it) == Some(worker));
            if conduct.has_session_key && !has_key && origin == Origin::Disconnection {
                conduct.disconnections.push(now);
            }
            conduct.has_session_key = has_key;
        }
    }

    /// Updates the claim on one lock server from its current keys, and then begins, renews or ends the grants that depend on that claim.
    pub(super) fn observe_lock(
        &mut self,
        node: usize,
        keys: &Keys,
        origin: Origin,
        record: &mut Record,
    ) {
        // A session with a term is not tied to a connection. It belongs to the worker whose request first shows it.
        if let Some((worker, _)) = origin.request() {
            for session in keys.values().filter_map(|it| it.term.and(it.session)) {
                self.sessions.entry(session).or_insert(worker);
            }
        }
        self.observe_any_keys(node, keys, origin, record);
        let key = self.lock_key.as_ref().and_then(|it| keys.get(it));
        let old = self.claims[node].take();
        let entries = key.map(|it| &it.entries);
        if origin == Origin::Failover
            && old
                .as_ref()
                .is_none_or(|old| entries.is_some_and(|it| it.is_disjoint(&old.written)))
        {
            self.restored = entries.cloned();
        }
        self.restored.take_if(|it| Some(&*it) != entries);
        self.claims[node] = key.filter(|_| self.restored.is_none()).and_then(|key| {
            Claim::after(
                old.as_ref(),
                key,
                self.session_owner(key),
                origin,
                record.now,
            )
        });
        let owner = self.claims[node].as_ref().map(|it| it.owner);
        // A grant ends before the one that replaces it begins.
        if let Some(old) = old.filter(|it| Some(it.owner) != owner) {
            let end = match origin {
                Origin::Worker { worker, .. } if worker == old.owner => End::Released,
                Origin::Time => End::Expired,
                Origin::Disconnection => End::Disconnected,
                Origin::ServerFault | Origin::Failover => End::Lost,
                // The end of a lease may be written in the value, for the next worker to enforce.
                Origin::Worker { .. } if old.since + self.lease <= record.now => End::Expired,
                Origin::Worker { .. } if key.is_some() && old.key.session.is_none() => {
                    End::Replaced
                }
                Origin::Worker { worker, .. } => {
                    let (name, owner) = (worker_name(worker), worker_name(old.owner));
                    record.note(None, format!("{name}'s request deletes {owner}'s key"));
                    record.event(Op::Release, worker).owner = Some(owner.into());
                    End::Deleted
                }
            };
            match self.grant_end(old.owner) {
                Some(_) => self.update_grant(old.owner, record),
                None => self.end_grant(&old, end, record),
            }
        }
        if let Some(owner) = owner {
            self.update_grant(owner, record);
            self.check_life(owner, record);
        }
    }

    fn claims_of(&self, worker: usize) -> impl Iterator<Item = &Claim> {
        self.claims
            .iter()
            .flatten()
            .filter(move |it| it.owner == worker)
    }

    /// Records a violation of `short-lease` if a holder's key lasts for less than the configured lease on all of its servers.
    fn check_life(&self, worker: usize, record: &mut Record) {
        if let Some(life) = self.claims_of(worker).map(|it| it.life).max()
            && life < shortest_lease(self.lease)
            && record.is_holding(worker)
        {
            let [life, lease] = [life, self.lease].map(|it| show_duration(nanos(it)));
            let message = format!(
                "{}'s key lasts {life}, but the lease is {lease}",
                worker_name(worker)
            );
            record.key_violations.push(KeyViolation {
                property: Property::ShortLease,
                worker,
                message,
                at: record.moment(),
            });
        }
    }

    /// The lock's key, if a worker holds while another has the grant, or has the grant and does not hold.
    pub(super) fn key_to_watch(&self, worker: usize, record: &Record) -> Option<&[u8]> {
        let is_watched = if record.is_holding(worker) {
            self.has_lost_grant(worker, record) && self.grants.iter().any(Option::is_some)
        } else {
            self.grants[worker].is_some()
        };
        self.lock_key.as_deref().filter(|_| is_watched)
    }

    /// Records that a worker has written the key from `key_to_watch`, which a comparison of the keys may not show. A renewal in the same
    /// instant as the owner's renewal leaves even the expiry unchanged, and so does a release with a minimum holding time of one lease.
    pub(super) fn observe_late_write(
        &self,
        node: usize,
        keys: &Keys,
        worker: usize,
        record: &mut Record,
    ) {
        let new = self.lock_key.as_ref().and_then(|it| keys.get(it));
        if !record.is_holding(worker) {
            let (sent, at) = (record.now, record.moment());
            record.changes.push(Change {
                worker,
                sent,
                at,
                is_of_lock: true,
            });
        } else if let (Some(old), Some(new)) = (&self.claims[node], new)
            && old.owner != worker
            && old.key.entries == new.entries
            && new.expires.is_some()
            && new.expires >= old.key.expires
        {
            let message = format!(
                "{} renews {}'s key",
                worker_name(worker),
                worker_name(old.owner)
            );
            record.note(None, &message);
            let property = Property::Audited(Audited::RegrantWhileHolding);
            record.key_violations.push(KeyViolation {
                property,
                worker,
                message,
                at: record.moment(),
            });
        }
    }

    /// The time until which the worker owns a majority.
    fn grant_end(&self, worker: usize) -> Option<Millis> {
        let mut ends: Vec<_> = self
            .claims_of(worker)
            .map(|it| it.key.expires.unwrap_or(NEVER))
            .collect();
        ends.sort_by(|a, b| b.cmp(a));
        // The latest end is first, so the claim at this index is the last that a majority needs.
        ends.get(self.claims.len() / 2).copied()
    }

    /// Begins, extends or shortens the grant of a worker that owns a majority.
    fn update_grant(&mut self, worker: usize, record: &mut Record) {
        let Some(new) = self.grant_end(worker) else {
            return;
        };
        let name = worker_name(worker);
        let ttl = Some(if new == NEVER {
            FOREVER
        } else {
            nanos(new.saturating_sub(record.now))
        });
        match self.grants[worker].replace(new) {
            None => {
                let owner_value = self.lock_key.as_deref().zip(self.claims_of(worker).next());
                let owner_value = owner_value
                    .and_then(|(name, claim)| stored_word(record, worker, name, &claim.key));
                record.note(None, format!("{name} has the lock"));
                record.event(Op::Acquire, worker).ttl = ttl;
                record.grants.push(Grant {
                    worker,
                    owner_value,
                    from: record.moment(),
                    end: None,
                });
            }
            Some(old) if new > old => record.event(Op::Renew, worker).ttl = ttl,
            // The grant gets shorter if the expiry is set after the key was created, or if a release has reached only some servers.
            Some(old) if new < old => {
                let own = record.events.iter_mut().filter(|it| it.client == name);
                for event in own.filter(|it| it.ttl.is_some()) {
                    event.ttl = event.ttl.min(Some(nanos(new) - event.start));
                }
            }
            Some(_) => {}
        }
    }

    fn end_grant(&mut self, claim: &Claim, end: End, record: &mut Record) {
        let worker = claim.owner;
        let (Some(expiry), Some(grant)) = (
            self.grants[worker].take(),
            record.grants.iter().rposition(|it| it.worker == worker),
        ) else {
            return;
        };
        let name = worker_name(worker);
        let text = match end {
            End::Released => format!("{name} has released the lock"),
            End::Expired => format!("{name}'s lease expires"),
            End::Disconnected => format!("{name}'s lock ends with its session"),
            End::Lost | End::Deleted | End::Replaced => format!("{name}'s lease is gone"),
        };
        record.note(None, text);
        record.grants[grant].end = Some((record.moment(), end));
        // In the history, a lease that was taken early runs on while its worker relies on it, and overlaps the next.
        let has_left = record.workers[worker].exit.is_some()
            || record
                .holds
                .iter()
                .any(|it| it.grant == Some(grant) && it.until.is_some());
        // A worker that waits for a replica's confirmation does not rely on its grant yet.
        let has_left = has_left
            || end == End::Lost && !record.failovers.is_empty() && !record.is_holding(worker);
        // Replacing a key without an expiry is not early on a server without conditional writes, where a rival may overwrite the key
        // before it learns that it has lost.
        let is_taken_early =
            end.is_early() && (end != End::Replaced || expiry != NEVER || claim.key.is_versioned);
        if end == End::Released {
            record.event(Op::Release, worker).owner = Some(name.into());
        } else if expiry > record.now && (has_left || !is_taken_early) {
            record.event(Op::Release, worker);
        }
    }
}
