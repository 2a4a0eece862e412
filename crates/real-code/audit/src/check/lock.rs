//! Rebuilds the grants, leases, beliefs and writes of one lock from each client's logged events.
//!
//! A *grant* is one successful acquisition, and a *lease* is the time for which the lock service guarantees it. A *belief* is a period
//! in which a client behaves as if it held the lock, whether or not it really does.
//!
//! A client states a belief with the events `hold` and `drop`. If a history has no such events, a belief lasts from an acquisition to
//! its release. A `Point` is a recorded time, and an `Id` is the index of an event. An `Extent` says how far a belief may reach beyond
//! its logged events.

use std::collections::BTreeMap;

use fencepost_document::collections::IntoTree;

use super::clocks::{Point, Timeline};
use super::collector::{Collector, Evidence, Unmatched};
use super::cursor::Cursor;
use super::lease::Lease;
use super::versions::{Versions, Write};
use super::{Options, coverage, near_misses, renewals};
use crate::error::Error;
use crate::event::{Op, Outcome};
use crate::history::{Begins, Extent, Id};
use crate::property::Property;
use crate::report::Verdict;
use crate::time::Nanos;

/// One successful acquisition of the lock by one client. A renewal is not a new grant.
#[derive(Clone, Copy)]
pub(super) struct Grant {
    /// The event that shows the grant: the acquisition, or else the `hold`, or the first renewal of a grant that began before the
    /// history.
    pub(super) event: Id,
    /// The grant began between `earliest` and `latest`.
    pub(super) earliest: Point,
    pub(super) latest: Point,
    /// When the client gave the grant up: the start of its release, or its `lost` or `drop` event.
    given_up: Point,
    /// The position of the grant in the lock service's order.
    pub(super) seq: Option<u64>,
    /// The fencing token of the grant, and the event that states the token.
    pub(super) token: Option<(u64, Id)>,
}

/// A period in which a client holds the lock, or behaves as if it did.
#[derive(Clone, Copy)]
pub(super) struct Span {
    pub(super) first: Id,
    pub(super) last: Option<Id>,
    /// The period has certainly begun by this point.
    pub(super) from: Point,
    /// The period lasts at least until this point.
    pub(super) until: Point,
}

impl Span {
    /// Whether the client has logged the end of this period.
    pub(super) fn has_end(&self, timeline: &Timeline<'_>) -> bool {
        self.last.is_some_and(|it| match timeline.record(it).op {
            Op::Drop | Op::Lost => true,
            op => op == Op::Release && !timeline.history.logs_only_holds,
        }) || self
            .extent(timeline)
            .is_some_and(|extent| extent.has_late_end)
    }

    pub(super) fn is_only_possible(&self, timeline: &Timeline<'_>) -> bool {
        self.extent(timeline)
            .is_some_and(|extent| extent.is_only_possible)
    }

    pub(super) fn extent<'a>(&self, timeline: &Timeline<'a>) -> Option<&'a Extent> {
        timeline.history.extents.get(&(self.first as usize))
    }

    /// The longest period that this belief may have covered.
    pub(super) fn possible(mut self, timeline: &Timeline<'_>) -> Span {
        if let Some(extent) = self.extent(timeline) {
            self.from.time = extent.from.as_ref().map_or(self.from.time, |it| it.time);
            self.until.time = extent.until.as_ref().map_or(self.until.time, |it| it.time);
        }
        self
    }
}

#[derive(Default)]
pub(super) struct Lock {
    pub(super) grants: Vec<Grant>,
    pub(super) leases: Vec<Lease>,
    pub(super) beliefs: Vec<Span>,
    /// The writes that were not refused, each with an index into `grants`.
    pub(super) writes: Vec<(Write, Option<usize>)>,
    /// The writes that the store refused, each with its client's latest grant.
    pub(super) rejected_writes: Vec<(Id, usize)>,
    /// For a write that has the same time as its grant, the index of the oldest grant under which it may have been made instead.
    pub(super) older_grants: BTreeMap<Id, usize>,
    /// The unchecked calls of clients that do not hold the lock: releases that name no `owner`, and writes without `token` and
    /// `based-on`.
    pub(super) outside_calls: Vec<Id>,
    /// Whether the history shows what the lock service granted. Otherwise each `hold` stands for a grant.
    pub(super) has_calls: bool,
    /// Whether clients act as holder from `hold` to `drop`, rather than from acquisition to release.
    has_holds: bool,
}

