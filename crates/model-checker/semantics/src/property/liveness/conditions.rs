//! The liveness properties of docs/reference/properties.md as conditions on the events and facts of a cycle.
//!
//! A liveness property is violated by a cycle of states that can repeat forever. An *event* happens in a transition, and a *fact* is
//! true in a state. A condition says what is `always` true in such a cycle, what `never` happens in it, and what happens
//! `again_and_again`, which means at least once in the cycle.
//!
//! A client *acts as holder* from its `hold` to its `drop`, and *has a quorum* while enough servers have given it a lease. A *mark* is
//! the annotation `indefinitely`, on a statement at which a holder may stay forever. The *family* of a lock is that lock and the locks
//! that conflict with it. A *relaxed* condition is a weaker form that does not distinguish the clients.
//!
//! A *contender* is a thread that asks for the lock with its own `want`, which opens an *attempt*. Each contender counts as a client
//! in the following rules, and a *party* is either of the two.
//!
//! - A client **gets** the lock by executing `hold` during an attempt. Restarting the timer of `hold while` with a
//!   quorum counts too. A client without `hold` gets the lock when it has a quorum and receives a positive answer or
//!   a notice.
//! - An attempt ends when the client gets the lock or crashes, or at the thread's `drop`, `wait any` or `stop`. After
//!   the thread's last line, the attempt stays open only while other code of the client could get the lock.
//! - A client **keeps asking** if an attempt stays open or `want` repeats. A thread that is paused forever does not
//!   ask.
//! - A **healthy** holder has a quorum and acts as holder, while an unpaused thread stays at a mark or keeps
//!   returning to it. A holder that keeps asking in vain for another lock is not healthy.
//! - A waiter is **excused** from `stuck-lock` and `work-done` if a healthy holder keeps the lock permanently. Any other
//!   client that keeps a quorum must be healthy too, or keep asking.
//! - `work-done` counts writes to the data that the lock guards. If the lock guards no data, all writes count.
//!   It ignores the requests of a client that cannot write that data. A writer that keeps losing the lock to such a client
//!   only starves. For any [one value](value_groups), neither a client's writes nor a holder's reads may fail forever.

use std::collections::BTreeSet;

use fencepost_document::collections::IntoTree;
use fencepost_language::failed_calls::{
    FailedWrite, counts_refused_reads, value_groups, writing_operations,
};
use fencepost_language::program::work::Change;
use fencepost_language::program::{DataId, LockId, Program, ServiceId};

use crate::property::attempts::Party;
use crate::property::facts::{Fact, ThreadCode, work_data};
use crate::property::ghost_state::GhostState;
use crate::property::uses::Uses;
use crate::property::{CheckId, CheckSet, Property};

/// More conditions than this make the liveness properties *unknown*.
const MAX_CONDITIONS: usize = 2048;

/// Something that happens in a transition.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Event {
    Wants(Party, LockId),
    /// A call fails in a thread whose attempt is open.
    IsRefused(Party, LockId),
    Gets(Party, LockId),
    /// The client acts as holder with a quorum, and executes a marked statement.
    PassesMark(Party, LockId),
    /// The client begins to act as holder of the lock, or executes a `want` for any lock while it acts as holder.
    BeginsOrAsksAsHolder(Party, LockId),
    /// A grant to the party begins.
    IsGranted(Party, LockId),
    /// The party executes `hold`, or an `under` that begins work, without a quorum.
    HoldsWithoutQuorum(Party, LockId),
    /// The party acts as holder with a quorum, and an operation that it has called rejects or omits its read of data that
    /// counts as work.
    FailsToRead(Party, LockId, DataId),
    /// The party acts as holder with a quorum, and its call of this operation succeeds. The operation is on data that counts as
    /// work.
    Succeeds(Party, LockId, ServiceId, u8),
    /// Any client issues a request for this operation.
    TriesWrite(ServiceId, u8),
    /// Any client's call of this operation gets a positive answer.
    Acknowledged(ServiceId, u8),
    WriteRefused(DataId),
    Wrote(DataId),
}

/// A disjunction of events and facts.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Any {
    pub(super) events: BTreeSet<Event>,
    pub(super) facts: BTreeSet<(Fact, Party, LockId)>,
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
    pub(super) property: CheckId,
    /// A fact that is true in every state of the cycle.
    pub(super) always: Option<(Fact, Party, LockId)>,
    /// Events and facts that do not occur in the cycle.
    pub(super) never: Any,
    /// For each entry, at least one of its events or facts occurs in the cycle.
    pub(super) again_and_again: Vec<Any>,
}

impl Condition {
    fn new(property: impl Into<CheckId>) -> Condition {
        Condition {
            property: property.into(),
            always: None,
            never: Any::default(),
            again_and_again: Vec::new(),
        }
    }

