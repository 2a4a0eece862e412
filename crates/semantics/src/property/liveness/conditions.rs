//! The liveness properties of docs/properties.md as conditions on the events and facts of a cycle.

use std::collections::BTreeSet;

use fencepost_language::program::{ClientId, DataId, LockId, Program};

use crate::property::facts::{Fact, ThreadCode};
use crate::property::ghost_state::GhostState;
use crate::property::uses::Uses;
use crate::property::{Property, PropertySet};

/// More conditions than this make the liveness properties *unknown*.
const MAX_CONDITIONS: usize = 2048;

/// Something that happens in a transition.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Event {
    Wants(ClientId, LockId),
    /// A call fails in a thread whose attempt is open.
    IsRefused(ClientId, LockId),
    Gets(ClientId, LockId),
    /// The client acts as holder with a quorum, and executes a marked statement.
    PassesMark(ClientId, LockId),
    /// It begins to act as holder of the lock, or says `want` for any while it does.
    BeginsOrAsksAsHolder(ClientId, LockId),
    Wrote(DataId),
}

/// A disjunction of events and facts.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Any {
    pub(super) events: BTreeSet<Event>,
    pub(super) facts: BTreeSet<(Fact, ClientId, LockId)>,
}

impl Any {
    fn or(mut self, other: Any) -> Any {
        self.events.extend(other.events);
        self.facts.extend(other.facts);
        self
    }
}

/// A violation, as what is true of a cycle in which time passes.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Condition {
    pub(super) property: Property,
    pub(super) always: Option<(Fact, ClientId, LockId)>,
    pub(super) never: Any,
    pub(super) again_and_again: Vec<Any>,
}

impl Condition {
    fn new(property: Property) -> Condition {
        Condition {
            property,
            always: None,
            never: Any::default(),
            again_and_again: Vec::new(),
        }
    }

    fn never(&self, any: Any) -> Condition {
        Condition {
            never: self.never.clone().or(any),
            ..self.clone()
        }
    }

    fn again_and_again(&self, any: Any) -> Condition {
        let mut condition = self.clone();
        condition.again_and_again.push(any);
        condition
    }
}

#[derive(Default)]
pub(super) struct Conditions {
    pub(super) exact: Vec<Condition>,
    /// See [`NextState::relaxed_loops`](crate::next_state::NextState::relaxed_loops).
    pub(super) relaxed: Vec<Condition>,
}

/// Clients, each with a lock.
type Pairs = Vec<(ClientId, LockId)>;

fn events(event: fn(ClientId, LockId) -> Event, pairs: &[(ClientId, LockId)]) -> Any {
    Any {
        events: pairs.iter().map(|it| event(it.0, it.1)).collect(),
        ..Any::default()
    }
}

fn facts(fact: Fact, pairs: &[(ClientId, LockId)]) -> Any {
    Any {
        facts: pairs.iter().map(|it| (fact, it.0, it.1)).collect(),
        ..Any::default()
    }
}

fn asks(pairs: &[(ClientId, LockId)]) -> Any {
    events(Event::Wants, pairs).or(facts(Fact::Asks, pairs))
}

fn is_at_mark(pairs: &[(ClientId, LockId)]) -> Any {
    events(Event::PassesMark, pairs).or(facts(Fact::StaysAtMark, pairs))
}

fn select(pairs: &[(ClientId, LockId)], admits: impl Fn(ClientId, LockId) -> bool) -> Pairs {
    pairs
        .iter()
        .copied()
        .filter(|it| admits(it.0, it.1))
        .collect()
}

pub(super) struct Builder<'a> {
    program: &'a Program,
    askers: Pairs,
    holders: Pairs,
    /// The holders that have a marked statement. No other client is ever healthy.
    marked: Pairs,
    /// Those that can have a quorum.
    grantees: Pairs,
}