impl Lock {
    /// Follows the events, which are sorted by client and time, and applies the rules that concern a single client.
    pub(super) fn of(
        timeline: &Timeline<'_>,
        options: &Options,
        versions: &Versions<'_>,
        events: &[Id],
        found: &mut Collector<'_>,
    ) -> Result<Lock, Error> {
        let has = |op| events.iter().any(|id| timeline.record(*id).op == op);
        let mut lock = Lock {
            has_calls: has(Op::Acquire) || has(Op::Renew),
            has_holds: options.explicit_holds || has(Op::Hold),
            ..Lock::default()
        };
        let client = |id: &Id| timeline.client_name(*id);
        for events in events.chunk_by(|a, b| client(a) == client(b)) {
            let (grants, leases, writes) =
                (lock.grants.len(), lock.leases.len(), lock.writes.len());
            let client = Client {
                timeline,
                default_ttl: options.ttl,
                anchor: anchor(timeline, events)?,
                lock: &mut lock,
                found,
                grant: None,
                is_open: false,
                claims_from: leases,
                belief: None,
            };
            client.follow(events);
            renewals::shorten(timeline, events, &mut lock.leases[leases..]);
            lock.add_writes(versions, events, grants, found);
            let (leases, writes) = (&lock.leases[leases..], &lock.writes[writes..]);
            near_misses::measure(leases, writes, found);
            if lock.has_calls {
                coverage::check(events, leases, writes, found);
            }
        }
        let numbered = lock
            .grants
            .iter()
            .filter_map(|it| Some((it.seq?, it.event)));
        if found.repeats_seq(numbered.collect()) {
            lock.grants.iter_mut().for_each(|it| it.seq = None);
        }
        Ok(lock)
    }

    /// Assigns each write of a client to a grant. That is the last grant that the client obtained before the write, unless the write
    /// has another token. In that case it is the grant with the write's token. The client's grants start at the index `first_grant`.
    fn add_writes(
        &mut self,
        versions: &Versions<'_>,
        events: &[Id],
        first_grant: usize,
        found: &mut Collector<'_>,
    ) {
        let timeline = found.timeline;
        let grants = &self.grants[first_grant..];
        let of_grants = grants
            .iter()
            .enumerate()
            .map(|(index, it)| (it.token.map(|it| it.0), index));
        // Some services give each renewal a new token.
        let leases = self
            .leases
            .iter()
            .rev()
            .take_while(|it| it.grant >= first_grant);
        let of_leases =
            leases.map(|it| (timeline.record(it.event).token(), it.grant - first_grant));
        let by_token: BTreeMap<Option<u64>, usize> = of_grants.chain(of_leases).into_map();
        let cursor = Cursor::default();
        for write in events.iter().filter_map(|id| versions.write(*id)) {
            let start = timeline.start(write.event);
            let last = cursor.partition_point(grants, |it| it.latest <= start);
            let token = timeline.record(write.event).token();
            let fits = |index: &usize| {
                let own = grants[*index].token;
                own.zip(token).is_none_or(|(own, token)| own.0 == token)
            };
            let named = || token.and_then(|_| by_token.get(&token).copied());
            let grant = last.checked_sub(1).filter(fits).or_else(named);
            if grant.is_none() && self.has_calls {
                found.unmatched(Unmatched::Write, write.event);
            }
            let end = timeline.end(write.event);
            // If the write has the same time as its grant, and no token connects the two, the write may have been made under an
            // earlier grant.
            if let Some(grant) = grant
                .filter(|it| grants[*it].earliest >= end && token.and(grants[*it].token).is_none())
            {
                let tied = grants[..grant].partition_point(|it| it.earliest < end);
                let open = tied.checked_sub(1).filter(|it| grants[*it].given_up >= end);
                self.older_grants
                    .insert(write.event, first_grant + open.unwrap_or(tied));
            }
            self.writes.push((write, grant.map(|it| first_grant + it)));
        }
    }
}