    fn always(&self, fact: Fact, party: Party, lock: LockId) -> Condition {
        Condition {
            always: Some((fact, party, lock)),
            ..self.clone()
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
    /// See [`Checks::relaxed`](crate::next_state::Checks::relaxed).
    pub(super) relaxed: Vec<Condition>,
}

/// Parties, each with a lock.
type Pairs = Vec<(Party, LockId)>;

fn any_of(events: impl IntoIterator<Item = Event>) -> Any {
    Any {
        events: events.into_iter().into_set(),
        ..Any::default()
    }
}

fn events(event: fn(Party, LockId) -> Event, pairs: &[(Party, LockId)]) -> Any {
    any_of(pairs.iter().map(|&(party, lock)| event(party, lock)))
}

fn facts(fact: Fact, pairs: &[(Party, LockId)]) -> Any {
    Any {
        facts: pairs.iter().map(|it| (fact, it.0, it.1)).into_set(),
        ..Any::default()
    }
}

fn asks(pairs: &[(Party, LockId)]) -> Any {
    events(Event::Wants, pairs).or(facts(Fact::Asks, pairs))
}

fn is_at_mark(pairs: &[(Party, LockId)]) -> Any {
    events(Event::PassesMark, pairs).or(facts(Fact::StaysAtMark, pairs))
}

fn select(pairs: &[(Party, LockId)], admits: impl Fn(Party, LockId) -> bool) -> Pairs {
    pairs
        .iter()
        .copied()
        .filter(|it| admits(it.0, it.1))
        .collect()
}

/// The relaxed form of a condition on unhealthy holders. Either no holder is ever at a mark, or a holder is at a mark again and again.
/// If that holder is unhealthy, then its client asks again and again, or shares the lock.
fn perhaps_unhealthy(base: &Condition, marked: &Pairs) -> [Condition; 2] {
    let clients: Pairs = marked.iter().map(|it| (it.0.client.into(), it.1)).collect();
    let suspect = events(Event::BeginsOrAsksAsHolder, &clients)
        .or(facts(Fact::AsksAsHolder, &clients))
        .or(facts(Fact::SharesQuorum, &clients));
    [
        base.never(is_at_mark(marked)),
        base.again_and_again(is_at_mark(marked))
            .again_and_again(suspect),
    ]
}

pub(super) struct Builder<'a> {
    program: &'a Program,
    /// The parties that can ask for a lock, each with that lock.
    askers: Pairs,
    holders: Pairs,
    /// The holders that have a marked statement. No other client is ever healthy.
    marked: Pairs,
    /// The pairs of a party and a lock for which the party can have a quorum.
    grantees: Pairs,
}

impl<'a> Builder<'a> {
    pub(super) fn new(
        program: &'a Program,
        uses: &Uses<'_>,
        ghost: &GhostState,
        codes: &[ThreadCode],
    ) -> Builder<'a> {
        let holders: Pairs = ghost.beliefs.all().map(|it| (it.0.into(), it.1)).collect();
        let mut marked = Pairs::new();
        for &(Party { client, .. }, lock) in &holders {
            if ghost
                .threads(client)
                .any(|it| codes[usize::from(it)].has_marks(lock))
            {
                let rivals = || program.rivals(client, lock).map(Some);
                let all = rivals().chain(rivals().next().is_none().then_some(None));
                marked.extend(all.map(|rival| (Party { client, rival }, lock)));
            }
        }
        let clients = program.clients.keys();
        let all = clients.flat_map(|client| {
            program
                .locks
                .keys()
                .map(move |lock| (Party::from(client), lock))
        });
        Builder {
            program,
            askers: ghost.attempts.askers().into_iter().collect(),
            marked,
            grantees: all
                .filter(|it| uses.can_be_granted(it.0.client, it.1) || holders.contains(it))
                .collect(),
            holders,
        }
    }

