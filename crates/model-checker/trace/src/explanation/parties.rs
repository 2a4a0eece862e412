//! Finds the *parties* of a violation: the clients that it involves, each with the steps in which it got and lost the lock.
//! They are taken from the *witness*, which is the oracle's evidence for the violation.
//!
//! A *grant* is a quorum of leases that gives a client the lock. In a witness, a *claim* records that a client has the lock or
//! believes so, and an *action* is something that a client does, such as a write. An action has two steps: `issued`, in which the
//! client sends it, and `step`, in which it takes effect. Steps are identified by their index in the trace.

use fencepost_language::program::{ClientId, DataId, LockId, ServerId, ThreadId};
use fencepost_oracle::{Action, Claim, Witness};
use fencepost_semantics::interpreter::Observation;
use fencepost_semantics::interpreter::signal::Agent;

use super::context::Context;

/// A client that relies on a lock.
pub(super) struct Party {
    pub client: ClientId,
    pub thread: Option<ThreadId>,
    /// The lock that the client relies on, or `None` if no service grants a lock.
    pub lock: Option<LockId>,
    pub action: Option<Action>,
    /// The step up to which the client relies on the lock.
    pub until: usize,
    /// The step in which the client got the lock.
    pub acquired: Option<usize>,
    /// The step in which the client lost that grant, if that is before `until`.
    pub lost: Option<usize>,
    /// Whether the violation is about the leases that the servers have given the client, and not about what the client does.
    pub is_promised: bool,
    /// The client's thread or handler that is still working, which the conclusion describes.
    pub at_work: Option<Agent>,
}

impl Party {
    /// Creates the party for a client that relies on the lock from the step `from` to the step `until`.
    fn new(
        context: &Context<'_>,
        client: ClientId,
        lock: Option<LockId>,
        from: usize,
        until: usize,
    ) -> Party {
        let (trace, program) = (context.trace, context.program);
        let last_grant = trace
            .grants()
            .filter(|it| it.client == client && it.step <= until)
            .last();
        let only_lock = (program.locks.len() == 1).then_some(LockId(0));
        let lock = lock
            .or(last_grant.map(|it| it.lock))
            .or(only_lock)
            .filter(|_| !program.sharing.is_implicit());
        let holds = |position| lock.is_some_and(|it| trace.has_quorum(position, client, it));
        let (mut acquired, mut lost) = tenure(holds, from, until);
        // A grant that the client has given up says nothing about its next attempt.
        if let Some((end, lock)) = lost.zip(lock)
            && trace.steps[end].client(program) == Some(client)
            && !(end + 1..=until).any(holds)
            && let Some(wanted) =
                context.first_observing(end..until, |it| *it == Observation::Wanted(client, lock))
            && (wanted < from && context.threads(client).len() == 1
                || context
                    .first_observing(
                        wanted..until,
                        |it| matches!(*it, Observation::Held { client: it, .. } if it == client),
                    )
                    .is_some())
        {
            (acquired, lost) = (None, None);
        }
        Party {
            client,
            thread: trace.steps[from].thread(),
            lock,
            action: None,
            until,
            acquired,
            lost,
            is_promised: false,
            at_work: None,
        }
    }

    /// Returns the step of the client's last `hold`.
    pub(super) fn last_hold(&self, context: &Context<'_>) -> Option<usize> {
        let holds = |it: &Observation| {
            matches!(*it, Observation::Held { client, lock, now: true, .. }
                if client == self.client && self.lock.is_none_or(|it| it == lock))
        };
        context.last_observing(0..context.slice.length.min(self.until + 1), holds)
    }

    /// Creates the party for a client that has a lease from `server`, or from a quorum if `server` is `None`.
    fn promised(context: &Context<'_>, claim: &Claim, server: Option<ServerId>) -> Party {
        let (end, client) = (context.slice.length, claim.client);
        let mut party = Party::new(context, client, Some(claim.lock), claim.step, end);
        party.is_promised = true;
        if let Some(server) = server {
            let lease = (claim.lock, server, client);
            let holds = |at| context.trace.before(at).records(context.program, lease);
            (party.acquired, party.lost) = tenure(holds, claim.step, end);
        }
        party
    }
}

/// Returns the steps `(acquired, lost)` in which a client gains and loses the lock that it relies on from the step `from` on.
/// `holds` tells whether the client has the lock just before a step.
fn tenure(
    holds: impl Fn(usize) -> bool,
    from: usize,
    until: usize,
) -> (Option<usize>, Option<usize>) {
    let gains = |it: &usize| !holds(*it) && holds(it + 1);
    let next = (from..until).find(gains).filter(|_| !holds(from + 1));
    let acquired = next.or_else(|| (0..=from).rfind(gains));
    (
        acquired,
        acquired.and_then(|it| (it..until).find(|it| !holds(it + 1))),
    )
}

