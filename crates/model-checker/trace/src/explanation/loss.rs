//! Writes the sentence of an explanation that says how a client lost the lock.
//!
//! The client's lease can expire, be ended by a request or a fault, or be replaced by another client's lease. A *party* is a client
//! that the violation involves, with the steps in which it acquired and lost the lock. A *fact* is a candidate sentence for the
//! explanation, and a *position* is the index of a step in the trace.

use fencepost_language::program::ServerId;
use fencepost_semantics::interpreter::{ClearedBy, Observation};

use super::conditions::Test;
use super::context::Context;
use super::facts::{Fact, Rank, Subject};
use super::faults;
use super::parties::Party;
use crate::leases::{grants, lease_of};
use crate::phrase;
use crate::rule::Rule;

/// Describes what ends a party's lease. Returns `None` if the party does not lose the lock.
pub(super) fn fact(context: &Context<'_>, party: &Party) -> Option<Fact> {
    let (lock, position) = (party.lock?, party.lost?);
    let (program, actor, at) = (
        context.program,
        context.actor(position),
        context.at(position),
    );
    let lease = format!(
        "{}'s lease{}",
        context.name(party.client),
        phrase::of_lock(program, lock)
    );
    let step = &context.trace.steps[position];
    let is_own = |seen: &&Observation| {
        lease_of(seen).is_some_and(|(of, _, client)| (of, client) == (lock, party.client))
    };
    let client = party.client;
    let mut own = step.seen.iter().filter(is_own);
    let text = own.find_map(|seen| match *seen {
        Observation::Expired { server, .. } => {
            let has_others = step.after.holders[usize::from(lock)].contains(&Some(client));
            let on = if has_others {
                phrase::on_some(program, lock, &[server])
            } else {
                String::new()
            };
            let renewed = last_renewal(context, party, server)
                .filter(|renewal| context.shows(*renewal))
                .map(|it| format!(", last renewed at {},", context.time(it)))
                .unwrap_or_default();
            Some(format!("{lease}{on}{renewed} expires{at}"))
        }
        Observation::Cleared { .. }
            if context.has_storage() && Rule::is_timeout(program, &step.event) =>
        {
            Some(format!("{lease} expires{at}"))
        }
        Observation::Cleared { by, .. } => {
            let issued = context
                .executed(position)
                .first()
                .map(|it| context.issued(it));
            Some(match issued.filter(|it| Some(*it) < party.acquired) {
                Some(issued) if !context.shows(issued) || !context.shows(party.acquired?) => {
                    format!("{actor}, sent before {lease} began, ends it{at}")
                }
                Some(issued) => format!(
                    "{actor}, sent at {}, ends {lease} from {}{at}",
                    context.time(issued),
                    context.time(party.acquired?)
                ),
                None if by == ClearedBy::Client(client) => {
                    format!("{actor} releases {}{at}", phrase::lock(program, lock))
                }
                None if by == ClearedBy::Nobody => format!("{actor} forgets {lease}{at}"),
                None => format!("{actor} ends {lease}{at}"),
            })
        }
        _ => None,
    });
    let text = text.unwrap_or_else(|| format!("{actor} replaces {lease}{at}"));
    let is_release = step.client(program) == Some(client);
    let rank = if is_release {
        Rank::Reason
    } else {
        Rank::Cause
    };
    let subject =
        faults::named_by_actor(context, position).or((!is_release).then_some(Subject::LostLock));
    Some(Fact::new(rank, position, text).about(subject))
}

/// The step in which a server last renewed a party's lease, unless that was its first grant.
fn last_renewal(context: &Context<'_>, party: &Party, server: ServerId) -> Option<usize> {
    let lease = (party.lock?, server, party.client);
    let granted = context.last_observing(0..party.lost?, |it| grants(it, lease))?;
    let before = context.trace.before(granted);
    before.records(context.program, lease).then_some(granted)
}

/// Whether a lease expires in this step, either by itself or through a `when` rule that waits for a timer.
pub(super) fn is_expiry(context: &Context<'_>, position: usize) -> bool {
    let step = &context.trace.steps[position];
    step.observes(|seen| match seen {
        Observation::Expired { .. } => true,
        Observation::Cleared { .. } => Rule::is_timeout(context.program, &step.event),
        _ => false,
    })
}

/// If another client's request replaces the party's lease, returns the names in the condition that let the request do so.
pub(super) fn names_in_test(context: &Context<'_>, party: &Party) -> Option<Vec<String>> {
    let (lock, position) = (party.lock?, party.lost?);
    let ends = |seen: &Observation| {
        lease_of(seen).is_some_and(|(of, _, client)| (of, client) == (lock, party.client))
    };
    if context.trace.steps[position].observes(ends) {
        return None;
    }
    context.names_in(Test::of_request(context, position)?.at)
}