    /// `None` if there are too many conditions.
    pub(super) fn conditions(&self, asked: CheckSet) -> Option<Conditions> {
        let mut all = Conditions::default();
        for &(party, lock) in self
            .holders
            .iter()
            .filter(|_| asked.contains(Property::BeliefWithoutEnd))
        {
            let own = [(party, lock)];
            // A hold that takes no time is not visible in any state, so it must be recognised by its event. `instant` is empty
            // if there can be no such hold. `at.2` is the lock of a change.
            let instant = select(&own, |_, _| {
                let work = &self.program.annotations.work;
                let mut changes = work.changes.iter();
                self.program.can_hold_for_no_time(party.client, lock)
                    || changes.any(|(at, it)| at.2 == lock && matches!(it, Change::Joins { .. }))
            });
            let acts = facts(Fact::BelievesWithoutQuorum, &own)
                .or(events(Event::HoldsWithoutQuorum, &instant));
            let any = Condition::new(Property::BeliefWithoutEnd);
            all.exact.push(
                any.always(Fact::LacksQuorum, party, lock)
                    .again_and_again(acts),
            );
        }
        if asked.contains(CheckId::Starvation) {
            let askers = self.askers.iter();
            all.exact
                .extend(askers.flat_map(|it| self.starvation(it.0, it.1)));
        }
        let mut names_clients = !self.marked.is_empty();
        if asked.contains(CheckId::LeakedLock) {
            for &(party, lock) in &self.grantees {
                self.add_leak(&mut all, party, lock)?;
                names_clients |= self.program.sharing.is_shared(lock);
            }
            for lock in self.program.locks.keys() {
                let leak = self.minority_leak(lock);
                all.relaxed.extend(leak.clone());
                all.exact.extend(leak);
            }
        }
        let wanted = self.askers.iter().map(|it| it.1);
        for lock in wanted.into_set() {
            let askers = select(&self.askers, |_, wanted| wanted == lock);
            if asked.contains(Property::StuckLock) {
                let gets = events(Event::Gets, &self.in_family(&self.askers, lock));
                self.add_unexcused(
                    &mut all,
                    lock,
                    &askers,
                    &Condition::new(Property::StuckLock).never(gets),
                )?;
            }
            if asked.contains(Property::WorkDone) && !self.program.sharing.is_read_lock(lock) {
                self.add_no_work(&mut all, lock, &askers)?;
            }
        }
        if !names_clients {
            all.relaxed.clear();
        }
        Some(all)
    }

    fn in_family(&self, pairs: &[(Party, LockId)], lock: LockId) -> Pairs {
        select(pairs, |_, it| {
            self.program.sharing.family(lock).any(|member| member == it)
        })
    }

    /// Adds the ways in which the data of a lock is never written again.
    fn add_no_work(&self, all: &mut Conditions, lock: LockId, askers: &Pairs) -> Option<()> {
        let program = self.program;
        let values = Vec::from_iter(work_data(program, lock));
        let writers = select(askers, |party, _| {
            program.asker_can_write(party.client, party.rival, lock, &values)
        });
        if !writers.is_empty() {
            let writes = any_of(values.iter().copied().map(Event::Wrote));
            let idle = Condition::new(Property::WorkDone).never(writes);
            let holds_in_vain = idle.again_and_again(events(Event::Gets, &writers));
            all.exact.push(holds_in_vain.clone());
            all.relaxed.push(holds_in_vain);
            self.add_unexcused(
                all,
                lock,
                &writers,
                &idle.never(events(Event::Gets, askers)),
            )?;
        }
        for group in value_groups(program, values) {
            self.add_failing_work(all, lock, &group);
        }
        Some(())
    }

    /// Adds the ways in which a client keeps one grant without being a healthy holder.
    fn add_leak(&self, all: &mut Conditions, party: Party, lock: LockId) -> Option<()> {
        let mut keeps = Condition::new(CheckId::LeakedLock).always(Fact::HasQuorum, party, lock);
        if !self.program.sharing.is_shared(lock) {
            keeps = keeps.never(events(
                Event::IsGranted,
                &select(&self.grantees, |_, it| it == lock),
            ));
        }
        let marked = select(&self.marked, |_, it| it == lock);
        all.relaxed.extend(perhaps_unhealthy(&keeps, &marked));
        let keeps = keeps.never(events(Event::IsGranted, &[(party, lock)]));
        self.add_unhealthy(
            all,
            keeps,
            &select(&marked, |it, _| it.client == party.client),
        )
    }

    /// The condition that leases which do not add up to a quorum block a lock forever. If all leases expire, the condition also
    /// requires that nobody executes `want` any more, because attempts that keep splitting the servers are a `stuck-lock` and not a leak.
    fn minority_leak(&self, lock: LockId) -> Option<Condition> {
        let known = &self.program.locks[lock];
        let &(party, _) = self
            .grantees
            .iter()
            .find(|it| it.1 == lock && known.quorum > 1)?;
        let blocked =
            Condition::new(CheckId::LeakedLock).always(Fact::IsBlockedByMinorities, party, lock);
        Some(match known.longest {
            Some(_) => blocked.never(events(Event::Wants, &self.in_family(&self.askers, lock))),
            None => blocked,
        })
    }