/// Returns the protected value that is written, if the violation consists of a write.
fn written_value(witness: &Witness) -> Option<DataId> {
    match witness {
        Witness::LostUpdate(outdated) | Witness::StaleDecision(outdated, _) => Some(outdated.data),
        Witness::StaleOverwrite(data, _) | Witness::UnlockedWrite(data, _) => Some(*data),
        _ => None,
    }
}

/// Sets `issued` to the step that sent the request for an effect. The witness records only the step that performs the effect.
fn with_request(context: &Context<'_>, mut effect: Action) -> Action {
    if let Some(request) = context.executed(effect.step).first() {
        effect.issued = effect.issued.min(context.issued(request));
    }
    effect
}

/// Returns the parties of a witness, beginning with the party that overwrites a value. If the witness does not name a client, the
/// parties are the clients whose last lease ended while they believed that they held the lock.
pub(super) fn of(context: &Context<'_>, witness: &Witness) -> Vec<Party> {
    let (trace, end) = (context.trace, context.slice.length);
    let guard = written_value(witness).and_then(|data| context.program.data[data].guard);
    let of_claim = |it: &Claim| Party {
        at_work: it.at_work,
        ..Party::new(context, it.client, Some(it.lock), it.step, end)
    };
    let during = |it: &Action, from: usize, until: usize| {
        let lock = it.grant.map(|grant| grant.lock).or(guard);
        let up_to = |end| Party::new(context, it.client, lock, from, end);
        // A request that is sent after a loss does not belong to a grant that begins while it is in flight.
        let sender =
            Some(up_to(it.issued)).filter(|party| party.lost.is_some() && it.issued < it.step);
        Party {
            action: Some(*it),
            thread: trace.steps[it.issued].thread(),
            until,
            ..sender.unwrap_or_else(|| up_to(until))
        }
    };
    let of_action = |it: &Action| during(it, it.grant.map_or(it.issued, |it| it.step), it.step);
    let promised = |server| {
        witness
            .claims()
            .iter()
            .map(|it| Party::promised(context, it, server))
            .collect()
    };
    match witness {
        Witness::GrantOverlap(server, _) => promised(Some(*server)),
        Witness::DoubleGrant(_) => promised(None),
        Witness::BeliefOverlap(_) | Witness::BeliefWithoutEnd(_) => {
            witness.claims().iter().map(of_claim).collect()
        }
        Witness::LostUpdate(it) | Witness::StaleRead(it) | Witness::StaleDecision(it, _) => {
            let read = it
                .basis
                .map(|it| it.step)
                .or_else(|| context.used_read(it.used.client, it.used.issued));
            let user = during(&it.used, read.unwrap_or(it.used.issued), it.used.step);
            [user]
                .into_iter()
                .chain(it.missed.first().map(of_action))
                .collect()
        }
        Witness::DuplicateEffect(_, both) => {
            let [first, second] = both.map(|effect| with_request(context, effect));
            vec![
                during(&first, first.issued, second.step),
                of_action(&second),
            ]
        }
        Witness::ForeignRelease(call, lease) | Witness::RivalRelease(_, call, lease) => {
            vec![
                of_action(call),
                Party::new(
                    context,
                    lease.client,
                    Some(lease.lock),
                    lease.step,
                    call.step,
                ),
            ]
        }
        Witness::StaleOverwrite(_, [newer, stale]) => vec![of_action(stale), of_action(newer)],
        Witness::TokenOrder(_)
        | Witness::ReleaseDuringWork(..)
        | Witness::Diverged(..)
        | Witness::FalseRejection(..)
        | Witness::UnlockedWrite(..) => witness.actions().iter().map(of_action).collect(),
        Witness::StuckLock(_)
        | Witness::LeakedLock(_)
        | Witness::LeakedMinorities(_)
        | Witness::Starvation(_)
        | Witness::FailingLeader(_) => Vec::new(),
        Witness::UserProperty | Witness::NoWorkDone(_) | Witness::FailingWrite(..) => {
            let deposed = |client| {
                let (position, lock) = (1..end)
                    .rev()
                    .find_map(|it| Some((it, trace.lost_lock(it, client)?)))?;
                let believes =
                    trace.steps[position].after.believes[usize::from(client)][usize::from(lock)];
                believes.then(|| Party {
                    thread: None,
                    ..Party::new(context, client, Some(lock), position - 1, end)
                })
            };
            trace.client_ids().filter_map(deposed).collect()
        }
    }
}
