//! How a party lost the lock.

use fencepost_language::program::ServerId;
use fencepost_semantics::interpreter::{ClearedBy, Observation};

use super::context::Context;
use super::facts::{Fact, Rank, Subject};
use super::faults;
use super::parties::Party;
use crate::{Frame, phrase};

/// What ends a party's lease.
pub(super) fn fact(context: &Context<'_>, party: &Party) -> Option<Fact> {
    let (lock, position) = (party.lock?, party.lost?);
    let (program, actor, at) = (
        context.program,
        context.actor(position),
        context.time(position),
    );
    let lease = format!(
        "{}'s lease{}",
        context.name(party.client),
        phrase::of_lock(program, lock)
    );
    let text = context.trace.steps[position]
        .seen
        .iter()
        .find_map(|seen| match *seen {
            Observation::Expired {
                client,
                lock: it,
                server,
            } if (client, it) == (party.client, lock) => {
                let has_others = context.trace.steps[position].after.holders[usize::from(lock)]
                    .contains(&Some(client));
                let on = if has_others {
                    phrase::on_some(program, lock, &[server])
                } else {
                    String::new()
                };
                let renewed = last_renewal(context, party, server)
                    .map(|it| format!(", last renewed at {},", context.time(it)))
                    .unwrap_or_default();
                Some(format!("{lease}{on}{renewed} expires at {at}"))
            }
            Observation::Cleared {
                client,
                lock: it,
                by,
                ..
            } if (client, it) == (party.client, lock) => {
                let issued = context
                    .executed(position)
                    .first()
                    .map(|it| context.issued(it));
                Some(match issued.filter(|it| Some(*it) < party.acquired) {
                    Some(issued) => format!(
                        "{actor}, sent at {}, ends {lease} from {} at {at}",
                        context.time(issued),
                        context.time(party.acquired?)
                    ),
                    None if by == ClearedBy::Client(client) => {
                        format!("{actor} releases {} at {at}", phrase::lock(program, lock))
                    }
                    None if by == ClearedBy::Nobody => format!("{actor} forgets {lease} at {at}"),
                    None => format!("{actor} ends {lease} at {at}"),
                })
            }
            _ => None,
        });
    let text = text.unwrap_or_else(|| format!("{actor} replaces {lease} at {at}"));
    let is_release = context.trace.steps[position].client(program) == Some(party.client);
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
    let lock = party.lock?;
    let grants = |seen: &Observation| {
        matches!(*seen, Observation::Granted { client, lock: of, server: on, .. } | Observation::Joined { client, lock: of, server: on }
            if (client, of, on) == (party.client, lock, server))
    };
    let granted = context.observing(0..party.lost?, grants).next_back()?;
    let field = Frame::field(context.program, lock, server, party.client);
    let holder = context.trace.before(granted).holders[usize::from(lock)][field];
    (holder == Some(party.client)).then_some(granted)
}