    /// Adds that these values are never written, although some client's writes fail again and again, a holder waits
    /// for a write, or all reads of holders are refused.
    fn add_failing_work(&self, all: &mut Conditions, lock: LockId, values: &[DataId]) {
        let program = self.program;
        let holders = select(&self.holders, |_, held| held == lock);
        let of_values = |event: fn(DataId) -> Event| values.iter().copied().map(event);
        let idle = Condition::new(Property::WorkDone).never(any_of(of_values(Event::Wrote)));
        // `certain` collects the calls of operations that always write before they succeed. Without a write, all such calls fail.
        let (mut fails, mut certain) = (Vec::new(), Any::default());
        for ((service, operation), failure) in writing_operations(program, values) {
            let tries = match failure {
                FailedWrite::Refused => any_of(of_values(Event::WriteRefused)),
                _ => any_of([Event::TriesWrite(service, operation)]),
            };
            let tries = tries.or(facts(Fact::AwaitsWrite(service, operation), &holders));
            if failure == FailedWrite::AnyCall {
                certain = certain.or(tries);
            } else {
                let success = any_of([Event::Acknowledged(service, operation)]);
                fails.push(idle.never(success).again_and_again(tries));
            }
        }
        fails.extend((certain != Any::default()).then(|| idle.again_and_again(certain)));
        if counts_refused_reads(program) {
            let [mut refusals, mut successes]: [Any; 2] = Default::default();
            for &data in values {
                let operations = program.operations_with(data);
                for &(party, _) in &holders {
                    refusals
                        .events
                        .insert(Event::FailsToRead(party, lock, data));
                    successes
                        .events
                        .extend(operations.keys().map(|&(service, operation)| {
                            Event::Succeeds(party, lock, service, operation)
                        }));
                }
            }
            fails.push(idle.never(successes).again_and_again(refusals));
        }
        all.relaxed.extend(fails.clone());
        all.exact.extend(fails);
    }

    /// Adds the ways in which one of the `waiters` keeps asking for a lock that nobody gets, and is not excused.
    fn add_unexcused(
        &self,
        all: &mut Conditions,
        lock: LockId,
        waiters: &Pairs,
        no_progress: &Condition,
    ) -> Option<()> {
        let marked = self.in_family(&self.marked, lock);

        let waiting = no_progress.again_and_again(asks(waiters));

        // No client is healthy. That includes the waiter, since it never gets the lock.
        self.add_unhealthy(all, waiting.clone(), &marked)?;

        // Another client may be healthy, but an unhealthy client keeps a quorum without asking.
        for (party, held) in self.in_family(&self.grantees, lock) {
            let is_own = |it: Party, _| it.client == party.client;
            if !marked.iter().all(|it| is_own(it.0, it.1)) {
                let own = select(&self.in_family(&self.askers, lock), is_own);
                let keeps =
                    waiting.never(events(Event::Wants, &own).or(facts(Fact::HasAttempt, &own)));
                self.add_unhealthy(
                    all,
                    keeps.always(Fact::HasQuorum, party, held),
                    &select(&marked, is_own),
                )?;
            }
        }
        all.relaxed.extend(perhaps_unhealthy(&waiting, &marked));
        Some(())
    }

    /// Adds a variant of a condition for each way in which none of the `marked` holders is healthy.
    fn add_unhealthy(&self, all: &mut Conditions, base: Condition, marked: &Pairs) -> Option<()> {
        let mut conditions = vec![base];
        for party in marked.iter().map(|it| it.0).into_set() {
            conditions = conditions
                .iter()
                .flat_map(|it| self.unhealthy(it, party, marked))
                .collect();
            (all.exact.len() + conditions.len() <= MAX_CONDITIONS).then_some(())?;
        }
        all.exact.extend(conditions);
        Some(())
    }

    /// Returns a variant of `base` for each way in which one party is not a healthy holder. What the party's rivals ask for
    /// does not affect the result.
    fn unhealthy(&self, base: &Condition, party: Party, marked: &Pairs) -> Vec<Condition> {
        let own = select(marked, |it, _| it == party);
        let is_own = |it: Party, _| {
            it.client == party.client && it.rival.zip(party.rival).is_none_or(|it| it.0 == it.1)
        };
        let mut conditions = vec![base.never(is_at_mark(&own))];
        for wanted in select(&self.askers, is_own) {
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

    /// The conditions under which a party keeps asking and never gets the lock, while others get it again and again.
    ///
    /// `fair-polling` assumes that a client which keeps polling eventually wins a lock that is free again and again (strong fairness).
    /// A cycle without that success meets the assumption in one of two ways: the lock is never free, or the client does not poll.
    fn starvation(&self, party: Party, lock: LockId) -> Vec<Condition> {
        let own = [(party, lock)];
        let others = select(&self.in_family(&self.askers, lock), |it, _| it != party);
        let starved = Condition::new(CheckId::Starvation).never(events(Event::Gets, &own));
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