/// Finds the client's *anchor*, an event whose clock is the clock of all the client's lock calls. The client's reads and writes may
/// have another clock, because the store may log them.
fn anchor(timeline: &Timeline<'_>, events: &[Id]) -> Result<Id, Error> {
    let mut calls = (events.iter().copied()).filter(|id| !timeline.record(*id).op.accesses_data());
    let first = calls.next().unwrap_or(events[0]);
    match calls.find(|id| timeline.clock(*id) != timeline.clock(first)) {
        None => Ok(first),
        Some(other) => Err(Error::at(
            timeline.history.place(other as usize),
            format!(
                "client `{}` has a different host at {}; give each process its own `client`",
                timeline.client(first),
                timeline.history.place(first as usize)
            ),
        )),
    }
}

/// The state of one client while its events are followed.
struct Client<'a, 'b> {
    timeline: &'a Timeline<'a>,
    default_ttl: Option<Nanos>,
    anchor: Id,
    lock: &'a mut Lock,
    found: &'a mut Collector<'b>,
    /// The index of the client's latest grant.
    grant: Option<usize>,
    /// Whether the client has not yet given up its latest grant.
    is_open: bool,
    /// The index of the first lease that the client has not given up.
    claims_from: usize,
    /// The period in which the client currently believes that it holds the lock, up to its latest event.
    belief: Option<Span>,
}

impl Client<'_, '_> {
    fn follow(mut self, events: &[Id]) {
        let timeline = self.timeline;
        events.iter().for_each(|id| self.step(*id));
        let client = timeline.record(self.anchor).client;
        let survives = timeline.history.survivors.contains(&client);
        if let Some(belief) = self.belief.as_mut().filter(|_| survives) {
            (belief.last, belief.until) = (None, Point::MAX);
        }
        self.abandon_belief();
        self.abandon_grant();
    }

    /// Closes the current belief although the client has not logged its end, and warns if the history should have that end.
    fn abandon_belief(&mut self) {
        let needs_end = self.lock.has_holds && !self.timeline.history.has_possible_extents;
        if let Some(belief) = self.belief.filter(|_| needs_end) {
            self.found.unmatched(Unmatched::Hold, belief.first);
        }
        self.lock.beliefs.extend(self.belief.take());
    }

    fn step(&mut self, id: Id) {
        let record = self.timeline.record(id);
        let (is_ok, has_holds) = (record.result == Outcome::Ok, self.lock.has_holds);
        match record.begins {
            Begins::Nothing | Begins::PossibleHold => {}
            // A `hold` follows the acquisition.
            Begins::NewHold if record.op == Op::Acquire => self.abandon_belief(),
            Begins::NewHold => {
                self.abandon_belief();
                self.hold(id);
            }
            // A process without a known role may have no grant.
            Begins::EarlierHold if self.timeline.has_unknown_role(id) => {
                self.begin_belief(id);
                return self.lock.beliefs.extend(self.belief.take());
            }
            Begins::EarlierHold => {
                self.found.unmatched(Unmatched::EarlierHold, id);
                self.hold(id);
            }
        }
        if self.is_outside_call(id) {
            self.lock.outside_calls.push(id);
        }
        if let (Some(grant), Op::Drop | Op::Lost | Op::Release) = (self.grant, record.op) {
            self.lock.grants[grant].given_up = self.timeline.start(id);
        }
        match record.op {
            Op::Acquire => return self.acquire(id),
            Op::Renew if is_ok => self.renew(id),
            Op::Hold => self.hold(id),
            Op::Release | Op::Lost => self.give_up(id),
            Op::Write if record.result == Outcome::Refused => {
                let rejected = self.grant.map(|grant| (id, grant));
                self.lock.rejected_writes.extend(rejected);
            }
            Op::Renew | Op::Read | Op::Write | Op::Drop => {}
        }
        self.extend_belief(id);
        if matches!(record.op, Op::Drop | Op::Lost) || record.op == Op::Release && !has_holds {
            self.lock.beliefs.extend(self.belief.take());
        }
    }

