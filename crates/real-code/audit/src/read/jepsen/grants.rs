//! Turns the calls of a Jepsen history into events, by following which locks each client holds.
//!
//! Jepsen is a tool that tests distributed systems and records each call with its result. A lock may be reentrant, so only a
//! client's outermost acquisition and release become events. A *fence* is a fencing token. The *survivors* are the clients that
//! still hold a lock when the history ends.

use std::collections::BTreeMap;

use serde_json::Value;

use super::{BadLine, Call, Import, Stamp};
use crate::event::{Event, Op, Outcome};
use crate::history::History;
use crate::read::entries::Scalar;
use crate::read::lock_fields::{Hint, LockFields};
use crate::read::names::LOCK;

/// All times are read on the node that runs the test.
const HOST: &str = "control";

/// A lock that a client holds.
struct Held {
    /// The number of acquisitions that it has not released.
    depth: usize,
    fence: Option<u64>,
}

/// The locks that one client holds, by name. The name is `None` if the history does not name its locks.
type Locks<'a> = BTreeMap<Option<&'a str>, Held>;

pub(super) fn add_events(import: &Import<'_>, history: &mut History) -> Result<(), BadLine> {
    let time = |it: Stamp| {
        it.time
            .filter(|_| !import.is_untimed)
            .unwrap_or(it.position)
    };
    let mut held: BTreeMap<String, Locks<'_>> = BTreeMap::new();
    let mut lock_fields = LockFields::default();
    for call in &import.calls {
        let client = import.clients.get(&call.process).cloned();
        let client = client.unwrap_or_else(|| format!("process {}", call.process));
        let locks = held.entry(client.clone()).or_default();
        let mut push = |op, lock: Option<&str>| {
            let event = Event {
                result: call.result,
                host: Some(HOST.into()),
                lock: lock.map(Into::into),
                end: call.end.map(time),
                token: call.fence.filter(|_| op == Op::Acquire),
                ..Event::new(op, &client, time(call.start))
            };
            (history.push(&event, call.line)).map_err(|it| (call.line, it))
        };
        if call.op == Op::Lost {
            std::mem::take(locks)
                .into_keys()
                .try_for_each(|lock| push(Op::Lost, lock))?;
        } else if let Some(op) = follow(call, locks) {
            push(op, call.lock.as_deref())?;
            if !call.is_explained && !import.dialect.maps(LOCK) {
                let value = ("value", &scalar(&call.argument));
                let added = lock_fields.add(history, value, hint, Hint::Lock);
                added.map_err(|why| (call.line, why))?;
            }
        }
    }
    lock_fields.finish(history);
    for (client, _) in held.iter().filter(|it| !it.1.is_empty()) {
        let client = history.intern(client).map_err(|it| (1, it))?;
        history.survivors.insert(client);
    }
    Ok(())
}

/// A test can pass the name of the lock as `:value`, or under any key of it.
fn hint(path: &str) -> Hint {
    match path.strip_prefix("value.").map(Hint::of) {
        Some(Hint::Metadata) => Hint::Metadata,
        _ => Hint::Lock,
    }
}

fn scalar(value: &Value) -> Scalar<'static> {
    match value {
        Value::Null => Scalar::Absent,
        Value::Object(_) => Scalar::Object(value.to_string().into()),
        _ => Scalar::Text(super::text(value).into()),
    }
}

/// Updates the client's locks for a call, and returns the call's event, if it has one.
fn follow<'a>(call: &'a Call, locks: &mut Locks<'a>) -> Option<Op> {
    let (lock, fence) = (call.lock.as_deref(), call.fence);
    match (call.op, call.result, locks.get_mut(&lock)) {
        (Op::Acquire, Outcome::Ok, Some(held)) if held.fence == fence => {
            held.depth += 1;
            None
        }
        (Op::Acquire, Outcome::Ok, _) => {
            locks.insert(lock, Held { depth: 1, fence });
            Some(Op::Acquire)
        }
        (Op::Acquire, Outcome::Refused, Some(_)) | (Op::Renew, _, None) => None,
        // The process ends here, and nothing says what becomes of its lock.
        (Op::Acquire, Outcome::Unknown, Some(_)) => locks.remove(&lock).map(|_| Op::Lost),
        // The service has rejected the renewal. A `:fail` without a reply may only mean that the service was not reached.
        (Op::Renew, Outcome::Refused, Some(_)) if call.reply.is_some() => {
            locks.remove(&lock).map(|_| Op::Lost)
        }
        (Op::Renew, ..) => Some(Op::Renew),
        (Op::Release, Outcome::Ok, Some(held @ Held { depth: 2.., .. })) => {
            held.depth -= 1;
            None
        }
        (op, ..) => {
            locks.remove(&lock);
            Some(op)
        }
    }
}
