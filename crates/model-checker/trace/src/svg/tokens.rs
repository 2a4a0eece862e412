//! Finds the fencing token under which each read and write of a protected value is made, so that a diagram can show it.
//!
//! A *protected value* is data that the lock guards. It is recorded as the list of its writers, so a write has lost an update if the
//! new list does not begin with the old list. A *position* is the index of a step in the trace.

use std::collections::HashMap;

use fencepost_language::program::DataId;
use fencepost_semantics::interpreter::{Observation, Response, Value};

use crate::Trace;
use crate::calls::{Stage, Tracked};
use crate::timeline::cell::non_breaking;

/// A read or write that a server executes or refuses.
#[derive(Clone, Copy)]
pub(super) struct Access {
    pub is_write: bool,
    pub is_accepted: bool,
    pub token: Option<u16>,
    /// The token of the previous write, if that is newer or its update is lost.
    overwritten: Option<u16>,
}

impl Access {
    /// "read with token 1", "token 1 overwrites token 2".
    pub(super) fn text(self) -> Option<String> {
        let named = |token| non_breaking(&format!("token {token}"));
        let token = named(self.token?);
        Some(match self.overwritten {
            Some(other) => format!("{token} overwrites {}", named(other)),
            None if self.is_write => format!("write with {token}"),
            None => format!("read with {token}"),
        })
    }
}

/// Returns one entry for each call: its read or write, or `None` if the call does neither.
pub(super) fn accesses(trace: &Trace, calls: &[Tracked]) -> Vec<Option<Access>> {
    let mut last_writes = HashMap::new();
    let access = |tracked: &Tracked| {
        let (is_write, is_accepted, data) = accessed(trace, tracked)?;
        let (token, position) = (token(trace, tracked), tracked.position);
        let previous = (is_write && is_accepted).then(|| last_writes.insert(data, token));
        let previous = previous.flatten().flatten();
        let [old, new] = [position, position + 1].map(|it| trace.value_before(it, data));
        Some(Access {
            is_write,
            is_accepted,
            token,
            overwritten: previous
                .filter(|it| token < Some(*it) || token > Some(*it) && !new.starts_with(old)),
        })
    };
    calls.iter().map(access).collect()
}

/// Returns `(is_write, is_accepted, data)` for a call that reads or writes a protected value. If the call makes several accesses, an
/// accepted access is preferred, and then a write.
fn accessed(
    trace: &Trace,
    Tracked { call, position, .. }: &Tracked,
) -> Option<(bool, bool, DataId)> {
    let (program, Stage::Executed(response)) = (trace.program(), call.stage) else {
        return None;
    };
    // A call is observed after what it does, unless it goes on in a later step.
    let seen = &trace.steps[*position].seen;
    let is_call = |it: &Observation| matches!(it, Observation::Called { .. });
    let end = Some(call.at).filter(|it| seen.get(*it).is_some_and(is_call));
    let earlier = seen[..end.unwrap_or(seen.len())].iter().rev();
    let own = earlier.take_while(|it| !is_call(it));
    let is_refused = response == Response::No;
    let accesses = own.filter_map(|seen| match *seen {
        Observation::Wrote { data, .. } => Some((true, true, data)),
        Observation::Read(_, data) => Some((false, true, data)),
        Observation::WriteRefused(_, data) if is_refused => Some((true, false, data)),
        Observation::ReadRefused(_, data) if is_refused => Some((false, false, data)),
        _ => None,
    });
    accesses
        .filter(|&(.., data)| program.data[data].service == call.service)
        .max_by_key(|&(is_write, is_accepted, _)| (is_accepted, is_write))
}

/// Returns the client's token that the request carries, or else the token that the client had when it sent the request.
fn token(trace: &Trace, Tracked { call, position, .. }: &Tracked) -> Option<u16> {
    let (client, sent) = (
        trace.client_of(call.thread),
        trace.sent_at(*position, call.thread),
    );
    let held = |position| &trace.before(position).tokens[usize::from(client)];
    let grants = || {
        trace
            .grants()
            .filter(|it| it.client == client && it.step <= sent)
    };
    let carried = call.arguments.iter().find_map(|argument| match *argument {
        Value::Counter(token) => Some(token).filter(|it| {
            grants().any(|grant| grant.token == Some(*it))
                || (0..=sent + 1).any(|position| held(position).contains(&Some(*it)))
        }),
        _ => None,
    });
    carried.or_else(|| match trace.grant_of(client, sent) {
        Some(grant) => held(sent)[usize::from(grant.lock)].or(grant.token),
        None => held(sent).iter().find_map(|it| *it),
    })
}
