//! Describes the limits on rounds and attempts in a short-form model. Reports list these limits as
//! the bounds of a verdict.
//!
//! A *round* is one run of a client's program, and an *attempt* is one try to acquire the lock.

use fencepost_document::wording::counted;
use fencepost_language::program::Bound;

use super::shape::{ClientSetup, Short};

pub(super) fn of(short: &Short) -> Vec<String> {
    let rounds = per_client(short, "round", |client| client.rounds);
    let attempts = per_client(short, "attempt a round", |client| client.attempts);
    rounds.into_iter().chain(attempts).collect()
}

/// Returns one phrase if all clients have the same bound, and otherwise a phrase for each client
/// that has a bound.
fn per_client(short: &Short, what: &str, bound: impl Fn(&ClientSetup) -> Bound) -> Vec<String> {
    let first = short.clients.first().and_then(&bound);
    match first {
        Some(max) if short.clients.iter().all(|client| bound(client) == first) => {
            vec![format!("at most {} for each client", often(max, what))]
        }
        _ => {
            let phrase = |client: &ClientSetup| {
                let max = bound(client)?;
                Some(format!("at most {} for {}", often(max, what), client.name))
            };
            short.clients.iter().filter_map(phrase).collect()
        }
    }
}

/// Puts the number before `what`, and inflects the first word of `what`: "1 round", "2 rounds", "2
/// attempts a round".
pub(super) fn often(number: u16, what: &str) -> String {
    let (noun, rest) = what.split_once(' ').unwrap_or((what, ""));
    format!("{} {rest}", counted(number, noun))
        .trim_end()
        .to_string()
}