    /// See [`Lock::outside_calls`].
    fn is_outside_call(&self, id: Id) -> bool {
        let record = self.timeline.record(id);
        let is_unchecked = match (record.op, record.result) {
            (Op::Release, Outcome::Ok) => record.owner.is_none(),
            (Op::Write, Outcome::Ok | Outcome::Unknown) => {
                let history = self.timeline.history;
                record.token().is_none()
                    && record
                        .based_on
                        .is_none_or(|basis| history.text(basis).is_empty())
            }
            _ => false,
        };
        is_unchecked
            && match record.op {
                _ if self.lock.has_calls => !(self.is_open && self.is_unexpired(id)),
                // A release follows the `drop`.
                Op::Release => self.grant.is_none(),
                _ => self.belief.is_none(),
            }
    }

    fn acquire(&mut self, id: Id) {
        let record = self.timeline.record(id);
        let own_token = self.grant.and_then(|it| self.lock.grants[it].token);
        let keeps_token = record.token() == own_token.map(|it| it.0);
        // A client can renew by acquiring again. That is assumed within a logged hold unless the token changes, and otherwise only if
        // the client gets the same token before its lease has expired.
        let is_renewal = if self.lock.has_holds && self.belief.is_some() {
            keeps_token || record.token().is_none()
        } else {
            keeps_token && own_token.is_some() && self.is_unexpired(id)
        };
        let is_ok = record.result == Outcome::Ok;
        if let Some(grant) = self.grant.filter(|_| self.is_open && is_renewal) {
            if is_ok {
                self.add_lease(id, grant);
            }
            return self.extend_belief(id);
        }
        // A client that asks for the lock does not believe that it holds the lock.
        if !self.lock.has_holds {
            self.lock.beliefs.extend(self.belief.take());
        }
        if is_ok {
            let grant = self.add_grant(id, self.timeline.start(id), record.seq());
            self.add_lease(id, grant);
        }
    }

    /// Whether the latest lease may still be valid when a call starts.
    fn is_unexpired(&self, call: Id) -> bool {
        self.lock.leases.last().is_some_and(|lease| {
            let end = self.timeline.end(lease.event);
            (lease.ttl).is_none_or(|ttl| self.timeline.start(call) < end.expiry(ttl))
        })
    }

    fn renew(&mut self, id: Id) {
        let grant = match self.grant {
            Some(grant) if self.is_open => grant,
            Some(grant) if self.belief.is_some() => grant,
            // The renewal raced with the release, so the client does not rely on it.
            Some(_) => return self.found.unmatched(Unmatched::Call, id),
            None => {
                self.found.unmatched(Unmatched::Call, id);
                // The grant began before the history.
                self.add_grant(id, Point::MIN, None)
            }
        };
        self.add_lease(id, grant);
    }

    fn hold(&mut self, id: Id) {
        if self.belief.is_none() {
            self.begin_belief(id);
            if !self.lock.has_calls {
                self.add_grant(id, self.timeline.start(id), None);
            } else if !self.is_open {
                self.found.unmatched(Unmatched::Call, id);
            }
        }
        if let (Some(grant), Some(token)) = (self.grant, self.timeline.record(id).token()) {
            self.lock.grants[grant].token.get_or_insert((token, id));
        }
    }