impl<'a> Builder<'a> {
    pub(super) fn new(
        program: &'a Program,
        uses: &Uses<'_>,
        ghost: &GhostState,
        codes: &[ThreadCode],
    ) -> Builder<'a> {
        let holders: Pairs = ghost.beliefs.all().collect();
        let clients = (0..).take(program.clients.len());
        let all = clients.flat_map(|client| {
            (0..)
                .take(program.locks.len())
                .map(move |lock| (client, lock))
        });
        Builder {
            program,
            askers: ghost.attempts.askers().into_iter().collect(),
            marked: select(&holders, |client, _| {
                ghost
                    .threads(client)
                    .any(|it| codes[usize::from(it)].has_marks())
            }),
            grantees: all
                .filter(|it| uses.can_be_granted(it.0, it.1) || holders.contains(it))
                .collect(),
            holders,
        }
    }

    /// `None` if there are too many conditions.
    pub(super) fn conditions(&self, asked: PropertySet) -> Option<Conditions> {
        let mut all = Conditions::default();
        for &(client, lock) in self
            .holders
            .iter()
            .filter(|_| asked.contains(Property::BeliefWithoutEnd))
        {
            let always = Some((Fact::BelievesWithoutQuorum, client, lock));
            all.exact.push(Condition {
                always,
                ..Condition::new(Property::BeliefWithoutEnd)
            });
        }
        if self.program.checks_starvation() {
            let askers = self
                .askers
                .iter()
                .filter(|_| asked.contains(Property::StuckLock));
            all.exact
                .extend(askers.flat_map(|it| self.starvation(it.0, it.1)));
            return Some(all);
        }
        for lock in self.askers.iter().map(|it| it.1).collect::<BTreeSet<_>>() {
            if asked.contains(Property::StuckLock) {
                let gets = events(Event::Gets, &self.in_family(&self.askers, lock));
                self.add_unexcused(
                    &mut all,
                    lock,
                    &Condition::new(Property::StuckLock).never(gets),
                )?;
            }
            if asked.contains(Property::WorkDone) && !self.program.sharing.is_read_lock(lock) {
                let idle = Condition::new(Property::WorkDone).never(self.writes(lock));
                let gets = events(Event::Gets, &select(&self.askers, |_, it| it == lock));
                all.exact.push(idle.again_and_again(gets.clone()));
                all.relaxed.push(idle.again_and_again(gets.clone()));
                self.add_unexcused(&mut all, lock, &idle.never(gets))?;
            }
        }
        if self.marked.is_empty() {
            all.relaxed.clear(); // The exact conditions name no client.
        }
        Some(all)
    }

    fn in_family(&self, pairs: &[(ClientId, LockId)], lock: LockId) -> Pairs {
        select(pairs, |_, it| {
            self.program.sharing.family(lock).any(|member| member == it)
        })
    }

    /// The writes of the data that a lock guards, or of any data if it guards none.
    fn writes(&self, lock: LockId) -> Any {
        let all = || (0..).zip(&self.program.data);
        let is_guarded = |guard| {
            self.program
                .sharing
                .family(lock)
                .any(|it| Some(it) == guard)
        };
        let guards_none = !all().any(|it| is_guarded(it.1.guard));
        let written = all().filter(|it| guards_none || is_guarded(it.1.guard));
        Any {
            events: written.map(|it| Event::Wrote(it.0)).collect(),
            ..Any::default()
        }
    }

    /// Adds the ways in which a client keeps asking for a lock that nobody gets, and is not excused.
    fn add_unexcused(
        &self,
        all: &mut Conditions,
        lock: LockId,
        no_progress: &Condition,
    ) -> Option<()> {
        let waiters = select(&self.askers, |_, it| it == lock);
        let marked = self.in_family(&self.marked, lock);
        let candidates: BTreeSet<ClientId> = marked.iter().map(|it| it.0).collect();
        let waiting = no_progress.again_and_again(asks(&waiters));

        // No client is healthy. That includes the waiter, since it never gets the lock.
        let mut conditions = vec![waiting.clone()];
        for client in &candidates {
            conditions = conditions
                .iter()
                .flat_map(|it| self.unhealthy(it, *client, lock))
                .collect();
            (all.exact.len() + conditions.len() <= MAX_CONDITIONS).then_some(())?;
        }
        all.exact.extend(conditions);

        // Another client may be healthy, but one that is not keeps a quorum without asking.
        for (client, held) in self.in_family(&self.grantees, lock) {
            if candidates.iter().any(|it| *it != client) {
                let own = select(&self.in_family(&self.askers, lock), |it, _| it == client);
                let mut keeps =
                    waiting.never(events(Event::Wants, &own).or(facts(Fact::HasAttempt, &own)));
                keeps.always = Some((Fact::HasQuorum, client, held));
                all.exact.extend(self.unhealthy(&keeps, client, lock));
            }
        }

        // A client that is at a mark again and again, and yet excuses nobody, asks again and again or shares the lock.
        let suspect = events(Event::BeginsOrAsksAsHolder, &marked)
            .or(facts(Fact::AsksAsHolder, &marked))
            .or(facts(Fact::SharesQuorum, &marked));
        all.relaxed.push(waiting.never(is_at_mark(&marked)));
        all.relaxed.push(
            waiting
                .again_and_again(is_at_mark(&marked))
                .again_and_again(suspect),
        );
        Some(())
    }

    /// One variant of a condition for each way in which a client fails to be a healthy holder of a lock.
    fn unhealthy(&self, base: &Condition, client: ClientId, lock: LockId) -> Vec<Condition> {
        let own = select(&self.in_family(&self.marked, lock), |it, _| it == client);
        let mut conditions = vec![base.never(is_at_mark(&own))];
        for wanted in select(&self.askers, |it, _| it == client && !own.is_empty()) {
            if !base
                .never
                .events
                .contains(&Event::Wants(wanted.0, wanted.1))
            {
                let in_vain = base
                    .again_and_again(asks(&[wanted]))
                    .never(events(Event::Gets, &[wanted]));
                conditions.push(in_vain.again_and_again(is_at_mark(&own)));
            }
        }
        conditions
    }

    /// `fair-polling` is strong fairness for the poller's success. A cycle without that success meets it in one of
    /// two ways: the lock is never free, or the client does not poll.
    fn starvation(&self, client: ClientId, lock: LockId) -> Vec<Condition> {
        let own = [(client, lock)];
        let others = select(&self.in_family(&self.askers, lock), |it, _| it != client);
        // The carrier of `starvation`.
        let starved = Condition::new(Property::StuckLock).never(events(Event::Gets, &own));
        let starved = starved.again_and_again(events(Event::Gets, &others));
        if !self.program.sharing.fair_polling {
            return vec![starved.again_and_again(asks(&own))];
        }
        // A refusal shows that an attempt is open, so it can share its mark with `want`.
        let polls = events(Event::Wants, &own).or(events(Event::IsRefused, &own));
        let starved = starved.again_and_again(asks(&own).or(polls.clone()));
        vec![
            starved.never(facts(Fact::IsFree, &own)),
            starved.never(polls),
        ]
    }
}
