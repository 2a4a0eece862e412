//! Finds the fencing tokens of the reads and writes in a witness, which is the oracle's evidence for a violation.
//!
//! A client states its token with `hold`, when it begins to believe that it holds the lock. An `Action` is one read or write, and
//! a *position* is the index of a step. In a lost update, the `basis` is the read from which the write `used` was computed, and
//! `missed` has the writes that this read did not see. A `Fact` is one sentence of the explanation.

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

/// The last `hold` of the action's client up to the step that issued the action. Returns `None` if there is no such `hold`, or if
/// that `hold` does not have a token.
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

/// Returns the fact that two clients make the conflicting writes of a witness with the same token, if they do.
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

/// Returns the read of a lost update if the write that it misses has a lower token. A storage that remembered the tokens of reads
/// would then have rejected that write.
pub(super) fn overtaken_read(context: &Context<'_>, outdated: &OutdatedUse) -> Option<Action> {
    let (read, missed) = (outdated.basis?, outdated.missed.first()?);
    (of(context, missed)?.token < of(context, &read)?.token).then_some(read)
}