    /// Ends the client's leases at a `release` or `lost`, and reports a release that has ended another client's grant.
    fn give_up(&mut self, id: Id) {
        let (timeline, record) = (self.timeline, self.timeline.record(id));
        let is_release = (record.op, record.result) == (Op::Release, Outcome::Ok);
        if is_release && self.grant.is_none() {
            self.found.unmatched(Unmatched::Call, id);
        }
        for lease in &mut self.lock.leases[self.claims_from..] {
            lease.given_up = Some(id);
        }
        (self.claims_from, self.is_open) = (self.lock.leases.len(), false);

        let Some(owner) = record.owner.filter(|_| record.op == Op::Release) else {
            return;
        };
        self.found.ask(Property::ForeignRelease);
        if is_release && owner != record.client {
            let (client, owner) = (timeline.client(id), timeline.history.text(owner));
            let own_grant = self.grant.map(|it| self.lock.grants[it].event);
            let evidence = || Evidence {
                message: format!("{client}'s release frees the lock that {owner} holds"),
                events: own_grant.into_iter().collect(),
                skew: None,
            };
            (self.found).add(Property::ForeignRelease, Verdict::Violated, id, evidence);
        }
    }

    fn add_grant(&mut self, event: Id, earliest: Point, seq: Option<u64>) -> usize {
        self.abandon_grant();
        let index = self.lock.grants.len();
        self.lock.grants.push(Grant {
            event,
            earliest,
            latest: self.timeline.end(event),
            given_up: Point::MAX,
            seq,
            token: self.timeline.record(event).token().map(|it| (it, event)),
        });
        (self.grant, self.is_open) = (Some(index), self.lock.has_calls);
        if !self.lock.has_holds {
            self.begin_belief(event);
        }
        index
    }

    /// Warns if the client's latest grant has no logged end.
    fn abandon_grant(&mut self) {
        // In a server's log, `grant-overlap` judges a grant without a release.
        let needs_end = self.is_open && !self.timeline.history.is_server_log;
        if let Some(grant) = self.grant.filter(|_| needs_end) {
            let event = self.lock.grants[grant].event;
            self.found.unmatched(Unmatched::Grant, event);
        }
    }

    /// Adds the lease of an acquisition or renewal. A renewal without a `ttl` gets the `ttl` of the previous lease of its grant.
    fn add_lease(&mut self, event: Id, grant: usize) {
        let previous = self.lock.leases.last().filter(|it| it.grant == grant);
        let ttl = self.timeline.record(event).ttl();
        self.lock.leases.push(Lease {
            event,
            grant,
            ttl: ttl.or(previous.and_then(|it| it.ttl)).or(self.default_ttl),
            least_ttl: None,
            replaced_by: Point::MAX,
            given_up: None,
        });
        self.is_open = true;
    }

    fn begin_belief(&mut self, first: Id) {
        let from = self.timeline.end(first);
        self.belief = Some(Span {
            first,
            last: None,
            from,
            until: from,
        });
    }

    /// Extends the current belief, because each event of a holder shows that it still believes that it holds the lock. The belief
    /// reaches to the end of the event, or only to its start if the event is rejected or gives up the lock.
    fn extend_belief(&mut self, id: Id) {
        let (timeline, record) = (self.timeline, self.timeline.record(id));
        let is_own = timeline.clock(id) == timeline.clock(self.anchor);
        let Some(belief) = self.belief.as_mut().filter(|_| is_own) else {
            return;
        };
        // A server may log an expiry long after it happened, and that line shows nothing about the client.
        if record.op == Op::Lost && timeline.history.is_server_log {
            belief.last = Some(id);
            return;
        }
        let start = timeline.start(id);
        near_misses::gap(belief.until, start, id, self.found);
        let is_last = matches!(record.op, Op::Drop | Op::Lost | Op::Release);
        let until = if is_last || record.result == Outcome::Refused {
            start
        } else {
            timeline.end(id)
        };
        if is_last || until > belief.until {
            (belief.last, belief.until) = (Some(id), until);
        }
    }
}
