//! Finds the fencing tokens of the reads and writes in a witness, which is the oracle's evidence for a violation.

use fencepost_language::program::LockId;
use fencepost_oracle::{Action, OutdatedUse, Witness};
use fencepost_semantics::interpreter::Observation;

use super::context::Context;
use super::facts::{Fact, Rank, Subject};

/// The last `hold` with a token before an action.
#[derive(Clone, Copy)]
struct Hold {
    position: usize,
    lock: LockId,
    token: u16,
}

fn of(context: &Context<'_>, action: &Action) -> Option<Hold> {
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

/// States that two clients make the conflicting writes of a witness with the same token.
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

/// The read of a lost update, if the write that it misses has a lower token, and so a fence on reads would refuse that.
pub(super) fn overtaken_read(context: &Context<'_>, outdated: &OutdatedUse) -> Option<Action> {
    let (read, missed) = (outdated.basis?, outdated.missed.first()?);
    (of(context, missed)?.token < of(context, &read)?.token).then_some(read)
}
