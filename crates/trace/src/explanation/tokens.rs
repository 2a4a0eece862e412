//! Two grants with one token, which no fence can tell apart.

use fencepost_language::program::LockId;
use fencepost_oracle::{Action, Witness};
use fencepost_semantics::interpreter::Observation;

use super::context::Context;
use super::facts::{Fact, Rank, Subject};

/// The last `hold` with a token before an action.
#[derive(Clone, Copy)]
pub(super) struct Hold {
    position: usize,
    lock: LockId,
    token: u16,
}

pub(super) fn of(context: &Context<'_>, action: &Action) -> Option<Hold> {
    (0..=action.issued).rev().find_map(|position| {
        let mut seen = context.trace.steps[position].seen.iter().rev();
        seen.find_map(|seen| match *seen {
            Observation::Held {
                client,
                lock,
                token,
                ..
            } if client == action.client => Some(token.map(|token| Hold {
                position,
                lock,
                token,
            })),
            _ => None,
        })
    })?
}

/// That two clients make the conflicting writes of a witness with the same token.
pub(super) fn shared(context: &Context<'_>, witness: &Witness) -> Option<Fact> {
    let [one, other] = match witness {
        Witness::StaleOverwrite(_, both) => *both,
        Witness::LostUpdate(outdated) => [*outdated.missed.first()?, outdated.used],
        _ => return None,
    };
    let (first, second) = (of(context, &one)?, of(context, &other)?);
    let is_shared =
        one.client != other.client && (first.lock, first.token) == (second.lock, second.token);
    let text = format!(
        "The grants of {} and {} have the same token, {}",
        context.name(one.client.min(other.client)),
        context.name(one.client.max(other.client)),
        first.token
    );
    let fact = Fact::new(Rank::Cause, first.position.max(second.position), text);
    is_shared.then(|| fact.about(Some(Subject::SameToken)))
}
